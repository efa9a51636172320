import { phrase } from '../../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { restsOnTiming } from '../../analyze/diagnose/rank-changes.ts';
import { isModelsProposal } from '../../knowledge/model-decisions.ts';
import { likelyChangesOf } from '../../knowledge/undo-queries.ts';
import type { Veto } from '../candidate.ts';
import { adviceOf } from '../model/advice.ts';
import { explainsWhy } from '../moves/workload-facts.ts';
import { incidentPlanningOf } from '../planner-state.ts';
import { modelTurnSinceMs } from '../proposals/model-lead.ts';
import { openProposalsOf } from '../proposals/state.ts';
import { runsUnattended } from '../ranking/readiness.ts';

const waitMsMax = 3 * minuteMs;

export const awaitsModel: Veto = (candidate, situation, rivals) =>
  (situation.agent.options.advice?.plans ? awaitsReply : awaitsInvestigation)(candidate, situation, rivals);

/**
 * With `llm.plans`, no new approval is requested while the model reads a brief, or for an incident that it answers
 * together with another. A page, a plan that runs unattended, a repair that has worked before and the offer that
 * stands do not wait.
 */
const awaitsReply: Veto = (candidate, { agent, incident, last }) => {
  if (isPageOnlyPlan(candidate.draft) || candidate.plan === last?.plan || candidate.evidence === 'precedent')
    return null;
  const { ledBy } = incidentPlanningOf(agent.planner, incident.id).turns;
  const isReading = incidentPlanningOf(agent.planner, ledBy ?? incident.id).turns.current?.holdsRules === true;
  const [proposed] = openProposalsOf(agent.proposals, agent.knowledge, incident.id).filter(isModelsProposal);
  const awaited = ledBy !== null && adviceOf(agent.knowledge, ledBy) !== null ? ledBy : proposed?.id;
  if ((!isReading && awaited === undefined) || runsUnattended(candidate)) return null;
  return awaited === undefined
    ? templated(phrase('the model investigates first'))
    : templated(phrase('{0} may end this fault too'), awaited);
};

/** With only `llm.leads`, a guess or an undo on timing alone waits for the model, and then for its move. */
const awaitsInvestigation: Veto = (candidate, { agent, incident, diagnosis, nowMs }) => {
  const { evidence } = candidate;
  if (!agent.options.advice?.leads || !agent.guard.policy.modelMoves) return null;
  const isWeakUndo =
    evidence === 'change' &&
    !diagnosis.causes.slice(0, 1).some(explainsWhy) &&
    likelyChangesOf(agent.knowledge, incident.id).every(restsOnTiming);
  // An undo that the guard has proven rests on more than timing.
  if ((evidence !== 'guess' && !isWeakUndo) || runsUnattended(candidate)) return null;
  const [proposed] = openProposalsOf(agent.proposals, agent.knowledge, incident.id);
  if (proposed !== undefined) return templated(phrase('{0} may end this fault too'), proposed.id);
  const sinceMs = modelTurnSinceMs(agent, incident);
  return sinceMs !== null && nowMs - sinceMs < waitMsMax ? templated(phrase('the model investigates first')) : null;
};
