import { expect, test } from 'vitest';
import type { Policy } from '../../../agent/policy/policy.ts';
import { simulateScenario } from '../../../chaos/run.ts';
import { loadDemoAgentFiles } from '../../../cli/commands/demo/demo.ts';
import type { NotificationMessage } from '../../../model/alerts/paging.ts';
import { scenarioOf } from '../../sim/world-of.ts';
import { policyWith } from '../guard/fixture.ts';
import { examplePolicy } from './growing-cluster.ts';

/* With the twin, the outbox and a cluster that kills what reaches its limit. */

function run(fault: string | string[], duration: string, policy?: Policy) {
  const notes: NotificationMessage[] = [];
  const { rows, world } = simulateScenario(scenarioOf({ duration, faults: [fault].flat() }), 1, {
    ...loadDemoAgentFiles(),
    ...(policy && { policy }),
    notifiers: [
      {
        name: 'pager',
        notify(note, done) {
          notes.push(note);
          done(true, '');
        },
      },
    ],
  });
  const records = rows.map(({ record }) => record);
  const did = records.flatMap((record) =>
    record.type === 'action' && record.state === 'intended' ? `${record.spec.name} ${record.spec.target.id}` : [],
  );
  const killed = records.filter((record) => record.type === 'signal' && record.kind === 'killed-for-memory');
  return { did, killed, notes, lostMs: world.truth.sloMsLost };
}

test('the only gateway is renewed behind a second one, and no SLO time is lost', () => {
  expect(run('at: 1m, kind: memory-leak, target: gateway-1, rate: 25MiB/min', '20m')).toMatchObject({
    did: ['workload.scale gateway', 'instance.restart gateway-1', 'workload.scale gateway'],
    killed: [],
    notes: [
      { kind: 'notice' },
      { kind: 'resolve' },
      { kind: 'notice', title: expect.stringMatching(/^Scaled gateway/) },
    ],
    lostMs: 0,
  });
});

test('a second cause does not page in the moment in which the restart becomes due', () => {
  const leak = 'at: 6m, kind: memory-leak, target: worker-3, rate: 20MiB/min';
  const { did, notes } = run([leak, 'at: 7m, kind: hostile-text, target: worker-3, lasts: 30m'], '20m');
  expect([did, notes.filter(({ kind }) => kind === 'page')]).toEqual([['instance.restart worker-3'], []]);
});

const leakyDeploy = 'at: 2m, kind: bad-deploy, target: worker, version: v2, errorRatio: 0, factor: 1, leak: 15MiB/min';

test('a deploy that leaks is rolled back if the policy allows that', () => {
  expect(run(leakyDeploy, '25m', policyWith())).toMatchObject({ did: ['workload.rollback worker'], killed: [] });
});

test('otherwise its replicas are renewed, and on-call is paged once the change budget is spent', () => {
  const { did, killed, notes } = run(leakyDeploy, '33m', examplePolicy('stateless'));
  expect(did.sort()).toEqual([1, 2, 3, 4, 5, 6].map((number) => `instance.restart worker-${number}`));
  expect(killed).toEqual([]);
  expect(notes.at(-1)).toMatchObject({ kind: 'page', severity: 2, reason: { code: 'GUARD_CHANGE_BUDGET' } });
});

test('a notice has a key of its own, so that it neither holds up nor closes the page that follows', () => {
  const { notes } = run('at: 1m, kind: memory-leak, target: worker-1, rate: 600KiB/min', '5h', examplePolicy('watch'));
  expect(notes.map(({ kind }) => kind)).toEqual(['notice', 'page']);
  expect(notes[0]?.key).not.toBe(notes[1]?.key);
});
