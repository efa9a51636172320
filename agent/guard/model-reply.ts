import type { Inventory } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { isPageOnlyPlan, type Plan } from '../../model/plan.ts';
import { chooserOf, isChosenByModel, isChosenByRules, isGuess } from '../../model/plans/chooser.ts';
import { type Statement, templated } from '../../model/statement.ts';
import type { GuardCheck } from '../../model/verdict.ts';
import type { Knowledge } from '../knowledge/knowledge-types.ts';
import { adviceOf } from '../knowledge/model-advice.ts';
import { type Topology, topologyOf } from '../monitor/topology.ts';
import { failedCheck } from './check.ts';
import { type ConditionResult, met, unmet } from './evidence/evidence-case.ts';
import type { GuardContext } from './guard-input.ts';
import { carriesOut, isAlike } from './menu-choices.ts';

/*
 * All that the guard does with the language model's reply. It comes after the table in `evidence/autonomy-table.ts`, and only
 * adds conditions: it picks one of the trials that the table permits, and it can turn an unattended plan into a request.
 */

/**
 * Of the trials that the table permits, only the first choice runs. The rules' first choice is the plan that they have made the
 * incident's decision. While they still rank their candidates, none counts as a trial, so that being cheap never moves a plan
 * ahead of a likelier cure. An entry of the menu is judged as if the model had chosen it.
 */
export function isFirstChoice(knowledge: Knowledge, plan: Plan, topology: Topology): ConditionResult {
  const isDecided = knowledge.decisions.get(plan.decisionId)?.plan.planHash === plan.planHash;
  const [first] = adviceOf(knowledge, plan.incidentId)?.choices ?? [];
  const { choice } = plan;
  const isModelsFirst = isDecided
    ? first && choice && carriesOut(choice, first, topology)
    : choice && isChosenByModel(plan);
  if (isModelsFirst) return met(phrase('it is the first choice of the language model'));
  if (first !== undefined || !isChosenByRules(plan))
    return unmet(phrase('it is not the first choice of the language model'));
  if (isGuess(plan) || chooserOf(plan) === 'sighting') return unmet(phrase('it is a guess'));
  return isDecided
    ? met(phrase('it is the first choice of the rules, and no guess'))
    : unmet(phrase('it is not the first choice of the rules'));
}

/** Under a policy that grants no trials, a proven plan must also be the rules' own. */
export function isDraftedFromFacts(plan: Plan): ConditionResult {
  if (!isChosenByRules(plan)) return unmet(phrase('a model or a person chose it'));
  if (chooserOf(plan) !== 'rules') return unmet(phrase('it was learnt from an operator'));
  if (isGuess(plan)) return unmet(phrase('it is a guess'));
  return plan.trust === 'pushed'
    ? unmet(phrase('it rests on log text or pushed telemetry'))
    : met(phrase('it follows from engine-reported or queried facts'));
}

/**
 * Why the model wants a person to decide on a plan. A risk counts for every repair of the incident, whatever was chosen with
 * it: a model that hands over is warning of what it did not choose. It cannot stop a plan that has begun. Its own words are
 * not in the journal, because they may quote logs.
 */
export function riskNamedByModel(knowledge: Knowledge, plan: Plan, inventory: Inventory): Statement | undefined {
  const { choice, incidentId, decisionId } = plan;
  const advice = adviceOf(knowledge, incidentId);
  if (!advice || isPageOnlyPlan(plan) || knowledge.decisions.get(decisionId)?.actions.size) return undefined;
  const topology = topologyOf(inventory);
  if (choice && advice.choices.some((chosen) => carriesOut(choice, chosen, topology)))
    return advice.namesRisk && templated(phrase('the language model has named a risk of this plan'));
  if (choice && choice.action !== 'start' && advice.ruledOut.some((harmful) => isAlike(harmful, choice, topology)))
    return templated(phrase('the language model expects it to do harm'));
  return advice.namesRisk && templated(phrase('the language model has named a risk of repairing this fault'));
}

export const checkModelRisk = ({ facts: { modelRisk } }: GuardContext): GuardCheck[] =>
  modelRisk ? [failedCheck('modelRisk', 'ask', 'GUARD_MODEL_OBJECTS', modelRisk)] : [];
