import type { Job } from '../../model/cluster/job.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { FlinkRunDetails } from './api.ts';
import type { JobFlow } from './flow/stages.ts';
import type { FlinkJobProgress } from './layout.ts';
import type { FlinkSnapshot } from './resume-point.ts';
import type { FlinkRunSummary } from './runs.ts';

export interface ObservedFlinkJob {
  readonly job: Job;
  /** The latest run; absent if the JobManager does not list the job. */
  readonly last?: { readonly listed: FlinkRunSummary; readonly run: FlinkRunDetails };
  /** The last snapshots that Flink reported for that run. It may report none once the run has failed. */
  readonly snapshots?: readonly FlinkSnapshot[];
  readonly engineConditions: readonly EngineCondition[];
  readonly conditions: readonly Condition[];
  readonly flow?: JobFlow | undefined;
  /** Why its metrics could not be read. */
  readonly metricsProblem?: string | null;
  readonly progress?: FlinkJobProgress & { readonly atMs: number };
}
