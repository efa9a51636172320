import type { EntityRef } from './entity.ts';

/** Where the data of a replica group, or the work of a job, lies on the processes of its engine. Only the twin reads it. */
export type Layout = PartitionLayout | BlockLayout | StreamLayout | BatchLayout;

/** An index into the `members` of a layout. */
export type Member = number;

interface Laid {
  readonly of: EntityRef;
  /** Instances, dead ones too. */
  readonly members: readonly string[];
  /** From the start of a process until its engine has it at work, at least and at most. */
  readonly startMs: readonly [number, number];
  /** How long the engine waits for a member that has gone without a word. */
  readonly givesUpAfterMs: number;
}

export interface PartitionLayout extends Laid {
  readonly kind: 'partitions';
  /** Without most of them no leader and no in-sync set changes. */
  readonly controllers: readonly Member[];
  readonly sets: readonly PartitionSet[];
}

/** Partitions that lie alike. */
export interface PartitionSet {
  readonly count: number;
  /** The preferred leader first. */
  readonly replicas: readonly Member[];
  readonly inSync: readonly Member[];
  /** -1 without one. */
  readonly leader: Member;
  readonly minInSync: number;
}

export interface BlockLayout extends Laid {
  readonly kind: 'blocks';
  /** They hold none, and without one of them none is found. */
  readonly coordinators: readonly Member[];
  readonly drained: readonly Member[];
  readonly copiesPerMemberPerS: number;
  readonly sets: readonly BlockSet[];
}

/** Blocks that lie alike. */
export interface BlockSet {
  readonly count: number;
  readonly holders: readonly Member[];
  readonly wanted: number;
  /** Of erasure-coded block groups: so many holders are needed to read one. Absent: 1. */
  readonly needed?: number;
}

interface LaidJob extends Laid {
  /** The job ends with it; null where a standby takes over, or it runs elsewhere. */
  readonly coordinator: Member | null;
  /** By member: tasks that it can run at a time. */
  readonly slots: readonly number[];
  /** From having its slots until it works. */
  readonly deployMs: number;
}

export interface StreamLayout extends LaidJob {
  readonly kind: 'stream';
  readonly state: 'running' | 'looping' | 'failed' | 'stopped';
  /** Empty while it waits for slots. */
  readonly runsOn: readonly Member[];
  readonly parallelism: number;
  /** With fewer slots it does not run. */
  readonly parallelismMin: number;
  /** null where it has not been measured. */
  readonly busyRatio: number | null;
  readonly behindMs: number;
  readonly lateAfterMs: number;
  /** How much of its input it would read again from its last checkpoint, and from its last savepoint. */
  readonly sinceCheckpointMs: number;
  readonly sinceSavepointMs: number;
  /** null where none succeeds. */
  readonly checkpointEveryMs: number | null;
}

export interface BatchLayout extends LaidJob {
  readonly kind: 'batch';
  readonly state: 'running' | 'succeeded' | 'failed' | 'stopped';
  /** Tasks of each; every stage reads what the one before has written. */
  readonly stages: readonly number[];
  readonly tasksDone: number;
  /** On a member of speed 1. */
  readonly taskMs: number;
  /** By member. */
  readonly speeds: readonly number[];
  /** By member, in any unit: how much of the output of finished tasks it holds. */
  readonly shuffle: readonly number[];
  /** 0 where nobody has said when: all the time until it is done counts then. */
  readonly dueInMs: number;
}

/** Those that are alike, told once. */
export function counted<Item extends object>(items: readonly Item[]): (Item & { count: number })[] {
  const alike = Map.groupBy(items, (item) => JSON.stringify(item));
  return [...alike.values()].map((same) => ({ ...same[0]!, count: same.length }));
}

export const countOf = (sets: readonly { readonly count: number }[]): number =>
  sets.reduce((sum, { count }) => sum + count, 0);
