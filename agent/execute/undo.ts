import { halfDoneActionAndUndo, settingsOf } from '../../model/actions.ts';
import { isDataStore, workloadHoldsData } from '../../model/cluster/stored-data.ts';
import { type Instance, isInstanceReady } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { isWrittenCommand, isWrittenSetting } from '../../model/plans/written-steps.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { sizeSetBy } from '../guard/evidence/saturation.ts';
import { leavesBadVersion } from '../knowledge/rejected-versions.ts';
import { hasNoReadyReplica, topologyOf } from '../monitor/topology.ts';
import {
  currentActionSpec,
  currentPlanStep,
  type Execution,
  type ExecutionFailure,
  type ExecutionTransitionContext,
  enterExecutionPhase,
} from './execution.ts';
import { experimentAfterFailure } from './experiment/outcome.ts';
import { isHoldingAction } from './plan-purpose.ts';
import { finishAfterUndo, finishStoppedExecution } from './record-outcome.ts';

/** Marks the plan as failed and undoes its applied steps, unless an operator has taken over. */
export function failExecution(turn: ExecutionTransitionContext, failure: ExecutionFailure): void {
  const { execution } = turn;
  if (execution.purpose === 'undo') {
    finishAfterUndo(turn, 'undo-failed', failure.why);
    return;
  }
  execution.failure = failure;
  if (execution.stopWhy !== null) {
    finishStoppedExecution(turn);
    return;
  }
  if (execution.applied.some((index) => execution.plan.steps[index]!.commits)) {
    finishAfterUndo(turn, 'not-needed', null);
    return;
  }
  if (hasBroughtStoreBack(turn)) {
    const kept = templated(phrase('the change is kept, because the data store was down without it'));
    execution.failure = { ...failure, why: statement('each', { all: [failure.why, kept] }) };
    finishAfterUndo(turn, 'not-needed', null);
    return;
  }
  execution.experiment = experimentAfterFailure(execution, failure);
  // A call that failed may have been reversed, and its own answer says what runs.
  if (
    !mustReturn(execution) &&
    execution.call?.ok !== false &&
    execution.plan.steps.some(
      (step, index) => execution.applied.includes(index) && leavesBadVersion(execution.plan, step),
    )
  ) {
    const kept = templated(phrase('the rollback is kept, because its undo would deploy the bad version again'));
    execution.failure = { ...failure, why: statement('each', { all: [failure.why, kept] }) };
  }
  const note = noteOnSettings(execution);
  if (note !== null) execution.failure = { ...failure, why: statement('each', { all: [failure.why, note] }) };
  execution.purpose = 'undo';
  undoNextStep(turn);
}

/** Whether a data store that had no ready replica runs since the plan. Its undo would be a certain outage, whatever else fails. */
function hasBroughtStoreBack({ execution: { goal, plan, applied }, context }: ExecutionTransitionContext): boolean {
  const undoable = plan.steps.filter(({ undo }, index) => undo !== null && applied.includes(index));
  if (!goal || !context.inventory || undoable.length === 0) return false;
  // A pause or a cordon must still be lifted.
  if (undoable.some(({ action }) => isHoldingAction(action))) return false;
  const now = topologyOf(context.inventory);
  const isBack = (id: string) =>
    isDataStore(now.workloads.get(id)) &&
    hasNoReadyReplica(goal.before, id) &&
    (now.instancesOfWorkload.get(id)?.some(isInstanceReady) ?? false);
  return goal.changedIds.some(isBack);
}

/** The applied settings after which a command has succeeded. It may have built on them, and it can be neither undone nor repeated. */
function settingsBeforeCommand({ plan: { steps }, applied }: Execution): number[] {
  const lastCommand = applied.findLast((index) => isWrittenCommand(steps[index]?.action)) ?? -1;
  return applied.filter((index) => index < lastCommand && isWrittenSetting(steps[index]?.action));
}

function noteOnSettings(execution: Execution): Statement | null {
  if (settingsBeforeCommand(execution).length === 0) return null;
  return templated(
    mustReturn(execution)
      ? phrase('the setting is taken back, but the command that followed it is not; check what depended on it')
      : phrase('the setting is kept, because the command that followed it may depend on it'),
  );
}

const mustReturn = ({ failure, experiment }: Execution): boolean =>
  failure?.isWorse === true || experiment?.stage === 'return';

/** Whether the current step stays in place while its plan is undone. What helped, though not enough, does. */
function isKept(execution: Execution): boolean {
  const { plan, achieved, experiment } = execution;
  const step = currentPlanStep(execution);
  if (mustReturn(execution)) return false;
  return (
    leavesBadVersion(plan, step) || (achieved === null ? experiment?.finding?.result === 'better' : step.stays === true)
  );
}

/** A store that has outgrown its raised limit could not even read its data back under the old one. */
function needsAddedMemory({ execution, context }: ExecutionTransitionContext): boolean {
  const { action, undo } = currentPlanStep(execution);
  const [to = 0, from = Infinity] = [action, undo].map((spec) =>
    spec && settingsOf(spec).replicas === undefined ? sizeSetBy(spec) : undefined,
  );
  const wasKilled = ({ workloadId, exits }: Instance) =>
    workloadId === action.target.id &&
    exits.some(({ reason, atMs }) => reason === 'out-of-memory' && atMs > execution.lastEffectAtMs);
  const workload = context.inventory?.workloads.find(({ id }) => id === action.target.id);
  return to > from && workloadHoldsData(workload) && context.inventory?.instances.some(wasKilled) === true;
}

/** Undoes a plan's temporary changes after verification has succeeded. */
export function undoTemporaryChanges(turn: ExecutionTransitionContext, achieved: Statement): void {
  const { execution } = turn;
  execution.achieved = achieved;
  execution.purpose = 'undo';
  undoNextStep(turn);
}

/** Starts undoing the last applied step that has an inverse. Steps without one are left in place. */
export function undoNextStep(turn: ExecutionTransitionContext): void {
  const { execution, context } = turn;
  const kept = mustReturn(execution) ? [] : settingsBeforeCommand(execution);
  execution.applied = execution.applied.filter((index) => !kept.includes(index));
  const last = execution.applied.at(-1);
  if (last === undefined) {
    finishAfterUndo(turn, execution.undoneSteps > 0 ? 'undone' : 'not-needed', null);
    return;
  }
  execution.stepIndex = last;
  if (currentActionSpec(execution) === null || isKept(execution) || needsAddedMemory(turn)) {
    execution.applied.pop();
    undoNextStep(turn);
    return;
  }
  beginPlanStep(execution, last, context.nowMs);
}

/** Whether the current step can be completed after being found half done. */
export function canCompleteHalfDoneStep(execution: Execution): boolean {
  return execution.purpose === 'apply' && halfDoneActionAndUndo(currentPlanStep(execution).action) !== null;
}

/** Starts the remainder of the current, half-done step. */
export function beginCompletingHalfDoneStep(execution: Execution, nowMs: number): void {
  execution.purpose = 'finish';
  beginPlanStep(execution, execution.stepIndex, nowMs);
}

/** Starts applying, finishing or undoing a step, beginning with a read of fresh facts. */
export function beginPlanStep(execution: Execution, index: number, nowMs: number): void {
  execution.stepIndex = index;
  execution.stepBeganAtMs = nowMs;
  enterExecutionPhase(execution, 'checking', nowMs);
}
