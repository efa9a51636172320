import type { Action } from '../../model/action.ts';
import type { Plan } from '../../model/plan.ts';
import { runsCommand } from '../../model/plans/written-steps.ts';
import { statement } from '../../model/statement.ts';
import type { StepResult } from '../core.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { isActionUnsettled, unsettledActions } from '../knowledge/restore.ts';
import { continueAfterStep, failStep, isFailedCommand } from './after-step.ts';
import type { Execution, ExecutionContext, Executions, ExecutionTransitionContext } from './execution.ts';
import { createExecution, currentPlanStep, enterExecutionPhase, reasonWithDetail } from './execution.ts';
import { failureOf } from './experiment/outcome.ts';
import { trackUnansweredCall } from './late-responses.ts';
import { readBackTimeoutMs, sendDueExecutionRequest } from './requests.ts';
import { isStage } from './scaling-stages.ts';
import { beginCompletingHalfDoneStep, beginPlanStep, canCompleteHalfDoneStep, undoNextStep } from './undo.ts';

/**
 * After a crash or failover, resumes every plan that has started but not ended. If a call has no recorded result, the
 * engine is asked whether it took effect; no call is sent twice.
 */
export function resumeExecutions(executions: Executions, knowledge: Knowledge, context: ExecutionContext): StepResult {
  executions.resumed = true;
  const result: Pick<ExecutionTransitionContext, 'records' | 'requests'> = { records: [], requests: [] };
  for (const decision of knowledge.decisions.values()) {
    if (decision.outcome !== null || decision.actions.size === 0 || executions.running.has(decision.id)) continue;
    const execution = rebuildExecution(decision, context.nowMs);
    executions.running.set(decision.id, execution);
    const turn: ExecutionTransitionContext = { executions, execution, context, ...result };
    continueFrom(turn, lastOf(actionsOf(decision)));
    if (executions.running.has(decision.id)) sendDueExecutionRequest(turn);
  }
  for (const action of unsettledActions(knowledge)) {
    if (executions.running.get(action.decisionId)?.call?.id === action.id) continue;
    trackUnansweredCall(executions, action);
    if (executions.running.has(action.decisionId)) executions.awaited.add(action.id);
    const intended = { ...action, atMs: intendedAtMs(knowledge.decisions.get(action.decisionId), action) };
    result.requests.push({ type: 'read-back', action: intended, timeoutMs: readBackTimeoutMs });
    executions.followUps.set(action.id, { intended, dueAtMs: context.nowMs + 2 * readBackTimeoutMs, tries: 1 });
  }
  return result;
}

function rebuildExecution(decision: Decision, nowMs: number): Execution {
  const execution = createExecution(decision.plan, nowMs);
  const actions = actionsOf(decision);
  execution.actionsSent = sequenceNumberOf(lastOf(actions));
  execution.moves.push(...actions.flatMap(({ moves = [] }) => moves));
  for (const action of actions) {
    const { state, purpose, stepId, atMs, ok, spec } = action;
    execution.purpose = purpose;
    execution.stepIndex = decision.plan.steps.findIndex((step) => step.id === stepId);
    if (state !== 'answered') continue;
    // Cap the timestamp at now, so that a clock that ran ahead before the restart does not delay verification.
    execution.lastEffectAtMs = Math.min(atMs, nowMs);
    if (isFailedCommand(action)) continue;
    // Use a set to avoid counting a step twice. A step that stopped halfway has a second action that completes it.
    if (purpose !== 'undo') execution.applied = [...new Set(execution.applied).add(execution.stepIndex)];
    // This undo stopped halfway, so its plan step still counts as applied.
    else if (ok === false || isStage({ spec }, currentPlanStep(execution))) continue;
    else execution.applied.splice(execution.applied.lastIndexOf(execution.stepIndex), 1);
    execution.undoneSteps += purpose === 'undo' ? 1 : 0;
  }
  execution.experiment = lastOf(actions).experiment ?? null;
  const { stage, finding } = execution.experiment ?? {};
  if (stage === 'return' && finding) execution.failure = failureOf(finding);
  else if (execution.purpose === 'undo') {
    if (wasPlannedUndo(execution, actions)) execution.achieved = statement('taken-up-while-undone');
    else execution.failure = failureBeforeUndo(execution, actions);
  }
  const last = lastOf(actions);
  execution.call = last;
  execution.intended = { ...last, atMs: intendedAtMs(decision, last) };
  return execution;
}

/**
 * True if the plan was undoing its temporary changes after a success, rather than rolling back a failure. An undo that
 * began after the verification deadline counts as a rollback.
 */
function wasPlannedUndo({ plan }: Execution, actions: readonly Action[]): boolean {
  if (plan.verification.afterwards !== 'undo' || !hasRunToEnd(plan, actions)) return false;
  const firstUndo = actions.findIndex(isUndo);
  return actions[firstUndo]!.atMs < actions[firstUndo - 1]!.atMs + plan.verification.withinMs;
}

/**
 * Whether every step succeeded or was skipped. A skip is not journalled, so only a later step's call proves it: a last
 * step without a call may as well have been denied.
 */
function hasRunToEnd({ steps }: Plan, actions: readonly Action[]): boolean {
  const results = new Map(actions.filter((action) => !isUndo(action)).map(({ stepId, ok }) => [stepId, ok]));
  return results.has(steps.at(-1)!.id) && results.values().every((ok) => ok);
}

const isUndo = ({ purpose }: Action) => purpose === 'undo';

/**
 * Infers why a plan was being undone: `failed` if all steps ran without the expected effect, `error` if a step was
 * interrupted.
 */
function failureBeforeUndo(execution: Execution, actions: readonly Action[]): Execution['failure'] {
  const why = statement('taken-up-while-undone');
  if (lastOf(actions).isWorse) return { result: 'failed', why, isWorse: true };
  return { result: hasRunToEnd(execution.plan, actions) ? 'failed' : 'error', why };
}

/** Continues an execution from its last journalled call. */
function continueFrom(turn: ExecutionTransitionContext, last: Action): void {
  const { execution, context } = turn;
  if (isActionUnsettled(last)) {
    // Track the call, so that its response is recorded even if it arrives after the plan has ended.
    trackUnansweredCall(turn.executions, last);
    enterExecutionPhase(execution, 'reading-back', context.nowMs);
    return;
  }
  const stage = execution.experiment?.stage;
  const hasMore = last.purpose === 'apply' && (stage === 'canary' || isStage(last, currentPlanStep(execution)));
  // A refused undo that has not ended its plan was about to be sent again.
  const goesOn = last.resumable || (last.purpose === 'undo' && last.state === 'refused');
  if (last.ok ? hasMore : goesOn || stage === 'return') {
    beginPlanStep(execution, execution.stepIndex, context.nowMs);
    return;
  }
  if (last.state === 'answered' && last.ok === false && canCompleteHalfDoneStep(execution)) {
    beginCompletingHalfDoneStep(execution, context.nowMs);
    return;
  }
  if (last.state === 'refused' || last.ok === false) {
    const code = last.state === 'refused' ? 'STEP_REFUSED' : runsCommand(last.spec) ? 'STEP_FAILED' : 'STEP_PARTIAL';
    failStep(turn, reasonWithDetail(code, statement('about', { what: last.stepId, why: last.detail ?? '' })));
    return;
  }
  if (execution.purpose === 'undo') {
    undoNextStep(turn);
    return;
  }
  execution.purpose = 'apply';
  continueAfterStep(turn);
}

/** A decision's actions in the order in which they were issued. */
function actionsOf(decision: Decision): readonly Action[] {
  return [...decision.actions.values()].sort((a, b) => sequenceNumberOf(a) - sequenceNumberOf(b));
}

function sequenceNumberOf({ id }: Action): number {
  return Number(id.slice(id.lastIndexOf('.') + 1));
}

function lastOf(actions: readonly Action[]): Action {
  const last = actions.at(-1);
  if (last === undefined) throw new Error('a decision without actions has nothing to resume');
  return last;
}

function intendedAtMs(decision: Decision | undefined, action: Action): number {
  return decision?.intendedAtMs.get(action.id) ?? action.atMs;
}
