export const secondMs = 1_000;
export const minuteMs = 60 * secondMs;
export const hourMs = 60 * minuteMs;
/** Always 24 hours: a calendar day is shorter or longer when daylight saving time changes. */
export const dayMs = 24 * hourMs;
export const weekMs = 7 * dayMs;

/** Whether a wait is still running. One that would last longer than `longestMs` began before the clock was set back. */
export function isWaiting(untilMs: number, nowMs: number, longestMs = hourMs): boolean {
  return nowMs < untilMs && untilMs - nowMs <= longestMs;
}
