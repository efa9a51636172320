import type { Action, ActionState } from '../../model/action.ts';
import { bringsInstanceUp } from '../../model/actions.ts';
import { type ActionId, isSameEntity } from '../../model/entity.ts';
import { isPreparationStep } from '../../model/plan.ts';
import { isWrittenCommand, runsCommand } from '../../model/plans/written-steps.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { continueAfterStep, failStep, isFailedCommand, stopAtUnknownCommand } from './after-step.ts';
import { waitForPreviousStepConditions } from './await-preparation.ts';
import { verdictOnNextCall } from './call-verdict.ts';
import {
  currentActionSpec,
  currentPlanStep,
  type Execution,
  type ExecutionTransitionContext,
  enterExecutionPhase,
  isReturn,
  planConditionsWithTargets,
  reasonWithDetail,
} from './execution.ts';
import { awaitCanary, nextStageOf } from './experiment/gates.ts';
import { baselineOf } from './experiment/readings.ts';
import { goalOf } from './judge/read-attempt.ts';
import { trackUnansweredCall } from './late-responses.ts';
import { finishAfterUndo, finishExecution, finishStoppedExecution } from './record-outcome.ts';
import { actionCallTimeoutMs, hasCallTimedOut, latencyOfStep, responseDeadlineMs, stepTimeoutMs } from './requests.ts';
import { allowedUndoStage, awaitScaleOutStage, isStage, nextScaleOutStage, undoStageMs } from './scaling-stages.ts';
import { reversalOf } from './unattended-notice.ts';
import {
  beginCompletingHalfDoneStep,
  beginPlanStep,
  canCompleteHalfDoneStep,
  failExecution,
  undoNextStep,
} from './undo.ts';
import { awaitObservationPeriod, recordEffectBaselines } from './verify.ts';
import { driftSourceOf, expectedMovesOf, stateBefore } from './verify-effects.ts';
import { throughputBaselineOf } from './verify-throughput.ts';

/** Applies one event to an execution. `detail` is the engine's response. */
export type ExecutionTransition = (turn: ExecutionTransitionContext, detail: Statement) => void;

/** Delay before a request is retried, in ms. */
const retryDelayMs = 2_000;

/** Attempts to read fresh facts before a step, if neither an approval nor a slow engine calls for more. */
const factsTries = 3;

/**
 * Minimum number of times to ask the engine whether an unanswered call took effect, even if the plan step has timed
 * out.
 */
const readBackTries = 3;

/** The longest grace period that a stop waits for. */
const callInProgressMsMax = 3_600_000;

/** Re-evaluates the guard on the facts just read, and sends the call at once if it is allowed. */
export const checkGuardAndAct: ExecutionTransition = (turn) => {
  const { execution, context } = turn;
  execution.waitsUntilMs = null;
  if (execution.stopWhy !== null && execution.purpose !== 'finish') {
    finishStoppedExecution(turn);
    return;
  }
  const { epoch } = context;
  if (epoch === null) {
    execution.nextAtMs = context.nowMs + retryDelayMs;
    return;
  }
  if (awaitCanary(turn) || awaitScaleOutStage(turn)) return;
  if (awaitObservationPeriod(turn) || waitForPreviousStepConditions(turn)) return;
  if (isNoLongerNeeded(turn)) {
    continueAfterStep(turn);
    return;
  }
  const verdict = verdictOnNextCall(turn);
  const stale = verdict.checks.find(({ code }) => code === 'GUARD_DATA_STALE');
  if (verdict.effect !== 'auto' && stale !== undefined) {
    // The read itself took so long that its facts are too old.
    retryFactsRead(turn, stale.why);
    return;
  }
  if (verdict.effect !== 'auto') {
    const stage = allowedUndoStage(turn);
    if (stage === null) waitOrStop(turn, verdict);
    else requestAction(turn, epoch, verdict, stage);
    return;
  }
  const unmet = execution.purpose === 'apply' && hasChangedNothing(execution) ? unmetCheck(turn) : null;
  if (unmet === null) requestAction(turn, epoch, verdict);
  else failExecution(turn, { result: 'error', why: unmet });
};

const hasChangedNothing = ({ actionsSent, applied, call }: Execution): boolean =>
  actionsSent === 0 || (applied.length === 0 && call?.state === 'refused');

const isStillApproved = ({ execution, context }: ExecutionTransitionContext): boolean =>
  execution.stopWhy === null && context.approvedUntilMs !== undefined && context.nowMs < context.approvedUntilMs;

/**
 * Returns the playbook's first unmet precondition. Call this only before the first action: later, the plan's own
 * changes would make the preconditions false.
 */
function unmetCheck({ execution, context }: ExecutionTransitionContext): Statement | null {
  for (const [check, target] of planConditionsWithTargets(execution.plan, 'checks')) {
    const { value, why } = context.evaluate(check, target);
    if (value === true) continue;
    const code = value === null ? 'PLAN_CHECK_UNKNOWN' : 'PLAN_CHECK_FAILED';
    return reasonWithDetail(code, statement('about', { what: target.id, why }));
  }
  return null;
}

/**
 * True if the step can be skipped. Either its `onlyIf` condition is false, or its target recovered before the plan
 * touched it.
 */
function isNoLongerNeeded({ execution, context }: ExecutionTransitionContext): boolean {
  const { plan, purpose, stepIndex, applied } = execution;
  // The part of this step that is done may itself have made its conditions false.
  if (applied.includes(stepIndex)) return false;
  const {
    onlyIf,
    action: { target },
  } = currentPlanStep(execution);
  if (purpose === 'apply' && onlyIf !== undefined) return context.evaluate(onlyIf, target).value === false;
  const isTouched = plan.steps.slice(0, stepIndex).some(({ action }) => isSameEntity(action.target, target));
  if (purpose !== 'apply' || hasChangedNothing(execution) || isTouched || isPreparationStep(currentPlanStep(execution)))
    return false;
  return plan.checks.some((check) => context.evaluate(check, target).value === false);
}

/**
 * Waits out a temporary denial, such as a peer that is still starting, until the step times out. Any other denial fails
 * the plan.
 */
function waitOrStop(turn: ExecutionTransitionContext, { effect, rule, why, retryAfterMs }: Verdict): void {
  const { execution, context } = turn;
  const step = currentPlanStep(execution);
  const retryAtMs = context.nowMs + Math.max(retryDelayMs, retryAfterMs ?? 0);
  const { call } = execution;
  // This step is continuing after a partial call. The instances that the partial call replaced may still be starting.
  const isResumed =
    call?.stepId === step.id &&
    call.purpose === execution.purpose &&
    (call.ok === false || call.experiment?.stage === 'canary');
  const isTemporary = retryAfterMs !== null || (isResumed && rule === 'limits.keepHealthy');
  if (effect === 'deny' && isTemporary && retryAtMs <= execution.stepBeganAtMs + stepTimeoutMs(step, context)) {
    execution.nextAtMs = retryAtMs;
    return;
  }
  failExecution(turn, { result: 'error', why: statement('guard-in-the-way', { effect, step: step.id, rule, why }) });
}

function requestAction(
  turn: ExecutionTransitionContext,
  epoch: number,
  { unavailableMax }: Verdict,
  spec = nextScaleOutStage(turn) ?? currentActionSpec(turn.execution),
): void {
  const { execution, executions, context, requests } = turn;
  const step = currentPlanStep(execution);
  if (spec === null) throw new Error(`step ${step.id} has nothing to ${execution.purpose}`);
  if (execution.purpose === 'apply') recordEffectBaselines(execution, context);
  const { call } = execution;
  const { workBefore = [] } = goalOf(execution, context) ?? {};
  const moves = context.inventory ? expectedMovesOf(spec, context.inventory) : [];
  execution.moves.push(...moves);
  const throughput =
    execution.purpose === 'apply' && (call?.throughput ?? throughputBaselineOf(execution.plan, spec, context));
  execution.experiment = hasChangedNothing(execution) ? baselineOf(execution.plan, context) : nextStageOf(execution);
  execution.settled = null;
  execution.serving = null;
  execution.actionsSent += 1;
  const action: Action = {
    type: 'action',
    id: `${execution.plan.decisionId}.${execution.actionsSent}` as ActionId,
    decisionId: execution.plan.decisionId,
    incidentId: execution.plan.incidentId,
    atMs: context.nowMs,
    stepId: step.id,
    purpose: execution.purpose,
    spec,
    undo: execution.purpose === 'apply' ? step.undo : null,
    state: 'intended',
    epoch,
    ...context.addressOf(spec),
    ...(unavailableMax !== undefined && { unavailableMax }),
    ...(moves.length > 0 && { moves }),
    ...(throughput && { throughput }),
    ...(execution.experiment && { experiment: execution.experiment }),
    ...(call === null && workBefore.length > 0 && { workBefore }),
    ...(execution.purpose === 'undo' && execution.failure?.isWorse && { isWorse: true }),
    ...stateBefore(spec, context.inventory),
    ...driftSourceOf(spec, context.inventory),
    ...reversalOf(spec, context.inventory),
    // After a canary, the engine compares with the version that it already rolls out.
    ...(call?.reverses && call.stepId === step.id && call.purpose === execution.purpose && { reverses: call.reverses }),
    ok: null,
    detail: null,
  };
  enterExecutionPhase(execution, 'acting', context.nowMs);
  execution.call = action;
  execution.intended = action;
  const timeoutMs = actionCallTimeoutMs(step, context);
  execution.waitsUntilMs = responseDeadlineMs(context.nowMs, timeoutMs);
  requests.push({ type: 'act', action, timeoutMs });
  if (isStartedWithNext(execution)) {
    trackUnansweredCall(executions, action);
    executions.awaited.add(action.id);
    executions.followUps.set(action.id, { intended: action, dueAtMs: execution.waitsUntilMs, tries: 0 });
    completeStep(turn);
    // Send the next step at once, without re-reading the cluster state. The last read covered all targets, and another
    // would delay starting the remaining instances.
    if (executions.running.get(action.decisionId) === execution && execution.phase === 'checking')
      checkGuardAndAct(turn, statement('facts-fresh'));
  }
}

/**
 * True if the next step may be sent without waiting for this call's response. This lets a plan start several stopped
 * instances at once. Steps on the same target always run in order.
 */
function isStartedWithNext({ plan, purpose, stepIndex }: Execution): boolean {
  const next = plan.steps[stepIndex + 1];
  if (purpose !== 'apply' || next === undefined || plan.blastRadius.healthyInstances.length > 0) return false;
  const isSent = plan.steps
    .slice(0, stepIndex + 1)
    .some(({ action }) => isSameEntity(action.target, next.action.target));
  if (isSent || next.onlyIf !== undefined || plan.proposal !== undefined || isPreparationStep(plan.steps[stepIndex]!))
    return false;
  return [plan.steps[stepIndex]!, next].every(({ action, undo }) => bringsInstanceUp(action.name) && undo === null);
}

export const retryFactsRead: ExecutionTransition = (turn, detail) => {
  const { execution, context } = turn;
  execution.waitsUntilMs = null;
  execution.attempts += 1;
  execution.nextAtMs = context.nowMs + retryDelayMs;
  if (execution.attempts < factsTries) return;
  if (isStillApproved(turn)) {
    // A plan that has sent nothing goes back to waiting, where it blocks no other and still ends with its incident.
    if (execution.actionsSent === 0) turn.executions.running.delete(execution.plan.decisionId);
    return;
  }
  const step = currentPlanStep(execution);
  const isSlow = execution.actionsSent > 0 && latencyOfStep(step, context) > 0;
  if (isSlow && context.nowMs < execution.stepBeganAtMs + stepTimeoutMs(step, context)) return;
  failExecution(turn, { result: 'error', why: reasonWithDetail('GUARD_FACTS_NOT_FRESH', detail) });
};

/** The step took effect: continue with the next step, with the previous one when undoing, or with verification. */
export const onStepSucceeded: ExecutionTransition = (turn, detail) => {
  const { execution, context } = turn;
  recordCallState(turn, 'answered', true, detail);
  execution.lastEffectAtMs = context.nowMs;
  if (execution.call !== null && isStage(execution.call, currentPlanStep(execution))) {
    markApplied(execution);
    beginPlanStep(execution, execution.stepIndex, context.nowMs + (execution.purpose === 'undo' ? undoStageMs : 0));
    return;
  }
  if (execution.purpose === 'undo') {
    // After a restart of the agent, the later steps without an undo are listed again.
    execution.applied = execution.applied.filter((index) => index < execution.stepIndex);
    execution.undoneSteps += 1;
    undoNextStep(turn);
    return;
  }
  execution.purpose = 'apply';
  completeStep(turn);
};

function completeStep(turn: ExecutionTransitionContext): void {
  const { execution, context } = turn;
  markApplied(execution);
  if (execution.experiment?.stage === 'canary') beginPlanStep(execution, execution.stepIndex, context.nowMs);
  else continueAfterStep(turn);
}

/** Handles a refused call, which changed nothing. */
export const onStepRefused: ExecutionTransition = (turn, detail) => {
  const { execution } = turn;
  const isOneRun = isWrittenCommand(execution.call?.spec);
  const mayRetry = !isOneRun && ((hasCallTimedOut(turn) && isStillApproved(turn)) || wasReturnLost(turn));
  recordCallState(turn, 'refused', false, detail);
  if (mayRetry) {
    // The engine turned slow after the facts were read, and time ran out before the first write.
    const atMs = turn.context.nowMs + retryDelayMs;
    if (execution.purpose === 'undo' && !isStillApproved(turn)) enterExecutionPhase(execution, 'checking', atMs);
    else beginPlanStep(execution, execution.stepIndex, atMs);
    return;
  }
  const why = reasonWithDetail('STEP_REFUSED', aboutStep(execution, detail));
  if (execution.purpose === 'undo') finishAfterUndo(turn, 'undo-failed', why);
  else failStep(turn, why);
};

/** Whether a refused return never reached the engine, as after a crash, and has time for another call. */
function wasReturnLost(turn: ExecutionTransitionContext): boolean {
  const { execution, context } = turn;
  return (
    isReturn(turn) &&
    (execution.phase === 'reading-back' || hasCallTimedOut(turn)) &&
    context.nowMs < execution.stepBeganAtMs + stepTimeoutMs(currentPlanStep(execution), context)
  );
}

/** Fails the plan after a partial effect. The step is undone as if it had been fully applied. */
export const failPartialStep: ExecutionTransition = (turn, detail) => {
  const { execution, context } = turn;
  recordCallState(turn, 'answered', false, detail);
  execution.lastEffectAtMs = context.nowMs;
  const code = runsCommand(currentPlanStep(execution).action) ? 'STEP_FAILED' : 'STEP_PARTIAL';
  const why = reasonWithDetail(code, aboutStep(execution, detail));
  if (execution.purpose === 'apply' && !isFailedCommand(execution.call)) markApplied(execution);
  failStep(turn, why);
};

/**
 * Continues a step that was too large for one engine call. The guard is checked again and the call is repeated, until
 * the step times out.
 */
export const resumePartialStep: ExecutionTransition = (turn, detail) => {
  const { execution, context } = turn;
  if (context.nowMs >= execution.stepBeganAtMs + stepTimeoutMs(currentPlanStep(execution), context)) {
    failPartialStep(turn, detail);
    return;
  }
  execution.call &&= { ...execution.call, resumable: true };
  recordCallState(turn, 'answered', false, detail);
  markApplied(execution);
  enterExecutionPhase(execution, 'checking', context.nowMs);
};

function markApplied({ applied, stepIndex }: Execution): void {
  if (!applied.includes(stepIndex)) applied.push(stepIndex);
}

/**
 * Handles a plan step that the engine reports as stopped halfway. Completes the step if possible, and otherwise fails
 * the plan.
 */
export const finishPartialStep: ExecutionTransition = (turn, detail) => {
  const { execution, context } = turn;
  if (!canCompleteHalfDoneStep(execution)) {
    failPartialStep(turn, detail);
    return;
  }
  recordCallState(turn, 'answered', false, detail);
  beginCompletingHalfDoneStep(execution, context.nowMs);
};

/** The call's result is unknown, so the engine is asked whether it took effect. A call is never blindly retried. */
export const beginActionReadBack: ExecutionTransition = (turn, detail) => {
  const { execution, context, executions } = turn;
  recordCallState(turn, 'unknown', null, detail);
  if (execution.call !== null) trackUnansweredCall(executions, execution.call);
  enterExecutionPhase(execution, 'reading-back', context.nowMs);
};

/**
 * The actuator is still finishing or reversing the call. That time does not count against the step, so that the journal
 * gets the result, and the next replica its turn.
 */
export function awaitCallInProgress(turn: ExecutionTransitionContext, detail: Statement): void {
  const { execution, context } = turn;
  if (context.nowMs - (execution.intended?.atMs ?? 0) < callInProgressMsMax) execution.stepBeganAtMs = context.nowMs;
  retryActionReadBack(turn, detail);
}

export const retryActionReadBack: ExecutionTransition = (turn, detail) => {
  const { execution, context } = turn;
  execution.waitsUntilMs = null;
  execution.attempts += 1;
  const step = currentPlanStep(execution);
  if (execution.attempts < readBackTries || context.nowMs < execution.stepBeganAtMs + stepTimeoutMs(step, context)) {
    execution.nextAtMs = context.nowMs + retryDelayMs;
    return;
  }
  const why = reasonWithDetail('STEP_UNKNOWN', aboutStep(execution, detail));
  if (execution.purpose === 'undo') finishAfterUndo(turn, 'undo-failed', why);
  // The call that finishes a half-done step got no response. Fail the plan as usual: that call cannot make things
  // worse, even if it takes effect late.
  else if (execution.purpose === 'finish') failExecution(turn, { result: 'error', why });
  else if (isWrittenCommand(step.action)) stopAtUnknownCommand(turn, why);
  // Do not undo: the engine cannot say what it did, so any further action would be a guess.
  else finishExecution(turn, 'error', 'undo-failed', why);
};

function aboutStep(execution: Execution, why: Statement): Statement {
  return statement('about', { what: currentPlanStep(execution).id, why });
}

function recordCallState(
  turn: ExecutionTransitionContext,
  state: ActionState,
  ok: boolean | null,
  detail: Statement,
): void {
  const { execution, context, records, executions } = turn;
  if (execution.call === null) return;
  execution.waitsUntilMs = null;
  const action: Action = { ...execution.call, atMs: context.nowMs, state, ok, detail };
  execution.call = action;
  if (executions.unanswered.has(action.id)) executions.unanswered.set(action.id, action);
  records.push(action);
}
