import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isReadingPlan, isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { lastDecision } from '../blocks.ts';
import { endingDecisionOf, hasDroppedWork, keepStateOf } from '../cures.ts';
import type { Knowledge } from '../knowledge.ts';

/** Whether to offer a repair for keeping: the model wrote it, counted work confirmed it, and nobody has asked yet. */
export const isWorthKeeping = (knowledge: Knowledge, { id }: Pick<Incident, 'id'>): boolean =>
  keepStateOf(knowledge, id) === 'keepable' && endingDecisionOf(knowledge, id)?.outcome?.verifiedBy === 'work';

/** What is said of a resolved incident after a written repair: the work that it dropped, or the offer to keep it. */
export function afterRepairLines(knowledge: Knowledge, incident: Incident): Statement[] {
  const command = `homeostat keep ${incident.id}`;
  if (isWorthKeeping(knowledge, incident))
    return [templated(phrase('To keep this repair for the next time: {0}'), command)];
  const last = lastDecision(knowledge, incident);
  if (last === null || !isWrittenPlan(last.plan) || isReadingPlan(last.plan) || last.actions.size === 0) return [];
  if (hasDroppedWork(last)) return [templated(phrase('Check what was lost: {0}'), last.outcome!.why)];
  // An incident can end before its repair is judged, and no second message follows.
  return last.outcome === null
    ? [templated(phrase('Once the repair is confirmed, you can keep it: {0}'), command)]
    : [];
}
