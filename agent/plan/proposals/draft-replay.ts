import type { DecisionId } from '../../../model/entity.ts';
import type { Advice } from '../../../model/record.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import type { ReplayedAdvice } from '../advise/replay.ts';
import { weighDraft } from './draft.ts';
import type { DraftQuestion } from './draft-question.ts';
import { checkDraftReply } from './draft-reply.ts';

/** The request and reply from which a decision was drafted; undefined where it is no draft. */
export function draftBehind({ decisions, drafts }: Knowledge, id: DecisionId): Advice | undefined {
  const plan = decisions.get(id)?.plan;
  return plan && drafts.get(plan.incidentId)?.findLast(({ draft }) => draft?.number === plan.proposal?.draft);
}

/** Checks the recorded reply to a draft request with today's code. Null where the model gave none. */
export function replayDraft({ transcript, result: recorded, draft }: Advice): ReplayedAdvice | null {
  if (transcript.reply === null) return null;
  const question: DraftQuestion = JSON.parse(JSON.parse(transcript.request).user);
  const { result, why } = weighDraft(checkDraftReply(transcript.reply, question));
  // What the state of the cluster made of a reply is not replayed.
  const now = recorded === 'late' || (draft?.refusedBy !== undefined && result === 'used') ? recorded : result;
  return { recorded, now, why, same: now === recorded };
}
