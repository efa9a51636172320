import { isPagingAction } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan, PlanStep } from '../../../model/plan.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { affectedWithAncestors, effectsOf } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';

const texts = {
  possible: phrase('the engine has checked {0} on {1}'),
  refused: phrase('the engine would refuse {0} on {1}: {2}'),
  refusedNow: phrase('the engine would refuse {0} on {1} now, which may change before that step: {2}'),
  unknown: phrase('the engine could not check {0} on {1}: {2}'),
};

/** Denies a plan with a step that its engine would refuse. A doubt is only shown, since the engine checks again when it acts. */
export function checkPreflights({ plan, facts }: GuardContext): GuardCheck[] {
  return plan.steps.flatMap((step) => {
    const result = facts.preflightOf?.(step.action);
    if (result === undefined) return [];
    const about = [step.action.name, step.action.target.id];
    if (result.status === 'possible') return passedCheck('preflight', templated(texts.possible, ...about));
    if (result.status === 'refused' && !mayChangeBefore(step, plan, facts.inventory))
      return failedCheck('preflight', 'deny', 'GUARD_PREFLIGHT', templated(texts.refused, ...about, result.detail));
    const text = result.status === 'refused' ? texts.refusedNow : texts.unknown;
    return passedCheck('stateAfter.preflight', templated(text, ...about, result.detail));
  });
}

/** The engine judges the present. A step may be skipped, or need an earlier one, as a job's restart needs its stop. */
function mayChangeBefore(step: PlanStep, { steps }: Plan, inventory: Inventory): boolean {
  const reaches = (from: PlanStep, to: PlanStep) =>
    affectedWithAncestors(effectsOf([from.action], inventory)).has(entityKey(to.action.target));
  const earlier = steps.slice(0, steps.indexOf(step)).filter(({ action }) => !isPagingAction(action.name));
  return step.onlyIf !== undefined || earlier.some((other) => reaches(other, step) || reaches(step, other));
}

export const isEngineRefusal = ({ code }: GuardCheck): boolean => code === 'GUARD_PREFLIGHT';
