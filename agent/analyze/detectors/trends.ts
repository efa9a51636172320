import type { EntityRef } from '../../../model/entity.ts';
import { entityKey } from '../../../model/entity.ts';
import type { FailurePrediction, Forecast } from '../../../model/forecast.ts';
import type { SignalNumbers } from '../../../model/signal-numbers.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { isDiskUsage } from '../../monitor/series-name.ts';
import type { SeriesId, SeriesStore } from '../../monitor/series-store.ts';
import {
  findSeries,
  isLargeSeriesStore,
  lastSampleAtMs,
  lastSampleValue,
  seriesLabelsOf,
} from '../../monitor/series-store.ts';
import { newestSampleAgeMs, sampleCompletenessRatio, viewSamples } from '../../monitor/series-window.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import type { BaselineComparisonProvider } from './levels.ts';
import { metricLimitOf } from './limits.ts';
import { downsampleByMedian, kendallZ, type LinearTrend, median, type TimedValues, theilSen } from './statistics.ts';
import {
  pruneTrendRecords,
  recordTrendForecast,
  scoreTrendForecasts,
  type TrendForecastRecords,
} from './trend-accuracy.ts';
import { createTrendFits, refitDueTrends, type TrendFit, type TrendFits } from './trend-fits.ts';
import { copyToScratch, hasGrown, highestOfNewest, largestRise, windowSince } from './trend-windows.ts';

/**
 * A series that is trending towards its limit. Crossing times are in ms from `atMs`; null if beyond the horizon or too
 * far to extrapolate.
 */
export interface TrendTowardsLimit {
  readonly entity: EntityRef;
  readonly metric: string;
  readonly unit: string;
  readonly atMs: number;
  readonly limit: number;
  readonly trend: LinearTrend;
  readonly windowMs: number;
  readonly sinceMs: number;
  readonly crossMsP10: number | null;
  readonly crossMsP50: number | null;
  readonly crossMsP90: number | null;
}

/** Fitted trends by `entity metric`, retained between ticks because each is refitted only periodically. */
export interface TrendState extends TrendFits<TrendTowardsLimit> {
  readonly written: Map<string, number>;
  readonly records: TrendForecastRecords;
  /** When samples last arrived. Once every series has been fitted since, no new trend can appear. */
  sampledAtMs: number;
}

export function createTrendState(): TrendState {
  return { ...createTrendFits(), written: new Map(), records: new Map(), sampledAtMs: 0 };
}

// A short window catches a fast leak before it reaches the limit; a slow leak needs a long window.
const windowsMs = [60_000, 120_000, 240_000, 600_000] as const;
// The trend windows are sized for this scrape interval. For longer intervals they are scaled up to hold the same number
// of samples.
const cadenceMsDefault = 5_000;
const points = 40;
const pointsMin = 12;
// A trend is significant above this z-score. Pure noise exceeds it about once in 30,000 fits.
const significantZ = 4;
/** A limit crossing is reported only if it is predicted within this time. */
const horizonMs = 3_600_000;
// A trend is extrapolated at most this many times as far as it was observed. With 4, a leak is reported after a fifth
// of its time to the limit.
const extrapolationFactor = 4;
// If recent growth is below this share of earlier growth, the series is levelling off (a heap warming up, a cache
// filling).
const settlingRatio = 0.6;
// To count as a trend, the growth must be this many times the noise around the fitted line.
const growthMads = 6;
const growthOfLimit = 0.03;
const raiseWithinMs = 1_800_000;

/** To save CPU with thousands of series, one that is not rising is refitted only after this many new samples. */
const steadySamples = 8;
/** Above this Mann-Kendall z-score, a series may be starting to rise, so its refits are not skipped. */
const hintZ = 2;

/** Fits every series that has a limit, each at most every five seconds. */
export function fitTrends(context: AnalysisContext, state: TrendState, hasNewSamples: boolean): void {
  const { series } = context.monitor;
  const shouldSkipSteady = isLargeSeriesStore(series);
  if (hasNewSamples) state.sampledAtMs = context.nowMs;
  if (shouldSkipSteady && state.rising.length === 0 && !hasNewSamples && state.allSinceMs >= state.sampledAtMs) return;
  refitDueTrends(context, state, (id, fit) => {
    if (shouldSkipSteady && fit.trend === null && canWait(series, id, fit)) return;
    if (fit.flatAtMs === lastSampleAtMs(series, id)) return;
    // Stagger the fits of series that started together.
    fit.sampleAtMs =
      (lastSampleAtMs(series, id) ?? 0) - (fit.sampleAtMs === 0 ? (id % steadySamples) * series.cadenceMs[id]! : 0);
    fit.steadyBelow = Number.NEGATIVE_INFINITY;
    fit.trend = fitSeries(context, id, fit);
  });
}

/** True if the refit can be skipped: there is no new sample, or the series has not risen since it was found steady. */
function canWait(series: SeriesStore, id: SeriesId, { sampleAtMs, steadyBelow }: TrendFit<TrendTowardsLimit>): boolean {
  const sinceMs = (lastSampleAtMs(series, id) ?? 0) - sampleAtMs;
  return (
    sinceMs === 0 || (sinceMs < steadySamples * series.cadenceMs[id]! && lastSampleValue(series, id)! <= steadyBelow)
  );
}

function fitSeries(context: AnalysisContext, id: SeriesId, fit: TrendFit<TrendTowardsLimit>): TrendTowardsLimit | null {
  const { entity, metric } = seriesLabelsOf(context.monitor.series, id);
  const limit = metricLimitOf(context.topology, context.slos, entity, metric);
  const cadenceMs = context.monitor.series.cadenceMs[id]!;
  if (limit === null || newestSampleAgeMs(context.monitor.series, id, context.nowMs) > Math.max(15_000, 4 * cadenceMs))
    return null;
  const startedAtMs = entity.kind === 'instance' ? (context.topology.instances.get(entity.id)?.startedAtMs ?? 0) : 0;
  let significant: TrendTowardsLimit | null = null;
  const windowScale = Math.max(1, Math.floor(cadenceMs / cadenceMsDefault));
  // Ignore the first 30 s of a process, so that its warm-up is not mistaken for a leak.
  const fromMsOf = (windowMs: number) => Math.max(context.nowMs - windowMs, startedAtMs + 30_000);
  const stored = viewSamples(context.monitor.series, id, fromMsOf(windowScale * windowsMs.at(-1)!));
  const growthMin = (growthOfLimit / 3) * limit;
  fit.steadyBelow = highestOfNewest(stored, steadySamples) + growthMin;
  if (stored.end - stored.from < pointsMin || largestRise(stored) <= growthMin) {
    fit.flatAtMs = lastSampleAtMs(context.monitor.series, id) ?? 0;
    return null;
  }
  const longest = copyToScratch(stored, context.nowMs);
  for (const baseMs of windowsMs) {
    const windowMs = windowScale * baseMs;
    const window = windowSince(longest, fromMsOf(windowMs));
    if (window.values.length < pointsMin || !hasGrown(window.values, growthMin)) continue;
    if (window.atMs.at(-1)! - window.atMs[0]! < windowMs / 3) continue;
    // Skip the fit if more than half of the samples are missing.
    if ((sampleCompletenessRatio(context.monitor.series, id, context.nowMs, windowMs) ?? 0) < 0.5) continue;
    const thinned = downsampleByMedian(window, points);
    // Run the Mann-Kendall test first: it costs 5 % of a full fit and rules out most false trends.
    const z = kendallZ(thinned.values);
    if (z > hintZ) fit.steadyBelow = Number.NEGATIVE_INFINITY;
    if (z <= significantZ) continue;
    const trend = theilSen(thinned.atMs, thinned.values);
    if (trend === null || !isSignificant(trend, limit, thinned.atMs)) continue;
    const found = describe(context, id, limit, trend, windowMs, thinned);
    // Use this window if it predicts a limit crossing; otherwise try a longer window.
    if (found.crossMsP50 !== null) return found;
    significant ??= found;
  }
  return significant;
}

function isSignificant(trend: LinearTrend, limit: number, atMs: ArrayLike<number>): boolean {
  const grown = trend.slope * (atMs[atMs.length - 1]! - atMs[0]!);
  return trend.z > significantZ && grown > growthMads * trend.residualMad && grown > growthOfLimit * limit;
}

function describe(
  context: AnalysisContext,
  id: SeriesId,
  limit: number,
  trend: LinearTrend,
  windowMs: number,
  seen: TimedValues,
): TrendTowardsLimit {
  const { entity, metric, unit } = seriesLabelsOf(context.monitor.series, id);
  const headroom = Math.max(0, limit - trend.atEnd);
  const sinceMs = onsetOf(seen, trend);
  const reachesLimit = headroom <= expectedGrowth(seen, sinceMs, trend.slope);
  const cross = (slope: number): number | null => {
    const inMs = slope <= 0 ? Number.POSITIVE_INFINITY : headroom / slope;
    return reachesLimit && inMs <= horizonMs ? Math.round(inMs) : null;
  };
  return {
    entity,
    metric,
    unit,
    atMs: context.nowMs,
    limit,
    trend,
    windowMs,
    sinceMs,
    crossMsP10: cross(trend.slopeHigh),
    crossMsP50: cross(trend.slope),
    crossMsP90: cross(trend.slopeLow),
  };
}

/** When the rise began: the last point that is still within noise of the first value. */
function onsetOf(seen: TimedValues, trend: LinearTrend): number {
  const first = seen.values[0]!;
  let since = seen.atMs[0]!;
  for (let i = 0; i < seen.values.length; i += 1) {
    if (seen.values[i]! <= first + 3 * trend.residualMad) since = seen.atMs[i]!;
  }
  return since;
}

/**
 * Returns how much more the series is expected to grow. Uses the latest rate if growth has slowed, and returns 0 if it
 * is levelling off.
 */
function expectedGrowth({ atMs, values }: TimedValues, sinceMs: number, slope: number): number {
  const end = atMs.length - 1;
  const reachMs = extrapolationFactor * (atMs[end]! - sinceMs);
  const rise = Float64Array.from(values).filter((_, i) => atMs[i]! >= sinceMs);
  const third = Math.floor(rise.length / 3);
  if (third < 3) return reachMs * slope;
  const middle = median(rise.subarray(third, -third));
  const early = middle - median(rise.subarray(0, third));
  const late = median(rise.subarray(-third)) - middle;
  if (late < settlingRatio * early) return 0;
  return reachMs * Math.min(slope, late / (atMs[end]! - atMs[end - third]!));
}

/** Finds memory and disk usage that will reach its limit. The severity is lower if peers grow alike. */
export function findSeriesNearingLimit(
  context: AnalysisContext,
  state: TrendState,
  numbersOf: BaselineComparisonProvider,
): Finding[] {
  const findings: Finding[] = [];
  for (const { trend } of state.rising) {
    if (trend === null || trend.crossMsP50 === null || trend.crossMsP50 > raiseWithinMs) continue;
    const shared = peersShare(context, state, trend);
    const soon = trend.crossMsP50 < raiseWithinMs / 3;
    const id = findSeries(context.monitor.series, trend.entity, trend.metric)!;
    const numbers = { ...numbersOf(id, trend.trend.atEnd), limit: trend.limit };
    const severity = shared && !soon ? 'info' : soon && !shared ? 'critical' : 'warning';
    findings.push({
      kind: 'trend-to-limit',
      entity: trend.entity,
      metric: trend.metric,
      sinceMs: trend.sinceMs,
      score: trend.trend.z,
      severity,
      model: 'theil-sen',
      explanation: explain(trend, numbers, shared),
      numbers,
    });
  }
  return findings;
}

function explain(
  { trend, limit, ...cross }: TrendTowardsLimit,
  numbers: SignalNumbers,
  peersAlike: boolean,
): Statement {
  return statement('nears-limit', {
    numbers: { ...numbers, limit },
    perMinute: trend.slope * 60_000,
    inMs: cross.crossMsP50 ?? 0,
    soonestMs: cross.crossMsP10,
    latestMs: cross.crossMsP90,
    peersAlike,
  });
}

/** Slopes per ms of the other running instances of the same workload; 0 for those without a significant trend. */
function slopesOfPeers(context: AnalysisContext, state: TrendState, trend: TrendTowardsLimit): number[] {
  if (trend.entity.kind !== 'instance') return [];
  const workloadId = context.topology.instances.get(trend.entity.id)?.workloadId ?? '';
  return (context.topology.instancesOfWorkload.get(workloadId) ?? [])
    .filter((peer) => peer.id !== trend.entity.id && peer.state === 'running')
    .map((peer) => state.fits.get(`instance/${peer.id} ${trend.metric}`)?.trend?.trend.slope ?? 0);
}

function peersShare(context: AnalysisContext, state: TrendState, trend: TrendTowardsLimit): boolean {
  const peers = slopesOfPeers(context, state, trend);
  return peers.length >= 2 && median(peers) > trend.trend.slope / 3;
}

// Interval between recorded forecasts of a series.
const writeEveryMs = 60_000;
const standsForMs = 2 * writeEveryMs;
const steps = 12;

/** Emits a forecast once a minute for each raised trend, plus a failure prediction if reaching the limit is fatal. */
export function emitTrendForecasts(
  context: AnalysisContext,
  state: TrendState,
  raised: ReadonlySet<string>,
): { forecasts: Forecast[]; predictions: FailurePrediction[] } {
  const forecasts: Forecast[] = [];
  const predictions: FailurePrediction[] = [];
  for (const { key, trend } of state.rising) {
    if (
      trend === null ||
      trend.crossMsP50 === 0 ||
      !raised.has(`trend-to-limit:${entityKey(trend.entity)}:${trend.metric}`)
    )
      continue;
    const lastMs = state.written.get(key);
    if (lastMs !== undefined && context.nowMs - lastMs < writeEveryMs) continue;
    state.written.set(key, context.nowMs);
    const accuracy = scoreTrendForecasts(state.records, key, trend.trend.atEnd, context.nowMs);
    const forecast = { ...forecastOf(trend), ...accuracy };
    recordTrendForecast(state.records, key, forecast);
    forecasts.push(forecast);
    const prediction = predictionOf(trend);
    if (prediction !== null) predictions.push(prediction);
  }
  pruneTrendRecords(state.records, state.fits);
  return { forecasts, predictions };
}

function forecastOf(trend: TrendTowardsLimit): Omit<Forecast, 'pastErrorRatio' | 'pastCoverageRatio'> {
  const reachMs = Math.max(60_000, 1.5 * (trend.crossMsP50 ?? horizonMs));
  const stepMs = Math.round(reachMs / steps);
  const path = (slope: number, spread: number) =>
    Array.from({ length: steps }, (_, i) => trend.trend.atEnd + slope * stepMs * (i + 1) + spread);
  const spread = 1.9 * trend.trend.residualMad;
  return {
    type: 'forecast',
    atMs: trend.atMs,
    entity: trend.entity,
    metric: trend.metric,
    unit: trend.unit,
    model: 'theil-sen',
    stepMs,
    q10: path(trend.trend.slopeLow, -spread),
    q50: path(trend.trend.slope, 0),
    q90: path(trend.trend.slopeHigh, spread),
    limit: {
      value: trend.limit,
      crossMsP10: trend.crossMsP10,
      crossMsP50: trend.crossMsP50,
      crossMsP90: trend.crossMsP90,
    },
    standsForMs,
  };
}

const failureModes: Readonly<Record<string, string>> = {
  'instance memory.usage': 'killed at its memory limit',
  'node memory.usage': 'node out of memory',
  'node disk.usage': 'disk full',
};

function predictionOf(trend: TrendTowardsLimit): FailurePrediction | null {
  const how = failureModes[`${trend.entity.kind} ${isDiskUsage(trend.metric) ? 'disk.usage' : trend.metric}`];
  const { crossMsP10: p10, crossMsP50: p50, crossMsP90: p90 } = trend;
  if (how === undefined || p10 === null || p50 === null) return null;
  return {
    type: 'failure-prediction',
    atMs: trend.atMs,
    entity: trend.entity,
    how,
    metric: trend.metric,
    horizonMs,
    // The probability is 90 % if even the slowest plausible growth reaches the limit in time, and 60 % otherwise.
    probability: p90 === null ? 0.6 : 0.9,
    expectedInMs: p90 === null ? null : [p10, p50, p90],
    model: 'theil-sen',
    reasons: [explain(trend, { value: trend.trend.atEnd, unit: trend.unit, usual: null, peers: null }, false)],
    standsForMs,
  };
}
