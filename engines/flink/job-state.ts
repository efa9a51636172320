import { parseDurationMs } from '../../config/units.ts';
import type { RestartRisk } from '../../model/actions/restart-risk.ts';
import type { Job } from '../../model/cluster/job.ts';
import type { Veto } from '../../model/inventory.ts';
import { memberEntity } from '../shared/member-tracker.ts';
import type { FlinkCluster, FlinkRunDetails } from './api.ts';
import { hasHighAvailability, isFlinkApplicationMode, usesAdaptiveScheduler } from './deployment.ts';
import { lacksWorkingCheckpoint } from './refusals.ts';
import { type FlinkRunSummary, hasRunEnded } from './runs.ts';
import { isStatelessRun } from './state-loss.ts';

/** TaskManagers with slots in use, grouped by whether they missed a heartbeat. */
function workersOf({ taskManagers, config }: FlinkCluster, nowMs: number) {
  const written = config.get('heartbeat.interval') ?? '10000';
  const everyMs = Number(written) || (parseDurationMs(written.replace(' ', '')) ?? 10_000);
  const busy = taskManagers.filter(({ freeSlots, slotsNumber }) => freeSlots < slotsNumber);
  return Object.groupBy(busy, ({ lastHeartbeatAtMs }) =>
    nowMs - lastHeartbeatAtMs > everyMs + 3_000 ? 'silent' : 'heard',
  );
}

export function flinkJobStatusOf(
  { state }: FlinkRunSummary,
  run: FlinkRunDetails,
  cluster: FlinkCluster,
  isRescalable: boolean,
): Pick<Job, 'state'> & Partial<Job> {
  const { parallelism, vertices, latest, failures } = run;
  if (state === 'FAILED') return { state: 'failed', reason: failures[0]?.root ?? 'Flink reports no reason' };
  if (state === 'CANCELED' || state === 'FINISHED')
    return { state: state === 'CANCELED' || latest.savepoint ? 'stopped' : 'succeeded' };
  if (state !== 'RUNNING') return { state: 'pending' };
  // Flink keeps reporting RUNNING until the heartbeat of the last TaskManager times out.
  if (workersOf(cluster, run.now).heard === undefined)
    return { state: 'unknown', reason: 'no TaskManager is sending heartbeats' };
  const free =
    isRescalable && usesAdaptiveScheduler(run, cluster)
      ? cluster.taskManagers.reduce((sum, { freeSlots }) => sum + freeSlots, 0)
      : 0;
  return {
    state: 'running',
    parallelism,
    parallelismMax: Math.min(parallelism + free, Math.max(...vertices.map((one) => one.maxParallelism))),
  };
}

interface JobWithRun {
  readonly job: Job;
  readonly last?: { readonly listed: FlinkRunSummary; readonly run: FlinkRunDetails };
}

/** Instance ids of a cluster's JobManagers and TaskManagers. */
export interface FlinkMemberIds {
  readonly jobManagers: readonly string[];
  readonly taskManagerAt: (host: string) => readonly string[];
}

export const flinkJobVeto = (job: string, instanceId: string, code: Veto['code']): Veto => ({
  of: { kind: 'job', id: job },
  values: {},
  instanceId,
  code,
});

/**
 * Blocks restarts that would lose a job's state:
 * - of a responsive TaskManager, if the job has no working checkpoint
 * - of a JobManager, if high availability is off
 */
export function flinkJobVetoesOf({ job, last }: JobWithRun, cluster: FlinkCluster, members: FlinkMemberIds): Veto[] {
  if (last === undefined || hasRunEnded(last.listed)) return [];
  const { listed, run } = last;
  const workers =
    listed.state === 'RUNNING' && lacksWorkingCheckpoint(run) ? (workersOf(cluster, run.now).heard ?? []) : [];
  return [
    ...workers.flatMap(({ host }) => members.taskManagerAt(host)).map((id) => flinkJobVeto(job.id, id, 'NO_SAVEPOINT')),
    ...(hasHighAvailability(cluster) ? [] : members.jobManagers).map((id) => flinkJobVeto(job.id, id, 'NO_STANDBY')),
  ];
}

/**
 * Reports that restarting a JobManager without high availability would lose a job or its state. The guard keeps this
 * risk in mind even while the JobManager is unreachable.
 */
export function jobRestartRisksOf({ job, last }: JobWithRun, cluster: FlinkCluster, jobManager: string): RestartRisk[] {
  if (last === undefined || hasHighAvailability(cluster) || (isStatelessRun(last.run) && !hasRunEnded(last.listed)))
    return [];
  const base = { entity: memberEntity(jobManager), job: job.id };
  if (isFlinkApplicationMode(cluster)) return [{ kind: 'job-starts-empty', ...base }];
  return hasRunEnded(last.listed) || job.repeatable ? [] : [{ kind: 'job-is-lost', ...base }];
}
