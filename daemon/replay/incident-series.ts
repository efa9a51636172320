import type { AgentState } from '../../agent/agent-state.ts';
import { tracksOf } from '../../agent/analyze/predict/resources/tracks.ts';
import { findSeries } from '../../agent/monitor/series-store.ts';
import { peekSeriesWindow } from '../../agent/monitor/series-window.ts';
import { exhaustionOfSignal } from '../../model/prediction/signal.ts';
import type { UsageHistory } from '../../model/prediction/usage-history.ts';
import type { Signal } from '../../model/signal.ts';
import { entityDisplayName } from '../../model/text.ts';
import { hourMs, minuteMs } from '../../model/time.ts';
import type { IncidentSeries } from '../../views/history-replay.ts';

type Point = IncidentSeries['points'][number];

/** Records the series behind an incident, from before its onset until after its end. */
export interface SeriesRecorder {
  readonly series: IncidentSeries;
  /** @returns false once enough has followed the incident */
  record(agent: AgentState, nowMs: number, isOpen: boolean): boolean;
}

/** How long a chart runs on after its incident. A page is sent 4 h before a predicted failure. */
const followMs = { prediction: 4 * hourMs, other: 20 * minuteMs };
const pointsMax = 400;

/** Halves the points, and keeps the lowest and the highest of every four. */
function thinned(points: readonly Point[]): Point[] {
  return Array.from({ length: Math.ceil(points.length / 4) }, (_, index) => {
    const group = points.slice(4 * index, 4 * index + 4);
    const byValue = group.toSorted((a, b) => a[1] - b[1]);
    return group.filter((point) => point === byValue[0] || point === byValue.at(-1));
  }).flat();
}

function recorderOf(
  about: Omit<IncidentSeries, 'points'>,
  afterMs: number,
  read: (agent: AgentState, sinceMs: number, nowMs: number) => Point[],
): SeriesRecorder {
  const series = { ...about, points: [] as Point[] };
  let [readUntilMs, openUntilMs, size] = [Number.NEGATIVE_INFINITY, 0, 1];
  // Thinned as often as the older points were, so that a long incident keeps an even resolution.
  let recent: Point[] = [];
  let settled: Point[] = [];
  return {
    series,
    record(agent, nowMs, isOpen) {
      const fresh = read(agent, readUntilMs, nowMs).filter(
        ([atMs, value]) => atMs > readUntilMs && Number.isFinite(value),
      );
      readUntilMs = fresh.at(-1)?.[0] ?? readUntilMs;
      recent = [...recent, ...fresh];
      if (recent.length >= 2 * size) {
        for (let times = size; times > 1; times /= 2) recent = thinned(recent);
        [settled, recent] = [[...settled, ...recent], []];
      }
      for (; settled.length > pointsMax; size *= 2) settled = thinned(settled);
      series.points = [...settled, ...recent];
      if (isOpen) openUntilMs = nowMs;
      return nowMs - openUntilMs < afterMs;
    },
  };
}

/** The highest usage of each bucket since `fromMs`. */
function peaksOf(history: UsageHistory, fromMs: number): Point[] {
  const tier = history.tierHolding(fromMs);
  if (tier === undefined) return [];
  const first = Math.floor(fromMs / tier.bucketMs);
  return Array.from({ length: history.newestBucket(tier) - first }, (_, age) => first + age).flatMap((bucket) => {
    const range = history.buckets(tier, bucket, bucket);
    return range === null ? [] : [[(bucket + 0.5) * tier.bucketMs, range.high] as const];
  });
}

function samplesOf(
  { monitor: { series } }: AgentState,
  { entity, metric }: Signal,
  fromMs: number,
  toMs: number,
): Point[] {
  const id = metric === null ? null : findSeries(series, entity, metric);
  if (id === null) return [];
  const { atMs, values } = peekSeriesWindow(series, id, fromMs, toMs);
  const points = [...values].map((value, index): Point => [atMs[index] ?? 0, value]);
  if (!series.names.isCounter(id)) return points;
  return points.flatMap(([at, value], index): Point[] => {
    const [beforeAt = at, before = value] = points[index - 1] ?? [];
    return at > beforeAt && value >= before ? [[at, (1_000 * (value - before)) / (at - beforeAt)]] : [];
  });
}

/** Follows the first signal that has a series; null if none has. */
export function signalSeriesRecorder(
  agent: AgentState,
  signals: readonly Signal[],
  { nowMs, stepMs }: { readonly nowMs: number; readonly stepMs: number },
): SeriesRecorder | null {
  for (const signal of signals) {
    const { entity, metric, numbers, sinceMs } = signal;
    if (metric === null || !numbers) continue;
    const fromMs = sinceMs - Math.max(nowMs - sinceMs, followMs.other, 20 * stepMs);
    const about = { entity: entityDisplayName(entity), metric, unit: numbers.unit, limit: numbers.limit ?? null };
    const [track] = exhaustionOfSignal(signal) ? tracksOf(agent.analysis.resources, entity, metric) : [];
    if (track?.expiry === null)
      return recorderOf(about, followMs.prediction, (_, readUntilMs) => [
        ...(readUntilMs < fromMs
          ? peaksOf(track.predictor.history, Math.max(fromMs, track.predictor.history.firstAtMs))
          : []),
        [track.sampledAtMs, track.predictor.used],
      ]);
    if (samplesOf(agent, signal, fromMs, nowMs).length > 0)
      return recorderOf(about, followMs.other, (now, readUntilMs, toMs) =>
        samplesOf(now, signal, Math.max(fromMs, readUntilMs), toMs),
      );
  }
  return null;
}

/** For an incident without a series of its own. */
export function downInstancesRecorder(
  entity: Signal['entity'],
  countDown: (agent: AgentState) => number,
): SeriesRecorder {
  const about = { entity: entityDisplayName(entity), metric: null, unit: '{instance}', limit: null };
  return recorderOf(about, followMs.other, (agent, _, nowMs) => [[nowMs, countDown(agent)]]);
}
