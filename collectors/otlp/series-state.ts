import { sum } from '../../model/statistics.ts';
import type { HistogramBuckets } from '../../model/telemetry/point.ts';

interface SeriesState {
  /** Running total of a delta series. */
  total: number;
  buckets: HistogramBuckets | null;
  /** The latest value from each container. Set only for a series that is the sum over a pod's containers. */
  parts?: Map<string, { readonly value: number; readonly atMs: number }>;
}

/**
 * How long a container's last value counts towards its pod's sum. SDKs export once a minute, so this allows for two
 * missed exports.
 */
const partTtlMs = 150_000;
const partsMax = 64;

/**
 * Per-series state of one OTLP sender, used to accumulate delta points and to turn cumulative histograms into deltas.
 */
export class OtlpSeriesState {
  readonly #series = new Map<string, SeriesState>();
  readonly #seriesMax: number;

  /** @param seriesMax maximum number of series; the least recently used is evicted first */
  constructor(seriesMax = 5_000) {
    this.#seriesMax = seriesMax;
  }

  /** Adds a delta and returns the running total. */
  total(key: string, increase: number): number {
    const state = this.#stateOf(key);
    state.total += increase;
    return state.total;
  }

  /**
   * Records the value of one container (`part`), and returns the sum of the latest values of all containers in the
   * series.
   */
  sumOfParts(key: string, part: string, value: number, atMs: number): number {
    const state = this.#stateOf(key);
    state.parts ??= new Map();
    const { parts } = state;
    for (const [name, one] of parts) if (name === part || Math.abs(atMs - one.atMs) > partTtlMs) parts.delete(name);
    const others = parts.values().reduce((sum, one) => sum + one.value, 0);
    if (parts.size < partsMax) parts.set(part.slice(0, 512), { value, atMs });
    return others + value;
  }

  /** Bucket counts since the previous point. Null for the first point, and after a reset or a change of bounds. */
  bucketDelta(key: string, buckets: HistogramBuckets): HistogramBuckets | null {
    const state = this.#stateOf(key);
    const before = state.buckets;
    state.buckets = buckets;
    if (before === null) return null;
    const counted = new Map(before.counts.map((count, i) => [before.bounds[i], count]));
    const counts = buckets.counts.map((count, i) => count - (counted.get(buckets.bounds[i]) ?? 0));
    const bounds = new Set(buckets.bounds);
    const isSameScale = before.bounds.every((bound, i) => before.counts[i] === 0 || bounds.has(bound));
    return isSameScale && counts.every((count) => count >= 0) ? { ...buckets, counts } : null;
  }

  #stateOf(key: string): SeriesState {
    const state = this.#series.get(key) ?? { total: 0, buckets: null };
    this.#series.delete(key);
    this.#series.set(key, state);
    if (this.#series.size > this.#seriesMax) this.#series.delete(this.#series.keys().next().value!);
    return state;
  }
}

/**
 * Estimates a quantile by linear interpolation within its bucket. Returns the lower bound for the unbounded last
 * bucket, and NaN for an empty histogram.
 */
export function histogramQuantile({ bounds, counts }: HistogramBuckets, share: number): number {
  const rank = share * sum(counts);
  let below = 0;
  for (const [i, count] of counts.entries()) {
    if (count > 0 && below + count >= rank) {
      const upper = bounds[i];
      const lower = bounds[i - 1] ?? Math.min(0, upper ?? 0);
      return upper === undefined ? lower : lower + ((upper - lower) * (rank - below)) / count;
    }
    below += count;
  }
  return Number.NaN;
}
