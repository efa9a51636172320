import type { ScrapedSeries } from './scraped-series.ts';

/** Notices whether the series of which an inventory is made have changed. Most scrapes change none. */
export class FactWatch {
  readonly #isCounted: (name: string) => boolean;
  #series: readonly ScrapedSeries[] = [];
  #values = new Float64Array(0);

  /** @param isCounted whether only the presence of such a series matters, and not its value */
  constructor(isCounted: (name: string) => boolean) {
    this.#isCounted = isCounted;
  }

  /** Since the last call. */
  hasChanged(series: readonly ScrapedSeries[]): boolean {
    const isSame = (one: ScrapedSeries, i: number) =>
      one === this.#series[i] && (one.value() === this.#values[i] || this.#isCounted(one.name));
    if (series.length === this.#series.length && series.every(isSame)) return false;
    this.#series = series;
    this.#values = new Float64Array(series.length);
    for (let i = 0; i < series.length; i += 1) this.#values[i] = series[i]!.value();
    return true;
  }
}
