import type { IncidentId } from '../../../model/entity.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import type { Statement } from '../../../model/statement.ts';
import { supersedeApproval } from '../../guard/approvals.ts';
import type { StepLog } from '../../step-log.ts';
import { currentDecision, incidentPlanningOf } from '../planner-state.ts';
import type { AgentStateForProposals } from './scope.ts';
import { openProposalsOf } from './state.ts';

/* While the model plans, an incident has one offer at a time. What a person has approved, proposed or asked for again is never replaced. */

/** Ends the requests for the steps that the model has proposed earlier. */
export function replaceModelsProposals(
  { proposals, knowledge }: AgentStateForProposals,
  log: StepLog,
  id: IncidentId,
  why: Statement,
  nowMs: number,
): void {
  for (const { plan, approval } of openProposalsOf(proposals, knowledge, id))
    if (chooserOf(plan) === 'model-proposal' && !plan.offeredAgain && approval?.state === 'requested')
      log.note(supersedeApproval(approval, nowMs, why));
}

/** Ends the planner's own request too. */
export function replaceOffers(
  agent: AgentStateForProposals,
  log: StepLog,
  id: IncidentId,
  why: Statement,
  nowMs: number,
): void {
  replaceModelsProposals(agent, log, id, why, nowMs);
  const planning = incidentPlanningOf(agent.planner, id);
  const { approval, plan } = currentDecision(agent.knowledge, planning) ?? {};
  if (approval?.state !== 'requested' || plan?.offeredAgain) return;
  planning.current = null;
  log.note(supersedeApproval(approval, nowMs, why));
}
