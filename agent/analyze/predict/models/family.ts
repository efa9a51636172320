/** The input of a live forecast. */
export interface MinuteSeries {
  /** Mean per minute, oldest first, no gaps. */
  readonly values: Float64Array;
  /** Number of the last minute since 1970, which gives the time of day. */
  readonly endStep: number;
}

/** Result of a fit: `coefficients` are for the model, `parameters` for display. */
export interface ModelFit {
  readonly coefficients: readonly number[];
  readonly parameters: Readonly<Record<string, number>>;
}

/** A forecasting method. It keeps no state: a forecast depends only on the series and the fitted parameters. */
export interface Forecaster {
  readonly name: string;
  /** Minutes of history needed for a forecast. */
  readonly stepsMin: number;
  /**
   * Fits the method's parameters to a series; null if the method has none. Must finish quickly, because it runs in the
   * control loop.
   */
  readonly fit: ((series: MinuteSeries) => ModelFit | null) | null;
  /**
   * @param fit the last fit, null before the first
   * @param ahead steps after the end of the series, ascending, at most 60
   * @returns one value per step of `ahead`, or null if no forecast is possible
   */
  forecast(series: MinuteSeries, fit: ModelFit | null, ahead: readonly number[]): Float64Array | null;
}

/** One value per step of `ahead`. `Float64Array.from` would cost more than most forecasts do. */
export function forecastPath(ahead: readonly number[], valueAt: (steps: number) => number): Float64Array {
  const path = new Float64Array(ahead.length);
  for (let i = 0; i < path.length; i++) path[i] = valueAt(ahead[i]!);
  return path;
}

/**
 * Returns the fit with the lowest error on a grid of coefficients.
 * @param errorOf returns Infinity or NaN for invalid coefficients
 */
export function gridSearch(
  grid: readonly (readonly number[])[],
  names: readonly string[],
  errorOf: (coefficients: readonly number[]) => number,
): ModelFit | null {
  let best: readonly number[] | null = null;
  let least = Number.POSITIVE_INFINITY;
  for (const coefficients of grid) {
    const error = errorOf(coefficients);
    if (error >= least || Number.isNaN(error)) continue;
    least = error;
    best = coefficients;
  }
  if (best === null) return null;
  return { coefficients: best, parameters: Object.fromEntries(names.map((name, i) => [name, best[i]!])) };
}

/** All combinations of one value from each list. */
export function parameterGrid(...lists: readonly (readonly number[])[]): number[][] {
  return lists.reduce<number[][]>((rows, list) => rows.flatMap((row) => list.map((value) => [...row, value])), [[]]);
}

/**
 * Returns the mean of each block of `width` values, oldest first. Blocks are aligned so that the last one ends at the
 * newest value.
 */
export function downsampleByMean(values: Float64Array, width: number): Float64Array {
  const count = Math.floor(values.length / width);
  let at = values.length - count * width;
  const means = new Float64Array(count);
  for (let slot = 0; slot < count; slot++) {
    let sum = 0;
    for (const end = at + width; at < end; at++) sum += values[at]!;
    means[slot] = sum / width;
  }
  return means;
}
