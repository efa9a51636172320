import type { BaseChatModel } from '@langchain/core/language_models/chat_models';
import { type AIMessage, type BaseMessage, SystemMessage, type UsageMetadata } from '@langchain/core/messages';
import type { Clock, Timer } from '../../agent/ports.ts';
import type { LlmServerConfig } from '../../config/model-server.ts';
import { sum } from '../../model/statistics.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { OutboundHttp } from '../../net/http-client.ts';
import { LlmHttpExchange } from './exchange.ts';
import { LlmFailure, LlmHttpError } from './failure.ts';
import { isUnknownModel, offeredModels } from './offered-models.ts';
import { langChainModel } from './providers.ts';
import type { LlmCall } from './request-body.ts';
import { LlmServerCompatibility } from './server-compatibility.ts';
import { answerTextOf, stopOf } from './stop-reasons.ts';

export interface ClockAndTimer {
  readonly clock: Clock;
  readonly timer: Timer;
}

export interface TokenUsage {
  readonly inputTokens: number;
  readonly outputTokens: number;
  /** Parts of `inputTokens`. */
  readonly cacheReadTokens?: number;
  readonly cacheWriteTokens?: number;
}

export interface FailedLlmAttempt {
  readonly ok: false;
  readonly code: string;
  /** The server's or the operating system's error message, redacted. */
  readonly reason: string;
  /**
   * Whether a retry makes sense. `adapted`: yes, with a changed request. `asked`: yes, after the server's
   * `Retry-After`. `transient`: the error may be temporary. Null: no.
   */
  readonly retry: 'adapted' | 'asked' | 'transient' | null;
}

/** The result of one LLM request. `usage` is null if the model may have run but the server reported no token counts. */
export type LlmAttempt = { readonly usage: TokenUsage | null } & (
  | { readonly ok: true; readonly message: AIMessage; readonly text: string }
  | FailedLlmAttempt
);

/** Runs a LangChain model, either directly or through an agent. */
export type InvokeModel = (model: BaseChatModel, messages: BaseMessage[]) => Promise<BaseMessage>;

/**
 * How long the client remembers which request features a server rejects, in ms. Servers get upgraded and reconfigured.
 */
const compatibilityTtlMs = 3_600_000;
/** Caps `Retry-After` at one hour, so that a single response cannot disable the LLM indefinitely. */
const pauseMsMax = 3_600_000;
const transient = /^(HTTP_(408|429|5\d\d)|NO_ANSWER)$/;

/** How often an unchanged request is worth repeating after a failure that may be temporary. */
export function repeatsAfter({ code, reason }: FailedLlmAttempt): number {
  // An account without credit is refused with 429 too.
  if (code === 'HTTP_429' && /\b(billing|credit|insufficient_quota)\b/i.test(reason)) return 0;
  if (/^HTTP_(429|50[234]|529)$/.test(code) || /overloaded/i.test(reason)) return 5;
  return /^(HTTP_(408|500)|REPLY_OFF_SCHEMA|REPLY_BROKEN_OFF)$/.test(code) ? 2 : 0;
}

/** Client for one LLM server. Every failure is returned as an attempt with an error code. */
export class LlmClient {
  readonly server: LlmServerConfig;
  readonly time: ClockAndTimer;
  readonly #http: OutboundHttp;
  #learned: { readonly compatibility: LlmServerCompatibility; readonly untilMs: number } | null = null;
  #pause: { readonly failed: FailedLlmAttempt; readonly untilMs: number } | null = null;

  constructor(server: LlmServerConfig, time: ClockAndTimer) {
    this.server = server;
    this.time = time;
    this.#http = new OutboundHttp(server);
  }

  /**
   * Returns what the server is known to support. Call once per conversation, so that a conversation does not switch
   * APIs midway.
   */
  compatibility(): LlmServerCompatibility {
    const nowMs = this.time.clock.nowMs();
    if (this.#learned === null || nowMs >= this.#learned.untilMs)
      this.#learned = { compatibility: new LlmServerCompatibility(this.server), untilMs: nowMs + compatibilityTtlMs };
    return this.#learned.compatibility;
  }

  /**
   * Waits for `backoffMs` and for the server's `Retry-After`. If `Retry-After` ends after the deadline, returns that
   * failure at once.
   */
  async waitUntilReady(deadlineMs: number, backoffMs: number, signal: AbortSignal): Promise<FailedLlmAttempt | null> {
    const { clock, timer } = this.time;
    if (this.#pause !== null && this.#pause.untilMs > Math.max(deadlineMs, clock.nowMs())) return this.#pause.failed;
    const waitMs = Math.max(backoffMs, (this.#pause?.untilMs ?? 0) - clock.nowMs());
    if (waitMs <= 0 || signal.aborted) return null;
    const { promise, resolve } = Promise.withResolvers<unknown>();
    const cancel = timer.setAt(clock.nowMs() + waitMs, () => resolve(null));
    signal.addEventListener('abort', resolve, { once: true });
    await promise;
    signal.removeEventListener('abort', resolve);
    cancel();
    return null;
  }

  /** Sends one request without retrying, because the caller tracks the budget. */
  async send(call: LlmCall, compatibility: LlmServerCompatibility, invoke: InvokeModel): Promise<LlmAttempt> {
    const exchange = new LlmHttpExchange(call, this.server, compatibility, this.#http);
    try {
      const model = await langChainModel(this.server, compatibility.api, exchange.fetch);
      const message = (await invoke(model, messagesOf(call, compatibility))) as AIMessage;
      message.additional_kwargs.received = exchange.received;
      const attempt = attemptOf(message, call, compatibility);
      return attempt.ok ? attempt : { ...attempt, reason: exchange.redacted(attempt.reason) };
    } catch (error) {
      const [firstLine = ''] = String((error as Error).message).split('\n');
      const failure = exchange.failure ?? new LlmFailure('NO_ANSWER', firstLine, exchange.sent !== '');
      const usage = failure.mayBeBilled ? null : { inputTokens: 0, outputTokens: 0 };
      const failed = { ...this.#failed(failure, exchange, compatibility), usage };
      if (failed.retry !== null || !isUnknownModel(failure)) return failed;
      const offered = await offeredModels(this.server, compatibility.api, this.#http, call.signal);
      return offered
        ? { ...failed, reason: `${failed.reason}; the server offers ${exchange.redacted(offered)}` }
        : failed;
    }
  }

  #failed(failure: LlmFailure, exchange: LlmHttpExchange, compatibility: LlmServerCompatibility): FailedLlmAttempt {
    const failed = { ok: false, code: failure.code, reason: exchange.redacted(failure.message), retry: null } as const;
    const refusal = failure instanceof LlmHttpError ? failure : null;
    if (refusal && compatibility.learn(refusal, exchange.sent, failed.reason)) return { ...failed, retry: 'adapted' };
    if (!transient.test(failure.code)) return failed;
    if (refusal?.retryAfterMs === undefined) return { ...failed, retry: 'transient' };
    this.#pause = { failed, untilMs: this.time.clock.nowMs() + Math.min(refusal.retryAfterMs, pauseMsMax) };
    return { ...failed, retry: 'asked' };
  }
}

/** Bytes that count towards the context window: text, tool calls, and reasoning that is sent back. */
export function llmMessageBytes(messages: readonly BaseMessage[]): number {
  const sizes = messages.map(({ content, additional_kwargs: { received }, ...rest }) => {
    const { reasoning_content = '', reasoning = '' } = (received ?? {}) as Record<string, unknown>;
    const calls = JSON.stringify((rest as Partial<AIMessage>).tool_calls ?? []);
    const text = typeof content === 'string' ? content : JSON.stringify(content);
    return Buffer.byteLength(`${text}${calls}${reasoning_content}${reasoning}`);
  });
  return sum(sizes);
}

/** Puts the JSON Schema into the system prompt if the server does not support structured output. */
function messagesOf({ messages, schema }: LlmCall, compatibility: LlmServerCompatibility): BaseMessage[] {
  if (schema === undefined || !compatibility.has('no-schema')) return [...messages];
  const [system, ...rest] = messages;
  return [new SystemMessage(`${system!.text}\nThe JSON Schema of your reply: ${JSON.stringify(schema)}`), ...rest];
}

/** A reply is used only if the model read the whole prompt, and came to its end by itself. */
function attemptOf(message: AIMessage, call: LlmCall, compatibility: LlmServerCompatibility): LlmAttempt {
  const { messages, outputTokens } = call;
  const [usage, text, { kind, said }] = [usageOf(message), answerTextOf(message), stopOf(message)];
  const failed = (code: string, reason: string, retry: FailedLlmAttempt['retry']) =>
    ({ ok: false, code, reason, retry, usage }) as const;
  // A server may drop the reasoning that is sent back, so only the other messages show how much it should have read.
  const sentBytes = llmMessageBytes(messages.filter(({ type }) => type !== 'ai'));
  if (!call.measuresContext && usage && compatibility.learnCutPrompt(sentBytes, usage.inputTokens))
    return failed('PROMPT_TRUNCATED', compatibility.adaptations.get('context') ?? '', 'adapted');
  // Some models go on with white space after their JSON. Chat Completions' cut tool calls have been dropped already.
  const isWhole = (message.tool_calls?.length ?? 0) > 0 ? compatibility.api === 'chat' : isJsonObject(text);
  if (kind === 'finished' || (kind === 'limit' && isWhole)) return { ok: true, message, text, usage };
  switch (kind) {
    case 'limit': {
      // Raise the token limit only if the visible text is short, which means that reasoning used up the tokens. A model
      // that repeats itself would fill any limit.
      const mayGrow = text.length < outputTokens && compatibility.raiseLimit(outputTokens, llmMessageBytes(messages));
      const reason = `the reply reached its limit of ${outputTokens} tokens (llm.maxOutputTokens)`;
      return failed('REPLY_TRUNCATED', reason, mayGrow ? 'adapted' : null);
    }
    case 'context': {
      const reason = `the reply reached the end of the model's context (${said})`;
      const tokens = usage ? usage.inputTokens + usage.outputTokens : Number.NaN;
      return failed('REPLY_TRUNCATED', reason, compatibility.shrink(tokens, reason) ? 'adapted' : null);
    }
    case 'refused':
      return failed('REPLY_REFUSED', `the model refused to answer (${said})`, null);
    case 'filtered':
      return failed('REPLY_FILTERED', `the provider's content filter stopped the reply (${said})`, null);
    case 'off-schema':
      return failed('REPLY_OFF_SCHEMA', `the provider found that the reply breaks its schema (${said})`, 'transient');
    case 'broken-off':
      return failed('REPLY_BROKEN_OFF', `the provider ended the reply early (${said})`, 'transient');
  }
}

const isJsonObject = (text: string): boolean => text.trimStart().startsWith('{') && tryParseJson(text) !== undefined;

/** Extracts token usage. Gemini includes reasoning tokens only in the total. */
function usageOf(message: AIMessage): TokenUsage | null {
  // The declared type of `usage_metadata` resolves to never, although the field exists at runtime.
  const counted = (message as unknown as { usage_metadata?: Partial<UsageMetadata> }).usage_metadata;
  const { input_tokens: inputTokens = 0, output_tokens = 0, total_tokens = 0 } = counted ?? {};
  const outputTokens = Math.max(output_tokens, total_tokens - inputTokens);
  const isValid = Number.isSafeInteger(inputTokens) && Number.isSafeInteger(outputTokens);
  if (!isValid || inputTokens <= 0 || outputTokens < 0) return null;
  const { cache_read: read = 0, cache_creation: written = 0 } = counted?.input_token_details ?? {};
  const arePlausible = [read, written, inputTokens - read - written].every((n) => Number.isSafeInteger(n) && n >= 0);
  const cached = arePlausible && read + written > 0 ? { cacheReadTokens: read, cacheWriteTokens: written } : {};
  return { inputTokens, outputTokens, ...cached };
}
