import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { PlanStep } from '../../../model/plan.ts';
import type { MenuChoice } from '../../../model/plans/brief.ts';
import { templated } from '../../../model/statement.ts';
import { candidateOf } from '../candidate.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { ProposalContext } from '../proposals/context.ts';
import { type ProposalRefusal, proposalRefusal } from '../proposals/refusal.ts';
import { lastingDenialOf } from '../ranking/readiness.ts';
import { situationOf } from '../situation.ts';
import { offersForChoice } from '../sources/model-choices.ts';
import { offersOfRules } from '../sources/source-table.ts';
import { whyRefused } from '../vetoes/veto-table.ts';

/**
 * An entry is drafted as if the model had chosen it alone, and is refused for the same reasons.
 * @param followsWrittenStep then a restart makes that step take effect, even where it would be futile by itself
 */
export function stepsOfChoice(
  agent: AgentStateForPlanner,
  choice: MenuChoice,
  { incident, nowMs }: ProposalContext,
  followsWrittenStep: boolean,
): readonly PlanStep[] | ProposalRefusal {
  const situation = situationOf(agent, incident, nowMs);
  // The last offer is the general move, whose steps need nothing from a playbook.
  const offer = situation && offersForChoice(situation, choice, offersOfRules(situation)).at(-1);
  if (!offer) return proposalRefusal('PROPOSAL_NOT_APPLICABLE', templated(phrase('that entry no longer applies')));
  const isExempt = followsWrittenStep && (choice.action === 'restart' || choice.action === 'start');
  const candidate = candidateOf(offer, { ...situation, last: null });
  const why = isExempt ? null : whyRefused(candidate, situation);
  // The guard judges the whole plan later, and tells a denial from a wait.
  if (why !== null && canonicalJson(why) !== canonicalJson(lastingDenialOf(candidate)))
    return proposalRefusal('DRAFT_DENIED', why);
  const { steps, checks } = offer.draft;
  return checks.length === 0 ? steps : steps.map((step) => ({ ...step, checks }));
}
