import type { SeriesDeviation } from '../../model/investigation/inspection.ts';
import { mean, median, sum } from '../../model/statistics.ts';
import { secondMs } from '../../model/time.ts';
import { labelSelectorToPromqlMatchers } from './rules.ts';
import type { PrometheusLabels, PrometheusSeries, SeriesPoint } from './series.ts';

const baselineLevelsMin = 3;
const scoreMin = 3;
/** A gauge that has only risen, and at least this often, is taken for a counter. */
const counterRisesMin = 5;
/** A counter's rate is taken over at least this time. */
const rateWindowMs = 25_000;
/** Added to the spread as a share of the level, so that a constant series does not score infinitely. */
const spreadFloorRatio = 0.05;
/** Added to the spread of a gauge that counts things, so that a step from 0 to 1 scores less than one to 100. */
const countNoise = 0.15;
/** How many series are returned, and how many of them may share a metric or have the same two values. */
const limits = { all: 12, alike: 2 };
const counterSuffix = /_(total|count|sum)$/;
/** Four or more digits, which is more than a status code has. */
const idValue = /(\d\D*){4}/;
/** These say only which target it is. */
const targetLabels = new Set(['__name__', 'job', 'instance', 'namespace', 'pod']);

/** One series of all replicas together. */
interface Comparison extends Omit<SeriesDeviation, 'score'> {
  readonly metric: string;
  readonly spread: number;
  /** Its value has been seen before the fault too. */
  readonly isFamiliar: boolean;
  /** A gauge that has risen with each of its last samples, as a backlog does. */
  readonly isRising?: boolean;
}

interface Timing {
  readonly beforeToMs: number;
  /** The number of samples that a series has if it existed for the whole baseline. */
  readonly baselineCount: number;
  /** A series whose last sample is older has ended. */
  readonly freshFromMs: number;
}

/**
 * The series of one workload whose latest values have left their baseline, the most abnormal first. Replicas are added
 * up. There are none if the workload was not scraped before the fault, or is not scraped now.
 * @param beforeToMs the end of the baseline
 */
export function seriesDeviations(
  all: readonly PrometheusSeries[],
  beforeToMs: number,
  toMs: number,
): SeriesDeviation[] {
  const timing = timingOf(all, beforeToMs, toMs);
  if (timing === null) return [];
  const compared = new Map<string, Comparison>();
  const passing = passingLabelsOf(all, timing);
  for (const [series, replicas] of Map.groupBy(all, ({ labels }) => seriesText(labels, passing))) {
    const comparison = compare(series, replicas, timing);
    if (comparison !== null) compared.set(series, comparison);
  }
  const scored = [...compared.values()]
    .flatMap((one) => asMean(one, compared) ?? [])
    .map((one) => ({ ...one, score: scoreOf(one) }))
    .filter(({ score, isFamiliar }) => score >= scoreMin && !isFamiliar)
    .sort((a, b) => b.score * (b.isRising ? 2 : 1) - a.score * (a.isRising ? 2 : 1));
  const varied = fewOfEach(
    fewOfEach(scored, ({ metric }) => metric),
    ({ baseline, value }) => `${baseline.toPrecision(2)} ${value.toPrecision(2)}`,
  );
  return varied.slice(0, limits.all).map(({ series, isRate, baseline, value, score, extremes }) => ({
    series,
    isRate,
    baseline,
    value,
    score,
    ...(extremes && { extremes }),
  }));
}

/** The first of each kind, and then the second of each. */
function fewOfEach<Item>(items: readonly Item[], kindOf: (item: Item) => string): Item[] {
  const kinds = [...Map.groupBy(items, kindOf).values()];
  return Array.from({ length: limits.alike }, (_, turn) => kinds.flatMap((same) => same[turn] ?? [])).flat();
}

function timingOf(all: readonly PrometheusSeries[], beforeToMs: number, toMs: number): Timing | null {
  let [longest, newestAtMs]: [readonly SeriesPoint[], number] = [[], 0];
  for (const { points } of all) {
    const before = points.filter(({ atMs }) => atMs <= beforeToMs);
    if (before.length > longest.length) longest = before;
    newestAtMs = Math.max(newestAtMs, points.at(-1)?.atMs ?? 0);
  }
  if (longest.length <= baselineLevelsMin) return null;
  const intervalMs = median(longest.slice(1).map(({ atMs }, index) => atMs - (longest[index]?.atMs ?? 0)));
  if (newestAtMs <= beforeToMs || toMs - newestAtMs > 3 * intervalMs) return null;
  return { beforeToMs, baselineCount: longest.length, freshFromMs: newestAtMs - 1.5 * intervalMs };
}

/**
 * The labels, each as `METRIC LABEL`, that hold ids which come and go, such as those of connections. Each new id would
 * look like a series that rose from nothing, so their series are added up.
 */
function passingLabelsOf(all: readonly PrometheusSeries[], { beforeToMs }: Timing): Set<string> {
  const known = new Set<string>();
  const idsOf = ({ labels }: PrometheusSeries) =>
    Object.entries(labels).flatMap(([label, value = '']) =>
      idValue.test(value) && !targetLabels.has(label) ? { key: `${labels.__name__} ${label}`, value } : [],
    );
  const { old = [], young = [] } = Object.groupBy(all, ({ points }) =>
    (points[0]?.atMs ?? 0) <= beforeToMs ? 'old' : 'young',
  );
  for (const { key, value } of old.flatMap(idsOf)) known.add(key).add(`${key} ${value}`);
  return new Set(
    young.flatMap(idsOf).flatMap(({ key, value }) => (known.has(key) && !known.has(`${key} ${value}`) ? key : [])),
  );
}

function seriesText(labels: PrometheusLabels, passing: ReadonlySet<string>): string {
  const isShown = (label: string) => !targetLabels.has(label) && !passing.has(`${labels.__name__} ${label}`);
  const own = Object.fromEntries(Object.entries(labels).filter(([label]) => isShown(label)));
  const matchers = labelSelectorToPromqlMatchers(own).join(', ');
  return `${labels.__name__ ?? ''}${matchers && `{${matchers}}`}`;
}

/** Not every counter is named like one. */
function hasOnlyGrown(before: readonly SeriesPoint[]): boolean {
  const steps = before.slice(1).map(({ value }, index) => value - (before[index]?.value ?? 0));
  const rises = steps.filter((step) => step > 0).length;
  return steps.every((step) => step >= 0) && rises >= Math.max(counterRisesMin, steps.length / 3);
}

function compare(series: string, replicas: readonly PrometheusSeries[], timing: Timing): Comparison | null {
  const { beforeToMs, baselineCount, freshFromMs } = timing;
  const name = replicas[0]?.labels.__name__ ?? '';
  const earlier = <Point extends SeriesPoint>(points: readonly Point[]) =>
    points.filter(({ atMs }) => atMs <= beforeToMs);
  const isRate = counterSuffix.test(name) || replicas.some(({ points }) => hasOnlyGrown(earlier(points)));
  const parts = replicas.map(({ labels, points }) => {
    const levels = isRate ? ratesOf(points, timing) : meansOf(points);
    const isFresh = (points.at(-1)?.atMs ?? 0) >= freshFromMs;
    return {
      instanceId: labels.pod ? `${labels.namespace}/${labels.pod}` : (labels.instance ?? ''),
      usual: earlier(levels).map(({ value }) => value),
      // A replica that ran for a part of the baseline counts for that part.
      share: earlier(points).length / baselineCount,
      value: isFresh ? levels.at(-1)?.value : undefined,
    };
  });
  const past = parts.filter(({ usual }) => usual.length > 0);
  // A series that appears with the fault was 0. A gauge that appeared a little earlier has no baseline.
  if (!isRate && past.length > 0 && sum(past.map(({ share }) => share)) < 0.5) return null;
  const total = (of: (usual: readonly number[]) => number) => sum(past.map(({ usual, share }) => share * of(usual)));
  const present = parts.flatMap(({ instanceId, value }) => (value === undefined ? [] : { instanceId, value }));
  const value = sum(present.map((one) => one.value));
  const isCount = !isRate && replicas.every(({ points }) => points.every((point) => Number.isInteger(point.value)));
  return {
    series,
    metric: name.replace(counterSuffix, ''),
    isRate,
    baseline: total(mean),
    value,
    spread: total(standardDeviationOf) / Math.sqrt(past.length || 1) + (isCount ? countNoise : 0),
    isFamiliar: value >= total((usual) => Math.min(...usual)) && value <= total((usual) => Math.max(...usual)),
    isRising: !isRate && replicas.some(({ points }) => keepsRising(points)),
    ...extremesOf(present),
  };
}

const keepsRising = (points: readonly SeriesPoint[]): boolean =>
  points.length > 2 && [1, 2].every((back) => (points.at(-back)?.value ?? 0) > (points.at(-back - 1)?.value ?? 0));

function standardDeviationOf(values: readonly number[]): number {
  const centre = mean(values);
  return Math.sqrt(mean(values.map((value) => (value - centre) ** 2)));
}

function extremesOf(present: NonNullable<SeriesDeviation['extremes']>): Pick<SeriesDeviation, 'extremes'> {
  const sorted = present.toSorted((a, b) => a.value - b.value);
  const [low, high] = [sorted[0], sorted.at(-1)];
  const isOnePerReplica = new Set(present.map(({ instanceId }) => instanceId)).size === present.length;
  return isOnePerReplica && low && high && low.value >= 0 && high.value > 3 * low.value
    ? { extremes: [low, high] }
    : {};
}

/** The mean of each value and the one before it. */
const meansOf = (points: readonly SeriesPoint[]): SeriesPoint[] =>
  points.map(({ atMs, value }, index) => ({ atMs, value: (value + (points[index - 1]?.value ?? value)) / 2 }));

/** At each sample, the rate over the window that ends there. A counter that fell was reset to zero. */
function ratesOf(points: readonly SeriesPoint[], { beforeToMs }: Timing): SeriesPoint[] {
  let [grown, from] = [0, 0];
  const totals = points.map(({ atMs, value }, index) => {
    const previous = points[index - 1]?.value ?? value;
    grown += value < previous ? value : value - previous;
    return { atMs, grown };
  });
  return totals.flatMap((total, index) => {
    while (total.atMs - (totals[from + 1]?.atMs ?? Infinity) >= rateWindowMs) from += 1;
    const start = totals[from] ?? total;
    const spanMs = total.atMs - start.atMs;
    // A shorter window is better than none for a series that has just appeared, but too noisy for the baseline.
    if (index === 0 || (spanMs < rateWindowMs && total.atMs <= beforeToMs)) return [];
    return { atMs: total.atMs, value: (secondMs * (total.grown - start.grown)) / spanMs };
  });
}

/** The sum of a histogram says little by itself, and is divided by its count. Null if nothing was counted. */
function asMean(one: Comparison, all: ReadonlyMap<string, Comparison>): Comparison | null {
  const labels = one.series.slice(`${one.metric}_sum`.length);
  const count = one.series.startsWith(`${one.metric}_sum`) ? all.get(`${one.metric}_count${labels}`) : undefined;
  if (count === undefined) return one;
  if (count.baseline === 0 || count.value === 0) return null;
  return {
    series: `mean of ${one.metric}${labels}`,
    metric: one.metric,
    isRate: false,
    baseline: one.baseline / count.baseline,
    value: one.value / count.value,
    spread: one.spread / count.baseline,
    isFamiliar: false,
  };
}

function scoreOf({ isRate, baseline, value, spread }: Comparison): number {
  const level = Math.max(Math.abs(baseline), Math.abs(value));
  // A rate of a few events in its window varies by chance.
  const chance = isRate ? Math.sqrt((secondMs * level) / rateWindowMs) / 2 : 0;
  return Math.abs(value - baseline) / (spread + chance + spreadFloorRatio * level) || 0;
}
