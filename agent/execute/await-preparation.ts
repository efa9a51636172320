import { type ActionSpec, actionDoes } from '../../model/actions.ts';
import { isSameEntity } from '../../model/entity.ts';
import { isInstanceReady } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { isWrittenCommand, isWrittenPlan, isWrittenSetting, onlyEditsFile } from '../../model/plans/written-steps.ts';
import { statement, templated } from '../../model/statement.ts';
import { minuteMs } from '../../model/time.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { awaitFirstWork } from './await-first-work.ts';
import { currentPlanStep, type ExecutionTransitionContext, reasonWithDetail } from './execution.ts';
import { withReadTimeMs } from './requests.ts';
import { failExecution } from './undo.ts';
import { workloadAwaitedAfter } from './undo-turns.ts';

const pollMs = 2_000;
/** A step's timeout covers the restart itself, but not the health checks after it. */
const readyWithinMs = 3 * minuteMs;
/** How long a command waits for a restarted program. One without a health check counts as ready before it listens. */
const startsWithinMs = { checked: minuteMs, unchecked: 5_000 };

/**
 * Delays a plan step until the previous step's `until` conditions are true. A condition that cannot be evaluated counts
 * as false. If the previous step times out first, the plan fails and is undone.
 * @returns whether the step must keep waiting
 */
export function waitForPreviousStepConditions(turn: ExecutionTransitionContext): boolean {
  const { execution, context } = turn;
  const previous = execution.plan.steps[execution.stepIndex - 1];
  if (execution.purpose !== 'apply' || previous === undefined) return false;
  const restarting = unfinishedRestart(turn);
  if (awaitsStartForWrittenStep(turn, restarting !== undefined)) {
    execution.stepBeganAtMs = context.nowMs;
    execution.nextAtMs = context.nowMs + pollMs;
    return true;
  }
  if (restarting !== undefined && mayRepairUnready(turn)) return false;
  const unmet =
    restarting ??
    previous.until
      ?.map((condition) => context.evaluate(condition, previous.action.target))
      .find(({ value }) => value !== true);
  if (unmet === undefined) return awaitFirstWork(turn);
  const withinMs = withReadTimeMs(Math.max(previous.timeoutMs, restarting ? readyWithinMs : 0), context);
  if (context.nowMs < execution.lastEffectAtMs + withinMs) {
    // The wait does not count against the next step's own timeout.
    execution.stepBeganAtMs = context.nowMs;
    execution.nextAtMs = context.nowMs + pollMs;
  } else {
    const code = unmet.value === null ? 'VERIFY_NO_DATA' : 'VERIFY_NOT_MET';
    failExecution(turn, {
      result: 'failed',
      why: reasonWithDetail(code, statement('about', { what: previous.id, why: unmet.why })),
    });
  }
  return true;
}

/** Whether the step that is due is written, and takes nothing else out of service. It may be what its target needs to get ready. */
function mayRepairUnready({ execution }: ExecutionTransitionContext): boolean {
  const { action } = currentPlanStep(execution);
  if (isWrittenCommand(action) || onlyEditsFile(action)) return true;
  const last = execution.plan.steps[execution.applied.at(-1) ?? -1];
  return isWrittenSetting(action) && last !== undefined && isSameEntity(last.action.target, action.target);
}

/** Gives the program that the last step has restarted the time to take a command. */
function awaitsStartForWrittenStep(turn: ExecutionTransitionContext, isUnready: boolean): boolean {
  const { execution, context } = turn;
  const last = execution.plan.steps[execution.applied.at(-1) ?? -1];
  if (!isWrittenCommand(currentPlanStep(execution).action) || !last || !restarts(last.action)) return false;
  const { id } = last.action.target;
  const isUnchecked = context.inventory?.instances.some(
    (instance) => instance.ready === null && (instance.id === id || instance.workloadId === id),
  );
  const waitMs = isUnready ? startsWithinMs.checked : isUnchecked ? startsWithinMs.unchecked : 0;
  return context.nowMs < execution.lastEffectAtMs + waitMs;
}

const restarts = (action: ActionSpec): boolean =>
  actionDoes(action, 'instance', 'interrupts') && !onlyEditsFile(action);

/** The guard has judged restarts in turn one by one, so the instance of the last step must be back before the next. */
function unfinishedRestart({ execution: { plan, applied }, context: { inventory } }: ExecutionTransitionContext) {
  const last = plan.steps[applied.at(-1) ?? -1];
  if (!last || !inventory || !(plan.inTurn || isWrittenPlan(plan)) || !restarts(last.action)) return undefined;
  if (plan.undoes) return notBack(workloadAwaitedAfter(last, plan, inventory));
  const { instances, workloads, instancesOfWorkload } = indexInventory(inventory);
  const { kind, id } = last.action.target;
  const instance = kind === 'instance' ? instances.get(id) : undefined;
  const isComplete = (workloadId: string) =>
    instancesOfWorkload.get(workloadId)?.filter(isInstanceReady).length === workloads.get(workloadId)?.desired;
  // A replacement may have another id.
  const isBack = instance
    ? isInstanceReady(instance)
    : (kind === 'workload' ? [id] : plan.blastRadius.workloads).every(isComplete);
  return notBack(isBack ? undefined : id);
}

function notBack(id: string | undefined) {
  return id === undefined
    ? undefined
    : { value: false, why: templated(phrase('{0} is not ready after its restart'), id) };
}
