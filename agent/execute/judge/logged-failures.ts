import type { Sli } from '../../../model/telemetry/sli.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { periodAt } from '../../monitor/activity/meter.ts';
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
