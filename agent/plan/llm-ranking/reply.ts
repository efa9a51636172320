import { z } from 'zod';
import { extractJsonFromLlmReply, stripLlmReasoning } from '../../../model/investigation/reply-json.ts';
import { type Statement, statement, verbatimStatement } from '../../../model/statement.ts';
import { explanationMatchesChoice } from './explanation.ts';
import type { PreparedRankingQuery } from './ranking-query.ts';

/** Maximum length of an explanation, in characters. */
const explanationMax = 600;
/** Longer replies are rejected unparsed; 16 KiB is many times what a valid reply needs. */
export const llmReplyLengthMax = 16 * 1024;

/** JSON Schema of a valid LLM reply, which may name only the plan and cause ids given in the query. */
export function rankingReplySchema(asked: PreparedRankingQuery<unknown>): Readonly<Record<string, unknown>> {
  return {
    type: 'object',
    additionalProperties: false,
    required: ['plan', 'causes', 'explanation'],
    properties: {
      plan: { enum: [...asked.plans.keys(), 'none'] },
      causes: { type: 'array', items: { enum: [...asked.causeIds] }, maxItems: asked.causeIds.length },
      explanation: { type: 'string', maxLength: explanationMax },
    },
  };
}

export interface ValidRankingReply<Choice> {
  /** Null if the LLM prefers no plan. */
  readonly plan: Choice | null;
  /** Cause ids (C1, C2 and so on) in the order that the LLM ranked them, without duplicates. */
  readonly causes: readonly string[];
  /** The LLM's explanation; empty if it does not fit the chosen plan. */
  readonly explanation: string;
}

export type CheckedRankingReply<Choice> =
  | { readonly ok: true; readonly reply: ValidRankingReply<Choice> }
  | { readonly ok: false; readonly why: Statement };

/** Validates a reply against its query. Any deviation rejects the whole reply. */
export function validateRankingReply<Choice>(
  text: string,
  asked: PreparedRankingQuery<Choice>,
): CheckedRankingReply<Choice> {
  const body = stripLlmReasoning(text);
  if (body.length > llmReplyLengthMax)
    return { ok: false, why: statement('reply-too-long', { characters: body.length, max: llmReplyLengthMax }) };
  const value = extractJsonFromLlmReply(body);
  if (value === undefined) return { ok: false, why: statement('reply-not-json') };
  const parsed = shapeOf(asked).safeParse(value);
  if (!parsed.success)
    return { ok: false, why: verbatimStatement(parsed.error.issues.map(issueText).join('; ').slice(0, 300)) };
  const { plan, causes, explanation } = parsed.data;
  if (new Set(causes).size !== causes.length) return { ok: false, why: statement('reply-names-cause-twice') };
  const shown = explanationMatchesChoice(explanation, plan, asked) ? sanitizeLlmText(explanation) : '';
  return { ok: true, reply: { plan: plan === 'none' ? null : asked.plans.get(plan)!, causes, explanation: shown } };
}

function shapeOf(asked: PreparedRankingQuery<unknown>) {
  return z.strictObject({
    plan: z.enum([...asked.plans.keys(), 'none']),
    causes: z.array(z.enum([...asked.causeIds])).max(asked.causeIds.length),
    explanation: z.string().max(explanationMax),
  });
}

function issueText(issue: z.core.$ZodIssue): string {
  return `${issue.path.join('.') || 'reply'}: ${issue.message}`;
}

/** Strips control characters, bidirectional marks and links from LLM text before it is shown to operators. */
export function sanitizeLlmText(text: string): string {
  return text
    .replace(/[\p{Cc}\p{Cf}]/gu, ' ')
    .replace(/\b[a-z][a-z0-9+.-]*:\/\/\S+/gi, '[link]')
    .trim();
}
