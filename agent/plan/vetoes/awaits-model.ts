import { phrase } from '../../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { templated } from '../../../model/statement.ts';
import { standingAdviceOf } from '../../knowledge/model-advice.ts';
import { grantsTrials } from '../../policy/grants-trials.ts';
import type { Candidate, Veto } from '../candidate.ts';
import { incidentPlanningOf, isModelReading } from '../planner-state.ts';
import { openModelProposalOf } from '../proposals/state.ts';
import { runsUnattended, willRunUnattended } from '../ranking/readiness.ts';
import type { Situation } from '../situation.ts';

/**
 * While the model has a turn, or its proposal awaits approval, the rules request no new approval. Nor do they for an
 * incident that the model answers together with another.
 */
export const awaitsModel: Veto = (candidate, situation) => {
  const { agent, incident, nowMs } = situation;
  if (!mustWait(candidate, situation)) return null;
  const { ledBy } = incidentPlanningOf(agent.planner, incident.id).turns;
  const isReading = isModelReading(agent.planner, incident.id);
  const proposed = openModelProposalOf(agent, incident.id);
  const awaited = ledBy !== null && standingAdviceOf(agent.knowledge, ledBy, nowMs) !== null ? ledBy : proposed?.id;
  if ((!isReading && awaited === undefined) || runsWithoutModel(candidate, situation, isReading)) return null;
  return awaited === undefined
    ? templated(phrase('the model investigates first'))
    : templated(phrase('{0} may end this fault too'), awaited);
};

/** Under a policy that grants trials, an undo or a restart waits for the reply even if it is proven, since the model may object. */
function runsWithoutModel(candidate: Candidate, { agent }: Situation, isReading: boolean): boolean {
  // A prevention that is not due yet leaves the model its time, and tells on-call that the failure is taken care of.
  if (candidate.draft.waits !== undefined) return willRunUnattended(candidate);
  const action = candidate.draft.choice?.action;
  const mayObject = isReading && (action === 'undo' || action === 'restart') && grantsTrials(agent.guard.policy);
  return !mayObject && runsUnattended(candidate);
}

/** With `llm.plans`, everything waits except a page, a repair that has worked before, and the offer that stands. */
function mustWait({ draft, plan, evidence }: Candidate, { agent, last }: Situation): boolean {
  if (!agent.options.advice?.plans) return false;
  return !isPageOnlyPlan(draft) && plan !== last?.plan && evidence !== 'precedent';
}
