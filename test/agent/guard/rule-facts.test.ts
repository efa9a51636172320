import { expect, test } from 'vitest';
import type { ClusterFacts } from '../../../agent/guard/facts.ts';
import { readEntityFacts, readRuleFacts } from '../../../agent/guard/rule-facts.ts';
import { targetClassOf, workloadRoleOf } from '../../../agent/guard/target-roles.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { Serverless } from '../../../model/capacity/serverless.ts';
import type { Interval80, Plan, Rehearsal } from '../../../model/plan.ts';
import { actionOn, planFor, testCluster, testFacts, testInstance } from './fixture.ts';

const { workloads, nodes, jobs } = testCluster();
const inventory = testCluster({
  workloads: [
    ...workloads,
    ...['east/fn', 'east/worker'].map((id) => ({ ...workloads[0]!, id, serverless: { warm: 3 } as Serverless })),
  ],
  nodes: nodes.map((node) => (node.id === 'node-2' ? { ...node, state: 'not-ready' } : node)),
  jobs: jobs.map((job) => ({ ...job, parallelism: 4 })),
});

function factsOf(action: ActionSpec, plan: Partial<Plan> = {}, facts: Partial<ClusterFacts> = {}) {
  return readRuleFacts(action, planFor([], inventory, plan), testFacts({ inventory, ...facts }), () =>
    expect.unreachable(),
  );
}
const unknown = Number.NaN;

test.each([
  [actionOn('workload.scale', 'worker', { to: 4 }), 4, 2, unknown],
  [actionOn('workload.scale', 'gone', { to: 4 }), 4, unknown, unknown],
  [actionOn('workload.set-autoscaler', 'worker'), 9, 3, unknown],
  [actionOn('workload.keep-warm', 'east/fn'), 1, 2, unknown],
  [actionOn('workload.keep-warm', 'gone'), 1, unknown, unknown],
  [actionOn('job.rescale', 'job-1', { parallelism: 1 }), 1, 3, unknown],
  [actionOn('job.rescale', 'gone', { parallelism: 1 }), 1, unknown, unknown],
  [actionOn('replica.transfer-leader', 'orders', { from: 'broker-1', to: 'broker-2' }), unknown, unknown, unknown],
  [actionOn('storage.enlarge', 'broker-1', { bytes: 5 }), unknown, unknown, 5],
  [actionOn('workload.set-resources', 'worker', { memoryBytes: 6 }), unknown, unknown, 6],
  [actionOn('job.enlarge', 'job-1', { memoryBytes: 7 }), unknown, unknown, 7],
])('rules read the size of %j', (action, to, change, bytes) => {
  expect(factsOf(action).plan).toMatchObject({ to, change, bytes });
});

const blank = {
  namespace: '',
  role: '',
  workload: '',
  node: '',
  zone: '',
  site: '',
  state: '',
  healthy: true,
  labels: {},
};

test.each([
  [
    actionOn('instance.restart', 'worker-1'),
    { role: 'worker', workload: 'worker', node: 'node-1', zone: 'zone-a', site: 'site-1', state: 'running' },
  ],
  [actionOn('workload.scale', 'east/fn'), { role: 'worker', workload: 'east/fn', namespace: 'east' }],
  [actionOn('workload.scale', 'east/gone'), { workload: 'east/gone', namespace: 'east' }],
  [actionOn('node.cordon', 'node-1'), { node: 'node-1', zone: 'zone-a', site: 'site-1', state: 'ready' }],
  [
    actionOn('node.cordon', 'node-2'),
    { node: 'node-2', zone: 'zone-b', site: 'site-1', state: 'not-ready', healthy: false },
  ],
  [actionOn('replica.transfer-leader', 'orders'), { role: 'broker', workload: 'broker' }],
  [actionOn('job.kill', 'job-1'), { role: 'worker', workload: 'worker', state: 'running' }],
  ...(
    [
      'instance.restart',
      'node.cordon',
      'replica.transfer-leader',
      'job.kill',
      'queue.pause-consumer',
      'person.page',
    ] as const
  ).map((name): [ActionSpec, object] => [actionOn(name, 'gone'), {}]),
])('rules read the target of %j', (action, facts) => {
  const expected = { ...blank, ...action.target, ...facts };
  expect(factsOf(action).target).toMatchObject(expected);
  expect(readEntityFacts(action.target, testFacts({ inventory }))).toEqual({ ...blank, ...facts });
  expect(workloadRoleOf(action.target, inventory)).toBe(expected.role || null);
  expect(targetClassOf(action.target, inventory)).toBe(expected.role || action.target.kind);
});

test('an instance that is not placed has no node, zone or site', () => {
  const pending = testCluster({ instances: [testInstance('a', 'worker', '', { nodeId: null })] });
  expect(factsOf(actionOn('instance.restart', 'a'), {}, { inventory: pending }).target).toMatchObject({
    node: '',
    zone: '',
    site: '',
  });
});

test.each([
  ['east/fn', 'fn', true],
  ['east/fn', 'east/fn', true],
  ['east/fn', 'n', false],
  ['east/worker', 'worker', false],
])('%s answers to %s, unless another has exactly that id: %s', (id, name, expected) => {
  const facts = factsOf(actionOn('workload.scale', id));
  expect([facts.isCalled?.('id', name), facts.isCalled?.('workload', name)]).toEqual([expected, expected]);
});

test('what was not rehearsed has no number that a rule could accept', () => {
  const action = actionOn('workload.scale', 'worker');
  const rehearsal = { status: 'rehearsed', recoversAlone: 0.5, spared: [1, 2, 3] as Interval80 } as Rehearsal;
  expect(factsOf(action, { rehearsal }).rehearsal).toEqual({ status: 'rehearsed', recoversAlone: 0.5, sparedMs: 2 });
  expect(factsOf(action).rehearsal).toEqual({ status: 'none', recoversAlone: unknown, sparedMs: unknown });
});

test('a reverted object answers for the workload that reads it', () => {
  const action = actionOn('change.revert', 'settings', { changeId: 'c1', restore: false, rollouts: 0 });
  const change = {
    id: 'c1',
    entity: action.target,
    atMs: 0,
    mayBeManual: false,
    isOffered: true,
    triedAtMs: null,
    faultLasts: true,
    workloadIds: ['gateway'],
    affectedIds: [],
    rolledIds: [],
  };
  expect(factsOf(action, {}, { inventory: testCluster({ revertibleChanges: [change] }) }).target).toMatchObject({
    workload: 'gateway',
    role: 'gateway',
  });
  expect(factsOf(action).target).toMatchObject(blank);
});

test.each([
  [['pv-1'], true],
  [null, true],
  [[], false],
])('rebooting an empty node with the local volumes %j touches data: %s', (localVolumes, holdsData) => {
  const empty = testCluster({ instances: [], nodes: nodes.map((node) => ({ ...node, localVolumes })) });
  expect(factsOf(actionOn('node.reboot', 'node-1'), {}, { inventory: empty }).target.holdsData).toBe(holdsData);
});
