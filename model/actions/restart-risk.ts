import type { EntityRef } from '../entity.ts';

/**
 * A reason why restarting an instance or job may repeat work or lose state, so that the restart needs approval. Unlike
 * a veto, it also applies to stopped instances, and remains while its integration is unreachable.
 */
export type RestartRisk = { readonly entity: EntityRef } & (
  | { readonly kind: 'may-be-one-shot'; readonly exitCode: number; readonly ranMs: number }
  /**
   * `job-starts-empty`: starting the process runs the job without its state. `job-is-lost`: stopping the process loses
   * the job.
   */
  | { readonly kind: 'job-starts-empty' | 'job-is-lost'; readonly job: string }
  /** The job is configured to restart with empty state; `setting` names that configuration. */
  | { readonly kind: 'restart-drops-state'; readonly setting: string }
);
