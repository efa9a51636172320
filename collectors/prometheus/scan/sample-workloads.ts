import { z } from 'zod';
import type { ClusterScanContext } from '../../../agent/integration.ts';
import type { SampledMetric, WorkloadSamples } from '../../../model/telemetry/workload-sample.ts';
import { minuteMs } from '../../../model/time.ts';
import { formatHttpFailure } from '../../../net/fetch-text.ts';
import { type AlertRule, readAlertRules } from '../alert-rules.ts';
import { isPlainMetricName } from '../catalog.ts';
import { parsePrometheusExposition } from '../exposition.ts';
import { QueriedProfileSeries } from '../profiles/queried-series.ts';
import { ProfileSampler } from '../profiles/sampler.ts';
import { evaluatePromql, rateLimitedPrometheusRequest } from '../query.ts';
import { labelSelectorToPromqlMatchers } from '../rules.ts';
import { requestScrape } from '../scrape/request-scrape.ts';
import type { DirectScrapeSource } from '../scrape-reader.ts';
import type { PrometheusLabels, PrometheusSeries } from '../series.ts';
import { queryPrometheusInventory } from '../server-reader.ts';
import type { PrometheusSource } from '../source.ts';
import { equalsMatcher } from './survey-reader.ts';

const targetsMax = 5;
const bytesMax = 16 * 2 ** 20;
const seriesMax = 50_000;
const history = { spanMs: 5 * minuteMs, stepMs: 20_000 };
const scrapeGapMs = 5_000;
const scrapeTimeoutMs = 10_000;

const metadataSchema = z.record(z.string(), z.array(z.object({ type: z.string(), help: z.string() }).partial()));
type Metadata = Map<string, z.output<typeof metadataSchema>[string][number] | undefined>;
type Context = Pick<ClusterScanContext, 'clock' | 'timer' | 'signal' | 'isStopped'>;

interface Target {
  readonly workload: string;
  readonly labels: PrometheusLabels;
  readonly series: readonly PrometheusSeries[];
  readonly why?: string;
}

/** @throws if the server cannot be read */
export async function sampleServer(
  source: PrometheusSource,
  { clock, signal }: Context,
  isWanted: (workload: string) => boolean,
): Promise<WorkloadSamples> {
  const inventory = await queryPrometheusInventory(source, signal);
  if (!inventory.ok) throw new Error(formatHttpFailure(inventory));
  if (inventory.found === null) return { samples: [], failures: [] };
  const { scrapes } = inventory.found;
  const series = new QueriedProfileSeries(source).poll(scrapes, signal, []);
  const { ownerOf } = new ProfileSampler({ profiles: [] }).pollOf(series, inventory.found);
  const endS = Math.floor(clock.nowMs() / 1_000);
  const range = { start: `${endS - history.spanMs / 1_000}`, end: `${endS}`, step: `${history.stepMs / 1_000}` };
  const targets: Target[] = [];
  for (const [workload, own] of Map.groupBy(scrapes, ({ labels }) => ownerOf(labels)?.workloadId)) {
    if (workload === undefined || !isWanted(workload)) continue;
    for (const { labels } of own.toSorted((a, b) => b.value - a.value).slice(0, targetsMax)) {
      const matchers = ['job', 'instance'].map((label) => equalsMatcher(label, labels[label]));
      const query = `{${[...matchers, 'le=""', ...labelSelectorToPromqlMatchers(source.only)]}}`;
      const result = await evaluatePromql(source, query, signal, range);
      targets.push({ workload, labels, ...(result.ok ? { series: result.found } : { series: [], why: result.why }) });
    }
  }
  // Many compatible servers have neither metadata nor rules, and names then have to do.
  const described = await rateLimitedPrometheusRequest(source, { path: 'metadata', signal, bytesMax });
  const entries = Object.entries(metadataSchema.safeParse(described.ok && described.data).data ?? {});
  const rules = await readAlertRules(source, signal);
  return samplesOf(targets, new Map(entries.map(([name, [first]]) => [name, first])), rules.ok ? rules.found : []);
}

/** Scrapes twice, since a rate needs two samples. */
export async function sampleEndpoints(
  { scrape, access }: Pick<DirectScrapeSource, 'scrape' | 'access'>,
  { clock, timer, isStopped }: Context,
  isWanted: (workload: string) => boolean,
): Promise<WorkloadSamples> {
  const metadata: Metadata = new Map();
  const read = async (workload: string, url: string): Promise<Target> => {
    const target = { workload, labels: { job: workload, instance: new URL(url).host }, series: [] };
    const series = new Map<string, PrometheusSeries>();
    for (const waitMs of [0, scrapeGapMs]) {
      await new Promise<void>((resolve) => timer.setAt(clock.nowMs() + waitMs, resolve));
      const response = await requestScrape({ access, isStopped }, url, {
        signal: AbortSignal.timeout(scrapeTimeoutMs),
        bytesMax,
      });
      if (!response.ok) return { ...target, why: response.why };
      for (const [, key = '', name = '', text] of response.text.matchAll(/^# (HELP|TYPE) (\S+) (.*)$/gm))
        metadata.set(name, { ...metadata.get(name), [key.toLowerCase()]: text });
      const atMs = clock.nowMs();
      const options = { isOpenMetrics: false, wanted: (name: string) => !name.endsWith('_bucket'), most: seriesMax };
      for (const { key, labels, value } of parsePrometheusExposition(response.text, options))
        series.set(key, { labels, points: [...(series.get(key)?.points ?? []), { atMs, value }] });
    }
    return { ...target, series: [...series.values()] };
  };
  const reads = Object.entries(scrape).flatMap(([job, urls]) =>
    isWanted(job) ? urls.slice(0, targetsMax).map((url) => read(job, url)) : [],
  );
  return samplesOf(await Promise.all(reads), metadata, []);
}

function samplesOf(targets: readonly Target[], metadata: Metadata, rules: readonly AlertRule[]): WorkloadSamples {
  const samples = [...Map.groupBy(targets, ({ workload }) => workload)].map(([workload, own]) => {
    const metrics = metricsOf(own, metadata);
    const names = new Set(metrics.map(({ name }) => name));
    const reading = rules.filter(({ query }) => query.match(/[\w:]+/g)?.some((word) => names.has(word)));
    return { workload, metrics, alerts: reading.map(({ name, query }) => `${name}: ${query}`) };
  });
  return { samples, failures: targets.flatMap(({ workload, why }) => (why === undefined ? [] : { workload, why })) };
}

function metricsOf(targets: readonly Target[], metadata: Metadata): SampledMetric[] {
  const all = targets.flatMap(({ labels: ofTarget, series }) =>
    series.map(({ labels: { __name__: name = '', ...labels }, points }) => ({
      name,
      target: `${ofTarget.job} ${ofTarget.instance}`,
      labels: Object.fromEntries(Object.entries(labels).filter(([label]) => !Object.hasOwn(ofTarget, label))),
      points: points.filter(({ value }) => Number.isFinite(value)),
    })),
  );
  const usable = all.filter(
    ({ name, labels, points }) =>
      isPlainMetricName(name) && !/^(up$|ALERTS)|_created$/.test(name) && !labels.quantile && points.length > 0,
  );
  return [...Map.groupBy(usable, ({ name }) => name)].map(([name, series]) => {
    const family = name.replace(/_(total|count|sum)$/, '');
    const { type = '', help = '' } = metadata.get(name) ?? metadata.get(family) ?? {};
    const byName = family === name ? 'untyped' : 'counter';
    return { name, help, series, type: type === 'counter' || type === 'gauge' ? type : byName };
  });
}
