import type { Interval80 } from '../model/plan.ts';
import { quantileOf } from './history.ts';

export interface RehearsalOptions {
  /** Pairs of samples; each pair shares its luck. */
  readonly samples: number;
  readonly horizonMs: number;
}

/** Moments, besides the horizon, up to which the loss is told, ms. */
const checkpointsMs = [60_000, 120_000, 300_000, 600_000, 1_200_000];

/** Of each sample: what was lost after each step, cumulated. */
type Courses = readonly { readonly lostMs: Float64Array }[];

/** What pairs of samples say of doing nothing and of the plan. */
export function lossesOf(idle: Courses, acting: Courses, { stepMs, horizonMs }: { stepMs: number; horizonMs: number }) {
  const at = (courses: Courses, afterMs: number) =>
    courses.map(({ lostMs }) => lostMs[Math.round(afterMs / stepMs) - 1]!);
  const lossAt = (afterMs: number) => ({
    afterMs,
    doNothing: interval(at(idle, afterMs)),
    withPlan: interval(at(acting, afterMs)),
  });
  const whole = lossAt(horizonMs);
  return {
    doNothing: whole.doNothing,
    withPlan: whole.withPlan,
    spared: interval(at(idle, horizonMs).map((lost, n) => lost - at(acting, horizonMs)[n]!)),
    checkpoints: [...checkpointsMs.filter((ms) => ms < horizonMs).map(lossAt), whole],
  };
}

function interval(values: readonly number[]): Interval80 {
  const at = (share: number) => Math.round(quantileOf(values, share));
  return [at(0.1), at(0.5), at(0.9)];
}
