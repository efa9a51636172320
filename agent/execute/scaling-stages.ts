import type { Action } from '../../model/action.ts';
import { type ActionSpec, settingsOf, withReplicas } from '../../model/actions.ts';
import { phrase } from '../../model/messages/language.ts';
import type { PlanStep } from '../../model/plan.ts';
import { provenKindOf } from '../../model/plans/plan-evidence.ts';
import { templated } from '../../model/statement.ts';
import { secondMs } from '../../model/time.ts';
import { workStepsOf } from '../analyze/slis/read-sli.ts';
import { capacitySetBy } from '../monitor/throughput.ts';
import {
  currentPlanStep,
  type ExecutionTransitionContext,
  isUnattended,
  reasonWithDetail,
  type Serving,
} from './execution.ts';
import { workScopeOf } from './experiment/readings.ts';
import { canBeTakenBack, countedWorkOf, servedFromMs, warmUpMs } from './judge/new-failures.ts';
import { actionsOf, isScaling } from './plan-purpose.ts';
import { withReadTimeMs } from './requests.ts';
import { failExecution } from './undo.ts';

/*
 * A replica count can change in stages. A scale-out that runs on evidence does, because more replicas can overload what
 * they call. So does the undo of an approved scale-out, where the guard limits how many replicas go at once.
 */

/** Time for the removed replicas to leave before the next stage. */
export const undoStageMs = 20 * secondMs;
/** A stage adds this share of the replicas, and at least one. */
const stageShare = 0.5;
/** How long a stage waits at most for the counts of its work. */
const countedWithinMs = 30 * secondMs;
const pollMs = 2 * secondMs;

/** Whether a call left the count between those of its step and of the step's undo. */
export function isStage({ spec }: Pick<Action, 'spec'>, { action, undo }: PlanStep): boolean {
  const to = capacitySetBy(spec);
  return to !== null && undo !== null && capacitySetBy(undo)! < to && to < capacitySetBy(action)!;
}

/** The next stage of a scale-out; null if the step runs whole, or its last stage is due. */
export function nextScaleOutStage(turn: ExecutionTransitionContext): ActionSpec | null {
  const { execution, context } = turn;
  const { plan, purpose, call } = execution;
  const step = currentPlanStep(execution);
  const evidence = context.knowledge?.decisions.get(plan.decisionId)?.verdict?.evidence;
  if (purpose !== 'apply' || provenKindOf(evidence) === 'none' || !isUnattended(turn)) return null;
  if (!canBeTakenBack(plan) || !actionsOf(plan).every(isScaling)) return null;
  const last = call?.stepId === step.id ? call : null;
  if (last !== null && !last.ok) return last.spec;
  const desired = context.inventory?.workloads.find(({ id }) => id === step.action.target.id)?.desired ?? 0;
  const from = Math.max(desired, (last && settingsOf(last.spec).replicas) ?? 0);
  const to = from + Math.max(1, Math.floor(stageShare * from));
  return step.undo !== null && to < (settingsOf(step.action).replicas ?? 0) ? withReplicas(step.action, to) : null;
}

/**
 * Holds back the next stage of a scale-out until the work with the last one has been counted.
 * @returns whether the step must not go on now
 */
export function awaitScaleOutStage(turn: ExecutionTransitionContext): boolean {
  const { execution, context } = turn;
  const { plan, purpose, call, goal, serving, lastEffectAtMs } = execution;
  const step = currentPlanStep(execution);
  const scope = workScopeOf(context);
  if (purpose !== 'apply' || !call?.ok || call.stepId !== step.id || !isStage(call, step) || !scope) return false;
  const isCounted = (since: Serving) =>
    goal !== null &&
    countedWorkOf(goal).every((before) => {
      const dueAtMs = servedFromMs(goal, before, since) + warmUpMs;
      return (workStepsOf(scope, before.sli).at(-1)?.toMs ?? 0) >= dueAtMs || scope.nowMs >= dueAtMs + countedWithinMs;
    });
  if (serving !== null && isCounted(serving)) return false;
  // The wait does not count against the step's timeout.
  execution.stepBeganAtMs = context.nowMs;
  execution.nextAtMs = context.nowMs + pollMs;
  if (serving === null && context.nowMs - lastEffectAtMs >= withReadTimeMs(plan.verification.withinMs, context)) {
    const why = templated(phrase('the added replicas of {0} are not ready'), step.action.target.id);
    failExecution(turn, { result: 'failed', why: reasonWithDetail('VERIFY_NOT_MET', why) });
  }
  return true;
}

/** The largest part of a denied undo that the guard allows; null if there is none. */
export function allowedUndoStage({ execution, context }: ExecutionTransitionContext): ActionSpec | null {
  const { plan, purpose, call } = execution;
  const step = currentPlanStep(execution);
  if (purpose !== 'undo' || call?.stepId !== step.id || step.undo === null) return null;
  const { replicas } = settingsOf(step.undo);
  if (replicas === undefined) return null;
  if (call.throughput === undefined && !isStage(call, step)) return null;
  for (let to = replicas + 1; to < capacitySetBy(call.spec)!; to += 1) {
    const undo = withReplicas(step.undo, to);
    if (context.checkGuard({ ...plan, steps: [{ ...step, undo }] }, 'undo', step).effect === 'auto') return undo;
  }
  return null;
}
