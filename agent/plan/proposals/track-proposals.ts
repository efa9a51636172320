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
      const closed = whyClosedToProposals(agent, decision.plan.incidentId, nowMs);
      if (closed === null) refreshApproval(agent, log, decision, nowMs);
      else log.note(withdrawApproval(decision.approval, nowMs, closed.message));
      if (decision.approval.state === 'approved') yield decision;
    }
  }
}
