import { patchReviewOf } from '../../../model/patches/patch-review.ts';
import type { Plan } from '../../../model/plan.ts';
import { canonicalJson } from '../../knowledge/hash-chain.ts';
import { type Decision, type Knowledge, knowledgeRetentionMs } from '../../knowledge/knowledge.ts';

/** What a plan changes, from which values to which. A patch is the same on any version of its object. */
export function changeKeyOf(plan: Plan): string {
  const review = patchReviewOf(plan);
  return canonicalJson(
    review
      ? [plan.steps[0]!.action.target, review.object, review.diff]
      : plan.steps.map(({ action, undo }) => [action, undo]),
  );
}

/**
 * The proposals that were approved and ended a fault, newest first. They are read from the retained decisions, so they
 * need no store of their own. The last word on a change counts: a rejection or a failure cancels earlier successes.
 */
export function rememberedRepairs({ decisions }: Pick<Knowledge, 'decisions'>, nowMs: number): Decision[] {
  const latest = new Map<string, Decision>();
  for (const decision of decisions.values()) {
    const { plan, approval, outcome, actions } = decision;
    const isRefused = approval?.state === 'rejected' || approval?.state === 'revoked';
    if (plan.proposal === undefined || !(isRefused || (outcome !== null && actions.size > 0))) continue;
    const key = changeKeyOf(plan);
    latest.delete(key);
    if (!isRefused && patchReviewOf(plan) !== null)
      for (const [old, earlier] of latest) if (corrects(plan, earlier.plan)) latest.delete(old);
    if (!isRefused && hasHelped(decision) && nowMs - plan.atMs <= knowledgeRetentionMs) latest.set(key, decision);
  }
  return [...latest.values()].toReversed();
}

function hasHelped({ plan, outcome, relapsed }: Decision): boolean {
  // A patch is offered only once its old values are back, and they explain a relapse.
  if (relapsed && patchReviewOf(plan) === null) return false;
  return outcome?.result === 'succeeded' && outcome.undone !== 'undone' && plan.proposal!.clears.length > 0;
}

/** Whether a later patch had to change a value that an earlier one set, which was therefore not enough. */
function corrects(later: Plan, earlier: Plan): boolean {
  const [next, first] = [patchReviewOf(later), patchReviewOf(earlier)];
  if (next === null || next.object !== first?.object) return false;
  return next.diff.some(({ field, before }) => first.diff.some((one) => one.field === field && one.after === before));
}
