import type { SuspectChange } from '../../model/changes/recorded-change.ts';
import type { IncidentId } from '../../model/entity.ts';
import type { Decision, Knowledge } from './knowledge.ts';

/** The changes that an incident is blamed on, the likeliest first. */
export const likelyChangesOf = ({ contexts }: Pick<Knowledge, 'contexts'>, id: IncidentId): SuspectChange[] =>
  contexts.get(id)?.suspects?.filter(({ isLikely }) => isLikely) ?? [];

/** The decisions that undo the change on which an incident is blamed, whichever incident they are for. */
export function undoDecisionsFor(knowledge: Knowledge, id: IncidentId): Decision[] {
  const [best] = likelyChangesOf(knowledge, id);
  if (best === undefined) return [];
  return [...knowledge.decisions.values().filter(({ plan }) => plan.undoes?.some((change) => change.id === best.id))];
}

/** A new plan asks for its approval within this time, once the engine has checked it. */
const asksWithinMs = 20_000;

/** The other incident whose plan undoes the same change, and so stands for this one too. The first such plan counts. */
export function incidentUndoingFor(knowledge: Knowledge, id: IncidentId, nowMs: number): IncidentId | null {
  const first = undoDecisionsFor(knowledge, id).find(({ plan, approval, verdict, outcome }) => {
    if (outcome !== null) return false;
    if (approval !== null) return approval.state === 'requested' || approval.state === 'approved';
    return verdict === null && Math.abs(nowMs - plan.atMs) < asksWithinMs;
  });
  return first === undefined || first.plan.incidentId === id ? null : first.plan.incidentId;
}
