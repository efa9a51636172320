import type { ActionId, DecisionId } from '../../model/entity.ts';
import type { Plan } from '../../model/plan.ts';
import { isWrittenCommand } from '../../model/plans/written-steps.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { ActionCallResult, StepResult } from '../core.ts';
import { sanitizeEvidenceLines } from './evidence.ts';
import {
  callResultDetail,
  createExecution,
  type Execution,
  type ExecutionContext,
  type ExecutionFailure,
  type ExecutionPhase,
  type Executions,
  type ExecutionTransitionContext,
  reasonWithDetail,
} from './execution.ts';
import { watchWholeExperiment } from './experiment/gates.ts';
import { takeBackIfWorkFails } from './judge/new-failures.ts';
import { handleLateResponse } from './late-responses.ts';
import { sendDueExecutionRequest } from './requests.ts';
import {
  awaitCallInProgress,
  beginActionReadBack,
  checkGuardAndAct,
  type ExecutionTransition,
  failPartialStep,
  finishPartialStep,
  onStepRefused,
  onStepSucceeded,
  resumePartialStep,
  retryActionReadBack,
  retryFactsRead,
} from './step-transitions.ts';
import { failExecution } from './undo.ts';
import {
  handleMissedVerificationReading,
  takeVerificationReading,
  undoProposalIfRegressed,
  waitForPullRequestMerge,
} from './verify.ts';

export type { ExecutionContext, ExecutionPhase, Executions } from './execution.ts';
export { createExecutions } from './execution.ts';
export { followUpUnansweredCalls } from './late-responses.ts';
export { resumeExecutions } from './resume.ts';

/*
 * One plan, from its verdict to its outcome:
 *
 *            facts: judged again                ok: next step, or undo of the one before
 *          +---------------------+     +-------------------------------------------------+
 *          |                     v     |                                                 |
 *   --> checking <---------+   acting -+- unknown --> reading-back --- ok ---------------+
 *        |  ^              |     |                     |   |  ^                          |
 *        |  +- no facts ---+     +- refused --+        |   +--+ unknown                  v
 *        |                         partial    |  refused, partial              checking | verifying
 *        | denied, or no facts for too long   v        v                                 |  |  ^
 *        +------------------------------> undo what took effect <--- measured, not met --+  +--+ not yet
 *                                             |                                          |
 *                                             v                                          v
 *                          failed | error, undone | undo-failed              succeeded | inconclusive
 *
 * Undoing runs through the same phases with purpose `undo`, step by step from the last one that took effect. A step that
 * is read back as half done runs through them with purpose `finish`, where something can finish it. No answer in time
 * counts as `no-facts` or `unknown`. After a step with `until`, `checking` repeats until those conditions hold. Nothing new is begun while the lease is not held.
 */
type ExecutionEvent = 'facts' | 'no-facts' | ActionCallResult['status'];

const ignore: ExecutionTransition = () => {};

const noAnswers = { ok: ignore, partial: ignore, refused: ignore, unknown: ignore };
const noFacts = { facts: ignore, 'no-facts': ignore };
const settled = { ok: onStepSucceeded, refused: onStepRefused };

const transitions: Readonly<Record<ExecutionPhase, Readonly<Record<ExecutionEvent, ExecutionTransition>>>> = {
  checking: { facts: checkGuardAndAct, 'no-facts': retryFactsRead, ...noAnswers },
  acting: { ...noFacts, ...settled, partial: failPartialStep, unknown: beginActionReadBack },
  'reading-back': { ...noFacts, ...settled, partial: finishPartialStep, unknown: retryActionReadBack },
  verifying: { facts: takeVerificationReading, 'no-facts': handleMissedVerificationReading, ...noAnswers },
};

/** The event to dispatch when a request times out, for each execution phase. */
const timeoutEvents: Readonly<Record<ExecutionPhase, ExecutionEvent>> = {
  checking: 'no-facts',
  acting: 'unknown',
  'reading-back': 'unknown',
  verifying: 'no-facts',
};

const nothing: StepResult = { records: [], requests: [] };

/**
 * Starts a plan that the guard allows, beginning with a read of fresh facts. Does nothing if the plan is already
 * running.
 */
export function beginExecution(
  executions: Executions,
  plan: Plan,
  verdict: Verdict,
  context: ExecutionContext,
): StepResult {
  if (executions.running.has(plan.decisionId) || verdict.effect !== 'auto') return nothing;
  const execution = createExecution(plan, context.nowMs);
  executions.running.set(plan.decisionId, execution);
  return runTurn(executions, execution, context, () => {});
}

/** Continues a running plan after the cluster state that it asked for has been read, or the read has failed. */
export function resumeExecutionWithFacts(
  executions: Executions,
  decisionId: DecisionId,
  factsOk: boolean,
  context: ExecutionContext,
): StepResult {
  const execution = executions.running.get(decisionId);
  if (execution === undefined || execution.waitsUntilMs === null) return nothing;
  const [event, detail] = factsOk
    ? (['facts', statement('facts-fresh')] as const)
    : (['no-facts', statement('source-did-not-answer')] as const);
  return dispatchEvent(executions, execution, context, event, detail);
}

/** Handles the engine's response to an action call or to its read-back. */
export function handleActionResponse(
  executions: Executions,
  actionId: ActionId,
  answer: ActionCallResult,
  context: ExecutionContext,
): StepResult {
  const execution = executions.running.get(actionId.slice(0, actionId.lastIndexOf('.')) as DecisionId);
  const isCurrent =
    execution?.call?.id === actionId && (execution.phase === 'acting' || execution.phase === 'reading-back');
  if (execution === undefined || !isCurrent) {
    if (answer.status === 'refused' && executions.awaited.has(actionId)) {
      const about = statement('about', { what: actionId, why: callResultDetail(answer) });
      if (execution !== undefined) execution.refusal ??= reasonWithDetail('STEP_REFUSED', about);
    }
    return handleLateResponse(executions, actionId, answer, context);
  }
  if ('evidence' in answer && answer.evidence !== undefined)
    execution.call = { ...execution.call!, evidence: { text: sanitizeEvidenceLines(answer.evidence) } };
  if ('cause' in answer && answer.cause !== undefined)
    execution.call = { ...execution.call!, launchCause: answer.cause };
  if (answer.status === 'unknown' && answer.isInProgress && execution.phase === 'reading-back')
    return runTurn(executions, execution, context, (t) => awaitCallInProgress(t, callResultDetail(answer)));
  const mayResume = execution.purpose !== 'finish' && !isWrittenCommand(execution.call?.spec);
  if (answer.status === 'partial' && answer.resumable && mayResume)
    return runTurn(executions, execution, context, (t) => resumePartialStep(t, callResultDetail(answer)));
  return dispatchEvent(executions, execution, context, answer.status, callResultDetail(answer));
}

/** Advances one running plan in time: times out unanswered requests and sends those that are due. */
export function onExecutionTick(executions: Executions, decisionId: DecisionId, context: ExecutionContext): StepResult {
  const execution = executions.running.get(decisionId);
  if (execution === undefined) return nothing;
  const { refusal, phase, abandoned } = execution;
  if (abandoned !== null && execution.purpose === 'apply' && (phase === 'checking' || phase === 'verifying'))
    return runTurn(executions, execution, context, (t) => failExecution(t, abandoned));
  // The engine refused a call. Fail the plan without waiting for verification, so that the next plan can retry that
  // target.
  if (refusal !== null && phase === 'verifying')
    return runTurn(executions, execution, context, (t) => failExecution(t, { result: 'error', why: refusal }));
  const { pullRequest } = context;
  if (pullRequest != null && phase === 'verifying')
    return runTurn(executions, execution, context, (t) => waitForPullRequestMerge(t, pullRequest));
  if (execution.waitsUntilMs === null || context.nowMs < execution.waitsUntilMs) {
    return runTurn(executions, execution, context, (turn) => {
      watchWholeExperiment(turn);
      if (executions.has(decisionId)) takeBackIfWorkFails(turn);
      if (executions.has(decisionId)) undoProposalIfRegressed(turn);
    });
  }
  return dispatchEvent(executions, execution, context, timeoutEvents[execution.phase], statement('no-answer-in-time'));
}

/** Lets the current step finish and starts no further one. Nothing is undone; that is left to the operator. */
export function stopAfterStep(
  executions: Executions,
  decisionId: DecisionId,
  why: Statement = statement('stopped-by-person'),
): void {
  const execution = executions.running.get(decisionId);
  if (execution !== undefined) execution.stopWhy ??= why;
}

/** Fails a plan without waiting for its timeouts. A call in flight is allowed to complete first. */
export function abandonExecution(executions: Executions, decisionId: DecisionId, failure: ExecutionFailure): void {
  const execution = executions.running.get(decisionId);
  if (execution !== undefined) execution.abandoned ??= failure;
}

/** A plan's execution phase, or null if it is not running. */
export function executionPhaseOf(executions: Executions, decisionId: DecisionId): ExecutionPhase | null {
  return executions.running.get(decisionId)?.phase ?? null;
}

function dispatchEvent(
  executions: Executions,
  execution: Execution,
  context: ExecutionContext,
  event: ExecutionEvent,
  detail: Statement,
): StepResult {
  return runTurn(executions, execution, context, (t) => transitions[execution.phase][event](t, detail));
}

/** Runs one transition, then sends any request that the resulting phase needs. */
function runTurn(
  executions: Executions,
  execution: Execution,
  context: ExecutionContext,
  change: (turn: ExecutionTransitionContext) => void,
): StepResult {
  const turn: ExecutionTransitionContext = { executions, execution, context, records: [], requests: [] };
  change(turn);
  if (executions.running.get(execution.plan.decisionId) === execution) sendDueExecutionRequest(turn);
  return { records: turn.records, requests: turn.requests };
}
