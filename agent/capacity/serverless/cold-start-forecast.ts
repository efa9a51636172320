import { bisect } from '../../../model/collections/bisect.ts';
import { dayMs, minuteMs } from '../../../model/time.ts';
import type { TrafficHistory, TrafficSpan } from './traffic-history.ts';

/*
 * Forecasts cold starts from those seen at the same time of day on earlier days. The ordinary load forecast does not
 * work here, because serverless load is mostly zero. The policy's `worth` is the idle replica time that one avoided
 * cold start may cost (docs/reference/rules/serverless.md).
 */

/**
 * Time windows around the time of day in which past cold starts are counted: a narrow one for scheduled bursts, a wide
 * one for scattered requests.
 */
const margins = [
  { ms: 5 * minuteMs, startsPerDayMin: 0 },
  { ms: 45 * minuteMs, startsPerDayMin: 2 },
] as const;
const lastWeek = [1, 2, 3, 4, 5, 6, 7];
const sameWeekday = [7, 14, 21, 28];
export const trafficHistoryDaysMin = 3;

export interface ColdStartQuery {
  readonly history: TrafficHistory;
  /** Time from a decision until a replica is ready. */
  readonly leadMs: number;
  readonly idleAfterMs: number;
}

/** Cold-start statistics for the same time of day on earlier days. */
export interface ColdStartForecast {
  readonly days: number;
  readonly coldStarts: number;
  /**
   * How long a warm replica would sit idle for each cold start that it avoids; infinite if too few cold starts were
   * observed.
   */
  readonly idleMsEach: number;
  /** The median of the bursts' peak loads. */
  readonly peak: number;
}

const overlapMs = (a: TrafficSpan, b: TrafficSpan): number =>
  Math.max(0, Math.min(a.toMs, b.toMs) - Math.max(a.fromMs, b.fromMs));

/** Items that overlap a span. The list must be sorted and free of overlaps. */
function within<Item extends TrafficSpan>(items: readonly Item[], { fromMs, toMs }: TrafficSpan): Item[] {
  const low = bisect(0, items.length, (at) => items[at]!.toMs >= fromMs);
  let high = low;
  while (high < items.length && items[high]!.fromMs <= toMs) high += 1;
  return items.slice(low, high);
}

/**
 * Traffic bursts and idle time in the window around a past time; null if the agent observed less than half of that
 * window.
 */
function dayAt({ history, leadMs, idleAfterMs }: ColdStartQuery, atMs: number, marginMs: number) {
  const window = { fromMs: atMs - marginMs, toMs: atMs + leadMs + marginMs };
  const observedMs = within(history.observed, window).reduce((sum, one) => sum + overlapMs(one, window), 0);
  if (2 * observedMs < window.toMs - window.fromMs) return null;
  const bursts = within(history.bursts, { ...window, fromMs: window.fromMs - idleAfterMs });
  const awakeMs = bursts.reduce((sum, one) => sum + overlapMs({ ...one, toMs: one.toMs + idleAfterMs }, window), 0);
  return {
    isQuiet: bursts.length === 0,
    idleMs: Math.max(0, observedMs - awakeMs),
    peaks: bursts.filter(({ fromMs, isFromIdle }) => isFromIdle && fromMs >= window.fromMs).map(({ peak }) => peak),
  };
}

const daysAt = (query: ColdStartQuery, atMs: number, daysAgo: readonly number[], marginMs: number) =>
  daysAgo.flatMap((ago) => dayAt(query, atMs - ago * dayMs, marginMs) ?? []);

function evidenceOf(days: ReturnType<typeof daysAt>, daysMin: number, startsPerDayMin: number): ColdStartForecast {
  const peaks = days.flatMap((day) => day.peaks).sort((a, b) => a - b);
  const isPattern =
    days.length >= daysMin &&
    days.filter((day) => day.peaks.length > 0).length >= 2 &&
    peaks.length >= startsPerDayMin * days.length;
  const idleMs = days.reduce((sum, day) => sum + day.idleMs, 0);
  return {
    days: days.length,
    coldStarts: peaks.length,
    // Count one cold start fewer than observed, so that chance traffic does not look like a pattern worth warming up
    // for.
    idleMsEach: isPattern ? Math.max(minuteMs, idleMs / (peaks.length - 1)) : Number.POSITIVE_INFINITY,
    peak: peaks[peaks.length >> 1] ?? 0,
  };
}

/**
 * Detects days off, such as weekends. True if this weekday had no traffic within 6 h of this time last week, or none
 * within 1 h in the last two weeks.
 */
function isDayOff(query: ColdStartQuery, atMs: number): boolean {
  const [near, far] = [60 * minuteMs, 6 * 60 * minuteMs].map((ms) => daysAt(query, atMs, sameWeekday, ms));
  const isQuiet = (days: typeof near, min: number) =>
    days!.length >= min && days!.slice(0, 2).every((day) => day.isQuiet);
  return isQuiet(far, 1) || isQuiet(near, 2);
}

/** Forecasts cold starts from the daily or the weekly pattern, whichever is stronger. */
export function forecastColdStarts(query: ColdStartQuery, atMs: number): ColdStartForecast {
  const isOff = isDayOff(query, atMs);
  const all = margins.flatMap(({ ms, startsPerDayMin }) => {
    const daily = evidenceOf(daysAt(query, atMs, lastWeek, ms), trafficHistoryDaysMin, startsPerDayMin);
    const weeks = daysAt(query, atMs, sameWeekday, ms);
    return [
      isOff ? { ...daily, idleMsEach: Number.POSITIVE_INFINITY } : daily,
      // Use the weekly pattern only if there was a cold start at this time last week.
      ...(weeks[0]?.peaks.length ? [evidenceOf(weeks, 2, startsPerDayMin)] : []),
    ];
  });
  return all.reduce((best, one) => (one.idleMsEach < best.idleMsEach ? one : best));
}

const stepMs = 2 * minuteMs;

/** Time windows of the next day in which one warm replica pays off. */
export function upcomingWarmWindows(query: ColdStartQuery, nowMs: number, worthMs: number): TrafficSpan[] {
  const windows: TrafficSpan[] = [];
  for (let atMs = Math.ceil(nowMs / stepMs) * stepMs; atMs < nowMs + dayMs; atMs += stepMs) {
    if (forecastColdStarts(query, atMs).idleMsEach > worthMs) continue;
    const last = windows.at(-1);
    if (last !== undefined && atMs - last.toMs <= 2 * stepMs) last.toMs = atMs + stepMs;
    else windows.push({ fromMs: atMs, toMs: atMs + stepMs });
  }
  return windows;
}
