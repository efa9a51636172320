/** Adds from first to last. The order affects rounding, and so the simulator's state hash. */
export function sum(values: ArrayLike<number>): number {
  let total = 0;
  for (let i = 0; i < values.length; i++) total += values[i]!;
  return total;
}

/** NaN for an empty array. */
export function mean(values: ArrayLike<number>): number {
  return sum(values) / values.length;
}

/** Interpolates between the two middle values of an even count; NaN for an empty array. */
export function median(values: readonly number[]): number {
  return quantile(values, 0.5);
}

/** The greater of the two middle values of an even count, so always one of `values`; NaN for an empty array. */
export function upperMedian(values: readonly number[]): number {
  return upperMedianOrNull(values) ?? Number.NaN;
}

export function upperMedianOrNull(values: readonly number[]): number | null {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? null;
}

/**
 * Quantile of unsorted values, for a `probability` from 0 to 1; NaN for an empty array. Equal to `quantileOfSorted` for
 * finite values, but at an exact rank it does not read the next value, which may be infinite.
 */
export function quantile(values: readonly number[], probability: number): number {
  if (values.length === 0) return Number.NaN;
  const sorted = new Float64Array(values).sort();
  const at = probability * (sorted.length - 1);
  const low = Math.floor(at);
  return sorted[low]! + (at - low) * (sorted[Math.ceil(at)]! - sorted[low]!);
}

/** Linear interpolation between order statistics (Hyndman and Fan 1996, type 7); NaN for an empty array. */
export function quantileOfSorted(sorted: ArrayLike<number>, probability: number): number {
  const n = sorted.length;
  if (n === 0) return Number.NaN;
  const at = (n - 1) * Math.min(1, Math.max(0, probability));
  const below = Math.floor(at);
  const low = sorted[below]!;
  const high = sorted[Math.min(below + 1, n - 1)]!;
  return low + (high - low) * (at - below);
}

/**
 * The slope between every two points, whose median is the Theil-Sen slope.
 * @param slopes takes them from index 0: an empty array, or a buffer that is large enough
 */
export function pairwiseSlopes<Slopes extends number[] | Float64Array>(
  xs: ArrayLike<number>,
  ys: ArrayLike<number>,
  slopes: Slopes,
): Slopes {
  for (let i = 0, count = 0; i < ys.length; i++)
    for (let j = i + 1; j < ys.length; j++) slopes[count++] = (ys[j]! - ys[i]!) / (xs[j]! - xs[i]!);
  return slopes;
}
