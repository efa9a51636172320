import { dayMs, type Span, type TrafficHistory } from './traffic-history.ts';

/*
 * A quantile of a load that is zero most of the time is zero. What is forecast instead is the rate of cold starts per unit of
 * idle time, from the same time of day on earlier days. A warm replica pays where that rate exceeds one per `worth`
 * (docs/serverless.md).
 */

const minuteMs = 60_000;
/** Around the time in question: narrow for a burst that keeps a schedule, wide for hours of scattered requests. */
const margins = [
  { ms: 5 * minuteMs, startsPerDayMin: 0 },
  { ms: 45 * minuteMs, startsPerDayMin: 2 },
] as const;
const lastWeek = [1, 2, 3, 4, 5, 6, 7];
const sameWeekday = [7, 14, 21, 28];
export const daysNeeded = 3;

export interface Question {
  readonly history: TrafficHistory;
  /** From a decision until a replica is ready. */
  readonly leadMs: number;
  readonly idleAfterMs: number;
}

/** What the same time of day held on earlier days. */
export interface Evidence {
  readonly days: number;
  readonly coldStarts: number;
  /** Idle time of one warm replica for each cold start avoided; infinite where too few were seen. */
  readonly idleMsEach: number;
  /** The median of the bursts' peak loads. */
  readonly peak: number;
}

const overlapMs = (a: Span, b: Span): number => Math.max(0, Math.min(a.toMs, b.toMs) - Math.max(a.fromMs, b.fromMs));

/** Those that reach into a span, of a list that is sorted and has no overlaps. */
function within<Item extends Span>(items: readonly Item[], { fromMs, toMs }: Span): Item[] {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (items[middle]!.toMs < fromMs) low = middle + 1;
    else high = middle;
  }
  while (high < items.length && items[high]!.fromMs <= toMs) high += 1;
  return items.slice(low, high);
}

/** Null for a day on which the agent missed most of that time. */
function dayAt({ history, leadMs, idleAfterMs }: Question, atMs: number, marginMs: number) {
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

const daysAt = (question: Question, atMs: number, daysAgo: readonly number[], marginMs: number) =>
  daysAgo.flatMap((ago) => dayAt(question, atMs - ago * dayMs, marginMs) ?? []);

function evidenceOf(days: ReturnType<typeof daysAt>, daysMin: number, startsPerDayMin: number): Evidence {
  const peaks = days.flatMap((day) => day.peaks).sort((a, b) => a - b);
  const isPattern =
    days.length >= daysMin &&
    days.filter((day) => day.peaks.length > 0).length >= 2 &&
    peaks.length >= startsPerDayMin * days.length;
  const idleMs = days.reduce((sum, day) => sum + day.idleMs, 0);
  return {
    days: days.length,
    coldStarts: peaks.length,
    // One cold start is put down to chance, because some time of day always looks good in hindsight.
    idleMsEach: isPattern ? Math.max(minuteMs, idleMs / (peaks.length - 1)) : Number.POSITIVE_INFINITY,
    peak: peaks[peaks.length >> 1] ?? 0,
  };
}

/** A weekend: this weekday had no traffic for hours around this time, or twice none near it. */
function isDayOff(question: Question, atMs: number): boolean {
  const [near, far] = [60 * minuteMs, 6 * 60 * minuteMs].map((ms) => daysAt(question, atMs, sameWeekday, ms));
  const isQuiet = (days: typeof near, min: number) =>
    days!.length >= min && days!.slice(0, 2).every((day) => day.isQuiet);
  return isQuiet(far, 1) || isQuiet(near, 2);
}

/** The strongest of the daily and the weekly pattern. */
export function forecastColdStarts(question: Question, atMs: number): Evidence {
  const isOff = isDayOff(question, atMs);
  const all = margins.flatMap(({ ms, startsPerDayMin }) => {
    const daily = evidenceOf(daysAt(question, atMs, lastWeek, ms), daysNeeded, startsPerDayMin);
    const weeks = daysAt(question, atMs, sameWeekday, ms);
    return [
      isOff ? { ...daily, idleMsEach: Number.POSITIVE_INFINITY } : daily,
      // A weekly pattern that has stopped is given up after one miss.
      ...(weeks[0]?.peaks.length ? [evidenceOf(weeks, 2, startsPerDayMin)] : []),
    ];
  });
  return all.reduce((best, one) => (one.idleMsEach < best.idleMsEach ? one : best));
}

const stepMs = 2 * minuteMs;

/** The times of the next day at which one warm replica pays. */
export function windowsAhead(question: Question, nowMs: number, worthMs: number): Span[] {
  const windows: Span[] = [];
  for (let atMs = Math.ceil(nowMs / stepMs) * stepMs; atMs < nowMs + dayMs; atMs += stepMs) {
    if (forecastColdStarts(question, atMs).idleMsEach > worthMs) continue;
    const last = windows.at(-1);
    if (last !== undefined && atMs - last.toMs <= 2 * stepMs) last.toMs = atMs + stepMs;
    else windows.push({ fromMs: atMs, toMs: atMs + stepMs });
  }
  return windows;
}
