import { actionEntryOf } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import type { ProposedStep } from '../../../model/plans/proposal.ts';
import type { Decision } from '../../knowledge/knowledge.ts';
import type { CandidateActionOffer } from './candidate-actions.ts';
import type { ProposalContext } from './context.ts';

/* The moves that are suggested to a model that drafts with its tools, and what any model should not repeat. */

const valuesMax = 3;
const triedMax = 4;

export function stepsOfOffer({ variants }: CandidateActionOffer): ProposedStep[] {
  return variants
    .slice(0, valuesMax)
    .map(({ step: { action }, value }) => ({ action: action.name, target: entityKey(action.target), value }));
}

export function mayBeDrafted({ variants: [{ step }], verdict }: CandidateActionOffer): boolean {
  const denials = verdict.checks.filter(({ effect, retryAfterMs }) => effect === 'deny' && retryAfterMs === null);
  const lacksCapacity = denials.length > 0 && denials.every(({ code }) => code === 'GUARD_CAPACITY');
  return actionEntryOf(step.action).risk !== 'severe' && (verdict.effect !== 'deny' || lacksCapacity);
}

export function triedFor({ agent, incident }: ProposalContext) {
  const isSettled = ({ outcome, approval, verdict }: Decision) =>
    outcome !== null || approval?.state === 'rejected' || (approval === null && verdict?.effect === 'deny');
  return [...agent.knowledge.decisions.values()]
    .filter(
      (decision) => decision.plan.incidentId === incident.id && !isPageOnlyPlan(decision.plan) && isSettled(decision),
    )
    .slice(-triedMax)
    .map(({ plan, outcome, approval }) => ({ plan, result: outcome?.result ?? approval?.state ?? 'denied' }));
}
