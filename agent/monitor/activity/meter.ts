import { minuteMs, secondMs } from '../../../model/time.ts';

/** The last 20 minutes are kept finely, to date a stop. The last day is kept coarsely, to recognize a nightly batch. */
export const resolutions = {
  fine: { widthMs: 10 * secondMs, length: 120 },
  coarse: { widthMs: 10 * minuteMs, length: 144 },
} as const;

export type Resolution = keyof typeof resolutions;

const noSums = new Float32Array(0);

/** Sums over equal periods of time, of which only the newest are kept. A period's number is its start over its width. */
class Periods {
  readonly #widthMs: number;
  readonly #length: number;
  /** Empty until something is added. */
  #sums = noSums;
  #newest = 0;

  constructor({ widthMs, length }: (typeof resolutions)[Resolution]) {
    this.#widthMs = widthMs;
    this.#length = length;
  }

  add(atMs: number, amount: number): void {
    if (this.#sums === noSums) this.#sums = new Float32Array(this.#length);
    const [period, sums] = [Math.floor(atMs / this.#widthMs), this.#sums];
    // After the clock was set back by more than is kept, the sums lie in the future and are of no use.
    if (Math.abs(period - this.#newest) > 2 * sums.length) {
      sums.fill(0);
      this.#newest = period;
    }
    while (this.#newest < period) sums[++this.#newest % sums.length] = 0;
    if (period > this.#newest - sums.length) sums[period % sums.length] = this.at(period) + amount;
  }

  at(period: number): number {
    const isKept = period <= this.#newest && period > this.#newest - this.#sums.length;
    return isKept ? (this.#sums[period % this.#sums.length] ?? 0) : 0;
  }
}

/** An amount over time, in about 1 KB. */
export class Tally {
  readonly fine = new Periods(resolutions.fine);
  readonly coarse = new Periods(resolutions.coarse);
  /** When it last grew. */
  lastAtMs = 0;

  add(atMs: number, amount: number): void {
    this.fine.add(atMs, amount);
    this.coarse.add(atMs, amount);
    if (amount > 0 && atMs > this.lastAtMs) this.lastAtMs = atMs;
  }

  /** Adds `perMs` for each millisecond of a span, as far back as the fine periods reach. */
  spread(fromMs: number, toMs: number, perMs: number): void {
    const { widthMs, length } = resolutions.fine;
    for (let atMs = Math.max(fromMs, toMs - widthMs * length); atMs < toMs;) {
      const endMs = Math.min(toMs, (Math.floor(atMs / widthMs) + 1) * widthMs);
      this.add(atMs, perMs * (endMs - atMs));
      atMs = endMs;
    }
  }
}

/** An amount, and the time for which it was watched. Time in which nobody watched is no silence. */
export interface Meter {
  readonly amount: Tally;
  readonly watchedMs: Tally;
}

export const periodAt = (atMs: number, resolution: Resolution = 'fine'): number =>
  Math.floor(atMs / resolutions[resolution].widthMs);

export interface Measured {
  readonly amount: number;
  readonly watchedMs: number;
  /** NaN if nothing was watched, with which every comparison is false. */
  readonly perS: number;
}

/** What a meter shows from the period `from` up to, but not including, the period `to`. */
export function measure(meter: Meter, from: number, to: number, resolution: Resolution = 'fine'): Measured {
  const [amounts, watched] = [meter.amount[resolution], meter.watchedMs[resolution]];
  let [amount, watchedMs] = [0, 0];
  for (let period = Math.max(from, to - 2 * resolutions[resolution].length); period < to; period += 1) {
    const ms = watched.at(period);
    if (ms <= 0) continue;
    amount += amounts.at(period);
    watchedMs += ms;
  }
  return { amount, watchedMs, perS: (secondMs * amount) / watchedMs };
}
