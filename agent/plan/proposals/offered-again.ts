import type { DecisionId, IncidentId } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import type { Approval, Operator } from '../../../model/plans/approval.ts';
import { statement, templated } from '../../../model/statement.ts';
import { describeFootprintChange } from '../../guard/footprint.ts';
import { decisionsFor } from '../../knowledge/cures.ts';
import { isRequestIncident } from '../../knowledge/incident-queries.ts';
import type { Decision, Knowledge } from '../../knowledge/knowledge-types.ts';
import { type ProposalRefusal, proposalRefusal } from './refusal.ts';
import { writtenTextOf } from './same-actions.ts';

/* The rules by which an operator may ask for a rejected or expired repair again. The screens read the same rules. */

/** Whether a repair did not run because a person said no, or nobody answered. Nobody can answer if it lacks an approver. */
function isClosedRequest({ plan, approval, actions, outcome }: Decision): boolean {
  const isRepair = (plan.kind === 'remediation' || plan.kind === 'proposal') && !isPageOnlyPlan(plan);
  const isClosed = approval?.state === 'rejected' || approval?.state === 'revoked' || approval?.state === 'expired';
  return isRepair && isClosed && !approval.lacksApprover && actions.size === 0 && outcome === null;
}

const numberOf = ({ id }: Decision): number => Number(id.slice('D-'.length));

/** The named decision, or the latest rejected or expired one of the named incident. */
export function closedRequestOf(knowledge: Knowledge, id: DecisionId | IncidentId): Decision | ProposalRefusal {
  const found =
    knowledge.decisions.get(id as DecisionId) ?? decisionsFor(knowledge, id as IncidentId).findLast(isClosedRequest);
  return found ?? nothingToOffer(id);
}

const nothingToOffer = (id: string) =>
  proposalRefusal(
    'OFFER_NOT_CLOSED',
    templated(phrase('{0} has no rejected or expired repair that could be offered again'), id),
    statement('command', { command: `homeostat why ${id}` }),
  );

/** Why a decision's plan cannot be offered again, whatever the guard would say; null if it can. */
export function whyNotOfferedAgain(
  knowledge: Knowledge,
  inventory: Inventory | null,
  decision: Decision,
): ProposalRefusal | null {
  const { id, plan } = decision;
  if (!isClosedRequest(decision)) return nothingToOffer(id);
  const incident = plan.incidentId;
  const found = knowledge.incidents.get(incident);
  // The incident of an order ends with its request.
  if (found?.resolvedAtMs !== null || isRequestIncident(found))
    return proposalRefusal('INCIDENT_NOT_OPEN', statement('not-open', { incident }), statement('see-incidents'));
  const all = decisionsFor(knowledge, incident);
  const explain = (other: Decision) => statement('command', { command: `homeostat why ${other.id}` });
  // Only the latest answer to a repair counts, or an earlier request would be a way round a later rejection.
  const later = all.findLast(
    (other) =>
      numberOf(other) > numberOf(decision) && wasOffered(other) && writtenTextOf(other.plan) === writtenTextOf(plan),
  );
  if (later !== undefined) {
    const message = templated(phrase('the repair of {0} has been offered again as {1}'), id, later.id);
    return proposalRefusal('OFFER_REPLACED', message, explain(later));
  }
  const running = all.find(isUnderWay);
  if (running !== undefined) {
    const message = templated(phrase('{0} is under way for {1}; wait for its result'), running.id, incident);
    return proposalRefusal('OFFER_IN_FLIGHT', message, explain(running));
  }
  const change = inventory && describeFootprintChange(plan.footprint, inventory);
  return change && proposalRefusal('OFFER_OUTDATED', change, statement('see-moves', { incident }));
}

const wasOffered = ({ approval, actions }: Decision): boolean =>
  actions.size > 0 ||
  (approval !== null && !approval.lacksApprover && approval.state !== 'superseded' && approval.state !== 'withdrawn');

const isUnderWay = ({ plan, approval, actions, outcome }: Decision): boolean =>
  outcome === null && !isPageOnlyPlan(plan) && (actions.size > 0 || approval?.state === 'approved');

/**
 * Who may not approve a plan that is offered again. To take back one's own answer, or to give a late one, is no proposal,
 * so the earlier requester stays. To overrule someone else is one, so it needs a second person.
 */
export function requesterOfRepeat(
  earlier: Approval,
  by: Operator,
): Pick<Approval, 'requestedBy' | 'excludesRequester'> {
  const { requestedBy = null, excludesRequester, answers, why } = earlier;
  if (excludesRequester) return { requestedBy, excludesRequester };
  const refuserId =
    why?.code === 'revoked-by' ? why.values.person : answers.find(({ answer }) => answer === 'deny')?.person.id;
  return { requestedBy: refuserId === undefined || refuserId === by.id ? requestedBy : by };
}
