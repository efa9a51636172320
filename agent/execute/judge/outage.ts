import { badRatioOf, type Sli, type WorkCounts } from '../../../model/telemetry/sli.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { type DependencyOutage, dependencyOutageSince } from '../../analyze/health/dependencies.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { slisJudging } from '../../analyze/slis/application-state.ts';
import { isAveraged } from '../../analyze/slis/rate-slis.ts';
import { workStepsOf } from '../../analyze/slis/read-sli.ts';
import type { Execution, ExecutionContext } from '../execution.ts';

/** An outage shows in counts for two scrapes after it has ended, and in averages for longer. */
const outageShowsForMs = { counts: 30 * secondMs, averages: minuteMs };

/**
 * The outage of a dependency that lies in the work measured before or after a plan; null if there was none. Such an outage
 * explains a recovery as well as the plan does. The judge then confirms no repair, and an experiment stays undecided.
 */
export function outageAround(
  { goal, experiment }: Execution,
  { knowledge, telemetry }: ExecutionContext,
): DependencyOutage | null {
  const scope = telemetry?.analysis.context;
  if (!scope || goal === null) return null;
  // A restarted agent fixes its goal anew, but the journal knows when an experiment began.
  const beganAtMs = experiment?.beganAtMs ?? goal.fixedAtMs;
  const isCounted = slisJudging(scope, goal.changedIds).some((sli) => !isAveraged(sli));
  const sinceMs = beganAtMs - outageShowsForMs[isCounted ? 'counts' : 'averages'];
  return dependencyOutageSince(scope, knowledge, goal.changedIds, sinceMs);
}

/**
 * How the work went between the end of a dependency's outage and a plan. The failures of that outage would hide the harm
 * that the plan does. The first of these steps may still hold some of them, and the last may hold the plan's downtime, so
 * the best one stands for the time between.
 */
export function workBetween(scope: ServiceScope, sli: Sli, outageUntilMs: number, planAtMs: number): WorkCounts | undefined {
  const [best] = workStepsOf(scope, sli)
    .filter((step) => step.toMs >= outageUntilMs && step.fromMs <= planAtMs && step.good > 0)
    .sort((a, b) => badRatioOf(a) - badRatioOf(b));
  return best && { good: best.good, bad: best.bad };
}
