import { settingsOf } from '../../../model/actions.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { describeWork } from '../../../model/messages/work-counts.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import type { Plan } from '../../../model/plan.ts';
import { returnOf } from '../../../model/plans/experiment.ts';
import type { WorkBefore } from '../../../model/plans/work-before.ts';
import { templated } from '../../../model/statement.ts';
import { sumWork, totalWork, type WorkCounts } from '../../../model/telemetry/sli.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { compareWork } from '../../analyze/slis/compare-work.ts';
import { isWorkDue } from '../../analyze/slis/demand.ts';
import { isAveraged } from '../../analyze/slis/rate-slis.ts';
import { hasGoodWorkFallen, readSli, workStepsOf } from '../../analyze/slis/read-sli.ts';
import type { WorkPeriod } from '../../monitor/slis/work-history.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import {
  type Execution,
  type ExecutionTransitionContext,
  isUnattended,
  reasonWithDetail,
  type Serving,
} from '../execution.ts';
import { replicasOf, uncheckedStartMs, workScopeOf } from '../experiment/readings.ts';
import { actionsOf, isHoldingAction, isRemedy, isScaling, takesOutOfService } from '../plan-purpose.ts';
import { failExecution } from '../undo.ts';
import { secondFaultOf, startedInstances, whyNotInPlace } from './attempt-evidence.ts';
import type { AttemptGoal } from './attempt-goal.ts';
import { uncountedErrorsOf, withLoggedFailures } from './logged-failures.ts';
import { outageAround } from './outage.ts';
import { goalOf, healthScopeOf } from './read-attempt.ts';

/*
 * Takes an unattended repair back as soon as clearly more work fails. The judge reads windows of half a minute, and only once
 * the plan has run to its end. This reads every new count, also between the stages of a scale-out.
 */

const failuresMin = 5;
/** A replica may fail its first requests while it warms up. */
export const warmUpMs = 10 * secondMs;
/** Good work must have fallen too. Otherwise the new failures are those of a rising demand, or were added to a log. */
const falls = {
  clearly: { ratio: 0.75, deviations: 2 },
  toNearlyNone: { ratio: 0.25, deviations: 2 },
  withoutFailures: { ratio: 0.25, deviations: 3 },
};

/** A plan that stops or sheds work on purpose is left to the judge. */
export const canBeTakenBack = (plan: Plan): boolean =>
  isRemedy(plan) &&
  !actionsOf(plan).some((action) => isHoldingAction(action) || takesOutOfService(action)) &&
  plan.steps.some((step) => returnOf(step, plan) !== null);

/** Also notes since when the replicas serve, since the judge may begin to read long after that. */
export function takeBackIfWorkFails(turn: ExecutionTransitionContext): void {
  const { execution, context } = turn;
  const { plan, purpose, phase, applied, wasProposed, stopWhy } = execution;
  if (purpose !== 'apply' || applied.length === 0 || wasProposed || stopWhy !== null) return;
  const isScaleOut = actionsOf(plan).every(isScaling);
  // A change of several parts is judged after the last, and a canary against the other replicas.
  if (phase !== 'verifying' && !(isScaleOut && phase === 'checking')) return;
  const [scope, health] = [workScopeOf(context), healthScopeOf(context)];
  const goal = goalOf(execution, context);
  if (scope === null || health === null || goal === null) return;
  execution.serving = servingOf(execution, goal, scope);
  if (!isUnattended(turn) || !canBeTakenBack(plan)) return;
  const [why] = countedWorkOf(goal).flatMap((before) => {
    const after = failingWorkOf(scope, goal, before, { isScaleOut, serving: execution.serving });
    const { unit, id, workloadId } = before.sli;
    const isScaled = isScaleOut && goal.changedIds.includes(workloadId);
    const errors = isScaled && !after ? uncountedErrorsOf(scope, before.sli, goal.fixedAtMs) : 0;
    if (errors > 0)
      return templated(
        phrase('{0} has logged {1} new errors, and {2} shows no good work since'),
        workloadId,
        errors,
        id,
      );
    const counts = [after, before.work].flatMap((side) => (side ? describeWork(unit, side) : []));
    return after ? templated(phrase('more work fails at {0}: {1} since this plan, {2} before'), id, ...counts) : [];
  });
  if (why === undefined || (phase === 'verifying' && whyNotInPlace(execution, scope.topology) !== null)) return;
  // Added replicas can overload a dependency, so its failure does not excuse them.
  if (!isScaleOut && (secondFaultOf(plan, goal, health) ?? outageAround(execution, context)) !== null) return;
  failExecution(turn, { result: 'failed', why: reasonWithDetail('STEP_REGRESSED', why), isWorse: true });
}

function servingOf({ plan, call, serving }: Execution, goal: AttemptGoal, scope: ServiceScope): Serving | null {
  const { topology, nowMs } = scope;
  const replicas = replicasOf(scope, goal.changedIds);
  const started = new Set(startedInstances(plan, goal, topology));
  // A restarted agent no longer knows which replicas the plan has added.
  const awaited = replicas.filter((one) => started.has(one) || one.state === 'starting' || one.state === 'pending');
  const isRolling = goal.changedIds.some((id) => topology.workloads.get(id)?.rollout !== undefined);
  const isIncomplete = replicas.length < ((call && settingsOf(call.spec).replicas) ?? 0);
  if (isRolling || isIncomplete || !awaited.every(isInstanceReady)) return null;
  return { sinceMs: serving?.sinceMs ?? nowMs, isUnchecked: awaited.some(({ ready }) => ready === null) };
}

/** The SLIs that can take a plan back at once. The counts before a quick repair are mostly of the time before its fault. */
export const countedWorkOf = ({ workBefore, fixedAtMs, onsetMs = fixedAtMs }: AttemptGoal): WorkBefore[] =>
  workBefore.filter(
    ({ sli, work, fault, isReached }) =>
      isReached && sli.isTrusted && !isAveraged(sli) && work !== null && (fault || fixedAtMs - onsetMs >= steadyMsMin),
  );

/** From when an SLI's failures are no longer the plan's own downtime. A replica that does not listen yet counts nothing itself. */
export function servedFromMs({ changedIds }: AttemptGoal, { sli }: WorkBefore, serving: Serving): number {
  const isOwn = changedIds.includes(sli.workloadId) && sli.source !== 'probe';
  return serving.sinceMs + (serving.isUnchecked && !isOwn ? uncheckedStartMs : 0);
}

/** The newest work of an SLI, if clearly more of it fails than before the plan; otherwise null. */
function failingWorkOf(
  scope: ServiceScope,
  goal: AttemptGoal,
  before: WorkBefore,
  { isScaleOut, serving }: { readonly isScaleOut: boolean; readonly serving: Serving | null },
): WorkCounts | null {
  const { sli, work, goodPerMs } = before;
  // Added consumers cause no downtime, and may take jobs before they pass a health check.
  const hasNoDowntime = isScaleOut && sli.unit === 'jobs' && goal.changedIds.includes(sli.workloadId);
  const fromMs = hasNoDowntime ? -Infinity : serving && servedFromMs(goal, before, serving);
  const recent = workStepsOf(scope, sli).filter(({ toMs }) => toMs > Math.max(goal.fixedAtMs, scope.nowMs - minuteMs));
  const isWarm = serving !== null && (recent.at(-1)?.toMs ?? 0) >= serving.sinceMs + warmUpMs;
  if (fromMs === null || !(hasNoDowntime || isWarm)) return null;
  const spans = withLoggedFailures(scope, sli, recent, goodPerMs).map((_, first, steps) => steps.slice(first));
  const isWorse = (span: readonly WorkPeriod[]): boolean => {
    const served = sumWork(span.map((step) => withoutDowntime(step, fromMs)));
    if (served.bad < failuresMin) return false;
    // Where no good work has followed the downtime, the failures during it are part of the same harm.
    if (hasGoodWorkFallen(span, goodPerMs, falls.toNearlyNone)) return compareWork(work, sumWork(span)) === 'worse';
    const hasFallen = serving !== null && hasGoodWorkFallen(span, goodPerMs, falls.clearly);
    return hasFallen && compareWork(work, served) === 'worse';
  };
  const found = spans.find(isWorse) ?? spans.find((span) => hasNoDowntime && haveLinesStopped(scope, before, span));
  return found ? sumWork(found) : null;
}

/** All the work of a count from before the replicas served is taken to have failed for that reason, and is left out. */
function withoutDowntime(step: WorkPeriod, fromMs: number): WorkCounts {
  const share = step.fromMs < fromMs ? Math.min(1, (fromMs - step.fromMs) / (step.toMs - step.fromMs)) : 0;
  return { good: step.good, bad: Math.max(0, Math.floor(step.bad - share * totalWork(step))) };
}

/**
 * Jobs may fail without logging an error, and then only their good lines are missing. Work that comes in batches pauses
 * anyway, and so do consumers while they share out partitions anew.
 */
function haveLinesStopped(scope: ServiceScope, before: WorkBefore, span: readonly WorkPeriod[]): boolean {
  const { sli, goodPerMs, usualGoodPerMs } = before;
  const [sinceMs, pacePerMs] = [span[0]?.fromMs ?? scope.nowMs, Math.min(goodPerMs, usualGoodPerMs)];
  return (
    sli.source === 'log' &&
    hasGoodWorkFallen(span, pacePerMs, falls.withoutFailures) &&
    scope.nowMs - sinceMs > 2 * readSli(scope, sli, { onsetMs: sinceMs }).usual.pauseMs &&
    queuesReadBy(scope.topology, sli.workloadId).every(({ partitions }) => partitions === undefined) &&
    isWorkDue(scope, sli.workloadId, sinceMs, secondMs * pacePerMs)
  );
}
