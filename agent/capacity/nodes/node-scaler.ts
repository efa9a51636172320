import { membersFor, withinBounds } from '../members-for.ts';
import { type Bin, fits, type Tenant } from '../room.ts';
import type { Situation } from '../scaler.ts';

/** Who needs a place in one node group. */
export interface Demand {
  /** The group's open nodes that hold more than daemons. */
  readonly occupied: readonly Bin[];
  /** Open nodes outside every group on which the same workloads run. */
  readonly shared: readonly Bin[];
  /** A new node, with its daemons; null where its size is unknown. */
  readonly empty: Bin | null;
  /** The scheduler has found no room for them. */
  readonly pending: readonly Tenant[];
  /** Expected before a node that is ordered now would be ready; and a while after that. */
  readonly soon: readonly Tenant[];
  readonly later: readonly Tenant[];
  readonly spare: number;
}

/** A node that will be needed within this time after a new one could be ready is kept. */
export const keepAheadMs = 10 * 60_000;

/** Replicas that a workload is expected to have within some time; 0 without a forecast. */
export function membersAhead(
  { forecast, sizing, startUpMs, event }: Pick<Situation, 'forecast' | 'sizing' | 'startUpMs' | 'event'>,
  cover: number,
  withinMs: number,
): number {
  const load = forecast.peak(withinMs + startUpMs, cover) ?? (event === undefined ? null : forecast.last());
  if (load === null || sizing.perMember === null) return 0;
  return withinBounds(membersFor((event?.factor ?? 1) * load, sizing), sizing);
}

/** The fewest empty nodes with which newcomers fit. One that no node could take is no reason to add any. */
function emptyNodesFor(bins: readonly Bin[], newcomers: readonly Tenant[], empty: Bin, spare: number): number {
  const placeable = newcomers.filter((tenant) => fits([empty], [tenant], 0));
  const isEnough = (count: number) =>
    bins.length + count >= spare && fits([...bins, ...new Array<Bin>(count).fill(empty)], placeable, spare);
  if (isEnough(0)) return Number(bins.length === 0 && placeable.length > 0);
  let [low, high] = [0, placeable.length + spare];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (isEnough(middle)) high = middle;
    else low = middle;
  }
  return high;
}

/** Nodes that are needed beside the occupied ones. Those that are empty or starting count towards them. */
export function nodesBeyond({ occupied, shared, empty, pending, spare }: Demand, expected: readonly Tenant[]): number {
  if (empty === null) return Math.min(1, pending.length);
  // The scheduler knows requests and constraints that limits do not show, so pending instances go by its word too.
  return Math.max(
    emptyNodesFor([...occupied, ...shared], [...pending, ...expected], empty, spare),
    emptyNodesFor([], pending, empty, 0),
  );
}

/** Whether `working` nodes less this one still have room for its tenants and for those that come later. */
export function canSpare(demand: Demand, working: number, node: Bin | null): boolean {
  const occupied = demand.occupied.filter((bin) => bin !== node);
  const moved = node?.tenants.filter(({ pinned }) => !pinned) ?? [];
  const { empty } = demand;
  if (moved.some((tenant) => empty === null || !fits([empty], [tenant], 0))) return false;
  return occupied.length + nodesBeyond({ ...demand, occupied }, [...demand.later, ...moved]) < working;
}

/** The highest of the counts that were wanted of late: up at once, down slowly. */
export class HighWater {
  #wanted: { readonly atMs: number; readonly count: number }[] = [];

  /** @param present stands for the time before the first call, and for a gap */
  next(count: number, present: number, nowMs: number, windowMs: number): number {
    const kept = this.#wanted.filter(({ atMs }) => atMs <= nowMs && nowMs - atMs < windowMs);
    if (kept.length === 0) kept.push({ atMs: nowMs, count: present });
    this.#wanted = [...kept.filter((one) => one.count > count), { atMs: nowMs, count }];
    return this.#wanted[0]!.count;
  }
}

/** Decides the size of a group that the agent controls. */
export class NodeScaler {
  readonly #needed = new HighWater();

  /**
   * @param working nodes that are open or starting
   * @returns how many it needs now, and how many are worth keeping
   */
  decide(demand: Demand, working: number, nowMs: number, downAfterMs: number): { least: number; most: number } {
    const least = demand.occupied.length + nodesBeyond(demand, demand.soon);
    // What it would need if its nodes were packed anew.
    const all = demand.occupied.flatMap(({ tenants }) => tenants.filter(({ pinned }) => !pinned));
    const packed = nodesBeyond({ ...demand, occupied: [] }, [...all, ...demand.later]);
    return { least, most: this.#needed.next(least > working ? least : packed, working, nowMs, downAfterMs) };
  }
}
