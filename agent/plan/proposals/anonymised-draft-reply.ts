import { z } from 'zod';
import { extractJsonFromLlmReply, stripLlmReasoning } from '../../../model/investigation/reply-json.ts';
import { type Proposal, proposalStepsMax } from '../../../model/plans/proposal.ts';
import type { LlmRanking } from '../../../model/record.ts';
import { statement } from '../../../model/statement.ts';
import { redactText } from '../../knowledge/redact.ts';
import type { LanguageModelRequest } from '../../ports.ts';
import type { LlmOptions } from '../llm-ranking/llm-ranking.ts';
import { rankingSystemPrompt } from '../llm-ranking/prompt.ts';
import { llmReplyLengthMax, sanitizeLlmText } from '../llm-ranking/reply.ts';
import type { LlmDraftQuery, PreparedLlmDraftQuery } from './anonymised-draft-query.ts';
import { anonymisedDraftSchema, draftReasonCharsMax } from './investigated-draft-schema.ts';

const completionTokensMax = 400;

const choicesOf = ({ moves: candidates }: LlmDraftQuery) => candidates.flatMap(({ choices }) => choices);
const evidenceOf = ({ evidence }: LlmDraftQuery) => evidence.map(({ id }) => id);

export function buildLlmDraftRequest(
  query: LlmDraftQuery,
  { prompts, language, timeoutMs }: Pick<LlmOptions, 'prompts' | 'language' | 'timeoutMs'>,
): LanguageModelRequest {
  return {
    decisionId: 'D-0',
    system: rankingSystemPrompt({ system: prompts.draft ?? '' }, language),
    user: redactText(JSON.stringify(query)),
    replySchema: anonymisedDraftSchema(choicesOf(query), evidenceOf(query)),
    timeoutMs,
    maxCompletionTokens: completionTokensMax,
  };
}

const replyShape = z.object({ steps: z.array(z.string()), clears: z.array(z.string()), reason: z.string() });

export type LlmDraftReply = z.output<typeof replyShape>;

/** Returns the reply if it names only offered choices, otherwise an error code. Pure. */
export function validateDraftReply(text: string, query: LlmDraftQuery): LlmDraftReply | { readonly error: string } {
  const body = stripLlmReasoning(text);
  const value = body.length > llmReplyLengthMax ? undefined : extractJsonFromLlmReply(body);
  if (value === undefined) return { error: 'REPLY_NOT_JSON' };
  const parsed = replyShape.safeParse(value);
  if (!parsed.success) return { error: 'REPLY_SHAPE' };
  const { steps, clears, reason } = parsed.data;
  if (steps.length > proposalStepsMax) return { error: 'TOO_MANY_STEPS' };
  if (!steps.every((step) => choicesOf(query).includes(step))) return { error: 'STEP_NOT_OFFERED' };
  if (!clears.every((id) => evidenceOf(query).includes(id))) return { error: 'EVIDENCE_UNKNOWN' };
  // Remove duplicates, which small models produce and the reply schema cannot forbid.
  return { steps: [...new Set(steps)], clears: [...new Set(clears)], reason: reason.slice(0, draftReasonCharsMax) };
}

/**
 * Converts the LLM's reply into a proposal.
 * @param raised ids of the signals that are still active; some may have cleared while the LLM was generating
 */
export function proposalFromDraft(
  { steps, clears, reason }: LlmDraftReply,
  asked: PreparedLlmDraftQuery,
  raised: readonly string[],
): Proposal {
  const ids = clears.map((id) => asked.signalIds.get(id)!).filter((id) => raised.includes(id));
  return { steps: steps.map((step) => asked.steps.get(step)!), clears: ids.length === 0 ? null : ids, reason };
}

/** Classifies an LLM's plan draft as invalid, empty or usable, without looking at the cluster. */
export function evaluateDraftReply(reply: ReturnType<typeof validateDraftReply>): Pick<LlmRanking, 'result' | 'why'> {
  if ('error' in reply) return { result: 'invalid', why: statement('draft-reply-invalid', { error: reply.error }) };
  return reply.steps.length === 0
    ? { result: 'ignored', why: statement('draft-empty', { reason: sanitizeLlmText(reply.reason) }) }
    : { result: 'used', why: statement('draft-submitted', { steps: reply.steps }) };
}
