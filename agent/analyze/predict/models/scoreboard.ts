/** Forecasts are checked against actual values at these distances, in minutes ahead. */
export const scoredForecastMinutesAhead: readonly number[] = [1, 5, 15, 30, 60];
/** Residuals retained per horizon for the prediction intervals. */
const residualsMax = 120;
/** Older forecast errors are multiplied by this whenever a new one is added, so about the last 150 count. */
const memory = 0.9933;
/** Minimum number of scores before a mean is reported. */
const scoresMin = 12;

/**
 * Running accuracy of one model on one series. Each forecast is stored and scored once the actual value arrives (A. P.
 * Dawid 1984).
 */
export interface ForecastScoreboard {
  scored: number;
  /** Per horizon: decayed sum of absolute errors, and decayed count. */
  readonly errorSum: Float64Array;
  readonly weight: Float64Array;
  /** Forecasts that await their actual value: one ring buffer per forecast horizon, with NaN in empty positions. */
  readonly pending: readonly Float64Array[];
  /** Per horizon: the last residuals (actual minus forecast), oldest first. */
  readonly residuals: number[][];
}

export function createForecastScoreboard(): ForecastScoreboard {
  return {
    scored: 0,
    errorSum: new Float64Array(scoredForecastMinutesAhead.length),
    weight: new Float64Array(scoredForecastMinutesAhead.length),
    pending: scoredForecastMinutesAhead.map((ahead) => new Float64Array(ahead).fill(Number.NaN)),
    residuals: scoredForecastMinutesAhead.map(() => []),
  };
}

/** Scores the forecasts for this step against the actual value. Call before `addPendingForecast` for the same step. */
export function scoreDueForecasts(board: ForecastScoreboard, step: number, actual: number): void {
  for (let i = 0; i < scoredForecastMinutesAhead.length; i++) {
    const predicted = board.pending[i]![step % scoredForecastMinutesAhead[i]!]!;
    board.pending[i]![step % scoredForecastMinutesAhead[i]!] = Number.NaN;
    if (Number.isNaN(predicted) || Number.isNaN(actual)) continue;
    board.scored += 1;
    board.errorSum[i] = memory * board.errorSum[i]! + Math.abs(actual - predicted);
    board.weight[i] = memory * board.weight[i]! + 1;
    const residuals = board.residuals[i]!;
    residuals.push(actual - predicted);
    if (residuals.length > residualsMax) residuals.shift();
  }
}

/** @param forecast one value per entry of `scoredForecastMinutesAhead` */
export function addPendingForecast(board: ForecastScoreboard, step: number, forecast: ArrayLike<number>): void {
  for (let i = 0; i < scoredForecastMinutesAhead.length; i++)
    board.pending[i]![step % scoredForecastMinutesAhead[i]!] = forecast[i]!;
}

export function isScoredAtEveryHorizon(board: ForecastScoreboard): boolean {
  return board.weight.every((weight) => weight >= scoresMin);
}

/** Recent mean absolute error over all horizons with enough scores; null if there are none. */
export function meanForecastError(board: ForecastScoreboard): number | null {
  let sum = 0;
  let horizons = 0;
  for (let i = 0; i < scoredForecastMinutesAhead.length; i++) {
    if (board.weight[i]! < scoresMin) continue;
    sum += board.errorSum[i]! / board.weight[i]!;
    horizons += 1;
  }
  return horizons === 0 ? null : sum / horizons;
}

/**
 * Returns a model's error divided by that of a reference model; null if either has too few scores. The ratio is
 * computed per forecast horizon and then averaged, so that long horizons do not dominate.
 */
export function errorRatioToReference(board: ForecastScoreboard, reference: ForecastScoreboard): number | null {
  let sum = 0;
  let horizons = 0;
  for (let i = 0; i < scoredForecastMinutesAhead.length; i++) {
    if (board.weight[i]! < scoresMin || reference.weight[i]! < scoresMin) continue;
    const theirs = reference.errorSum[i]! / reference.weight[i]!;
    const ours = board.errorSum[i]! / board.weight[i]!;
    // If the reference has no error, avoid dividing by zero: the ratio is 1 if this model has none either, else 2.
    sum += theirs === 0 ? (ours === 0 ? 1 : 2) : Math.min(10, ours / theirs);
    horizons += 1;
  }
  return horizons === 0 ? null : sum / horizons;
}

/** Share of their weight that old scores keep after a drift. */
const retainedAfterDrift = 0.2;

export function decayForecastScores(board: ForecastScoreboard): void {
  for (let i = 0; i < scoredForecastMinutesAhead.length; i++) {
    board.errorSum[i] = board.errorSum[i]! * retainedAfterDrift;
    board.weight[i] = board.weight[i]! * retainedAfterDrift;
    board.residuals[i]!.splice(0, Math.floor(board.residuals[i]!.length * (1 - retainedAfterDrift)));
  }
}
