import type { BindToolsInput } from '@langchain/core/language_models/chat_models';
import { type BaseMessage, HumanMessage } from '@langchain/core/messages';
import { exponentialBackoffMs } from '../../model/backoff.ts';
import { estimatePromptTokens } from './budget.ts';
import { longestFitting, proseShare } from './fit-prompt.ts';
import {
  type FailedLlmAttempt,
  type InvokeModel,
  type LlmAttempt,
  type LlmClient,
  llmMessageBytes,
  repeatsAfter,
} from './llm-client.ts';
import type { LlmCall } from './request-body.ts';
import type { LlmServerCompatibility } from './server-compatibility.ts';

export interface CompletionRequest extends Omit<LlmCall, 'signal'> {
  readonly tools?: readonly BindToolsInput[];
  readonly timeoutMs: number;
  /**
   * Token budget for all attempts together. It limits how far retries may raise the reply limit above `outputTokens`.
   */
  readonly tokensMax?: number | undefined;
  /** Set if the last message is a brief: its ever shorter forms. */
  readonly shorterUsers?: readonly string[] | undefined;
  /** How often it is repeated unchanged at most, if not as often as its failure deserves. */
  readonly repeatsMax?: number;
}

const triesMax = 10;
const firstBackoffMs = 1_000;

/**
 * Requests one LLM reply within a timeout. It asks again if the server's answer shows how to mend the request, and after
 * a growing pause if the server is overloaded. The returned `usage` covers all attempts.
 */
export async function requestCompletion(client: LlmClient, completion: CompletionRequest): Promise<LlmAttempt> {
  const { tools, timeoutMs, tokensMax = Number.POSITIVE_INFINITY, repeatsMax = triesMax, ...call } = completion;
  const { clock, timer } = client.time;
  const [dialect, timeout, deadlineMs] = [client.compatibility(), new AbortController(), clock.nowMs() + timeoutMs];
  const { signal } = timeout;
  const invoke: InvokeModel = (model, messages) =>
    (tools && dialect.callsTools ? model.bindTools!([...tools]) : model).invoke(messages, { signal });
  const cancel = timer.setAt(deadlineMs, () => timeout.abort());
  const usage = { inputTokens: 0, outputTokens: 0 };
  const plan = () => planned(completion, dialect, tokensMax - usage.inputTokens - usage.outputTokens);
  try {
    for (let [tries, repeats, backoffMs] = [1, 0, 0]; ; tries++) {
      const sent = plan();
      const { messages, outputTokens } = sent;
      const held = sent.tooLong ?? (await client.waitUntilReady(deadlineMs, backoffMs, signal));
      if (held !== null) return { ...held, usage };
      const attempt = await client.send({ ...call, messages, outputTokens, signal }, dialect, invoke);
      // A request that timed out, or whose server counts nothing, may be billed all the same.
      const replyTokens = attempt.ok ? estimatePromptTokens(Buffer.byteLength(attempt.text)) : outputTokens;
      usage.inputTokens += attempt.usage?.inputTokens ?? estimatePromptTokens(llmMessageBytes(messages));
      usage.outputTokens += attempt.usage?.outputTokens ?? replyTokens;
      if (attempt.ok) return { ...attempt, usage };
      if (signal.aborted)
        return { ok: false, code: 'TIMEOUT', reason: `no reply within ${timeoutMs / 1_000} s`, retry: null, usage };
      backoffMs = attempt.retry === 'transient' ? exponentialBackoffMs(firstBackoffMs, repeats++) : 0;
      const mayRepeat =
        repeats <= Math.min(repeatsMax, repeatsAfter(attempt)) &&
        clock.nowMs() + backoffMs < deadlineMs &&
        usage.inputTokens + usage.outputTokens + sent.bytes / 3 < tokensMax;
      const mayHelp = attempt.retry === 'transient' ? mayRepeat : differsEnough(attempt, sent, plan(), dialect);
      if (attempt.retry === null || !mayHelp || tries === triesMax) return { ...attempt, usage };
    }
  } finally {
    cancel();
  }
}

interface PlannedCall {
  readonly messages: readonly BaseMessage[];
  readonly bytes: number;
  readonly outputTokens: number;
  /** Set if it must not be sent, because even its shortest form leaves no room for a reply. */
  readonly tooLong: FailedLlmAttempt | null;
}

/** The request as it fits what is known of the server by now. */
function planned(request: CompletionRequest, dialect: LlmServerCompatibility, tokensLeft: number): PlannedCall {
  const { shorterUsers, schema, outputTokens: wanted } = request;
  const first = dialect.firstLimit(wanted);
  let [messages, bytes] = [request.messages, llmMessageBytes(request.messages)];
  if (shorterUsers !== undefined) {
    const instructions = messages.slice(0, -1);
    const schemaBytes = dialect.has('no-schema') ? JSON.stringify(schema ?? '').length : 0;
    const otherBytes = Math.ceil(proseShare * llmMessageBytes(instructions)) + schemaBytes;
    const user = longestFitting(
      { user: messages.at(-1)!.text, shorterUsers },
      dialect.briefBytesMax(first) - otherBytes,
    );
    [messages, bytes] = [[...instructions, new HumanMessage(user)], otherBytes + Buffer.byteLength(user)];
  }
  const affordable = Math.max(wanted, tokensLeft - Math.ceil(bytes / 3));
  const reason = `the shortest brief and its instructions do not fit ${dialect.contextTokens} tokens (llm.contextTokens)`;
  const isTooLong = shorterUsers !== undefined && dialect.overflows(bytes);
  return {
    ...{ messages, bytes, outputTokens: Math.min(dialect.outputTokens(first, bytes), affordable) },
    tooLong: isTooLong ? { ok: false, code: 'CONTEXT_TOO_SMALL', reason, retry: null } : null,
  };
}

/** After a cut reply, a cut prompt or an overflow, the same request would fail in the same way. */
function differsEnough(
  { code, reason }: FailedLlmAttempt,
  sent: PlannedCall,
  next: PlannedCall,
  dialect: LlmServerCompatibility,
): boolean {
  if (next.bytes < sent.bytes) return true;
  if (code === 'REPLY_TRUNCATED') return next.outputTokens > sent.outputTokens;
  if (code === 'PROMPT_TRUNCATED') return false;
  return reason !== dialect.adaptations.get('context') || next.outputTokens < sent.outputTokens;
}
