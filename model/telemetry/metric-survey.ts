import type { WorkCounts, WorkMeasure } from './sli.ts';

/** What a metrics server knows of a stack at one moment. Workloads have the server's names. */
export interface MetricSurvey {
  /** The profiles whose metrics each workload exports. */
  readonly exports: readonly { readonly workload: string; readonly profile: string }[];
  readonly requests: readonly SurveyedRequests[];
  readonly slis?: readonly SurveyedSli[];
  readonly goals: readonly SurveyedGoal[];
  readonly queues: readonly SurveyedQueue[];
  /** Processes that finish tasks: the instance or host name, and the workload that reports on it. */
  readonly workers: readonly { readonly instance: string | null; readonly workload: string }[];
}

/** The requests of a workload that tells failures from successes. */
export interface SurveyedRequests {
  readonly workload: string;
  /** Queries for the failed requests and for all of them, per second. */
  readonly errors: string;
  readonly total: string;
  readonly perS: number;
  readonly failedPerS: number;
}

/** The queries of an SLO: that requests are `fast`, that tasks are `done` without failing, or that it keeps `working`. */
export interface SurveyedGoal extends Pick<SurveyedRequests, 'workload' | 'errors' | 'total'> {
  readonly name: 'fast' | 'done' | 'working';
  /** A worker, if `workload` only reports on it. */
  readonly instance: string | null;
}

export interface SurveyedQueue {
  readonly id: string;
  readonly queries: { readonly depth: string; readonly enqueued?: string; readonly dequeued?: string };
  /** The workload that exports the depth, and its profile. Null for a queue that the configuration declares. */
  readonly exporter: { readonly workload: string; readonly profile: string } | null;
  /** The workloads whose own counters show that they finish its jobs, or finish jobs of no named queue. */
  readonly finishers?: readonly string[];
  /** Over the last minute, oldest first. */
  readonly depths: readonly number[];
}

/** What one target counts of an SLI. */
export interface SurveyedSli extends WorkCounts {
  readonly workload: string;
  readonly instance: string | null;
  readonly measure: WorkMeasure;
  /** Null if the counts are all since the process began. */
  readonly overMs: number | null;
}
