import type { PeriodWork, Sli, WorkCounts } from '../telemetry/sli.ts';

/** One SLI just before a plan's first call. It is journalled, because a restarted agent has lost those counts. */
export interface WorkBefore {
  readonly sli: Sli;
  /** Its work passes through what the plan changes, or competes with the replicas that the plan adds. */
  readonly isReached: boolean;
  /** The last minute, and of that only the time of the fault. Null if nothing was measured. */
  readonly work: PeriodWork | null;
  /** The pace of good work in that time, and its usual pace. */
  readonly goodPerMs: number;
  readonly usualGoodPerMs: number;
  /** Absent unless the SLI was still bad. */
  readonly fault?: {
    readonly reason: 'failing' | 'stalled' | 'late' | 'catching-up';
    readonly counts: WorkCounts;
    readonly sinceMs: number;
  };
}
