import type { NodeGroupMember } from '../../model/capacity/node-group.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { ClusterNode, Inventory } from '../../model/inventory.ts';
import { indexInventory } from '../monitor/inventory-index.ts';

/** A machine as its provider knows it, as its cluster knows it, or both. */
export interface PoolMachine {
  readonly id: string;
  readonly node: ClusterNode | undefined;
  readonly member?: NodeGroupMember;
}

/** The machines that share one disruption budget: a node group, or all nodes that are in no group. */
export interface NodePool {
  readonly entity: EntityRef;
  readonly machines: readonly PoolMachine[];
}

export function nodePoolsOf(inventory: Inventory): NodePool[] {
  const { nodes } = indexInventory(inventory);
  const groups = (inventory.nodeGroups ?? []).map(
    ({ id, members }): NodePool => ({
      entity: { kind: 'node-group', id },
      machines: members.map((member) => ({ id: member.id, member, node: nodes.get(member.nodeId ?? '') })),
    }),
  );
  const grouped = new Set(groups.flatMap(({ machines }) => machines.map(({ node }) => node)));
  const machines = inventory.nodes.filter((node) => !grouped.has(node)).map((node) => ({ id: node.id, node }));
  return [...groups, { entity: { kind: 'cluster', id: inventory.clusterId }, machines }];
}

/** The number of machines that run, or should: not those that are starting, parked or being terminated. */
export function poolSizeOf({ machines }: NodePool): number {
  return machines.filter(({ node, member }) => node?.state !== 'parked' && (member?.state ?? 'running') === 'running')
    .length;
}

export const isNodeDead = (node: ClusterNode | undefined): boolean =>
  node?.state === 'not-ready' || (node?.state === 'unknown' && !node.isUnreachable);
