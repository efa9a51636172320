import type { IncidentId } from '../../model/entity.ts';
import { chooserOf, isChosenByModel } from '../../model/plans/chooser.ts';
import type { Decision, Knowledge } from './knowledge.ts';

/** The latest plan that the language model drafted for an incident. */
export function lastModelDecision({ decisions, drafts }: Knowledge, id: IncidentId): Decision | undefined {
  if (!drafts.has(id)) return undefined;
  return [...decisions.values()].findLast(
    ({ plan }) => plan.incidentId === id && (isChosenByModel(plan) || chooserOf(plan) === 'model-proposal'),
  );
}
