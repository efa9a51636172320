import type { Incident, IncidentState } from '../model/incident.ts';
import { isPageOnlyPlan } from '../model/plan.ts';
import { isReadingPlan } from '../model/plans/written-steps.ts';
import { setIncidentState } from './analyze/incidents/incidents.ts';
import { blockingIncidentOf } from './execute/blocking-incident.ts';
import { type Executions, executionPhaseOf } from './execute/executor.ts';
import { isDecisionBlocked } from './knowledge/blocks.ts';
import { isRequestIncident, openIncidents } from './knowledge/incident-queries.ts';
import type { Decision } from './knowledge/knowledge.ts';
import { incidentUndoingFor } from './knowledge/undo-queries.ts';
import { currentDecision, incidentPlanningOf } from './plan/planner-state.ts';
import type { AgentStateForProposals } from './plan/proposals/scope.ts';
import { openProposalsOf } from './plan/proposals/state.ts';
import type { StepLog } from './step-log.ts';

type StateScope = AgentStateForProposals & { readonly executions: Executions };

/**
 * Returns the decision that determines an incident's state: the one whose plan is running, or else the planner's
 * current decision.
 */
function leadingDecision(
  { knowledge, planner, proposals, executions }: StateScope,
  incident: Incident,
): Decision | null {
  const { id } = incident;
  const current = currentDecision(knowledge, incidentPlanningOf(planner, id));
  const candidates = [...(current === null ? [] : [current]), ...openProposalsOf(proposals, knowledge, id)];
  return (
    candidates.find((decision) => executions.has(decision.id)) ??
    (isRequestIncident(incident) ? (candidates[0] ?? null) : current)
  );
}

/** Journals the state of each open incident whenever it changes. */
export function recordIncidentStates(agent: StateScope, log: StepLog, nowMs: number): void {
  for (const incident of openIncidents(agent.knowledge)) {
    const decision = leadingDecision(agent, incident);
    const decisionIds =
      decision === null || incident.decisionIds.at(-1) === decision.id
        ? incident.decisionIds
        : [...incident.decisionIds.filter((id) => id !== decision.id), decision.id];
    const now = {
      state: incidentStateOf(agent, incident, decision),
      decisionIds,
      waitsFor: incidentUndoingFor(agent.knowledge, incident.id, nowMs) ?? blockingIncidentOf(agent, incident),
    };
    const isSame = now.state === incident.state && now.waitsFor === (incident.waitsFor ?? null);
    if (isSame && decisionIds === incident.decisionIds) continue;
    const next = setIncidentState(agent.analysis.incidents, incident.id, now, nowMs);
    log.note(next ?? { ...incident, atMs: nowMs, ...now });
  }
}

function incidentStateOf(agent: StateScope, incident: Incident, decision: Decision | null): IncidentState {
  if (decision === null) {
    const diagnosis = agent.knowledge.diagnoses.get(incident.id);
    return diagnosis?.abstained == null ? 'open' : 'abstained';
  }
  if (decision.outcome !== null) return wasRemediated(decision) || isReadingPlan(decision.plan) ? 'open' : 'escalated';
  const phase = executionPhaseOf(agent.executions, decision.id);
  if (phase !== null) return phase === 'verifying' ? 'verifying' : 'acting';
  if (decision.approval?.state === 'requested') return 'waiting-approval';
  return isDecisionBlocked(decision) ? 'blocked' : 'planned';
}

/** True if the plan succeeded and did more than page an operator. */
function wasRemediated({ outcome, plan }: Decision): boolean {
  return outcome?.result === 'succeeded' && !isPageOnlyPlan(plan);
}
