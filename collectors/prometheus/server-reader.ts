import type { SteppedTimeRange } from '../../agent/ports.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { MetricSample } from '../../model/observation.ts';
import { hourMs, minuteMs } from '../../model/time.ts';
import type { HttpFailure } from '../../net/fetch-text.ts';
import { lacksExporterOf, metricCatalogOf, refreshMetricCatalog } from './catalog.ts';
import {
  commonConsumerMetrics,
  consumerMetricQuery,
  isConsumerMetric,
  recentCommitQueries,
} from './consumers/exporters.ts';
import { diskSmartQueries } from './disks.ts';
import { ExitDates } from './exit-dates.ts';
import { addLastKnownSeriesOfDownTargets, checkKubeStateMetricsUp, queryInventorySeries } from './inventory-queries.ts';
import { PodDetails } from './pod-details.ts';
import { pollPaceOf } from './poll-interval.ts';
import {
  type PrometheusQueryRunner,
  runPrometheusQueries,
  runPromqlInstantQuery,
  runPromqlRangeQuery,
} from './query.ts';
import { withDeclaredQueues } from './queues/declared-queue.ts';
import { ServerResources } from './resources/server-resources.ts';
import { isBrokerJmxMetric, type MetricMappingRule, sourceMetricNamesOfRule } from './rules.ts';
import { seriesToSamples } from './samples.ts';
import { queriesForMetric } from './selectors.ts';
import type { PrometheusSeries } from './series.ts';
import type { SeriesEntityLookups } from './series-entities.ts';
import { latestSeriesSnapshot } from './series-snapshot.ts';
import { createServiceReader, type ServiceReader } from './service-reader.ts';
import { buildPrometheusSnapshot, type PrometheusSnapshot } from './snapshot.ts';
import { coarseStepMsOf, type PrometheusResult, type PrometheusSource } from './source.ts';

export type { PrometheusResult, PrometheusSource } from './source.ts';

/**
 * How far back each poll reads: enough for two samples at a scrape interval of 1 min. Polls use a range selector
 * because it returns the real sample timestamps, which an instant query does not.
 */
export const prometheusPollLookbackMs = 150_000;

const runNow =
  (source: PrometheusSource, signal: AbortSignal): PrometheusQueryRunner =>
  async (query) =>
    lacksExporterOf(source, query.metric) ? { ok: true, found: [] } : runPromqlInstantQuery(source, query, signal);

/**
 * Queries the current inventory. Null if the server has not scraped anything yet, which differs from an empty
 * inventory.
 * @param kept what a reader keeps between polls
 */
export async function queryPrometheusInventory(
  source: PrometheusSource,
  signal: AbortSignal,
  kept?: { readonly podDetails: PodDetails | undefined; readonly exitDates: ExitDates },
): Promise<PrometheusResult<PrometheusSnapshot | null>> {
  const skipped = new Set<string>();
  const run: PrometheusQueryRunner = (query) => {
    if (lacksExporterOf(source, query.metric)) skipped.add(query.metric);
    return runNow(source, signal)(query);
  };
  // Refresh the metric catalog in parallel with the inventory queries, so that a hung server costs one timeout instead
  // of two.
  const before = metricCatalogOf(source);
  const query = () => queryInventorySeries(run, metricCatalogOf(source), kept?.podDetails);
  const [, first] = await Promise.all([refreshMetricCatalog(source, signal), query()]);
  const hasNewBeans = metricCatalogOf(source).some((name) => isBrokerJmxMetric(name) && !before.includes(name));
  const hasNewExporter = [...skipped].some((metric) => !lacksExporterOf(source, metric));
  const series = first.ok && (hasNewBeans || hasNewExporter) ? await query() : first;
  if (!series.ok) return series;
  if (series.found.length === 0) return { ok: true, found: null };
  const seriesSnapshot = latestSeriesSnapshot(series.found);
  const completeness = await checkKubeStateMetricsUp(run, seriesSnapshot);
  if (!completeness.ok) return completeness;
  const last = lastInventoryOf(source);
  if (last.snapshot !== undefined && areSameSeries(last.series, series.found))
    return { ok: true, found: { ...last.snapshot, scrapes: seriesSnapshot.get('up') ?? [] } };
  const dated = kept?.exitDates.addTo(seriesSnapshot) ?? seriesSnapshot;
  const snapshot = buildPrometheusSnapshot(addLastKnownSeriesOfDownTargets(dated));
  const part = withDeclaredQueues(snapshot.part, source.queues ?? [], source.series?.map(({ of }) => of) ?? []);
  if (source.past?.steps) Object.assign(last, { series: series.found, snapshot: { ...snapshot, part } });
  return { ok: true, found: { ...snapshot, part } };
}

/** Most steps of a replay repeat the inventory. Those that were read together share their labels, which is quick to see. */
const lastInventoryOf = memoizeWeak(
  (_: PrometheusSource): { series: readonly PrometheusSeries[]; snapshot?: PrometheusSnapshot } => ({ series: [] }),
);

const areSameSeries = (before: readonly PrometheusSeries[], now: readonly PrometheusSeries[]): boolean =>
  before.length === now.length &&
  before.every(
    ({ labels, points }, index) => labels === now[index]?.labels && points[0]?.value === now[index].points[0]?.value,
  );

/** Queries a rule's metrics in order, and stops at the first one that has no series. */
async function ruleSeries(
  source: PrometheusSource,
  rule: MetricMappingRule,
  run: PrometheusQueryRunner,
  expression: string,
): Promise<PrometheusResult<PrometheusSeries[]>> {
  const read = (name: string) => runPrometheusQueries(run, queriesForMetric(name, metricCatalogOf(source), expression));
  const fallbacks = rule.fallbacks ?? {};
  let found: PrometheusSeries[] = [];
  for (const name of sourceMetricNamesOfRule(rule).filter((one) => !Object.values(fallbacks).includes(one))) {
    let result = await read(name);
    if (result.ok && result.found.length === 0 && fallbacks[name]) result = await read(fallbacks[name]);
    if (!result.ok) return result;
    if (result.found.length === 0) break;
    found = found.concat(result.found);
  }
  return { ok: true, found };
}

/** At a coarse step, one value for each step is read, and not every scrape in between. */
function latestExpression(source: PrometheusSource, rule: MetricMappingRule): string {
  const stepMs = coarseStepMsOf(source);
  if (stepMs === undefined) return `$[${prometheusPollLookbackMs / 1_000}s]`;
  const stepS = stepMs / 1_000;
  return rule.seconds === undefined ? historyExpression(rule) : `(${historyExpression(rule)})[${2 * stepS}s:${stepS}s]`;
}

/** Queries the latest samples of one rule for all targets. */
export async function queryCurrentSamples(
  source: PrometheusSource,
  rule: MetricMappingRule,
  names: SeriesEntityLookups,
  signal: AbortSignal,
): Promise<PrometheusResult<MetricSample[]>> {
  const result = await ruleSeries(source, rule, runNow(source, signal), latestExpression(source, rule));
  if (!result.ok) return result;
  // Use the last two samples, since a rate needs both.
  const newest = result.found.map((one) => ({ ...one, points: one.points.slice(-2) }));
  return { ok: true, found: seriesToSamples(newest, names) };
}

const daysBack = 28;
const minuteResolutionMs = 3 * hourMs;
/**
 * The backfill period is split into more time ranges as the number of series grows: one range per this many series.
 * That keeps each response at about 3 MiB.
 */
const seriesPerPart = 200;

/** A time range and step for one backfill query. */
export interface BackfillRange {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
}

interface BackfillRequest {
  readonly range: BackfillRange;
  readonly signal: AbortSignal;
}

/**
 * Returns the time ranges to backfill, oldest first. They cover four weeks at 1 h resolution, then the last few hours
 * at 1 min resolution. The last range ends where the data of a regular poll begins.
 */
export function backfillRanges(nowMs: number, series: number): BackfillRange[] {
  const recently = Math.floor((nowMs - minuteResolutionMs) / hourMs) * hourMs;
  const parts = Math.min(daysBack, Math.ceil(series / seriesPerPart));
  const partMs = Math.ceil((24 * daysBack) / parts) * hourMs;
  return [
    ...Array.from({ length: parts }, (_, part) => {
      const fromMs = recently - (parts - part) * partMs;
      return { fromMs, toMs: fromMs + partMs - hourMs, stepMs: hourMs };
    }),
    { fromMs: recently, toMs: Math.floor((nowMs - prometheusPollLookbackMs) / minuteMs) * minuteMs, stepMs: minuteMs },
  ];
}

/**
 * The PromQL expression for reading a rule's history. It aggregates away unused labels, which shrinks the response and
 * merges duplicates from replicas.
 */
function historyExpression({ by, seconds }: MetricMappingRule): string {
  // Only the mean over a host's CPUs is needed.
  if (seconds === 'idle') return 'avg without (cpu, mode) ($)';
  const labels = 'id,name,namespace,pod,exported_namespace,exported_pod,job,instance,cpu,interface';
  return by === 'container' ? `max by (${labels}) ($)` : '$';
}

/**
 * Queries the past samples of one metric mapping rule. The end of the range is exclusive. Samples carry the query's
 * evaluation times, and counters are not converted to rates.
 */
export async function queryRangeSamples(
  source: PrometheusSource,
  rule: MetricMappingRule,
  names: SeriesEntityLookups,
  { range, signal }: { readonly range: SteppedTimeRange; readonly signal: AbortSignal },
): Promise<PrometheusResult<MetricSample[]>> {
  // CPU utilization needs the previous sample too.
  const queriedRange = rule.seconds === undefined ? range : { ...range, fromMs: range.fromMs - range.stepMs };
  const run: PrometheusQueryRunner = (query) => runPromqlRangeQuery(source, query, queriedRange, signal);
  const result = await ruleSeries(source, rule, run, historyExpression(rule));
  return result.ok ? { ok: true, found: seriesToSamples(result.found, names) } : result;
}

/** Source of inventory and samples: either a Prometheus server or directly scraped endpoints. */
export interface PrometheusMetricsReader {
  readInventory(signal: AbortSignal): Promise<PrometheusResult<PrometheusSnapshot | null>>;
  readCurrent(
    rule: MetricMappingRule,
    names: SeriesEntityLookups,
    signal: AbortSignal,
  ): Promise<PrometheusResult<MetricSample[]>>;
  /** How long to wait between polls, unless the configuration says. */
  pollIntervalMs?(): number;
  readonly services: ServiceReader;
  readonly resources: Pick<ServerResources, 'current'> & Partial<Pick<ServerResources, 'backfill' | 'notes'>>;
  /** Reads the series for the consumer analysis. */
  consumers?(
    snapshot: PrometheusSnapshot,
    withHistory: boolean,
    signal: AbortSignal,
  ): Promise<PrometheusResult<PrometheusSeries[]>>;
  /** Reads the SMART series. */
  disks(signal: AbortSignal): Promise<PrometheusResult<PrometheusSeries[]>>;
  /**
   * Returns the samples that are new since the last call. Defined only if the agent scrapes endpoints itself; it is
   * then much cheaper than calling `readCurrent` for each metric.
   */
  unreported?(snapshot: PrometheusSnapshot): MetricSample[];
  /** Failures that made the last successful `readInventory` incomplete. */
  partialFailures?(): readonly HttpFailure[];
  /** Null if the source has no history. */
  readonly queryHistory:
    | ((
        rule: MetricMappingRule,
        names: SeriesEntityLookups,
        call: BackfillRequest,
      ) => Promise<PrometheusResult<MetricSample[]>>)
    | null;
}

export function createPrometheusServerReader(source: PrometheusSource): PrometheusMetricsReader {
  // A replay reads many steps with one query, which must therefore stay the same.
  const podDetails = source.past?.steps ? undefined : new PodDetails();
  const kept = { podDetails, exitDates: new ExitDates() };
  return {
    readInventory: (signal) => queryPrometheusInventory(source, signal, kept),
    readCurrent: (rule, names, signal) => queryCurrentSamples(source, rule, names, signal),
    pollIntervalMs: () => pollPaceOf(source).intervalMs,
    services: createServiceReader(source),
    resources: new ServerResources(source),
    async consumers({ part }, withHistory, signal) {
      const listed = metricCatalogOf(source).filter(isConsumerMetric);
      const names = [...new Set([...listed, ...(part.queues?.length ? commonConsumerMetrics : [])])];
      const now = await runPrometheusQueries(runNow(source, signal), names.map(consumerMetricQuery));
      if (!now.ok || !withHistory) return now;
      // A server may refuse the longer range, which only tells dead groups from abandoned ones.
      const past = await runPrometheusQueries(runNow(source, signal), recentCommitQueries(names));
      return past.ok ? { ok: true, found: now.found.concat(past.found) } : now;
    },
    disks: (signal) => runPrometheusQueries(runNow(source, signal), diskSmartQueries),
    queryHistory: (rule, names, { range, signal }) =>
      queryRangeSamples(source, rule, names, { range: { ...range, toMs: range.toMs + range.stepMs }, signal }),
  };
}
