import { type MinuteHistory, minuteHistoryValues } from './step-history.ts';

/*
 * A model must lead for ten minutes before it takes over, and until then a backlog that has just begun to grow would be
 * forecast to stay flat. Its forecast follows the rise in the meantime.
 */

export const steadyRiseModelName = 'recent-rise';

const backlogMetrics: ReadonlySet<string> = new Set(['queue.depth', 'queue.oldest_age']);
/** Independent noise rises this many times in a row once in 720 minutes. */
const riseSteps = 5;
/** As in the damped trend: the share of the slope that is left after each minute. */
const damping = 0.98;

/** The growth per minute of a backlog that rose in each of the last minutes; otherwise null. */
export function steadyRisePerStep({ metric, history }: { metric: string; history: MinuteHistory }): number | null {
  if (!backlogMetrics.has(metric) || history.length <= riseSteps) return null;
  const [first = 0, ...later] = minuteHistoryValues(history).subarray(-riseSteps - 1);
  const isRising = later.every((value, index) => value > (later[index - 1] ?? first));
  return isRising ? ((later.at(-1) ?? first) - first) / riseSteps : null;
}

/** The band reaches from a rise that ends now to one that goes on unabated. */
export function steadyRisePaths(last: number, perStep: number, stepsAhead: readonly number[]) {
  return {
    low: stepsAhead.map(() => last),
    middle: stepsAhead.map((steps) => last + (perStep * damping * (1 - damping ** steps)) / (1 - damping)),
    high: stepsAhead.map((steps) => last + perStep * (steps + 1)),
  };
}
