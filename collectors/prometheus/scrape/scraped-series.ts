import { widened } from '../../../model/widened.ts';
import type { Labels, Point, Series } from '../series.ts';

/** The last two points of every series of a page, in one array. The time of a point that is missing is NaN. */
export class PagePoints {
  #numbers = new Float64Array(0);

  grow(slots: number): void {
    this.#numbers = widened(this.#numbers, 4 * slots);
  }

  clear(slot: number): void {
    this.#numbers.fill(Number.NaN, 4 * slot, 4 * slot + 4);
  }

  /** The point before it is the newest one that is older. */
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

/** Series that are added up. The members are linked by `next`, in the order in which they were given. */
export interface Group<State> {
  readonly key: string;
  readonly state: State;
  first: ScrapedSeries;
  last: ScrapedSeries;
  pass: number;
}

/** What a series needs of its page. */
export interface SeriesHome {
  readonly points: PagePoints;
  labelsOf(slot: number): Labels;
}

/** One series for as long as it is on its page. */
export class ScrapedSeries implements Series {
  readonly name: string;
  /** Kept by `Grouping`: its group, null if it has none, undefined before that is known; and the next member. */
  group: Group<unknown> | null | undefined = undefined;
  next: ScrapedSeries | null = null;
  #labels: Labels | null;
  readonly #home: SeriesHome;
  readonly #slot: number;

  constructor(labels: Labels, home: SeriesHome, slot: number) {
    this.name = labels.__name__!;
    this.#labels = labels;
    this.#home = home;
    this.#slot = slot;
  }

  /** The same object until `dropLabels`. */
  get labels(): Labels {
    this.#labels ??= this.#home.labelsOf(this.#slot);
    return this.#labels;
  }

  /** They take more memory than all the rest, and can be parsed again. */
  dropLabels(): void {
    this.#labels = null;
  }

  atMs(back = 0): number {
    return this.#home.points.atMs(this.#slot, back);
  }

  value(back = 0): number {
    return this.#home.points.value(this.#slot, back);
  }

  get points(): Point[] {
    const newest = { atMs: this.atMs(), value: this.value() };
    return Number.isNaN(this.atMs(1)) ? [newest] : [{ atMs: this.atMs(1), value: this.value(1) }, newest];
  }
}
