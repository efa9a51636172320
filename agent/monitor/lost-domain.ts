import type { Inventory } from '../../model/inventory.ts';

/**
 * Ids of the nodes that are down, where they are one node or one whole zone and a schedulable node is left; otherwise none.
 * Nodes that fail across zones point to the network or the control plane, and moving work would not help. A node that is down
 * and cordoned has been dealt with, and is no sign of a wider failure.
 */
export function lostFailureDomain({ nodes }: Inventory): ReadonlySet<string> {
  const open = nodes.filter(({ cordoned }) => !cordoned);
  const down = open.filter(({ state }) => state === 'not-ready');
  const ready = open.filter(({ state }) => state === 'ready');
  const zoneId = down[0]?.zoneId;
  const isOneZone = down.every((node) => node.zoneId === zoneId) && ready.every((node) => node.zoneId !== zoneId);
  return new Set(ready.length > 0 && (down.length === 1 || isOneZone) ? down.map(({ id }) => id) : []);
}
