import { memoizeWeak } from '../../model/collections/memoize.ts';
import { minuteMs } from '../../model/time.ts';
import type { PrometheusSource } from './source.ts';

/** The most common scrape interval. */
export const defaultPollIntervalMs = 15_000;
/** A new sample waits for up to one poll, and a plan needs data of the last minute. */
const pollIntervalMsMax = 30_000;

/** How often a server is worth polling. Set when its scrape intervals are measured. */
export const pollPaceOf = memoizeWeak((_: PrometheusSource) => ({ intervalMs: defaultPollIntervalMs }));

/** @param scrapeIntervalsMs of each job; undefined if it is unknown, as for pushed series */
export function pollIntervalMsFor(scrapeIntervalsMs: readonly (number | undefined)[]): number {
  const fastestMs = scrapeIntervalsMs.reduce((least: number, ms = 0) => Math.min(least, ms), pollIntervalMsMax);
  return Math.max(defaultPollIntervalMs, fastestMs);
}

/** The window of a rate over targets whose own scrape interval is not known. */
export const rateWindowMsOf = (source: PrometheusSource): number =>
  Math.max(minuteMs, 4 * pollPaceOf(source).intervalMs);
