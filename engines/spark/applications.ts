import type { Job } from '../../model/cluster/job.ts';
import type { SparkApp, SparkDriver, SparkMasterState, SparkSubmission } from './api.ts';

export interface DeclaredSparkApplication {
  readonly submission: SparkSubmission;
  readonly repeatable: boolean;
}

/** All runs of one application name. */
export interface SparkStandaloneApplication {
  readonly name: string;
  readonly declared: DeclaredSparkApplication | undefined;
  /** The master's record of the latest run; undefined until that run's driver has registered. */
  readonly app: SparkApp | undefined;
  readonly drivers: readonly SparkDriver[];
}

/**
 * Groups the master's applications and drivers by application name. The master does not link the two, so drivers are
 * matched by the main class of the configured submission.
 */
export function standaloneApplicationsOf(
  { apps, drivers }: SparkMasterState,
  declarations: readonly DeclaredSparkApplication[],
): SparkStandaloneApplication[] {
  const byName = new Map(declarations.map((one) => [one.submission.sparkProperties['spark.app.name'], one]));
  return [...new Set([...byName.keys(), ...apps.map(({ name }) => name)])].flatMap((name) => {
    const declared = byName.get(name);
    const own = drivers.filter(({ mainclass }) => mainclass === declared?.submission.mainClass);
    const app = apps.findLast((one) => one.name === name && one.starttime >= (own.at(-1)?.starttime ?? 0));
    return app === undefined && own.length === 0 ? [] : { name, declared, app, drivers: own };
  });
}

const ofDrivers: Readonly<Record<string, Job['state']>> = {
  FINISHED: 'succeeded',
  FAILED: 'failed',
  ERROR: 'failed',
  KILLED: 'stopped',
  UNKNOWN: 'unknown',
};
/**
 * Maps the Spark master's application states to job states. `FINISHED` is not mapped, because the master also reports
 * it for a crashed application.
 */
const ofApps: Readonly<Record<string, Job['state']>> = {
  RUNNING: 'running',
  WAITING: 'pending',
  FAILED: 'failed',
  KILLED: 'stopped',
};

/**
 * Only runs started within this time of the latest one count as attempts of the same job. A failure from a month ago
 * thus does not count against the retries.
 */
const attemptWindowMs = 86_400_000;

export function standaloneApplicationToJob({ name: id, declared, app, drivers }: SparkStandaloneApplication): Job {
  const ends = drivers
    .filter(({ starttime }) => drivers.at(-1)!.starttime - starttime < attemptWindowMs)
    .map(({ state }) => ofDrivers[state]);
  const state = app?.state === 'RUNNING' ? 'running' : (ends.at(-1) ?? ofApps[app?.state ?? 'WAITING'] ?? 'unknown');
  const attempts = Math.max(1, ends.length - 1 - ends.findLastIndex((end) => end === 'succeeded' || end === 'stopped'));
  return { id, workloadId: '', state, attempts, repeatable: declared?.repeatable ?? false };
}
