import { type MetricName, wellKnownMetrics } from '../../model/metrics.ts';
import type { MetricSample } from '../../model/observation.ts';
import type { MetricQuery } from './selectors.ts';
import type { PrometheusLabels, PrometheusSeries } from './series.ts';
import { scrapeTargetEntityOf } from './series-entities.ts';
import type { PrometheusSnapshot } from './snapshot.ts';

/**
 * Names of request duration histograms in Prometheus client libraries, Micrometer, gRPC, and the old and new
 * OpenTelemetry semantic conventions.
 */
const latencyHistogramPattern =
  '(?:.+_)?(?:http_(?:server_)?requests?(?:_duration)?|http_server_duration|grpc_server_handling|rpc_server(?:_call)?_duration)_(?:seconds|milliseconds)';
/** Maximum number of histogram metrics queried per server, to limit the load. */
export const latencyHistogramsMax = 6;

const latencySeriesPattern = new RegExp(`^${latencyHistogramPattern}(?:_bucket|_sum|_count)$`);

/** Whether a series belongs to a request duration histogram. */
export function isLatencySeries(name: string): boolean {
  return latencySeriesPattern.test(name);
}

const latencyNamePattern = new RegExp(`^${latencyHistogramPattern}(?:_count)?$`);

/**
 * Whether a name identifies a request duration histogram: the `_count` of a classic histogram, or a native histogram.
 */
export function isLatencyHistogramName(name: string): boolean {
  return latencyNamePattern.test(name);
}

const targetLabels = 'job, instance, namespace, pod';

/**
 * Builds the PromQL queries for one latency histogram. They return each process's request rate per bucket and its total
 * request time, over the last `overMs`.
 * @param found the histogram's metric name
 */
export function latencyQueries(found: string, overMs: number): MetricQuery[] {
  const rate = (metric: string, by: string) => ({ metric, expression: `sum by (${by}) (rate($[${overMs / 1_000}s]))` });
  if (!found.endsWith('_count')) return [rate(found, targetLabels)];
  const name = found.slice(0, -'_count'.length);
  return [rate(`${name}_bucket`, `${targetLabels}, le`), rate(`${name}_sum`, targetLabels)];
}

/** Rate of requests whose duration is between two bounds. */
interface Bucket {
  readonly fromMs: number;
  readonly toMs: number;
  readonly perSecond: number;
}

/** Request rates of one process, by latency bucket. */
interface RequestRates {
  readonly atMs: number;
  readonly buckets: readonly Bucket[];
  /** Total request time, in ms per second. */
  readonly busyMs: number;
}

/** With fewer requests than this, quantiles are too noisy. */
const requestsMin = 20;
const quantiles = [0.5, 0.95, 0.99] as const;

/**
 * Computes latency quantiles for each workload, and the mean latency of each instance.
 * @param seriesByName results of `latencyQueries`, by histogram name
 */
export function latencySamplesFromHistograms(
  seriesByName: ReadonlyMap<string, readonly PrometheusSeries[]>,
  { part, names }: PrometheusSnapshot,
  overMs: number,
): MetricSample[] {
  const byInstance = new Map<string, RequestRates[]>();
  for (const [name, series] of seriesByName) {
    const toMs = /_milliseconds(_count)?$/.test(name) ? 1 : 1_000;
    for (const rows of Map.groupBy(series, ({ labels }) => targetKeyOf(labels)).values()) {
      const id = scrapeTargetEntityOf(rows[0]!.labels, names)?.entity.id ?? '';
      byInstance.set(id, [...(byInstance.get(id) ?? []), requestRatesOf(rows, toMs)]);
    }
  }
  const measured = part.instances?.filter(({ id }) => byInstance.has(id));
  const workloads = new Map(measured?.map(({ id, workloadId }) => [id, workloadId]));
  for (const id of byInstance.keys()) if (!workloads.has(id)) byInstance.delete(id);
  const byWorkload = Map.groupBy(byInstance, ([id]) => workloads.get(id)!);
  const isEnough = (all: readonly RequestRates[]) => countOf(all) * (overMs / 1_000) >= requestsMin;
  return [
    ...[...byInstance].flatMap(([id, all]) => (isEnough(all) ? meanOf(id, all) : [])),
    ...[...byWorkload].flatMap(([id, instances]) => {
      const all = instances.flatMap(([, rates]) => rates);
      return isEnough(all) ? quantilesOf(id, all) : [];
    }),
  ];
}

const targetKeyOf = ({ job, instance, namespace, pod }: PrometheusLabels): string =>
  `${job} ${instance} ${namespace} ${pod}`;

const perSecondOf = (buckets: readonly Bucket[]): number => buckets.reduce((sum, one) => sum + one.perSecond, 0);
const countOf = (all: readonly RequestRates[]): number => perSecondOf(all.flatMap(({ buckets }) => buckets));

function requestRatesOf(rows: readonly PrometheusSeries[], toMs: number): RequestRates {
  const native = rows.find(({ histogram }) => histogram !== undefined)?.histogram;
  if (native !== undefined) {
    const buckets = native.buckets.map(({ from, to, count }) => {
      return { fromMs: Math.max(0, toMs * from), toMs: toMs * to, perSecond: count };
    });
    return { atMs: native.atMs, buckets, busyMs: toMs * native.sum };
  }
  const last = ({ points }: PrometheusSeries) => points.at(-1)?.value ?? 0;
  const bounds = rows.filter(({ labels }) => labels.le !== undefined);
  const sorted = bounds.map((one) => [toMs * Number(one.labels.le!.replace('+Inf', 'Infinity')), last(one)] as const);
  sorted.sort(([a], [b]) => a - b);
  // Classic histogram buckets are cumulative.
  const buckets = sorted.map(([upToMs, count], index) => {
    const [fromMs, below] = sorted[index - 1] ?? [0, 0];
    return { fromMs, toMs: upToMs, perSecond: Math.max(0, count - below) };
  });
  const sum = rows.find(({ labels }) => labels.le === undefined);
  return { atMs: rows[0]!.points.at(-1)?.atMs ?? 0, buckets, busyMs: sum === undefined ? 0 : toMs * last(sum) };
}

function meanOf(id: string, all: readonly RequestRates[]): MetricSample | [] {
  const busyMs = all.reduce((sum, one) => sum + one.busyMs, 0);
  return busyMs === 0 ? [] : sampleOf('work.duration', { kind: 'instance', id }, all[0]!.atMs, busyMs / countOf(all));
}

function quantilesOf(id: string, all: readonly RequestRates[]): MetricSample[] {
  const buckets = all.flatMap((one) => one.buckets).sort((a, b) => a.toMs - b.toMs || a.fromMs - b.fromMs);
  return quantiles.map((quantile) => {
    const sample = sampleOf('work.latency', { kind: 'workload', id }, all[0]!.atMs, quantileIn(buckets, quantile));
    return { ...sample, attributes: { quantile: String(quantile) } };
  });
}

/**
 * Interpolates linearly within the bucket, like `histogram_quantile`. For the `+Inf` bucket, returns its lower bound.
 */
function quantileIn(buckets: readonly Bucket[], quantile: number): number {
  let left = quantile * perSecondOf(buckets);
  for (const same of Map.groupBy(buckets, ({ fromMs, toMs }) => `${fromMs} ${toMs}`).values()) {
    const { fromMs, toMs } = same[0]!;
    const inside = perSecondOf(same);
    if (inside > 0 && left <= inside) return toMs === Infinity ? fromMs : fromMs + (toMs - fromMs) * (left / inside);
    left -= inside;
  }
  return buckets.findLast(({ toMs }) => toMs !== Infinity)?.toMs ?? 0;
}

function sampleOf(name: MetricName, entity: MetricSample['entity'], observedAtMs: number, value: number): MetricSample {
  const { unit, type } = wellKnownMetrics[name];
  return { kind: 'metric', source: 'prometheus', observedAtMs, entity, name, unit, type, value };
}
