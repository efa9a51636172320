import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import {
  fitsWithin,
  type Headroom,
  placeholderSizeOf,
  type Resources,
  unitsToCover,
} from '../../model/cluster/resources.ts';
import type { Inventory } from '../../model/inventory.ts';
import { machineSizeOf, unmetHeadroom } from '../monitor/node-sizes.ts';
import { bestMatchingPolicyEntry, type CapacityPolicy } from './capacity-schema.ts';
import { billedNodes, nodePrice } from './node-settings.ts';

/** The hourly prices of one node group, in the policy's currency. */
export interface NodeGroupPrices {
  /** The machines that are billed or on order. */
  readonly billed: number;
  /** The machines differ in size, and there is only a price per node. */
  readonly isEstimate: boolean;
  ofMember(member: NodeGroupMember): number;
  /** The machines that the standing reservation still waits for. */
  readonly awaited: number;
  /** What an order adds to `billed` and `awaited`: `nodes` more nodes, and for a reservation its new total of `room`. */
  ofOrder(nodes: number, room?: Headroom): number;
}

/** A size as one number, on the assumption that a core costs as much as 8 GiB. */
const weightOf = ({ cpuCores, memoryBytes }: Resources): number => cpuCores + memoryBytes / 2 ** 33;

/** Sizes within this factor are one machine type, measured with and without the system's share. */
const sameTypeFactor = 1.25;

export const isBilledMember = ({ state }: NodeGroupMember): boolean => state !== 'terminating' && state !== 'parked';

/**
 * Prices a group by the sizes of its machines. Null if it has no price.
 * @param nodeHour the price of the group's usual node. A larger one costs more in proportion, a smaller one no less.
 */
export function nodeGroupPrices(
  group: NodeGroup,
  capacity: CapacityPolicy | undefined,
  inventory: Inventory,
  nodeHour = nodePrice(group, capacity),
): NodeGroupPrices | null {
  const present = group.members
    .flatMap((member) => machineSizeOf(member, inventory) ?? [])
    .sort((a, b) => weightOf(a) - weightOf(b));
  const usual = usualNodeSize(group, present);
  // Where the cloud picks the type of a new machine, it is taken to be as large as the largest so far.
  const next = group.control.by === 'headroom' ? usual : (present.at(-1) ?? usual);
  const sizes = next === null ? present : [...present, next];
  const { coreHour, gibHour } = bestMatchingPolicyEntry(group.id, capacity?.nodes?.groups) ?? {};
  const nodes = billedNodes(group);
  // Headroom has a size of its own, so an empty pool can be priced by it.
  const hasSizes = next !== null || (nodes === 0 && group.headroom !== undefined);
  const isBySize = (coreHour ?? gibHour) !== undefined && hasSizes;
  if (!isBySize && nodeHour === null) return null;
  const priceOf = (size: Resources | null): number => {
    if (size === null) return nodeHour ?? 0;
    if (isBySize) return (coreHour ?? 0) * size.cpuCores + ((gibHour ?? 0) * size.memoryBytes) / 2 ** 30;
    const factor = weightOf(size) / weightOf(usual ?? size);
    return nodeHour! * (factor > sameTypeFactor ? factor : 1);
  };
  // An autoscaler buys whole machines, of the type that is cheapest for the purpose.
  const ofRoom = (room: Headroom | undefined): number => {
    if (room === undefined) return 0;
    const [unmet, pod] = [unmetHeadroom(room, group, inventory), placeholderSizeOf(room)];
    const types = sizes.filter((size) => fitsWithin(pod, size));
    return Math.min(...(types.length > 0 ? types : [pod]).map((size) => unitsToCover(unmet, size) * priceOf(size)));
  };
  const ofMember = (member: NodeGroupMember) => priceOf(machineSizeOf(member, inventory) ?? next);
  const listed = group.members.filter(isBilledMember);
  const awaited = ofRoom(group.headroom);
  const leastPerNode = sizes.length > 0 ? Math.min(...sizes.map(priceOf)) : isBySize ? 0 : nodeHour!;
  return {
    billed: listed.reduce((sum, member) => sum + ofMember(member), (nodes - listed.length) * priceOf(next)),
    isEstimate: !isBySize && present.some((size) => weightOf(size) > sameTypeFactor * weightOf(present[0]!)),
    ofMember,
    awaited,
    ofOrder: (added, room) =>
      room === undefined ? added * priceOf(next) : Math.max(added * leastPerNode, ofRoom(room) - awaited),
  };
}

/** The size in which headroom is counted, or else the median. */
function usualNodeSize({ control, nodeSize }: NodeGroup, bySize: readonly Resources[]): Resources | null {
  const usual = nodeSize !== null && weightOf(nodeSize) > 0 ? nodeSize : null;
  if (control.by !== 'headroom' || usual === null) return bySize[(bySize.length - 1) >> 1] ?? usual;
  // `nodeSize` is what pods can use, whereas the whole machine is billed.
  return bySize.find((size) => fitsWithin(usual, size) && weightOf(size) <= sameTypeFactor * weightOf(usual)) ?? usual;
}
