import type { Action } from '../../model/action.ts';
import { phrase } from '../../model/messages/language.ts';
import { isReadingPlan, isWrittenCommand } from '../../model/plans/written-steps.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import type { ExecutionTransitionContext } from './execution.ts';
import { finishExecution, finishStoppedExecution } from './record-outcome.ts';
import { beginPlanStep, failExecution } from './undo.ts';
import { beginVerification } from './verify.ts';

/** Goes on with the next step, or with verification. A reading has nothing to verify. */
export function continueAfterStep(turn: ExecutionTransitionContext): void {
  const { execution, context } = turn;
  const { plan, stepIndex, stopWhy } = execution;
  if (stepIndex + 1 < plan.steps.length) {
    if (stopWhy === null) beginPlanStep(execution, stepIndex + 1, context.nowMs);
    else finishStoppedExecution(turn);
  } else if (isReadingPlan(plan))
    finishExecution(
      turn,
      'inconclusive',
      'not-needed',
      templated(phrase('it only read, so there is nothing to verify')),
    );
  else beginVerification(execution, context.nowMs);
}

/** A plan stops at its first failed step. For a reading, a failure is an answer like any other. */
export function failStep(turn: ExecutionTransitionContext, why: Statement): void {
  if (isReadingPlan(turn.execution.plan)) continueAfterStep(turn);
  else failExecution(turn, { result: 'error', why });
}

/** Whether a command ran and exited with an error. It does not count as applied, so it keeps no earlier setting from being taken back. */
export const isFailedCommand = (call: Action | null): boolean =>
  call !== null && isWrittenCommand(call.spec) && call.state === 'answered' && call.ok === false;

/**
 * The command may have run, so nothing follows it and nothing before it is taken back. Its target is not held, because the next
 * written step needs an approver anyway, and may be the check that is needed.
 */
export function stopAtUnknownCommand(turn: ExecutionTransitionContext, why: Statement): void {
  const left = templated(phrase('the command is not sent again, and the steps before it stay in place'));
  if (isReadingPlan(turn.execution.plan)) continueAfterStep(turn);
  else finishExecution(turn, 'error', 'not-needed', statement('each', { all: [why, left] }));
}
