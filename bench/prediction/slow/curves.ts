import { seededRandom } from '../../random.ts';

// Time is in minutes since a Monday at 00:00 UTC, which is also the index of a sample.
export const hour = 60;
export const day = 24 * hour;
export const length = 14 * day;

export type Curve = (minute: number) => number;

export class Dice {
  private readonly random: () => number;

  constructor(seed: number) {
    this.random = seededRandom(seed);
  }

  between(low: number, high: number): number {
    return low + (high - low) * this.random();
  }

  /** From `low` up to, but without, `high`. */
  whole(low: number, high: number): number {
    return Math.floor(this.between(low, high));
  }

  normal(): number {
    return Math.sqrt(-2 * Math.log(1 - this.random())) * Math.cos(2 * Math.PI * this.random());
  }

  /** Times in `[from, to)` that are between `gapMin` and `gapMax` apart. */
  times(from: number, to: number, gapMin: number, gapMax: number): number[] {
    const times: number[] = [];
    for (let at = from + this.whole(gapMin, gapMax); at < to; at += this.whole(gapMin, gapMax)) times.push(at);
    return times;
  }

  /** Noise with a standard deviation of 1, which forgets its past in about `memory` minutes. */
  drift(memory: number): Curve {
    const kept = Math.exp(-1 / memory);
    let value = this.normal();
    return tabulate(() => {
      value = kept * value + Math.sqrt(1 - kept ** 2) * this.normal();
      return value;
    });
  }
}

/** Evaluates a curve once for each minute, in order. */
export function tabulate(curve: Curve): Curve {
  const values = Float64Array.from({ length }, (_, minute) => curve(minute));
  return (minute) => values[Math.max(0, Math.min(length - 1, Math.floor(minute)))] ?? 0;
}

export function integral(rate: Curve): Curve {
  let sum = 0;
  return tabulate((minute) => {
    sum += rate(minute);
    return sum;
  });
}

/** 0 before `from`, 1 after `from + duration`, and linear between them. */
export const ramp = (minute: number, from: number, duration: number): number =>
  Math.min(1, Math.max(0, (minute - from) / duration));

/** The latest of the ascending `times` that is not after `minute`, or `otherwise`. */
export const latest = (times: readonly number[], minute: number, otherwise = 0): number =>
  times.findLast((at) => at <= minute) ?? otherwise;

/** Traffic near 1, with a daily cycle, quieter weekends, and busier and calmer hours. */
export function traffic(dice: Dice): Curve {
  const [swing, peakAt, weekend] = [dice.between(0.25, 0.7), dice.between(11, 20) * hour, dice.between(0.5, 1)];
  const [slow, fast] = [dice.drift(10 * hour), dice.drift(15)];
  return tabulate((minute) => {
    const ofWeek = minute % (7 * day);
    const weekly = 1 - (1 - weekend) * (ramp(ofWeek, 4.8 * day, 5 * hour) - ramp(ofWeek, 6.8 * day, 0.2 * day));
    const daily = 1 + swing * Math.cos((2 * Math.PI * (minute - peakAt)) / day);
    return weekly * daily * Math.exp(0.08 * slow(minute) + 0.05 * fast(minute));
  });
}

/** What has been written since the last rotation, where an ordinary period writes 1. */
export function rotated(load: Curve, rotations: readonly number[], period: number): Curve {
  const written = integral(load);
  return (minute) => (written(minute) - written(latest(rotations, minute))) / period;
}

export const every = (period: number, offset: number, until = length): number[] =>
  Array.from({ length: Math.ceil((until - offset) / period) }, (_, index) => offset + index * period);

/** A job that builds up to about 1 each night, and releases it. */
export function nightly(dice: Dice): Curve {
  const [startAt, rise, kept] = [dice.whole(0, 3 * hour), dice.whole(40, 150), dice.whole(10, 120)];
  const sizes = Array.from({ length: 14 }, () => dice.between(0.92, 1.05));
  return (minute) =>
    minute % day > startAt + rise + kept
      ? 0
      : (sizes[Math.floor(minute / day)] ?? 1) * ramp(minute % day, startAt, rise);
}

export function peakOf(curve: Curve, until = length): number {
  let peak = 0;
  for (let minute = 0; minute < until; minute++) peak = Math.max(peak, curve(minute));
  return peak;
}
