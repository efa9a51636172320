import { z } from 'zod';
import type { DecisionId } from '../../../model/entity.ts';
import { extractJsonFromLlmReply } from '../../../model/investigation/reply-json.ts';
import { isChosenByModel } from '../../../model/plans/chooser.ts';
import type { LlmRanking } from '../../../model/record.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { readPlaceholderReply } from './placeholder-reply.ts';

/** The result of a recorded LLM reply under the current code, next to its recorded result. */
export interface ReplayedLlmReply {
  readonly recorded: LlmRanking['result'];
  readonly now: LlmRanking['result'];
  readonly why: Statement;
  readonly same: boolean;
}

const recordedRequest = z.object({ user: z.string() });
const recordedBrief = z.object({
  menu: z.array(z.object({ id: z.string(), actions: z.array(z.string()), target: z.string().optional() })),
  rulesChoice: z.string().optional(),
});

/**
 * Reads a recorded reply to a brief of placeholders again with the current code, without calling the model.
 * @returns null if there is no reply, or if the request had another form. The journal holds neither a full brief nor the
 * facts of an investigation, and the forms of releases up to 0.6 are no longer read.
 */
export function replayLlmReply({ transcript, result: recorded }: LlmRanking): ReplayedLlmReply | null {
  const user = recordedRequest.safeParse(extractJsonFromLlmReply(transcript.request)).data?.user;
  const brief = recordedBrief.safeParse(extractJsonFromLlmReply(user ?? '')).data;
  if (transcript.reply === null || brief === undefined) return null;
  const entries = brief.menu.map(({ id, actions, target }) =>
    target === undefined
      ? ({ id, action: 'hand-over', target: null, value: null } as const)
      : ({
          id,
          action: 'step',
          target: { kind: 'resource', id: target },
          value: `${id} ${actions.join(' ')}`,
        } as const),
  );
  const read = readPlaceholderReply(transcript.reply, brief.rulesChoice, entries);
  // Whether a reply was late depended on the timing, which a replay cannot reproduce.
  const now = recorded === 'late' ? recorded : 'error' in read ? 'invalid' : read.result;
  return { recorded, now, why: read.why, same: now === recorded };
}

/** The request and reply from which a decision came, or in which the model was asked about it. */
export function adviceRecordOfDecision({ decisions, incidents, drafts }: Knowledge, id: DecisionId): LlmRanking | null {
  const decision = decisions.get(id);
  if (decision === undefined) return null;
  const { plan } = decision;
  const ofDrafts = drafts.get(plan.incidentId) ?? [];
  const drafted = ofDrafts.findLast(({ draft }) => draft?.number === plan.proposal?.draft);
  if (drafted !== undefined || !isChosenByModel(plan)) return drafted ?? decision.advice;
  const preferences = incidents
    .get(plan.incidentId)
    ?.decisionIds.flatMap((other) => decisions.get(other)?.advice ?? []);
  const earlier = [...ofDrafts, ...(preferences ?? [])].filter(
    ({ atMs, result }) => result === 'used' && atMs <= plan.atMs,
  );
  return earlier.toSorted((a, b) => a.atMs - b.atMs).at(-1) ?? null;
}
