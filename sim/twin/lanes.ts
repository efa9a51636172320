import {
  addToBacklog,
  backlogAgeMs,
  backlogHistorySteps,
  clearBacklog,
  emptyBacklog,
  type SimulatedBacklog,
  takeFromBacklog,
} from './backlog.ts';

/** A queue's simulated backlog, split into separate FIFOs (lanes), usually one per partition. */
export interface PartitionBacklogs {
  /**
   * One backlog per partition. An unpartitioned queue has two: messages open to all consumers, and those assigned to
   * stuck ones.
   */
  readonly waiting: readonly SimulatedBacklog[];
  /** For each partition, the index of its consumer among the queue's consumers; -1 if unassigned. */
  readonly owner: Int32Array;
  /** 1 for each consumer that is a member of the consumer group. */
  readonly members: Uint8Array;
  /** The partition with the hot key; -1 for none. */
  hot: number;
  /** The partition blocked by a poison message; -1 for none. */
  stuck: number;
  /**
   * Working arrays with one entry per consumer, reused in every time step: its backlog, its partition count, and what
   * remains afterwards.
   */
  readonly before: Float64Array;
  readonly counts: Int32Array;
  readonly left: Remainder[];
}

/** The fractions of a partition's old backlog and of its new arrivals that are still waiting after a time step. */
interface Remainder {
  readonly ofBefore: number;
  readonly ofArrived: number;
}

/** A topic with more partitions is modelled with this many, which changes consumer shares by a few per cent at most. */
const lanesMax = 96;

/** Partitions are interchangeable, so the stuck one is always the first. */
export const stuckPartitionIndex = 0;

export function createPartitionBacklogs(partitions: number | null, readers: number, steps: number): PartitionBacklogs {
  const count = partitions === null ? 2 : Math.min(partitions, lanesMax);
  return {
    waiting: Array.from({ length: count }, () => emptyBacklog(steps)),
    owner: new Int32Array(count).fill(-1),
    members: new Uint8Array(readers),
    hot: -1,
    stuck: -1,
    before: new Float64Array(readers),
    counts: new Int32Array(readers),
    left: Array.from({ length: readers }, () => nothing),
  };
}

/** Reassigns partitions when consumers have joined or left. */
export function rebalanceSimulatedPartitions(lanes: PartitionBacklogs, isMember: (rank: number) => boolean): void {
  let changed = false;
  for (let rank = 0; rank < lanes.members.length; rank++) {
    const now = isMember(rank) ? 1 : 0;
    if (lanes.members[rank] === now) continue;
    lanes.members[rank] = now;
    changed = true;
  }
  if (changed) assignPartitions(lanes);
}

/**
 * Sticky and even assignment, like Kafka's cooperative rebalance (KIP-429): members keep their partitions up to an even
 * share, and the rest go to the least loaded.
 */
function assignPartitions({ owner, members, counts }: PartitionBacklogs): void {
  const ranks = [...members.keys()].filter((rank) => members[rank] === 1);
  if (ranks.length === 0) return void owner.fill(-1);
  counts.fill(0);
  const leastLoaded = () => ranks.reduce((a, b) => (counts[b]! < counts[a]! ? b : a));
  const give = (lane: number, rank: number) => {
    if (owner[lane] !== -1) counts[owner[lane]!]!--;
    owner[lane] = rank;
    counts[rank]!++;
  };
  const most = Math.ceil(owner.length / ranks.length);
  for (const [lane, rank] of owner.entries()) {
    if (rank !== -1 && members[rank] === 1 && counts[rank]! < most) counts[rank]!++;
    else owner[lane] = -1;
  }
  for (const [lane, rank] of owner.entries()) if (rank === -1) give(lane, leastLoaded());
  const least = Math.floor(owner.length / ranks.length);
  for (let underloaded = leastLoaded(); counts[underloaded]! < least; underloaded = leastLoaded())
    give(
      owner.findIndex((rank) => counts[rank]! > least),
      underloaded,
    );
}

/**
 * Advances a partitioned queue by one time step. Each partition gets `arrived` messages, and each consumer divides its
 * `capacity` among its partitions in proportion to their backlog.
 * @param ofHotKey additional arrivals in the hot partition
 */
export function advancePartitionBacklogs(
  lanes: PartitionBacklogs,
  step: number,
  arrived: number,
  capacity: (rank: number) => number,
  ofHotKey = 0,
): void {
  const { waiting, owner, before, counts, left, hot, stuck } = lanes;
  const hotReader = hot === -1 ? -1 : owner[hot]!;
  for (let rank = 0; rank < counts.length; rank++) {
    before[rank] = 0;
    counts[rank] = 0;
  }
  for (let lane = 0; lane < owner.length; lane++) {
    const rank = owner[lane]!;
    if (rank === -1 || lane === stuck) continue;
    before[rank]! += waiting[lane]!.total;
    counts[rank]!++;
  }
  for (let rank = 0; rank < counts.length; rank++)
    left[rank] =
      counts[rank] === 0
        ? nothing
        : leftIn(before[rank]!, counts[rank]! * arrived + (rank === hotReader ? ofHotKey : 0), capacity(rank));
  for (let lane = 0; lane < owner.length; lane++) {
    const one = waiting[lane]!;
    const comes = arrived + (lane === hot ? ofHotKey : 0);
    if (owner[lane] === -1 || lane === stuck) addToBacklog(one, backlogHistorySteps + step, comes);
    else serve(one, step, comes, left[owner[lane]!]!);
  }
}

const nothing: Remainder = { ofBefore: 0, ofArrived: 0 };

/**
 * Computes how much of a consumer's backlog and new arrivals is left after one step. Its capacity is split over its
 * partitions in proportion to their backlog.
 */
function leftIn(before: number, arrived: number, capacity: number): Remainder {
  const after = before + arrived - capacity;
  if (after <= 0) return nothing;
  const perMean = capacity / Math.max(before + (arrived - capacity) / 2, after / 2);
  const [ofBefore, ofArrived] = perMean < 1e-6 ? [1, 1] : [Math.exp(-perMean), (1 - Math.exp(-perMean)) / perMean];
  const fits = after / (before * ofBefore + arrived * ofArrived);
  return { ofBefore: ofBefore * fits, ofArrived: ofArrived * fits };
}

function serve(one: SimulatedBacklog, step: number, arrived: number, { ofBefore, ofArrived }: Remainder): void {
  // Messages consumed on arrival leave no backlog.
  if (ofArrived === 0) {
    if (one.total > 0) clearBacklog(one);
    return;
  }
  const stays = one.total * ofBefore + arrived * ofArrived;
  addToBacklog(one, backlogHistorySteps + step, arrived);
  takeFromBacklog(one, one.total - stays);
}

/** Age in ms of the oldest message in any partition at the end of a time step. */
export function oldestBacklogAgeMs({ waiting }: PartitionBacklogs, step: number, stepMs: number): number {
  let oldest = 0;
  for (const one of waiting) oldest = Math.max(oldest, backlogAgeMs(one, step, stepMs));
  return oldest;
}

export function totalBacklog({ waiting }: PartitionBacklogs): number {
  let total = 0;
  for (const one of waiting) total += one.total;
  return total;
}
