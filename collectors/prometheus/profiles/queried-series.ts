import type { HttpFailure } from '../../../net/fetch-text.ts';
import { metricCatalogOf } from '../catalog.ts';
import { runPromqlInstantQuery } from '../query.ts';
import { type MetricQuery, patternMatcher, promqlOneOfMatcher } from '../selectors.ts';
import type { PrometheusSeries } from '../series.ts';
import type { LabeledPoint } from '../series-snapshot.ts';
import type { PrometheusSource } from '../source.ts';
import { scrapeTargetKey } from '../targets.ts';
import type { ProfileSeries, SeriesRead, SeriesRow } from './series-reads.ts';

const windowMsMin = 30_000;
/** For sparse traffic, and for jobs whose scrape interval is unknown. */
const longWindowMs = 150_000;
/** A rate needs two samples, and the newest scrape may not be stored yet. */
const scrapesPerWindow = 2.5;
const windowStepMs = 5_000;

interface Poll {
  readonly atMs: number;
  readonly replicaLabels: readonly string[];
  readonly run: (query: MetricQuery) => Promise<PrometheusSeries[] | null>;
}

/** A metric's series at the last poll. */
interface Presence {
  readonly atMs: number;
  readonly jobs: readonly string[];
  readonly targets: ReadonlySet<string>;
  /** For each series, the last time at which it did not exist; 0 if unknown. */
  readonly absentAtMs: ReadonlyMap<string, number>;
  /** For each series, the first poll of those in a row at which it existed. */
  readonly seenFromMs: ReadonlyMap<string, number>;
}

const keyOf = ({ labels }: Pick<SeriesRow, 'labels'>) => JSON.stringify(labels);

/** Reads the series of profiles from a server, with the shortest rate window that each job's scrape interval allows. */
export class QueriedProfileSeries {
  readonly #source: PrometheusSource;
  readonly #windowMsByJob = new Map<string, number>();
  /** Jobs whose samples arrive late, as through a remote write: a series existed for a whole window without a rate. */
  readonly #lateJobs = new Set<string>();
  readonly #presence = new Map<string, Presence>();
  /** Metrics that have never had a series. They are tried again when the server's names are listed again. */
  readonly #unused = new Set<string>();
  #names: readonly string[] = [];
  #hasIntervals = false;

  constructor(source: PrometheusSource) {
    this.#source = source;
  }

  /** @param failures receives the queries that fail */
  poll(scrapes: readonly LabeledPoint[], signal: AbortSignal, failures: HttpFailure[]): ProfileSeries {
    const names = metricCatalogOf(this.#source);
    if (names !== this.#names) {
      this.#names = names;
      this.#unused.clear();
      this.#hasIntervals = false;
    }
    const run = async (query: MetricQuery) => {
      const result = await runPromqlInstantQuery(this.#source, query, signal);
      if (!result.ok) failures.push(result);
      return result.ok ? result.found : null;
    };
    const poll = { atMs: scrapes[0]?.atMs ?? 0, replicaLabels: replicaLabelsOf(scrapes), run };
    return { atMs: poll.atMs, names, scrapes, read: (read, isSparse = false) => this.#read(poll, read, isSparse) };
  }

  async #read(poll: Poll, read: SeriesRead, isSparse: boolean): Promise<SeriesRow[] | null> {
    if (this.#unused.has(read.metric)) return [];
    if (isSparse) return queryRows(poll, read, longWindowMs);
    const count = /_(sum|bucket)$/.test(read.metric) && this.#presence.get(read.metric.replace(/[a-z]+$/, 'count'));
    if (count) return this.#rates(poll, read, count.jobs);
    const current = await queryRows(poll, read, 0);
    if (current === null) return null;
    if (current.length === 0 && !this.#presence.has(read.metric)) {
      this.#unused.add(read.metric);
      return [];
    }
    const presence = nextPresence(this.#presence.get(read.metric), current, poll.atMs);
    this.#presence.set(read.metric, presence);
    if (read.type === 'gauge') return current;
    const rates = await this.#rates(poll, read, presence.jobs);
    if (rates === null) return null;
    const rows = new Map(rates.map((row) => [keyOf(row), row]));
    for (const total of current) {
      const [key, overMs] = [keyOf(total), this.#windowMsOf(total.labels.job)];
      const seenForMs = poll.atMs - (presence.seenFromMs.get(key) ?? 0);
      if (!rows.has(key) && seenForMs > overMs) this.#lateJobs.add(total.labels.job ?? '');
      const row = rows.get(key) ?? { labels: total.labels, value: Number.NaN, overMs };
      const ageMs = poll.atMs - (presence.absentAtMs.get(key) ?? 0);
      rows.set(key, ageMs < 1.5 * overMs ? { ...row, fromZero: (1_000 * total.value) / Math.max(ageMs, overMs) } : row);
    }
    return [...rows.values()];
  }

  async #rates(poll: Poll, read: SeriesRead, jobs: readonly string[]): Promise<SeriesRow[] | null> {
    if (!this.#hasIntervals) await this.#measureIntervals(poll);
    const byWindow = Map.groupBy(jobs, (job) => this.#windowMsOf(job));
    const parts: SeriesRow[][] = [];
    for (const [overMs, own] of byWindow) {
      const rows = await queryRows(poll, read, overMs, byWindow.size > 1 ? [promqlOneOfMatcher('job', own)] : []);
      if (rows === null) return null;
      parts.push(rows);
    }
    return parts.flat();
  }

  #windowMsOf(job = ''): number {
    const windowMs = this.#windowMsByJob.get(job) ?? longWindowMs;
    return this.#lateJobs.has(job) ? Math.max(windowMs, longWindowMs) : windowMs;
  }

  async #measureIntervals({ run }: Poll): Promise<void> {
    this.#hasIntervals = true;
    const targets = await run({ metric: 'up', expression: `$[${longWindowMs / 1_000}s]` });
    for (const [job, own] of Map.groupBy(targets ?? [], ({ labels }) => labels.job ?? '')) {
      const intervalMs = own.reduce((longest, { points }) => {
        const [before, last] = points.slice(-2);
        return before && last ? Math.max(longest, 1_000 * Math.round((last.atMs - before.atMs) / 1_000)) : longest;
      }, 0);
      const windowMs = windowStepMs * Math.ceil((scrapesPerWindow * intervalMs) / windowStepMs);
      if (intervalMs > 0) this.#windowMsByJob.set(job, Math.max(windowMsMin, windowMs));
    }
  }
}

function nextPresence(before: Presence | undefined, rows: readonly SeriesRow[], atMs: number): Presence {
  // A target that had no series may only have been unreachable, and come back with old totals.
  const absentAtMs = (row: SeriesRow) =>
    before?.absentAtMs.get(keyOf(row)) ?? (before?.targets.has(exporterKey(row)) ? before.atMs : 0);
  return {
    atMs,
    jobs: [...new Set(rows.map(({ labels }) => labels.job ?? ''))],
    targets: new Set(rows.map(exporterKey)),
    absentAtMs: new Map(rows.map((row) => [keyOf(row), absentAtMs(row)])),
    seenFromMs: new Map(rows.map(keyOf).map((key) => [key, before?.seenFromMs.get(key) ?? atMs])),
  };
}

const exporterKey = ({ labels }: SeriesRow) => `${scrapeTargetKey(labels)} ${labels.exported_job}`;

/** @param overMs the window of the rate, or 0 for current values */
async function queryRows(
  { run, replicaLabels }: Poll,
  { metric, type, by, ignore, where }: SeriesRead,
  overMs: number,
  jobMatchers: readonly string[] = [],
): Promise<SeriesRow[] | null> {
  const selecting = [
    ...ignore.flatMap(({ labels, matches }) => labels.map((label) => patternMatcher(label, matches, '!~'))),
    ...Object.entries(where).map(([label, pattern]) => patternMatcher(label, pattern)),
  ];
  const series = await run({
    metric,
    // A summary has the same name as a native histogram.
    matchers: [...(type === 'native' ? ['quantile=""'] : []), ...selecting, ...jobMatchers],
    expression: `sum by (${[...new Set([...by, ...replicaLabels])]}) (${overMs === 0 ? '$' : `rate($[${overMs / 1_000}s])`})`,
  });
  if (series === null) return null;
  // Take all rows of a target from one replica, so that its buckets and statuses fit together.
  const replicaOf = ({ labels }: PrometheusSeries) => replicaLabels.map((label) => labels[label]).join(' ');
  return [...Map.groupBy(series, ({ labels }) => scrapeTargetKey(labels)).values()].flatMap((own) => {
    const [first] = own.map(replicaOf).sort();
    return own.flatMap((row) => {
      const { points, histogram } = row;
      const value = type === 'native' ? histogram?.count : points[0]?.value;
      if (value === undefined || replicaOf(row) !== first) return [];
      const labels = Object.fromEntries(Object.entries(row.labels).filter(([label]) => by.includes(label)));
      return { labels, value, overMs, histogram };
    });
  });
}

/** The labels that tell apart the copies of one target, as the servers of an HA pair store them. */
function replicaLabelsOf(scrapes: readonly LabeledPoint[]): string[] {
  const copies = [...Map.groupBy(scrapes, ({ labels }) => scrapeTargetKey(labels)).values()];
  const differing = copies.flatMap(([first, ...others]) =>
    others.flatMap(({ labels }) => Object.keys(labels).filter((label) => labels[label] !== first?.labels[label])),
  );
  return [...new Set(differing)].filter((label) => /^[a-z_]\w*$/i.test(label));
}
