import { type CustomParameter, customWordPatterns, wordKindOf } from '../../model/actions/custom-action.ts';
import { secondMs } from '../../model/time.ts';
import { lastInspection } from './inspections.ts';
import type { Monitor } from './monitor.ts';

/** An id may be given to something else once its bearer has gone. This allows for one reply of the model. */
const freshMs = 90 * secondMs;

/**
 * The ids that an accepted inspection has just printed, each as the first word of a line. Null if it has not run lately, or
 * not since the fault began.
 */
export function printedIdsOf(
  monitor: Monitor,
  parameter: Extract<CustomParameter, { printedBy: string }>,
  faultSinceMs: number,
  nowMs: number,
): string[] | null {
  const last = lastInspection(monitor, parameter.printedBy);
  if (last === undefined || last.observedAtMs < Math.max(faultSinceMs, nowMs - freshMs)) return null;
  const pattern = customWordPatterns[wordKindOf(parameter)];
  return last.lines.map((line) => line.trim().split(/[\s|,]/, 1)[0] ?? '').filter((word) => pattern.test(word));
}
