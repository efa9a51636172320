import { renderForDisplay } from '../model/messages/render.ts';
import { diffTooLong, patchLines } from '../model/patches/patch-lines.ts';
import { patchReviewOf } from '../model/patches/patch-review.ts';
import type { Plan } from '../model/plan.ts';
import { undoneChangeLines } from './changes.ts';

/** The diff, the other readers and the graph rehearsal of a plan, as lines. Empty unless it patches an object, or undoes changes. */
export function patchLinesOf(plan: Plan, charsMax = Number.POSITIVE_INFINITY): string[] {
  const review = patchReviewOf(plan);
  const lines = review === null ? undoneChangeLines(plan.undoes ?? []) : renderForDisplay(patchLines(review));
  return lines.join('\n').length <= charsMax ? lines : [renderForDisplay(diffTooLong(plan.decisionId))];
}

/** The `patchLines` field to spread into a view. */
export function optionalPatchLines(plan: Plan): { readonly patchLines?: readonly string[] } {
  const lines = patchLinesOf(plan);
  return lines.length === 0 ? {} : { patchLines: lines };
}
