import { expect, test } from 'vitest';
import { describeCauseForPage, describeSharedFailureTraits } from '../../../agent/execute/page-details.ts';
import { LogWindow } from '../../../agent/monitor/log-window.ts';
import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import { objectStatement } from '../../../model/conditions/condition-lines.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { RankedCause } from '../../../model/incident.ts';
import type { Instance, Inventory, Veto } from '../../../model/inventory.ts';
import { type Statement, statement, verbatimStatement } from '../../../model/statement.ts';
import { statementsIn } from '../../fixtures/statements-in.ts';
import { testCluster, testInstance } from '../guard/fixture.ts';

/** What a page lists as common to workers that exited with these last log lines. */
function sharedBy(...lines: readonly string[]) {
  const logs = new LogWindow();
  const instances = testCluster().instances.map((one) => {
    const text = lines.find((_, index) => one.id === `worker-${index + 1}`);
    if (text === undefined) return one;
    logs.observe(
      {
        kind: 'log',
        source: 'engine',
        observedAtMs: 0,
        entity: { kind: 'instance', id: one.id },
        severity: 'error',
        text,
      },
      0,
    );
    return { ...one, state: 'stopped', exits: [{ atMs: 0, code: 78, reason: 'exited' }] } as const;
  });
  const cause = { kind: 'instance-crash', entity: { kind: 'instance', id: 'worker-1' } } as const;
  const details = describeCauseForPage(cause, { logs, inventory: { ...testCluster(), instances } });
  return statementsIn(details).find(({ code }) => code === 'have-in-common')?.values;
}

test('a page about several failed instances lists only what they have in common', () => {
  expect(sharedBy('10:01 certificate has expired', '10:02 certificate has expired')).toMatchObject({
    count: 2,
    exitCode: 78,
    line: '#:# certificate has expired',
  });
  expect(sharedBy('no such host', 'out of handles')).toMatchObject({ exitCode: 78, line: null });
  expect(sharedBy('no such host')).toBeUndefined();
});

test('a secret in the last log line is redacted before digits are masked, which would hide its format', () => {
  const line = `refused ghp_${'abc1'.repeat(9)}`;
  expect(sharedBy(line, line)).toMatchObject({ line: 'refused [token]' });
});

const why = verbatimStatement('test');
const workload = { kind: 'workload', id: 'worker' } as const;
const worker = (n: number, more: Partial<Instance> = {}) => testInstance(`worker-${n}`, 'worker', 'node-1', more);

test("a page gives its cause's own evidence, and the log of the instance that is down", () => {
  const logs = new LogWindow();
  const instances = [
    testInstance('other', 'api', 'node-1', { state: 'stopped' }),
    worker(1),
    worker(2, { state: 'stopped' }),
  ];
  for (const { id } of instances)
    logs.observe(
      { kind: 'log', source: 'engine', observedAtMs: 0, entity: { kind: 'instance', id }, severity: 'error', text: id },
      0,
    );
  const cause: RankedCause = {
    kind: 'instance-crash',
    entity: workload,
    confidence: 1,
    evidenceFor: [],
    evidenceAgainst: [],
  };
  const page = (more: Partial<RankedCause>, inventory: Inventory | null = testCluster({ instances })) =>
    describeCauseForPage({ ...cause, ...more }, { logs, inventory });
  const log = [statement('wrote-last', { instance: 'worker-2' }), verbatimStatement('> worker-2')];
  expect(page({})).toEqual(log);
  expect(page({ entity: { kind: 'instance', id: 'worker-2' } })).toEqual(log);
  for (const entity of [
    { kind: 'instance', id: 'quiet' },
    { kind: 'queue', id: 'worker' },
  ] as const)
    expect(page({ entity })).toEqual([]);
  expect(describeCauseForPage(cause, { logs, inventory: null })).toEqual([]);

  const condition = {
    type: 'instance-crash',
    summary: why,
    object: { kind: 'Pod', namespace: null, name: 'a' },
    reason: null,
    evidence: [why] as readonly Statement[],
  } as ReportedCondition;
  expect(page({ condition }, null)).toEqual([objectStatement(condition)]);
});

test('unready replicas share their node and version, but not an exit from which they have restarted', () => {
  const shared = (entity: EntityRef, more: Partial<Instance> = {}) => {
    const unready = { ready: false, exits: [{ atMs: 0, code: 1, reason: 'exited' }] } as const;
    const instances = [
      testInstance('other', 'api', 'node-2', unready),
      worker(1, unready),
      worker(2, { ...unready, ...more }),
      worker(3),
    ];
    return describeSharedFailureTraits(entity, { logs: new LogWindow(), inventory: testCluster({ instances }) });
  };
  for (const entity of [workload, { kind: 'instance', id: 'worker-2' } as const])
    expect(shared(entity)).toEqual([
      statement('have-in-common', { count: 2, node: 'node-1', version: 'v1', exitCode: null, line: null }),
    ]);
  expect(shared(workload, { nodeId: 'node-2', version: 'v2', state: 'stopped', exits: [] })).toEqual([]);
  expect(shared({ kind: 'node', id: 'worker-1' })).toEqual([]);
});

test.each<[EntityRef, Partial<Veto>, boolean]>([
  [workload, {}, true],
  [workload, { instanceId: 'broker-1' }, false],
  [workload, { code: 'NO_STANDBY' }, false],
  [workload, { exceptRollouts: true }, false],
  [workload, { onlyAgainst: ['node.drain'] }, false],
  [{ kind: 'node', id: 'node-1' }, { onlyAgainst: ['node.drain'] }, true],
  [{ kind: 'node', id: 'node-2' }, {}, false],
  [{ kind: 'instance', id: 'worker' }, {}, false],
])('a page about %j names the protected work %j: %s', (entity, more, isNamed) => {
  const inventory = testCluster({
    objections: [{ by: 'k8s', instanceId: 'worker-1', code: 'DO_NOT_DISRUPT', of: workload, values: {}, ...more }],
  });
  const line = statement('objection', {
    source: 'k8s',
    instance: 'worker-1',
    objection: 'DO_NOT_DISRUPT',
    of: 'workload/worker',
    numbers: {},
  });
  expect(describeCauseForPage({ entity }, { logs: new LogWindow(), inventory })).toEqual(isNamed ? [line] : []);
});
