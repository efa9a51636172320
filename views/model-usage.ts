import type { DailyLlmUsage } from '../model/investigation/investigation.ts';
import { t } from '../model/messages/language.ts';

const whole = (count: number) => Math.round(count).toLocaleString('en-US');

export function modelUsageText({ model, used, limit, isPriced }: DailyLlmUsage): string {
  const counts = t`${whole(used.tokens)} of ${whole(limit.tokens)} tokens, ${used.steps} of ${limit.steps} requests`;
  const cost = isPriced ? [t`cost ${used.cost.toFixed(2)} of ${limit.cost}`] : [];
  return t`Model ${model} in the last 24 h: ${[counts, ...cost].join(', ')}`;
}

/** Empty while the model may still be asked. */
export function modelLimitTexts(usage: DailyLlmUsage | undefined): string[] {
  const setting = `llm.ask.perDay.${usage?.reached === 'timeMs' ? 'time' : usage?.reached}`;
  return usage?.reached ? [t`The model's daily limit (${setting}) is reached, so the rules decide alone`] : [];
}
