import { entityKey } from '../../model/entity.ts';
import { wellKnownMetrics } from '../../model/metrics.ts';
import type { MetricSample } from '../../model/observation.ts';
import { cpuPeriod, cpuQuota, type Rule, ruleOf } from './rules.ts';
import type { Labels, Point, Series } from './series.ts';
import { containerOf, hostOf, type Names, queueOf, servedBy, type Thing } from './things.ts';

/** Series of one name at one moment, added up. */
interface Total {
  sum: number;
  count: number;
}

/** What one target says of a metric: by name of the series, then by time. */
type Telling = Map<string, Map<number, Total>>;

/** One metric of one thing. */
interface Told {
  readonly rule: Rule;
  readonly thing: Thing;
  /** null for what has no volumes, and for a host's own disk. */
  readonly volume: string | null;
  /** By who tells it. */
  readonly tellings: Map<string, Telling>;
}

/** Maps series of the exporters to our metrics. Samples of one metric of one thing come in order of time. */
export function toSamples(series: readonly Series[], names: Names): MetricSample[] {
  return [...collect(series, names).values()].flatMap((told) => samplesOf(told, names));
}

export function collect(series: readonly Series[], names: Names): Map<string, Told> {
  const all = new Map<string, Told>();
  for (const { labels, points } of series) {
    const rule = ruleOf(labels.__name__);
    if (rule === undefined) continue;
    const thing = thingOf(rule, labels, names);
    if (thing === null) continue;
    // One container of a pod holds its network and tells of it. Else the parts of a pod, each measured at a moment of its
    // own, do not add up: the pod is told as a whole.
    if (!thing.isWhole && rule.metric !== 'network.errors') continue;
    const mount = rule.volume === undefined ? '/' : (labels[rule.volume] ?? '/');
    const key = `${entityKey(thing.entity)} ${rule.metric} ${mount}`;
    const one = all.get(key) ?? { rule, thing, volume: mount === '/' ? null : mount, tellings: new Map() };
    all.set(key, one);
    const teller = tellerOf(labels);
    const telling = one.tellings.get(teller) ?? new Map();
    one.tellings.set(teller, telling);
    add(telling, labels.__name__!, points);
  }
  return all;
}

/** Labels by which exporters divide a metric into parts that add up. */
const partLabels = new Set([
  ...['__name__', 'cpu', 'mode', 'interface', 'device', 'topic', 'partition'],
  ...['executor_id', 'application_id', 'application_name', 'clientId', 'clientid', 'client_id'],
]);

/** Any other label that differs marks a second copy of the same measurement, whatever an HA pair calls its replica label. */
function tellerOf(labels: Labels): string {
  let teller = '';
  for (const label of Object.keys(labels).sort()) if (!partLabels.has(label)) teller += `${label}=${labels[label]} `;
  return teller;
}

function thingOf({ by }: Rule, labels: Labels, names: Names): Thing | null {
  switch (by) {
    case 'container':
      return containerOf(labels, names);
    case 'host':
      return hostOf(labels, names);
    case 'process':
      // Of a host its exporter tells, and not of itself.
      return names.hosts.has(labels.instance ?? '') ? null : servedBy(labels, names);
    default:
      return queueOf(labels[by]);
  }
}

function add(telling: Telling, name: string, points: readonly Point[]): void {
  const totals = telling.get(name) ?? new Map<number, Total>();
  telling.set(name, totals);
  for (const { atMs, value } of points) {
    const total = totals.get(atMs);
    if (total === undefined) totals.set(atMs, { sum: value, count: 1 });
    else {
      total.sum += value;
      total.count += 1;
    }
  }
}

/** Copies are never added up: the first is believed, and the others fill its gaps. */
function merged(copies: readonly (readonly Point[])[]): readonly Point[] {
  if (copies.length === 1) return copies[0]!;
  const minuteOf = ({ atMs }: Point) => Math.floor(atMs / 60_000);
  let points: Point[] = [];
  for (const copy of copies) {
    const covered = new Set(points.map(minuteOf));
    points = points.concat(copy.filter((point) => [-1, 0, 1].every((near) => !covered.has(minuteOf(point) + near))));
  }
  return points.sort((a, b) => a.atMs - b.atMs);
}

function samplesOf({ rule, thing: { entity }, volume, tellings }: Told, { cpuLimits }: Names): MetricSample[] {
  const limit = rule.by === 'container' ? cpuLimits?.get(entity.id) : undefined;
  const copies = [...tellings.keys()].sort().map((teller) => {
    const telling = tellings.get(teller)!;
    return rule.seconds === undefined ? sums(rule, telling) : sharesInUse(rule, telling, limit);
  });
  const points = merged(copies);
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

/** Moments at which every part of the sum was measured. */
function sums({ sum, fallbacks }: Rule, telling: Telling): (Point & { readonly count: number })[] {
  const parts = Object.entries(sum).map(([name, factor]) => ({
    factor,
    totals: telling.get(name) ?? telling.get(fallbacks?.[name] ?? name),
  }));
  const moments = [...(parts[0]?.totals ?? [])].sort(([a], [b]) => a - b);
  return moments.flatMap(([atMs, { count }]) => {
    let value = 0;
    for (const { factor, totals } of parts) {
      const total = totals?.get(atMs);
      if (total === undefined) return [];
      value += factor * total.sum;
    }
    return [{ atMs, value, count }];
  });
}

/** Share of the processor time between each two moments: of a host's own, or of what a container may use. */
function sharesInUse(rule: Rule, telling: Telling, limitCores: number | undefined): Point[] {
  const points = sums(rule, telling);
  // One core where there is no limit, as engines tell it too.
  const cores = quotaCores(telling) || limitCores || 1;
  return points.slice(1).map(({ atMs, value, count }, index) => {
    const before = points[index]!;
    // A smaller value is a counter that began anew.
    const seconds = value >= before.value ? value - before.value : value;
    const busy = seconds / ((atMs - before.atMs) / 1_000);
    return { atMs, value: rule.seconds === 'idle' ? Math.max(0, 1 - busy / count) : busy / cores };
  });
}

/** 0 where there is no quota, or the server drops it, as kube-prometheus-stack does. */
function quotaCores(telling: Telling): number {
  const quota = [...(telling.get(cpuQuota)?.values() ?? [])].at(-1);
  const period = [...(telling.get(cpuPeriod)?.values() ?? [])].at(-1);
  const cores = quota === undefined || period === undefined ? 0 : quota.sum / (period.sum / period.count);
  return cores > 0 ? cores : 0;
}
