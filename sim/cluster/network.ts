import type { SimInstance, SimNode } from './instance.ts';
import type { SimClusterState } from './state.ts';

/**
 * Network reachability. A partition isolates nodes from all others; nodes isolated by the same fault still reach each
 * other.
 */

/** Whether a packet from one node arrives at another. */
function reaches(state: SimClusterState, from: SimNode, to: SimNode): boolean {
  if (from === to) return true;
  if (!from.powered || !to.powered) return false;
  if (!isPartitioned(state)) return true;
  const { effects } = state;
  // The value of `isolated` identifies the side of the partition: equal values are on the same side.
  if (effects.sum('node', from.id, 'isolated') !== effects.sum('node', to.id, 'isolated')) return false;
  if (effects.has('node', from.id, 'muted')) return false;
  return from.siteId === to.siteId || !(linkIsCut(state, from) || linkIsCut(state, to));
}

/** Whether any network partition is active. */
export function isPartitioned({ effects: { inUse } }: SimClusterState): boolean {
  return inUse.isolated || inUse.muted || inUse.linkCut;
}

function linkIsCut(state: SimClusterState, node: SimNode): boolean {
  return state.effects.has('node', node.id, 'linkCut');
}

/** Whether two nodes reach each other in both directions, as a request and its response need. */
export function nodesConnected(state: SimClusterState, a: SimNode, b: SimNode): boolean {
  return reaches(state, a, b) && reaches(state, b, a);
}

/** Whether two running instances reach each other. Their nodes are assumed to be powered. */
export function instancesConnected(state: SimClusterState, a: SimInstance, b: SimInstance): boolean {
  return !isPartitioned(state) || nodesConnected(state, a.node, b.node);
}

/** Share of packets lost between two nodes. */
export function packetLossRatioBetween(state: SimClusterState, a: SimNode, b: SimNode): number {
  if (a === b || !state.effects.inUse.loss) return 0;
  const deliveredRatio = (1 - nodePacketLossRatio(state, a.id)) * (1 - nodePacketLossRatio(state, b.id));
  return 1 - deliveredRatio;
}

export function nodePacketLossRatio(state: SimClusterState, nodeId: string): number {
  return Math.min(1, state.effects.sum('node', nodeId, 'loss'));
}

/** Whether the cluster's control plane can reach a node: the node is powered and not cut off by a network fault. */
export function controlPlaneReaches(state: SimClusterState, node: SimNode): boolean {
  if (!node.powered) return false;
  if (!isPartitioned(state)) return true;
  const { effects } = state;
  if (effects.has('node', node.id, 'isolated') || effects.has('node', node.id, 'muted')) return false;
  return !linkIsCut(state, node);
}

/** Whether the engine considers the node to be up. */
export function isNodeReady(state: SimClusterState, node: SimNode): boolean {
  return controlPlaneReaches(state, node) && !state.effects.has('node', node.id, 'telemetryDead');
}
