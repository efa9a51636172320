import type { Incident } from '../../../model/incident.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { showsFault } from '../../analyze/signals/meaning.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { lastModelDecision } from '../../knowledge/model-decisions.ts';
import type { StepLog } from '../../step-log.ts';
import { currentDecision, incidentPlanningOf } from '../planner-state.ts';
import { evidenceKindOf } from '../sources/evidence.ts';
import { whyClosedToProposals } from './admit.ts';
import { investigationContext } from './context.ts';
import { requestLlmDraft } from './draft.ts';
import { draftInTheWayOf } from './draft-schedule.ts';
import { isHardIncident, sharedInvestigationRecord } from './hard-incidents.ts';
import { modelTurnSinceMs } from './model-lead.ts';
import { isProposalRefusal } from './refusal.ts';
import type { AgentStateForProposals } from './scope.ts';
import { openProposalsOf } from './state.ts';

/** Minimum incident age for an automatic LLM draft. Most incidents resolve sooner. */
const incidentAgeMsMin = 2 * 60_000;
/**
 * The LLM drafts a plan only after no playbook plan has been available for this long. Must exceed the planner's pause
 * between plans.
 */
const idleMsMin = 60_000;
const draftsMax = 2;

/** With `llm.investigate: always`: time for the rules to plan, and for the symptoms of one fault to be joined. */
const atOnceMs = 3_000;

/**
 * Starts the drafts that nobody asked for, the worst incident first. With `llm.draft: auto` that is when an incident
 * persists and no plan is left; with `llm.investigate: always`, as soon as the rules have only a symptom or no remedy.
 */
export function draftForStalledIncidents(agent: AgentStateForProposals, log: StepLog, nowMs: number): void {
  const isAlways = agent.options.advice?.investigate === 'always';
  if (agent.options.advice?.plans || (agent.options.advice?.draft !== 'auto' && !isAlways)) return;
  const { idleSinceMs } = agent.proposals;
  const idle = openIncidents(agent.knowledge)
    .filter((incident) => wantsDraft(agent, incident, nowMs))
    .toSorted((a, b) => a.severity - b.severity || a.openedAtMs - b.openedAtMs);
  for (const id of idleSinceMs.keys()) if (!idle.some((incident) => incident.id === id)) idleSinceMs.delete(id);
  for (const incident of idle) {
    const { id, openedAtMs } = incident;
    const sinceMs = idleSinceMs.get(id) ?? nowMs;
    idleSinceMs.set(id, sinceMs);
    const last = agent.knowledge.drafts.get(id)?.at(-1);
    const isUrgent =
      last === undefined ? isAlways : last.draft?.retryAtMs !== undefined || modelTurnSinceMs(agent, incident) !== null;
    const isDue = isUrgent
      ? nowMs - sinceMs >= atOnceMs
      : nowMs - sinceMs >= idleMsMin && nowMs - openedAtMs >= incidentAgeMsMin;
    if (!isDue) continue;
    const shared = isAlways && last === undefined ? sharedInvestigationRecord(agent, incident, nowMs) : null;
    if (shared !== null) log.note(shared);
    if (shared !== null || draftInTheWayOf(agent, incident) !== null) continue;
    // Restart the timer, so that an LLM request that cannot be sent now is retried after the same delay.
    idleSinceMs.set(id, nowMs);
    const context = investigationContext(agent, id, nowMs);
    if (!isProposalRefusal(context) && context.signals.some((signal) => showsFault(signal, 'any')))
      requestLlmDraft(agent, log, context, null);
  }
}

function wantsDraft(agent: AgentStateForProposals, incident: Incident, nowMs: number): boolean {
  const { id, waitsFor, trust } = incident;
  const { knowledge, planner, proposals, executions, options } = agent;
  if (trust === 'pushed' || waitsFor != null || whyClosedToProposals(agent, id, nowMs) !== null) return false;
  if (proposals.drafting.has(id) || openProposalsOf(proposals, knowledge, id).length > 0) return false;
  const records = knowledge.drafts.get(id) ?? [];
  const last = records.at(-1);
  const isRemedied =
    mayAct(currentDecision(knowledge, incidentPlanningOf(planner, id))) ||
    executions.plans().some((plan) => plan.incidentId === id && !isPageOnlyPlan(plan));
  const explains = options.advice?.investigate === 'always' && last?.result !== 'used';
  if (explains ? !isHardIncident(agent, incident, isRemedied, nowMs) : isRemedied) return false;
  if (last === undefined || modelTurnSinceMs(agent, incident) !== null) return true;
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
