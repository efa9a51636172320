import { sum } from '../../../model/statistics.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { workStepsOf } from '../../analyze/slis/read-sli.ts';
import { measure, periodAt } from '../../monitor/activity/meter.ts';
import type { WorkPeriod } from '../../monitor/slis/work-history.ts';

/**
 * An SLI of a log line counts only good jobs. A job counts as failed here if its line is missing at the given pace, and an
 * error was logged instead. Error lines alone count for nothing, because an outsider can add them.
 */
export function withLoggedFailures(
  { monitor }: ServiceScope,
  { source, workloadId }: Sli,
  steps: readonly WorkPeriod[],
  goodPerMs: number,
): readonly WorkPeriod[] {
  const errors = source === 'log' ? monitor.activity.of(workloadId)?.errors.amount.fine : undefined;
  if (errors === undefined) return steps;
  return steps.map((step) => {
    const missing = Math.max(0, goodPerMs * (step.toMs - step.fromMs) - step.good);
    return { ...step, bad: Math.round(Math.min(missing, errors.at(periodAt(step.fromMs)))) || 0 };
  });
}

/** The errors of a start come at once, whereas failing work is logged again and again. */
const newErrors = { linesMin: 5, periodsMin: 2, timesEarlier: 4 };

/**
 * How many errors a workload has logged since a change and since its last counted success, if they are new and go on;
 * otherwise 0. Added replicas can end a metric's count, by taking turns at the one address that is scraped. Forged lines
 * can at most bring back the state before the change.
 */
export function uncountedErrorsOf(scope: ServiceScope, sli: Sli, changedAtMs: number): number {
  const errors = scope.monitor.activity.of(sli.workloadId)?.errors;
  if (errors === undefined || sli.source !== 'metric') return 0;
  const lastGood = workStepsOf(scope, sli).findLast(({ good, bad }) => good > bad);
  const [from, to] = [periodAt(Math.max(changedAtMs, lastGood?.toMs ?? 0)), periodAt(scope.nowMs) + 1];
  const earlier = measure(errors, periodAt(changedAtMs - minuteMs), periodAt(changedAtMs));
  const periods = Array.from({ length: to - from }, (_, index) => measure(errors, from + index, from + index + 1));
  const failing = periods.filter(({ amount, perS }) => amount > 1 && perS > newErrors.timesEarlier * earlier.perS);
  const lines = sum(failing.map(({ amount }) => amount));
  return failing.length >= newErrors.periodsMin && lines >= newErrors.linesMin ? Math.round(lines) : 0;
}
