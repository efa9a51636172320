import type { MetricName } from '../../../model/telemetry/metrics.ts';
import { minuteMs } from '../../../model/time.ts';

export interface QueueRate {
  readonly perS: number;
  /** The window over which it is averaged. */
  readonly overMs: number;
}

export interface QueueReading {
  readonly atMs: number;
  readonly depth: number;
  readonly enqueued?: QueueRate | undefined;
  readonly dequeued?: QueueRate | undefined;
}

/** Messages that arrived evenly between two readings. */
interface Arrivals {
  readonly fromMs: number;
  readonly toMs: number;
  readonly count: number;
}

/** Readings further apart say nothing about when the waiting messages arrived. */
const gapMsMax = 10 * minuteMs;
const arrivalsMax = 1_000;
const standingDepthMax = 10;

/** Derives a queue's counters and the age of its oldest message from its depth and whichever rates are known. */
export class QueueFlow {
  #readings: QueueReading[] = [];
  /** Of the messages that still wait, newest first. */
  #arrivals: Arrivals[] = [];
  #enqueued = 0;
  #dequeued = 0;
  /** A negative derived count, taken off the next one so that noise around 0 does not add up. */
  #carry = 0;

  /** Returns nothing for a reading that is not the newest. */
  next(reading: QueueReading): Partial<Record<MetricName, number>> {
    const { atMs, depth } = reading;
    // Start again if the server's clock was set back.
    if (atMs < (this.#readings.at(-1)?.atMs ?? 0) - minuteMs) this.#readings = [];
    const before = this.#readings.at(-1);
    if (before !== undefined && atMs <= before.atMs) return {};
    this.#count(reading, (atMs - (before?.atMs ?? atMs)) / 1_000);
    this.#addArrivals(reading, before);
    this.#readings = [...this.#readings.filter((past) => atMs - past.atMs <= gapMsMax), reading];
    const counters = { 'queue.enqueued': this.#enqueued, 'queue.dequeued': this.#dequeued };
    return {
      'queue.depth': depth,
      'queue.oldest_age': this.#oldestAgeMs(reading),
      ...((reading.enqueued ?? reading.dequeued) && counters),
    };
  }

  #count(reading: QueueReading, seconds: number): void {
    const { enqueued, dequeued } = reading;
    const known = enqueued ?? dequeued;
    if (known === undefined) return;
    const derived = (sign: number) => {
      const count = (known.perS + sign * this.#growthPerS(reading, known.overMs)) * seconds + this.#carry;
      this.#carry = Math.max(-known.perS * Math.min(seconds, known.overMs / 1_000), Math.min(0, count));
      return Math.max(0, count);
    };
    this.#enqueued += enqueued ? enqueued.perS * seconds : derived(1);
    this.#dequeued += dequeued ? dequeued.perS * seconds : derived(-1);
  }

  /** Taken over the known rate's window. Otherwise consumers that stop would look like arrivals that double. */
  #growthPerS({ atMs, depth }: QueueReading, overMs: number): number {
    const distance = (past: QueueReading) => Math.abs(atMs - overMs - past.atMs);
    const [from] = this.#readings.toSorted((a, b) => distance(a) - distance(b));
    return from === undefined ? 0 : (1_000 * (depth - from.depth)) / (atMs - from.atMs);
  }

  #addArrivals({ atMs, depth, enqueued, dequeued }: QueueReading, before: QueueReading | undefined): void {
    // With no rate, a few messages that are always there are more likely new ones each time.
    const hasRate = this.#enqueued + this.#dequeued > 0 || (enqueued ?? dequeued) !== undefined;
    const turnsOver = !hasRate && depth < standingDepthMax && depth <= (before?.depth ?? 0);
    if (before === undefined || atMs - before.atMs > gapMsMax || turnsOver) {
      // Little's law.
      const perS = Math.max(enqueued?.perS ?? 0, dequeued?.perS ?? 0);
      this.#arrivals = [{ fromMs: perS > 0 ? atMs - (1_000 * depth) / perS : atMs, toMs: atMs, count: depth }];
      return;
    }
    const [growth, seconds] = [depth - before.depth, (atMs - before.atMs) / 1_000];
    // A rate lags while it changes, so the steadier one gives the better count.
    const change = (now?: QueueRate, past = now) => (now && past ? Math.abs(now.perS - past.perS) : Infinity);
    const count =
      dequeued && change(dequeued, before.dequeued) <= change(enqueued, before.enqueued)
        ? growth + dequeued.perS * seconds
        : Math.max(growth, (enqueued?.perS ?? 0) * seconds);
    if (count <= 0) return;
    // When the list is full, the newest entry grows instead.
    const merged = this.#arrivals.length >= arrivalsMax ? this.#arrivals.shift() : undefined;
    this.#arrivals.unshift({ fromMs: merged?.fromMs ?? before.atMs, toMs: atMs, count: count + (merged?.count ?? 0) });
  }

  /** First in, first out: the messages that wait are the last `depth` that arrived. */
  #oldestAgeMs({ atMs, depth }: QueueReading): number {
    // Aim at the middle of the oldest message.
    let left = depth - 0.5;
    for (const [index, { fromMs, toMs, count }] of left > 0 ? this.#arrivals.entries() : []) {
      if (left <= count || index === this.#arrivals.length - 1) {
        this.#arrivals.length = index + 1;
        return atMs - toMs + (toMs - fromMs) * Math.min(1, left / count);
      }
      left -= count;
    }
    this.#arrivals = [];
    return 0;
  }
}
