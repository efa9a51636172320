import type { IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { Inventory } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { isPageOnlyPlan, type Plan } from '../../model/plan.ts';
import type { MenuChoice, ModelAdvice } from '../../model/plans/brief.ts';
import { chooserOf, isChosenByModel, isChosenByRules, isGuess } from '../../model/plans/chooser.ts';
import type { ManualRepair } from '../../model/plans/moves.ts';
import { type Statement, templated } from '../../model/statement.ts';
import type { GuardCheck } from '../../model/verdict.ts';
import { isOnlyPredicted } from '../analyze/incidents/only-predicted.ts';
import { applicationOfIncident } from '../analyze/services/incident-application.ts';
import { workloadRef } from '../analyze/services/service-graph.ts';
import { openIncidents } from '../knowledge/incident-queries.ts';
import type { Knowledge } from '../knowledge/knowledge-types.ts';
import { mergedRepliesOf, riskNotes, standingAdviceOf } from '../knowledge/model-advice.ts';
import { stormOf } from '../knowledge/storms.ts';
import { knowledgeRetentionMs } from '../knowledge/summaries.ts';
import type { Monitor } from '../monitor/monitor.ts';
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
export function isFirstChoice(knowledge: Knowledge, plan: Plan, topology: Topology, nowMs: number): ConditionResult {
  const isDecided = knowledge.decisions.get(plan.decisionId)?.plan.planHash === plan.planHash;
  const [first] = standingAdviceOf(knowledge, plan.incidentId, nowMs)?.choices ?? [];
  const { choice } = plan;
  const isModelsFirst = isDecided
    ? first && choice && carriesOut(choice, first, topology)
    : choice && isChosenByModel(plan);
  if (isModelsFirst) return met(phrase('it is the first choice of the language model'));
  // The model is asked about one fault of a storm. On the others, only the same kind of action is tried.
  const [ofStorm] = repliesInStorm(knowledge, plan.incidentId).at(-1)?.choices ?? [];
  const differsFromStorm = ofStorm !== undefined && ofStorm.action !== choice?.action;
  if (first !== undefined || differsFromStorm || !isChosenByRules(plan))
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
 * Why the model wants a person to decide on a plan; undefined if it does not. An objection does not expire with the advice,
 * and holds for every open incident of the application, because the model is asked about only one of them. Two predictions each
 * have their own request, so between them it holds only for the same workload, as it does for a node's incident. It cannot stop
 * a plan that has begun. The model's own words are not in the journal, because they may quote logs.
 */
export function riskNamedByModel(
  { knowledge, monitor }: { readonly knowledge: Knowledge; readonly monitor: Monitor },
  plan: Plan,
  inventory: Inventory,
): Statement | undefined {
  const own = knowledge.incidents.get(plan.incidentId);
  if (own === undefined || isPageOnlyPlan(plan) || knowledge.decisions.get(plan.decisionId)?.actions.size)
    return undefined;
  const topology = topologyOf(inventory);
  const isAskedApart = (other: Incident) => [own, other].every((one) => isOnlyPredicted(knowledge, one));
  const others = openIncidents(
    knowledge,
    ({ id }) => id !== own.id && mergedRepliesOf(knowledge, id).length > 0,
  ).filter(
    (other) =>
      (applicationOfIncident(monitor, other) === applicationOfIncident(monitor, own) && !isAskedApart(other)) ||
      other.workloadIds?.some((id) => own.workloadIds?.includes(id)),
  );
  const risks = [own, ...others].map(({ id }) => riskIn(mergedRepliesOf(knowledge, id), plan, topology));
  return risks.find(Boolean) ?? riskInStorm(knowledge, plan) ?? rememberedRiskOf(knowledge, plan, topology);
}

/** The model's replies about the other faults of an incident's storm, oldest first. */
function repliesInStorm(knowledge: Knowledge, id: IncidentId): ModelAdvice[] {
  const otherIds = stormOf(knowledge, id)?.storm.faultIds.filter((one) => one !== id) ?? [];
  return otherIds.flatMap((one) => mergedRepliesOf(knowledge, one)).sort((a, b) => a.atMs - b.atMs);
}

/** What the model says against an action on one fault of a storm holds for all, since it is not asked about each. */
function riskInStorm(knowledge: Knowledge, { incidentId, choice }: Plan): Statement | undefined {
  const replies = repliesInStorm(knowledge, incidentId);
  if (replies.some(({ namesRisk }) => namesRisk)) return templated(riskNotes.ofFault);
  const isSameKind = ({ action }: MenuChoice) => action === choice?.action && action !== 'start';
  const isRuledOut = replies.some(({ choices, ruledOut }) => ruledOut.some(isSameKind) && !choices.some(isSameKind));
  return isRuledOut ? templated(phrase('the language model expects it to do harm')) : undefined;
}

/** A later reply does not take a risk back. It takes back only a harmful entry, and only by choosing it. */
function riskIn(replies: readonly ModelAdvice[], { choice }: Plan, topology: Topology): Statement | undefined {
  const lists = (entries: readonly MenuChoice[]) =>
    choice !== undefined && entries.some((entry) => isAlike(entry, choice, topology));
  const warnings = replies.filter(({ namesRisk }) => namesRisk);
  if (warnings.some(({ choices }) => lists(choices))) return templated(riskNotes.ofPlan);
  const isChosen = ({ choices }: ModelAdvice) =>
    choice !== undefined && choices.some((chosen) => carriesOut(choice, chosen, topology));
  const lastMention = replies.findLast((reply) => isChosen(reply) || lists(reply.ruledOut));
  if (lastMention && !isChosen(lastMention) && choice?.action !== 'start')
    return templated(phrase('the language model expects it to do harm'));
  // A model that waits or hands over is warning of what it did not choose. Any other warning covers that until the next reply.
  return warnings.some((reply) => reply.choices[0]?.target === null || reply === replies.at(-1))
    ? templated(riskNotes.ofFault)
    : undefined;
}

/**
 * The same action asks whoever proposes it now, until the owner resets the workload's breaker. An undo differs from one change
 * to the next, so only its repeat does.
 */
function rememberedRiskOf({ repairs, controls }: Knowledge, plan: Plan, topology: Topology): Statement | undefined {
  const isRepeatOf = ({ incidentId, move }: ManualRepair): boolean => {
    if (plan.move?.learntFrom === incidentId) return true;
    if (move.kind === 'undo' || plan.choice === undefined) return false;
    const value = move.kind === 'custom' ? move.name : null;
    return isAlike({ action: move.kind, target: workloadRef(move.workloadId), value }, plan.choice, topology);
  };
  const targetIdOf = ({ move }: ManualRepair): string => (move.kind === 'undo' ? move.entity.id : move.workloadId);
  const isInForce = (repair: ManualRepair): boolean =>
    plan.atMs - repair.atMs < knowledgeRetentionMs &&
    !controls.some(
      ({ event, entity, atMs }) =>
        event === 'breaker-reset' && entity?.id === targetIdOf(repair) && atMs >= repair.atMs,
    );
  const risky = repairs.findLast((repair) => repair.hasNamedRisk && isRepeatOf(repair) && isInForce(repair));
  const text = phrase('the language model named a risk of this repair in {0}; `homeostat breaker reset {1}` clears it');
  return risky && templated(text, risky.incidentId, targetIdOf(risky));
}

export const checkModelRisk = ({ facts: { modelRisk } }: GuardContext): GuardCheck[] =>
  modelRisk ? [failedCheck('modelRisk', 'ask', 'GUARD_MODEL_OBJECTS', modelRisk)] : [];
