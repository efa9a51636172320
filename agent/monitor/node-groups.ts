import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import { workloadHoldsData } from '../../model/cluster/stored-data.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import { indexInventory } from './inventory-index.ts';

/**
 * Lifecycle phase of a machine in a node group:
 * - `joined`: it runs a cluster node, ready or not
 * - `unmatched`: it is running, but no node matches it
 * - `unjoined`: it is new and did not become a ready node in time
 */
export type NodeGroupMemberPhase =
  'joining' | 'joined' | 'unmatched' | 'unjoined' | 'parked' | 'failed' | 'terminating';

interface JoinRule {
  readonly joinWithinMs: number;
  readonly isStateless: boolean;
}

/**
 * A machine counts as `unjoined` only for this long after its join deadline. An older one may have joined and left
 * while the agent was down.
 */
const newForMs = 6 * 3_600_000;

export function nodeGroupMemberPhase(
  member: NodeGroupMember,
  inventory: Inventory,
  rule: JoinRule,
  nowMs: number,
): NodeGroupMemberPhase {
  const { state, nodeId, hasJoined, createdAtMs, unparkedAtMs, engineMembers } = member;
  if (state !== 'starting' && state !== 'running') return state;
  const settled = nodeId === undefined ? 'unmatched' : 'joined';
  const isAwaited = nodeId !== undefined || (!rule.isStateless && !engineMembers && inventory.nodes.length > 0);
  if (state === 'running' && !isAwaited) return settled;
  if (unparkedAtMs !== undefined && nowMs - unparkedAtMs < rule.joinWithinMs) return 'joining';
  if (hasJoined) return settled;
  if (createdAtMs === null) return state === 'starting' ? 'joining' : settled;
  const lateMs = nowMs - createdAtMs - rule.joinWithinMs;
  if (lateMs < 0) return 'joining';
  return lateMs < newForMs || state === 'starting' ? 'unjoined' : settled;
}

/** Whether a machine is a ready node. Where no integration would report it as a node, it only has to run. */
export function isMemberReady({ state, nodeId, engineMembers }: NodeGroupMember, inventory: Inventory): boolean {
  if (state !== 'running') return false;
  if (nodeId === undefined) return engineMembers !== undefined || inventory.nodes.length === 0;
  return indexInventory(inventory).nodes.get(nodeId)?.state === 'ready';
}

export function findNodeGroupById({ nodeGroups }: Inventory, id: string): NodeGroup | undefined {
  return nodeGroups?.find((group) => group.id === id);
}

export function nodeGroupContaining({ nodeGroups }: Inventory, id: string): NodeGroup | undefined {
  return nodeGroups?.find(({ members }) => members.some(({ nodeId }) => nodeId === id));
}

/** The instances on a machine, excluding stateless per-node daemons. */
export function hostedInstancesOf({ nodeId }: NodeGroupMember, inventory: Inventory): Instance[] {
  const all = nodeId === undefined ? undefined : indexInventory(inventory).instancesOfNode.get(nodeId);
  return (all ?? []).filter((one) => one.state !== 'evicted' && !(one.perNode && !mayHoldData(one, inventory)));
}

/** Whether an instance may hold data of its own; true if its workload is unknown. */
export function mayHoldData({ workloadId, volumes = [] }: Instance, inventory: Inventory): boolean {
  return volumes.length > 0 || workloadHoldsData(indexInventory(inventory).workloads.get(workloadId));
}

export const isUnschedulable = ({ state, pending }: Instance): boolean =>
  state === 'pending' && pending?.reason === 'unschedulable';
