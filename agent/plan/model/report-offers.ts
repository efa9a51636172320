import type { CommandResult } from '../../../model/command.ts';
import type { IncidentId } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { secondMs } from '../../../model/time.ts';
import { evaluatePlan } from '../../guard/guard.ts';
import { isAlike } from '../../guard/menu-choices.ts';
import { onlyHasToWait } from '../../guard/waiting.ts';
import { choiceOf } from '../menu/choices.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { incidentPlanningOf, isPending } from '../planner-state.ts';
import { queueProposalAnswer, resultOf, whyClosedToProposals } from '../proposals/admit.ts';
import { proposalRefusal } from '../proposals/refusal.ts';
import { situationOf } from '../situation.ts';
import { proposeCandidates } from '../sources/source-table.ts';
import { applyVetoes, whyRefused } from '../vetoes/veto-table.ts';
import { actionsChosenIn } from './advice.ts';

/** This is enough for the twin's rehearsal and the engine's dry run. */
const offerMsMax = 20 * secondMs;

/** Answers each `plan draft` whose choice the planner has dealt with. Call it after the guard, and before new replies are read. */
export function reportModelsOffers(agent: AgentStateForPlanner, nowMs: number): void {
  const { awaitingOffer } = agent.proposals;
  for (const [id, { caller, sinceMs }] of awaitingOffer) {
    const isOverdue = Math.abs(nowMs - sinceMs) >= offerMsMax;
    const result = whyClosedToProposals(agent, id, nowMs) ?? offerOf(agent, id, isOverdue, nowMs);
    if (result === null) continue;
    awaitingOffer.delete(id);
    queueProposalAnswer(agent, caller, result, true);
  }
}

/** The offer that carries out the model's choice, or why there is none. Null while it may still come. */
function offerOf(
  agent: AgentStateForPlanner,
  id: IncidentId,
  isOverdue: boolean,
  nowMs: number,
): CommandResult<Statement> | null {
  const incident = agent.knowledge.incidents.get(id);
  const situation = incident && situationOf(agent, incident, nowMs);
  if (!situation)
    return proposalRefusal('PROPOSAL_NO_INVENTORY', statement('no-inventory'), statement('try-again-shortly'));
  if (incidentPlanningOf(agent.planner, id).pending !== null && !isOverdue) return null;
  const { last, advice, topology } = situation;
  if (
    isPending(last) &&
    actionsChosenIn(advice).some((choice) => isAlike(choice, choiceOf(last.plan, topology), topology))
  ) {
    const { plan, verdict, approval } = last;
    if (verdict !== null && (verdict.effect === 'auto' || approval !== null || isOverdue))
      return resultOf(agent, plan, verdict, last.id);
  }
  const candidates = proposeCandidates(situation);
  const chosen = candidates.filter(({ isModelsChoice }) => isModelsChoice);
  const refusals = chosen.flatMap((candidate) => whyRefused(candidate, situation) ?? []);
  if (refusals.length === chosen.length) {
    const why = refusals[0] ?? statement('draft-no-moves', { incident: id });
    const mustWait = chosen.some(({ plan }) => {
      const verdict = evaluatePlan(agent, plan, 'apply', nowMs);
      return verdict !== null && onlyHasToWait(agent, plan, verdict);
    });
    return mustWait ? waiting(why) : proposalRefusal('DRAFT_DENIED', why, statement('see-moves', { incident: id }));
  }
  if (!isOverdue) return null;
  const vetoed = applyVetoes(candidates, situation).dropped.find(({ draft }) =>
    chosen.some((one) => one.draft === draft),
  );
  return waiting(vetoed?.why ?? templated(phrase('another plan for this incident comes first')));
}

const waiting = (why: Statement) =>
  proposalRefusal('DRAFT_WAITING', why, templated(phrase('the draft is kept, and proposed when this has passed')));
