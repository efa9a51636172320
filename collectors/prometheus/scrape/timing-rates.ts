import type { Labels, Series } from '../series.ts';
import { Grouping } from './grouping.ts';
import type { ScrapedSeries } from './scraped-series.ts';

/** Growth per second of the buckets and sums of request histograms, added up per process. */
export class TimingRates {
  readonly #grouping = new Grouping<{ readonly histogram: string; readonly labels: Labels }>();

  /** By the name of the histogram, with the time between two scrapes; that is 0 before there are two. */
  of(lists: Iterable<readonly ScrapedSeries[]>): { rates: Map<string, Series[]>; overMs: number } {
    const rates = new Map<string, Series[]>();
    let overMs = 0;
    for (const { state, first } of this.#grouping.regroup(lists, (series) => this.#place(series))) {
      let [atMs, value] = [Number.NaN, 0];
      for (let one: ScrapedSeries | null = first; one !== null; one = one.next) {
        const ms = one.atMs() - one.atMs(1);
        if (Number.isNaN(ms)) continue;
        // A smaller value is a counter that was reset.
        value += (1_000 * (one.value() >= one.value(1) ? one.value() - one.value(1) : one.value())) / ms;
        atMs = one.atMs();
        overMs ||= ms;
      }
      if (Number.isNaN(atMs)) continue;
      if (!rates.has(state.histogram)) rates.set(state.histogram, []);
      rates.get(state.histogram)!.push({ labels: state.labels, points: [{ atMs, value }] });
    }
    return { rates, overMs };
  }

  #place(series: ScrapedSeries) {
    const [, histogram] = /^(.+)_(?:bucket|sum)$/.exec(series.name) ?? [];
    const { job = '', instance = '', le } = series.labels;
    series.dropLabels();
    if (histogram === undefined) return null;
    const labels = { job, instance, ...(le === undefined ? {} : { le }) };
    return this.#grouping.groupOf(`${histogram} ${job} ${instance} ${le}`, series, () => ({ histogram, labels }));
  }
}
