import { quantile, sum } from '../../../model/statistics.ts';
import { secondMs } from '../../../model/time.ts';
import { type Meter, periodAt, resolutions } from '../../monitor/activity/meter.ts';
import type { Outage } from '../../monitor/activity/workload-activity.ts';
import { isInOutage, missedEventsMin, oneForOne, type Stop, stoppedRatio } from './stops.ts';

/* A stop compares a line with its own past, which a varying load blurs. A lag compares it with a line that it has followed. */

const { widthMs, length: periodsKept } = resolutions.fine;
const periodS = widthMs / secondMs;
/** A period of which less was read would be scaled up too far. */
const watchedShareMin = 0.25;

/** The past is compared in groups of at least so many periods and lines of the leader, so that a lull takes up none. */
const group = { periods: 2, lines: 12 };
/** Output has followed its leader if three groups in four were within this share of it. */
const followed = { quantile: 0.75, errorMax: 0.25, groupsMin: 3 };
/** Output lags at this share of what was due, over so many periods and by so many standard deviations. */
const lagging = { ratio: 0.75, periodsMin: 6, deviations: 4, stoppedPeriodsMin: 3, periodsMax: 54 };
/** Output has caught up at this share of what was due for so many lines of its leader. */
const caughtUp = { ratio: 0.85, lines: 30 };
/** So much of a leader's usual rate may be requests that never had any output, beyond what was measured. */
const otherShareMax = 0.1;

/** The lines in one period, or in several. */
interface Counts {
  readonly led: number;
  readonly output: number;
  readonly periods: number;
}

/** The periods in which both logs were read, the newest first. */
function countsOf(output: Meter, leader: Meter, from: number, to: number): (Counts & { readonly period: number })[] {
  const linesOf = ({ amount, watchedMs }: Meter, period: number) => {
    const share = watchedMs.fine.at(period) / widthMs;
    return share < watchedShareMin ? Number.NaN : amount.fine.at(period) / share;
  };
  const counts = [];
  for (let period = to - 1; period >= Math.max(from, to - periodsKept); period -= 1) {
    const one = { period, periods: 1, led: linesOf(leader, period), output: linesOf(output, period) };
    if (Number.isFinite(one.led + one.output)) counts.push(one);
  }
  return counts;
}

/** Before the leader's first line, only a quieter container of its pod may have been read. */
const sinceFirstLead = <One extends Counts>(counts: readonly One[]): One[] =>
  counts.slice(0, counts.findLastIndex(({ led }) => led > 0) + 1);

const none: Counts = { led: 0, output: 0, periods: 0 };
const add = (a: Counts, b: Counts): Counts => ({
  led: a.led + b.led,
  output: a.output + b.output,
  periods: a.periods + b.periods,
});
const totalOf = (counts: readonly Counts[]): Counts => counts.reduce(add, none);

function groupsOf(counts: readonly Counts[], linesMin = group.lines): Counts[] {
  const groups: Counts[] = [];
  let open = none;
  for (const one of counts) {
    open = add(open, one);
    if (open.periods < group.periods || open.led < linesMin) continue;
    groups.push(open);
    open = none;
  }
  return groups;
}

/** How many of the newest periods differ most clearly from the rest by a lack of output; 0 if none do. */
function lengthOfLag(counts: readonly Counts[]): number {
  const all = totalOf(counts);
  let [since, length, bestScore] = [none, 0, 0];
  for (const one of counts.slice(0, lagging.periodsMax)) {
    since = add(since, one);
    const ledBefore = all.led - since.led;
    if (ledBefore < followed.groupsMin * group.lines) break;
    const missing = (since.led * (all.output - since.output)) / ledBefore - since.output;
    const score = missing / Math.sqrt((since.led * all.led) / ledBefore);
    if (score > bestScore) [length, bestScore] = [since.periods, score];
  }
  return length;
}

/** The earlier lags, the worst first. The groups of each include those in which its backlog was worked off. */
function earlierLagsIn(groups: readonly Counts[], ratio: number) {
  const lags: { missing: number; groups: Counts[] }[] = [];
  let state: 'follows' | 'lags' | 'catches-up' = 'follows';
  for (const one of groups.toReversed()) {
    const due = ratio * one.led;
    const isBehind = one.output <= lagging.ratio * due;
    if (isBehind && state !== 'lags') lags.push({ missing: 0, groups: [] });
    if (isBehind) state = 'lags';
    else state = state !== 'follows' && caughtUp.ratio * one.output > due ? 'catches-up' : 'follows';
    const lag = state === 'follows' ? undefined : lags.at(-1);
    lag?.groups.push(one);
    if (lag && isBehind) lag.missing += due - one.output;
  }
  return lags.filter(({ missing }) => missing >= missedEventsMin).sort((a, b) => b.missing - a.missing);
}

export interface Lag extends Stop {
  /** The usual number of lines of output for each line of the leader. */
  readonly ratio: number;
  /** The lines that are missing, and the share of those due that came. */
  readonly missing: number;
  readonly share: number;
  /** The share of its usual rate that the leader has kept. */
  readonly leaderShare: number;
}

/** Finds that output which has followed another line one for one has fallen behind it, and still is by the period `end`. */
export function lagOf(output: Meter, leader: Meter, end: number, outages: readonly Outage[] = []): Lag | null {
  const counts = sinceFirstLead(countsOf(output, leader, -Infinity, end));
  const length = lengthOfLag(counts);
  const onset = counts[length - 1]?.period;
  if (onset === undefined) return null;
  const before = groupsOf(
    counts.slice(length).filter(({ period }) => !isInOutage(outages, period * widthMs, (period + 1) * widthMs)),
  );
  const ratio = quantile(
    before.map(({ led, output }) => output / led),
    0.5,
  );
  // One earlier lag may have been a stall that nobody saw, but a lag that returns is a habit.
  const [stall, habit] = earlierLagsIn(before, ratio);
  const groups = before.filter((one) => !stall?.groups.includes(one));
  if (groups.length < followed.groupsMin) return null;
  const typical = (of: (one: Counts) => number, share = 0.5) => quantile(groups.map(of), share);
  const errorOf = ({ led, output }: Counts) => Math.abs(output - ratio * led);
  if (ratio < oneForOne.min || ratio > oneForOne.max) return null;
  if (typical((one) => errorOf(one) / one.led, followed.quantile) > followed.errorMax) return null;

  const usualLed = typical(({ led, periods }) => led / periods);
  // All that a leader loses may be just the requests that make the output.
  const dueFor = ({ led, periods }: Counts) => {
    const lost = Math.max(0, usualLed * periods - led);
    return ratio * led - lost * (Math.max(0, 1 - ratio) + otherShareMax);
  };
  const since = totalOf(counts.slice(0, length));
  const due = dueFor(since);
  // Output that went on into a lull comes as late when the lull ends.
  const lead = Math.max(0, sum(groups.slice(0, 2).map(({ led, output }) => output - ratio * led)));
  const missing = due - since.output - lead;
  if (missing < Math.max(missedEventsMin, 2 * (habit?.missing ?? 0))) return null;
  const share = 1 - missing / due;
  if (share > stoppedRatio) {
    // A few groups may agree by chance, so the spread is never taken to be far below that of random lines.
    const spread = Math.max(
      1 / Math.sqrt(groups.length / 2),
      typical((one) => errorOf(one) / Math.sqrt(one.led), followed.quantile),
    );
    const lately = totalOf(counts.slice(0, Math.floor(length / 2)));
    const isClear =
      length >= lagging.periodsMin &&
      missing >= lagging.deviations * spread * Math.sqrt(due) &&
      Math.max(share, lately.output / Math.max(0, dueFor(lately))) <= lagging.ratio;
    // Output that keeps its rate in a surge has not fallen.
    if (!isClear || since.output / length > lagging.ratio * ratio * usualLed) return null;
  } else if (length < lagging.stoppedPeriodsMin) return null;
  const leaderShare = since.led / length / usualLed;
  return { sinceMs: onset * widthMs, usualPerS: (ratio * usualLed) / periodS, ratio, missing, share, leaderShare };
}

/** The lines that a meter has shown since some time, and those that were due if it had kept in step with a leader. */
export function comparedWith(meter: Meter, leader: Meter, sinceMs: number, end: number) {
  const onset = periodAt(sinceMs);
  const before = totalOf(sinceFirstLead(countsOf(meter, leader, end - periodsKept, onset)));
  const since = totalOf(countsOf(meter, leader, onset, end));
  return { lines: since.output, due: (since.led * before.output) / before.led };
}

/** Whether output follows its leader again; null if the leader has shown too little since `sinceMs`. */
export function hasCaughtUp(
  output: Meter,
  leader: Meter,
  { sinceMs, ratio }: Pick<Lag, 'sinceMs' | 'ratio'>,
  end: number,
): boolean | null {
  const [newest] = groupsOf(countsOf(output, leader, periodAt(sinceMs), end), caughtUp.lines);
  return newest === undefined ? null : newest.output >= caughtUp.ratio * ratio * newest.led;
}
