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
  return [...collect(series, names).values()].flatMap(samplesOf);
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
    const teller = `${labels.id} ${labels.job} ${labels.instance}`;
    const telling = one.tellings.get(teller) ?? new Map();
    one.tellings.set(teller, telling);
    add(telling, labels.__name__!, points);
  }
  return all;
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

/** Two targets may tell of the same thing: one of them is believed. */
function samplesOf({ rule, thing: { entity }, volume, tellings }: Told): MetricSample[] {
  const [first] = [...tellings.keys()].sort();
  const telling = tellings.get(first!)!;
  const points = rule.seconds === undefined ? sums(rule, telling) : sharesInUse(rule, telling);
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
function sums({ sum }: Rule, telling: Telling): (Point & { readonly count: number })[] {
  const parts = Object.entries(sum).map(([name, factor]) => ({ factor, totals: telling.get(name) }));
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
function sharesInUse(rule: Rule, telling: Telling): Point[] {
  const points = sums(rule, telling);
  const cores = coresAllowed(telling);
  return points.slice(1).map(({ atMs, value, count }, index) => {
    const before = points[index]!;
    // A smaller value is a counter that began anew.
    const seconds = value >= before.value ? value - before.value : value;
    const busy = seconds / ((atMs - before.atMs) / 1_000);
    return { atMs, value: rule.seconds === 'idle' ? Math.max(0, 1 - busy / count) : busy / cores };
  });
}

/** One core where there is no limit, as engines tell it too. */
function coresAllowed(telling: Telling): number {
  const quota = [...(telling.get(cpuQuota)?.values() ?? [])].at(-1);
  const period = [...(telling.get(cpuPeriod)?.values() ?? [])].at(-1);
  const cores = quota === undefined || period === undefined ? 0 : quota.sum / (period.sum / period.count);
  return cores > 0 ? cores : 1;
}
