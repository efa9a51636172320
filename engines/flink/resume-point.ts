import type { ResumePoint } from '../../model/cluster/job.ts';
import type { FlinkRunDetails } from './api.ts';
import type { FlinkRunSummary } from './runs.ts';

export type FlinkSnapshot = Extract<ResumePoint, { path: string }>;

/** Flink names a checkpoint's folder `chk-ID`. Its own flag calls every path that a run started from a savepoint. */
export const flinkSnapshotAt = (path: string, takenAtMs: number | null): FlinkSnapshot => ({
  kind: /(\/chk-|^#)\d+(\/_metadata|\/)?$/.test(path) ? 'checkpoint' : 'savepoint',
  path,
  takenAtMs,
});

/**
 * A run's snapshots, starting with the one that a failover uses. Flink gives no time for the snapshot that a run was
 * restored from; going back to it repeats the work since the run's start, so that counts as its time.
 */
export function snapshotsOfFlinkRun(listed: FlinkRunSummary, { latest }: FlinkRunDetails): FlinkSnapshot[] {
  return [latest.completed, latest.restored, latest.savepoint]
    .filter((one) => one != null)
    .map(({ id, external_path: path, trigger_timestamp: atMs }) =>
      flinkSnapshotAt(path?.includes('/') ? path : `#${id}`, atMs ?? listed['start-time']),
    );
}

/** What a live run resumes from after a failover. Since Flink 1.15, a savepoint that it took on the way is not used. */
export const failoverPointOf = (listed: FlinkRunSummary, run: FlinkRunDetails): ResumePoint =>
  (run.latest.completed ?? run.latest.restored) ? snapshotsOfFlinkRun(listed, run)[0]! : { kind: 'nothing' };
