import { minuteMs } from '../../../model/time.ts';
import type { HttpFailure } from '../../../net/fetch-text.ts';
import { allMetricsOf } from '../catalog.ts';
import { pollPaceOf } from '../poll-interval.ts';
import { selectionOf } from '../profiles/queried-series.ts';
import type { SeriesRead } from '../profiles/series-reads.ts';
import { runPromqlInstantQuery } from '../query.ts';
import type { ScrapeParser } from '../scrape/scrape-parser.ts';
import type { PrometheusLabels, PrometheusSeries } from '../series.ts';
import { coarseStepMsOf, type PrometheusSource } from '../source.ts';
import { scrapeTargetKey } from '../targets.ts';
import { type MetricType, queryMetricTypes } from './metric-types.ts';

export type CounterRead = Pick<SeriesRead, 'metric' | 'by' | 'ignore' | 'where'>;

/** What targets declare of their metrics, also of those that have no series yet. */
export interface DeclaredTypes {
  readonly names: readonly string[];
  /** @param labels those of any series of the target */
  of(metric: string, labels: PrometheusLabels): MetricType | undefined;
}

/** One poll's access to the counters of a server or of scraped endpoints. Null means that a query failed. */
export interface CounterSource {
  readonly names: readonly string[];
  /** How many rules may be tried in one poll. */
  readonly surveysMax: number;
  types(nowMs: number): Promise<DeclaredTypes>;
  /** Whether `totals` gives so many series with all their labels, or sums them. */
  keepsLabels(seriesCount: number): boolean;
  /** The series that exist, and how many stand behind each set of labels. */
  survey(read: CounterRead): Promise<readonly { labels: PrometheusLabels; seriesCount: number }[] | null>;
  /** Each series with its values at the times of its scrapes, as far back as the source has them. */
  totals(read: CounterRead, lookbackMs: number, seriesCount: number): Promise<readonly PrometheusSeries[] | null>;
}

/** Beyond this the server sums each target's series, which delays the counts by up to one poll. */
const rawSeriesMax = 500;

/** @param failures receives the queries that fail */
export function queriedCounters(source: PrometheusSource, signal: AbortSignal, failures: HttpFailure[]): CounterSource {
  const run = async (read: CounterRead, expression: string) => {
    const query = { ...selectionOf({ ...read, type: 'native' }), expression };
    const result = await runPromqlInstantQuery(source, query, signal);
    if (!result.ok) failures.push(result);
    return result.ok ? result.found : null;
  };
  const keepsLabels = (seriesCount: number) => coarseStepMsOf(source) === undefined && seriesCount <= rawSeriesMax;
  return {
    names: allMetricsOf(source),
    surveysMax: 30,
    keepsLabels,
    async types(nowMs) {
      const types = await queryMetricTypes(source, signal, nowMs);
      return { names: [...types.keys()], of: (metric) => types.get(metric) };
    },
    async survey(read) {
      const found = await run(read, `count by (${read.by}) ($)`);
      return found?.map(({ labels, points }) => ({ labels, seriesCount: points[0]?.value ?? 0 })) ?? null;
    },
    async totals(read, lookbackMs, seriesCount) {
      const coarseMs = coarseStepMsOf(source);
      const stepS = Math.round((coarseMs ?? pollPaceOf(source).intervalMs) / 1_000);
      // Whole minutes keep the query the same from poll to poll, so that a replay can read ahead.
      const windowS = Math.max(2 * stepS, 60 * Math.ceil(lookbackMs / minuteMs));
      const isRaw = keepsLabels(seriesCount);
      const found = await run(read, isRaw ? `$[${windowS}s]` : `(sum by (${read.by}) ($))[${windowS}s:${stepS}s]`);
      return found?.map(withHistogramCounts) ?? null;
    },
  };
}

const withHistogramCounts = ({ labels, points, histogram, histograms }: PrometheusSeries): PrometheusSeries => ({
  labels,
  points: (histograms ?? (histogram && [histogram]))?.map(({ atMs, count }) => ({ atMs, value: count })) ?? points,
});

export function scrapedCounters(targets: readonly { labels: PrometheusLabels; reader: ScrapeParser }[]): CounterSource {
  const readers = targets.map(({ reader }) => reader);
  const byTarget = new Map(targets.map(({ labels, reader }) => [scrapeTargetKey(labels), reader]));
  const seriesOf = ({ metric }: CounterRead) => readers.flatMap(({ byName }) => byName.get(metric) ?? []);
  return {
    names: [...new Set(readers.flatMap(({ byName }) => [...byName.keys()]))],
    surveysMax: Infinity,
    keepsLabels: () => true,
    types: async () => ({
      names: [...new Set(readers.flatMap(({ types }) => [...types.keys()]))],
      of: (metric, { job = '', instance = '' }) => byTarget.get(scrapeTargetKey({ job, instance }))?.types.get(metric),
    }),
    survey: async (read) =>
      seriesOf(read).map((series) => {
        const { labels } = series;
        series.dropLabels();
        return { labels, seriesCount: 1 };
      }),
    totals: async (read) => seriesOf(read),
  };
}
