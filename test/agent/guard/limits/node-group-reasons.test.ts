import { describe, expect, test } from 'vitest';
import {
  checkNodeGroups,
  nodeGroupOfAction,
  nodeSourceFacts,
  nodesAddedByAction,
} from '../../../../agent/guard/limits/nodes.ts';
import type { InventorySources } from '../../../../agent/monitor/owners.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { NodeGroup, NodeGroupMember } from '../../../../model/capacity/node-group.ts';
import type { ClusterNode, Inventory } from '../../../../model/inventory.ts';
import { renderStatement } from '../../../../model/messages/render-statement.ts';
import { statement } from '../../../../model/statement.ts';
import type { GuardCheck } from '../../../../model/verdict.ts';
import { denying, guardContextFor } from '../expected-checks.ts';
import { actionOn, type GuardCase, noonMs, planFor, policyWith, testCluster, testInstance } from '../fixture.ts';

const member: NodeGroupMember = { id: 'i-1', names: [], zone: null, state: 'running', createdAtMs: 0, nodeId: 'spare' };
const pool: NodeGroup = {
  id: 'worker',
  control: { by: 'agent' },
  desired: 1,
  min: 0,
  max: null,
  zones: [],
  canPark: true,
  nodeSize: null,
  quotaLeft: null,
  startMs: null,
  pricePerHour: 0.25,
  members: [member],
};
const policy = policyWith({}, 'capacity: { prices: { currency: EUR }, nodes: { spendPerHour: 0.5 } }');
const spare = (more: Partial<ClusterNode> = {}) => ({
  nodes: [{ ...testCluster().nodes[0]!, id: 'spare', cordoned: true, ...more }],
});
const poolWith = (more: Partial<NodeGroupMember>, group: Partial<NodeGroup> = {}) => ({
  nodeGroups: [{ ...pool, members: [{ ...member, ...more }], ...group }],
});
const clusterWith = (more: Partial<Inventory> = {}) => testCluster({ ...spare(), nodeGroups: [pool], ...more });
const checksOf = (action: ActionSpec, more?: Partial<Inventory>) =>
  checkNodeGroups(
    guardContextFor({
      actions: [action],
      policy,
      plan: { kind: 'node-replacement' },
      facts: { inventory: clusterWith(more) },
    }),
  );
const shown = (checks: readonly GuardCheck[]) =>
  checks.map(({ name, effect, why }) => `${name} ${effect}: ${renderStatement(why)}`);
const remove = actionOn('node-group.remove-node', 'worker', { member: 'i-1' });

test.each<[RegExp, Partial<Inventory>]>([
  [/spare.*do-not-disrupt/, spare({ protectedBy: 'do-not-disrupt' })],
  [/spare.*pv-1/, spare({ localVolumes: ['pv-1'] })],
  [/spare.*homeostat doctor/, spare({ localVolumes: null })],
  [/i-1.*spare/, spare({ cordoned: false })],
  [/i-1.*spare/, { ...spare({ cordoned: false }), ...poolWith({ createdBy: 'D-0.1' }) }],
  [/i-1/, spare({ state: 'unknown' })],
  [/i-1/, poolWith({ isProtected: true })],
  [/i-1.*datanode/, poolWith({ engineMembers: ['datanode'] })],
  [/i-1.*worker/, poolWith({ id: 'i-2' })],
  [/worker/, poolWith({}, { zoneRebalancing: 'active' })],
  [/i-1.*pod-1/, { instances: [testInstance('pod-1', 'worker', 'spare')] }],
  [/orders.*i-1/, { replicaGroups: [{ ...testCluster().replicaGroups[0]!, isRecovering: true }] }],
])('a denied removal names %s (case %#)', (names, inventory) => {
  const checks = checksOf(remove, inventory);
  expect(checks).toMatchObject([{ name: 'nodeRemoval', effect: 'deny', code: 'GUARD_NODE_REMOVAL' }]);
  expect(shown(checks)[0]).toMatch(names);
});

test('a protected node is not parked, but its machine may be started', () => {
  const inventory = spare({ protectedBy: 'do-not-disrupt' });
  expect(checksOf(actionOn('node.park', 'spare'), inventory)).toMatchObject([{ name: 'nodeRemoval', effect: 'deny' }]);
  expect(checksOf(actionOn('node-group.unpark-node', 'worker', { member: 'i-1' }), inventory)).toEqual([]);
});

test('the spending check gives the cost and the limit', () => {
  const grow = (to: number) => shown(checksOf(actionOn('node-group.grow', 'worker', { to })));
  expect(grow(2)).toEqual([expect.stringMatching(/^capacity.nodes.spendPerHour auto: .*0\.5 EUR.*0\.5/)]);
  expect(grow(3)).toEqual([expect.stringMatching(/^capacity.nodes.spendPerHour deny: .*0\.75 EUR.*0\.5/)]);
});

test("an action belongs to its node's group, and not to a group that is named like its workload", () => {
  const scale = actionOn('workload.scale', 'worker');
  expect(
    [actionOn('node.drain', 'spare'), remove, scale].map((action) => nodeGroupOfAction(action, clusterWith())),
  ).toEqual([pool, pool, undefined]);
  expect(checksOf(scale, poolWith({}, { control: { by: 'floor', ownerFloor: 1 } }))).toEqual([]);
});

const grow = (to: number, id = 'worker') => actionOn('node-group.grow', id, { to });
const setFloor = (to: number) => actionOn('node-group.set-floor', 'worker', { to });
const reserve = (nodes: number) => actionOn('node-group.reserve', 'worker', { nodes });
const unpark = (id: string) => actionOn('node-group.unpark-node', 'worker', { member: id });
const autoscaled = { control: { by: 'floor', ownerFloor: 2 } } as const;
const oneParked = {
  members: [
    { ...member, id: 'i-0', nodeId: 'busy' },
    { ...member, state: 'parked' },
  ],
} as const;

test.each<[ActionSpec, Partial<NodeGroup>, number]>([
  [grow(3), {}, 2],
  [grow(0), {}, 0],
  [grow(3, 'other'), {}, 0],
  [setFloor(5), { min: 3 }, 2],
  [setFloor(5), { desired: 4 }, 1],
  [setFloor(0), {}, 0],
  [reserve(3), {}, 3],
  [reserve(3), { control: { by: 'headroom', reserved: 4 } }, 0],
  [unpark('i-1'), oneParked, 1],
  [unpark('i-0'), oneParked, 0],
  [unpark('gone'), oneParked, 0],
  [actionOn('node.unpark', 'spare'), oneParked, 1],
  [actionOn('node.unpark', 'busy'), oneParked, 0],
  [remove, oneParked, 0],
])('the billed nodes that an action adds: %j', (action, group, added) => {
  expect(nodesAddedByAction(action, clusterWith(poolWith({}, group)))).toBe(added);
});

test('only engines that see nodes count as silent, and only providers as unseen', () => {
  const integrations = [
    ...['node', 'instance', 'node-group', 'queue'].map((name) => ({ name, owns: [name], trust: 'engine' })),
    { name: 'server', owns: [], trust: 'engine', server: true },
    { name: 'pushed', owns: ['node', 'node-group'], trust: 'pushed' },
    { name: 'answering', owns: ['node', 'node-group'], trust: 'engine' },
  ];
  const sources = { integrations, parts: new Map([['answering', {}]]) } as unknown as InventorySources;
  expect(
    nodeSourceFacts(
      sources,
      integrations.slice(0, -1).map(({ name }) => name),
    ),
  ).toEqual({ silentNodeSources: ['node', 'instance', 'server'], unseenProviders: ['node-group'] });
});

describe('the bounds of a group', () => {
  const bounded = policyWith({}, 'capacity: { nodes: { groups: { worker: { floor: 2, ceiling: 4 } } } }');
  const boundsOf = (action: ActionSpec, group: Partial<NodeGroup>) =>
    checkNodeGroups(
      guardContextFor({ actions: [action], policy: bounded, facts: { inventory: clusterWith(poolWith({}, group)) } }),
    ).filter(({ name }) => name !== 'nodeRemoval');
  const { nodeId: _, ...peer } = { ...member, id: 'i-2' };
  const joining = { ...peer, id: 'i-3', state: 'starting', createdAtMs: noonMs } as const;

  test.each([
    [grow(5), {}, statement('above-ceiling', { to: 5, ceiling: 4 })],
    [grow(4), { max: 3 }, statement('above-ceiling', { to: 4, ceiling: 3 })],
    [setFloor(5), { ...autoscaled, min: 3 }, statement('above-ceiling', { to: 5, ceiling: 4 })],
    [setFloor(1), autoscaled, statement('below-floor', { to: 1, floor: 2 })],
    [remove, {}, statement('below-floor', { to: 0, floor: 2 })],
  ])('deny %j with %j', (action, group, why) => {
    expect(boundsOf(action, group)).toEqual([denying('capacity.nodes', 'GUARD_CAPACITY_PLAN', why)]);
  });

  test.each([
    [grow(4), {}],
    [grow(6), { desired: 6 }],
    [grow(9, 'other'), {}],
    [remove, { id: 'other' }],
    [remove, { members: [member, peer, joining] }],
    [actionOn('node.park', 'gone'), {}],
  ])('allow %j', (action, group) => expect(boundsOf(action, group)).toEqual([]));

  test('name who controls it', () => {
    expect(shown(boundsOf(grow(2), autoscaled))).toEqual([expect.stringMatching(/node-group.grow.*worker.*floor/)]);
  });
});

const beside = (more: Partial<NodeGroup>) =>
  clusterWith({ nodeGroups: [pool, { ...pool, id: 'other', desired: 0, members: [], ...more }] });

test.each<[RegExp, ActionSpec[], GuardCase['facts']]>([
  [/^nodeRemoval auto: .*i-1/, [remove], {}],
  [/^nodeRemoval deny: .*east/, [remove], { silentNodeSources: ['east'] }],
  [/deny: .*east/, [grow(2)], { unseenProviders: ['east'] }],
  [/deny: .*0\.75 EUR/, [actionOn('node.cordon', 'spare'), grow(3)], {}],
  [/auto: .*0\.5 EUR/, [grow(2)], { inventory: beside({ pricePerHour: null }) }],
  [/deny: .*other.*nodeHour/, [grow(2)], { inventory: beside({ pricePerHour: null, desired: 1 }) }],
  [/deny: .* 6\.5 EUR/, [grow(2)], { inventory: beside({ pricePerHour: 2 }), inFlight: [planFor([grow(3, 'other')])] }],
])('other sources, groups and plans are taken into account: %s', (expected, actions, facts) => {
  const context = guardContextFor({ actions, policy, facts: { inventory: clusterWith(), ...facts } });
  expect(shown(checkNodeGroups(context))).toEqual([expect.stringMatching(expected)]);
});
