import { expect, test } from 'vitest';
import { onlyAwaitsNodes } from '../../../../agent/guard/limits/nodes.ts';
import { explainPolicyForAction } from '../../../../agent/guard/policy-analysis/explain.ts';
import type { ActionName } from '../../../../model/actions.ts';
import type { NodeGroup, NodeGroupMember } from '../../../../model/capacity/node-group.ts';
import type { ClusterNode, Instance, Inventory } from '../../../../model/inventory.ts';
import type { GuardCase } from '../fixture.ts';
import {
  actionOn,
  noonMs,
  planFor,
  policyWith,
  priorAction,
  reasonCodeFor,
  testCluster,
  testInstance,
} from '../fixture.ts';

const base = testCluster();
const policy = policyWith({}, 'actionCatalogue: 3\ncapacity: { nodes: { spendPerHour: 0.3 } }');
const drained = { ...base.nodes[0]!, id: 'spare', cordoned: true };
const peer: NodeGroupMember = { id: 'i-0', names: [], zone: null, state: 'running', createdAtMs: 0, nodeId: 'node-1' };
const { nodeId: _, ...unmatched } = { ...peer, id: 'i-1' };
const joined = { ...unmatched, nodeId: 'spare' };
const late = { ...unmatched, createdAtMs: noonMs - 20 * 60_000 };

function withPool(member: NodeGroupMember, more: Partial<NodeGroup> = {}, instances: Instance[] = []): GuardCase {
  const unknown = { max: null, nodeSize: null, quotaLeft: null, startMs: null };
  const group = { id: 'pool', control: { by: 'agent' } as const, desired: 2, min: 0, zones: [], canPark: true };
  const nodeGroups = [{ ...group, ...unknown, pricePerHour: 0.1, members: [peer, member], ...more }];
  const inventory = testCluster({
    nodes: [...base.nodes, drained],
    instances: [...base.instances, ...instances],
    nodeGroups,
  });
  return { policy, facts: { inventory }, actions: [actionOn('node-group.remove-node', 'pool', { member: 'i-1' })] };
}

const on = (more: Partial<Instance>) => [testInstance('extra', 'worker', 'spare', more)];
const unscheduled = on({ nodeId: null, state: 'pending', volumes: [{ id: 'data', bytes: 1 }] });

test.each<[string, GuardCase]>([
  ['a drained node', withPool(joined)],
  ['a node with only a daemon', withPool(joined, {}, on({ pinned: true, perNode: true }))],
  ['a new machine that failed', withPool({ ...late, state: 'failed' })],
  ['the agent’s machine that never joined', withPool({ ...late, createdBy: 'D-0.1' })],
])('%s may be removed', (_what, given) => {
  expect(reasonCodeFor(given)).toBeNull();
});

test.each<[string, GuardCase]>([
  ['a node that is not drained', withPool(joined, {}, on({}))],
  ['a node with a pinned instance', withPool(joined, {}, on({ pinned: true }))],
  ['a protected machine', withPool({ ...joined, isProtected: true })],
  ['a machine with an engine member', withPool({ ...joined, engineMembers: ['datanode-1'] })],
  ['a machine whose contents are unknown', withPool(unmatched)],
  ['somebody else’s machine that never joined', withPool(late)],
  ['an old machine that failed', withPool({ ...unmatched, state: 'failed' })],
  ['a node that may hold the volume of a pending instance', withPool(joined, {}, unscheduled)],
  [
    'a young node that is down after a restart, with the volume of a pending instance',
    withPool({ ...late, nodeId: 'spare', createdBy: 'D-0.1' }, {}, unscheduled),
  ],
  ['a node whose zones are being rebalanced', withPool(joined, { zoneRebalancing: 'active' })],
])('%s is not removed', (_what, given) => {
  expect(reasonCodeFor(given)).toBe('GUARD_NODE_REMOVAL');
});

test.each<[number, Partial<NodeGroup>, string | null]>([
  [3, {}, null],
  [4, {}, 'GUARD_SPENDING'],
  [3, { pricePerHour: null }, 'GUARD_SPENDING'],
  [3, { max: 2 }, 'GUARD_CAPACITY_PLAN'],
  [3, { control: { by: 'floor', ownerFloor: 1 } }, 'GUARD_CAPACITY_PLAN'],
])('growing to %i with %j, under a spending limit of three nodes, gives %s', (to, more, code) => {
  expect(reasonCodeFor({ ...withPool(joined, more), actions: [actionOn('node-group.grow', 'pool', { to })] })).toBe(
    code,
  );
});

test.each([
  'node-group.grow',
  'node-group.remove-node',
  'node-group.park-node',
  'node-group.unpark-node',
  'node-group.set-floor',
  'node-group.reserve',
  'workload.keep-warm',
])('policy explain finds a target for %s', (action) => {
  const capacity =
    'capacity: { nodes: { spendPerHour: 1, groups: { pool: { floor: 3, ceiling: 5, nodeHour: 0.1 } } } }';
  const explained = explainPolicyForAction(action, 'pool', policyWith({}, `actionCatalogue: 3\n${capacity}`), {});
  expect(explained).toMatchObject({ explanation: { effect: 'auto' } });
});

function changed(given: GuardCase, inventory: Partial<Inventory>, facts: GuardCase['facts'] = {}): GuardCase {
  return { ...given, facts: { ...facts, inventory: { ...given.facts!.inventory!, ...inventory } } };
}
const withNode = (more: Partial<ClusterNode>, member: NodeGroupMember = joined) =>
  changed(withPool(member), { nodes: [...base.nodes, { ...drained, ...more }] });

test.each<[Partial<ClusterNode>, string | null]>([
  [{ localVolumes: [] }, null],
  [{ localVolumes: ['pv-1'] }, 'GUARD_NODE_REMOVAL'],
  [{ localVolumes: null }, 'GUARD_NODE_REMOVAL'],
  [{ protectedBy: 'scale-down-disabled' }, 'GUARD_NODE_REMOVAL'],
])('giving up an empty node with %j gives %s', (more, code) => {
  expect(reasonCodeFor(withNode(more))).toBe(code);
  expect(reasonCodeFor(withNode(more, { ...late, nodeId: 'spare', createdBy: 'D-0.1' }))).toBe(code);
  expect(reasonCodeFor({ ...withNode(more), actions: [actionOn('node.park', 'spare')] })).toBe(code);
});

const orders = base.replicaGroups[0]!;
const withOrders = (more: object) => changed(withPool(joined), { replicaGroups: [{ ...orders, ...more }] });
const withBroker = (more: object) =>
  withOrders({ members: orders.members.with(2, { ...orders.members[2]!, ...more }) });

test.each<[string, GuardCase]>([
  ['a source of nodes is silent', changed(withPool(joined), {}, { silentNodeSources: ['kubernetes'] })],
  ['it is not cordoned', withNode({ cordoned: false })],
  ['its state is unknown', withNode({ state: 'unknown' })],
  ['it is no member', withPool({ ...joined, id: 'i-2' })],
  ['a replica is out of sync', withBroker({ inSync: false })],
  ['a replica is offline', withBroker({ online: false })],
  ['a replica group is recovering', withOrders({ isRecovering: true })],
])('an empty node is not removed while %s', (_what, given) => {
  expect(reasonCodeFor(given)).toBe('GUARD_NODE_REMOVAL');
});

test.each<[number, NodeGroupMember, string | null]>([
  [1, joined, null],
  [2, joined, 'GUARD_CAPACITY_PLAN'],
  [2, { ...late, state: 'failed' }, null],
])('a floor of %i keeps working machines only', (floor, member, code) => {
  const capacity = `capacity: { nodes: { groups: { pool: { floor: ${floor}, ceiling: 5 } } } }`;
  expect(reasonCodeFor({ ...withPool(member), policy: policyWith({}, `actionCatalogue: 3\n${capacity}`) })).toBe(code);
});

test('nothing is bought while a provider has not reported what it costs', () => {
  const given = changed(withPool(joined), {}, { unseenProviders: ['aws'] });
  expect(reasonCodeFor({ ...given, actions: [actionOn('node-group.grow', 'pool', { to: 3 })] })).toBe('GUARD_SPENDING');
  expect(reasonCodeFor(given)).toBeNull();
});

test.each<[Partial<NodeGroup>, ActionName, object, string | null]>([
  [{ control: { by: 'floor', ownerFloor: 1 } }, 'node-group.set-floor', { to: 0 }, 'GUARD_CAPACITY_PLAN'],
  [{ control: { by: 'floor', ownerFloor: 3 } }, 'node-group.set-floor', { to: 3 }, null],
  [{ control: { by: 'floor', ownerFloor: 1 } }, 'node-group.set-floor', { to: 4 }, 'GUARD_SPENDING'],
  [{ control: { by: 'headroom', reserved: 1 } }, 'node-group.reserve', { nodes: 2 }, null],
  [{ control: { by: 'headroom', reserved: 1 } }, 'node-group.reserve', { nodes: 3 }, 'GUARD_SPENDING'],
  [{ members: [peer, { ...joined, state: 'parked' }], max: 2 }, 'node-group.unpark-node', { member: 'i-1' }, null],
  [
    { members: [peer, { ...joined, state: 'parked' }], desired: 4 },
    'node-group.unpark-node',
    { member: 'i-1' },
    'GUARD_SPENDING',
  ],
])('with %j, %s %j gives %s', (more, name, params, code) => {
  expect(reasonCodeFor({ ...withPool(joined, more), actions: [actionOn(name, 'pool', params)] })).toBe(code);
});

test('an order stops counting as in flight once the inventory shows it, or after a minute', () => {
  const inventory = withPool(joined).facts!.inventory!;
  const knowledge = { decisions: new Map([['D-1', { intendedAtMs: new Map([['D-1.1', 5]]) }]]) } as never;
  const waits = (to: number, nowMs: number, isVerifying = true, more: object = { background: true }) => {
    const verification = { afterMs: 0, withinMs: 1, expect: [], ...more };
    const plan = planFor([actionOn('node-group.grow', 'pool', { to })], inventory, { verification });
    return onlyAwaitsNodes(plan, { knowledge, executions: { isVerifying: () => isVerifying } }, inventory, nowMs);
  };
  expect([waits(2, 5), waits(3, 60_005)]).toEqual([true, true]);
  expect([waits(3, 60_004), waits(2, 5, false), waits(2, 5, true, {})]).toEqual([false, false, false]);
});

test.each([
  ['node-scale-in', 'act', 1, 0, null],
  ['node-scale-in', 'recommend', 1, 0, 'GUARD_CAPACITY_PLAN'],
  ['node-scale-in', 'act', 2, 0, 'GUARD_CAPACITY_PLAN'],
  ['node-scale-in', 'act', 1, 1, 'GUARD_CAPACITY_PLAN'],
  ['node-replacement', 'act', 2, 1, null],
] as const)('a %s in mode %s, with a floor of %i and after %i changes, gives %s', (kind, mode, floor, length, code) => {
  const capacity = `capacity: { changesPerHour: 1, nodes: { mode: ${mode}, groups: { pool: { floor: ${floor}, ceiling: 5 } } } }`;
  const history = Array.from({ length }, () => priorAction({ target: { kind: 'node-group', id: 'pool' } }));
  const policy = policyWith({}, `actionCatalogue: 3\n${capacity}`);
  expect(reasonCodeFor({ ...changed(withPool(joined), {}, { history }), policy, plan: { kind } })).toBe(code);
});
