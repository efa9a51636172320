import { phrase } from '../../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import { templated } from '../../../model/statement.ts';
import { restsOnTiming } from '../../analyze/diagnose/rank-changes.ts';
import { adviceOf } from '../../knowledge/model-advice.ts';
import { likelyChangesOf } from '../../knowledge/undo-queries.ts';
import { grantsTrials } from '../../policy/grants-trials.ts';
import type { Candidate, Veto } from '../candidate.ts';
import { explainsWhy } from '../moves/workload-facts.ts';
import { incidentPlanningOf, isModelReading } from '../planner-state.ts';
import { openProposalsOf } from '../proposals/state.ts';
import { runsUnattended } from '../ranking/readiness.ts';
import type { Situation } from '../situation.ts';

/**
 * While the model has a turn, or its proposal awaits approval, the rules request no new approval. Nor do they for an
 * incident that the model answers together with another.
 */
export const awaitsModel: Veto = (candidate, situation) => {
  const { agent, incident } = situation;
  if (!mustWait(candidate, situation)) return null;
  const { ledBy } = incidentPlanningOf(agent.planner, incident.id).turns;
  const isReading = isModelReading(agent.planner, incident.id);
  const proposed = openProposalsOf(agent.proposals, agent.knowledge, incident.id).find(
    ({ plan }) => !agent.options.advice?.plans || chooserOf(plan) === 'model-proposal',
  );
  const awaited = ledBy !== null && adviceOf(agent.knowledge, ledBy) !== null ? ledBy : proposed?.id;
  if ((!isReading && awaited === undefined) || runsWithoutModel(candidate, situation, isReading)) return null;
  return awaited === undefined
    ? templated(phrase('the model investigates first'))
    : templated(phrase('{0} may end this fault too'), awaited);
};

/** Under a policy that grants trials, an undo or a restart waits for the reply even if it is proven, since the model may object. */
function runsWithoutModel(candidate: Candidate, { agent }: Situation, isReading: boolean): boolean {
  const action = candidate.draft.choice?.action;
  const mayObject = isReading && (action === 'undo' || action === 'restart') && grantsTrials(agent.guard.policy);
  return !mayObject && runsUnattended(candidate);
}

/**
 * With `llm.plans`, everything waits except a page, a repair that has worked before, and the offer that stands. With only
 * `llm.leads`, a guess waits, and an undo that rests on timing alone. Otherwise nothing does.
 */
function mustWait({ draft, plan, evidence }: Candidate, { agent, incident, diagnosis, last }: Situation): boolean {
  const { plans, leads } = agent.options.advice ?? {};
  if (plans) return !isPageOnlyPlan(draft) && plan !== last?.plan && evidence !== 'precedent';
  if (!leads || !agent.guard.policy.modelMoves) return false;
  if (evidence !== 'change') return evidence === 'guess';
  return (
    !diagnosis.causes.slice(0, 1).some(explainsWhy) &&
    likelyChangesOf(agent.knowledge, incident.id).every(restsOnTiming)
  );
}
