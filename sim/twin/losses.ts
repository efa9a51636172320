import type { Interval80 } from '../../model/plan.ts';
import { quantile } from '../../model/statistics.ts';

export interface RehearsalOptions {
  /** Number of random scenarios to simulate. Each is run once with the plan and once without. */
  readonly samples: number;
  readonly horizonMs: number;
}

/** Intermediate times at which a rehearsal reports the SLO violation time so far. */
const checkpointsMs = [60_000, 120_000, 300_000, 600_000, 1_200_000];

/** For each simulated run, the cumulative SLO violation time after each time step. */
type SampleRuns = readonly { readonly lostMs: Float64Array }[];

/** Summarizes the simulated SLO violation time with and without the plan, as 10th, 50th and 90th percentiles. */
export function summarizeSloLosses(
  idle: SampleRuns,
  acting: SampleRuns,
  { stepMs, horizonMs }: { stepMs: number; horizonMs: number },
) {
  const at = (runs: SampleRuns, afterMs: number) => runs.map(({ lostMs }) => lostMs[Math.round(afterMs / stepMs) - 1]!);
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
  const at = (share: number) => Math.round(quantile(values, share));
  return [at(0.1), at(0.5), at(0.9)];
}
