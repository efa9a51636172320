import { expect, test } from 'vitest';
import { capacityEffectOf, consumerWorkloadsOf, disruptionOf } from '../../../agent/guard/disruption.ts';
import { planFootprintOf } from '../../../agent/guard/footprint.ts';
import { readRuleFacts } from '../../../agent/guard/rule-facts.ts';
import { targetClassOf, workloadRoleOf } from '../../../agent/guard/target-roles.ts';
import { emptyTrackRecord } from '../../../agent/knowledge/track-record.ts';
import { entityRevisionOf } from '../../../agent/monitor/generation.ts';
import { type ActionName, type ActionSpec, actionCatalogue, actionEntryOf } from '../../../model/actions.ts';
import { type EntityKind, type EntityRef, entityKinds } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { formatRatio, formatWholeUnitDuration } from '../../../model/messages/en/format.ts';
import { actionOn, planFor, testCluster, testFacts, testInstance } from './fixture.ts';

const targets: Readonly<Record<EntityKind, string>> = {
  cluster: 'test',
  site: 'site-1',
  zone: 'zone-a',
  node: 'node-1',
  instance: 'worker-1',
  workload: 'worker',
  'replica-group': 'orders',
  'node-group': 'pool',
  queue: 'orders',
  job: 'job-1',
  resource: 'Service/web',
};

const actionNames = Object.keys(actionCatalogue) as ActionName[];
const nothing = {
  instanceIds: [],
  oneByOne: false,
  startedIds: [],
  anyOf: null,
  nodeIds: [],
  workloadIds: [],
  groupIds: [],
  startedNodeIds: [],
  zoneIds: [],
  touchedIds: [],
  rolledIds: [],
};
const brokers = ['broker-1', 'broker-2', 'broker-3'];
const workers = ['worker-1', 'worker-2', 'worker-3', 'worker-4', 'worker-5', 'worker-6'];

const taken: Readonly<Partial<Record<ActionName, object>>> = {
  'instance.restart': { instanceIds: ['worker-1'] },
  'instance.stop': { instanceIds: ['worker-1'] },
  'instance.reconnect-network': { instanceIds: ['worker-1'] },
  'instance.start': { startedIds: ['worker-1'] },
  'workload.scale': { workloadIds: ['worker'], anyOf: { workloadId: 'worker', count: 4 } },
  'workload.set-resources': { workloadIds: ['worker'], instanceIds: workers, oneByOne: true },
  'workload.rollback': { workloadIds: ['worker'], instanceIds: workers, oneByOne: true },
  'node.drain': { nodeIds: ['node-1'], instanceIds: ['worker-1', 'broker-1'] },
  'node.fetch-packages': { nodeIds: ['node-1'] },
  'node.restart-services': { nodeIds: ['node-1'], instanceIds: ['worker-1', 'broker-1'] },
  'node.patch': { nodeIds: ['node-1'], instanceIds: ['worker-1', 'broker-1'] },
  'node.reboot': { nodeIds: ['node-1'], instanceIds: ['worker-1', 'broker-1'] },
  'node.park': { nodeIds: ['node-1'], instanceIds: ['worker-1', 'broker-1'] },
  'node.cordon': { nodeIds: ['node-1'] },
  'node.uncordon': { nodeIds: ['node-1'] },
  'node.unpark': { nodeIds: ['node-1'] },
  'storage.reclaim': { nodeIds: ['node-1'] },
  'replica.transfer-leader': { groupIds: ['orders'], touchedIds: brokers },
  'replica.rebalance': { groupIds: ['orders'], touchedIds: brokers },
  'queue.pause-consumer': { workloadIds: ['worker'] },
  'queue.resume-consumer': { workloadIds: ['worker'] },
  'queue.quarantine-message': { workloadIds: ['worker'] },
  'job.restart': { workloadIds: ['worker'] },
  'job.stop': { workloadIds: ['worker'] },
  'traffic.shed': { workloadIds: ['worker'] },
  'workload.restart': { workloadIds: ['worker'], instanceIds: workers, oneByOne: true },
  'workload.resume-rollout': { workloadIds: ['worker'], instanceIds: workers, oneByOne: true },
  'workload.pause-rollout': { workloadIds: ['worker'] },
  'workload.keep-warm': { workloadIds: ['worker'] },
  'workload.set-autoscaler': { workloadIds: ['worker'], anyOf: { workloadId: 'worker', count: 4 } },
  'storage.enlarge': { startedIds: ['worker-1'] },
  'instance.drain': { instanceIds: ['worker-1'] },
  'instance.undrain': { startedIds: ['worker-1'] },
  'instance.decommission': { instanceIds: ['worker-1'] },
  'replica.elect-preferred': { groupIds: ['orders'], touchedIds: brokers },
  'traffic.limit-client': { groupIds: ['orders'] },
  'job.rescale': { workloadIds: ['worker'] },
  'job.restore': { workloadIds: ['worker'] },
  'job.enlarge': { workloadIds: ['worker'] },
  'job.move': { workloadIds: ['worker'] },
  'queue.extend-retention': {},
  'queue.restore-retention': {},
  'replica.raise-throttle': { groupIds: ['orders'] },
  'replica.restore-throttle': { groupIds: ['orders'] },
  'job.restart-tasks': { workloadIds: ['worker'] },
  'job.kill': { workloadIds: ['worker'] },
  'instance.throttle': { instanceIds: ['worker-1'] },
  'instance.isolate': { instanceIds: ['worker-1'] },
  'command.run': { touchedIds: ['worker-1'] },
  'setting.change': { workloadIds: ['worker'], instanceIds: workers, oneByOne: true },
  'resource.patch': { oneByOne: true },
  'change.revert': { workloadIds: ['Service/web'], oneByOne: true },
};

test.each(actionNames)('%s disrupts exactly the expected entities', (name) => {
  const params = name === 'replica.transfer-leader' ? undefined : { to: 2, ceiling: 2 };
  const id = targets[actionEntryOf(name).targetKind];
  expect(disruptionOf(actionOn(name, id, params), testCluster())).toEqual({ ...nothing, ...taken[name] });
});

test.each(actionNames)('%s on an unknown target disrupts no known instance', (name) => {
  const { instanceIds, anyOf } = disruptionOf(actionOn(name, 'nobody', { to: 0 }), testCluster());
  expect(anyOf).toBeNull();
  expect(instanceIds).toEqual(
    /^instance.(restart|stop|reconnect-network|drain|decommission|isolate)$/.test(name) ? ['nobody'] : [],
  );
});

test('a scale-in is counted from the actual or the desired count, whichever is larger', () => {
  const scaled = (to: number, desired: number) => {
    const { workloads } = testCluster();
    const inventory = testCluster({
      workloads: workloads.map((one) => (one.id === 'worker' ? { ...one, desired } : one)),
    });
    return disruptionOf(actionOn('workload.scale', 'worker', { to }), inventory).anyOf?.count ?? 0;
  };
  expect([scaled(6, 6), scaled(5, 6), scaled(7, 6), scaled(5, 9), scaled(5, 3)]).toEqual([0, 1, 0, 4, 1]);
  // Instances of a workload that is not in the inventory.
  const strays = testCluster({
    instances: [testInstance('stray-1', 'stray', 'node-1'), testInstance('stray-2', 'stray', 'node-2')],
  });
  expect(disruptionOf(actionOn('workload.scale', 'stray', { to: 1 }), strays).anyOf).toEqual({
    workloadId: 'stray',
    count: 1,
  });
});

test('consumers of a queue are the workloads that consume from this very queue', () => {
  const edge = (kind: 'consumes-from' | 'produces-to', from: EntityRef, to: EntityRef) => ({ kind, from, to });
  const inventory = testCluster({
    edges: [
      edge('consumes-from', { kind: 'workload', id: 'a' }, { kind: 'queue', id: 'orders' }),
      edge('produces-to', { kind: 'workload', id: 'b' }, { kind: 'queue', id: 'orders' }),
      edge('consumes-from', { kind: 'workload', id: 'c' }, { kind: 'queue', id: 'events' }),
      edge('consumes-from', { kind: 'workload', id: 'd' }, { kind: 'workload', id: 'orders' }),
      edge('consumes-from', { kind: 'job', id: 'e' }, { kind: 'queue', id: 'orders' }),
    ],
  });
  expect(consumerWorkloadsOf('orders', inventory)).toEqual(['a']);
});

test('every kind of target has a generation, a role and a class; a missing target\'s generation is "gone"', () => {
  const there = entityKinds.map((kind) => [kind, entityRevisionOf({ kind, id: targets[kind] }, testCluster())]);
  expect(Object.fromEntries(there)).toEqual({
    cluster: 'there',
    resource: 'there',
    site: 'there',
    zone: 'there',
    node: 'zone-a',
    'node-group': 'gone',
    instance: '1',
    workload: '6@v1',
    'replica-group': 'broker-1',
    queue: 'open',
    job: '1',
  });
  const gone = entityKinds.map((kind) => entityRevisionOf({ kind, id: 'nobody' }, testCluster()));
  expect(gone.filter((text) => text === 'gone')).toHaveLength(7);
  const roles = entityKinds.map((kind) => workloadRoleOf({ kind, id: targets[kind] }, testCluster()));
  expect(roles.filter((role) => role !== null).toSorted()).toEqual(['broker', 'worker', 'worker', 'worker']);
  expect(entityKinds.map((kind) => workloadRoleOf({ kind, id: 'nobody' }, testCluster()))).toEqual(
    entityKinds.map(() => null),
  );
  expect(entityKinds.map((kind) => targetClassOf({ kind, id: 'nobody' }, testCluster()))).toEqual(entityKinds);
});

test('a generation reflects a cordon, a pause, a lost leader and a workload without a version', () => {
  const other: Inventory = {
    ...testCluster(),
    nodes: testCluster().nodes.map((node) => ({ ...node, cordoned: true })),
    queues: [{ id: 'orders', kind: 'stream', consumerPaused: true }],
    replicaGroups: testCluster().replicaGroups.map((group) => ({ ...group, leaderId: null })),
    workloads: testCluster().workloads.map((one) => ({ ...one, version: null })),
  };
  const texts = (['node', 'queue', 'replica-group', 'workload'] as const).map((kind) =>
    entityRevisionOf({ kind, id: targets[kind] }, other),
  );
  expect(texts).toEqual(['zone-a cordoned', 'paused', 'no leader', '6']);
});

test.each(entityKinds)('the footprint of a plan for a %s includes the related instances', (kind) => {
  const bound = planFootprintOf(
    [{ name: 'instance.restart', target: { kind, id: targets[kind] } } as ActionSpec],
    testCluster(),
  );
  const brokers = ['broker-1', 'broker-2', 'broker-3'];
  const members: Partial<Record<EntityKind, readonly string[]>> = {
    instance: workers,
    workload: workers,
    queue: workers,
    job: workers,
    node: [...brokers, ...workers],
    'replica-group': brokers,
  };
  expect(bound.members).toEqual(members[kind] ?? []);
  const unknownTarget = planFootprintOf(
    [{ name: 'instance.restart', target: { kind, id: 'nobody' } } as ActionSpec],
    testCluster(),
  );
  expect(unknownTarget.members).toEqual([]);
});

// The restart names an instance that the inventory lacks, or a broker, unless it is on a worker.
const unknown = {
  role: '',
  namespace: '',
  holdsData: true,
  workload: '',
  node: '',
  zone: '',
  site: '',
  state: '',
  healthy: true,
  labels: {},
};
const onNode1 = { node: 'node-1', zone: 'zone-a', site: 'site-1' };
const ofWorkers = { workload: 'worker', role: 'worker' };

const targetFacts: Readonly<Partial<Record<EntityKind, object>>> = {
  instance: { ...onNode1, ...ofWorkers, holdsData: false, state: 'running', healthy: false, labels: { team: 'a' } },
  node: { ...onNode1, state: 'ready', labels: { rack: '1' } },
  workload: { ...ofWorkers, holdsData: false, labels: { tier: '1' } },
  'replica-group': { workload: 'broker', role: 'broker', labels: { tier: '1' } },
  job: { ...ofWorkers, state: 'running', labels: { tier: '1' } },
};

test.each(entityKinds)('the target facts that a rule condition sees for a %s', (kind) => {
  const base = testCluster();
  const inventory = {
    ...base,
    instances: base.instances.map((one) => ({ ...one, labels: { team: 'a' } })),
    nodes: base.nodes.map((one) => ({ ...one, labels: { rack: '1' } })),
    workloads: base.workloads.map((one) => ({ ...one, labels: { tier: '1' } })),
  };
  const seen = testFacts({ inventory, unhealthyInstances: new Set(['worker-1']) });
  const read = (id: string) => {
    const action = { name: 'instance.restart', target: { kind, id }, params: {} } as unknown as ActionSpec;
    return readRuleFacts(action, planFor([actionOn('instance.restart', 'worker-1')]), seen, () => emptyTrackRecord)
      .target;
  };
  expect(read(targets[kind])).toEqual({ ...unknown, ...targetFacts[kind], kind, id: targets[kind] });
  expect(read('nobody')).toEqual({
    ...unknown,
    kind,
    id: 'nobody',
    ...(kind === 'workload' ? { workload: 'nobody' } : {}),
  });
});

test("a node that is not ready is unhealthy, and an instance of an unknown workload retains the workload's name", () => {
  const base = testCluster();
  const inventory = testCluster({
    nodes: base.nodes.map((node) => ({ ...node, state: 'unreachable' as never })),
    instances: [testInstance('stray-1', 'gone', 'nowhere')],
    replicaGroups: [{ id: 'empty', members: [], leaderId: null, quorum: 1, minInSync: 1 }],
  });
  const read = (target: EntityRef) =>
    readRuleFacts(
      { name: 'instance.restart', target } as ActionSpec,
      planFor([], inventory),
      testFacts({ inventory }),
      () => emptyTrackRecord,
    ).target;
  expect(read({ kind: 'node', id: 'node-1' })).toMatchObject({ healthy: false, state: 'unreachable' });
  const stray = { workload: 'gone', role: '', node: 'nowhere', zone: '', site: '', healthy: true };
  expect(read({ kind: 'instance', id: 'stray-1' })).toMatchObject(stray);
  expect(read({ kind: 'replica-group', id: 'empty' })).toEqual({ ...unknown, kind: 'replica-group', id: 'empty' });
});

test('the facts that a rule condition sees besides its target', () => {
  const scale = actionOn('workload.scale', 'worker', { to: 2 });
  const plan = planFor([scale, actionOn('instance.restart', 'worker-1'), actionOn('instance.restart', 'worker-1')]);
  const slos = [0.4, 0.9].map((budgetRatio) => ({ sloId: 's', value: 1, good: true, badMs: 0, budgetRatio }));
  const record = { succeeded: 3, failed: 1, lowerBound: 0.3, demoted: true };
  let asked = 0;
  const read = (action: ActionSpec, more: Parameters<typeof testFacts>[0] = {}) =>
    readRuleFacts(action, plan, testFacts(more), () => {
      asked += 1;
      return record;
    });
  const known = read(scale, { slos, unhealthyInstances: new Set(['worker-1', 'worker-2']), dataAgeMs: 7 });
  expect(known.action).toEqual({
    name: 'workload.scale',
    risk: actionEntryOf('workload.scale').risk,
    reversible: true,
    capacity: 'takes',
  });
  expect(known.plan).toEqual({
    evidence: 'none',
    generic: false,
    playbook: 'restart-dead-instance',
    origin: 'rules',
    targets: 2,
    to: 2,
    change: 4,
    bytes: Number.NaN,
  });
  expect(known.diagnosis).toEqual({ cause: 'instance-crash', confidence: 0.9, signals: 2 });
  expect([known.data, known.cluster, known.errorBudget]).toEqual([
    { ageMs: 7 },
    { id: 'test', unhealthyRatio: 0.2 },
    { ratio: 0.4 },
  ]);
  expect(known.rehearsal).toEqual({ status: 'none', recoversAlone: Number.NaN, sparedMs: Number.NaN });
  expect([known.record, known.record]).toEqual([record, record]);
  expect(asked).toBe(1);
  expect(read(actionOn('instance.restart', 'worker-1')).plan).toMatchObject({ to: Number.NaN, change: Number.NaN });
  expect(read(actionOn('workload.scale', 'nobody', { to: 2 })).plan).toMatchObject({ to: 2, change: Number.NaN });
  expect(read(scale, { inventory: testCluster({ instances: [] }) }).cluster.unhealthyRatio).toBe(1);
  expect(read(scale).errorBudget).toEqual({ ratio: 1 });
});

test("an action's inverse has the opposite effect on capacity", () => {
  const opposite = { gives: 'takes', takes: 'gives', neither: 'neither' } as const;
  for (const { capacity, inverse } of Object.values(actionCatalogue)) {
    const undone = inverse === null ? null : actionEntryOf(inverse).capacity;
    if (capacity !== null && inverse !== null) expect(undone, inverse).toBe(opposite[capacity]);
  }
});

test.each([
  ['more than there are', 7, {}, 'gives'],
  ['as many as there are', 6, {}, 'neither'],
  ['fewer than there are', 5, {}, 'takes'],
  ['all of which some are gone', 6, { gone: 2 }, 'gives'],
  ['fewer than should be, of which some are gone', 5, { gone: 2 }, 'takes'],
])('the capacity effect of scaling a workload of six to %s', (_, to, { gone = 0 }: { gone?: number }, expected) => {
  const { instances } = testCluster();
  const remaining = instances.filter(({ id }) => !workers.slice(0, gone).includes(id));
  expect(capacityEffectOf(actionOn('workload.scale', 'worker', { to }), testCluster({ instances: remaining }))).toBe(
    expected,
  );
});

test('durations are formatted in the largest whole unit, and ratios as percentages', () => {
  const durationsMs = [
    0,
    999,
    1_000,
    1_449,
    59_999,
    60_000,
    90_000,
    3_540_000,
    3_600_000,
    5_400_000,
    86_400_000,
    Number.NaN,
  ];
  expect(durationsMs.map(formatWholeUnitDuration)).toEqual([
    '0 ms',
    '999 ms',
    '1 s',
    '1.4 s',
    '60 s',
    '1 min',
    '90 s',
    '59 min',
    '1 h',
    '90 min',
    '24 h',
    'for ever',
  ]);
  expect([0, 0.3333, 0.5, 1].map(formatRatio)).toEqual(['0 %', '33.3 %', '50 %', '100 %']);
});
