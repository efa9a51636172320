import { type AIMessage, type BaseMessage, HumanMessage, SystemMessage } from '@langchain/core/messages';
import type { LlmConfig } from '../../config/config.ts';
import { exponentialBackoffMs } from '../../model/backoff.ts';
import type { LlmRequestStep, LlmUsage } from '../../model/investigation/investigation.ts';
import { affordableOutputTokens, callsPerStepMax, estimatePromptTokens, exceededBudgetCode } from './budget.ts';
import { proseShare } from './fit-prompt.ts';
import {
  type InvokeModel,
  type LlmAttempt,
  type LlmClient,
  llmMessageBytes,
  repeatsAfter,
  type TokenUsage,
} from './llm-client.ts';
import type { JsonSchema } from './request-body.ts';
import type { LlmServerCompatibility } from './server-compatibility.ts';

export interface PromptOptions {
  /** If false, the model must answer now. */
  readonly offersTools: boolean;
  /** The invalid reply, if this request asks the model to correct it. */
  readonly rejected: string | null;
}

export interface LlmConversation {
  readonly client: LlmClient;
  system(form: PromptOptions): string;
  /** The user message: the question and the evidence so far, shortened to fit `bytesMax`. */
  user(form: PromptOptions, bytesMax: number): string;
  /** The user message is a brief. It gets all the room, and tools are offered only if they fit beside the whole of it. */
  readonly startsWithBrief?: boolean;
  readonly tool: {
    readonly name: string;
    readonly description: string;
    readonly schema: JsonSchema & { readonly type: 'object' };
    /** Handles a tool call. Must accept any name and arguments. */
    read(name: string, args: unknown, bytesMax: number): Promise<string>;
  };
  readonly replySchema: JsonSchema;
  isValid(reply: string): boolean;
  /** The first limit of a reply, if more than the default is needed. */
  readonly replyTokens?: number;
  readonly allowed: LlmUsage;
  readonly price: LlmConfig['ask']['price'];
  /** Delay before the first retry of a failed request; doubled for the second. */
  readonly retryMs: number;
  readonly signal: AbortSignal;
}

/** Why there is no reply: a code, and the server's redacted reason. */
export interface LlmConversationFailure {
  readonly problem: string;
  readonly reason?: string;
}

interface PlannedRequest {
  readonly offersTools: boolean;
  readonly messages: readonly BaseMessage[];
  readonly bytes: number;
  /** Upper bound of the request's token usage. */
  readonly usage: TokenUsage;
}

/** A reply with more calls is a model that repeats itself: none is run, and it is asked for its answer. */
const runawayCalls = 40;
const retriesMax = 2;
const replyTokens = 1_500;
/** A final request is not sent with less room for its reply. */
const replyTokensMin = 400;
/** The final request may take this much longer than the slowest so far. */
const lastTurnFactor = 1.2;
/** A reply that was cut off would have taken longer. */
const truncatedFactor = 1.5;
/** The shares of the evidence with which a final request is tried, until one fits the budget. */
const lastShares = [1, 0.5, 0.25, 0.12, 0.06];
/** Tools are not offered if their definition would leave fewer bytes than this for evidence. */
const factBytesMin = 2_000;
/** Share of the evidence budget that the opening message may use; the rest is for tool results. */
const openingShare = 0.6;

/**
 * Sends the LLM requests of one investigation. Keeps each request within the context window and the budget. The last
 * request asks for the final answer.
 */
export class LlmConversationRunner {
  readonly steps: LlmRequestStep[] = [];
  readonly dialect: LlmServerCompatibility;
  readonly signal: AbortSignal;
  ending: LlmConversationFailure | null = null;
  /** The last reply without its reasoning. */
  text = '';
  /** Size limit for the result of each pending tool call. */
  resultBytesMax = 0;
  /** The ids of the pending tool calls that exceed `callsPerStepMax`. */
  surplusCallIds: readonly (string | undefined)[] = [];
  /** The lowest reply limit that the budget forced, in tokens. */
  loweredLimit: number | null = null;
  readonly #conversation: LlmConversation;
  readonly #abort = new AbortController();
  readonly #deadlineMs: number;
  /**
   * The opening messages of the current conversation, and the index in the message history at which it starts. The
   * conversation is restarted whenever the context window is full.
   */
  #thread: { readonly opening: readonly BaseMessage[]; readonly from: number } | null = null;
  #rejected: string | null = null;
  #mustAnswer = false;

  constructor(conversation: LlmConversation) {
    this.#conversation = conversation;
    this.dialect = conversation.client.compatibility();
    this.signal = AbortSignal.any([this.#abort.signal, conversation.signal]);
    this.#deadlineMs = conversation.client.time.clock.nowMs() + conversation.allowed.timeMs;
  }

  end(ending: LlmConversationFailure): Error {
    this.ending ??= ending;
    this.#abort.abort();
    return new Error(ending.problem);
  }

  /**
   * Returns the model's next message, retrying as needed.
   * @throws Error if the conversation cannot continue; `ending` then holds the reason
   */
  async next(history: readonly BaseMessage[], invoker: (offersTools: boolean) => InvokeModel): Promise<AIMessage> {
    let [retries, backoffMs] = [0, 0];
    for (;;) {
      const planned = this.#plan(history);
      const attempt = await this.#send(planned, backoffMs, invoker(planned.offersTools));
      backoffMs = 0;
      const hasStepsLeft = this.steps.length < this.#conversation.allowed.steps;
      const mayRepair = hasStepsLeft && this.#rejected === null;
      if (attempt === 'overdue' || (attempt.ok && (attempt.message.tool_calls?.length ?? 0) > runawayCalls)) {
        if (!planned.offersTools) throw this.end({ problem: 'TOO_MANY_CALLS' });
        this.#mustAnswer = true;
      } else if (attempt.ok) {
        if (this.#accept(attempt, planned) || !mayRepair) return attempt.message;
        this.#rejected = attempt.text;
      } else if (attempt.code === 'REPLY_TRUNCATED' && attempt.retry === null && planned.offersTools && mayRepair) {
        this.#rejected = '';
      } else if (
        attempt.retry === null ||
        !hasStepsLeft ||
        (attempt.retry !== 'adapted' && !this.#mayRepeat(attempt, retries))
      ) {
        throw this.end({ problem: attempt.code, reason: attempt.reason });
      } else if (attempt.retry !== 'adapted') {
        backoffMs = exponentialBackoffMs(this.#conversation.retryMs, retries++);
      }
    }
  }

  /** A person waits for the answer to a question, but nothing can replace the reply to a brief before its deadline. */
  #mayRepeat(attempt: LlmAttempt & { ok: false }, retries: number): boolean {
    const { startsWithBrief, retryMs, client } = this.#conversation;
    if (!startsWithBrief) return retries < retriesMax;
    const hasTime = client.time.clock.nowMs() + exponentialBackoffMs(retryMs, retries) < this.#deadlineMs;
    return hasTime && retries < repeatsAfter(attempt);
  }

  get #promptBytesMax(): number {
    const { startsWithBrief, replyTokens: wanted = replyTokens } = this.#conversation;
    return startsWithBrief ? this.dialect.briefBytesMax(this.dialect.firstLimit(wanted)) : this.dialect.promptBytesMax;
  }

  /** Returns whether the reply is usable: it either calls tools or is a valid answer. */
  #accept({ message, text }: LlmAttempt & { ok: true }, planned: PlannedRequest): boolean {
    const calls = message.tool_calls?.length ?? 0;
    this.surplusCallIds = message.tool_calls?.slice(callsPerStepMax).map(({ id }) => id) ?? [];
    const availableBytes = this.#promptBytesMax - planned.bytes - llmMessageBytes([message]);
    // Leave a third of the remaining context for the next round.
    this.resultBytesMax = (2 * availableBytes) / 3 / Math.max(1, Math.min(calls, callsPerStepMax));
    this.text = text;
    return calls > 0 || this.#conversation.isValid(text);
  }

  /**
   * Plans the next request. Tools are offered only if the budget also leaves room for a final request that asks for the
   * answer.
   */
  #plan(history: readonly BaseMessage[]): PlannedRequest {
    const { allowed, price, client } = this.#conversation;
    const hasTime = this.#deadlineMs - client.time.clock.nowMs() > 2 * this.#turnMs();
    const mayLook = hasTime && this.dialect.callsTools && this.#rejected === null && !this.#mustAnswer;
    const open = mayLook ? this.#withTools(history) : null;
    const fitting = open && this.#withinBudget(open, 2, replyTokens);
    if (fitting) return fitting;
    this.#thread = null;
    // Force a final answer by sending a schema, no tools and no earlier tool calls. `tool_choice` is not used, because
    // some servers ignore it.
    const { replySchema, startsWithBrief } = this.#conversation;
    // A small server turns a schema into a grammar, which takes none of the brief's room.
    const schemaBytes = startsWithBrief && !this.dialect.has('no-schema') ? 0 : JSON.stringify(replySchema).length;
    const form = { offersTools: false, rejected: this.#rejected };
    const last = (share: number) => this.#planned(false, this.#opening(form, schemaBytes, share), schemaBytes);
    for (const tokensMin of [replyTokens, replyTokensMin]) {
      for (const share of lastShares) {
        const planned = this.#withinBudget(last(share), 1, tokensMin);
        if (planned) return planned;
      }
    }
    throw this.end({ problem: exceededBudgetCode([...this.steps, last(1).usage], allowed, price) ?? 'BUDGET_TOKENS' });
  }

  /** The time to allow for one more request. */
  #turnMs(): number {
    const durations = this.steps.map(
      ({ startMs, endMs, problem }) => (endMs - startMs) * (problem === 'REPLY_TRUNCATED' ? truncatedFactor : 1),
    );
    return lastTurnFactor * Math.max(0, ...durations);
  }

  /** The request with a reply limit at which the budget pays for `count` of them; null if that is below `tokensMin`. */
  #withinBudget(planned: PlannedRequest, count: number, tokensMin: number): PlannedRequest | null {
    const { allowed, price } = this.#conversation;
    const prompts = Array.from({ length: count }, () => ({ ...planned.usage, outputTokens: 0 }));
    const outputTokens = Math.floor(affordableOutputTokens([...this.steps, ...prompts], allowed, price) / count);
    if (outputTokens >= planned.usage.outputTokens) return planned;
    if (outputTokens < tokensMin) return null;
    this.loweredLimit = Math.min(outputTokens, this.loweredLimit ?? outputTokens);
    return { ...planned, usage: { ...planned.usage, outputTokens } };
  }

  /**
   * Plans a request that offers tools. If the conversation no longer fits the context, starts a new one that opens with
   * the evidence so far. Earlier messages cannot be trimmed, because providers sign them.
   */
  #withTools(history: readonly BaseMessage[]): PlannedRequest | null {
    const form = { offersTools: true, rejected: null };
    const toolBytes = Buffer.byteLength(JSON.stringify(this.#conversation.tool));
    const { startsWithBrief } = this.#conversation;
    const promptBytesMax = this.#promptBytesMax;
    const briefBytes = startsWithBrief ? Buffer.byteLength(this.#conversation.user(form, Infinity)) : 0;
    if (promptBytesMax - toolBytes - briefBytes - this.#conversation.system(form).length < factBytesMin) return null;
    if (this.#thread !== null) {
      const continued = this.#planned(true, [...this.#thread.opening, ...history.slice(this.#thread.from)], toolBytes);
      if (continued.bytes <= promptBytesMax) return continued;
    }
    this.#thread = {
      opening: this.#opening(form, toolBytes, startsWithBrief ? 1 : openingShare),
      from: history.length,
    };
    return this.#planned(true, this.#thread.opening, toolBytes);
  }

  #opening(form: PromptOptions, otherBytes: number, share: number): BaseMessage[] {
    const system = new SystemMessage(this.#conversation.system(form));
    const systemBytes = (this.#conversation.startsWithBrief ? proseShare : 1) * llmMessageBytes([system]);
    const availableBytes = this.#promptBytesMax - otherBytes - systemBytes;
    return [system, new HumanMessage(this.#conversation.user(form, share * availableBytes))];
  }

  #planned(offersTools: boolean, messages: readonly BaseMessage[], otherBytes: number): PlannedRequest {
    const bytes = llmMessageBytes(messages) + otherBytes;
    const { startsWithBrief, replyTokens: expected = replyTokens } = this.#conversation;
    const wanted = startsWithBrief
      ? Math.min(this.dialect.firstLimit(expected), Math.floor(this.dialect.briefContextTokens / 2))
      : Math.min(expected, Math.floor(this.dialect.contextTokens / 4));
    const usage = { inputTokens: estimatePromptTokens(bytes), outputTokens: this.dialect.outputTokens(wanted, bytes) };
    return { offersTools, messages, bytes, usage };
  }

  /** A request is charged at its maximum cost until the server reports the actual usage. */
  async #send(
    { offersTools, messages, usage }: PlannedRequest,
    backoffMs: number,
    invoke: InvokeModel,
  ): Promise<LlmAttempt | 'overdue'> {
    const { client, replySchema } = this.#conversation;
    const { signal } = this;
    const paused = await client.waitUntilReady(this.#deadlineMs, backoffMs, signal);
    if (paused !== null) throw this.end({ problem: paused.code, reason: paused.reason });
    signal.throwIfAborted();
    const startMs = client.time.clock.nowMs();
    const step = { startMs, endMs: startMs, ...usage, problem: 'NO_ANSWER' };
    this.steps.push(step);
    // A turn that stalls must not take the time of the final one. The first has nothing to be compared with.
    const overdue = new AbortController();
    const reserveMs = Math.max(this.#turnMs(), this.#conversation.allowed.timeMs / 10);
    const mayCut = offersTools && this.steps.some(({ problem }) => problem === null);
    const cancel = mayCut ? client.time.timer.setAt(this.#deadlineMs - reserveMs, () => overdue.abort()) : null;
    const call = {
      messages,
      outputTokens: usage.outputTokens,
      streams: true,
      signal: AbortSignal.any([signal, overdue.signal]),
    };
    const attempt = await client.send(offersTools ? call : { ...call, schema: replySchema }, this.dialect, invoke);
    cancel?.();
    signal.throwIfAborted();
    Object.assign(step, attempt.usage, { endMs: client.time.clock.nowMs(), problem: attempt.ok ? null : attempt.code });
    return !attempt.ok && overdue.signal.aborted ? 'overdue' : attempt;
  }
}
