import { pairwiseSlopes } from '../../../model/statistics.ts';

/** Reused buffer: medians are computed constantly, and allocating an array costs more than the median. */
let scratch = new Float64Array(256);

/** Median of unsorted numbers; NaN if there are none. */
export function median(values: ArrayLike<number>): number {
  if (scratch.length < values.length) scratch = new Float64Array(2 * values.length);
  scratch.set(values);
  return middleOf(scratch, values.length);
}

/** Median of the values from index `from` up to, but not including, `to`. */
function medianOfRange(values: Float64Array, from: number, to: number): number {
  if (scratch.length < to - from) scratch = new Float64Array(2 * (to - from));
  for (let i = from; i < to; i += 1) scratch[i - from] = values[i]!;
  return middleOf(scratch, to - from);
}

export function medianDeviation(values: ArrayLike<number>, center: number): number {
  if (scratch.length < values.length) scratch = new Float64Array(2 * values.length);
  for (let i = 0; i < values.length; i += 1) scratch[i] = Math.abs(values[i]! - center);
  return middleOf(scratch, values.length);
}

export function medianAndMad(values: ArrayLike<number>): { readonly center: number; readonly deviation: number } {
  const center = median(values);
  return { center, deviation: medianDeviation(values, center) };
}

/** Median of sorted numbers with one of them left out. */
export function leaveOneOutMedian(sorted: Float64Array, left: number): number {
  const at = (rank: number) => (sorted[rank]! < left ? sorted[rank]! : sorted[rank + 1]!);
  const low = at((sorted.length - 2) >> 1);
  return low + (at((sorted.length - 1) >> 1) - low) / 2;
}

function middleOf(values: Float64Array, count: number): number {
  if (count === 0) return Number.NaN;
  const rank = (count - 1) >> 1;
  const low = select(values, count, rank);
  if (count % 2 === 1) return low;
  let high = values[rank + 1]!;
  for (let i = rank + 2; i < count; i += 1) if (values[i]! < high) high = values[i]!;
  return low + (high - low) / 2;
}

/**
 * Quickselect: returns the value of a rank in linear time, leaving no smaller value after it (C. A. R. Hoare,
 * "Algorithm 65: Find", 1961).
 */
function select(values: Float64Array, count: number, rank: number): number {
  for (let from = 0, to = count - 1; from < to;) {
    const pivot = values[rank]!;
    let left = from;
    let right = to;
    while (left <= right) {
      while (values[left]! < pivot) left += 1;
      while (values[right]! > pivot) right -= 1;
      if (left > right) break;
      const moved = values[left]!;
      values[left++] = values[right]!;
      values[right--] = moved;
    }
    if (right < rank) from = left;
    if (left > rank) to = right;
  }
  return values[rank]!;
}

/** Makes the median absolute deviation of a normal sample estimate its standard deviation (Rousseeuw and Croux 1993). */
export const madToSigma = 1.4826;

export interface LinearTrend {
  /** Median slope per ms. */
  readonly slope: number;
  /** Mann-Kendall z: the significance of a monotonic trend. */
  readonly z: number;
  /** Fitted value at the last point. */
  readonly atEnd: number;
}

/**
 * Theil-Sen line: the median of all pairwise slopes, which tolerates up to 29 % of outliers:
 * P. K. Sen, "Estimates of the regression coefficient based on Kendall's tau", 1968. The cost is
 * quadratic, so pass at most about 50 points, in time order.
 */
export function theilSen(atMs: ArrayLike<number>, values: ArrayLike<number>, pointsMin = 8): LinearTrend | null {
  const n = values.length;
  if (n < pointsMin) return null;
  if (scratch.length < (n * n) / 2) scratch = new Float64Array(n * n);
  const count = (n * (n - 1)) / 2;
  const slope = select(pairwiseSlopes(atMs, values, scratch), count, count >> 1);
  const end = atMs[n - 1]!;
  const levels: number[] = [];
  for (let i = 0; i < n; i += 1) levels.push(values[i]! - slope * (atMs[i]! - end));
  const atEnd = median(levels);
  return {
    slope,
    z: kendallZ(values),
    atEnd,
  };
}

/** Mann-Kendall z of values in time order. */
function kendallZ(values: ArrayLike<number>): number {
  let kendall = 0;
  for (let i = 0; i < values.length; i += 1)
    for (let j = i + 1; j < values.length; j += 1) kendall += Math.sign(values[j]! - values[i]!);
  return kendall / kendallSigma(values.length);
}

const kendallSigma = (n: number): number => Math.sqrt((n * (n - 1) * (2 * n + 5)) / 18);

export interface TimedValues {
  readonly atMs: ArrayLike<number>;
  readonly values: ArrayLike<number>;
}

/** Downsamples a window to at most `points` values, each the median of an equal share of the samples. */
export function downsampleByMedian(
  { atMs, values }: { readonly atMs: Float64Array; readonly values: Float64Array },
  points: number,
): TimedValues {
  const n = values.length;
  if (n <= points) return { atMs, values };
  const thinned = { atMs: new Float64Array(points), values: new Float64Array(points) };
  for (let p = 0; p < points; p += 1) {
    const from = Math.floor((p * n) / points);
    const to = Math.floor(((p + 1) * n) / points);
    thinned.atMs[p] = atMs[(from + to - 1) >> 1]!;
    thinned.values[p] = medianOfRange(values, from, to);
  }
  return thinned;
}
