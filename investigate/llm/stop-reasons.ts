import type { AIMessage } from '@langchain/core/messages';
import { stripLlmReasoning } from '../../model/investigation/reply-json.ts';
import type { RawAssistantMessage } from './chat-completion.ts';

/**
 * Why a model stopped writing, in terms that hold for every API.
 * - `limit`: it reached the reply's limit of tokens, and `context`: the end of its context.
 * - `off-schema`: the provider found that the reply does not follow the schema.
 * - `broken-off`: the provider ended it for a reason of its own.
 */
export type StopKind = 'finished' | 'limit' | 'context' | 'refused' | 'filtered' | 'off-schema' | 'broken-off';

/** `stop_reason` of Anthropic, `finish_reason` of Chat Completions, and `incomplete_details.reason` of OpenAI's Responses. */
const kinds: readonly (readonly [StopKind, RegExp])[] = [
  ['limit', /^(length|max_tokens|max_output_tokens)$/],
  ['context', /^(model_context_window_exceeded|model_length)$/],
  ['refused', /^refusal$/],
  ['filtered', /^(content_filter|safety|recitation|prohibited_content)/i],
  ['off-schema', /^schema_enforcement_failed$|malformed_function_call/i],
  ['broken-off', /^(error|abort|pause_turn|insufficient_system_resource)$/],
];

/** @returns also the provider's own words for it, which are not redacted */
export function stopOf(message: AIMessage): { readonly kind: StopKind; readonly said: string } {
  const { finish_reason, stop_reason, status, incomplete_details } = message.response_metadata as {
    readonly incomplete_details?: { readonly reason?: unknown } | null;
  } & Readonly<Record<string, unknown>>;
  const { received, refusal = (received as RawAssistantMessage | undefined)?.refusal } = message.additional_kwargs;
  if (typeof refusal === 'string' && refusal !== '') return { kind: 'refused', said: refusal };
  const reason = incomplete_details?.reason ?? stop_reason ?? finish_reason;
  const said = String(reason ?? status);
  const [kind] = kinds.find(([, pattern]) => pattern.test(said)) ?? [];
  if (kind !== undefined || status === undefined || status === 'completed') return { kind: kind ?? 'finished', said };
  return { kind: status === 'incomplete' && reason === undefined ? 'limit' : 'broken-off', said };
}

/** The text of the answer, without reasoning, and without what OpenAI's models say on the way to it. */
export function answerTextOf({ content, text }: AIMessage): string {
  if (typeof content === 'string') return stripLlmReasoning(text);
  const answers = content.filter((block) => block.type === 'text' && block.phase !== 'commentary');
  return stripLlmReasoning(answers.map((block) => block.text).join(''));
}
