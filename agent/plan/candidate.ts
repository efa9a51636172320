import { lazily } from '../../model/collections/memoize.ts';
import type { Plan } from '../../model/plan.ts';
import type { Statement } from '../../model/statement.ts';
import type { GuardCheck } from '../../model/verdict.ts';
import { failedChecksOfPlan } from '../guard/guard.ts';
import { choiceOf } from './menu/choices.ts';
import { type MoveEffect, moveEffectOf } from './plan-effects.ts';
import { isPending } from './planner-state.ts';
import { finalizePlan, type PlanDraft } from './playbooks/bind-playbook.ts';
import { failedChecksOfModelsMove } from './rehearsal/model-moves.ts';
import type { Situation } from './situation.ts';
import { type EvidenceKind, evidenceKindOf } from './sources/evidence.ts';

/** What a source proposes. */
export interface Offer {
  readonly draft: PlanDraft;
  /** It is not aimed at the culprit, so it waits until the moves that are have been tried. */
  readonly isNeighbour?: true | undefined;
  /** It is on offer because the language model chose it, whatever else speaks for it. */
  readonly isModelsChoice?: true;
}

/** An offer as vetoes and the ranking see it: by its evidence and its effect, and not by its source. */
export interface Candidate extends Offer {
  /** The draft as the next decision would hold it, or the current decision's plan if that is the same. */
  readonly plan: Plan;
  readonly evidence: EvidenceKind;
  /** Null if it does something else, such as a start, a rollback, a drain or a page. */
  readonly effect: MoveEffect | null;
  /** The guard's checks that it fails. Reading this asks the guard, once. */
  readonly obstacles: readonly GuardCheck[];
}

/**
 * Returns why a candidate is dropped, as operators see it, or null to keep it. `true` drops it with no entry among the
 * options, which suits one that only waits its turn.
 * @param rivals all that the earlier vetoes have left, the candidate included
 */
export type Veto = (
  candidate: Candidate,
  situation: Situation,
  rivals: readonly Candidate[],
) => Statement | true | null;

export function candidateOf(offer: Offer, { agent, topology, last, nowMs }: Situation): Candidate {
  const draft = agent.options.advice?.plans ? { ...offer.draft, choice: choiceOf(offer.draft, topology) } : offer.draft;
  // All candidates share the next decision id; only the chosen one keeps it.
  const next = finalizePlan(draft, `D-${agent.knowledge.lastDecisionNumber + 1}`, (last?.plan.revision ?? 0) + 1);
  const plan = isPending(last) && last.plan.planHash === next.planHash ? last.plan : next;
  const obstacles = lazily(() =>
    (evidenceKindOf(plan) === 'model' ? failedChecksOfModelsMove : failedChecksOfPlan)(agent, plan, nowMs),
  );
  return {
    ...offer,
    draft,
    plan,
    evidence: offer.isModelsChoice ? 'model' : evidenceKindOf(draft),
    effect: moveEffectOf(draft, topology),
    get obstacles() {
      return obstacles();
    },
  };
}
