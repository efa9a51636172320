import type { Job } from '../../../model/cluster/job.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { OperatorManagedJob } from '../cluster-jobs.ts';
import {
  deploymentFailedCondition,
  type FlinkConditionSubject,
  flinkResourceSubject,
  jobExceptionCondition,
} from '../conditions.ts';
import type { DiscoveredFlinkCluster } from '../discovered-clusters.ts';
import { flinkOperatorRootException } from '../exception.ts';
import type { ObservedFlinkJob } from '../observed-job.ts';
import { savepointAgeAndIoErrorOf } from '../refusals.ts';
import { flinkSnapshotAt } from '../resume-point.ts';
import { hasRunEnded } from '../runs.ts';
import { flinkOperatorParallelismMaxOf } from './parallelism.ts';
import {
  flinkOperatorRescaleRefusalReason,
  flinkRedeployRefusalReason,
  flinkRestartRefusalReason,
} from './refusals.ts';
import {
  type FlinkResource,
  flinkLifecycleStateOf,
  flinkObjectRefOf,
  flinkResourceIdOf,
  hasPendingSpec,
  hasStatelessUpgradeMode,
  isFlinkResourceSuspended,
  latestSavepointOf,
} from './resources.ts';
import { redeployPointOf } from './resume-point.ts';

/** Facts about a Flink resource that are collected over several polls. */
export interface FlinkResourceHistory {
  /**
   * Whether a spec change is waiting to be deployed. `overdue` means that it has waited so long that downtime is
   * treated as a fault again.
   */
  readonly change: 'none' | 'under-way' | 'overdue';
  readonly failures: number;
}

export function toOperatorManagedFlinkJob(resource: FlinkResource): OperatorManagedJob {
  const { kind, metadata, status } = resource;
  const { jobId, jobName } = status.jobStatus ?? {};
  return {
    id: flinkResourceIdOf(resource),
    // Also match ended runs by name, because a session cluster still lists the job's runs from before an upgrade.
    owns: (run) => kind === 'FlinkDeployment' || run.jid === jobId || (hasRunEnded(run) && run.name === jobName),
    statelessRevision: hasStatelessUpgradeMode(resource) ? `${metadata.uid}/${metadata.generation}` : undefined,
  };
}

export function conditionSubjectOfFlinkResource(resource: FlinkResource): FlinkConditionSubject {
  const [id, object] = [flinkResourceIdOf(resource), flinkObjectRefOf(resource)];
  return resource.spec.job ? { entity: { kind: 'job', id }, object } : flinkResourceSubject(id, object);
}

const states: Readonly<Record<string, Job['state']>> = {
  RUNNING: 'running',
  FAILED: 'failed',
  FINISHED: 'succeeded',
  CANCELED: 'stopped',
};

interface FlinkSurroundings {
  readonly deployment?: FlinkResource;
  readonly cluster?: DiscoveredFlinkCluster;
}

/** Builds a resource's job from its status and, if reachable, from the JobManager. */
export function observeOperatorManagedFlinkJob(
  resource: FlinkResource,
  history: FlinkResourceHistory,
  surroundings: FlinkSurroundings,
): ObservedFlinkJob {
  const observed = observeJobState(resource, history, surroundings);
  // The Kubernetes integration reports the same status under the resource's name.
  const { kind, metadata } = resource;
  const alias = { kind: 'resource', id: `${kind}/${metadata.namespace}/${metadata.name}` } as const;
  const conditions = observed.conditions.map((one) =>
    one.object.kind === kind ? { ...one, explains: [...one.explains, alias] } : one,
  );
  return { ...observed, conditions, job: { ...observed.job, ...resumePointsOf(resource, observed.job, surroundings) } };
}

/** Flink itself resumes a live job; the Kubernetes operator redeploys one that has ended. */
function resumePointsOf(resource: FlinkResource, { id, state }: Job, { cluster }: FlinkSurroundings): Partial<Job> {
  const seen = cluster?.seen.find(({ job }) => job.id === id);
  if (seen !== undefined && seen.job.resumesFrom === undefined) return {};
  const { savepoint, savepointAtMs = null } = latestSavepointOf(resource, seen?.last?.run);
  const resumeMaxAgeMs = cluster?.jobs.settingsOf(id, resource.status.jobStatus?.jobName ?? id)?.savepointMaxAge;
  const isRedeployed = state === 'failed' || state === 'stopped' || resource.status.jobStatus?.state === 'FAILED';
  return {
    resumesFrom: isRedeployed
      ? redeployPointOf(resource, seen?.snapshots ?? [])
      : (seen?.job.resumesFrom ?? { kind: 'unknown' }),
    savesOnStop: resource.spec.job?.upgradeMode === 'savepoint',
    ...(savepoint && { restoresFrom: flinkSnapshotAt(savepoint, savepointAtMs) }),
    ...(resumeMaxAgeMs !== undefined && { resumeMaxAgeMs }),
  };
}

function observeJobState(
  resource: FlinkResource,
  history: FlinkResourceHistory,
  { deployment, cluster }: FlinkSurroundings,
): ObservedFlinkJob {
  const id = flinkResourceIdOf(resource);
  const base = { id, workloadId: '', attempts: Math.max(1, history.failures), restorable: false };
  const noRestart = flinkRestartRefusalReason(resource);
  const errors = flinkOperatorErrorConditions(resource, history);
  if (isFlinkResourceSuspended(resource) || history.change === 'under-way') {
    const state = isFlinkResourceSuspended(resource) ? 'stopped' : 'pending';
    return { job: { ...base, state, repeatable: noRestart === null }, engineConditions: [], conditions: errors };
  }
  const { error, jobStatus } = resource.status;
  const isCurrent = ({ last }: ObservedFlinkJob) =>
    resource.kind === 'FlinkDeployment' || last?.listed.jid === jobStatus?.jobId;
  const seen = cluster?.seen.find((one) => one.job.id === id && isCurrent(one));
  const reported = states[jobStatus?.state ?? ''] ?? 'pending';
  const isLive = reported === 'running' || reported === 'pending';
  const state = !cluster?.problem ? (seen?.job.state ?? reported) : isLive && cluster.isLost ? 'unknown' : reported;
  const job = { ...base, state, repeatable: noRestart === null };
  if (state === 'failed') {
    const root = seen?.last?.run.failures[0]?.root ?? (error ? flinkOperatorRootException(error) : undefined);
    const conditions =
      root === undefined ? [] : [jobExceptionCondition(conditionSubjectOfFlinkResource(resource), root, noRestart)];
    return { ...seen, job: { ...job, ...(root && { reason: root }) }, engineConditions: [], conditions };
  }
  const conditions = [...(seen?.conditions ?? []), ...errors];
  if (!seen?.last || !cluster?.cluster || cluster.problem) return { engineConditions: [], ...seen, job, conditions };
  const { run, listed } = seen.last;
  const settings = cluster.jobs.settingsOf(id, listed.name);
  const restore = savepointAgeAndIoErrorOf(run, latestSavepointOf(resource, run), settings);
  const config = new Map([...cluster.cluster.config, ...(deployment?.spec.flinkConfiguration ?? [])]);
  const stepLimit = Math.min(2 * run.parallelism, flinkOperatorParallelismMaxOf(run, cluster.cluster, deployment));
  const parallelismMax =
    flinkOperatorRescaleRefusalReason(resource, run, config, settings) === null ? stepLimit : run.parallelism;
  return {
    ...seen,
    job: {
      ...job,
      restorable: flinkRedeployRefusalReason(resource, restore) === null,
      ...(state === 'running' && { parallelism: run.parallelism, parallelismMax }),
    },
    engineConditions: seen.engineConditions.map((one) => (one.kind === 'job-looping' ? { ...one, ...restore } : one)),
    conditions,
  };
}

/** Builds conditions from the errors in a Flink resource's status. This works even if the JobManager is unreachable. */
export function flinkOperatorErrorConditions(resource: FlinkResource, { change }: FlinkResourceHistory): Condition[] {
  const { error, jobStatus, jobManagerDeploymentStatus: jobManagerStatus } = resource.status;
  // Report nothing for a suspended job, or for a failed job whose restart is pending. The old error stays in the status
  // until the Kubernetes operator begins the restart.
  if (isFlinkResourceSuspended(resource) || (change === 'under-way' && jobStatus?.state === 'FAILED')) return [];
  const [affected, lifecycle] = [conditionSubjectOfFlinkResource(resource), flinkLifecycleStateOf(resource)];
  if (error) {
    const summary = templated(phrase('The operator reports: {0}'), flinkOperatorRootException(error));
    const works = jobManagerStatus !== 'ERROR' && ['RUNNING', 'FINISHED'].includes(jobStatus?.state ?? '');
    return [{ ...deploymentFailedCondition(affected, lifecycle, summary), ...(works && { severity: 4 }) }];
  }
  if (change === 'overdue' && hasPendingSpec(resource))
    return [
      deploymentFailedCondition(affected, lifecycle, templated(phrase('The upgrade has not finished within 30 min'))),
    ];
  const isOver = ['FINISHED', 'CANCELED', 'FAILED'].includes(jobStatus?.state ?? '');
  return change === 'none' && !isOver && (jobManagerStatus === 'ERROR' || jobManagerStatus === 'MISSING')
    ? [
        deploymentFailedCondition(
          affected,
          jobManagerStatus,
          templated(phrase('The operator reports its JobManager as {0}'), jobManagerStatus),
        ),
      ]
    : [];
}
