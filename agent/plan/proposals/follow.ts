import { stated } from '../../../model/statement.ts';
import type { Verdict } from '../../../model/verdict.ts';
import { withdrawApproval } from '../../guard/approvals.ts';
import { followApproval, isNews, judge } from '../../guard/guard.ts';
import type { Decision } from '../../knowledge/knowledge.ts';
import type { StepLog } from '../../step-log.ts';
import { closedToProposals } from './admit.ts';
import type { ProposalScope } from './scope.ts';
import { isOpenProposal } from './state.ts';

/**
 * Follows the open proposals, and starts those that are approved and pass the guard. They stand beside the rules' decision, and
 * until they start they hold no target, budget or breaker.
 */
export function followProposals(
  agent: ProposalScope,
  log: StepLog,
  nowMs: number,
  start: (decision: Decision, verdict: Verdict) => void,
): void {
  const { open } = agent.proposals;
  if (agent.options.shadows) return;
  for (const id of open) {
    const decision = agent.knowledge.decisions.get(id);
    if (decision === undefined || !isOpenProposal(decision)) open.delete(id);
    else if (!agent.executions.has(id) && decision.actions.size === 0) {
      const verdict = verdictOnApproved(agent, log, decision, nowMs);
      if (verdict?.effect === 'auto') start(decision, verdict);
    }
  }
}

/** Null unless it is approved and still stands. */
function verdictOnApproved(agent: ProposalScope, log: StepLog, decision: Decision, nowMs: number): Verdict | null {
  const closed = closedToProposals(agent, decision.plan.incidentId, nowMs);
  if (closed === null) followApproval(agent, log, decision, nowMs);
  else log.note(withdrawApproval(decision.approval!, nowMs, closed.message));
  const approval = decision.approval!;
  const verdict = approval.state === 'approved' ? judge(agent, decision.plan, 'apply', nowMs) : null;
  if (verdict === null) return null;
  if (isNews(decision, verdict)) log.note(verdict);
  const hasLapsed = nowMs - approval.atMs >= approval.need.expiresMs;
  // A guard that asks again has a new policy, which this approval does not satisfy.
  if (verdict.effect === 'ask' || (verdict.effect === 'deny' && hasLapsed))
    log.note(withdrawApproval(approval, nowMs, stated('approval-unused', { why: verdict.why })));
  return verdict;
}
