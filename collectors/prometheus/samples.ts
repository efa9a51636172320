import { flatMap } from '../../model/collections/flat-map.ts';
import { entityKey } from '../../model/entity.ts';
import type { MetricSample } from '../../model/observation.ts';
import { wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import { cpuPeriodMetric, cpuQuotaMetric, type MetricMappingRule, mappingRuleForMetric } from './rules.ts';
import type { PrometheusLabels, PrometheusSeries, SeriesPoint } from './series.ts';
import {
  containerEntityOf,
  hostEntityOf,
  queueEntityOf,
  type SeriesEntity,
  type SeriesEntityLookups,
  scrapeTargetEntityOf,
} from './series-entities.ts';

/** The sum of several series' values at one timestamp, and how many series were summed. */
interface Total {
  sum: number;
  count: number;
}

/**
 * Summed values by exporter metric name, then by timestamp. All come from the same scraper, such as one server of a
 * Prometheus HA pair.
 */
type ReplicaTotals = Map<string, Map<number, Total>>;

/** The source series for one metric of one entity. */
interface MetricGroup {
  readonly rule: MetricMappingRule;
  readonly subject: SeriesEntity;
  /** Null for metrics without volumes, and for a host's root disk. */
  readonly volume: string | null;
  readonly series: PrometheusSeries[];
}

/** Converts exporter series to the agent's metric samples. The samples of each series are in time order. */
export function seriesToSamples(series: readonly PrometheusSeries[], names: SeriesEntityLookups): MetricSample[] {
  const groups = new Map<string, MetricGroup>();
  for (const one of series) {
    const place = metricPlaceOf(one.labels, names);
    if (place === null) continue;
    const { key, rule, subject, volume } = place;
    const known = groups.get(key);
    if (known === undefined) groups.set(key, { rule, subject, volume, series: [one] });
    else known.series.push(one);
  }
  return flatMap(groups.values(), (group) => samplesOf(group, names));
}

/**
 * The totals of each scraper, kept apart so that the two servers of a Prometheus HA pair are not counted twice. They are
 * made for one group at a time, so that they are garbage before a collection would copy them.
 */
function totalsByReplica(series: readonly PrometheusSeries[]): ReplicaTotals[] {
  const byReplica = new Map<string, ReplicaTotals>();
  for (const { labels, points } of series) {
    const replicaKey = series.length === 1 ? '' : replicaKeyOf(labels);
    const totalsByName = byReplica.get(replicaKey) ?? new Map();
    byReplica.set(replicaKey, totalsByName);
    add(totalsByName, labels.__name__ ?? '', points);
  }
  return [...byReplica].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, totals]) => totals);
}

/** The entity and metric that a series counts towards; null if there is none. */
export function metricPlaceOf(
  labels: PrometheusLabels,
  names: SeriesEntityLookups,
): (Omit<MetricGroup, 'series'> & { readonly key: string }) | null {
  const rule = mappingRuleForMetric(labels.__name__);
  const subject = rule && subjectOf(rule, labels, names);
  if (!rule || !subject) return null;
  // Skip the series of a pod's individual containers: they are sampled at different times, so they cannot be summed.
  // Keep them for network errors, which one container reports for the whole pod.
  if (!subject.isWhole && rule.metric !== 'network.errors') return null;
  const mount = rule.volume === undefined ? '/' : (labels[rule.volume] ?? '/');
  return {
    key: `${entityKey(subject.entity)} ${rule.metric} ${mount}`,
    rule,
    subject,
    volume: mount === '/' ? null : mount,
  };
}

/** Series that differ only in these labels are parts of one total, such as the CPUs of a host, and are summed. */
const partLabels = new Set([
  ...['__name__', 'cpu', 'mode', 'interface', 'device', 'topic', 'partition'],
  ...['executor_id', 'application_id', 'application_name', 'clientId', 'clientid', 'client_id'],
]);

/**
 * Builds a key that tells duplicates of a series apart, such as those from the two servers of a Prometheus HA pair. It
 * uses every label outside `partLabels`, because the name of the HA label varies.
 */
export function replicaKeyOf(labels: PrometheusLabels): string {
  let replicaKey = '';
  for (const label of Object.keys(labels).sort())
    if (!partLabels.has(label)) replicaKey += `${label}=${labels[label]} `;
  return replicaKey;
}

function subjectOf(
  { by }: MetricMappingRule,
  labels: PrometheusLabels,
  names: SeriesEntityLookups,
): SeriesEntity | null {
  switch (by) {
    case 'container':
      return containerEntityOf(labels, names);
    case 'host':
      return hostEntityOf(labels, names);
    case 'process':
      // Ignore a node-exporter's own process metrics; it represents the host.
      return names.hosts.has(labels.instance ?? '') ? null : scrapeTargetEntityOf(labels, names);
    default:
      return queueEntityOf(labels[by]);
  }
}

function add(totalsByName: ReplicaTotals, name: string, points: readonly SeriesPoint[]): void {
  const totals = totalsByName.get(name) ?? new Map<number, Total>();
  totalsByName.set(name, totals);
  for (const { atMs, value } of points) {
    const total = totals.get(atMs);
    if (total === undefined) totals.set(atMs, { sum: value, count: 1 });
    else {
      total.sum += value;
      total.count += 1;
    }
  }
}

/**
 * Merges duplicates of one series from several Prometheus servers. The first copy is used, and the others only fill its
 * gaps.
 */
function merged(replicas: readonly (readonly SeriesPoint[])[]): readonly SeriesPoint[] {
  if (replicas.length === 1) return replicas[0]!;
  const minuteOf = ({ atMs }: SeriesPoint) => Math.floor(atMs / 60_000);
  let points: SeriesPoint[] = [];
  for (const replica of replicas) {
    const covered = new Set(points.map(minuteOf));
    points = points.concat(replica.filter((point) => [-1, 0, 1].every((near) => !covered.has(minuteOf(point) + near))));
  }
  return points.sort((a, b) => a.atMs - b.atMs);
}

function samplesOf(
  { rule, subject: { entity }, volume, series }: MetricGroup,
  { cpuLimits }: SeriesEntityLookups,
): MetricSample[] {
  const limit = rule.by === 'container' ? cpuLimits?.get(entity.id) : undefined;
  const replicas = totalsByReplica(series).map((totalsByName) =>
    rule.seconds === undefined ? sums(rule, totalsByName) : cpuUtilization(rule, totalsByName, limit),
  );
  const points = merged(replicas);
  const { unit, type } = wellKnownMetrics[rule.metric];
  return points.map(({ atMs: observedAtMs, value }) => ({
    kind: 'metric',
    source: 'prometheus',
    observedAtMs,
    entity,
    name: rule.metric,
    unit,
    type,
    ...(volume === null ? {} : { attributes: { volume } }),
    value,
  }));
}

/** Sums the rule's metrics at each timestamp at which all of them have a sample. */
function sums(
  { sum, fallbacks }: MetricMappingRule,
  totalsByName: ReplicaTotals,
): (SeriesPoint & { readonly count: number })[] {
  const parts = Object.entries(sum).map(([name, factor]) => ({
    factor,
    totals: totalsByName.get(name) ?? totalsByName.get(fallbacks?.[name] ?? name),
  }));
  const moments = [...(parts[0]?.totals ?? [])].sort(([a], [b]) => a - b);
  return flatMap(moments, ([atMs, { count }]) => {
    let value = 0;
    for (const { factor, totals } of parts) {
      const total = totals?.get(atMs);
      if (total === undefined) return [];
      value += factor * total.sum;
    }
    return [{ atMs, value, count }];
  });
}

/** CPU utilization between consecutive samples, relative to the host's cores or the container's limit. */
function cpuUtilization(
  rule: MetricMappingRule,
  totalsByName: ReplicaTotals,
  limitCores: number | undefined,
): SeriesPoint[] {
  const points = sums(rule, totalsByName);
  // Without a limit, utilization is relative to one core, as in the engine integrations.
  const cores = quotaCores(totalsByName) || limitCores || 1;
  return points.slice(1).map(({ atMs, value, count }, index) => {
    const before = points[index]!;
    // A smaller value means that the counter was reset.
    const seconds = value >= before.value ? value - before.value : value;
    const busy = seconds / ((atMs - before.atMs) / 1_000);
    return { atMs, value: rule.seconds === 'idle' ? Math.max(0, 1 - busy / count) : busy / cores };
  });
}

/** CPU quota in cores; 0 if there is none or the server drops the metric, as kube-prometheus-stack does. */
function quotaCores(totalsByName: ReplicaTotals): number {
  const quota = [...(totalsByName.get(cpuQuotaMetric)?.values() ?? [])].at(-1);
  const period = [...(totalsByName.get(cpuPeriodMetric)?.values() ?? [])].at(-1);
  const cores = quota === undefined || period === undefined ? 0 : quota.sum / (period.sum / period.count);
  return cores > 0 ? cores : 0;
}
