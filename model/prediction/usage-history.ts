import { hourMs, minuteMs } from '../time.ts';

/** A ring of equal time buckets. */
export interface Tier {
  readonly index: number;
  readonly bucketMs: number;
  readonly size: number;
  /** Its first cell among those of all tiers. */
  readonly offset: number;
}

const layout = [
  [5_000, 128],
  [30_000, 128],
  [5 * minuteMs, 128],
  [hourMs, 169],
  [4 * hourMs, 169],
] as const;

/** Finest first. They cover 10 min, 1 h, 10 h, a week and four weeks. */
export const tiers: readonly Tier[] = layout.map(([bucketMs, size], index) => ({
  index,
  bucketMs,
  size,
  offset: layout.slice(0, index).reduce((cells, [, earlier]) => cells + 2 * earlier, 0),
}));
const cellCount = layout.reduce((cells, [, size]) => cells + 2 * size, 0);

/** The extremes of a period. */
export interface UsageRange {
  readonly low: number;
  readonly lowAtMs: number;
  readonly high: number;
  readonly highAtMs: number;
  /** The number of buckets that have a sample. */
  readonly count: number;
}

/** The lowest and highest usage of a resource over four weeks, coarser with age, in under 6 kB. */
export class UsageHistory {
  readonly #cells = new Float32Array(cellCount).fill(Number.NaN);
  /** The number of each tier's newest bucket, counted from 1970. */
  readonly #newest = tiers.map(() => 0);
  firstAtMs = Number.POSITIVE_INFINITY;
  lastAtMs = Number.NEGATIVE_INFINITY;
  /** No bucket has ever been lower. */
  lowest = Number.POSITIVE_INFINITY;

  /** @param overMs the period that the extremes cover, around `atMs`; finer tiers learn nothing from it */
  add(atMs: number, low: number, high = low, overMs = 0): void {
    this.firstAtMs = Math.min(this.firstAtMs, atMs);
    this.lastAtMs = Math.max(this.lastAtMs, atMs);
    for (const tier of tiers) if (tier.bucketMs >= overMs) this.#put(tier, Math.floor(atMs / tier.bucketMs), low, high);
  }

  #put({ index, size, offset }: Tier, bucket: number, low: number, high: number): void {
    const cells = this.#cells;
    const newest = this.#newest[index] ?? 0;
    if (bucket <= newest - size || bucket < 0) return;
    for (let reused = Math.max(newest + 1, bucket - size + 1); reused <= bucket; reused += 1)
      cells[offset + 2 * (reused % size)] = Number.NaN;
    if (bucket > newest) this.#newest[index] = bucket;
    const cell = offset + 2 * (bucket % size);
    const knownLow = cells[cell] ?? Number.NaN;
    const isEmpty = Number.isNaN(knownLow);
    this.lowest = Math.min(this.lowest, Math.fround(low));
    cells[cell] = isEmpty ? low : Math.min(knownLow, low);
    cells[cell + 1] = isEmpty ? high : Math.max(cells[cell + 1] ?? high, high);
  }

  newestBucket({ index }: Tier): number {
    return this.#newest[index] ?? 0;
  }

  /** The extremes of the buckets `from` to `to`, both included; null without a sample. */
  buckets(tier: Tier, from: number, to: number): UsageRange | null {
    const { size, offset, bucketMs } = tier;
    const cells = this.#cells;
    const newest = this.newestBucket(tier);
    let low = Number.POSITIVE_INFINITY;
    let high = Number.NEGATIVE_INFINITY;
    let lowAt = 0;
    let highAt = 0;
    let count = 0;
    for (let bucket = Math.max(0, from, newest - size + 1), last = Math.min(to, newest); bucket <= last; bucket += 1) {
      const cell = offset + 2 * (bucket % size);
      const bucketLow = cells[cell] ?? Number.NaN;
      if (Number.isNaN(bucketLow)) continue;
      const bucketHigh = cells[cell + 1] ?? bucketLow;
      count += 1;
      if (bucketLow < low) {
        low = bucketLow;
        lowAt = bucket;
      }
      if (bucketHigh >= high) {
        high = bucketHigh;
        highAt = bucket;
      }
    }
    if (count === 0) return null;
    // In a rising series, a bucket's lowest value is its first and the highest its last.
    const highAtMs = Math.min(this.lastAtMs, (highAt + 1) * bucketMs);
    return { low, lowAtMs: Math.max(this.firstAtMs, lowAt * bucketMs), high, highAtMs, count };
  }

  /** The finest tier that still holds a time. */
  tierHolding(atMs: number): Tier | undefined {
    return tiers.find((tier) => Math.floor(atMs / tier.bucketMs) > this.newestBucket(tier) - tier.size);
  }

  /** The extremes from `fromMs` to `toMs`, as exactly as their age allows; null without a sample. */
  range(fromMs: number, toMs: number): UsageRange | null {
    const tier = this.tierHolding(fromMs) ?? tiers.at(-1);
    if (tier === undefined) return null;
    return this.buckets(tier, Math.floor(fromMs / tier.bucketMs), Math.floor(toMs / tier.bucketMs));
  }

  /** Takes over what another history knows of the time before this one began. */
  inherit(earlier: UsageHistory): void {
    for (const tier of tiers) {
      const last = Math.min(earlier.newestBucket(tier), Math.floor(this.firstAtMs / tier.bucketMs));
      const first = Math.max(last - tier.size + 1, Math.floor(earlier.firstAtMs / tier.bucketMs));
      for (let bucket = first; bucket <= last; bucket += 1) {
        const range = earlier.buckets(tier, bucket, bucket);
        if (range !== null) this.#put(tier, bucket, range.low, range.high);
      }
    }
    this.firstAtMs = Math.min(this.firstAtMs, earlier.firstAtMs);
  }

  /** The buckets of 5 min and more as `[tier, bucket, low, high]`, which is enough to remember cycles and slow growth. */
  coarseBuckets(): number[][] {
    return tiers.flatMap((tier) => {
      const first = this.newestBucket(tier) - tier.size + 1;
      return Array.from({ length: tier.bucketMs < 5 * minuteMs ? 0 : tier.size }, (_, age) => {
        const range = this.buckets(tier, first + age, first + age);
        const values = range === null ? [] : [range.low, range.high].map((value) => Number(value.toPrecision(4)));
        return [tier.index, first + age, ...values];
      }).filter((row) => row.length === 4);
    });
  }

  addCoarseBuckets(rows: readonly (readonly number[])[]): void {
    for (const [index = -1, bucket = 0, low = Number.NaN, high = Number.NaN] of rows) {
      const tier = tiers[index];
      if (tier === undefined || !Number.isInteger(bucket) || !Number.isFinite(low + high)) continue;
      this.#put(tier, bucket, low, high);
      this.firstAtMs = Math.min(this.firstAtMs, bucket * tier.bucketMs);
    }
  }
}
