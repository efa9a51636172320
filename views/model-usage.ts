import type { DailyLlmUsage } from '../model/investigation/investigation.ts';
import { t } from '../model/messages/language.ts';

const whole = (count: number) => Math.round(count).toLocaleString('en-US');

export function modelUsageText({ model, used, limit, isPriced, anomalies }: DailyLlmUsage): string {
  const counts = t`${whole(used.tokens)} of ${whole(limit.tokens)} tokens, ${used.steps} of ${limit.steps} requests`;
  const cost = isPriced ? [t`cost ${used.cost.toFixed(2)} of ${limit.cost}`] : [];
  const ofAnomalies = anomalies ? [t`${whole(anomalies.tokens)} of those tokens for anomalies`] : [];
  return t`Model ${model} in the last 24 h: ${[counts, ...cost, ...ofAnomalies].join(', ')}`;
}

/** Empty while the model may still be asked. */
export function modelLimitTexts(usage: DailyLlmUsage | undefined): string[] {
  const setting = `llm.ask.perDay.${usage?.reached === 'timeMs' ? 'time' : usage?.reached}`;
  if (usage?.reached) return [t`The model's daily limit (${setting}) is reached, so the rules decide alone`];
  return usage?.anomalies?.isReached
    ? [t`Anomalies have used half of the model’s daily limit, so it is asked only about faults`]
    : [];
}
