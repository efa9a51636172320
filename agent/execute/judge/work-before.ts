import type { WorkBefore } from '../../../model/plans/work-before.ts';
import { sumWork } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { slisJudging } from '../../analyze/slis/application-state.ts';
import { isStillFailing } from '../../analyze/slis/bad-work.ts';
import { goodPerMsOf, readSli, type SliReading, workStepsOf } from '../../analyze/slis/read-sli.ts';
import { withLoggedFailures } from './logged-failures.ts';

/** A record must stay small, however many SLIs an application has. */
const slisMax = 20;

/** What the journal keeps of the work just before a plan: the bad SLIs, and those through the workloads that it reaches. */
export function workBeforeOf(
  scope: ServiceScope,
  badSlis: ReadonlyMap<string, SliReading>,
  reachedIds: readonly string[],
  onsetMs: number,
): WorkBefore[] {
  const reached = slisJudging(scope, reachedIds);
  const others = reached.filter(({ id }) => !badSlis.has(id)).slice(0, slisMax);
  return [...badSlis.values().take(slisMax), ...others.map((sli) => readSli(scope, sli, { onsetMs }))].map((reading) =>
    recordOf(
      scope,
      reading,
      reached.some(({ id }) => id === reading.sli.id),
    ),
  );
}

function recordOf(scope: ServiceScope, reading: SliReading, isReached: boolean): WorkBefore {
  const { sli, state, reason, counts, sinceMs, work, usual } = reading;
  const isFault = reason === 'failing' || reason === 'stalled' || reason === 'late' || reason === 'catching-up';
  const fromMs = Math.max(scope.nowMs - minuteMs, state === 'bad' ? sinceMs : -Infinity);
  const steps = workStepsOf(scope, sli).filter(({ toMs }) => toMs > fromMs);
  const logged = sli.source === 'log' && work && sumWork(withLoggedFailures(scope, sli, steps, usual.goodPerMs));
  return {
    sli,
    isReached,
    work: logged ? { ...work, bad: Math.max(work.bad, logged.bad) } : work,
    goodPerMs: goodPerMsOf(steps),
    usualGoodPerMs: usual.goodPerMs || 0,
    // A window may still hold failures that have ended, and a restarted agent could no longer see that.
    ...(isFault && (reason !== 'failing' || isStillFailing(scope, reading)) && { fault: { reason, counts, sinceMs } }),
  };
}

/**
 * The SLIs whose work the journal shows to have been lost before a plan, by id. Late work is left out, because a restarted
 * agent no longer knows the usual wait, and would take any wait for a recovery.
 */
export const badSlisIn = (scope: ServiceScope, journalled: readonly WorkBefore[]): Map<string, SliReading> =>
  new Map(
    journalled.flatMap(({ sli, work, fault }) =>
      fault?.reason === 'failing' || fault?.reason === 'stalled'
        ? [[sli.id, { ...readSli(scope, sli, { onsetMs: fault.sinceMs }), state: 'bad', ...fault, work }]]
        : [],
    ),
  );
