import { type MetricName, wellKnownMetrics } from '../../model/metrics.ts';
import type { MetricSample } from '../../model/observation.ts';
import type { Picture } from './picture.ts';
import type { Query } from './selectors.ts';
import type { Labels, Series } from './series.ts';
import { servedBy } from './things.ts';

/**
 * Histograms of the time in which a process answered requests, as client libraries call them: those of Prometheus, of
 * Micrometer, of gRPC, and of the semantic conventions of OpenTelemetry, old and new.
 */
const timings =
  '(?:.+_)?(?:http_(?:server_)?requests?(?:_duration)?|http_server_duration|grpc_server_handling|rpc_server(?:_call)?_duration)_(?:seconds|milliseconds)';
/** Kinds of histogram that one server is asked for; more than a few would be a load. */
export const timingsMax = 6;

const timing = new RegExp(`^${timings}(?:_bucket|_sum|_count)$`);

/** Whether a series is part of one. */
export function isTiming(name: string): boolean {
  return timing.test(name);
}

const timingName = new RegExp(`^${timings}(?:_count)?$`);

/** Whether a name is what each has once: the count of a classic histogram, or a native one itself. */
export function isTimingName(name: string): boolean {
  return timingName.test(name);
}

const ofWhom = 'job, instance, namespace, pod';

/**
 * What each process answered a second over the last `overMs`, by how long it took, and the time that all of it took.
 * @param found a name that passes `isTimingName`
 */
export function timingQueries(found: string, overMs: number): Query[] {
  const rate = (metric: string, by: string) => ({ metric, expression: `sum by (${by}) (rate($[${overMs / 1_000}s]))` });
  if (!found.endsWith('_count')) return [rate(found, ofWhom)];
  const name = found.slice(0, -'_count'.length);
  return [rate(`${name}_bucket`, `${ofWhom}, le`), rate(`${name}_sum`, ofWhom)];
}

/** Requests a second that took between two times, ms. */
interface Bucket {
  readonly fromMs: number;
  readonly toMs: number;
  readonly perSecond: number;
}

/** What one process answered. */
interface Answered {
  readonly atMs: number;
  readonly buckets: readonly Bucket[];
  /** Together, ms of each second. */
  readonly busyMs: number;
}

/** With fewer requests than this a quantile is the luck of one of them. */
const requestsMin = 20;
const quantiles = [0.5, 0.95, 0.99] as const;

/**
 * How long requests took: quantiles of each workload, and the mean of each of its processes.
 * @param told answers to `timingQueries`, by the name that was asked for
 */
export function latenciesOf(
  told: ReadonlyMap<string, readonly Series[]>,
  { part, names }: Picture,
  overMs: number,
): MetricSample[] {
  const workloads = new Map(part.instances?.map(({ id, workloadId }) => [id, workloadId]));
  const byInstance = new Map<string, Answered[]>();
  for (const [name, series] of told) {
    const toMs = /_milliseconds(_count)?$/.test(name) ? 1 : 1_000;
    for (const rows of Map.groupBy(series, ({ labels }) => whoseKey(labels)).values()) {
      const id = servedBy(rows[0]!.labels, names)?.entity.id ?? '';
      if (workloads.has(id)) byInstance.set(id, [...(byInstance.get(id) ?? []), answeredIn(rows, toMs)]);
    }
  }
  const byWorkload = Map.groupBy(byInstance, ([id]) => workloads.get(id)!);
  const isEnough = (all: readonly Answered[]) => countOf(all) * (overMs / 1_000) >= requestsMin;
  return [
    ...[...byInstance].flatMap(([id, all]) => (isEnough(all) ? meanOf(id, all) : [])),
    ...[...byWorkload].flatMap(([id, members]) => {
      const all = members.flatMap(([, answered]) => answered);
      return isEnough(all) ? quantilesOf(id, all) : [];
    }),
  ];
}

const whoseKey = ({ job, instance, namespace, pod }: Labels): string => `${job} ${instance} ${namespace} ${pod}`;

const perSecondOf = (buckets: readonly Bucket[]): number => buckets.reduce((sum, one) => sum + one.perSecond, 0);
const countOf = (all: readonly Answered[]): number => perSecondOf(all.flatMap(({ buckets }) => buckets));

function answeredIn(rows: readonly Series[], toMs: number): Answered {
  const native = rows.find(({ histogram }) => histogram !== undefined)?.histogram;
  if (native !== undefined) {
    const buckets = native.buckets.map(({ from, to, count }) => {
      return { fromMs: Math.max(0, toMs * from), toMs: toMs * to, perSecond: count };
    });
    return { atMs: native.atMs, buckets, busyMs: toMs * native.sum };
  }
  const last = ({ points }: Series) => points.at(-1)?.value ?? 0;
  const bounds = rows.filter(({ labels }) => labels.le !== undefined);
  const sorted = bounds.map((one) => [toMs * Number(one.labels.le!.replace('+Inf', 'Infinity')), last(one)] as const);
  sorted.sort(([a], [b]) => a - b);
  // Each counts those below it too.
  const buckets = sorted.map(([upToMs, count], index) => {
    const [fromMs, below] = sorted[index - 1] ?? [0, 0];
    return { fromMs, toMs: upToMs, perSecond: Math.max(0, count - below) };
  });
  const sum = rows.find(({ labels }) => labels.le === undefined);
  return { atMs: rows[0]!.points.at(-1)?.atMs ?? 0, buckets, busyMs: sum === undefined ? 0 : toMs * last(sum) };
}

function meanOf(id: string, all: readonly Answered[]): MetricSample | [] {
  const busyMs = all.reduce((sum, one) => sum + one.busyMs, 0);
  return busyMs === 0 ? [] : sampleOf('work.duration', { kind: 'instance', id }, all[0]!.atMs, busyMs / countOf(all));
}

function quantilesOf(id: string, all: readonly Answered[]): MetricSample[] {
  const buckets = all.flatMap((one) => one.buckets).sort((a, b) => a.toMs - b.toMs || a.fromMs - b.fromMs);
  return quantiles.map((quantile) => {
    const sample = sampleOf('work.latency', { kind: 'workload', id }, all[0]!.atMs, quantileIn(buckets, quantile));
    return { ...sample, attributes: { quantile: String(quantile) } };
  });
}

/** Straight between the bounds of the bucket in which it lies, as the server itself would; of an endless one its lower bound. */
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
