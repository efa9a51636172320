import type { Instance } from '../../model/inventory.ts';
import type { Topology } from '../monitor/topology.ts';

/**
 * If a node comes back up within this time after an instance exited, the instance is assumed to have stopped because of
 * the reboot.
 */
const backWithinMs = 15 * 60_000;

/** Whether an instance ended shortly before its host or its engine started, as in a reboot. */
export function stoppedWithEngine({ nodeId, exits }: Instance, { nodes }: Topology): boolean {
  const upSinceMs = nodes.get(nodeId ?? '')?.upSinceMs;
  const endedAtMs = exits.at(-1)?.atMs ?? Infinity;
  return upSinceMs !== undefined && endedAtMs <= upSinceMs && upSinceMs - endedAtMs <= backWithinMs;
}
