import type { Incident } from '../../../model/incident.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import type { Decision } from '../../knowledge/knowledge.ts';
import type { StepLog } from '../../step-log.ts';
import { currentDecision, incidentPlanningOf } from '../planner-state.ts';
import { whyClosedToProposals } from './admit.ts';
import { isFaultSignal, proposalContext } from './context.ts';
import { requestLlmDraft } from './draft.ts';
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

/**
 * With `llm.draft: auto`, requests an LLM draft if an incident persists and no rule-based plan is left that could act.
 */
export function draftForStalledIncidents(agent: AgentStateForProposals, log: StepLog, nowMs: number): void {
  if (agent.options.advice?.draft !== 'auto') return;
  const { idleSinceMs } = agent.proposals;
  const idle = openIncidents(agent.knowledge).filter((incident) => wantsDraft(agent, incident, nowMs));
  for (const id of idleSinceMs.keys()) if (!idle.some((incident) => incident.id === id)) idleSinceMs.delete(id);
  for (const { id, openedAtMs } of idle) {
    const sinceMs = idleSinceMs.get(id) ?? nowMs;
    const isDue = nowMs - sinceMs >= idleMsMin && nowMs - openedAtMs >= incidentAgeMsMin;
    // Restart the timer, so that an LLM request that cannot be sent now is retried after the same delay.
    idleSinceMs.set(id, isDue ? nowMs : sinceMs);
    if (!isDue) continue;
    const context = proposalContext(agent, id, nowMs);
    if (!isProposalRefusal(context) && context.signals.some(isFaultSignal)) requestLlmDraft(agent, log, context, null);
  }
}

function wantsDraft(agent: AgentStateForProposals, { id, waitsFor, trust }: Incident, nowMs: number): boolean {
  const { knowledge, planner, proposals, executions } = agent;
  if (trust === 'pushed' || waitsFor != null || whyClosedToProposals(agent, id, nowMs) !== null) return false;
  if (mayAct(currentDecision(knowledge, incidentPlanningOf(planner, id)))) return false;
  if (executions.plans().some((plan) => plan.incidentId === id && !isPageOnlyPlan(plan))) return false;
  if (
    proposals.drafting.has(id) ||
    proposals.investigating.has(id) ||
    openProposalsOf(proposals, knowledge, id).length > 0
  )
    return false;
  const last = knowledge.drafts.get(id)?.at(-1);
  if (last === undefined) return true;
  if (last.draft!.number >= draftsMax || last.result !== 'used') return false;
  // Ask the LLM for a second plan only if its first one ran or was denied by the guard, not if approval was refused or
  // expired.
  const first = [...knowledge.decisions.values()].findLast(
    ({ plan }) => plan.incidentId === id && plan.proposal?.source === 'model',
  );
  return first !== undefined && (first.outcome !== null || first.approval === null);
}

/** Whether the rule-based decision is running, awaiting approval, or only temporarily denied. */
export function mayAct(decision: Decision | null): boolean {
  if (decision === null || decision.outcome !== null || isPageOnlyPlan(decision.plan)) return false;
  return decision.verdict?.effect !== 'deny' || decision.verdict.retryAfterMs !== null;
}
