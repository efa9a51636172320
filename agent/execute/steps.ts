import type { Action, ActionState } from '../../model/action.ts';
import { type ActionName, halfOf } from '../../model/actions.ts';
import { type ActionId, isSameEntity } from '../../model/entity.ts';
import { isPreparation } from '../../model/plan.ts';
import { type Statement, stated } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { answerDueAtMs, callTimeoutMs } from './ask.ts';
import { awaitPreparation } from './await-preparation.ts';
import { conditionsOf, type Execution, enter, explain, specOf, stepOf, type Turn } from './execution.ts';
import { endStopped, endUndone, finish } from './finish.ts';
import { awaitLateAnswer } from './late-answers.ts';
import { awaitWatch } from './regression.ts';
import { beginRest, beginStep, canFinish, fail, undoNext } from './undo.ts';
import { beginVerification, noteBaseline } from './verify.ts';

/** What one happening does to an execution. `detail` is the engine's answer. */
export type Transition = (turn: Turn, detail: Statement) => void;

/** Pause before the same question is put again, ms. */
const againMs = 2_000;

/** Reads of the facts before a step that may fail before the plan is given up. */
const factsTries = 3;

/** Read-backs that are made even when the step's own time is over. */
const readBackTries = 3;

/** Asks the guard again on the facts just read, and sends the call with the answer fresh. */
export const judgeAndAct: Transition = (turn) => {
  const { execution, context } = turn;
  execution.waitsUntilMs = null;
  if (execution.stopWhy !== null && execution.purpose !== 'finish') {
    endStopped(turn);
    return;
  }
  const { epoch } = context;
  if (epoch === null) {
    execution.nextAtMs = context.nowMs + againMs;
    return;
  }
  const step = stepOf(execution);
  const { plan, purpose } = execution;
  if (awaitWatch(turn) || awaitPreparation(turn)) return;
  if (isNoLongerNeeded(turn)) {
    nextStep(turn);
    return;
  }
  // To finish a step is to take back the half that was done (docs/adr/0004).
  const alone = purpose === 'finish' ? { ...step, ...halfOf(step.action) } : step;
  const verdict =
    purpose === 'apply' ? context.judge(plan, purpose, step) : context.judge({ ...plan, steps: [alone] }, 'undo', step);
  if (verdict.effect !== 'auto') {
    waitOrStop(turn, verdict);
    return;
  }
  const unmet = purpose === 'apply' && execution.actionsSent === 0 ? unmetCheck(turn) : null;
  if (unmet === null) act(turn, epoch);
  else fail(turn, { result: 'error', why: unmet });
};

/** The playbook's own conditions, before the first effect; later our own changes would fail them. */
function unmetCheck({ execution, context }: Turn): Statement | null {
  for (const [check, target] of conditionsOf(execution.plan, 'checks')) {
    const { value, why } = context.evaluate(check, target);
    if (value === true) continue;
    const code = value === null ? 'PLAN_CHECK_UNKNOWN' : 'PLAN_CHECK_FAILED';
    return explain(code, stated('about', { what: check, why }));
  }
  return null;
}

/** What the checks ask of a target that nothing was done to yet holds no more: it came back by itself, and is left alone. */
function isNoLongerNeeded({ execution, context }: Turn): boolean {
  const { plan, purpose, stepIndex, actionsSent } = execution;
  const {
    onlyIf,
    action: { target },
  } = stepOf(execution);
  if (purpose === 'apply' && onlyIf !== undefined) return context.evaluate(onlyIf, target).value === false;
  const isTouched = plan.steps.slice(0, stepIndex).some(({ action }) => isSameEntity(action.target, target));
  if (purpose !== 'apply' || actionsSent === 0 || isTouched || isPreparation(stepOf(execution))) return false;
  return plan.checks.some((check) => context.evaluate(check, target).value === false);
}

/** Some denials pass with time (a peer that is still starting): those are waited for while the step's time lasts. */
function waitOrStop(turn: Turn, { effect, rule, why, retryAfterMs }: Verdict): void {
  const { execution, context } = turn;
  const step = stepOf(execution);
  const retryAtMs = context.nowMs + Math.max(againMs, retryAfterMs ?? 0);
  const { call } = execution;
  // What the last call of a resumed step has replaced may still be starting.
  const isResumed = call?.stepId === step.id && call.purpose === execution.purpose && call.ok === false;
  const passes = retryAfterMs !== null || (isResumed && rule === 'limits.keepHealthy');
  if (effect === 'deny' && passes && retryAtMs <= execution.stepBeganAtMs + step.timeoutMs) {
    execution.nextAtMs = retryAtMs;
    return;
  }
  fail(turn, { result: 'error', why: stated('guard-in-the-way', { effect, step: step.id, rule, why }) });
}

function act(turn: Turn, epoch: number): void {
  const { execution, executions, context, requests } = turn;
  const step = stepOf(execution);
  const spec = specOf(execution);
  if (spec === null) throw new Error(`step ${step.id} has nothing to ${execution.purpose}`);
  if (execution.purpose === 'apply') noteBaseline(execution, context);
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
    ok: null,
    detail: null,
  };
  enter(execution, 'acting', context.nowMs);
  execution.call = action;
  execution.intended = action;
  execution.waitsUntilMs = answerDueAtMs(context.nowMs, callTimeoutMs(step));
  requests.push({ type: 'act', action, timeoutMs: callTimeoutMs(step) });
  if (isStartedWithNext(execution)) {
    awaitLateAnswer(executions, action);
    executions.awaited.add(action.id);
    executions.followUps.set(action.id, { intended: action, dueAtMs: execution.waitsUntilMs, tries: 0 });
    takenUp(turn);
    // The facts were read for all of them: whoever reads them again for each lets the last one wait for nothing.
    if (executions.running.get(action.decisionId) === execution && execution.phase === 'checking')
      judgeAndAct(turn, stated('facts-fresh'));
  }
}

/**
 * What is down is started together: the next call leaves while the engine still works on this one. The verification looks at
 * all. What is done to one thing is still done in turn.
 */
function isStartedWithNext({ plan, purpose, stepIndex }: Execution): boolean {
  const next = plan.steps[stepIndex + 1];
  if (purpose !== 'apply' || next === undefined || plan.blastRadius.healthyInstances.length > 0) return false;
  const isSent = plan.steps
    .slice(0, stepIndex + 1)
    .some(({ action }) => isSameEntity(action.target, next.action.target));
  if (isSent || next.onlyIf !== undefined || plan.proposal !== undefined || isPreparation(plan.steps[stepIndex]!))
    return false;
  return [plan.steps[stepIndex]!, next].every(({ action, undo }) => startsOne.has(action.name) && undo === null);
}

const startsOne: ReadonlySet<ActionName> = new Set([
  'instance.start',
  'instance.restart',
  'instance.reconnect-network',
]);

export const readFactsAgain: Transition = (turn, detail) => {
  const { execution, context } = turn;
  execution.waitsUntilMs = null;
  execution.attempts += 1;
  if (execution.attempts < factsTries) {
    execution.nextAtMs = context.nowMs + againMs;
    return;
  }
  fail(turn, { result: 'error', why: explain('GUARD_FACTS_NOT_FRESH', detail) });
};

/** The step took effect: the next one, the one before when undoing, or the verification. */
export const takeEffect: Transition = (turn, detail) => {
  const { execution, context } = turn;
  recordCall(turn, 'answered', true, detail);
  execution.lastEffectAtMs = context.nowMs;
  if (execution.purpose === 'undo') {
    execution.applied.pop();
    execution.undoneSteps += 1;
    undoNext(turn);
    return;
  }
  execution.purpose = 'apply';
  takenUp(turn);
};

/** The engine has what this step wants of it. */
function takenUp(turn: Turn): void {
  markApplied(turn.execution);
  nextStep(turn);
}

function nextStep(turn: Turn): void {
  const { execution, context } = turn;
  if (execution.stepIndex + 1 >= execution.plan.steps.length) beginVerification(execution, context.nowMs);
  else if (execution.stopWhy !== null) endStopped(turn);
  else beginStep(execution, execution.stepIndex + 1, context.nowMs);
}

/** Nothing was changed by this step. */
export const refuseStep: Transition = (turn, detail) => {
  const { execution } = turn;
  recordCall(turn, 'refused', false, detail);
  const why = explain('STEP_REFUSED', ofStep(execution, detail));
  if (execution.purpose === 'undo') endUndone(turn, 'undo-failed', why);
  else fail(turn, { result: 'error', why });
};

/** Some of it is there, so it is taken back like a step that took effect. */
export const stopPartWay: Transition = (turn, detail) => {
  const { execution, context } = turn;
  recordCall(turn, 'answered', false, detail);
  execution.lastEffectAtMs = context.nowMs;
  const why = explain('STEP_PARTIAL', ofStep(execution, detail));
  if (execution.purpose === 'apply') markApplied(execution);
  fail(turn, { result: 'error', why });
};

/** The engine has done what fits into one call. The step is judged and sent again while its timeout lasts. */
export const resumeStep: Transition = (turn, detail) => {
  const { execution, context } = turn;
  if (context.nowMs >= execution.stepBeganAtMs + stepOf(execution).timeoutMs) {
    stopPartWay(turn, detail);
    return;
  }
  recordCall(turn, 'answered', false, detail);
  markApplied(execution);
  enter(execution, 'checking', context.nowMs);
};

function markApplied({ applied, stepIndex }: Execution): void {
  if (!applied.includes(stepIndex)) applied.push(stepIndex);
}

/** Whoever carried it out is gone: what is left is done now, for nobody else would. */
export const finishStep: Transition = (turn, detail) => {
  const { execution, context } = turn;
  if (!canFinish(execution)) {
    stopPartWay(turn, detail);
    return;
  }
  recordCall(turn, 'answered', false, detail);
  beginRest(execution, context.nowMs);
};

/** It may have happened or not: the engine is asked, and the call is never simply repeated. */
export const beginReadBack: Transition = (turn, detail) => {
  const { execution, context, executions } = turn;
  recordCall(turn, 'unknown', null, detail);
  if (execution.call !== null) awaitLateAnswer(executions, execution.call);
  enter(execution, 'reading-back', context.nowMs);
};

export const readBackAgain: Transition = (turn, detail) => {
  const { execution, context } = turn;
  execution.waitsUntilMs = null;
  execution.attempts += 1;
  const step = stepOf(execution);
  if (execution.attempts < readBackTries || context.nowMs < execution.stepBeganAtMs + step.timeoutMs) {
    execution.nextAtMs = context.nowMs + againMs;
    return;
  }
  const why = explain('STEP_UNKNOWN', ofStep(execution, detail));
  if (execution.purpose === 'undo') endUndone(turn, 'undo-failed', why);
  // What finishes a step may come late or never: nothing is left behind that is worse than before it.
  else if (execution.purpose === 'finish') fail(turn, { result: 'error', why });
  // Acting on a cluster whose engine cannot even say what it did would be guessing.
  else finish(turn, 'error', 'undo-failed', why);
};

function ofStep(execution: Execution, why: Statement): Statement {
  return stated('about', { what: stepOf(execution).id, why });
}

function recordCall(turn: Turn, state: ActionState, ok: boolean | null, detail: Statement): void {
  const { execution, context, records, executions } = turn;
  if (execution.call === null) return;
  execution.waitsUntilMs = null;
  const action: Action = { ...execution.call, atMs: context.nowMs, state, ok, detail };
  execution.call = action;
  if (executions.unanswered.has(action.id)) executions.unanswered.set(action.id, action);
  records.push(action);
}
