import type { EntityRef } from '../entity.ts';

/** How a replica group's data, or a job's work, is distributed over the engine's processes. Only the twin reads it. */
export type EngineLayout = PartitionLayout | BlockLayout | StreamLayout | BatchLayout;

/** An index into the `members` of a layout. */
export type MemberIndex = number;

interface LayoutBase {
  readonly of: EntityRef;
  /** Instance ids, including those that are down. */
  readonly members: readonly string[];
  /** Minimum and maximum time from starting a process until the engine gives it work. */
  readonly startMs: readonly [number, number];
  /** How long the engine waits for an unresponsive member before declaring it dead. */
  readonly givesUpAfterMs: number;
}

export interface PartitionLayout extends LayoutBase {
  readonly kind: 'partitions';
  /** The controller members. Leaders and in-sync sets can change only while a majority of them is up. */
  readonly controllers: readonly MemberIndex[];
  readonly sets: readonly PartitionSet[];
}

/** Partitions with the same placement. */
export interface PartitionSet {
  readonly count: number;
  /** The replicas, preferred leader first. */
  readonly replicas: readonly MemberIndex[];
  readonly inSync: readonly MemberIndex[];
  /** -1 if there is no leader. */
  readonly leader: MemberIndex;
  readonly minInSync: number;
}

export interface BlockLayout extends LayoutBase {
  readonly kind: 'blocks';
  /** Members that hold only metadata. Blocks can be located only while one of them is up. */
  readonly coordinators: readonly MemberIndex[];
  readonly drained: readonly MemberIndex[];
  readonly copiesPerMemberPerS: number;
  readonly sets: readonly BlockSet[];
}

/** Blocks with the same placement. */
export interface BlockSet {
  readonly count: number;
  readonly holders: readonly MemberIndex[];
  readonly wanted: number;
  /** For erasure-coded block groups, the number of holders needed to read one. Defaults to 1. */
  readonly needed?: number;
}

interface JobLayoutBase extends LayoutBase {
  /** The member whose loss ends the job. Null if a standby would take over, or the coordinator runs elsewhere. */
  readonly coordinator: MemberIndex | null;
  /** Task slots per member. */
  readonly slots: readonly number[];
  /** Time from getting its slots until the job is running. */
  readonly deployMs: number;
}

export interface StreamLayout extends JobLayoutBase {
  readonly kind: 'stream';
  readonly state: 'running' | 'looping' | 'failed' | 'stopped';
  /** The members that run the job; empty while it waits for slots. */
  readonly runsOn: readonly MemberIndex[];
  readonly parallelism: number;
  /** The job does not run with fewer slots than this. */
  readonly parallelismMin: number;
  /** Null if it has not been measured. */
  readonly busyRatio: number | null;
  readonly behindMs: number;
  readonly lateAfterMs: number;
  /** How much input the job would reprocess from its last checkpoint, and from its last savepoint. */
  readonly sinceCheckpointMs: number;
  readonly sinceSavepointMs: number;
  /** Null if no checkpoint succeeds. */
  readonly checkpointEveryMs: number | null;
}

export interface BatchLayout extends JobLayoutBase {
  readonly kind: 'batch';
  readonly state: 'running' | 'succeeded' | 'failed' | 'stopped';
  /** The number of tasks in each stage. Every stage reads the output of the previous one. */
  readonly stages: readonly number[];
  readonly tasksDone: number;
  /** How long one task takes on a member whose entry in `speeds` is 1, in ms. */
  readonly taskMs: number;
  /** The relative speed of each member. */
  readonly speeds: readonly number[];
  /** How much shuffle output of finished tasks each member holds, in any unit. */
  readonly shuffle: readonly number[];
  /**
   * Time until the job's deadline, in ms. 0 if the job has no deadline; all remaining runtime then counts as SLO loss.
   */
  readonly dueInMs: number;
}

/** Merges identical items into one with a count. */
export function mergeDuplicatesWithCount<Item extends object>(items: readonly Item[]): (Item & { count: number })[] {
  const groups = Map.groupBy(items, (item) => JSON.stringify(item));
  return [...groups.values()].map((same) => ({ ...same[0]!, count: same.length }));
}

export const totalPartitionOrBlockCount = (sets: readonly { readonly count: number }[]): number =>
  sets.reduce((sum, { count }) => sum + count, 0);
