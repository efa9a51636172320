/** What a job or a consumer workload gets done. */
export interface Throughput {
  /** Parallelism, or ready replicas. */
  readonly capacity: number;
  readonly perS: number;
  /** It has no backlog, or works its backlog off. */
  readonly keepsUp: boolean;
  /** The step of a job that `perS` is measured at. */
  readonly step?: JobStepRef;
}

export interface JobStepRef {
  readonly id: string;
  readonly name: string;
}

/** The rates of a streaming job over its last sampling interval, which never spans a restart. */
export interface JobThroughput {
  /** The busiest first. Buffers between steps hide a bottleneck from the job's source for minutes. */
  readonly steps: readonly (JobStepRef & { readonly perS: number })[];
  readonly keepsUp: boolean;
}

/** A rise in throughput by this share is no measurement noise. */
export const clearThroughputGainRatio = 0.25;
