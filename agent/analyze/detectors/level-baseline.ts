import type { SignalNumbers } from '../../../model/incidents/signal-numbers.ts';
import { lastSampleAtMs, lastSampleValue, type SeriesId, seriesLabelsOf } from '../../monitor/series-store.ts';
import { peekSeriesWindow } from '../../monitor/series-window.ts';
import { type RobustBaseline, seasonalBaselines } from '../predict/models/season-selection.ts';
import type { SeriesModels } from '../predict/models/series-models.ts';
import { forecastStepMs } from '../predict/models/step-history.ts';
import { inIncidentSinceMs, valuesOutsideIncidents } from '../signals/exclusions.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { metricLimitOf } from './limits.ts';
import { madToSigma, medianAndMad } from './statistics.ts';

/** Forecast models by series id; they provide the seasonal baselines. Not every series has models. */
export type ModelsBySeries = ReadonlyMap<SeriesId, SeriesModels>;

/**
 * The normal value and spread of a series. Taken from the last minutes, or from the same time on earlier days if the
 * series is seasonal.
 */
export interface LevelBaseline extends RobustBaseline {
  readonly of: NonNullable<SignalNumbers['usual']>['of'];
}

const baselineWindowMs = 1_200_000;
// The newest minute is excluded from the baseline, so that a fault does not quickly become its own baseline.
const recentMs = 60_000;
const samplesMin = 20;
const seasonalForMs = 23 * 3_600_000;
// For slowly scraped series, the baseline window is extended to hold this many samples.
const baselineSamples = 30;
// A baseline's spread is at least this share of its median, so that a tiny change in a constant series is not an
// anomaly.
const floorRatio = 0.08;
// A baseline's spread is at least this share of the metric's limit, so that a small jump from zero is not an anomaly.
const floorOfLimit = 0.005;
const floors: Readonly<Record<string, number>> = {
  '1': 0.04,
  By: 8 * 1_048_576,
  ms: 20,
  Cel: 2,
  W: 15,
  '{error}': 0.2,
  '{item}': 0.3,
  '{message}': 3,
  '{entry}': 20,
};

/**
 * Computes a baseline from the last 20 min, excluding the newest minute; null if there are too few samples. The
 * returned `values` are valid only until the next read from the store.
 */
export function recentLevelBaseline(
  context: AnalysisContext,
  id: SeriesId,
): (RobustBaseline & { readonly values: ArrayLike<number> }) | null {
  if (isTooYoung(context, id)) return null;
  const values = baselineLevels(context, id);
  if (values.length < samplesMin) return null;
  const { center, deviation } = medianAndMad(values);
  const spread = Math.max(madToSigma * deviation, floorOf(context, id, center));
  return { values, center, spread };
}

/** Checks without decompressing whether the series has too few samples before the newest minute. */
function isTooYoung({ monitor: { series }, nowMs }: AnalysisContext, id: SeriesId): boolean {
  let recent = 0;
  while ((lastSampleAtMs(series, id, recent) ?? Number.NEGATIVE_INFINITY) > nowMs - recentMs) recent += 1;
  return series.length[id]! - recent < samplesMin + (series.names.isCounter(id) ? 1 : 0);
}

function floorOf({ monitor, topology, slos }: AnalysisContext, id: SeriesId, center: number): number {
  const { entity, metric, unit } = seriesLabelsOf(monitor.series, id);
  const limit = metricLimitOf(topology, slos, entity, metric) ?? 0;
  return Math.max(floorRatio * Math.abs(center), floors[unit] ?? 0, floorOfLimit * limit);
}

function baselineLevels(context: AnalysisContext, id: SeriesId): ArrayLike<number> {
  const { series } = context.monitor;
  const overMs = Math.max(baselineWindowMs, baselineSamples * series.cadenceMs[id]!);
  const window = peekSeriesWindow(series, id, context.nowMs - overMs, context.nowMs - recentMs);
  const { entity } = seriesLabelsOf(series, id);
  if (!series.names.isCounter(id)) return valuesOutsideIncidents(context.exclusions, entity, window);
  const rates = { atMs: [] as number[], values: [] as number[] };
  for (let i = 1; i < window.values.length; i += 1) {
    const grown = window.values[i]! - window.values[i - 1]!;
    const overMs = window.atMs[i]! - window.atMs[i - 1]!;
    if (grown < 0 || overMs <= 0) continue;
    rates.atMs.push(window.atMs[i]!);
    rates.values.push((grown / overMs) * 1_000);
  }
  return valuesOutsideIncidents(context.exclusions, entity, rates);
}

/**
 * The unsmoothed level of the newest sample: its value, or a counter's rate since the previous sample; null if
 * unavailable.
 */
export function newestUnsmoothedLevel({ monitor }: AnalysisContext, id: SeriesId): number | null {
  const { series } = monitor;
  const value = lastSampleValue(series, id);
  if (value === null || !series.names.isCounter(id)) return value;
  const before = lastSampleValue(series, id, 1);
  if (before === null || value < before) return null;
  return (1_000 * (value - before)) / (lastSampleAtMs(series, id)! - lastSampleAtMs(series, id, 1)!);
}

/**
 * Returns the baseline to compare a value with. A seasonal series uses the same time on earlier days, allowing a shift
 * of a few minutes. That baseline is built from one-minute means, so it is widened by the noise of recent samples.
 * @param models null if the series has no forecast models
 */
export function currentLevelBaseline(
  context: AnalysisContext,
  level: number,
  {
    recent,
    id,
    models,
  }: { readonly recent: RobustBaseline; readonly id: SeriesId; readonly models: SeriesModels | null },
): LevelBaseline {
  if (models === null || models.season.serving === 'recent')
    return { center: recent.center, spread: recent.spread, of: 'recent' };
  // If the incident has lasted about a day, do not use the seasonal baseline: yesterday's values are part of the
  // incident.
  if (context.nowMs - (inIncidentSinceMs(context.exclusions, models.entity) ?? context.nowMs) > seasonalForMs)
    return { ...recent, of: 'recent' };
  const { season, history } = models;
  const of = models.season.serving;
  const hours = seasonalBaselines(season, history, Math.floor(context.nowMs / forecastStepMs)).map(
    ({ center, spread }) => {
      const floor = floorOf(context, id, center);
      const noise = Math.min(recent.spread, Math.max(spread, floor));
      return { center, spread: Math.max(Math.hypot(spread, noise), floor), of };
    },
  );
  if (hours.length === 0) return { ...recent, of: 'recent' };
  const off = ({ center, spread }: RobustBaseline) => Math.abs(level - center) / spread;
  return hours.reduce((nearest, one) => (off(one) < off(nearest) ? one : nearest));
}
