/** Season length and forecast horizon of a regularly sampled series. */
export interface Seasonality {
  /** Samples per day. */
  readonly season: number;
  /** Samples to forecast. */
  readonly horizon: number;
}

/** Samples that make about one hour when the season is a day. */
export function samplesPerHour(season: number): number {
  return Math.max(1, Math.floor(season / 24));
}

/**
 * Replaces each gap (NaN or infinite) with the sample one season earlier. Falls back to the previous sample, then to
 * the first finite one. A series with no finite sample is returned unchanged.
 */
export function fillGapsFromLastSeason(values: ArrayLike<number>, season: number): Float64Array {
  const filled = Float64Array.from(values);
  const first = filled.find((value) => Number.isFinite(value));
  if (first === undefined) return filled;
  for (let i = 0; i < filled.length; i++) {
    if (!Number.isFinite(filled[i]!)) filled[i] = filled[i - season] ?? filled[i - 1] ?? first;
  }
  return filled;
}

export function meanOfRange(values: ArrayLike<number>, from: number, to: number): number {
  let sum = 0;
  for (let i = from; i < to; i++) sum += values[i]!;
  return sum / (to - from);
}

export function meanAbsoluteError(actual: ArrayLike<number>, forecast: ArrayLike<number>, length: number): number {
  let sum = 0;
  for (let i = 0; i < length; i++) sum += Math.abs(actual[i]! - forecast[i]!);
  return sum / length;
}
