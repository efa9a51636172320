import { expect, test } from 'vitest';
import { whyMachineNotRemovable } from '../../../agent/guard/node-removal.ts';
import { nodeGroupSettings } from '../../../agent/policy/node-settings.ts';
import type { NodeGroup, NodeGroupMember } from '../../../model/capacity/node-group.ts';
import type { ClusterNode, Inventory } from '../../../model/inventory.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { noonMs, testCluster, testInstance } from './fixture.ts';
import { testMember, testNode, testNodeGroup } from './node-group-fixture.ts';

interface Surroundings {
  readonly node?: Partial<ClusterNode>;
  readonly group?: Partial<NodeGroup>;
  readonly inventory?: Partial<Inventory>;
  readonly isStateless?: boolean;
  readonly peer?: Partial<NodeGroupMember>;
}

function reasonFor(machine: Partial<NodeGroupMember>, given: Surroundings = {}): string {
  const member = testMember('i-1', machine);
  const group = testNodeGroup([member, testMember('i-2', given.peer)], given.group);
  const inventory = testCluster({ nodes: [testNode('spare', { cordoned: true, ...given.node })], ...given.inventory });
  const settings = { ...nodeGroupSettings(group, undefined), isStateless: given.isStateless ?? false };
  const why = whyMachineNotRemovable({ group, member, settings, inventory, history: [], nowMs: noonMs });
  return why === null ? 'removable' : renderStatement(why);
}

const [removable, unreported, outOfSync] = [/^removable$/, /no integration.*i-1/, /orders.*i-1/];
const hourMs = 3_600_000;
const orders = testCluster().replicaGroups[0]!;
const ordersWith = (more: object) => ({ inventory: { replicaGroups: [{ ...orders, ...more }] } });
const replica = (more: object) => ordersWith({ members: orders.members.with(1, { ...orders.members[1]!, ...more }) });
const degraded = ordersWith({ isRecovering: true });
const pending = (workload: string) => ({
  inventory: { instances: [testInstance('pod', workload, '', { state: 'pending' })] },
});
const hosts = (more: object) => ({ inventory: { instances: [testInstance('pod', 'worker', 'spare', more)] } });
const joined = { nodeId: 'spare' };

test.each<[string, Surroundings, RegExp]>([
  ['nothing at risk', {}, removable],
  ['an instance on it', hosts({}), /not drained.*pod/],
  ['a pinned instance on it', hosts({ pinned: true }), /pod.*cannot move/],
  ['a pending stateful instance', pending('broker'), /pod.*i-1/],
  ['a pending stateless instance', pending('worker'), removable],
  ['an offline replica', replica({ online: false }), outOfSync],
  ['a lagging replica', replica({ inSync: false }), outOfSync],
  ['replicas that cannot be read', ordersWith({ hiddenBy: 'kafka' }), outOfSync],
  ['idle zone rebalancing', { group: { zoneRebalancing: 'idle' } }, removable],
  ['an unknown state, in a stateless group', { node: { state: 'unknown' }, isStateless: true }, unreported],
])('a cordoned node with %s', (_what, given, expected) => {
  expect(reasonFor(joined, given)).toMatch(expected);
});

const own = { createdBy: 'D-1.1' } as const;
const late = { createdAtMs: noonMs - hourMs };
const failed = { state: 'failed' } as const;
const starting = { state: 'starting' } as const;
const unplaced = { ...failed, failure: { cause: 'no-capacity', detail: '' } } as const;
const broken = { ...failed, failure: { cause: 'creation-failed', detail: '' } } as const;
const uncordoned = { node: { cordoned: false } };

test.each<[string, Partial<NodeGroupMember>, Surroundings, RegExp]>([
  ['is terminating', { state: 'terminating' }, degraded, removable],
  [
    'is being reclaimed during a rebalance',
    { ...joined, interruptionAtMs: noonMs },
    { group: { zoneRebalancing: 'active' } },
    removable,
  ],
  ['has no node', {}, {}, unreported],
  ['has no node, in a stateless group', {}, { isStateless: true }, removable],
  ['failed within 6 h', { ...failed, createdAtMs: noonMs - 6 * hourMs + 1 }, {}, removable],
  ['failed and is 6 h old', { ...failed, createdAtMs: noonMs - 6 * hourMs }, {}, unreported],
  ['failed at an unknown age', { ...failed, createdAtMs: null }, {}, unreported],
  ['failed after it joined', { ...failed, ...late, hasJoined: true }, {}, unreported],
  ['failed and has a node', { ...failed, ...late, ...joined }, uncordoned, /not cordoned/],
  ['failed early, but may have run', { ...failed, ...late }, degraded, outOfSync],
  ['broke during creation', { ...broken, ...late }, degraded, outOfSync],
  ['the agent ordered, and that never got a host', { ...unplaced, ...own }, degraded, removable],
  ['an operator ordered long ago, and that never got a host', unplaced, {}, unreported],
  ['the agent ordered long ago, and that broke', { ...broken, ...own }, {}, unreported],
  ['the agent ordered, and that never started', { ...starting, ...own }, degraded, removable],
  ['an operator ordered, and that never started', { ...starting, ...late }, {}, unreported],
  ['still has time to start', { ...starting, ...own, createdAtMs: noonMs }, {}, unreported],
  ['never started, but has a node', { ...starting, ...own, ...joined }, { ...degraded, ...uncordoned }, outOfSync],
  ['did not join, unlike its peer', { ...late, ...own }, { peer: joined }, removable],
  ['did not join, while replicas are missing', { ...late, ...own }, { ...degraded, peer: joined }, outOfSync],
  ['matches no node, like its peer', { ...late, ...own }, {}, unreported],
])('a machine that %s', (_what, member, given, expected) => {
  expect(reasonFor(member, given)).toMatch(expected);
});
