import type { EntityRef, IncidentId } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import type { ModelAdvice } from '../../model/plans/brief.ts';
import { isChosenByModel } from '../../model/plans/chooser.ts';
import type { ManualRepair } from '../../model/plans/moves.ts';
import { hourMs, minuteMs } from '../../model/time.ts';
import { withMergedIds } from './incident-queries.ts';
import type { Knowledge } from './knowledge-types.ts';

export interface DatedAdvice extends ModelAdvice {
  readonly atMs: number;
  readonly culprit: EntityRef | undefined;
}

/** How long a reply is followed before the model is asked again. Each reply that repeats the action lasts twice as long. */
const lastsMs = { wait: minuteMs, other: hourMs };
/** A harmless anomaly is looked at again more rarely, and each such reply lasts four times as long as the last. */
const harmlessLastsMs = 2 * minuteMs;
/** The time for that next request, during which the old reply still stands. */
const renewalMs = minuteMs;

/** The model's valid replies to the briefs of an incident, the oldest first. */
export function repliesOf({ drafts }: Knowledge, id: IncidentId): DatedAdvice[] {
  return (drafts.get(id) ?? []).flatMap(({ draft, atMs }) =>
    draft?.advice ? { ...draft.advice, atMs, culprit: draft.culprit } : [],
  );
}

/** The same with the replies about the incidents that were merged into it, so that a merge loses no warning. */
export const mergedRepliesOf = (knowledge: Knowledge, id: IncidentId): DatedAdvice[] =>
  withMergedIds(knowledge, id)
    .flatMap((one) => repliesOf(knowledge, one))
    .toSorted((a, b) => a.atMs - b.atMs);

/** The model's last valid reply, however old. To decide what is done, use `standingAdviceOf`. */
export const adviceOf = (knowledge: Knowledge, id: IncidentId): DatedAdvice | null =>
  repliesOf(knowledge, id).at(-1) ?? null;

/** Whether the model has found that work is harmed, and no repair has succeeded since. A merge does not lose that finding. */
export function isHarmByModel(knowledge: Knowledge, id: IncidentId): boolean {
  const merged = knowledge.incidents.get(id)?.mergedIds ?? [];
  const advice =
    adviceOf(knowledge, id) ?? merged.map((other) => adviceOf(knowledge, other)).find((one) => one?.isHarmed);
  if (advice?.isHarmed !== true) return false;
  return !(knowledge.incidents.get(id)?.decisionIds ?? []).some((decisionId) => {
    const outcome = knowledge.decisions.get(decisionId)?.outcome;
    return outcome?.result === 'succeeded' && outcome.verifiedBy === 'work' && outcome.atMs >= advice.atMs;
  });
}

/** When the last reply is due for renewal. Null if there is none, or if the model has failed to answer a brief since. */
export function adviceDueAtMs(knowledge: Knowledge, id: IncidentId): number | null {
  const last = knowledge.drafts.get(id)?.findLast(({ draft }) => draft?.advice !== undefined || draft?.isBrief);
  if (last?.draft?.advice === undefined) return null;
  const action = last.draft.advice.choices[0]?.action;
  const repeats = repliesOf(knowledge, id).filter(({ choices }) => choices[0]?.action === action).length - 1;
  if (last.draft.advice.isAboutAnomaly && !last.draft.advice.isHarmed)
    return last.atMs + harmlessLastsMs * 4 ** repeats;
  return last.atMs + (action === 'wait' ? lastsMs.wait : lastsMs.other) * 2 ** repeats;
}

/**
 * The reply whose choices are followed now. It expires with its time, or when the model fails to answer a later brief, and
 * the rules are then in charge. A choice that is on offer or running is not withdrawn for that. What a reply forbids never
 * expires; see `riskNamedByModel`.
 */
export function standingAdviceOf(knowledge: Knowledge, id: IncidentId, nowMs: number): DatedAdvice | null {
  const dueAtMs = adviceDueAtMs(knowledge, id);
  const stands = (dueAtMs !== null && nowMs < dueAtMs + renewalMs) || isChoiceUnderWay(knowledge, id);
  return stands ? adviceOf(knowledge, id) : null;
}

function isChoiceUnderWay({ incidents, decisions }: Knowledge, id: IncidentId): boolean {
  return (incidents.get(id)?.decisionIds ?? [])
    .flatMap((decisionId) => decisions.get(decisionId) ?? [])
    .filter(({ plan, outcome }) => outcome === null && isChosenByModel(plan))
    .some(
      ({ actions, approval }) => actions.size > 0 || approval?.state === 'requested' || approval?.state === 'approved',
    );
}

/** Why the guard asks if the model has named a risk. */
export const riskNotes = {
  ofPlan: phrase('the language model has named a risk of this plan'),
  ofFault: phrase('the language model has named a risk of repairing this fault'),
};

/** A repair keeps the risk that the model named for it, or for the whole incident, because its replies are not kept as long. */
export function withNamedRisk(knowledge: Knowledge, repair: ManualRepair): ManualRepair {
  const isRisky = mergedRepliesOf(knowledge, repair.incidentId).some(
    ({ namesRisk, choices }) =>
      namesRisk && (choices[0]?.target === null || choices.some(({ action }) => action === repair.move.kind)),
  );
  return isRisky ? { ...repair, hasNamedRisk: true } : repair;
}
