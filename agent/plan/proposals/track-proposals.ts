import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { incidentQuietPeriodMs } from '../../analyze/incidents/by-trust.ts';
import { withdrawApproval } from '../../guard/approvals.ts';
import { refreshApproval } from '../../guard/asking.ts';
import type { Decision } from '../../knowledge/knowledge.ts';
import type { StepLog } from '../../step-log.ts';
import { whyClosedToProposals } from './admit.ts';
import type { AgentStateForProposals } from './scope.ts';
import { isOpenProposal } from './state.ts';

/**
 * Yields the open proposals that are approved, for the guard. Until it starts, a proposal neither blocks the planner's
 * own plan nor counts toward the change budget.
 */
export function* trackOpenProposals(agent: AgentStateForProposals, log: StepLog, nowMs: number): Generator<Decision> {
  const { open } = agent.proposals;
  if (agent.options.shadows) return;
  for (const id of open) {
    const decision = agent.knowledge.decisions.get(id);
    if (!decision?.approval || !isOpenProposal(decision)) open.delete(id);
    else if (!agent.executions.has(id) && decision.actions.size === 0) {
      const closed =
        whyClosedToProposals(agent, decision.plan.incidentId, nowMs)?.message ?? whyNeedless(agent, decision, nowMs);
      if (closed === null) refreshApproval(agent, log, decision, nowMs);
      else log.note(withdrawApproval(decision.approval, nowMs, closed));
      if (decision.approval.state === 'approved') yield decision;
    }
  }
}

/** Another fault may keep the incident open after the proposal's own has ended. */
function whyNeedless(
  { knowledge, proposals: { quietSinceMs } }: AgentStateForProposals,
  decision: Decision,
  nowMs: number,
): Statement | null {
  const { proposal, incidentId } = decision.plan;
  const incident = knowledge.incidents.get(incidentId);
  if (!incident || !proposal?.clears.length || decision.approval?.state !== 'requested') return null;
  const faulty = new Set(proposal.clears.map(({ entity }) => entityKey(entity)));
  const raised = incident.signalIds.flatMap((id) => knowledge.signals.get(id) ?? []);
  // Without any signal, the incident's own recovery decides, which does not take silence for an end.
  if (raised.length === 0 || raised.some(({ entity }) => faulty.has(entityKey(entity)))) {
    quietSinceMs.delete(decision);
    return null;
  }
  const sinceMs = quietSinceMs.get(decision) ?? nowMs;
  quietSinceMs.set(decision, sinceMs);
  return nowMs - sinceMs < incidentQuietPeriodMs(incident)
    ? null
    : templated(phrase('the signals that it was to clear have cleared without it'));
}
