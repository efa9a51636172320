import type { Complaint } from '../../model/complaint.ts';
import { type Cluster, checkpointFailure, type Run } from './api.ts';
import { isApplicationMode, isAutoscaled } from './deployment.ts';
import { sharesName } from './runs.ts';
import type { Saved } from './saved.ts';
import { defaultSavepointMaxAgeMs, type JobSettings } from './settings.ts';

/* Why an action on a job would do harm; null where it would not. The inventory and the actions both ask here. */

export function whyNotRescaled(run: Run, cluster: Cluster, settings: JobSettings | undefined): string | null {
  if (settings?.autoscaled ?? isAutoscaled(cluster))
    return 'an autoscaler sets its parallelism; set `autoscaled: false` for the job if none does';
  return isUnsaved(run) ? 'a rescale restarts it, and it has no working checkpoint to resume from' : null;
}

export function isUnsaved(run: Run): boolean {
  const { completed, savepoint, restored } = run.latest;
  return checkpointFailure(run) !== null || (completed ?? savepoint ?? restored) == null;
}

export function whyNotSubmitted(id: string, cluster: Cluster, settings: JobSettings | undefined): string | null {
  if (isApplicationMode(cluster)) return 'a JobManager in application mode takes no jar';
  if (sharesName(cluster.runs, id)) return `several jobs are called ${id}`;
  return settings?.jar === undefined ? `no \`jar\` is configured for ${id}` : null;
}

/** Older failures belong to an earlier problem, ms. */
const recentMs = 150_000;

type RestoreFacts = Pick<Extract<Complaint, { kind: 'job-looping' }>, 'savepoint' | 'isIoError'>;

export function restoreFacts(
  run: Pick<Run, 'now' | 'failures'>,
  saved: Saved | undefined,
  settings: JobSettings | undefined,
): RestoreFacts {
  const atMs = saved?.savepoint == null ? undefined : saved.savepointAtMs;
  const maxAgeMs = settings?.savepointMaxAge ?? defaultSavepointMaxAgeMs;
  return {
    ...(atMs != null && { savepoint: { ageMs: Math.max(0, run.now - atMs), maxAgeMs } }),
    isIoError: run.failures.some((one) => one.isOwn && one.isIo && run.failures[0]!.atMs - one.atMs < recentMs),
  };
}

export function whyNotRestored({ savepoint, isIoError }: RestoreFacts): string | null {
  if (isIoError) return 'it fails on I/O, which an older state does not fix';
  if (savepoint === undefined) return 'no savepoint of known age exists';
  return savepoint.ageMs > savepoint.maxAgeMs ? 'its last savepoint is older than `savepointMaxAge`' : null;
}
