import { minuteMs, secondMs } from '../../../model/time.ts';
import { type DependencyOutage, dependencyOutageSince } from '../../analyze/health/dependencies.ts';
import { slisJudging } from '../../analyze/slis/application-state.ts';
import { isAveraged } from '../../analyze/slis/rate-slis.ts';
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
