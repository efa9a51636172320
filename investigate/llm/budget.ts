import type { LlmConfig } from '../../config/config.ts';
import type { LlmRequestStep, LlmUsage } from '../../model/investigation/investigation.ts';

type Price = LlmConfig['ask']['price'];
type Steps = readonly Pick<LlmRequestStep, 'inputTokens' | 'outputTokens' | 'cacheReadTokens' | 'cacheWriteTokens'>[];

/**
 * Bytes per token, for estimating usage until the server reports it. Set low on purpose: even JSON with ids and Korean
 * text average about 3.
 */
const bytesPerToken = 2.5;

/** What Anthropic charges for writing to its five-minute cache, over the price of other prompt tokens. */
const cacheWriteFactor = 1.25;

export function estimatePromptTokens(promptBytes: number): number {
  return Math.ceil(promptBytes / bytesPerToken);
}

export function totalLlmUsage(steps: Steps, price: Price): Omit<LlmUsage, 'timeMs'> {
  const total = (what: keyof Steps[number]) => steps.reduce((sum, one) => sum + (one[what] ?? 0), 0);
  const [input, output] = [total('inputTokens'), total('outputTokens')];
  const [read, written] = [total('cacheReadTokens'), total('cacheWriteTokens')];
  const { cacheRead = price.input, cacheWrite = cacheWriteFactor * price.input } = price;
  const ofInput = (input - read - written) * price.input + read * cacheRead + written * cacheWrite;
  return { steps: steps.length, tokens: input + output, cost: (ofInput + output * price.output) / 1e6 };
}

/** The code of the budget that these requests exceed, or null if they fit. */
export function exceededBudgetCode(steps: Steps, allowed: LlmUsage, price: Price): string | null {
  const most = totalLlmUsage(steps, price);
  const over = (['steps', 'tokens', 'cost'] as const).find((what) => most[what] > allowed[what]);
  return over === undefined ? null : `BUDGET_${over.toUpperCase()}`;
}

/** How many reply tokens the budget still pays for after these requests. */
export function affordableOutputTokens(steps: Steps, allowed: LlmUsage, price: Price): number {
  if (exceededBudgetCode(steps, allowed, price) !== null) return 0;
  const { tokens, cost } = totalLlmUsage(steps, price);
  const byCost = price.output > 0 ? ((allowed.cost - cost) * 1e6) / price.output : Number.POSITIVE_INFINITY;
  return Math.min(allowed.tokens - tokens, byCost);
}

/** Limit on parallel tool calls, because each may cause a request to an engine. */
export const callsPerStepMax = 8;
