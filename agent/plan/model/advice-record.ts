import type { IncidentId } from '../../../model/entity.ts';
import { llmReplyLengthMax } from '../../../model/investigation/reply-json.ts';
import type { LlmRanking } from '../../../model/record.ts';
import type { Statement } from '../../../model/statement.ts';
import { redactText } from '../../knowledge/redact.ts';
import type { LanguageModelRequest, LanguageModelResponse } from '../../ports.ts';

/** The journal's record of one request to the model, with the reply if there was one. */
export function adviceRecord(
  incidentId: IncidentId,
  request: LanguageModelRequest,
  atMs: number,
  result: LlmRanking['result'],
  why: Statement,
  answer: LanguageModelResponse | null = null,
): LlmRanking {
  const { system, user, replySchema: reply } = request;
  return {
    type: 'advice',
    decisionId: request.decisionId,
    incidentId,
    atMs,
    result,
    why,
    model: answer?.model ?? 'none',
    promptTokens: answer?.promptTokens ?? 0,
    completionTokens: answer?.completionTokens ?? 0,
    transcript: {
      request: JSON.stringify({ system, user, reply }),
      reply: answer?.ok ? redactText(answer.reply.slice(0, llmReplyLengthMax)) : null,
    },
  };
}
