import { halfDoneActionAndUndo } from '../../model/actions.ts';
import { type Inventory, isInstanceReady } from '../../model/inventory.ts';
import type { PlanStep } from '../../model/plan.ts';
import type { ExperimentState } from '../../model/plans/experiment-state.ts';
import type { Verdict } from '../../model/verdict.ts';
import { currentActionSpec, currentPlanStep, type ExecutionTransitionContext, isReturn } from './execution.ts';

/** Asks the guard about the call that is due. One that only ends what has begun is judged as an undo. */
export function verdictOnNextCall(turn: ExecutionTransitionContext): Verdict {
  const { execution, context } = turn;
  const { plan, purpose, experiment } = execution;
  const step = currentPlanStep(execution);
  const asUndo = (more: Partial<PlanStep> | null) =>
    context.checkGuard({ ...plan, steps: [{ ...step, ...more }] }, 'undo', step);
  // Starting the instance, for example, undoes the stop of a half-done restart (docs/adr/0004).
  if (purpose === 'finish') return asUndo(halfDoneActionAndUndo(step.action));
  const isAfterCanary = experiment?.finding !== undefined && purpose === 'apply';
  if (isReturn(turn) || (isAfterCanary && takesNoMore(step, experiment, context.inventory ?? null)))
    return asUndo({ undo: currentActionSpec(execution), isReturn: true });
  return purpose === 'apply' ? context.checkGuard(plan, purpose, step) : asUndo(null);
}

/**
 * An engine with rollouts of its own took the whole change with the canary, and now only gets its pace back. Any other
 * leaves the canary alone, which may be the only replica that serves.
 */
function takesNoMore({ action }: PlanStep, { generations }: ExperimentState, inventory: Inventory | null): boolean {
  if (inventory === null) return false;
  if (inventory.workloads.some(({ id, rollout }) => id === action.target.id && rollout !== undefined)) return true;
  const unchanged = inventory.instances.filter(
    ({ workloadId, generation }) => workloadId === action.target.id && generations.includes(generation),
  );
  return unchanged.length > 0 && !unchanged.some(isInstanceReady);
}
