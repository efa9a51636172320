import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { ClusterNode, Inventory } from '../../model/inventory.ts';

/** Up to this share of the nodes may be lost in several zones while the control plane evidently still reaches the cluster. */
const scatteredShareMax = 0.2;

/** Cordoned nodes are ignored, as are those that join or leave. */
const nodesInService = memoizeWeak((nodes: readonly ClusterNode[]) => {
  const open = nodes.filter(({ cordoned, transition }) => !cordoned && !transition);
  const down = open.filter(({ state }) => state === 'not-ready');
  return { down, downIds: new Set(down.map(({ id }) => id)), ready: open.filter(({ state }) => state === 'ready') };
});

/** The ids of the down nodes if they are a single node or one whole zone, and a ready node remains. Otherwise none. */
export function nodesOfLostFailureDomain({ nodes }: Inventory): ReadonlySet<string> {
  const { down, downIds, ready } = nodesInService(nodes);
  const zoneId = down[0]?.zoneId;
  const isOneZone = down.every((node) => node.zoneId === zoneId) && ready.every((node) => node.zoneId !== zoneId);
  return ready.length > 0 && (down.length === 1 || isOneZone) ? downIds : new Set();
}

/**
 * The ids of the down nodes if their work can move to the others: they are one failure domain, or few among many. A wider loss
 * points to the network or the control plane, so moving work would not help.
 */
export function nodesWorthLeaving(inventory: Inventory): ReadonlySet<string> {
  const { down, downIds, ready } = nodesInService(inventory.nodes);
  return down.length <= scatteredShareMax * (down.length + ready.length)
    ? downIds
    : nodesOfLostFailureDomain(inventory);
}
