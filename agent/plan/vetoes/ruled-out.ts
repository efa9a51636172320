import { phrase } from '../../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { templated } from '../../../model/statement.ts';
import { isAlike, isSameChoice } from '../../guard/menu-choices.ts';
import type { Veto } from '../candidate.ts';
import { choiceOf } from '../menu/choices.ts';
import { actionsChosenIn, endsWithoutAction } from '../model/advice.ts';
import { runsUnattended, willRunUnattended } from '../ranking/readiness.ts';

/**
 * With `llm.plans`, the rules offer nothing that the model has called harmful. If the model wants to wait or to hand over,
 * they offer nothing unproven either. What has crashed is still started, and what only its objection keeps from running
 * unattended becomes a request.
 */
export const ruledOutByModel: Veto = (candidate, { advice, topology }) => {
  if (advice === null || isPageOnlyPlan(candidate.draft)) return null;
  const choice = choiceOf(candidate.draft, topology);
  if (actionsChosenIn(advice).some((chosen) => isSameChoice(chosen, choice))) return null;
  if (choice.action === 'start' && runsUnattended(candidate)) return null;
  const { obstacles } = candidate;
  if (obstacles.length === 1 && obstacles[0]?.code === 'GUARD_MODEL_OBJECTS') return null;
  if (advice.ruledOut.some((harmful) => isAlike(harmful, choice, topology)))
    return templated(phrase('the language model expects it to do harm'));
  return endsWithoutAction(advice) && !willRunUnattended(candidate)
    ? templated(phrase('the language model advises against any other action'))
    : null;
};
