import type { ScrapedSeries } from './scraped-series.ts';

/** Detects changes in the series that the inventory is built from. Most scrapes change none. */
export class SeriesChangeDetector {
  readonly #isPresenceOnly: (name: string) => boolean;
  readonly #series: ScrapedSeries[] = [];
  readonly #values: number[] = [];

  /** @param isPresenceOnly whether only the presence of a metric's series matters, not its value */
  constructor(isPresenceOnly: (name: string) => boolean) {
    this.#isPresenceOnly = isPresenceOnly;
  }

  hasChanged(lists: readonly (readonly ScrapedSeries[])[]): boolean {
    let isSame = true;
    let count = 0;
    for (const list of lists)
      for (const series of list) {
        const value = series.value();
        isSame &&=
          series === this.#series[count] && (value === this.#values[count] || this.#isPresenceOnly(series.name));
        this.#series[count] = series;
        this.#values[count++] = value;
      }
    isSame &&= count === this.#series.length;
    this.#series.length = count;
    return !isSame;
  }
}
