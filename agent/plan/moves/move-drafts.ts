import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { Dropped } from '../options.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { draftMove } from './draft-move.ts';
import { faultOf } from './fault.ts';
import { movesFromFacts, type Suggestion } from './from-facts.ts';
import { draftLearntUndo, repairsThatFit } from './learnt.ts';
import { covers, whyNotAgain, whyNotYet, whyUnsafe, whyUseless } from './vetoes.ts';

/**
 * The plans that need no playbook and no named cause: what operators did about the same symptoms, then what follows
 * from the suspects' facts.
 * @param ofPlaybooks a move that one of these makes is left to it
 */
export function moveDrafts(
  agent: AgentStateForPlanner,
  incident: Incident,
  ofPlaybooks: readonly PlanDraft[],
  dropped: Dropped,
  nowMs: number,
): PlanDraft[] {
  const fault = faultOf(agent, incident, nowMs);
  if (fault === null) return [];
  const seen: PlanDraft[] = [];
  const kept: PlanDraft[] = [];
  const keepUnless = (draft: PlanDraft, why: Statement | null) =>
    why === null ? kept.push(draft) : dropped.add(draft, why);
  const learnt: Suggestion[] = [];
  for (const { move, basis } of repairsThatFit(fault)) {
    if (move.kind !== 'undo') learnt.push({ move, ...basis });
    else for (const draft of draftLearntUndo(fault, move, basis)) keepUnless(draft, whyNotAgain(fault, draft));
  }
  let hasMoveOnCulprit = false;
  for (const suggestion of [...learnt, ...movesFromFacts(fault)]) {
    const { move, isNeighbour, ...basis } = suggestion;
    const why = basis.source === 'guess' ? templated(phrase('a guess: {0}'), basis.why) : basis.why;
    const draft = draftMove(fault, move, { ...basis, why });
    if (draft === null || seen.some((earlier) => covers(earlier, draft))) continue;
    seen.push(draft);
    const veto = whyUnsafe(fault, suggestion) ?? whyNotAgain(fault, draft) ?? whyUseless(fault, suggestion);
    hasMoveOnCulprit ||= veto === null && !isNeighbour;
    if (basis.source !== 'operator' && ofPlaybooks.some((other) => covers(other, draft))) continue;
    // Also while the guard denies that move: a hold on the culprit is no reason to restart its neighbours.
    const turn = isNeighbour && hasMoveOnCulprit ? templated(phrase('the likelier suspect is tried first')) : null;
    keepUnless(draft, veto ?? whyNotYet(fault, suggestion) ?? turn);
  }
  return kept;
}
