import { median } from '../../model/statistics.ts';
import type { ServiceSeries } from './engine.ts';
import { engines } from './engines.ts';
import type { Move } from './move.ts';
import type { Recording, Truth } from './recording.ts';
import { pointsOf } from './replay/samples.ts';
import { judge } from './score.ts';
import type { Stack } from './stack.ts';

type Points = ServiceSeries['points'];

/** Series about an exporter's own process, timestamps, and what `_sum` and `_count` already say. */
const ignoredNames = /^(go_|process_|promhttp_|ALERTS)|_(bucket|created)$/;

const ratesOf = (points: Points): Points =>
  points.flatMap(([atMs, value], index) => {
    const before = points[index - 1];
    return before && value >= before[1] ? [[atMs, ((value - before[1]) * 1_000) / (atMs - before[0])] as const] : [];
  });

/** Gauges as they are, counters as rates, and histograms as their mean, such as a latency. */
function queriedSeries({ jobs }: Stack, { prometheus }: Recording): ServiceSeries[] {
  if (prometheus === null) return [];
  const metadata = prometheus.documents.metadata as Record<string, { type: string }[]>;
  const byLabels = new Map(prometheus.series.map((series) => [JSON.stringify(series.labels), series]));
  return prometheus.series.flatMap((series) => {
    const { __name__: name = '', job = '' } = series.labels;
    if (ignoredNames.test(name)) return [];
    const service = jobs[job] ?? job;
    const type = metadata[name]?.[0]?.type;
    const isCounter = type === 'counter' || (type !== 'gauge' && /_(total|sum|count)$/.test(name));
    const points = isCounter ? ratesOf(pointsOf(series)) : pointsOf(series);
    const count = byLabels.get(JSON.stringify({ ...series.labels, __name__: name.replace(/_sum$/, '_count') }));
    if (count === undefined || count === series) return { service, points };
    const counts = new Map(ratesOf(pointsOf(count)));
    return { service, points: points.map(([atMs, sum]) => [atMs, sum / (counts.get(atMs) ?? 0)] as const) };
  });
}

/** How far the median moved at the fault, in robust standard deviations of the time before it. */
export function robustZScore(points: Points, faultAtMs: number): number {
  const valuesOf = (isAfter: boolean) =>
    points.flatMap(([atMs, value]) => (atMs >= faultAtMs === isAfter && Number.isFinite(value) ? value : []));
  const [before, after] = [valuesOf(false), valuesOf(true)];
  if (before.length === 0 || after.length === 0) return 0;
  const center = median(before);
  // Without a floor, every constant series that moved would tie at infinity.
  const spread = Math.max(
    1.4826 * median(before.map((value) => Math.abs(value - center))),
    Math.abs(center) / 100,
    0.001,
  );
  return Math.abs(median(after) - center) / spread;
}

/** Both baselines are told when the fault began and which services can be at fault. They detect nothing. */
export function scoreBaselines(stack: Stack, truth: Truth, recording: Recording) {
  const { changes, series } = engines[stack.engine].summarize(recording.engine);
  const [faultAtMs = recording.endsAtMs] = recording.faultsAtMs;
  const [largest] = [...series, ...queriedSeries(stack, recording)]
    .filter(({ service }) => service in stack.services)
    .map(({ service, points }) => ({ service, score: robustZScore(points, faultAtMs) }))
    .sort((a, b) => b.score - a.score);
  const restart: Move = { kind: 'restart', service: largest?.service ?? '' };
  const newest = changes.findLast(({ atMs }) => atMs >= recording.agentStartsAtMs);
  const move = newest ? { kind: newest.undoneBy, service: newest.service } : restart;
  return { zScore: judge(truth, restart.service, []), undoOrRestart: judge(truth, move.service, [move]) };
}
