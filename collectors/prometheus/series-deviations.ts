import type { SeriesDeviation } from '../../model/investigation/inspection.ts';
import { mean } from '../../model/statistics.ts';
import { minuteMs } from '../../model/time.ts';
import { labelSelectorToPromqlMatchers } from './rules.ts';
import type { PrometheusSeries, SeriesPoint } from './series.ts';

const baselinePointsMin = 8;
/** Among a thousand series, a smaller distance occurs by chance. */
const scoreMin = 5;
/** Added to the spread as a share of the level, so that a constant series does not score infinitely. */
const spreadFloorRatio = 0.05;
const counterSuffix = /_(total|count|sum)$/;
/** These say only which target it is. */
const targetLabels = new Set(['__name__', 'job', 'instance', 'namespace', 'pod']);

/** The series of one target whose latest values left their baseline: the most abnormal first, and one per metric. */
export function seriesDeviations(all: readonly PrometheusSeries[], onsetAtMs: number): SeriesDeviation[] {
  const times = [...new Set(all.flatMap(({ points }) => points.map(({ atMs }) => atMs)))].sort((a, b) => a - b);
  const found = all.flatMap(({ labels, points }) => {
    const name = labels.__name__ ?? '';
    // Client libraries export a labelled counter only from its first increment.
    const before = counterSuffix.test(name) ? times.filter((atMs) => atMs < (points[0]?.atMs ?? 0)) : [];
    const deviation = deviationOf(name, [...before.map((atMs) => ({ atMs, value: 0 })), ...points], onsetAtMs);
    if (deviation === null) return [];
    const own = Object.fromEntries(Object.entries(labels).filter(([label]) => !targetLabels.has(label)));
    const matchers = labelSelectorToPromqlMatchers(own).join(', ');
    return [
      { metric: name.replace(counterSuffix, ''), series: matchers ? `${name}{${matchers}}` : name, ...deviation },
    ];
  });
  const byMetric = Map.groupBy(
    found.sort((a, b) => b.score - a.score),
    ({ metric }) => metric,
  );
  return [...byMetric.values()].flatMap((same) => same.slice(0, 1).map(({ metric: _, ...deviation }) => deviation));
}

function deviationOf(
  name: string,
  points: readonly SeriesPoint[],
  onsetAtMs: number,
): Omit<SeriesDeviation, 'series'> | null {
  // A cause precedes its first symptom.
  const isBaseline = ({ atMs }: SeriesPoint) => atMs < onsetAtMs - minuteMs;
  const steps = withPrevious(points.filter(isBaseline), (point, previous) => point.value - previous.value);
  // Not every counter is named like one.
  const onlyGrows =
    steps.every(({ value }) => value >= 0) && steps.filter(({ value }) => value > 0).length >= baselinePointsMin;
  const isRate = counterSuffix.test(name) || onlyGrows;
  // Averaging two steps evens out a scrape interval that is longer than the step.
  const levels = withPrevious(isRate ? withPrevious(points, rateOf) : points, (a, b) => (a.value + b.value) / 2);
  const usual = levels.filter(isBaseline).map(({ value }) => value);
  const latest = levels.at(-1);
  if (usual.length < baselinePointsMin || latest === undefined || latest.atMs < onsetAtMs) return null;
  const [baseline, { value }] = [mean(usual), latest];
  if (value >= Math.min(...usual) && value <= Math.max(...usual)) return null;
  const spread = Math.sqrt(mean(usual.map((one) => (one - baseline) ** 2)));
  const score =
    Math.abs(value - baseline) / (spread + spreadFloorRatio * Math.max(Math.abs(baseline), Math.abs(value)));
  return score >= scoreMin ? { isRate, baseline, value, score } : null;
}

/** A counter that fell was reset to zero. */
const rateOf = ({ atMs, value }: SeriesPoint, previous: SeriesPoint): number =>
  (1_000 * (value < previous.value ? value : value - previous.value)) / (atMs - previous.atMs);

function withPrevious(
  points: readonly SeriesPoint[],
  combine: (point: SeriesPoint, previous: SeriesPoint) => number,
): SeriesPoint[] {
  return points.flatMap((point, index) => {
    const previous = points[index - 1];
    return previous === undefined ? [] : [{ atMs: point.atMs, value: combine(point, previous) }];
  });
}
