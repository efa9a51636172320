import { expect, test } from 'vitest';
import type { Condition } from '../../../model/conditions/condition.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { RepairExpectation } from '../../../model/plan.ts';
import { testCondition } from '../faulty-cluster.ts';
import { actionOn, planFor, testCluster, testStep } from '../guard/fixture.ts';
import { clusterWith } from '../guard/state-after/cluster.ts';
import { ExecutorHarness } from './executor-harness.ts';

const expected = {
  findingKeys: ['own'],
  targetId: 'worker',
  knownKeys: ['own'],
  workloadIds: ['worker'],
  replacedVersions: { worker: 'v0' },
  steadyMs: 30_000,
};
const reporting = (id: string, more: Partial<Condition> = {}) =>
  testCluster({ conditions: [testCondition('test', { kind: 'workload', id }, more)] });
const crashing = (restarts: number, version = 'v1') => clusterWith({ 'worker-1': { ready: false, restarts, version } });

const outcomes = { settling: 'succeeded not-needed early', unmet: 'failed undone late', broken: 'failed undone early' };

test.each<[string, Inventory, keyof typeof outcomes]>([
  ['all is well', testCluster(), 'settling'],
  ['the finding lasts', reporting('gateway', { key: 'own', suspected: true }), 'unmet'],
  ['the restarted workload has another finding', reporting('worker'), 'unmet'],
  ['that finding is only suspected', reporting('worker', { suspected: true }), 'settling'],
  ['that finding is advisory', reporting('worker', { advisory: true }), 'settling'],
  ['another workload has a finding', reporting('gateway'), 'settling'],
  ['the rollout goes on', clusterWith({ worker: { rollout: 'rolling' } }), 'unmet'],
  ['the rollout is stuck', clusterWith({ worker: { rollout: 'stuck' } }), 'unmet'],
  ['a standby is unready', clusterWith({ 'worker-1': { ready: false, unreadyByDesign: true } }), 'settling'],
  ['the workload is gone', testCluster({ workloads: [], instances: [] }), 'broken'],
  ['a patched instance restarted three times', crashing(3), 'unmet'],
  ['a patched instance restarted four times', crashing(4), 'broken'],
  ['it is ready after that', clusterWith({ 'worker-1': { restarts: 4 } }), 'settling'],
  ['an older instance still crashes', crashing(9, 'older'), 'unmet'],
])('the state of a repair when %s', (_, inventory, state) => {
  expect(outcomeOf(() => inventory)).toBe(outcomes[state]);
});

test.each([{}, { worker: 'v1' }])(
  'the restarts from before a patch do not count against it: %j',
  (replacedVersions) => {
    expect(outcomeOf(() => crashing(9), { replacedVersions } as RepairExpectation)).toBe(outcomes.unmet);
  },
);

test.each([
  [6, 6, 'settling'],
  [6, 3, 'broken'],
  [6, 0, 'broken'],
  [0, 0, 'broken'],
] as const)(
  'with %i instances expected from before, a patch that leaves %i, all ready, is %s',
  (worker, desired, state) => {
    const inventory = { ...clusterWith({ worker: { desired } }), instances: testCluster().instances.slice(0, desired) };
    expect(outcomeOf(() => inventory, { findingKeys: [], readyBefore: { worker } })).toBe(outcomes[state]);
  },
);

test('recovery must last, and a restart begins the wait again', () => {
  const restarted = (restarts: number) => clusterWith({ 'worker-1': { generation: 'own', restarts } });
  const withRestartsEvery = (everyMs: number) => outcomeOf((ms) => restarted(Math.floor(ms / everyMs)));
  expect([withRestartsEvery(45_000), withRestartsEvery(25_000)]).toEqual([outcomes.settling, outcomes.unmet]);
});

const healthy = { findingKeys: [], knownKeys: [] };
const service = { ...healthy, targetId: 'web', replacedVersions: {} };
const overwritten = {
  entity: { kind: 'workload', id: 'worker' },
  workloadIds: [],
  affectedIds: [],
  isOverwritten: true,
} as const;

function outcomeOf(inventoryAfter: (elapsedMs: number) => Inventory, more: Partial<RepairExpectation> = {}) {
  let startMs: number | undefined;
  class Harness extends ExecutorHarness {
    override context() {
      const context = super.context();
      startMs ??= context.nowMs;
      return { ...context, inventory: inventoryAfter(context.nowMs - startMs) };
    }
  }
  const action = actionOn('node.cordon', 'node-4');
  const steps = [testStep(action, { undo: actionOn('node.uncordon', 'node-4') })];
  const verification = { afterMs: 5_000, withinMs: 60_000, expect: [], repairs: { ...expected, ...more } };
  const harness = new Harness({ plan: planFor([action], testCluster(), { steps, verification }) });
  harness.begin();
  const { result, undone, atMs } = harness.run().outcomes()[0]!;
  return `${result} ${undone} ${atMs - startMs! < 60_000 ? 'early' : 'late'}`;
}

test.each([
  ['helps', () => testCluster(), {}, 'succeeded not-needed early'],
  ['helps just in time', (ms: number) => (ms < 50_000 ? crashing(0) : testCluster()), {}, 'succeeded not-needed late'],
  ['does not help', () => crashing(0), {}, 'failed undone late'],
  [
    'helps only at times',
    (ms: number) => (ms % 20_000 < 10_000 ? crashing(0) : testCluster()),
    {},
    'failed undone late',
  ],
  ['is overwritten', () => testCluster({ patchTargets: [overwritten] }), {}, 'inconclusive not-needed early'],
  ['breaks a healthy workload', () => reporting('worker'), healthy, 'failed undone early'],
  ['makes it log as it starts', () => reporting('worker', { suspected: true }), healthy, 'succeeded not-needed early'],
  ['breaks a Service', () => reporting('web', { suspected: true }), service, 'failed undone early'],
  [
    'leaves an old finding',
    () => reporting('web', { key: 'old' }),
    { ...service, knownKeys: ['old'] },
    'succeeded not-needed early',
  ],
  [
    'is held back from healthy pods',
    () => testCluster(),
    { ...healthy, isDeferred: true },
    'inconclusive not-needed late',
  ],
  ['crashes', () => crashing(4), { isDeferred: true }, 'failed undone early'],
  ['has reached no instance', () => crashing(0), { isDeferred: true }, 'inconclusive not-needed late'],
] as const)('the outcome of a patch that %s', (_, inventoryAfter, more, outcome) => {
  expect(outcomeOf(inventoryAfter, more)).toBe(outcome);
});
