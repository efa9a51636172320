import { entityKey } from '../../../model/entity.ts';
import type { SignalNumbers } from '../../../model/incidents/signal-numbers.ts';
import type { Signal } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import { wellKnownMetric } from '../../../model/telemetry/metrics.ts';
import { dayMs } from '../../../model/time.ts';
import type { SeriesId } from '../../monitor/series-store.ts';
import { lastSampleAtMs, seriesLabelsOf } from '../../monitor/series-store.ts';
import { type Cusum, createCusum, cusumLimit, pushCusum } from '../algorithms/cusum.ts';
import type { RobustBaseline } from '../predict/models/season-selection.ts';
import { findOpenIncidentSignal, inIncidentSinceMs } from '../signals/exclusions.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { type SmoothedSeriesValues, smoothedSeriesValue } from './current-level.ts';
import {
  currentLevelBaseline,
  type LevelBaseline,
  type ModelsBySeries,
  newestUnsmoothedLevel,
  recentLevelBaseline,
} from './level-baseline.ts';
import { peerMedianAndCount, valueOrRateUnitOf } from './peer-levels.ts';

/** The baseline of one series, and how long the series has deviated from it. */
interface SeriesBaseline {
  /** Findings are listed in the order in which their series got a baseline. */
  readonly order: number;
  refreshedAtMs: number;
  /** Earlier than `refreshedAtMs` if that refresh was put off, because nothing has depended on its result so far. */
  computedAtMs: number;
  recent: RobustBaseline;
  /**
   * Consecutive outliers needed for a finding. It is higher if the series had earlier spikes that ended on their own.
   */
  strikesToRaise: number;
  /** Number of consecutive outlier samples so far. `beyond` sums how far they were from normal. */
  strikes: number;
  beyond: number;
  firstStrikeMs: number;
  readonly drift: Cusum;
  finding: Finding | null;
  /** Set if the newest sample is an outlier on its own. */
  outlier: { readonly score: number; readonly numbers: () => SignalNumbers } | null;
}

export interface LevelDetectorContext {
  readonly context: AnalysisContext;
  readonly levels: SmoothedSeriesValues;
  readonly models: ModelsBySeries;
}

export class LevelDetectorState {
  /** By series id. Samples arrive roughly in that order, so an array is far kinder to the CPU cache than a map. */
  readonly #baselines: (SeriesBaseline | undefined)[] = [];
  /** Series that may have a finding, so that a tick need not scan all of them. */
  readonly found = new Set<SeriesId>();
  added = 0;

  get(id: SeriesId): SeriesBaseline | undefined {
    return this.#baselines[id];
  }

  set(id: SeriesId, baseline: SeriesBaseline | undefined): void {
    // V8 turns an array with a wide gap into a hash table.
    while (this.#baselines.length < id) this.#baselines.push(undefined);
    this.#baselines[id] = baseline;
  }

  delete(id: SeriesId): void {
    this.set(id, undefined);
  }

  /** The baseline of a series as of its last refresh, which is computed now if it was put off. */
  recentOf(context: AnalysisContext | null, id: SeriesId): RobustBaseline | undefined {
    const baseline = this.get(id);
    if (context === null || baseline === undefined || baseline.computedAtMs === baseline.refreshedAtMs)
      return baseline?.recent;
    baseline.computedAtMs = baseline.refreshedAtMs;
    const recent = recentLevelBaseline({ ...context, nowMs: baseline.refreshedAtMs }, id);
    if (recent === null) return baseline.recent;
    baseline.strikesToRaise = strikesFor(recent.values, recent.center, recent.spread);
    baseline.recent = { center: recent.center, spread: recent.spread };
    return baseline.recent;
  }
}

const refreshEveryMs = 15_000;
// How long the refreshes of a series that stays near normal may be put off.
const steadyRefreshEveryMs = 240_000;
const zSteady = 1.5;
const baselineWindowMs = 1_200_000;
const recentMs = 60_000;
const zToRaise = 8;
const zToClear = 4;
// A single sample with this z-score is an outlier. It raises nothing alone, but counts towards joint anomalies.
const zOutlier = 6;
// Bounds on the number of consecutive outliers needed for a finding. One is enough for a large deviation, because
// levels are already smoothed. A series with earlier spikes needs more.
const strikesMin = 1;
const strikesMax = 6;
const beyondToRaise = 12;
// The drift detector (CUSUM) ignores deviations up to this many standard deviations. It is tuned for lasting shifts of
// twice that size.
const allowance = 3;
const driftSamples = 6;
/** False alarms that one series may raise in a day. */
export const levelFalseAlarmsPerDay = 0.001;

/**
 * Finds anomalies in the series that have new samples, using a robust z-score on median and MAD (Leys et al.,
 * "Detecting outliers: Do not use standard deviation around the mean", 2013).
 * A large deviation is reported as `level-high` or `level-low`. A small but lasting one is detected by CUSUM and
 * reported as `change-point`.
 * A seasonal series is compared with its baseline for the current hour.
 */
export function findLevelAnomalies(
  levelContext: LevelDetectorContext,
  state: LevelDetectorState,
  touched: readonly SeriesId[],
): Finding[] {
  const { context } = levelContext;
  for (const id of touched) evaluateSeries(levelContext, state, id);
  const found: SeriesBaseline[] = [];
  for (const id of state.found) {
    const baseline = state.get(id);
    if (baseline !== undefined && context.nowMs - (lastSampleAtMs(context.monitor.series, id) ?? 0) > recentMs)
      baseline.finding = null;
    if (baseline?.finding) found.push(baseline);
    else state.found.delete(id);
  }
  return found.sort((a, b) => a.order - b.order).map(({ finding }) => finding!);
}

function evaluateSeries(levelContext: LevelDetectorContext, state: LevelDetectorState, id: SeriesId): void {
  const { context } = levelContext;
  const level = smoothedSeriesValue(levelContext.levels, id);
  const known = state.get(id);
  if (
    level !== null &&
    known !== undefined &&
    isSteady(levelContext, known, id, level) &&
    putOffRefresh(context, known, id)
  )
    return;
  const baseline = baselineOf(context, state, id);
  if (baseline === null || level === null) return;
  const band = currentLevelBaseline(context, level, {
    recent: state.recentOf(context, id)!,
    id,
    models: levelContext.models.get(id) ?? null,
  });
  const scored: ScoredLevel = { id, level, band, z: (level - band.center) / band.spread };
  const { z } = scored;
  baseline.outlier = outlierSample(levelContext, scored);
  const limit = driftLimit(context, id);
  pushCusum(baseline.drift, z, { allowance, limit }, context.nowMs);
  if (Math.abs(z) < zToClear) {
    baseline.strikes = 0;
    baseline.beyond = 0;
    baseline.finding = null;
  } else if (Math.abs(z) >= zToRaise) {
    if (baseline.strikes === 0) baseline.firstStrikeMs = context.nowMs;
    baseline.strikes += 1;
    baseline.beyond += Math.abs(z) - zToClear;
    if (baseline.strikes >= baseline.strikesToRaise && baseline.beyond >= beyondToRaise)
      baseline.finding = levelFinding(levelContext, baseline, scored);
  }
  const isFar = baseline.finding !== null && baseline.finding.kind !== 'change-point';
  if (!isFar)
    baseline.finding = hasDrifted(baseline.drift, limit) ? driftFinding(levelContext, baseline, scored) : null;
  if (baseline.finding !== null) state.found.add(id);
}

/** True if the series is clearly normal, so that the full evaluation can be skipped. */
function isSteady(
  { context, models }: LevelDetectorContext,
  baseline: SeriesBaseline,
  id: SeriesId,
  level: number,
): boolean {
  if (isAnomalous(baseline) || baseline.outlier !== null || baseline.drift.sinceMs !== null) return false;
  if ((models.get(id)?.season.serving ?? 'recent') !== 'recent') return false;
  const { center, spread } = baseline.recent;
  const newest = newestUnsmoothedLevel(context, id) ?? level;
  return Math.abs(level - center) < zSteady * spread && Math.abs(newest - center) < allowance * spread;
}

/** Notes a due refresh without computing it. Returns false if it cannot wait. */
function putOffRefresh(
  { nowMs, exclusions, monitor }: AnalysisContext,
  baseline: SeriesBaseline,
  id: SeriesId,
): boolean {
  if (nowMs - baseline.refreshedAtMs < refreshEveryMs) return true;
  // An incident freezes the baseline, which must be computed while its samples are still stored.
  if (inIncidentSinceMs(exclusions, monitor.series.names.entityOf(id)) !== null)
    return baseline.computedAtMs === baseline.refreshedAtMs;
  // Stagger the refreshes of series that started together.
  if (nowMs - baseline.computedAtMs >= steadyRefreshEveryMs + (id % 8) * refreshEveryMs) return false;
  baseline.refreshedAtMs = nowMs;
  return true;
}

function outlierSample(levelContext: LevelDetectorContext, scored: ScoredLevel): SeriesBaseline['outlier'] {
  const { context } = levelContext;
  const { id, band } = scored;
  const level = newestUnsmoothedLevel(context, id);
  const score = level === null ? 0 : Math.abs(level - band.center) / band.spread;
  if (level === null || score < zOutlier) return null;
  return { score, numbers: () => ({ ...numbersOf(levelContext, { ...scored, level }), peers: null }) };
}

function driftLimit({ monitor }: AnalysisContext, id: SeriesId): number {
  const samplesPerDay = dayMs / Math.max(1_000, monitor.series.cadenceMs[id]!);
  return cusumLimit(allowance, samplesPerDay / levelFalseAlarmsPerDay);
}

function hasDrifted({ up, down, updates }: Cusum, limit: number): boolean {
  return updates >= driftSamples && Math.max(up, down) >= limit;
}

interface ScoredLevel {
  readonly id: SeriesId;
  readonly level: number;
  readonly band: LevelBaseline;
  readonly z: number;
}

function levelFinding(levelContext: LevelDetectorContext, baseline: SeriesBaseline, scored: ScoredLevel): Finding {
  const { entity, metric } = seriesLabelsOf(levelContext.context.monitor.series, scored.id);
  const { z, band } = scored;
  const numbers = numbersOf(levelContext, scored);
  return {
    kind: z > 0 ? 'level-high' : 'level-low',
    entity,
    metric,
    sinceMs: baseline.firstStrikeMs,
    score: Math.abs(z),
    severity: z > 0 && wellKnownMetric(metric)?.alone !== undefined ? 'warning' : 'info',
    model: band.of === 'recent' ? 'robust-z' : 'seasonal-z',
    explanation: statement('level', { metric, numbers }),
    numbers,
  };
}

/** Detector name on findings that report a small but lasting rise in a metric. */
export const upwardDriftDetectorName = 'cusum-up';

function driftFinding(levelContext: LevelDetectorContext, baseline: SeriesBaseline, scored: ScoredLevel): Finding {
  const { entity, metric } = seriesLabelsOf(levelContext.context.monitor.series, scored.id);
  const { up, down, sinceMs } = baseline.drift;
  const forMs = levelContext.context.nowMs - sinceMs!;
  const numbers = numbersOf(levelContext, scored);
  return {
    kind: 'change-point',
    entity,
    metric,
    sinceMs,
    score: Math.abs(scored.z),
    severity: 'info',
    model: up > down ? upwardDriftDetectorName : 'cusum-down',
    explanation: statement('level-drifts', { metric, numbers, up: up > down, forMs }),
    numbers,
  };
}

/** Returns the numbers shown in a finding: a series' value, its normal range and the median of its peers. */
export type BaselineComparisonProvider = (id: SeriesId, value: number) => SignalNumbers;

/** Returns a function with which other detectors look up a series' normal range and the median of its peers. */
export function createBaselineComparisonProvider(
  levelContext: LevelDetectorContext,
  state: LevelDetectorState,
): BaselineComparisonProvider {
  return (id, value) => {
    const recent = state.recentOf(levelContext.context, id);
    const models = levelContext.models.get(id) ?? null;
    if (recent !== undefined) {
      const band = currentLevelBaseline(levelContext.context, value, { recent, id, models });
      return numbersOf(levelContext, { id, level: value, band, z: 0 });
    }
    const { entity, metric, unit } = seriesLabelsOf(levelContext.context.monitor.series, id);
    return {
      value,
      unit,
      usual: null,
      peers: peerMedianAndCount(levelContext.context, levelContext.levels, entity, metric),
    };
  };
}

function numbersOf({ context, levels }: LevelDetectorContext, { id, level, band }: ScoredLevel): SignalNumbers {
  const labels = seriesLabelsOf(context.monitor.series, id);
  const { center, spread, of } = band;
  return {
    value: level,
    unit: valueOrRateUnitOf(labels),
    usual: { low: Math.max(Math.min(0, center), center - 2 * spread), high: center + 2 * spread, of },
    peers: peerMedianAndCount(context, levels, labels.entity, labels.metric),
  };
}

function baselineOf(context: AnalysisContext, state: LevelDetectorState, id: SeriesId): SeriesBaseline | null {
  const known = state.get(id);
  // The baseline is frozen during an anomaly, for at most the length of the baseline window.
  if (known !== undefined && (isAnomalous(known) || context.nowMs - known.refreshedAtMs < refreshEveryMs)) {
    if (context.nowMs - known.refreshedAtMs < baselineWindowMs) return known;
  }
  const { entity, metric } = seriesLabelsOf(context.monitor.series, id);
  const isInIncident = inIncidentSinceMs(context.exclusions, entity) !== null;
  if (known !== undefined && isInIncident) return known;
  const recent =
    recordedBaseline(findOpenIncidentSignal(context.exclusions, 'level-high', entity, metric)) ??
    recentLevelBaseline(context, id);
  // Keep the old baseline if a long incident has left too few samples to compute a new one.
  if (recent === null) return known !== undefined && context.exclusions?.spans.has(entityKey(entity)) ? known : null;
  const { values, center, spread } = recent;
  const fresh: SeriesBaseline = {
    order: known?.order ?? state.added++,
    refreshedAtMs: context.nowMs,
    computedAtMs: context.nowMs,
    recent: { center, spread },
    strikesToRaise: strikesFor(values, center, spread),
    strikes: 0,
    beyond: 0,
    firstStrikeMs: 0,
    drift: known?.drift ?? createCusum(),
    finding: null,
    outlier: null,
  };
  state.set(id, fresh);
  return fresh;
}

/** The baseline from before an agent restart, as recorded in the signal of an open incident. */
function recordedBaseline(signal: Signal | undefined): ReturnType<typeof recentLevelBaseline> {
  const baseline = signal?.numbers?.usual;
  if (!baseline || baseline.high <= baseline.low) return null;
  return { values: [], center: (baseline.low + baseline.high) / 2, spread: (baseline.high - baseline.low) / 4 };
}

/**
 * Number of consecutive outliers needed for a finding: one more than the longest run of outliers in the history, within
 * bounds.
 */
function strikesFor(values: ArrayLike<number>, center: number, spread: number): number {
  let longest = 0;
  let run = 0;
  for (let i = 0; i < values.length; i += 1) {
    run = Math.abs(values[i]! - center) >= zToRaise * spread ? run + 1 : 0;
    longest = Math.max(longest, run);
  }
  return Math.min(strikesMax, Math.max(strikesMin, longest + 1));
}

function isAnomalous({ strikes, finding }: SeriesBaseline): boolean {
  return strikes > 0 || finding !== null;
}
