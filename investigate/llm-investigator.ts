import { redactText } from '../agent/knowledge/redact.ts';
import type { LanguageModelRequest } from '../agent/ports.ts';
import type { LlmConfig } from '../config/config.ts';
import { isPriced } from '../config/llm-budgets.ts';
import type { LlmServerConfig } from '../config/model-server.ts';
import type { DailyLlmUsage, InvestigationToolCall, LlmUsage } from '../model/investigation/investigation.ts';
import { type ToolName, toolsForModel } from '../model/investigation/investigation-tools.ts';
import { llmReplyLengthMax } from '../model/investigation/reply-json.ts';
import { isWaiting } from '../model/time.ts';
import type { ToolCall } from '../views/answers/tool-call.ts';
import { sanitizeText } from '../views/query/sanitize.ts';
import { estimatePromptTokens, exceededBudgetCode, totalLlmUsage } from './llm/budget.ts';
import type { ClockAndTimer, LlmClient } from './llm/llm-client.ts';
import type { ToolLoopResult } from './llm/tool-loop.ts';
import type { LlmConversation } from './llm/turns.ts';
import { type InvestigationPromptInput, investigationSystemPrompt, investigationUserPrompt } from './prompts.ts';
import {
  investigatorReplySchema,
  parseInvestigatorReply,
  replySchemaWithCommand,
  type SuggestedCommand,
} from './questions/reply.ts';
import { combinedReadTool } from './read-tool.ts';

export interface InvestigatorLlmConfig
  extends LlmServerConfig,
    Pick<LlmConfig, 'ask' | 'investigate' | 'writesRepairs'> {
  readonly language?: LlmConfig['language'];
  readonly retryMs?: number;
  /** Descriptions of the queries that the configured engines support. */
  readonly engineQuestions?: readonly string[];
  readonly optedIn?: readonly ToolName[];
}

interface LlmInvestigationRequest extends InvestigationPromptInput {
  /** Runs a tool that the LLM called, and records the result for later prompts and the transcript. */
  readonly look: (call: ToolCall) => Promise<InvestigationToolCall>;
}

/** Tools that would reveal the agent's own diagnosis. A benchmark can withhold them from the LLM. */
const diagnosisTools: readonly ToolName[] = ['incidents', 'journal', 'similar'];

export const zeroLlmUsage: LlmUsage = { steps: 0, tokens: 0, cost: 0, timeMs: 0 };

/** Outsiders can cause anomalies, and must not use up what the faults of the day need. */
const anomalyShare = 0.5;
/** The name under which the questions about anomalies are stored and counted. */
export const anomalyConversation = 'anomalies';

/** The tokens of a long brief with its instructions, and of the reply. */
const fullBrief = { inputTokens: 6_000, outputTokens: 800 };

/** Circuit breaker: opens after this many consecutive server failures, and allows one trial request after `restMs`. */
const breaker = {
  failuresMax: 3,
  restMs: 60_000,
  counts: /^(HTTP_|NO_ANSWER|CERTIFICATE|BUDGET_TIME|REPLY_TOO_LARGE)/,
};

/** Runs LLM investigations within the configured budgets, behind a circuit breaker. */
export class LlmInvestigator {
  readonly access: InvestigatorLlmConfig;
  readonly #time: ClockAndTimer;
  #client: LlmClient | undefined;
  #failures = 0;
  #breakerOpenUntilMs = 0;

  constructor(access: InvestigatorLlmConfig, time: ClockAndTimer) {
    this.access = access;
    this.#time = time;
  }

  get isAlways(): boolean {
    return this.access.investigate === 'always';
  }

  get investigationBudget(): LlmUsage {
    return this.access.ask[this.isAlways ? 'perInvestigation' : 'perQuestion'];
  }

  nowMs(): number {
    return this.#time.clock.nowMs();
  }

  /** Returns the budget for the next question, or a code that says why the LLM may not be called. */
  allowance(spentToday: (what: keyof LlmUsage) => number, wanted = this.access.ask.perQuestion): LlmUsage | string {
    const nowMs = this.#time.clock.nowMs();
    if (isWaiting(this.#breakerOpenUntilMs, nowMs, breaker.restMs)) return 'BREAKER_OPEN';
    if (this.#failures >= breaker.failuresMax) this.#breakerOpenUntilMs = nowMs + breaker.restMs;
    const { perDay } = this.access.ask;
    const left = (what: keyof LlmUsage) => Math.max(0, Math.min(wanted[what], perDay[what] - spentToday(what)));
    const allowed = { steps: left('steps'), tokens: left('tokens'), cost: left('cost'), timeMs: left('timeMs') };
    return Object.values(allowed).includes(0) ? 'BUDGET_DAY' : allowed;
  }

  /** What a question about an anomaly may use, after those of the last day have used `spent`. */
  allowanceForAnomaly(spent: LlmUsage, wanted: LlmUsage): LlmUsage {
    const { perDay } = this.access.ask;
    const left = (what: keyof LlmUsage) =>
      Math.max(0, Math.min(wanted[what], anomalyShare * perDay[what] - spent[what]));
    const whole = (what: keyof LlmUsage) => Math.floor(left(what));
    return { steps: whole('steps'), tokens: whole('tokens'), cost: left('cost'), timeMs: whole('timeMs') };
  }

  dailyUsage(used: LlmUsage, ofAnomalies: LlmUsage): DailyLlmUsage {
    const { perDay: limit, price } = this.access.ask;
    const needed = { ...totalLlmUsage([fullBrief], price), timeMs: 1 };
    const kinds = ['tokens', 'cost', 'steps', 'timeMs'] as const;
    const reached = kinds.find((what) => used[what] + needed[what] > limit[what]) ?? null;
    const left = this.allowanceForAnomaly(ofAnomalies, limit);
    const anomalies = { tokens: ofAnomalies.tokens, isReached: kinds.some((what) => needed[what] > left[what]) };
    return {
      model: this.access.model,
      used,
      limit,
      isPriced: isPriced(price),
      reached,
      ...(ofAnomalies.steps > 0 && { anomalies }),
    };
  }

  /** The code of the budget that one request without tools could exceed; null if it fits. */
  whyUnaffordable({ system, user, maxCompletionTokens }: LanguageModelRequest, allowed: LlmUsage): string | null {
    const inputTokens = estimatePromptTokens(Buffer.byteLength(system + user));
    return exceededBudgetCode([{ inputTokens, outputTokens: maxCompletionTokens }], allowed, this.access.ask.price);
  }

  async consult(
    request: LlmInvestigationRequest,
    signal: AbortSignal,
  ): Promise<ToolLoopResult & { readonly spent: LlmUsage; readonly command?: SuggestedCommand }> {
    const result = await this.converse({
      system: (form) => investigationSystemPrompt(request, form),
      user: (form, bytesMax) => investigationUserPrompt(request, form, bytesMax),
      tool: this.readTool(request.look, { withheld: request.isBlind ? diagnosisTools : [] }),
      replySchema: request.takesCommand ? replySchemaWithCommand : investigatorReplySchema,
      isValid: (text) => parseInvestigatorReply(text) !== undefined,
      allowed: request.allowed,
      signal,
    });
    if (!('text' in result.reply)) return result;
    // Redaction would change a command, which is shown as it was written or not at all.
    const command = request.takesCommand && parseInvestigatorReply(result.reply.text)?.command;
    return { ...result, reply: { text: withoutSecrets(result.reply.text) }, ...(command && { command }) };
  }

  readTool(
    look: LlmInvestigationRequest['look'],
    {
      withheld = [],
      startsWithBrief = false,
    }: { readonly withheld?: readonly ToolName[]; readonly startsWithBrief?: boolean } = {},
  ): LlmConversation['tool'] {
    const { investigate, engineQuestions = [], optedIn } = this.access;
    const offered = toolsForModel(
      { isDetailed: Boolean(investigate), mayInspect: investigate === 'always' },
      optedIn,
    ).filter((tool) => !withheld.includes(tool));
    return combinedReadTool(offered, engineQuestions, look, startsWithBrief);
  }

  /** Runs one tool loop. The text of the reply is not redacted. */
  async converse(
    conversation: Omit<LlmConversation, 'client' | 'price' | 'retryMs'>,
  ): Promise<ToolLoopResult & { readonly spent: LlmUsage }> {
    const { runToolLoop } = await import('./llm/tool-loop.ts');
    const { LlmClient } = await import('./llm/llm-client.ts');
    this.#client ??= new LlmClient(this.access, this.#time);
    const { ask, retryMs = 1_000 } = this.access;
    const { clock } = this.#time;
    const startMs = clock.nowMs();
    const result = await runToolLoop({ ...conversation, client: this.#client, price: ask.price, retryMs });
    const { reply, steps } = result;
    this.#failures = 'problem' in reply && breaker.counts.test(reply.problem) ? this.#failures + 1 : 0;
    this.#breakerOpenUntilMs = this.#failures >= breaker.failuresMax ? clock.nowMs() + breaker.restMs : 0;
    const spent = { ...totalLlmUsage(steps, ask.price), timeMs: clock.nowMs() - startMs };
    if ('text' in reply) return { ...result, spent };
    return { reply: { ...reply, ...(reply.reason && { reason: sanitizeText(reply.reason) }) }, steps, spent };
  }
}

/**
 * Redacts secrets in an LLM reply. The text between quotation marks is redacted piece by piece, so that JSON stays
 * valid.
 */
function withoutSecrets(reply: string): string {
  return reply
    .slice(0, 2 * llmReplyLengthMax)
    .replace(/(?:[^"\\]|\\.)+/g, (piece) => redactText(piece.replaceAll('\\"', "'")));
}
