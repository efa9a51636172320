import { quantileOfSorted } from '../../model/statistics.ts';
import { forecastByEnsemble } from '../analyze/predict/forecast/ensemble.ts';
import { fitPeakLoadModel, type PeakLoadModel, RecentLoadStats, slotsPerDay } from './peak-fit.ts';

export const loadForecastIntervalMs = 300_000;
export const forecastIntervalsPerHour = 12;
const retainedSlots = 28 * slotsPerDay;
const renewEverySlots = 6 * forecastIntervalsPerHour;

/** Load history of one workload, as plain data that is persisted across restarts. */
export interface LoadHistory {
  /** Index of the first five-minute interval in this history, counted from the Unix epoch. */
  firstSlot: number;
  /** Peak load in each five-minute interval; null if not measured. The last interval is still in progress. */
  loads: (number | null)[];
  /**
   * Forecast load for each five-minute interval, up to one day ahead. Past intervals keep the forecast that was made
   * for them.
   */
  usual: (number | null)[];
}

export const emptyLoadHistory = (): LoadHistory => ({ firstSlot: 0, loads: [], usual: [] });

/**
 * Forecasts one workload's load. An ensemble of models forecasts the next day. The next minutes are corrected by how
 * far the recent load deviated from that forecast.
 */
export class LoadForecast {
  readonly history: LoadHistory;
  /** Cached peak-load models, keyed by the number of five-minute intervals that they look ahead. */
  readonly #fits = new Map<number, PeakLoadModel | null>();
  #recent = new RecentLoadStats();
  #dayErrors: Float64Array | null = null;

  constructor(history: LoadHistory) {
    this.history = history;
    for (let slot = 0; slot < this.#now; slot++) this.#recent.record(history.loads[slot], history.usual[slot]);
  }

  get #now(): number {
    return this.history.loads.length - 1;
  }

  /** Advances to `atMs` and records the load measured then. */
  record(atMs: number, load: number | null): void {
    const { history } = this;
    if (load === null && this.#now < 0) return;
    const slot = Math.floor(atMs / loadForecastIntervalMs);
    const elapsedSlots = slot - history.firstSlot - this.#now;
    if (this.#now < 0 || elapsedSlots > retainedSlots || elapsedSlots < -forecastIntervalsPerHour) {
      Object.assign(history, { firstSlot: slot, loads: [null], usual: [] });
      this.#recent = new RecentLoadStats();
      this.#fits.clear();
    }
    while (history.firstSlot + this.#now < slot) {
      this.#recent.record(history.loads[this.#now], history.usual[this.#now]);
      history.loads.push(null);
    }
    if (load !== null) history.loads[this.#now] = Math.max(history.loads[this.#now] ?? 0, roundLoad(load));
  }

  /** Recomputes the day-ahead forecast if it is due, which takes tens of milliseconds. Returns whether it did. */
  refresh(): boolean {
    const { history } = this;
    if (this.#now < 2 * slotsPerDay || history.usual.length > this.#now + slotsPerDay) return false;
    const old = Math.max(0, this.#now - retainedSlots);
    history.firstSlot += old;
    for (const column of [history.loads, history.usual]) column.splice(0, old);
    const observed = history.loads.slice(0, -1).map((load) => load ?? Number.NaN);
    const day = forecastByEnsemble(observed, { season: slotsPerDay, horizon: slotsPerDay + renewEverySlots });
    if (day === null) return false;
    history.usual = [...observed.map((_, slot) => history.usual[slot] ?? null), ...day.mean.map(roundLoad)];
    this.#fits.clear();
    this.#dayErrors = null;
    return true;
  }

  /**
   * The load that will not be exceeded in the next `aheadMs`, with the given probability. Null until enough past
   * forecasts exist to estimate the error.
   */
  peak(aheadMs: number, probability: number): number | null {
    const { loads, usual } = this.history;
    const slots = 1 + Math.ceil(aheadMs / loadForecastIntervalMs);
    if (usual.length < this.#now + slots) return null;
    if (!this.#fits.has(slots)) this.#fits.set(slots, fitPeakLoadModel(loads.slice(0, -1), usual, slots));
    const inputs = this.#recent.features(loads, usual, this.#now, slots);
    return inputs && (this.#fits.get(slots)?.(inputs, this.#recent.volatility, probability) ?? null);
  }

  /**
   * The load that will not be exceeded with the given probability, for each five-minute interval of the next 24 hours.
   * Empty if there is too little history.
   */
  day(probability: number): number[] {
    if (this.peak(0, probability) === null) return [];
    const { loads, usual } = this.history;
    this.#dayErrors ??= Float64Array.from(
      loads.flatMap((load, slot) =>
        load === null || usual[slot] == null ? [] : Math.sqrt(load) - Math.sqrt(usual[slot]),
      ),
    ).sort();
    const error = quantileOfSorted(this.#dayErrors, probability);
    return usual
      .slice(this.#now, this.#now + slotsPerDay)
      .map((load) => Math.max(0, Math.sqrt(load ?? 0) + error) ** 2);
  }

  /** The most recently recorded load. */
  last(): number | null {
    return this.history.loads.findLast((load) => load !== null) ?? null;
  }
}

/**
 * The median peak load within `expectedMs`, plus the safety margin that `cover` needs within `marginMs`. This separates
 * a rise that is foreseen from the chance of a burst, which grows with the time ahead.
 */
export function peakWithMargin(
  forecast: Pick<LoadForecast, 'peak'>,
  cover: number,
  { expectedMs, marginMs }: { expectedMs: number; marginMs: number },
): number | null {
  const expected = forecast.peak(expectedMs, 0.5);
  const [middle, high] = [forecast.peak(marginMs, 0.5), forecast.peak(marginMs, cover)];
  if (expected === null || middle === null || high === null) return null;
  // Forecast errors are about equal at every level on the scale of square roots.
  return roundLoad((Math.sqrt(expected) + Math.sqrt(high) - Math.sqrt(middle)) ** 2);
}

export const roundLoad = (load: number): number => Number(load.toPrecision(4));
