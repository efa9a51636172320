import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { lastDecision } from '../blocks.ts';
import type { Knowledge } from '../knowledge.ts';

/** What the "resolved" message adds after a written repair: the offer to keep it. */
export function afterRepairLines(knowledge: Knowledge, incident: Incident): Statement[] {
  const last = lastDecision(knowledge, incident);
  return last && isWrittenPlan(last.plan) && last.outcome?.verifiedBy === 'work'
    ? [templated(phrase('To keep this repair for the next time: {0}'), `homeostat keep ${incident.id}`)]
    : [];
}
