import type { IncidentId } from '../../model/entity.ts';
import { diffLines, diffTooLong, patchLines } from '../../model/patches/patch-lines.ts';
import { patchReviewOf } from '../../model/patches/patch-review.ts';
import { type Statement, statement, verbatimStatement } from '../../model/statement.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';

/** Pagers cut long texts. */
const diffCharsMax = 600;

/** The lines of a page about the oldest patch that awaits approval for an incident. */
export function describeWaitingPatch({ decisions }: Knowledge, incidentId: IncidentId): Statement[] {
  for (const { id, plan, approval } of decisions.values()) {
    const review = plan.incidentId === incidentId && approval?.state === 'requested' ? patchReviewOf(plan) : null;
    if (review === null) continue;
    if ([...diffLines(review.diff), ...review.readers].join('').length > diffCharsMax) return [diffTooLong(id)];
    const [heading, ...lines] = patchLines(review).map((line) =>
      typeof line === 'string' ? verbatimStatement(line) : line,
    );
    return [
      statement('about', { what: id, why: heading! }),
      ...lines,
      statement('command', { command: `homeostat approve ${id} --plan ${plan.planHash.slice(0, 12)}` }),
    ];
  }
  return [];
}
