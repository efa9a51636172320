import { type IncidentId, isSameEntity } from '../../model/entity.ts';
import type { DraftBlame } from '../../model/investigation/findings.ts';
import type { Plan } from '../../model/plan.ts';
import { findsNothingToDo, type MenuChoice, type ModelAdvice } from '../../model/plans/brief.ts';
import type { LlmRanking } from '../../model/record.ts';
import type { Knowledge } from './knowledge-types.ts';

/** What the journal holds of the reply that explains an incident. */
export interface ModelAnswer extends DraftBlame {
  readonly atMs: number;
  /** Absent if the model was only asked to explain. */
  readonly advice?: ModelAdvice;
}

/** The sentences of that reply. They may quote logs, so they are stored outside the journal, and not every reader gets them. */
export interface ModelWords {
  readonly cause: string;
  readonly fix: string | null;
  readonly risk: string | null;
  readonly evidence: readonly string[];
}

export type ModelWordsLookup = (id: IncidentId) => ModelWords | null;

type Replies = Partial<Pick<Knowledge, 'drafts' | 'incidents' | 'histories'>>;

/** The incident whose investigation explains this one. Until it has its own, that of an incident that was merged into it does. */
export function investigatedIncidentOf({ drafts, incidents }: Replies, id: IncidentId): IncidentId {
  const leadId = incidents?.get(id)?.storm?.leadId;
  if (leadId !== undefined) return leadId;
  const last = drafts?.get(id)?.at(-1);
  if (last !== undefined) return last.draft?.sharedWith ?? id;
  const { waitsFor, mergedIds = [] } = incidents?.get(id) ?? {};
  const isExplained = (other: IncidentId) => drafts?.get(other)?.some((reply) => findingOf(reply) === 'fault');
  return waitsFor ?? mergedIds.findLast(isExplained) ?? id;
}

/** Undefined unless the reply was valid. Records up to release 0.7 do not say so themselves. */
function findingOf({ draft }: LlmRanking): NonNullable<LlmRanking['draft']>['finding'] {
  if (draft?.finding) return draft.finding;
  if (draft?.advice) return findsNothingToDo(draft.advice) ? 'calm' : 'fault';
  return (draft?.culprit ?? draft?.changeId) === undefined ? undefined : 'fault';
}

/**
 * The reply whose cause is shown; null if the model has not answered. A later reply that only sees the recovery does not
 * replace it. To decide what is done, use `standingAdviceOf`.
 * @param untilMs later replies are left out
 */
export function modelAnswerOf(knowledge: Replies, id: IncidentId, untilMs = Infinity): ModelAnswer | null {
  const records = knowledge.drafts?.get(investigatedIncidentOf(knowledge, id)) ?? [];
  const replies = records.filter((record) => record.atMs <= untilMs && findingOf(record) !== undefined);
  const isConfirmed = knowledge.histories?.get(id)?.confirmed !== undefined;
  const reply = replies.findLast((record) => findingOf(record) === 'fault') ?? (isConfirmed ? undefined : replies[0]);
  if (reply?.draft === undefined) return null;
  const { culprit, changeId, advice } = reply.draft;
  return { atMs: reply.atMs, ...(culprit && { culprit }), ...(changeId && { changeId }), ...(advice && { advice }) };
}

/** Whether the last reply that mentions a plan's action expects it to do harm. */
export function isRuledOutByModel({ drafts }: Replies, { incidentId, choice, blastRadius }: Plan): boolean {
  if (choice === undefined) return false;
  const isAction = ({ action, target, value }: MenuChoice) =>
    action === choice.action &&
    (value === choice.value || !['playbook', 'step', 'custom'].includes(action)) &&
    target !== null &&
    ((choice.target !== null && isSameEntity(target, choice.target)) || blastRadius.workloads.includes(target.id));
  const last = drafts
    ?.get(incidentId)
    ?.flatMap(({ draft }) => draft?.advice ?? [])
    .findLast(({ choices, ruledOut }) => [...choices, ...ruledOut].some(isAction));
  return last !== undefined && !last.choices.some(isAction);
}
