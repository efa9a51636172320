import type { BindToolsInput } from '@langchain/core/language_models/chat_models';
import { estimatePromptTokens } from './budget.ts';
import { type InvokeModel, type LlmAttempt, type LlmClient, llmMessageBytes } from './llm-client.ts';
import type { LlmCall } from './request-body.ts';

export interface CompletionRequest extends Omit<LlmCall, 'signal'> {
  readonly tools?: readonly BindToolsInput[];
  readonly timeoutMs: number;
  /**
   * Token budget for all attempts together. It limits how far retries may raise the reply limit above `outputTokens`.
   */
  readonly tokensMax?: number | undefined;
}

const triesMax = 6;
/** Room for reasoning in the first request: a reply that is cut off and repeated rarely fits the timeout. */
const reasoningTokens = 1_600;

/**
 * Requests one LLM reply within a timeout. Retries only if the server's error shows how to fix the request, or if the
 * server sent `Retry-After`. Other errors are not retried, because the agent continues without the LLM. The returned
 * `usage` covers all attempts.
 */
export async function requestCompletion(client: LlmClient, completion: CompletionRequest): Promise<LlmAttempt> {
  const { tools, timeoutMs, tokensMax = Number.POSITIVE_INFINITY, outputTokens: wanted, ...call } = completion;
  const { clock, timer } = client.time;
  const [dialect, timeout, deadlineMs] = [client.compatibility(), new AbortController(), clock.nowMs() + timeoutMs];
  const { signal } = timeout;
  const invoke: InvokeModel = (model, messages) =>
    (tools && dialect.callsTools ? model.bindTools!([...tools]) : model).invoke(messages, { signal });
  const cancel = timer.setAt(deadlineMs, () => timeout.abort());
  const usage = { inputTokens: 0, outputTokens: 0 };
  const promptBytes = llmMessageBytes(call.messages);
  const affordable = () => tokensMax - usage.inputTokens - usage.outputTokens - Math.ceil(promptBytes / 3);
  const first = wanted + (dialect.mayReason ? reasoningTokens : 0);
  const limit = () => Math.min(dialect.outputTokens(first, promptBytes), Math.max(wanted, affordable()));
  try {
    for (let tries = 1; ; tries++) {
      const outputTokens = limit();
      const paused = await client.waitUntilReady(deadlineMs, 0, signal);
      if (paused !== null) return { ...paused, usage };
      const attempt = await client.send({ ...call, outputTokens, signal }, dialect, invoke);
      // A request that timed out, or whose server counts nothing, may be billed all the same.
      const replyTokens = attempt.ok ? estimatePromptTokens(Buffer.byteLength(attempt.text)) : outputTokens;
      usage.inputTokens += attempt.usage?.inputTokens ?? estimatePromptTokens(promptBytes);
      usage.outputTokens += attempt.usage?.outputTokens ?? replyTokens;
      if (attempt.ok) return { ...attempt, usage };
      if (signal.aborted)
        return { ok: false, code: 'TIMEOUT', reason: `no reply within ${timeoutMs / 1_000} s`, retry: null, usage };
      // After a truncated reply or a context overflow, a retry is futile unless the token limit changes. The prompt
      // cannot be shortened.
      const isFutile =
        attempt.code === 'REPLY_TRUNCATED'
          ? limit() <= outputTokens
          : attempt.reason === dialect.adaptations.get('context') && limit() >= outputTokens;
      if (attempt.retry === null || attempt.retry === 'transient' || isFutile || tries === triesMax)
        return { ...attempt, usage };
    }
  } finally {
    cancel();
  }
}
