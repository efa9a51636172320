import { causeTraits, type Incident, type RankedCause } from '../../../model/incident.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { isChosenByModel } from '../../../model/plans/chooser.ts';
import { minuteMs } from '../../../model/time.ts';
import { symptomCauses } from '../../analyze/programs/signals.ts';
import { lastDecision } from '../../knowledge/blocks.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { lastModelDecision } from '../../knowledge/model-decisions.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { currentDecision, incidentPlanningOf } from '../planner-state.ts';
import { whyClosedToProposals } from '../proposals/admit.ts';
import { openProposalsOf } from '../proposals/state.ts';
import { evidenceKindOf } from '../sources/evidence.ts';

/* Without `llm.plans`, the rules plan alone. These are the situations in which the trigger then turns to the model. */

/** A SEV4 without a cause is mostly a passing anomaly, such as the backlog after a repaired fault. */
const anomalyAgeMsMin = 2 * minuteMs;
/** Time for an incident to resolve after a successful plan. */
const settlingMs = minuteMs;
const draftsMax = 2;
const investigationsMax = 3;

/** The rules' decision, if it has not begun to run, its cause is uncertain, and the model has not been asked about one yet. */
export function unsureDecisionOf(agent: AgentStateForPlanner, { id, decisionIds }: Incident): Decision | null {
  const { knowledge, planner, executions, options } = agent;
  const decision = currentDecision(knowledge, incidentPlanningOf(planner, id));
  if (decision === null || decision.outcome !== null || executions.has(decision.id)) return null;
  if (isChosenByModel(decision.plan)) return null;
  const wasAsked = [...decisionIds, decision.id].some((other) => knowledge.decisions.get(other)?.advice);
  const confidence = knowledge.diagnoses.get(id)?.causes[0]?.confidence ?? 0;
  return !wasAsked && confidence < (options.advice?.sureConfidence ?? 0) ? decision : null;
}

/**
 * With `llm.leads`, the model has a turn when an incident opens and after each failed trial.
 * @returns when the turn that it has not yet finished began; null if there is none
 */
export function leadingTurnSinceMs(
  { options: { advice }, knowledge, proposals }: AgentStateForPlanner,
  { id, openedAtMs, decisionIds }: Incident,
): number | null {
  if (!advice?.leads || advice.investigate !== 'always' || advice.draft === 'off') return null;
  const failuresMs = decisionIds
    .flatMap((decisionId) => knowledge.decisions.get(decisionId) ?? [])
    .flatMap(({ plan, outcome }) => (outcome?.result === 'failed' && !isPageOnlyPlan(plan) ? outcome.atMs : []));
  const sinceMs = Math.max(openedAtMs, ...failuresMs);
  const last = knowledge.drafts.get(id)?.at(-1);
  const isOver = last !== undefined && (last.atMs >= sinceMs || failuresMs.length >= investigationsMax);
  return isOver && !proposals.drafting.has(id) ? null : sinceMs;
}

/**
 * Whether the model should draft a repair that nobody asked for. With `llm.draft: auto`, it should if no plan is left.
 * With `llm.investigate: always`, it should as soon as the rules have only a symptom or no remedy.
 */
export function needsDraft(agent: AgentStateForPlanner, incident: Incident, nowMs: number): boolean {
  const { id, waitsFor } = incident;
  const { knowledge, planner, proposals, executions, options } = agent;
  if (options.advice?.draft !== 'auto' && options.advice?.investigate !== 'always') return false;
  if (waitsFor != null || whyClosedToProposals(agent, id, nowMs) !== null) return false;
  if (proposals.drafting.has(id) || openProposalsOf(proposals, knowledge, id).length > 0) return false;
  const records = knowledge.drafts.get(id) ?? [];
  const last = records.at(-1);
  const isRemedied =
    mayAct(currentDecision(knowledge, incidentPlanningOf(planner, id))) ||
    executions.plans().some((plan) => plan.incidentId === id && !isPageOnlyPlan(plan));
  const explains = options.advice?.investigate === 'always' && last?.result !== 'used';
  if (explains ? !isHardIncident(agent, incident, isRemedied, nowMs) : isRemedied) return false;
  if (last === undefined || leadingTurnSinceMs(agent, incident) !== null) return true;
  const { retryAtMs, sharedWith } = last.draft ?? {};
  if (retryAtMs !== undefined) return nowMs >= retryAtMs;
  // An incident that outlasts the other had a cause of its own.
  if (sharedWith !== undefined) return knowledge.incidents.get(sharedWith)?.resolvedAtMs !== null;
  if (last.result !== 'used' || options.advice?.draft !== 'auto') return false;
  const answered = records.filter(({ draft }) => draft?.retryAtMs === undefined && draft?.sharedWith === undefined);
  if (new Set(answered.map(({ draft }) => draft?.number)).size >= draftsMax) return false;
  // Ask the LLM for a second plan only if its first one ran or was denied by the guard, not if approval was refused or
  // expired.
  const first = lastModelDecision(knowledge, id);
  return first !== undefined && (first.outcome !== null || first.approval === null);
}

/** Whether the rule-based decision is running, awaiting approval, or only temporarily denied. */
export function mayAct(decision: Decision | null): boolean {
  if (decision === null || decision.outcome !== null || isPageOnlyPlan(decision.plan)) return false;
  // A guess gives way to any proposal.
  if (evidenceKindOf(decision.plan) === 'guess' && decision.actions.size === 0) return false;
  return decision.verdict?.effect !== 'deny' || decision.verdict.retryAfterMs !== null;
}

/**
 * Whether the rules have only a symptom or no remedy. In mode `observe`, a plan that would run counts as a remedy.
 * @param isRemedied whether a plan of the rules is running or may run
 */
function isHardIncident(
  { knowledge, planner }: AgentStateForPlanner,
  incident: Incident,
  isRemedied: boolean,
  nowMs: number,
): boolean {
  const [cause] = knowledge.diagnoses.get(incident.id)?.causes ?? [];
  if (cause?.condition?.advisory || cause?.kind === 'human-action') return false;
  if (cause === undefined) return incident.severity < 4 || nowMs - incident.openedAtMs >= anomalyAgeMsMin;
  if (isSymptom(cause)) return true;
  if (isRemedied || incidentPlanningOf(planner, incident.id).pending) return false;
  const decision = lastDecision(knowledge, incident);
  if (decision === null || isPageOnlyPlan(decision.plan)) return true;
  const { outcome, verdict } = decision;
  if (outcome !== null) return outcome.result !== 'succeeded' || nowMs - outcome.atMs >= settlingMs;
  const denials =
    verdict?.checks.filter(({ ok, effect, retryAfterMs }) => !ok && effect === 'deny' && retryAfterMs === null) ?? [];
  return denials.length === 0 || denials.some(({ code }) => code !== 'GUARD_MODE');
}

function isSymptom({ kind, condition, suspected }: RankedCause): boolean {
  if (condition?.fix?.patch) return false;
  const { symptomOn, pages } = causeTraits[kind] ?? {};
  if (suspected || (condition !== undefined && symptomCauses.has(kind))) return true;
  return symptomOn !== undefined && pages !== false;
}
