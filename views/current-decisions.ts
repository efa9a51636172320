import { offeredRepairOf } from '../agent/knowledge/briefing/offers.ts';
import { continuingIncidentOf, withMergedIds } from '../agent/knowledge/incident-queries.ts';
import type { Decision, Knowledge } from '../agent/knowledge/knowledge.ts';
import { recall } from '../agent/knowledge/recall.ts';
import { decisionsShownUnder, isStorm } from '../agent/knowledge/storms.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { type DecisionState, decisionState } from './decision.ts';
import { isProposal } from './proposal.ts';

const openStates: readonly DecisionState[] = ['acting', 'verifying', 'waiting-approval', 'planned'];

/**
 * The decisions to show for an incident: all open ones, with running plans first. If none is open, returns only the
 * latest one, preferring a playbook's plan or a plan that ran over an unused proposal.
 */
export function currentDecisions(knowledge: Knowledge, incidentId: IncidentId): Decision[] {
  const all = decisionsShownUnder(knowledge, incidentId);
  const storm = knowledge.incidents.get(incidentId);
  // Without a request, one fault's plan shows what the agent does.
  const ofFault = all.length === 0 && isStorm(storm) ? offeredRepairOf(knowledge, storm) : null;
  if (ofFault !== null) return [ofFault];
  const ofRules = all.findLast(({ plan }) => !isProposal(plan));
  const candidates = [...(ofRules ? [ofRules] : []), ...all.filter(({ plan }) => isProposal(plan))];
  const open = openStates.flatMap((state) => candidates.filter((one) => decisionState(one) === state));
  if (open.length > 0) return open;
  const last = all.findLast((one) => one === ofRules || one.actions.size > 0) ?? all.at(-1);
  return last === undefined ? [] : [last];
}

/** The decisions that an incident's id stands for in a command. The id of a merged incident goes on working. */
export function decisionsOfIncidentId(recent: Knowledge, id: IncidentId): Decision[] {
  const knowledge = recall(recent, id);
  const continued = currentDecisions(knowledge, continuingIncidentOf(knowledge, id)?.id ?? id);
  return continued.length > 0 ? continued : currentDecisions(knowledge, id);
}

/** The decision that `why` explains for an id of a decision or an incident; undefined if the incident has none. */
export function explainedDecisionId(knowledge: Knowledge, id: string): DecisionId | undefined {
  return id.startsWith('INC-') ? decisionsOfIncidentId(knowledge, id as IncidentId)[0]?.id : (id as DecisionId);
}

export function waitingDecisions(knowledge: Knowledge, incidentId: IncidentId): Decision[] {
  return decisionsOfIncidentId(knowledge, incidentId).filter((one) => decisionState(one) === 'waiting-approval');
}

/**
 * Whether an incident has never asked for any other plan, so that an approver who names only the incident cannot have
 * seen another. A proposal never qualifies, because anyone may add one while the approver types.
 */
export function isOnlyOffer(knowledge: Knowledge, { plan }: Decision): boolean {
  const ids = withMergedIds(knowledge, plan.incidentId);
  const isOtherOffer = ({ approval }: Decision) =>
    approval !== null && ids.includes(approval.incidentId) && approval.planHash !== plan.planHash;
  return !isProposal(plan) && !knowledge.decisions.values().some(isOtherOffer);
}
