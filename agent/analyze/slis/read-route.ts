import { sumWork } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import type { WorkPeriod } from '../../monitor/slis/work-history.ts';

/** One request may succeed by chance. A route that is seldom used needs only one, if no failure follows it. */
const recovery = { successesMin: 3, orQuietMs: minuteMs };
/** So many failures in a row show that a change has not helped, or that a fault is back. */
const failuresMin = { afterChange: 3, afterRecovery: 5 };

/** A route may fail often by design, as when each call begins with a challenge for credentials. */
export const isRouteServing = ({ good, bad }: Pick<WorkPeriod, 'good' | 'bad'>): boolean => 2 * good >= bad;

/**
 * The state of a route that has failed. Only requests change it, so it stays bad for as long as nobody calls the route.
 * @param steps its periods with requests, oldest first
 * @param isAfterChange the steps begin at a change, and so the route is not known to fail in them
 */
export function readRoute(steps: readonly WorkPeriod[], nowMs: number, isAfterChange: boolean) {
  const rows: WorkPeriod[][] = [];
  for (const [index, step] of steps.entries())
    if (isRouteServing(step) === isRouteServing(steps[index - 1] ?? step) && index > 0) rows.at(-1)?.push(step);
    else rows.push([step]);
  let found: { state: 'good' | 'bad'; sinceMs: number } | undefined;
  for (const row of rows) {
    const counts = sumWork(row);
    const state = isRouteServing(counts) ? 'good' : 'bad';
    const isQuiet = row === rows.at(-1) && nowMs - (row[0]?.toMs ?? nowMs) >= recovery.orQuietMs;
    const firstFailuresMin = isAfterChange ? failuresMin.afterChange : 1;
    const isEnough =
      state === 'good'
        ? counts.good >= recovery.successesMin || isQuiet
        : counts.bad >= (found ? failuresMin.afterRecovery : firstFailuresMin);
    if (isEnough && state !== found?.state) found = { state, sinceMs: row[0]?.fromMs ?? nowMs };
  }
  if (found === undefined)
    return { state: 'unknown', reason: 'too-little', counts: sumWork(steps), sinceMs: nowMs } as const;
  const { state, sinceMs } = found;
  const counts = sumWork(steps.filter(({ fromMs }) => fromMs >= sinceMs));
  return { state, reason: state === 'bad' ? 'failing' : null, counts, sinceMs } as const;
}
