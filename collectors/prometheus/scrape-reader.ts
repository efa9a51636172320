import { setTimeout } from 'node:timers/promises';
import type { IntegrationContext } from '../../agent/integration.ts';
import type { ApiCallBudget, Clock } from '../../agent/ports.ts';
import { t } from '../../model/messages/language.ts';
import type { HttpAccess, HttpFailure } from '../../net/fetch-text.ts';
import { isBrokerHealthGauge } from './broker-conditions.ts';
import { isConsumerMetric } from './consumers/exporters.ts';
import { diskSmartMetricNames } from './disks.ts';
import { hostCoresMetric, hostInventoryMetrics } from './hosts.ts';
import {
  containerInventoryMetrics,
  queueInventoryMetrics,
  replicationJobAndRecordedMetrics,
} from './inventory-queries.ts';
import { ScrapedLimits } from './limits/scraped-limits.ts';
import { kubeNumericMetrics, kubeStatusFlagMetrics } from './pods.ts';
import { ProfileSampler } from './profiles/sampler.ts';
import { isSliMetric, seriesReadsOf } from './profiles/series-reads.ts';
import { activeControllerMetricName } from './replicated.ts';
import { processStart } from './resources/run-ends.ts';
import { scrapedResources } from './resources/scraped-resources.ts';
import { resourceMetricsOf } from './resources/usage-rows.ts';
import { metricMappingRules, sourceMetricNamesOfRule } from './rules.ts';
import { scrapedProfileSeries } from './scrape/profile-series.ts';
import { requestScrape, type ScrapeAccess, type ScrapeFailure } from './scrape/request-scrape.ts';
import { type ScrapeMemoryBudget, ScrapeParser } from './scrape/scrape-parser.ts';
import { ScrapedMetrics } from './scrape/scraped-metrics.ts';
import type { ScrapedSeries } from './scrape/scraped-series.ts';
import { SeriesChangeDetector } from './scrape/series-change-detector.ts';
import type { PrometheusLabels, PrometheusSeries } from './series.ts';
import { type LabeledPoint, latestSeriesSnapshot } from './series-snapshot.ts';
import type { PrometheusMetricsReader } from './server-reader.ts';
import { isConventionalMetric } from './slis/conventions.ts';
import { scrapedCounters } from './slis/counter-source.ts';
import { MetricSlis } from './slis/metric-slis.ts';
import { buildPrometheusSnapshot, type PrometheusSnapshot } from './snapshot.ts';
import { confirmedProfilesOf, type PrometheusSource, profilesOf } from './source.ts';

/** Metrics endpoints that the agent scrapes directly, without a Prometheus server. */
export interface DirectScrapeSource
  extends Pick<PrometheusSource, 'profiles' | 'metricSlis' | 'findLimits' | 'metricSettings'> {
  /** Endpoint URLs, by job name. */
  readonly scrape: Readonly<Record<string, readonly string[]>>;
  readonly access: HttpAccess;
  readonly clock: Clock;
  readonly calls?: ApiCallBudget | undefined;
  /** Memory limit of the whole process. */
  readonly memoryBytes?: number | undefined;
  readonly isUnboundAddress?: IntegrationContext['isUnboundAddress'];
  readonly isStopped?: IntegrationContext['isStopped'];
}

const facts = new Set([
  ...hostInventoryMetrics,
  'node_cpu_seconds_total',
  ...containerInventoryMetrics,
  ...kubeNumericMetrics,
  ...kubeStatusFlagMetrics,
  ...replicationJobAndRecordedMetrics,
  ...queueInventoryMetrics,
  activeControllerMetricName,
]);
/** For these metrics, the inventory needs only to know which series exist. A change in value does not rebuild it. */
const presenceOnly = new Set(['node_cpu_seconds_total', ...queueInventoryMetrics]);
const states = new Set(kubeStatusFlagMetrics);
const measured = new Set([...metricMappingRules.flatMap(sourceMetricNamesOfRule), ...diskSmartMetricNames]);

/** Every scrape asks about every name again. */
const cachedNamesMax = 20_000;
const cachedNameCharsMax = 200;

export function wantedBy(source: Pick<DirectScrapeSource, 'profiles'>): (name: string) => boolean {
  const profiles = profilesOf(source);
  const readOf = seriesReadsOf(profiles);
  const ofResources = resourceMetricsOf(profiles).union(new Set([processStart]));
  const isWanted = (name: string) =>
    ofResources.has(name) ||
    /^kafka_/.test(name) ||
    isConsumerMetric(name) ||
    isConventionalMetric(name) ||
    isSliMetric(profiles, name) ||
    facts.has(name) ||
    measured.has(name) ||
    readOf(name) !== null;
  const known = new Map<string, boolean>();
  return (name) => {
    if (known.size >= cachedNamesMax) known.clear();
    const wanted = known.get(name) ?? isWanted(name);
    if (name.length <= cachedNameCharsMax) known.set(name, wanted);
    return wanted;
  };
}

/**
 * Maximum size of a scrape response. It can be this large because responses are parsed as a stream; the limit only
 * bounds parsing time.
 */
const responseBytesMax = 512 * 2 ** 20;
const budgetOf = (memoryBytes = 2 ** 30): ScrapeMemoryBudget => ({ leftBytes: memoryBytes / 4 });
const scrapeTimeoutMs = 10_000;
const scrapesAtOnce = 16;
const slotHoldMs = 1_000;
/** A target counts as down only after its scrapes have failed for this long. */
const downAfterMs = 120_000;

/** State of one scrape target, including the last two points of each series. */
interface ScrapeState {
  readonly url: string;
  readonly labels: PrometheusLabels;
  readonly reader: ScrapeParser;
  isReading: boolean;
  /** Failure of the last scrape; null if it succeeded. */
  failure: ScrapeFailure | null;
  /** Start of the last successful scrape; null until the first. */
  succeededAtMs: number | null;
  tookS: number;
}

/** Scrapes all targets as Prometheus would, but retains only the previous scrape. */
export function createDirectScrapeReader(source: DirectScrapeSource): PrometheusMetricsReader {
  const budget = budgetOf(source.memoryBytes);
  const isRecognized = wantedBy(source);
  const declared = new Set(source.metricSlis?.flatMap(({ metric, failures }) => [metric, failures]));
  const limits = source.findLimits ? new ScrapedLimits(confirmedProfilesOf(source), source.metricSettings) : undefined;
  const wanted = (name: string) => limits?.wants(name) || isRecognized(name) || declared.has(name);
  const targets = Object.entries(source.scrape).flatMap(([job, urls]) =>
    urls.map((url): ScrapeState => {
      const labels = { job, instance: new URL(url).host };
      const reader = new ScrapeParser({ wanted, targetLabels: labels, budget });
      return { url, labels, reader, isReading: false, failure: null, succeededAtMs: null, tookS: 0 };
    }),
  );
  const scraped = new ScrapedMetrics(targets.map(({ reader }) => reader));
  const snapshotAt = snapshotCache(targets, scraped);
  const profileSeriesAt = scrapedProfileSeries(targets);
  const sampler = new ProfileSampler(source);
  const slis = new MetricSlis(source);
  // The last values of an exporter that fails would look like consumers and resources that stand still.
  const answering = () => targets.flatMap(({ reader, failure }) => (failure === null ? reader : []));
  return {
    async readInventory(signal) {
      // If another call is already scraping a target, that target is skipped and its previous values are used.
      await scrapeAll(source, targets, signal);
      const problems = targets.flatMap(({ failure }) => failure ?? []);
      const unsent = problems.find(({ isUnsent }) => isUnsent);
      if (unsent !== undefined) return unsent;
      // If every target fails, report an error instead of marking them all down. The agent has probably lost its own
      // network connection.
      if (problems.length === targets.length && (targets.length > 1 || targets[0]?.succeededAtMs === null))
        return problems[0]!;
      return { ok: true, found: snapshotAt(source.clock.nowMs()) };
    },
    partialFailures: () => targets.flatMap(partialFailureOf),
    readCurrent: async (rule, names) => ({ ok: true, found: scraped.newest(rule, names) }),
    services: {
      current: (snapshot) => sampler.sample(profileSeriesAt(source.clock.nowMs()), snapshot),
      work(snapshot) {
        const series = profileSeriesAt(source.clock.nowMs());
        return slis.read(
          sampler.pollOf(series, snapshot),
          series.scrapes,
          scrapedCounters(targets.filter(({ failure }) => failure === null)),
        );
      },
    },
    resources: {
      current: async (snapshot, nowMs) => ({
        readings: scrapedResources(confirmedProfilesOf(source), answering(), snapshot, nowMs, limits),
        failures: [],
      }),
    },
    unreported: ({ rules, names }) => scraped.unreported(rules, names),
    consumers: async () => ({ ok: true, found: new ScrapedMetrics(answering()).named(isConsumerMetric).flat() }),
    disks: async () => ({ ok: true, found: scraped.named((name) => diskSmartMetricNames.includes(name)).flat() }),
    queryHistory: null,
  };
}

/**
 * Scrapes all targets, a few at a time, so that they do not all time out under load. The next scrape starts after at
 * most `slotHoldMs`, so a dead target does not hold up the rest.
 */
async function scrapeAll(
  source: DirectScrapeSource,
  targets: readonly ScrapeState[],
  signal: AbortSignal,
): Promise<void> {
  const waiting = targets.values();
  const started: Promise<void>[] = [];
  const work = async () => {
    for (const target of waiting) {
      if (target.isReading || (signal.aborted && started.length > 0)) continue;
      const done = scrape(source, target, AbortSignal.any([signal, AbortSignal.timeout(scrapeTimeoutMs)]));
      started.push(done);
      await Promise.race([done, setTimeout(slotHoldMs, null, { ref: false })]);
    }
  };
  await Promise.all(Array.from({ length: scrapesAtOnce }, work));
  await Promise.all(started);
}

async function scrape(source: DirectScrapeSource, target: ScrapeState, signal: AbortSignal): Promise<void> {
  const { calls, clock, isUnboundAddress } = source;
  const url = new URL(target.url);
  if (isUnboundAddress?.(target.labels.job ?? '', url)) {
    target.failure = {
      ok: false,
      why: t`${url.host} is not scraped, because its container does not hold that port`,
      fix: t`start the container, or correct its address in \`scrape\``,
    };
    return;
  }
  if (calls?.take(1) === false) {
    target.failure = {
      ok: false,
      why: t`the agent's own call rate limit is reached`,
      fix: t`raise \`callsPerMinute\``,
    };
    return;
  }
  const beganAtMs = clock.nowMs();
  target.isReading = true;
  const failure = await readInto(target.reader, source, target.url, { signal, nowMs: beganAtMs });
  target.isReading = false;
  target.tookS = (clock.nowMs() - beganAtMs) / 1_000;
  target.failure =
    failure === null || failure.isUnsent ? failure : { ...failure, why: `${target.labels.instance}: ${failure.why}` };
  if (failure === null) target.succeededAtMs = beganAtMs;
}

async function readInto(
  reader: ScrapeParser,
  source: ScrapeAccess,
  url: string,
  { signal, nowMs }: { readonly signal: AbortSignal; readonly nowMs: number },
): Promise<ScrapeFailure | null> {
  reader.begin();
  const response = await requestScrape(source, url, {
    signal,
    bytesMax: responseBytesMax,
    onChunk: (chunk) => reader.write(chunk),
  });
  if (response.ok) {
    reader.commit(nowMs, response.mediaType.startsWith('application/openmetrics-text') ? 1_000 : 1);
    return null;
  }
  reader.abandon();
  return response;
}

/** Counts the recognised series of one endpoint. */
export async function countScrapedSeries(
  source: ScrapeAccess & Pick<DirectScrapeSource, 'profiles'>,
  url: string,
  signal: AbortSignal,
): Promise<{ readonly ok: true; readonly found: number } | ScrapeFailure> {
  const reader = new ScrapeParser({ wanted: wantedBy(source), targetLabels: {}, budget: budgetOf() });
  const failure = await readInto(reader, source, url, { signal, nowMs: 0 });
  return failure ?? { ok: true, found: [...reader.byName.values()].flat().length + reader.overBudget };
}

function partialFailureOf({ labels: { instance }, reader: { overBudget }, failure }: ScrapeState): HttpFailure | [] {
  if (failure?.isTooLong) return failure;
  if (overBudget === 0) return [];
  const why = t`${instance}: ${overBudget} series are left out, because scraped series may take a quarter of \`ownLimits.memory\``;
  return { ok: false, why, fix: t`raise \`ownLimits.memory\`, or scrape fewer endpoints` };
}

/** Reuses the inventory snapshot while its series are unchanged, so that the agent need not recompute derived data. */
function snapshotCache(
  targets: readonly ScrapeState[],
  scraped: ScrapedMetrics,
): (nowMs: number) => PrometheusSnapshot {
  const changes = new SeriesChangeDetector((name) => presenceOnly.has(name));
  let last: PrometheusSnapshot | null = null;
  return (nowMs) => {
    const lists = scraped.named((name) => facts.has(name) || isBrokerHealthGauge(name));
    const known = lists.map((list) => (states.has(list[0]!.name) ? list.filter((one) => one.value() === 1) : list));
    const areUp = targets.every(({ succeededAtMs }) => succeededAtMs !== null && nowMs - succeededAtMs < downAfterMs);
    const snapshot = changes.hasChanged(known) || !areUp || last === null ? buildSnapshot(targets, known, nowMs) : last;
    last = areUp ? snapshot : null;
    return snapshot;
  };
}

/** Synthesizes the series that a Prometheus server would add, such as `up`, and builds the snapshot. */
function buildSnapshot(
  targets: readonly ScrapeState[],
  known: readonly (readonly ScrapedSeries[])[],
  nowMs: number,
): PrometheusSnapshot {
  const syntheticSeries = (name: string, labels: PrometheusLabels, value: number): PrometheusSeries => {
    return { labels: { ...labels, __name__: name }, points: [{ atMs: nowMs, value }] };
  };
  const ups = targets.flatMap(({ labels, succeededAtMs, tookS }) => {
    if (succeededAtMs === null) return [];
    const isUp = nowMs - succeededAtMs < downAfterMs;
    return [syntheticSeries('up', labels, isUp ? 1 : 0), syntheticSeries('scrape_duration_seconds', labels, tookS)];
  });
  const cpus = known.filter(([first]) => first?.name === 'node_cpu_seconds_total').flat();
  const cores = [...Map.groupBy(cpus, ({ labels }) => labels.instance)].map(([, own]) => {
    const { job = '', instance = '' } = own[0]!.labels;
    return syntheticSeries(hostCoresMetric, { job, instance }, own.length);
  });
  const byName = new Map(latestSeriesSnapshot(ups));
  const append = (name: string, ...lists: (readonly LabeledPoint[])[]) =>
    byName.set(name, (byName.get(name) ?? []).concat(...lists));
  for (const [name, lists] of Map.groupBy(known, ([first]) => first?.name))
    if (name !== undefined) append(name, ...lists.map((list) => list.map(newestPointOf)));
  for (const [name, points] of latestSeriesSnapshot(cores)) append(name, points);
  return buildPrometheusSnapshot(byName);
}

function newestPointOf(series: ScrapedSeries): LabeledPoint {
  return { labels: series.labels, atMs: series.atMs(), value: series.value() };
}
