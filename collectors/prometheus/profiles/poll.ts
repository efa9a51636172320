import type { Profile } from '../../../config/profile.ts';
import type { PrometheusLabels } from '../series.ts';
import type { SeriesRead, SeriesRow } from './series-reads.ts';

/** The process that a series describes. */
export interface SeriesOwner {
  readonly workloadId: string;
  /** Null if the process is no scrape target, or no longer one. */
  readonly instanceId: string | null;
  /** Equal for all series of the process, even if several jobs scrape it. */
  readonly key: string;
  readonly isPushed?: true;
}

/** What the mappings of profiles can read in one poll. */
export interface ProfilePoll {
  readonly atMs: number;
  readonly profiles: readonly Profile[];
  /** The metrics that both a profile and the source have. */
  readonly reads: readonly SeriesRead[];
  /** Empty if the source lacks the metric, or if the query fails. */
  rows(metric: string, isSparse?: boolean, separateJobs?: readonly string[]): Promise<readonly SeriesRow[]>;
  hasFailed(metric: string): boolean;
  ownerOf(labels: PrometheusLabels): SeriesOwner | null;
  /** Finds a pod by its name, which is also its host name. */
  podNamed(name: string): SeriesOwner | null;
  /** The id of the one workload of the source that has this name. */
  workloadNamed(name: string): string | undefined;
}

export interface OwnedRows {
  readonly owner: SeriesOwner;
  readonly rows: readonly SeriesRow[];
}

/** Groups rows by `SeriesOwner.key`. A process that several jobs scrape keeps the rows of one. */
export function rowsByOwner(poll: ProfilePoll, all: readonly SeriesRow[]): Map<string, OwnedRows> {
  const byOwner = new Map<string, { owner: SeriesOwner; job: string; rows: SeriesRow[] }>();
  for (const row of all) {
    const [owner, job = ''] = [poll.ownerOf(row.labels), row.labels.job];
    if (owner === null) continue;
    const known = byOwner.get(owner.key);
    if (known === undefined || job < known.job) byOwner.set(owner.key, { owner, job, rows: [row] });
    else if (job === known.job) known.rows.push(row);
  }
  return byOwner;
}
