import type { Job } from '../../model/cluster/job.ts';
import type { YarnDiscovery } from '../shared/yarn-applications.ts';
import { type DiscoveredSparkRuns, type SparkRun, truncateStackTrace } from './run.ts';

/**
 * Maps YARN application states to job states. `FINISHED` is not mapped, because it does not say whether the application
 * succeeded.
 */
const states: Readonly<Record<string, Job['state']>> = {
  SUCCEEDED: 'succeeded',
  FAILED: 'failed',
  KILLED: 'stopped',
  RUNNING: 'running',
  ACCEPTED: 'pending',
};

/**
 * Lists the Spark applications on YARN. Each job's id is its YARN application id, as in the `hadoop` integration, so
 * that both report the same entity.
 */
export async function discoverSparkRunsOnYarn(
  yarn: YarnDiscovery,
  endedSinceMs: number,
  signal: AbortSignal,
): Promise<DiscoveredSparkRuns> {
  const runs = (await yarn.list('SPARK', endedSinceMs, signal)).map(({ application, proxy }): SparkRun => {
    const { id, name, queue, diagnostics, finishedTime } = application;
    const state = states[application.finalStatus] ?? states[application.state] ?? 'unknown';
    return {
      job: { id, workloadId: '', state, attempts: 1, repeatable: false, queue },
      appId: id,
      object: { kind: 'Application', namespace: null, name: name.slice(0, 200) || id },
      endedAtMs: finishedTime || null,
      ui: state === 'running' ? proxy : null,
      diagnostics: truncateStackTrace(diagnostics),
    };
  });
  return { runs, findings: [] };
}
