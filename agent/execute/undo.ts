import { halfOf } from '../../model/actions.ts';
import type { Statement } from '../../model/statement.ts';
import { type Execution, enter, type Failure, stepOf, type Turn } from './execution.ts';
import { endStopped, endUndone } from './finish.ts';

/** Records that the plan cannot succeed, and takes back what it has done so far, unless people took it over. */
export function fail(turn: Turn, failure: Failure): void {
  const { execution } = turn;
  if (execution.purpose === 'undo') {
    endUndone(turn, 'undo-failed', failure.why);
    return;
  }
  execution.failure = failure;
  if (execution.stopWhy !== null) {
    endStopped(turn);
    return;
  }
  if (execution.applied.some((index) => execution.plan.steps[index]!.commits)) {
    endUndone(turn, 'not-needed', null);
    return;
  }
  execution.purpose = 'undo';
  undoNext(turn);
}

/** Takes back what was only meant to last until now. */
export function takeBack(turn: Turn, achieved: Statement): void {
  const { execution } = turn;
  execution.achieved = achieved;
  execution.purpose = 'undo';
  undoNext(turn);
}

/** Goes to the last step that took effect and has an inverse; what has none is left as it is. */
export function undoNext(turn: Turn): void {
  const { execution, context } = turn;
  const last = execution.applied.at(-1);
  if (last === undefined) {
    endUndone(turn, execution.undoneSteps > 0 ? 'undone' : 'not-needed', null);
    return;
  }
  execution.stepIndex = last;
  const { undo, stays } = stepOf(execution);
  if (undo === null || (stays && execution.achieved !== null)) {
    execution.applied.pop();
    undoNext(turn);
    return;
  }
  beginStep(execution, last, context.nowMs);
}

/** Whether the step at hand, found half done, can be brought to its end. */
export function canFinish(execution: Execution): boolean {
  return execution.purpose === 'apply' && halfOf(stepOf(execution).action) !== null;
}

/** Goes on with what is left of the step at hand. */
export function beginRest(execution: Execution, nowMs: number): void {
  execution.purpose = 'finish';
  beginStep(execution, execution.stepIndex, nowMs);
}

/** Goes to a step, to apply, finish or undo it; facts are read first. */
export function beginStep(execution: Execution, index: number, nowMs: number): void {
  execution.stepIndex = index;
  execution.stepBeganAtMs = nowMs;
  enter(execution, 'checking', nowMs);
}
