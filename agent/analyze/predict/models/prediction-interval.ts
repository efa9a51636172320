import { quantileOfSorted } from '../../../../model/statistics.ts';
import { scoredForecastMinutesAhead } from './scoreboard.ts';

/** Share of actual values that may fall outside the prediction interval. */
const missTarget = 0.2;
/** How quickly the prediction interval widens after a miss, and narrows after a hit. */
const missStep = 0.01;
const missMin = 0.02;
const missMax = 0.5;
/** Minimum number of residuals needed to estimate their tails. */
const residualsMin = 20;
const memory = 0.995;
/** Minimum number of checked prediction intervals before their hit rate is reported. */
const coverageMin = 20;

interface Band {
  readonly low: number;
  readonly middle: number;
  readonly high: number;
}

/**
 * State for computing prediction intervals from quantiles of a model's past errors. The quantiles widen after each miss
 * and narrow after each hit (I. Gibbs and E. Candes, "Adaptive Conformal Inference Under Distribution Shift", 2021).
 */
export interface PredictionIntervalState {
  /** Current target miss rate per horizon. */
  readonly miss: Float64Array;
  readonly pending: readonly (Band | null)[][];
  /**
   * Exponentially decayed totals: values inside the interval, values scored, absolute forecast error, and absolute
   * actual value.
   */
  inside: number;
  count: number;
  errorSum: number;
  sizeSum: number;
}

export function createPredictionIntervalState(): PredictionIntervalState {
  return {
    miss: new Float64Array(scoredForecastMinutesAhead.length).fill(missTarget),
    pending: scoredForecastMinutesAhead.map((ahead) => new Array<Band | null>(ahead).fill(null)),
    inside: 0,
    count: 0,
    errorSum: 0,
    sizeSum: 0,
  };
}

/**
 * Checks whether the actual value fell inside the intervals predicted for this minute, and adjusts the width of future
 * intervals.
 */
export function scorePredictionIntervals(state: PredictionIntervalState, step: number, actual: number): void {
  for (const [i, ahead] of scoredForecastMinutesAhead.entries()) {
    const band = state.pending[i]![step % ahead]!;
    state.pending[i]![step % ahead] = null;
    if (band === null || Number.isNaN(actual)) continue;
    const hit = actual >= band.low && actual <= band.high;
    state.miss[i] = Math.min(missMax, Math.max(missMin, state.miss[i]! + missStep * (missTarget - (hit ? 0 : 1))));
    state.inside = memory * state.inside + (hit ? 1 : 0);
    state.count = memory * state.count + 1;
    state.errorSum = memory * state.errorSum + Math.abs(actual - band.middle);
    state.sizeSum = memory * state.sizeSum + Math.abs(actual);
  }
}

export function addPendingPredictionInterval(
  state: PredictionIntervalState,
  step: number,
  at: number,
  band: Band,
): void {
  state.pending[at]![step % scoredForecastMinutesAhead[at]!] = band;
}

export function intervalCoverageRatio({ inside, count }: PredictionIntervalState): number | null {
  return count < coverageMin ? null : inside / count;
}

export function forecastErrorRatio({ errorSum, sizeSum, count }: PredictionIntervalState): number | null {
  return count < coverageMin || sizeSum === 0 ? null : errorSum / sizeSum;
}

/**
 * Returns how far the prediction interval extends below and above the forecast.
 * @param scatter typical change per minute; used while there are too few past errors
 */
export function predictionIntervalOffsets(
  state: PredictionIntervalState,
  residuals: readonly number[],
  at: number,
  scatter: number,
): { readonly down: number; readonly up: number } {
  if (residuals.length < residualsMin) {
    const spread = 1.2816 * scatter * Math.sqrt(scoredForecastMinutesAhead[at]!);
    return { down: -spread, up: spread };
  }
  const sorted = new Float64Array(residuals).sort();
  const tail = state.miss[at]! / 2;
  return { down: Math.min(0, quantileOfSorted(sorted, tail)), up: Math.max(0, quantileOfSorted(sorted, 1 - tail)) };
}
