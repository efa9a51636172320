import { renderForDisplay } from '../model/messages/render.ts';
import { patchLines } from '../model/patches/patch-lines.ts';
import { patchReviewOf } from '../model/patches/patch-review.ts';
import type { Plan } from '../model/plan.ts';
import { undoneChangeLines } from './changes.ts';

/** The diff, the other readers and the graph rehearsal of a plan, as lines. Empty unless it patches an object, or undoes changes. */
export function patchLinesOf(plan: Plan): string[] {
  const review = patchReviewOf(plan);
  return review === null ? undoneChangeLines(plan.undoes ?? []) : renderForDisplay(patchLines(review));
}

/** The `patchLines` field to spread into a view. */
export function optionalPatchLines(plan: Plan): { readonly patchLines?: readonly string[] } {
  const lines = patchLinesOf(plan);
  return lines.length === 0 ? {} : { patchLines: lines };
}
