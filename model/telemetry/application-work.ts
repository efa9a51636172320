import type { Sli, SliState, WorkCounts } from './sli.ts';

/** An SLI as it reads now. */
export interface SliStatus extends Sli {
  readonly state: SliState;
  /** Why it is not good, such as `failing`, `stalled`, `late` or `idle`. */
  readonly reason: string | null;
  /** The recent work on which the state rests. */
  readonly counts: WorkCounts;
  readonly sinceMs: number;
}

/** One SLI's work in equal steps of time, oldest first. */
export interface WorkChart {
  readonly sliId: string;
  readonly fromMs: number;
  readonly stepMs: number;
  /** Null where nothing was measured. */
  readonly steps: readonly (WorkCounts | null)[];
}

/** Whether an application gets its work done. */
export interface ApplicationWork {
  readonly name: string;
  readonly workloadIds: readonly string[];
  readonly state: SliState;
  /** The most telling first. */
  readonly slis: readonly SliStatus[];
  /** The workloads that run, and of which only activity is known. That can show a stall, but never good work. */
  readonly unmeasuredIds?: readonly string[];
  /** One for each kind of work. Only the first few applications have any. */
  readonly charts?: readonly WorkChart[];
}
