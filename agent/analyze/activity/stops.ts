import { quantile } from '../../../model/statistics.ts';
import { secondMs } from '../../../model/time.ts';
import { type Meter, measure, periodAt, resolutions } from '../../monitor/activity/meter.ts';
import type { Outage } from '../../monitor/activity/workload-activity.ts';

const { widthMs } = resolutions.fine;

/** All in periods of 10 s. Slow output needs the longer baseline, and takes up to `stopMax` to be missed. */
const periods = { baselineMin: 8, baseline: 30, slowBaseline: 60, chunk: 3, stopMin: 3, stopMax: 54, reference: 9 };
const baselineEvents = { min: 12, enough: 30 };
/** A pause in which this many events were due has a chance of 3 in 10 million, if they come at random. */
export const missedEventsMin = 15;
/** Below this share of its usual rate, output has stopped. */
export const stoppedRatio = 0.25;
/** Two rates within these ratios of each other run one for one. */
export const oneForOne = { min: 0.8, max: 1.25 };

export interface Baseline {
  readonly perS: number;
  /** The most periods in a row that had nothing. */
  readonly longestPause: number;
  /** The share of the periods that had nothing. It is high for lines that come in bursts. */
  readonly emptyShare: number;
}

export const isInOutage = (outages: readonly Outage[], fromMs: number, toMs: number): boolean =>
  outages.some((outage) => outage.fromMs < toMs && fromMs <= outage.toMs);

/** What was usual just before a period; null unless there was enough, for long enough. An outage is left out. */
export function baselineOf(meter: Meter, before: number, outages: readonly Outage[] = []): Baseline | null {
  const isSlow = measure(meter, before - periods.baseline, before).amount < baselineEvents.enough;
  const seen: { readonly period: number; readonly amount: number; readonly watchedMs: number }[] = [];
  let [pause, longestPause] = [0, 0];
  for (let period = before - (isSlow ? periods.slowBaseline : periods.baseline); period < before; period += 1) {
    const [amount, watchedMs] = [meter.amount.fine.at(period), meter.watchedMs.fine.at(period)];
    const isExcused = seen.length === 0 || isInOutage(outages, period * widthMs, (period + 1) * widthMs);
    if (watchedMs <= 0 || (amount === 0 && isExcused)) continue;
    pause = amount === 0 ? pause + 1 : 0;
    longestPause = Math.max(longestPause, pause);
    seen.push({ period, amount, watchedMs });
  }
  const total = (some: typeof seen, key: 'amount' | 'watchedMs') => some.reduce((sum, one) => sum + one[key], 0);
  const rateOf = (some: typeof seen) => (secondMs * total(some, 'amount')) / total(some, 'watchedMs');
  const isLongEnough = before - (seen[0]?.period ?? before) >= periods.baselineMin;
  const isEven = seen.filter(({ amount }) => amount > 0).length >= Math.min(seen.length, periods.baselineMin);
  if (!isLongEnough || !isEven || total(seen, 'amount') < baselineEvents.min) return null;
  const chunks = Map.groupBy(seen, (_, index) => Math.floor(index / periods.chunk));
  // A burst, such as a backlog that is worked off, raises the mean but not the median.
  const perS = Math.min(rateOf(seen), quantile([...chunks.values()].map(rateOf), 0.5) || Infinity);
  return { perS, longestPause, emptyShare: seen.filter(({ amount }) => amount === 0).length / seen.length };
}

export interface Stop {
  readonly sinceMs: number;
  readonly usualPerS: number;
}

/** The period from which on a meter lacks the most of what it showed just before. */
function onsetOf(meter: Meter, end: number): number | null {
  let [onset, mostLacking] = [null as number | null, 0];
  let [amount, watchedMs] = [0, 0];
  for (let period = end - 1; period >= end - periods.stopMax; period -= 1) {
    amount += meter.amount.fine.at(period);
    watchedMs += meter.watchedMs.fine.at(period);
    if (meter.amount.fine.at(period - 1) === 0) continue;
    const lacking = (measure(meter, period - periods.reference, period).perS * watchedMs) / secondMs / 2 - amount;
    if (lacking > mostLacking) [onset, mostLacking] = [period, lacking];
  }
  return onset;
}

/**
 * Finds that what a meter showed steadily has stopped, and has not come back by the period `end`.
 * @param ratio the share of its usual rate below which it counts as stopped
 */
export function stopOf(meter: Meter, end: number, outages: readonly Outage[], ratio = stoppedRatio): Stop | null {
  const recent = measure(meter, end - periods.stopMin, end);
  // Nearly every meter goes on, and is ruled out here at little cost.
  if (!(recent.perS < 0.8 * measure(meter, end - periods.stopMax - periods.reference, end).perS)) return null;
  const { lastAtMs } = meter.amount;
  const stopAt = (onset: number | null): Stop | null => {
    const usual = onset === null || end - onset > periods.stopMax ? null : baselineOf(meter, onset, outages);
    if (onset === null || usual === null || recent.perS > ratio * usual.perS) return null;
    if (end - onset < Math.max(periods.stopMin, 2 * usual.longestPause + 1)) return null;
    if (usual.emptyShare ** (end - onset) > Math.exp(-missedEventsMin)) return null;
    const since = measure(meter, onset, end);
    if (since.amount > ratio * ((usual.perS * since.watchedMs) / secondMs - missedEventsMin)) return null;
    return { sinceMs: periodAt(lastAtMs) <= onset ? lastAtMs : onset * widthMs, usualPerS: usual.perS };
  };
  // Silence comes first. The end of a burst, such as a backlog after an earlier outage, may be the larger fall.
  return stopAt(periodAt(lastAtMs) + 1) ?? stopAt(onsetOf(meter, end));
}

/** A line is clearly fewer at this ratio of its usual rate, over so many periods and by so many standard deviations. */
const fewer = { ratio: 2 / 3, periodsMin: 6, deviations: 4 };

/** The period from which on a meter shows about as much as it does now; null if it shows nothing now. */
function riseOf(meter: Meter, end: number): number | null {
  const now = measure(meter, end - fewer.periodsMin, end);
  if (now.amount === 0) return null;
  let [onset, excess, mostExcess] = [null as number | null, 0, 0];
  for (let period = end - 1; period >= end - periods.stopMax; period -= 1) {
    const { amount, watchedMs } = measure(meter, period, period + 1);
    excess += amount - (now.perS * watchedMs) / secondMs / 2;
    if (excess > mostExcess) [onset, mostExcess] = [period, excess];
  }
  return onset;
}

/** Finds that a steady line has become clearly fewer, and that new error lines make up at least half of what is missing. */
export function shortfallOf(meter: Meter, errors: Meter, end: number, outages: readonly Outage[]): Stop | null {
  const onset = riseOf(errors, end);
  const usual = onset === null ? null : baselineOf(meter, onset, outages);
  if (onset === null || usual === null) return null;
  if (end - onset < Math.max(fewer.periodsMin, 2 * usual.longestPause + 1)) return null;
  const since = measure(meter, onset, end);
  const due = (usual.perS * since.watchedMs) / secondMs;
  const isFewer =
    since.perS <= fewer.ratio * usual.perS &&
    due - since.amount >= Math.max(missedEventsMin, fewer.deviations * Math.sqrt(due));
  const usualErrorsPerS = baselineOf(errors, onset)?.perS ?? 0;
  const haveErrorsBegun = measure(errors, onset, end).perS - 2 * usualErrorsPerS >= (usual.perS - since.perS) / 2;
  return isFewer && haveErrorsBegun ? { sinceMs: onset * widthMs, usualPerS: usual.perS } : null;
}

/** A meter since some time, beside what was usual before it. */
export interface Trend {
  readonly usualPerS: number;
  readonly perS: number;
  /** How much it would have shown at its usual rate. */
  readonly expected: number;
}

/** Only the newest two minutes count as now. */
const trendPeriodsMax = 12;

/** Null if the meter was not steady before `sinceMs`, or has not been watched since. */
export function trendOf(meter: Meter, sinceMs: number, nowMs: number, outages?: readonly Outage[]): Trend | null {
  const [onset, end] = [periodAt(sinceMs), periodAt(nowMs) + 1];
  const { perS, watchedMs } = measure(meter, Math.max(onset + 1, end - trendPeriodsMax), end);
  const usual = watchedMs > 0 ? baselineOf(meter, onset, outages) : null;
  return usual && { usualPerS: usual.perS, perS, expected: (usual.perS * watchedMs) / secondMs };
}

/** Output that has stopped, with the meters that showed it. */
export interface StoppedOutput extends Stop {
  readonly meters: readonly Meter[];
  readonly outages: readonly Outage[];
  /** The line has only become fewer, and error lines have taken the place of the missing ones. */
  readonly isPartial?: true;
}

/** The share of its usual rate that a meter has kept; NaN if that is not known. */
export const shareOf = (trend: Trend | null): number => (trend === null ? Number.NaN : trend.perS / trend.usualPerS);

/** The share of its usual rate that is left of some output; NaN if that is not known. */
export const remainingShareOf = ({ meters: [meter], sinceMs, outages }: StoppedOutput, nowMs: number): number =>
  shareOf(meter ? trendOf(meter, sinceMs, nowMs, outages) : null);

/** Periods are judged in groups that are long enough for so many events. */
const eventsPerGroup = 6;

/**
 * The share of `other` that came while this output ran too, over the last 20 minutes or the last day, whichever is
 * less. It is low for a nightly batch beside an API that serves all day. Without `other`, it is the share of the time.
 */
export function accompaniedShareOf(output: StoppedOutput, nowMs: number, other?: Meter): number {
  const { meters, sinceMs, usualPerS, outages, isPartial } = output;
  const rateOf = (...span: [from: number, to: number, resolution?: 'fine' | 'coarse']) =>
    Math.max(-1, ...meters.map((meter) => measure(meter, ...span).perS).filter(Number.isFinite));
  // A trickle that remains now may have been there all along, below a batch that has ended.
  // What remains beside errors is no trickle.
  const trickle = isPartial ? 0 : Math.max(0, rateOf(periodAt(sinceMs) + 1, periodAt(nowMs) + 1));
  const shares = (['fine', 'coarse'] as const).map((resolution) => {
    const { widthMs, length } = resolutions[resolution];
    const step = Math.min(length, Math.max(1, Math.ceil((eventsPerGroup * secondMs) / (usualPerS || 1) / widthMs)));
    let [accompanied, all] = [0, 0];
    for (let to = periodAt(sinceMs, resolution); to > periodAt(nowMs, resolution) - length; to -= step) {
      const perS = rateOf(to - step, to, resolution);
      const runs = perS > 2 * trickle;
      if (perS < 0 || (!runs && isInOutage(outages, (to - step) * widthMs, to * widthMs))) continue;
      const weight = other === undefined ? 1 : measure(other, to - step, to, resolution).perS || 0;
      all += weight;
      if (runs) accompanied += weight;
    }
    return all === 0 ? 1 : accompanied / all;
  });
  return Math.min(...shares);
}
