import { z } from 'zod';
import type { DecisionId } from '../../../model/entity.ts';
import type { LlmRanking } from '../../../model/record.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import type { LlmDraftQuery } from '../proposals/anonymised-draft-query.ts';
import { evaluateDraftReply, validateDraftReply } from '../proposals/anonymised-draft-reply.ts';
import { evaluateLlmRanking } from './llm-ranking.ts';
import type { LlmPlanRankingQuery, PreparedRankingQuery } from './ranking-query.ts';

/** The result of a recorded LLM reply under the current code, next to its recorded result. */
export interface ReplayedLlmReply {
  readonly recorded: LlmRanking['result'];
  readonly now: LlmRanking['result'];
  readonly why: Statement;
  readonly same: boolean;
}

const transcriptRequest = z.object({ user: z.string() });

/**
 * Re-evaluates a recorded LLM reply against its recorded query with the current code, without calling the LLM.
 * @returns null if there is no reply: the model failed, timed out or was never queried
 */
export function replayLlmReply(record: LlmRanking): ReplayedLlmReply | null {
  const { request, reply } = record.transcript;
  // The journal does not hold the facts that an investigated draft was checked against.
  if (reply === null || record.draft?.investigation !== undefined) return null;
  const { user } = transcriptRequest.parse(JSON.parse(request));
  if (record.draft !== undefined) return replayDraft(record, JSON.parse(user), reply);
  const { model, promptTokens, completionTokens } = record;
  const answer = { ok: true as const, reply, model, promptTokens, completionTokens };
  const { result, why } = evaluateLlmRanking(
    preparedQueryOf(JSON.parse(user) as LlmPlanRankingQuery),
    answer,
    record.result === 'late',
  );
  return { recorded: record.result, now: result, why, same: result === record.result };
}

function preparedQueryOf(query: LlmPlanRankingQuery): PreparedRankingQuery<{ readonly playbook: string }> {
  return {
    query,
    plans: new Map(query.plans.map((plan) => [plan.id, { playbook: plan.playbook }])),
    causeIds: query.causes.map(({ id }) => id),
    evidenceIds: query.evidence.map(({ id }) => id),
  };
}

/** The LLM request and reply from which a decision was drafted; undefined if it was not drafted by the LLM. */
export function llmDraftRecordOfDecision({ decisions, drafts }: Knowledge, id: DecisionId): LlmRanking | undefined {
  const plan = decisions.get(id)?.plan;
  return plan && drafts.get(plan.incidentId)?.findLast(({ draft }) => draft?.number === plan.proposal?.draft);
}

function replayDraft({ result: recorded, draft }: LlmRanking, query: LlmDraftQuery, reply: string): ReplayedLlmReply {
  const { result, why } = evaluateDraftReply(validateDraftReply(reply, query));
  // Keep the recorded result if it depended on timing or on the cluster's state, which a replay cannot reproduce.
  const now = recorded === 'late' || (draft?.refusedBy !== undefined && result === 'used') ? recorded : result;
  return { recorded, now, why, same: now === recorded };
}
