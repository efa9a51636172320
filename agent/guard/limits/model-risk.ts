import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import { adviceOf } from '../../knowledge/model-advice.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { failedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';
import { carriesOut, isAlike } from '../menu-choices.ts';

/**
 * Why the model wants a person to decide on a plan. It cannot keep what has crashed from being started, nor stop a plan that
 * has begun. Its own words are not in the journal, because they may quote logs.
 */
export function riskNamedByModel(knowledge: Knowledge, plan: Plan, inventory: Inventory): Statement | undefined {
  const { choice, incidentId, decisionId } = plan;
  const advice = choice && adviceOf(knowledge, incidentId);
  if (!advice || choice.action === 'start' || knowledge.decisions.get(decisionId)?.actions.size) return undefined;
  const topology = topologyOf(inventory);
  if (advice.choices.some((chosen) => carriesOut(choice, chosen, topology)))
    return advice.namesRisk && templated(phrase('the language model has named a risk of this plan'));
  return advice.ruledOut.some((harmful) => isAlike(harmful, choice, topology))
    ? templated(phrase('the language model expects it to do harm'))
    : undefined;
}

/** The model can turn any unattended plan into a request, and can never do the opposite. */
export const checkModelRisk = ({ facts: { modelRisk } }: GuardContext): GuardCheck[] =>
  modelRisk ? [failedCheck('modelRisk', 'ask', 'GUARD_MODEL_OBJECTS', modelRisk)] : [];
