import type { IncidentId } from '../../model/entity.ts';
import type { Decision, Knowledge } from './knowledge.ts';

/** The latest plan that the language model drafted for an incident. */
export function lastModelDecision({ decisions, drafts }: Knowledge, id: IncidentId): Decision | undefined {
  if (!drafts.has(id)) return undefined;
  return [...decisions.values()].findLast(
    (decision) =>
      decision.plan.incidentId === id &&
      (isModelsProposal(decision) || (decision.plan.origin === 'model' && decision.plan.proposal === undefined)),
  );
}

export const isModelsProposal = ({ plan }: Decision): boolean => plan.proposal?.source === 'model';
