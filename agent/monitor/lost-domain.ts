import type { Inventory } from '../../model/inventory.ts';

/**
 * Returns the ids of the down nodes if they are a single node or one whole zone, and a ready node remains. Otherwise
 * returns none: scattered failures point to the network or control plane, so moving work would not help. Cordoned nodes
 * are ignored, as are those that join or leave.
 */
export function nodesOfLostFailureDomain({ nodes }: Inventory): ReadonlySet<string> {
  const open = nodes.filter(({ cordoned, transition }) => !cordoned && !transition);
  const down = open.filter(({ state }) => state === 'not-ready');
  const ready = open.filter(({ state }) => state === 'ready');
  const zoneId = down[0]?.zoneId;
  const isOneZone = down.every((node) => node.zoneId === zoneId) && ready.every((node) => node.zoneId !== zoneId);
  return new Set(ready.length > 0 && (down.length === 1 || isOneZone) ? down.map(({ id }) => id) : []);
}
