import { expect, test } from 'vitest';
import { AutoscaledGroupPlanner } from '../../../agent/capacity/nodes/autoscaled-group.ts';
import { nodeGroupDemand } from '../../../agent/capacity/nodes/demand.ts';
import { nodeGroupPlanningStateOf } from '../../../agent/capacity/nodes/survey.ts';
import { UnusedNodeTracker } from '../../../agent/capacity/nodes/unused.ts';
import { createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { evaluateCondition } from '../../../agent/plan/conditions/conditions.ts';
import type { NodeGroupStatus } from '../../../model/capacity/capacity.ts';
import type { Resources } from '../../../model/cluster/resources.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { noonMs, policyWith, testInstance } from '../guard/fixture.ts';
import { holding, mixedPool, type PoolNode, sized } from './mixed-pool.ts';

type Replicas = readonly [more: number, size: Resources, present?: number];

function plannerWith({ ceiling = 100, spend = 1_000 } = {}, last?: Partial<NodeGroupStatus>) {
  const pool = `{ ceiling: ${ceiling}, coreHour: 0.5 }`;
  const policy = policyWith(
    {},
    `capacity: { nodes: { mode: act, spendPerHour: ${spend}, groups: { pool: ${pool} } } }`,
  );
  const agent = { knowledge: createKnowledge(), guard: { policy } };
  const planner = new AutoscaledGroupPlanner(last as NodeGroupStatus);
  return (inventory: Inventory, replicas: readonly Replicas[], minute = 0, machines: string[] = []) => {
    const context = {
      agent,
      policy: policy.capacity,
      topology: topologyOf(inventory),
      nowMs: noonMs + minute * 60_000,
    };
    const survey = nodeGroupPlanningStateOf(context as never, inventory.nodeGroups![0]!);
    const outlooks = replicas.map(([more, size, present = 0]) => ({
      entity: { kind: 'workload', id: 'worker' },
      wanted: { acts: true },
      situation: { startUpMs: 0 },
      count: { members: present + more },
      reading: { members: present },
      learned: { size },
    }));
    const demand = nodeGroupDemand(survey, outlooks as never, 0);
    const plan = planner.plan(survey, demand, { machines } as never);
    const [change] = plan.changes.flat();
    return { ...plan, survey, demand, change, params: change?.actions[0].params };
  };
}

test.each<[string, PoolNode[], Replicas, number, number]>([
  ['small and large nodes', [2, 64], [8, sized(1)], 4, 4],
  ['mostly large nodes', [64, 64, 2], [8, sized(1)], 1, 4],
  ['only large nodes', [64], [8, sized(1)], 1, 32],
  ['no nodes', [], [8, sized(1)], 8, 4],
  ['room for some of the replicas', [2, [64, 44]], [28, sized(1)], 4, 4],
  ['memory-bound replicas', [2, 64], [6, sized(0.25, 8)], 6, 6],
  ['replicas larger than its usual node', [2, 16], [2, sized(8)], 2, 8],
])('a pool with %s reserves what the replicas need, priced in whole machines', (_, pool, replicas, nodes, money) => {
  const [pods, { cpuCores, memoryBytes }] = replicas;
  const { params, change } = plannerWith()(mixedPool(pool), [replicas]);
  expect(params).toEqual({ nodes, pods, cpuCores: pods * cpuCores, memoryBytes: pods * memoryBytes });
  expect(change!.costPerHour!.money).toBe(money);
});

test('unlike replicas add up, in placeholders that fit on a node', () => {
  const { params } = plannerWith()(mixedPool([16]), [
    [1, sized(7, 32)],
    [100, sized(0.25, 4.8)],
  ]);
  expect(params).toMatchObject({ cpuCores: 32, pods: 16, memoryBytes: expect.closeTo(2 ** 39, -3) });
});

test('replicas count with their requests', () => {
  const placement = { namespace: 'a', requests: { cpu: 0.5, memory: 2 ** 30 } };
  const pool = mixedPool([2]);
  const instances = [...pool.instances, testInstance('w', 'worker', 'n0', { placement, cpuLimitCores: null })];
  expect(plannerWith()({ ...pool, instances }, [[8, sized(2)]]).params).toEqual({ nodes: 2, pods: 8, ...sized(4, 8) });
});

test('replicas of unknown size get one whole node of an empty pool', () => {
  expect(plannerWith()(mixedPool([], { nodeSize: sized(4) }), [[8, sized(0)]]).params).toEqual({ nodes: 1 });
});

test('nothing is reserved for replicas that fit', () => {
  expect(plannerWith()(mixedPool([2, [64, 56]]), [[8, sized(1)]]).change).toBeUndefined();
});

test('the ceiling counts the nodes that the autoscaler has yet to start', () => {
  const plan = plannerWith({ ceiling: 4 });
  expect(plan(mixedPool([2, 64]), [[8, sized(1)]]).params).toMatchObject({ nodes: 2, cpuCores: 4 });
  expect(plan(mixedPool([2, 64], holding(2, 4)), [[8, sized(1)]]).change).toBeUndefined();
});

test('room is released at once if it is used, and after `downAfter` if it is not', () => {
  const plan = plannerWith();
  expect(plan(mixedPool([2, [8, 0]], holding(4, 8)), [[8, sized(1)]]).change).toBeUndefined();
  expect(plan(mixedPool([2, [8, 3]], holding(4, 8)), [[5, sized(1), 3]], 1).params).toMatchObject({ cpuCores: 5 });
  const rest = mixedPool([2, [8, 3]], holding(3, 5));
  expect([9, 10].map((minute) => plan(rest, [[0, sized(1), 3]], minute).params)).toEqual([undefined, { nodes: 0 }]);
});

test('a machine that breaks the spending ceiling is released, and not ordered again for an hour', () => {
  const [large, need] = [mixedPool([2, [64, 0]], holding(4, 8)), [[8, sized(1)]]] as const;
  expect(plannerWith({ spend: 33 })(large, need, 0, ['n1']).change).toBeUndefined();
  expect(plannerWith({ spend: 32 })(large, need, 0, []).change).toBeUndefined();
  const released = plannerWith({ spend: 32 })(large, need, 0, ['n1']);
  expect(released).toMatchObject({ params: { nodes: 0 }, overspent: { perHour: 33 } });
  const restarted = (spend: number, minute: number) =>
    plannerWith({ spend }, released)(mixedPool([2]), need, minute).change?.name;
  expect([restarted(32, 59), restarted(32, 60), restarted(33, 1)]).toEqual([
    undefined,
    'reserve-nodes',
    'reserve-nodes',
  ]);
});

test.each<[string, PoolNode[], number, number]>([
  [
    'stays large',
    [
      [4, 1],
      [4, 1],
      [4, 1],
    ],
    60,
    1,
  ],
  [
    'has had no hour yet',
    [
      [4, 1],
      [4, 1],
      [4, 1],
    ],
    59,
    0,
  ],
  [
    'is shrinking',
    [
      [4, 1],
      [4, 1],
    ],
    60,
    0,
  ],
  ['needs its nodes', [4, 4, 4], 60, 0],
])('reports about a group that %s after a release', (_, nodes, minute, reports) => {
  const { survey, demand } = plannerWith()(mixedPool(nodes, { control: { by: 'floor', ownerFloor: 0 } }), [], minute);
  const bought = { machines: ['n1'], released: { atMs: noonMs, nodes: 3 } };
  expect(new UnusedNodeTracker().check(survey, demand, bought as never)).toHaveLength(reports);
});

test('a minimum is not raised if nothing scales the group in', () => {
  const raised = (more: object) =>
    plannerWith()(mixedPool([2], { control: { by: 'floor', ownerFloor: 0 }, ...more }), [[8, sized(1)]]).params;
  expect([raised({}), raised({ lacksScaleIn: true })]).toEqual([{ to: 5 }, undefined]);
});

test.each<[string, boolean, PoolNode[], number, number]>([
  [
    'stands ready while other pods left',
    true,
    [
      [2, 0],
      [8, 0],
    ],
    8,
    0,
  ],
  ['was taken by replicas', true, [2, 8], 0, 0],
  ['was partly taken', true, [2, [8, 5]], 3, 0],
  ['is one replica short', false, [2, [7, 5]], 2, 0],
  ['never came', false, [2], 0, 0],
  ['went to replicas that were already waiting', false, [2, 8], 0, 8],
])('room that %s is delivered: %s', (_, isDelivered, nodes, readyCores, waiting) => {
  const pool = mixedPool([2]);
  const pending = { nodeId: null, state: 'pending', cpuLimitCores: 1, memoryLimitBytes: sized(1).memoryBytes } as const;
  const unplaced = Array.from({ length: waiting }, (_, i) => testInstance(`p${i}`, 'worker', 'n0', pending));
  const { change } = plannerWith()({ ...pool, instances: [...pool.instances, ...unplaced] }, [[8, sized(1)]]);
  const facts = { topology: topologyOf(mixedPool(nodes, { headroomReady: sized(readyCores) })) };
  const values = change!.expect.map((one) => evaluateCondition(one, change!.actions[0].target, facts as never).value);
  expect(values).toEqual([isDelivered, isDelivered]);
});
