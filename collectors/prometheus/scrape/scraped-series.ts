import { growTypedArray } from '../../../model/collections/grow-typed-array.ts';
import type { PrometheusLabels, PrometheusSeries, SeriesPoint } from '../series.ts';

/** The last two points of every series of one target, in a single array. A missing point has the timestamp NaN. */
export class ScrapedPoints {
  #numbers = new Float64Array(0);

  grow(slots: number): void {
    this.#numbers = growTypedArray(this.#numbers, 4 * slots);
  }

  clear(slot: number): void {
    this.#numbers.fill(Number.NaN, 4 * slot, 4 * slot + 4);
  }

  /**
   * Stores a series' newest point. The point that it replaces is kept as the previous point, unless that one is not
   * older.
   */
  push(slot: number, atMs: number, value: number): void {
    const numbers = this.#numbers;
    const at = 4 * slot;
    if (numbers[at]! < atMs) {
      numbers[at + 2] = numbers[at]!;
      numbers[at + 3] = numbers[at + 1]!;
    } else if (!(numbers[at + 2]! < atMs)) numbers[at + 2] = Number.NaN;
    numbers[at] = atMs;
    numbers[at + 1] = value;
  }

  /** @param back 0 for the newest point, 1 for the one before */
  atMs(slot: number, back = 0): number {
    return this.#numbers[4 * slot + 2 * back]!;
  }

  value(slot: number, back = 0): number {
    return this.#numbers[4 * slot + 2 * back + 1]!;
  }
}

/** A group of series whose values are summed. They form a linked list from `first` to `last`. */
export interface SeriesGroup<State> {
  readonly key: string;
  readonly state: State;
  first: ScrapedSeries;
  last: ScrapedSeries;
  pass: number;
}

/** The per-target storage from which a series reads its points and labels. */
export interface ScrapedSeriesStore {
  readonly points: ScrapedPoints;
  labelsOf(slot: number): PrometheusLabels;
}

/** A series of a scrape target, which lives for as long as the target exposes it. */
export class ScrapedSeries implements PrometheusSeries {
  readonly name: string;
  /**
   * The group of series that this one is summed with: null for none, undefined until `ScrapedSeriesGrouper` assigns it.
   * `next` is the following series in that group.
   */
  group: SeriesGroup<unknown> | null | undefined = undefined;
  next: ScrapedSeries | null = null;
  #labels: PrometheusLabels | null;
  readonly #store: ScrapedSeriesStore;
  readonly #slot: number;

  constructor(labels: PrometheusLabels, store: ScrapedSeriesStore, slot: number) {
    this.name = labels.__name__!;
    this.#labels = labels;
    this.#store = store;
    this.#slot = slot;
  }

  /** Returns the same object until `dropLabels` is called. */
  get labels(): PrometheusLabels {
    this.#labels ??= this.#store.labelsOf(this.#slot);
    return this.#labels;
  }

  /** Frees the labels, which take most of the memory and can be parsed again. */
  dropLabels(): void {
    this.#labels = null;
  }

  atMs(back = 0): number {
    return this.#store.points.atMs(this.#slot, back);
  }

  value(back = 0): number {
    return this.#store.points.value(this.#slot, back);
  }

  get points(): SeriesPoint[] {
    const newest = { atMs: this.atMs(), value: this.value() };
    return Number.isNaN(this.atMs(1)) ? [newest] : [{ atMs: this.atMs(1), value: this.value(1) }, newest];
  }
}
