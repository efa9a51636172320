import type { JobThroughput } from '../capacity/throughput.ts';
import type { JobStages } from './inventory-terms.ts';

/** The saved state from which a stateful job would continue after a restart. `takenAtMs` is null if unknown. */
export type ResumePoint =
  | { readonly kind: 'checkpoint' | 'savepoint'; readonly path: string; readonly takenAtMs: number | null }
  | { readonly kind: 'nothing' | 'unknown' };

export const defaultResumeMaxAgeMs = 24 * 3_600_000;

export interface Job {
  readonly id: string;
  /**
   * The workload that runs the job. Empty if the job's engine has no workloads; the topology edges then show where the
   * job runs.
   */
  readonly workloadId: string;
  /** `unknown`: the engine's reported state cannot be trusted. */
  readonly state: 'pending' | 'running' | 'succeeded' | 'failed' | 'stopped' | 'unknown';
  readonly attempts: number;
  /** False if the engine will not rerun the job, because it could write or pay twice. */
  readonly repeatable?: boolean;
  readonly domainId?: string;
  readonly parallelism?: number;
  /** The highest parallelism to which the job could be rescaled now. */
  readonly parallelismMax?: number;
  /** How many subtasks the job's busiest stage keeps fully busy. */
  readonly busyTasks?: number;
  readonly throughput?: JobThroughput;
  /** Since when the job has been suspended, waiting for its first start. */
  readonly suspendedSinceMs?: number;
  /** The job can be restored: its last savepoint and the way to run it are known. */
  readonly restorable?: boolean;
  /** Absent for a job that keeps no state between runs. */
  readonly resumesFrom?: ResumePoint;
  /** What a restore would put the job back to, if that differs from `resumesFrom`. */
  readonly restoresFrom?: ResumePoint;
  /** The greatest age of a resume point that needs no approval; `defaultResumeMaxAgeMs` if absent. */
  readonly resumeMaxAgeMs?: number;
  /** An orderly stop saves the job's state first, and leaves the job running if that fails. */
  readonly savesOnStop?: boolean;
  /** The memory limit at which one of the job's processes ran out of memory. */
  readonly outOfMemoryAtBytes?: number;
  /** The job's scheduler queue, and another queue with free capacity that could take it. */
  readonly queue?: string;
  readonly spareQueue?: string;
  /** The engine's explanation of the job's state. */
  readonly reason?: string;
  /** The job's deadline, if one is declared. */
  readonly deadlineAtMs?: number;
  /** The job's progress, if the engine reports it. */
  readonly stages?: JobStages;
}
