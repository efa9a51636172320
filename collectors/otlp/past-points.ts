import type { Buckets } from '../../model/point.ts';

interface Past {
  /** Of what comes as increases. */
  total: number;
  buckets: Buckets | null;
  /** The newest value of each container, where several make up a series. */
  parts?: Map<string, { readonly value: number; readonly atMs: number }>;
}

/** SDKs export once a minute; a container that missed two exports is gone. */
const partLastsMs = 150_000;
const partsMax = 64;

/**
 * What one sender told last of each series, where a point means nothing alone: increases add up to a sum, and of a
 * histogram that counts since its start only what is new tells how things are now.
 */
export class PastPoints {
  readonly #series = new Map<string, Past>();
  readonly #seriesMax: number;

  /** @param seriesMax so many are remembered, those that were longest not heard of forgotten first */
  constructor(seriesMax = 5_000) {
    this.#seriesMax = seriesMax;
  }

  /** The sum of all increases so far. */
  total(key: string, increase: number): number {
    const past = this.#of(key);
    past.total += increase;
    return past.total;
  }

  /** The sum of the newest value of each part, with this one. */
  sumOfParts(key: string, part: string, value: number, atMs: number): number {
    const past = this.#of(key);
    past.parts ??= new Map();
    const { parts } = past;
    for (const [name, one] of parts) if (name === part || Math.abs(atMs - one.atMs) > partLastsMs) parts.delete(name);
    const others = parts.values().reduce((sum, one) => sum + one.value, 0);
    if (parts.size < partsMax) parts.set(part.slice(0, 512), { value, atMs });
    return others + value;
  }

  /** What was measured since the point before; null where there is none, or its process was another one. */
  newIn(key: string, buckets: Buckets): Buckets | null {
    const past = this.#of(key);
    const before = past.buckets;
    past.buckets = buckets;
    if (before === null) return null;
    const counted = new Map(before.counts.map((count, i) => [before.bounds[i], count]));
    const counts = buckets.counts.map((count, i) => count - (counted.get(buckets.bounds[i]) ?? 0));
    const bounds = new Set(buckets.bounds);
    const isSameScale = before.bounds.every((bound, i) => before.counts[i] === 0 || bounds.has(bound));
    return isSameScale && counts.every((count) => count >= 0) ? { ...buckets, counts } : null;
  }

  #of(key: string): Past {
    const past = this.#series.get(key) ?? { total: 0, buckets: null };
    this.#series.delete(key);
    this.#series.set(key, past);
    if (this.#series.size > this.#seriesMax) this.#series.delete(this.#series.keys().next().value!);
    return past;
  }
}

/** Within the bucket in which it falls, linear; what is in the last one is at least its lower bound. NaN of nothing. */
export function quantileOf({ bounds, counts }: Buckets, share: number): number {
  const rank = share * counts.reduce((sum, count) => sum + count, 0);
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
