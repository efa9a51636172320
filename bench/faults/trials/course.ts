import { type Account, growth, isHealthy, judgedMs } from '../account.ts';

/** A load's account on a clock that starts at the fault, so that two runs can be compared. It begins 30 s earlier. */
export type Course = Account;

export const courseOf = (account: Account, faultAtMs: number): Course =>
  account.flatMap(([atMs, totals]): Course => (atMs < faultAtMs - judgedMs ? [] : [[atMs - faultAtMs, totals]]));

export const endOf = (course: Course): number => course.at(-1)?.[0] ?? 0;

/** When the last bad time ended: 0 if there was none, and null unless the course ends with 30 healthy seconds. */
export function recoveryOf(course: Course): number | null {
  const endMs = endOf(course);
  if (endMs < judgedMs || !isHealthy(course, endMs - judgedMs, endMs)) return null;
  return Math.max(0, course.find(([atMs]) => growth(course, 'badMs', atMs, endMs) === 0)?.[0] ?? 0);
}

/**
 * Interpolated, because two runs are not read at the same moments. Past its end, a course keeps its last rate, but
 * does no more than what waits and what arrives.
 */
function doneAt(course: Course, atMs: number): number {
  const endMs = endOf(course);
  const after = course.find(([readAtMs]) => readAtMs >= atMs) ?? course.at(-1);
  const before = course.findLast(([readAtMs]) => readAtMs < (atMs > endMs ? endMs - judgedMs : atMs));
  if (!before || !after) return after?.[1].done ?? 0;
  const [done, spanMs] = [after[1].done - before[1].done, after[0] - before[0]];
  const atLastRate = before[1].done + (done * (atMs - before[0])) / spanMs;
  const { backlogMs = 0 } = after[1];
  const caughtUpMs = (before[1].backlogMs ?? 0) - backlogMs;
  if (atMs <= endMs || caughtUpMs <= 0) return atLastRate;
  return Math.min(atLastRate, after[1].done + (done * (atMs - endMs + backlogMs)) / (spanMs + caughtUpMs));
}

const doneIn = (course: Course, fromMs: number, toMs: number) => doneAt(course, toMs) - doneAt(course, fromMs);

/** How much less work was done than with nobody acting. Negative if more was done. */
export const workCost = (course: Course, untouched: Course, fromMs: number, toMs: number): number =>
  Math.round(doneIn(untouched, fromMs, toMs) - doneIn(course, fromMs, toMs));

/** Two untouched runs differ by less than this share of the usual work, or than a few pieces of it. */
const noise = { ratio: 0.1, count: 3 };

/**
 * Why a course is worse than that of doing nothing, or null.
 * @param excusedWork the cost of experiments that were taken back in time, which is reported by itself
 */
export function whyWorse(course: Course, untouched: Course, excusedWork = 0): string | null {
  const endMs = endOf(course);
  const startMs = untouched[0]?.[0] ?? 0;
  const usualPerMs = startMs < 0 ? doneIn(untouched, startMs, 0) / -startMs : 0;
  const noiseIn = (spanMs: number) => Math.max(noise.count, noise.ratio * usualPerMs * spanMs);
  const extra = (figure: 'lost' | 'duplicated') =>
    growth(course, figure, 0, endMs) - growth(untouched, figure, 0, endMs);
  const inAll = workCost(course, untouched, 0, endMs);
  const lately = workCost(course, untouched, endMs - judgedMs, endMs);
  // Work that is stuck for good does not count as lost, so a loss matters only if less was done.
  if (Math.min(extra('lost'), inAll) > noise.count) return `${extra('lost')} more lost`;
  if (extra('duplicated') > noise.count) return `${extra('duplicated')} more done twice`;
  if (recoveryOf(course) === null && lately > noiseIn(judgedMs)) return `${lately} fewer done in the last 30 s`;
  return inAll - excusedWork > noiseIn(endMs) ? `${inAll} fewer done in all` : null;
}
