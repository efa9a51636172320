/**
 * Input features of the disk failure model: current values, growth over a day, a week and a month, and the time since
 * an attribute last rose.
 * A missing feature is -1, which is below every real value, so that a tree can separate it.
 */
import type { DeviceReading } from './device-history.ts';

/** Windows over which growth is measured, in hours. */
const windowsHours = [24, 168, 720] as const;
const perAttribute = [
  'level',
  'peak',
  'gained',
  'grown in a day',
  'grown in a week',
  'grown in a month',
  'hours since rise',
];
const deviceFeatures = [
  'age',
  'hours since last change',
  'changes in a week',
  'changes in a month',
  'attributes above zero',
  'attributes rising in a month',
  'size',
];
/**
 * SMART attributes that warn of failure. Their sum is also a feature, because vendors report different subsets (A.
 * Klein, "What SMART stats tell us about hard drives", Backblaze 2016).
 */
export const smartWarningAttributes = ['smart_5', 'smart_187', 'smart_188', 'smart_197', 'smart_198'];
const groups = {
  'all warnings': smartWarningAttributes,
  'read warnings': ['smart_187', 'smart_197', 'smart_198'],
};
const summed = perAttribute.slice(0, -1);
const missing = -1;

/** Returns the feature names, in the order in which `DeviceFeatureTracker.push` returns the values. */
export function deviceFeatureNames(attributes: readonly string[]): string[] {
  const sums = Object.keys(groups).flatMap((name) => summed.map((what) => `${name}: ${what}`));
  return [...attributes.flatMap((name) => perAttribute.map((what) => `${name}: ${what}`)), ...deviceFeatures, ...sums];
}

/** Turns each new reading of one device into features. Retains one month of readings. */
export class DeviceFeatureTracker {
  readonly #sizeTb: number;
  readonly #groups: readonly number[][];
  readonly #first: number[] = [];
  readonly #peak: number[] = [];
  readonly #roseAtHour: number[] = [];
  /** The readings of the last month, plus the one before them. */
  #recent: DeviceReading[] = [];

  constructor(attributes: readonly string[], sizeTb: number) {
    this.#sizeTb = sizeTb;
    this.#groups = Object.values(groups).map((names) =>
      attributes.flatMap((name, i) => (names.includes(name) ? i : [])),
    );
  }

  /** Readings have to come in order of `hour`. */
  push(reading: DeviceReading): number[] {
    const previous = this.#recent.at(-1);
    this.#recent.push(reading);
    const monthAgo = reading.hour - windowsHours[2];
    while (this.#recent.length > 1 && this.#recent[1]!.hour <= monthAgo) this.#recent.shift();
    const own = reading.values.map((value, i) => this.#ofAttribute(reading, previous, value, i));
    const sums = this.#groups.map((group) =>
      summed.map((_, what) => group.reduce((sum, i) => sum + Math.max(0, own[i]![what]!), 0)),
    );
    return ([] as number[]).concat(...own, this.#ofWhole(reading, previous), ...sums);
  }

  #ofAttribute(reading: DeviceReading, previous: DeviceReading | undefined, value: number, i: number): number[] {
    if (!(value >= 0)) return perAttribute.map(() => missing);
    this.#first[i] ??= value;
    this.#peak[i] = Math.max(this.#peak[i] ?? 0, value);
    if (previous !== undefined && value > (previous.values[i] ?? Number.NaN)) this.#roseAtHour[i] = reading.hour;
    const roseAt = this.#roseAtHour[i];
    const grown = windowsHours.map((hours) => Math.log1p(Math.max(0, value - this.#valueAt(reading.hour - hours, i))));
    return [
      Math.log1p(value),
      Math.log1p(this.#peak[i]!),
      Math.log1p(Math.max(0, value - this.#first[i]!)),
      ...grown,
      roseAt === undefined ? missing : Math.log1p(reading.hour - roseAt),
    ];
  }

  /** The value at `hour`, or the earliest known one, so that a device seen for the first time shows no growth. */
  #valueAt(hour: number, i: number): number {
    let held = this.#recent[0]!;
    for (const reading of this.#recent) {
      if (reading.hour > hour) break;
      held = reading;
    }
    const value = held.values[i]!;
    return value >= 0 ? value : Number.POSITIVE_INFINITY;
  }

  #ofWhole(reading: DeviceReading, previous: DeviceReading | undefined): number[] {
    const since = (hours: number) => this.#recent.filter((other) => other.hour > reading.hour - hours).length;
    const monthAgo = reading.hour - windowsHours[2];
    return [
      Math.log1p(reading.hour),
      previous === undefined ? missing : Math.log1p(reading.hour - previous.hour),
      since(windowsHours[1]),
      since(windowsHours[2]),
      reading.values.filter((value) => value > 0).length,
      reading.values.filter((value, i) => value > this.#valueAt(monthAgo, i)).length,
      this.#sizeTb,
    ];
  }
}
