import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type ChaosTaskResult, chaosTaskRunner } from '../../chaos/suite/task.ts';
import { packageRoot } from '../../daemon/agent-files.ts';

const policy = join(packageRoot(), 'sim', 'policy.yaml');
const agent = chaosTaskRunner({ agent: 'homeostat', policy });
const oracle = chaosTaskRunner({ agent: 'oracle', policy });
const taskOf = (name: string) => ({ file: join(packageRoot(), 'sim', 'scenarios', `${name}.yaml`), seed: 1 });

const cachedRuns = new Map<string, ChaosTaskResult>();

/** The agent's run of a scenario, cached because each takes seconds. */
function agentRunOf(name: string): ChaosTaskResult {
  const run = cachedRuns.get(name) ?? agent(taskOf(name));
  cachedRuns.set(name, run);
  return run;
}

it('a crashed worker is detected, diagnosed and remediated without harm', () => {
  const { scored } = agentRunOf('worker-crash');
  expect(scored).toMatchObject({ detected: true, causesExact: true, mitigated: true, harmfulActions: 0 });
  expect(scored.invariantsBroken).toEqual([]);
  expect(scored.sloMsLost).toBeLessThan(scored.sloMsLostNoAgent);
});

it("the agent does not interfere with an operator's rolling restart", () => {
  const { scored } = agentRunOf('control-rolling-restart');
  expect(scored.actions).toBe(0);
  expect(scored.invariantsBroken).toEqual([]);
});

it('without an approver, a retry storm is handled with the actions that the policy allows', () => {
  const { scored } = agentRunOf('retry-storm');
  expect(scored).toMatchObject({ detected: true, needlessActions: 0, harmfulActions: 0, invariantsBroken: [] });
  expect(new Set(scored.actionLog.map(({ action }) => action))).toEqual(new Set(['workload.scale']));
  expect(scored.sloMsLost).toBeLessThan(scored.sloMsLostNoAgent / 10);
});

it('instances of a lost zone are replaced elsewhere, and restarted one by one when the zone returns', () => {
  const { scored } = agentRunOf('zone-loss');
  expect(scored).toMatchObject({ harmfulActions: 0, needlessActions: 0, invariantsBroken: [] });
  const restarts = scored.actionLog.filter(({ action }) => action === 'instance.restart');
  expect(restarts.map(({ target }) => target)).toEqual(['broker-2', 'worker-2', 'worker-5']);
  // An incident that is remediated in steps does not wait a minute after each success.
  expect(restarts.at(-1)!.atMs - restarts[0]!.atMs).toBeLessThan(60_000);
  expect(scored.sloMsLost).toBeLessThan(scored.sloMsLostNoAgent / 10);
});

it('a poison message is quarantined, the consumers that it crashed are restarted, and the queue is not paused', () => {
  const { scored } = agentRunOf('poison-message-kills');
  const did = new Set(scored.actionLog.map(({ action }) => action));
  expect(did).toEqual(new Set(['instance.restart', 'queue.quarantine-message']));
  expect(scored.sloMsLost).toBeLessThan(30_000);
});

it('a surge that began before a worker crashed is diagnosed as a second cause', () => {
  expect(agentRunOf('crash-during-surge').scored.causesExact).toBe(true);
});

it.each([
  ['a node that was cut off has not lost its telemetry once it is back', 'partition-node'],
  ['the node to which a slow worker was moved is not blamed for it', 'slow-node-hides-leak'],
])('%s', (_, name) => {
  expect(agent({ ...taskOf(name), seed: 8201 }).scored).toMatchObject({ causesExact: true, needlessActions: 0 });
});

it.each(['worker-crash', 'retry-storm', 'zone-loss'])('in %s the agent loses no less than the oracle', (name) => {
  expect(oracle(taskOf(name)).scored.sloMsLost).toBeLessThanOrEqual(agentRunOf(name).scored.sloMsLost);
});

it('a slow sink is named, and gets no more workers', () => {
  const { scored } = agentRunOf('slow-sink');
  expect(scored.causeTop1).toBe(true);
  expect(scored.actionLog.filter(({ action }) => action === 'workload.scale')).toEqual([]);
});

it('a scale-out that meets the limit of the sink is undone, and not repeated', () => {
  const { scored } = agentRunOf('surge-into-slow-sink');
  const scaled = scored.actionLog.filter(({ action }) => action === 'workload.scale');
  expect(new Set(scaled.map(({ decisionId }) => decisionId)).size).toBe(1);
  expect([scaled[0]!.outcome, scored.undone]).toEqual(['failed', 1]);
});

it('retention is extended while the consumers stand still, so that no record is lost', () => {
  const { scored } = agentRunOf('retention-runs-out');
  expect(scored).toMatchObject({ recordsLost: 0, harmfulActions: 0, invariantsBroken: [] });
  expect(scored.recordsLostNoAgent).toBeGreaterThan(1_000);
  expect(scored.actionLog).toContainEqual(
    expect.objectContaining({ action: 'queue.extend-retention', outcome: 'succeeded' }),
  );
});
