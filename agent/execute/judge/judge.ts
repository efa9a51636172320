import { isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import { isPageOnlyPlan, isPreparationStep, type Plan } from '../../../model/plan.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import type { HealthReading } from '../../analyze/health/reading.ts';
import { cureShowsWithinMs } from '../../analyze/health/work.ts';
import { sameFaultMs } from '../../analyze/incidents/timing.ts';
import { isWorkLost } from '../../analyze/slis/bad-work.ts';
import { compareWork } from '../../analyze/slis/compare-work.ts';
import { isAveraged } from '../../analyze/slis/rate-slis.ts';
import { isWorkSucceeding } from '../../analyze/slis/read-sli.ts';
import { describeSliChange } from '../../analyze/slis/sli-change.ts';
import { hasNoReadyReplica } from '../../monitor/topology.ts';
import { reasonWithDetail } from '../execution.ts';
import { actionsOf, isRemedy, isRollback, isScaling } from '../plan-purpose.ts';
import type { ScaleOutReading } from '../verify-throughput.ts';
import type { AttemptReadings, Conditions, Ending, Judged, Judgement } from './attempt.ts';
import { hiddenBy } from './attempt-evidence.ts';
import { confirmsRepair, type SliOfAttempt } from './attempt-work.ts';
import type { Regression } from './regression.ts';
import type { AttemptWatch } from './watch.ts';

/* The one judge of every plan. It reads only its arguments, and changes nothing. docs/reference/rules/health.md has its rules in words. */

/** Rates and latencies are averages, which still show a fault this long after it has ended. */
const samplesLagMs = 4 * minuteMs;
/** An action has failed if its replicas have been ready for this long, work was due, and none has succeeded. */
export const firstSuccessWithinMs = minuteMs;

const all = (readings: readonly Pick<HealthReading, 'why'>[]): Statement =>
  statement('each', { all: readings.slice(0, 4).map(({ why }) => why) });

export function judge(attempt: AttemptReadings, last: AttemptWatch): Judged {
  const { plan, holds, started, overwritten, nowMs, lastEffectAtMs } = attempt;
  const watch: AttemptWatch = {
    ...last,
    heldSinceMs: holds ? (last.heldSinceMs ?? nowMs) : null,
    hasHeld: last.hasHeld || holds,
    wasInPlace: last.wasInPlace || overwritten === null,
    startingAtMs: started.every(isInstanceReady) ? last.startingAtMs : nowMs,
    restarts: new Map(started.filter(isInstanceReady).map(({ id, restarts }) => [id, restarts])),
  };

  // The change must be in place. The first readings may come before the engine reports the write.
  if (overwritten !== null) {
    const isFinal = (holds || watch.wasInPlace) && nowMs - lastEffectAtMs >= steadyMsMin;
    return { judgement: { result: 'inconclusive', why: overwritten, isFinal }, watch: { ...watch, goodSinceMs: null } };
  }

  // One step of a larger recovery may succeed by readiness, unless it could have brought some work back and has not.
  if (holds && (attempt.othersDown === 'needed' || (attempt.othersDown === 'peers' && !isStillWithoutWork(attempt)))) {
    const why = templated(phrase('this is one step of a recovery; other instances are still down'));
    return { judgement: { result: 'succeeded', why, verifiedBy: 'readiness' }, watch };
  }

  // New harm within its reach makes the plan the first suspect.
  const worse = attempt.work.slis.find((sli) => hasWorsened(sli, attempt));
  if (worse !== undefined && attempt.secondFault === null) {
    const why = templated(phrase('the work is worse since this plan: {0}'), describeSliChange(worse));
    return { judgement: { result: 'failed', why, isFinal: true, isWorse: true }, watch };
  }

  // A repair needs counted good work, healthy replicas and cleared symptoms, and all of these must last.
  const readings = [
    ...attempt.work.slis.flatMap((sli) => judgeSli(sli, attempt) ?? []),
    ...attempt.health,
    ...doubtsOf(attempt),
  ];
  // A scale-out does not fail because an older replica keeps losing readiness.
  const keepsAdded =
    watch.goodSinceMs !== null &&
    actionsOf(plan).every(isScaling) &&
    started.length > 0 &&
    started.every(isInstanceReady);
  if (readings.every(({ state }) => state === 'good') && (holds || keepsAdded))
    return judgeRecovery(attempt, readings, watch);

  const isUnsteady = !holds || readings.some(({ state, of }) => state === 'bad' && of === 'replicas');
  return {
    judgement: judgeFault(attempt, readings, watch),
    watch: { ...watch, goodSinceMs: null, unsteadyAtMs: isUnsteady ? nowMs : watch.unsteadyAtMs },
  };
}

/** Whether the changed workloads count their work and usually do some, and none has succeeded since the plan although it may be due. */
function isStillWithoutWork({ work, goal }: AttemptReadings): boolean {
  const own = work.slis.filter(
    ({ before, isDecisive }) =>
      isDecisive && goal.changedIds.includes(before.sli.workloadId) && before.usual.goodPerMs > 0,
  );
  const hasNone = ({ before, after }: SliOfAttempt) =>
    !after.work?.good && after.reason !== 'unmeasured' && (after.reason !== 'idle' || isWorkLost(before));
  return own.length > 0 && own.every(hasNone);
}

/** Only trusted counts can take a change back, and only once its own downtime has left them. */
function hasWorsened(sli: SliOfAttempt, { plan, goal, work, nowMs }: AttemptReadings): boolean {
  const { before, after, isServed, isStarved } = sli;
  if (!isServed || isStarved || !after.sli.isTrusted || !isWorkLost(after)) return false;
  const { unit, workloadId } = after.sli;
  const didJobsWait = unit === 'jobs' && (before.reason === 'stalled' || hasNoReadyReplica(goal.before, workloadId));
  // A prevention interrupts good work, and averages show its downtime for a while. It has nothing to take back in a hurry.
  const lastsMs = plan.prevents && plan.steps.every(({ undo }) => undo === null) ? 3 * steadyMsMin : steadyMsMin;
  // A consumer that is still starting fails no jobs, so there is no downtime to wait out.
  const hasLasted =
    (didJobsWait && after.reason === 'failing') || nowMs - Math.max(work.sinceMs, after.sinceMs) >= lastsMs;
  // The counts before a quick repair are mostly of the time before its fault.
  const isComparable =
    didJobsWait || before.state === 'bad' || !goal.isRepair || goal.fixedAtMs - (goal.onsetMs ?? 0) >= steadyMsMin;
  return hasLasted && isComparable && compareWork(before.work, after.work) === 'worse';
}

/** Whether the work that is due has had time to succeed since the plan's replicas became ready, and has not. */
function hasFailedForGood({ after }: SliOfAttempt, { work, started, nowMs }: AttemptReadings): boolean {
  const hasNoSuccess = after.work?.good === 0 && !isAveraged(after.sli) && started.every(isInstanceReady);
  const readySinceMs = Math.max(work.sinceMs, ...started.map(({ startedAtMs }) => startedAtMs ?? 0));
  return (hasNoSuccess && nowMs - readySinceMs >= firstSuccessWithinMs) || nowMs - work.sinceMs >= cureShowsWithinMs;
}

/** Null if an SLI says nothing of the attempt. */
function judgeSli(sli: SliOfAttempt, attempt: AttemptReadings): HealthReading | null {
  const { before, after, isServed, isDecisive } = sli;
  const { goal, work } = attempt;
  const wasBad = before.state === 'bad';
  const why = describeSliChange(sli);
  // The measure that showed the harm must show good work. One that stayed good proves nothing.
  if (confirmsRepair(sli)) return { state: 'good', of: 'count', why, sinceMs: Math.max(work.sinceMs, after.sinceMs) };
  if (isWorkSucceeding(after) || (!wasBad && after.state !== 'bad')) return null;
  // No plan fails for what it cannot reach, or was not meant to end. But not every path of work is known.
  if (!isServed || (!goal.isRepair && wasBad)) {
    const isSameFault = wasBad && before.sinceMs >= (goal.onsetMs ?? 0) - sameFaultMs;
    return (isSameFault ? goal.needsMoreThanReadiness : isUnproven(attempt))
      ? { state: 'unknown', of: 'count', why }
      : null;
  }
  // Where no work arrives, bringing back what was down succeeds by readiness.
  if (after.reason === 'idle' && !goal.needsMoreThanReadiness) return null;
  // Counts from logs or pushed telemetry can make the result inconclusive, but can neither confirm nor fail the plan.
  if (after.state !== 'bad' || !isDecisive) return { state: 'unknown', of: 'count', why };
  if (!isWorkLost(after)) return { state: 'bad', of: 'backlog', why };
  return { state: 'bad', of: 'count', why, isFinal: !sli.isBehindBacklog && hasFailedForGood(sli, attempt) };
}

const isCounted = ({ work, hasRateRecovered }: AttemptReadings): boolean =>
  hasRateRecovered || work.slis.some(confirmsRepair);

const isUnproven = (attempt: AttemptReadings): boolean => attempt.goal.needsMoreThanReadiness && !isCounted(attempt);

/** A count of good work outweighs a fault that lasts beside it. */
const unansweredFaultOf = (attempt: AttemptReadings): Statement | null =>
  isUnproven(attempt) ? attempt.lastingFault : null;

/** An action on a healthy workload has proven nothing while the fault for which it was taken goes on. */
function doubtsOf(attempt: AttemptReadings): HealthReading[] {
  const fault = unansweredFaultOf(attempt);
  if (fault === null || attempt.goal.signals?.length || !attempt.goal.workingIds?.length) return [];
  return [{ state: 'unknown', of: 'symptom', why: templated(phrase('still reported: {0}'), fault) }];
}

function judgeRecovery(attempt: AttemptReadings, readings: readonly HealthReading[], watch: AttemptWatch): Judged {
  const { plan, goal, work, lastEffectAtMs, nowMs } = attempt;
  const { repairs, steadyMs: asked = repairs?.steadyMs, withinMs } = plan.verification;
  if (repairs?.isDeferred && repairs.findingKeys.length === 0)
    return { judgement: keptForLater(templated(phrase('no instance is known to run with it yet'))), watch };
  // The data may show that all has been well since before this reading. Without counts, a plan that asks for a time is watched for it.
  const isConfirmed = work.slis.some(confirmsRepair);
  const unsteadyAtMs = isConfirmed && asked === undefined ? 0 : (watch.unsteadyAtMs ?? 0);
  const shownSinceMs = Math.max(lastEffectAtMs, unsteadyAtMs, ...readings.map(({ sinceMs = 0 }) => sinceMs));
  const goodSinceMs = watch.goodSinceMs ?? (asked === undefined || isConfirmed ? Math.min(nowMs, shownSinceMs) : nowMs);
  // Counts come late, and an SLI that has none since the change cannot yet be worse. Weak ones could take nothing back,
  // but may doubt a move or an order.
  const isTentative = plan.move !== undefined || plan.proposal !== undefined;
  const awaitsCounts = work.slis.some(
    ({ before, after }) =>
      (after.sli.isTrusted || isTentative) && before.state !== 'unknown' && after.state === 'unknown',
  );
  const steadyMs = Math.max(goal.steadyMs, awaitsCounts || isConfirmed ? steadyMsMin : 0);
  if (nowMs - goodSinceMs >= steadyMs)
    return { judgement: judgeSteadyState(attempt, readings), watch: { ...watch, goodSinceMs } };
  const why = templated(phrase('the effect did not hold for {0} s'), Math.round(steadyMs / secondMs));
  // The first recovery, or one that began in time, may prove itself past the deadline.
  const isInTime = !watch.hasRecovered || goodSinceMs <= lastEffectAtMs + withinMs;
  return {
    judgement: { result: 'failed', why, ...(isInTime && { needsUntilMs: goodSinceMs + steadyMs }) },
    watch: { ...watch, goodSinceMs, hasRecovered: true },
  };
}

function judgeSteadyState(attempt: AttemptReadings, readings: readonly HealthReading[]): Judgement {
  const { isRepair, steadyMs, signals, needsMoreThanReadiness } = attempt.goal;
  const fault = unansweredFaultOf(attempt);
  // It ends at once, so that the other fault's repair need not wait.
  if (fault !== null && signals?.length)
    return { result: 'inconclusive', why: hiddenBy(fault), excuses: true, isFinal: true };
  // The end of a dependency's outage explains a recovery too, unless the plan has brought back replicas that were down.
  if (attempt.outage !== null && (attempt.isUndoUndecided || (needsMoreThanReadiness && isCounted(attempt))))
    return { result: 'inconclusive', why: hiddenBy(attempt.outage), excuses: true, isFinal: true };
  if (attempt.work.hadRecovered && isUnproven(attempt)) {
    const why = templated(phrase('the work had recovered before the action began'));
    return { result: 'inconclusive', why, excuses: true, isFinal: true };
  }
  if (attempt.lateRecoveryMs !== null) {
    const late = phrase(
      'the work recovered only {0} s after the replicas were ready, so the fault may have passed by itself',
    );
    const why = templated(late, Math.round(attempt.lateRecoveryMs / secondMs));
    return { result: 'inconclusive', why, excuses: true, isFinal: true, hasRecovered: true };
  }
  const seconds = Math.round(steadyMs / secondMs);
  const shown = [
    ...readings
      .filter(({ of }) => isRepair && of !== 'replicas' && of !== 'count')
      .slice(0, 4)
      .map(({ why }) => why),
    ...(seconds > 0 ? [templated(phrase('the effect held for {0} s'), seconds)] : []),
  ];
  return {
    result: 'succeeded',
    why: shown.length === 0 ? null : statement('each', { all: shown }),
    verifiedBy: isCounted(attempt) && isRemedy(attempt.plan) ? 'work' : isRepair ? 'readiness' : 'effect',
  };
}

function keptForLater(detail: Statement): Judgement {
  const kept = phrase('the patch is kept, but reaches the instances only when they are replaced or next run; {0}');
  return { result: 'inconclusive', why: templated(kept, detail), excuses: true };
}

/** Something is not well. The plan has failed, unless that is unknown or another's fault, or the plan helped. */
function judgeFault(
  attempt: AttemptReadings,
  readings: readonly HealthReading[],
  { heldSinceMs }: AttemptWatch,
): Judgement {
  const { plan, goal, secondFault, targetWork, lastEffectAtMs, nowMs } = attempt;
  const open = readings.filter(({ state }) => state !== 'good');
  const bad = open.filter(({ state }) => state === 'bad');
  const isStarting = open.some(({ of }) => of === 'replicas');
  const isLasting = plan.verification.afterwards !== 'undo';
  const isFinal = isLasting && ((attempt.hasFaultReturned && !isStarting) || bad.some((reading) => reading.isFinal));
  const hasHadTime = isLasting && !isStarting && nowMs - lastEffectAtMs >= cureShowsWithinMs;
  const waits =
    attempt.hasTelemetry && heldSinceMs !== null && !isStarting ? { needsUntilMs: lastEffectAtMs + samplesLagMs } : {};
  const noData = (found: readonly HealthReading[]) => reasonWithDetail('VERIFY_NO_DATA', all(found));
  const notEnough = statement('not-enough', { why: all(bad) });

  if (bad.some(({ of }) => of === 'existence'))
    return { result: 'failed', why: all(bad), isFinal: nowMs - lastEffectAtMs >= steadyMsMin };
  if (secondFault !== null)
    return {
      result: 'inconclusive',
      why: secondFault,
      excuses: true,
      isFinal: isFinal || (hasHadTime && open.length > 0),
    };
  if (open.length === 0) return { result: 'inconclusive', why: null };
  if (plan.verification.repairs?.isDeferred && !isFinal) return keptForLater(all(open));
  if (
    bad.length === 0 &&
    open.some(({ of }) => of === 'count') &&
    attempt.work.slis.some(({ after }) => isWorkLost(after))
  ) {
    const why = templated(phrase('the work has not recovered: {0}'), all(open));
    return { result: 'inconclusive', why, isFinal: hasHadTime && attempt.holds, ...waits };
  }
  // A later fault may keep all work away from the target. Its own repair must not wait for counts that cannot come.
  if (bad.length === 0 && attempt.laterFault !== null && hasHadTime)
    return { result: 'inconclusive', why: hiddenBy(attempt.laterFault), excuses: true, isFinal: true };
  // A route counts as failing until somebody calls it again, which says nothing of the repair.
  if (attempt.work.slis.some(({ after }) => after.sli.route && after.state === 'unknown') && !isStarting && !isFinal)
    return { result: 'inconclusive', why: noData(open), excuses: true, ...waits };
  if (bad.length === 0) return { result: 'inconclusive', why: noData(open), ...waits };
  // Its callers may not reach it for a reason of their own, such as a stale address. Any other change may be that reason.
  const bringsNothingNew = plan.steps.every(({ action, undo }) => undo === null || isRollback(action));
  if (targetWork.state === 'unknown' && !isStarting && bringsNothingNew)
    return { result: 'inconclusive', why: noData([...targetWork.evidence, ...bad]), excuses: true, isFinal, ...waits };
  // Taking capacity or a cure away again would only deepen a backlog, which may have a cause of its own.
  const isScaleOut = !goal.isRepair && plan.kind !== 'give-back' && actionsOf(plan).every(isScaling);
  if (plan.proposal === undefined && (isScaleOut || bad.every(({ of }) => of === 'backlog'))) {
    const hasLasted = heldSinceMs !== null && nowMs - heldSinceMs >= steadyMsMin && open.length === bad.length;
    // Lateness is read from averages, which need longer to turn than a queue's depth.
    const isOnlyCounted = attempt.health.every(({ state }) => state === 'good');
    return { result: 'inconclusive', why: notEnough, isFinal: hasLasted && (hasHadTime || !isOnlyCounted), ...waits };
  }
  // A move that helped, but not enough, is kept.
  if (!isStarting && attempt.work.slis.some(hasImproved))
    return { result: 'inconclusive', why: notEnough, excuses: true, isFinal, ...waits };
  return { result: 'failed', why: all(bad), isFinal, ...waits };
}

const hasImproved = (sli: SliOfAttempt): boolean =>
  sli.isServed && sli.isDecisive && compareWork(sli.before.work, sli.after.work) === 'better';

/** How long new faults must last, so that one bad scrape does not trigger an undo. */
const harmConfirmedMs = 10_000;

/** Judges the new faults within a plan's reach. They can end it between its steps too. */
export function judgeRegression(found: Regression | null, last: AttemptWatch, nowMs: number): Judged<Ending | null> {
  const watch = { ...last, harmedSinceMs: found && (last.harmedSinceMs ?? nowMs) };
  if (found === null || nowMs - (watch.harmedSinceMs ?? nowMs) < harmConfirmedMs) return { judgement: null, watch };
  if (found.secondFault) return { judgement: { result: 'inconclusive', why: found.secondFault }, watch };
  return { judgement: { result: 'failed', why: reasonWithDetail('STEP_REGRESSED', found.why) }, watch };
}

/**
 * A scale-out that does not help is undone without waiting for the deadline. One that helps is kept, even if it was not
 * enough to meet the plan's conditions.
 */
export function judgeScaleOut(
  { value, why, isFinal }: ScaleOutReading,
  { holds, isDue, met }: Conditions,
): Ending | null {
  if (!value) return isFinal || isDue ? { result: 'failed', why } : null;
  return !holds && isDue && isFinal ? { result: 'inconclusive', why: met } : null;
}

/** How a plan ends, from the judgement of its health and from its own conditions; null while it goes on. */
export function conclude(plan: Plan, judgement: Judgement | null, conditions: Conditions): Ending | null {
  const { holds, isDue, met, unmet } = conditions;
  const notMet = (detail: Statement) =>
    ({ result: 'failed', why: reasonWithDetail('VERIFY_NOT_MET', detail) }) as const;
  const { result, why, verifiedBy = 'effect', isFinal, isWorse, excuses, hasRecovered } = judgement ?? {};
  if (holds && result === 'succeeded') return { result, why: met, verifiedBy };
  if (why && isWorse) return { result: 'failed', why: reasonWithDetail('STEP_REGRESSED', why), isWorse };
  if (why && hasRecovered) return { result: 'inconclusive', why, hasRecovered };
  if (why && isFinal) return result === 'failed' ? notMet(why) : { result: 'inconclusive', why };
  if (!isDue) return null;
  if (unmet.length > 0 && !excuses) return notMet(statement('each', { all: unmet }));
  // A page succeeds once it is accepted, since it changes nothing in the cluster.
  if (isPageOnlyPlan({ steps: plan.steps.filter((step) => !isPreparationStep(step)) }))
    return { result: 'succeeded', why: statement('call-taken'), verifiedBy: 'effect' };
  return { result: 'inconclusive', why: (result === 'inconclusive' && why) || reasonWithDetail('VERIFY_NO_DATA', met) };
}
