import type { NodeGroup } from '../../model/capacity/node-group.ts';
import { bestMatchingPolicyEntry, type CapacityPolicy } from './capacity-schema.ts';

export const defaultReplaceAbove = 0.5;

/** The effective settings for one node group. A group that the policy does not list is monitored but never resized. */
export function nodeGroupSettings(
  { id, control }: Pick<NodeGroup, 'id' | 'control'>,
  capacity: CapacityPolicy | undefined,
) {
  const all = capacity?.nodes;
  const own = bestMatchingPolicyEntry(id, all?.groups);
  return {
    isPlanned: own !== undefined,
    acts: own !== undefined && (own.mode ?? all?.mode) === 'act',
    floor: own === undefined ? 0 : (own.floor ?? Number(control.by === 'agent')),
    ceiling: own?.ceiling ?? Number.POSITIVE_INFINITY,
    spare: own?.spare ?? all?.spare ?? 0,
    downAfterMs: own?.downAfter ?? all?.downAfter ?? 600_000,
    joinWithinMs: own?.joinWithin ?? all?.joinWithin ?? 900_000,
    replaceAbove: own?.replaceAbove ?? all?.replaceAbove ?? defaultReplaceAbove,
    workloads: own?.workloads,
    parks: own?.shrink === 'park',
    isStateless: own?.stateless ?? false,
  };
}

export type NodeGroupSettings = ReturnType<typeof nodeGroupSettings>;

/**
 * Hourly price of one node. A price that comes from a metric is ignored, so that telemetry cannot loosen the spending
 * limit.
 */
export function nodePrice(group: NodeGroup, capacity: CapacityPolicy | undefined): number | null {
  const general = capacity?.prices.nodeHour;
  const reported = group.pricePerHour !== null && group.pricePerHour >= 0 ? group.pricePerHour : null;
  return (
    bestMatchingPolicyEntry(group.id, capacity?.nodes?.groups)?.nodeHour ??
    (typeof general === 'number' ? general : reported)
  );
}

/** Number of nodes that are billed or requested. */
export function billedNodes({ desired, min, members }: NodeGroup): number {
  const listed = members.filter(({ state }) => state !== 'terminating');
  return Math.max(desired, min, listed.length) - listed.filter(({ state }) => state === 'parked').length;
}
