import type { Incident, IncidentState } from '../model/incident.ts';
import { isPage } from '../model/plan.ts';
import { setIncidentState } from './analyze/incidents/incidents.ts';
import { type Executions, phaseOf } from './execute/executor.ts';
import { waitsFor } from './execute/waits-for.ts';
import { type Decision, openIncidents } from './knowledge/knowledge.ts';
import { currentDecision, deliberationOf } from './plan/deliberation.ts';
import type { ProposalScope } from './plan/proposals/scope.ts';
import { proposalsOf } from './plan/proposals/state.ts';
import type { StepLog } from './step-log.ts';

type StateScope = ProposalScope & { readonly executions: Executions };

/** The rules' decision; a proposal only while it runs and theirs does not. One that waits changes nothing about an incident. */
function leadingDecision({ knowledge, planner, proposals, executions }: StateScope, { id }: Incident): Decision | null {
  const current = currentDecision(knowledge, deliberationOf(planner, id));
  const candidates = [...(current === null ? [] : [current]), ...proposalsOf(proposals, knowledge, id)];
  return candidates.find((decision) => executions.has(decision.id)) ?? current;
}

/** Records where each open incident stands, whenever that changed. */
export function tellIncidentStates(agent: StateScope, log: StepLog, nowMs: number): void {
  for (const incident of openIncidents(agent.knowledge)) {
    const decision = leadingDecision(agent, incident);
    const decisionIds =
      decision === null || incident.decisionIds.at(-1) === decision.id
        ? incident.decisionIds
        : [...incident.decisionIds.filter((id) => id !== decision.id), decision.id];
    const now = { state: stateOf(agent, incident, decision), decisionIds, waitsFor: waitsFor(agent, incident) };
    const isSame = now.state === incident.state && now.waitsFor === (incident.waitsFor ?? null);
    if (isSame && decisionIds === incident.decisionIds) continue;
    const next = setIncidentState(agent.analysis.incidents, incident.id, now, nowMs);
    log.note(next ?? { ...incident, atMs: nowMs, ...now });
  }
}

function stateOf(agent: StateScope, incident: Incident, decision: Decision | null): IncidentState {
  if (decision === null) {
    const diagnosis = agent.knowledge.diagnoses.get(incident.id);
    return diagnosis?.abstained == null ? 'open' : 'abstained';
  }
  if (decision.outcome !== null) return endedWell(decision) ? 'open' : 'escalated';
  const phase = phaseOf(agent.executions, decision.id);
  if (phase !== null) return phase === 'verifying' ? 'verifying' : 'acting';
  return decision.approval?.state === 'requested' ? 'waiting-approval' : 'planned';
}

/** A call that was taken ends well and leaves the incident with people. */
function endedWell({ outcome, plan }: Decision): boolean {
  return outcome?.result === 'succeeded' && !isPage(plan);
}
