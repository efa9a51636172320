import { defaultResumeMaxAgeMs } from '../../model/cluster/job.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import { phrase } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { type Statement, templated } from '../../model/statement.ts';
import { type FlinkCluster, type FlinkRunDetails, repeatedCheckpointFailureMessage } from './api.ts';
import { isFlinkApplicationMode, isFlinkAutoscalerEnabled, mayBeFlinkAutoscaled } from './deployment.ts';
import type { JobRestorePoint } from './restore-points.ts';
import { hasDuplicateJobName } from './runs.ts';
import type { FlinkJobSettings } from './settings.ts';

/* Throws if one of the `…RefusalReason` functions gave a reason why an action is unsafe. Does nothing for null. */

export function throwIfRefused(why: Statement | null): void {
  if (why !== null) throw new Error(renderStatement(why));
}

export function flinkRescaleRefusalReason(
  run: FlinkRunDetails,
  cluster: Pick<FlinkCluster, 'config'>,
  settings: Pick<FlinkJobSettings, 'autoscaled'> | undefined,
): Statement | null {
  if (isFlinkAutoscalerEnabled(cluster)) return templated(phrase('the autoscaler sets its parallelism'));
  if (settings?.autoscaled ?? mayBeFlinkAutoscaled(cluster))
    return templated(phrase('an autoscaler may set its parallelism; set `autoscaled: false` for the job if none does'));
  return lacksWorkingCheckpoint(run)
    ? templated(phrase('a rescale restarts it, and it has no working checkpoint to resume from'))
    : null;
}

export function lacksWorkingCheckpoint(run: FlinkRunDetails): boolean {
  const { completed, savepoint, restored } = run.latest;
  return repeatedCheckpointFailureMessage(run) !== null || (completed ?? savepoint ?? restored) == null;
}

export const yarnProxyRefusal = templated(phrase('YARN’s web proxy forwards no POST request'));

export function flinkStopRefusalReason(cluster: FlinkCluster): Statement | null {
  if (cluster.isBehindYarnProxy) return yarnProxyRefusal;
  return isFlinkApplicationMode(cluster)
    ? templated(
        phrase('in application mode the JobManager exits with its job, and would start it again without the savepoint'),
      )
    : null;
}

export function flinkJarUploadRefusalReason(cluster: FlinkCluster): Statement | null {
  if (isFlinkApplicationMode(cluster))
    return templated(phrase('a JobManager in application mode does not accept jar submissions'));
  if (cluster.isBehindYarnProxy) return yarnProxyRefusal;
  return cluster.config.get('web.submit.enable') === 'false' ? templated(phrase('`web.submit.enable` is false')) : null;
}

export function flinkSubmitRefusalReason(
  id: string,
  cluster: FlinkCluster,
  settings: FlinkJobSettings | undefined,
): Statement | null {
  const noJar = flinkJarUploadRefusalReason(cluster);
  if (noJar !== null) return noJar;
  if (hasDuplicateJobName(cluster.runs, id)) return templated(phrase('another job has the same name as {0}'), id);
  return settings?.jar === undefined ? templated(phrase('no `jar` is configured for {0}'), id) : null;
}

/** Only failures within this many ms of the newest failure count as part of the same problem. */
const recentMs = 150_000;

type RestoreFacts = Pick<Extract<EngineCondition, { kind: 'job-looping' }>, 'savepoint' | 'isIoError'> & {
  readonly hasKnownCause?: true;
};

export function savepointAgeAndIoErrorOf(
  run: Pick<FlinkRunDetails, 'now' | 'failures'>,
  saved: Pick<JobRestorePoint, 'savepoint' | 'savepointAtMs'> | undefined,
  settings: FlinkJobSettings | undefined,
): RestoreFacts {
  const atMs = saved?.savepoint == null ? undefined : saved.savepointAtMs;
  const maxAgeMs = settings?.savepointMaxAge ?? defaultResumeMaxAgeMs;
  return {
    ...(atMs != null && { savepoint: { ageMs: Math.max(0, run.now - atMs), maxAgeMs } }),
    ...(run.failures[0]?.cause && run.now - run.failures[0].atMs < recentMs && { hasKnownCause: true }),
    isIoError: run.failures.some((one) => one.isOwn && one.isIo && run.failures[0]!.atMs - one.atMs < recentMs),
  };
}

export function flinkRestoreRefusalReason({ savepoint, isIoError, hasKnownCause }: RestoreFacts): Statement | null {
  if (hasKnownCause) return templated(phrase('restoring an older state does not fix the cause of its exception'));
  if (isIoError) return templated(phrase('it fails with I/O errors, which restoring an older state does not fix'));
  if (savepoint === undefined) return templated(phrase('no savepoint of known age exists'));
  return savepoint.ageMs > savepoint.maxAgeMs
    ? templated(phrase('its last savepoint is older than `savepointMaxAge`'))
    : null;
}
