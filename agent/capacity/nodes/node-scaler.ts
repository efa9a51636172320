import { bisect } from '../../../model/collections/bisect.ts';
import { type BinPackingNode, fitsByBinPacking, type HostedInstance } from '../bin-packing.ts';
import { peakWithMargin } from '../load-forecast.ts';
import { clampReplicas, replicasForLoad } from '../replica-count.ts';
import type { ScalingInput } from '../scaler.ts';

/** The instances that need capacity in one node group. */
export interface NodeDemand {
  /** The group's schedulable nodes that run at least one instance other than a per-node daemon. */
  readonly occupied: readonly BinPackingNode[];
  /** Schedulable nodes that belong to no node group but run the same workloads as this group. */
  readonly shared: readonly BinPackingNode[];
  /** Model of a newly added node, which runs only per-node daemons; null if the node size is unknown. */
  readonly empty: BinPackingNode | null;
  /** Instances that the scheduler could not place. */
  readonly pending: readonly HostedInstance[];
  /**
   * `soon`: instances that will need a node before a newly requested one could be ready. `later`: the same, but looking
   * `nodeLookaheadMs` further ahead.
   */
  readonly soon: readonly HostedInstance[];
  readonly later: readonly HostedInstance[];
  readonly spare: number;
}

/** A node is not removed if it will be needed within the node start time plus this margin. */
export const nodeLookaheadMs = 10 * 60_000;

/** Replica count that a workload is expected to reach within `withinMs`; 0 without a forecast. */
export function forecastReplicas(
  { forecast, sizing, startUpMs, event }: Pick<ScalingInput, 'forecast' | 'sizing' | 'startUpMs' | 'event'>,
  cover: number,
  withinMs: number,
): number {
  // The replica scaler will add only its own margin. Nodes for a wider one would stay empty, and serve no burst.
  const peak = peakWithMargin(forecast, cover, { expectedMs: withinMs + startUpMs, marginMs: startUpMs });
  const load = peak ?? (event === undefined ? null : forecast.last());
  if (load === null || sizing.perMember === null) return 0;
  return clampReplicas(replicasForLoad((event?.factor ?? 1) * load, sizing), sizing);
}

/** The fewest empty nodes needed to fit the incoming instances. Instances too large for any node are ignored. */
function emptyNodesFor(
  bins: readonly BinPackingNode[],
  incoming: readonly HostedInstance[],
  empty: BinPackingNode,
  spare: number,
): number {
  const placeable = incoming.filter((instance) => fitsByBinPacking([empty], [instance], 0));
  const isEnough = (count: number) =>
    bins.length + count >= spare &&
    fitsByBinPacking([...bins, ...new Array<BinPackingNode>(count).fill(empty)], placeable, spare);
  if (isEnough(0)) return Number(bins.length === 0 && placeable.length > 0);
  return bisect(1, placeable.length + spare, isEnough);
}

/**
 * Number of nodes needed beyond those that already run instances. Existing empty or starting nodes are not subtracted.
 */
export function extraNodesNeeded(
  { occupied, shared, empty, pending, spare }: NodeDemand,
  expected: readonly HostedInstance[],
): number {
  if (empty === null) return Math.min(1, pending.length);
  // Assume that pending instances need new nodes, even if their limits fit on existing ones. The scheduler applies
  // constraints that the agent cannot see.
  return Math.max(
    emptyNodesFor([...occupied, ...shared], [...pending, ...expected], empty, spare),
    emptyNodesFor([], pending, empty, 0),
  );
}

/** Whether the node can be removed: the remaining nodes must fit its instances and the forecast ones. */
export function canRemoveNode(demand: NodeDemand, working: number, node: BinPackingNode | null): boolean {
  const occupied = demand.occupied.filter((bin) => bin !== node);
  const moved = node?.instances.filter(({ pinned }) => !pinned) ?? [];
  const { empty } = demand;
  if (moved.some((instance) => empty === null || !fitsByBinPacking([empty], [instance], 0))) return false;
  return occupied.length + extraNodesNeeded({ ...demand, occupied }, [...demand.later, ...moved]) < working;
}

/** The highest count requested within a sliding window, so that scaling goes up at once and down slowly. */
export class SlidingWindowMaximum {
  #wanted: { readonly atMs: number; readonly count: number }[] = [];

  /**
   * Records `count`, and returns the highest count of the last `windowMs`.
   * @param present assumed as the previous count if the window is empty
   */
  next(count: number, present: number, nowMs: number, windowMs: number): number {
    const recent = this.#wanted.filter(({ atMs }) => atMs <= nowMs && nowMs - atMs < windowMs);
    if (recent.length === 0) recent.push({ atMs: nowMs, count: present });
    this.#wanted = [...recent.filter((one) => one.count > count), { atMs: nowMs, count }];
    return this.#wanted[0]!.count;
  }
}

/** Decides the size of a group that the agent controls. */
export class NodeScaler {
  readonly #needed = new SlidingWindowMaximum();

  /**
   * @param working nodes that are schedulable or starting
   * @returns the number of nodes needed now, and the number worth keeping
   */
  decide(demand: NodeDemand, working: number, nowMs: number, downAfterMs: number): { least: number; most: number } {
    const least = demand.occupied.length + extraNodesNeeded(demand, demand.soon);
    // The nodes needed if all movable instances were repacked.
    const all = demand.occupied.flatMap(({ instances }) => instances.filter(({ pinned }) => !pinned));
    const packed = extraNodesNeeded({ ...demand, occupied: [] }, [...all, ...demand.later]);
    return { least, most: this.#needed.next(least > working ? least : packed, working, nowMs, downAfterMs) };
  }
}
