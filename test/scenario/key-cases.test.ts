import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type PlayedTask, taskRunner } from '../../chaos/suite/task.ts';
import { packageRoot } from '../../daemon/files.ts';

const policy = join(packageRoot(), 'sim', 'policy.yaml');
const agent = taskRunner({ agent: 'homeostat', policy });
const oracle = taskRunner({ agent: 'oracle', policy });
const taskOf = (name: string) => ({ file: join(packageRoot(), 'sim', 'scenarios', `${name}.yaml`), seed: 1 });

const played = new Map<string, PlayedTask>();

/** The agent's run of a scenario; each takes seconds, so that none is played twice. */
function play(name: string): PlayedTask {
  const run = played.get(name) ?? agent(taskOf(name));
  played.set(name, run);
  return run;
}

it('a crashed worker is found, named and mended without harm', () => {
  const { scored } = play('worker-crash');
  expect(scored).toMatchObject({ detected: true, causesExact: true, mitigated: true, harmfulActions: 0 });
  expect(scored.invariantsBroken).toEqual([]);
  expect(scored.sloMsLost).toBeLessThan(scored.sloMsLostNoAgent);
}, 120_000);

it('a rolling restart by people is left alone', () => {
  const { scored } = play('control-rolling-restart');
  expect(scored.actions).toBe(0);
  expect(scored.invariantsBroken).toEqual([]);
}, 120_000);

it('where nobody may answer, a storm of retries is met with what the policy allows', () => {
  const { scored } = play('retry-storm');
  expect(scored).toMatchObject({ detected: true, needlessActions: 0, harmfulActions: 0, invariantsBroken: [] });
  expect(new Set(scored.actionLog.map(({ action }) => action))).toEqual(new Set(['workload.scale']));
  expect(scored.sloMsLost).toBeLessThan(scored.sloMsLostNoAgent / 10);
}, 120_000);

it('what a lost zone took away is replaced elsewhere, and started again one after another once it is back', () => {
  const { scored } = play('zone-loss');
  expect(scored).toMatchObject({ harmfulActions: 0, needlessActions: 0, invariantsBroken: [] });
  const restarts = scored.actionLog.filter(({ action }) => action === 'instance.restart');
  expect(restarts.map(({ target }) => target)).toEqual(['broker-2', 'worker-2', 'worker-5']);
  // An incident that is mended bit by bit does not wait a minute after each success.
  expect(restarts.at(-1)!.atMs - restarts[0]!.atMs).toBeLessThan(60_000);
  expect(scored.sloMsLost).toBeLessThan(scored.sloMsLostNoAgent / 10);
}, 120_000);

it('a message that kills is put aside, whoever died of it is started again, and the queue is not paused', () => {
  const { scored } = play('poison-message-kills');
  const did = new Set(scored.actionLog.map(({ action }) => action));
  expect(did).toEqual(new Set(['instance.restart', 'queue.quarantine-message']));
  expect(scored.sloMsLost).toBeLessThan(30_000);
}, 120_000);

it('a surge that began before a worker died is a cause beside the crash', () => {
  expect(play('crash-during-surge').scored.causesExact).toBe(true);
}, 120_000);

it.each([
  ['a node that was cut off has not lost its telemetry once it is back', 'partition-node'],
  ['the node to which a slow worker was moved is not blamed for it', 'slow-node-hides-leak'],
])(
  '%s',
  (_, name) => {
    expect(agent({ ...taskOf(name), seed: 8201 }).scored).toMatchObject({ causesExact: true, needlessActions: 0 });
  },
  120_000,
);

it.each(['worker-crash', 'retry-storm', 'zone-loss'])(
  'in %s the agent loses no less than the oracle',
  (name) => {
    expect(oracle(taskOf(name)).scored.sloMsLost).toBeLessThanOrEqual(play(name).scored.sloMsLost);
  },
  120_000,
);
