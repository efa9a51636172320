/** Lines that were written close together. */
interface Stretch {
  fromMs: number;
  toMs: number;
  count: number;
}

const stretchMs = 10_000;
const stretchesMax = 24;

/**
 * When the lines of one template were written, in under 1 KB however long it has been watched. Recent times are exact to
 * 10 s, and older ones ever coarser. The times of the first and of the last line stay exact.
 */
export class LineCounts {
  /** Oldest first. */
  readonly #stretches: Stretch[] = [];
  total = 0;

  get firstAtMs(): number {
    return this.#stretches[0]?.fromMs ?? 0;
  }

  get lastAtMs(): number {
    return this.#stretches.at(-1)?.toMs ?? 0;
  }

  /** @returns true if the line begins a new stretch */
  add(atMs: number): boolean {
    this.total += 1;
    // Replicas are read in turns, so a line may be older than the last one.
    const index = this.#stretches.findLastIndex(({ fromMs }) => fromMs <= atMs);
    const stretch = this.#stretches[index];
    if (stretch !== undefined && (atMs <= stretch.toMs || atMs - stretch.fromMs < stretchMs)) {
      stretch.toMs = Math.max(stretch.toMs, atMs);
      stretch.count += 1;
      return false;
    }
    this.#stretches.splice(index + 1, 0, { fromMs: atMs, toMs: atMs, count: 1 });
    if (this.#stretches.length > stretchesMax) this.#joinTwo();
    return true;
  }

  /** An estimate of the lines after `fromMs` and up to `toMs`. */
  between(fromMs: number, toMs: number): number {
    let lines = 0;
    for (const stretch of this.#stretches) {
      if (stretch.toMs <= fromMs || stretch.fromMs > toMs) continue;
      const overlapMs = Math.min(toMs, stretch.toMs) - Math.max(fromMs, stretch.fromMs);
      lines += stretch.count * (stretch.toMs === stretch.fromMs ? 1 : overlapMs / (stretch.toMs - stretch.fromMs));
    }
    return lines;
  }

  /** The time of the first line after a time; undefined if there is none. */
  firstAfter(atMs: number): number | undefined {
    const stretch = this.#stretches.find(({ toMs }) => toMs > atMs);
    return stretch && Math.max(stretch.fromMs, atMs);
  }

  /** Joins the two neighbours that are shortest for their age. A long silence is therefore kept. */
  #joinTwo(): void {
    const [stretches, endMs] = [this.#stretches, this.lastAtMs + stretchMs];
    let [best, leastRatio] = [1, Infinity];
    for (const [index, { toMs }] of stretches.entries()) {
      const ratio = (toMs - (stretches[index - 1]?.fromMs ?? -Infinity)) / (endMs - toMs);
      if (ratio < leastRatio) [best, leastRatio] = [index, ratio];
    }
    const [later] = stretches.splice(best, 1);
    const earlier = stretches[best - 1];
    if (earlier && later) Object.assign(earlier, { toMs: later.toMs, count: earlier.count + later.count });
  }
}
