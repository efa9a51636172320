import { z } from 'zod';
import type { LlmUsage } from '../model/investigation/investigation.ts';
import { hourMs, minuteMs } from '../model/time.ts';
import { durationMsSchema } from './units.ts';

export const defaultBudgets = {
  perQuestion: { steps: 8, tokens: 60_000, cost: 0.25, timeMs: 90_000 },
  perDay: { steps: 400, tokens: 2_000_000, cost: 10, timeMs: 2 * hourMs },
  /** Every turn sends the conversation again, so 30 turns average 20,000 tokens. */
  perInvestigation: { steps: 30, tokens: 600_000, cost: 2, timeMs: 10 * minuteMs },
  perDayIfAlways: { steps: 1_000, tokens: 10_000_000, cost: 25, timeMs: 6 * hourMs },
} as const satisfies Record<string, LlmUsage>;

/** The defaults are only documented here, so that `compileBudgets` can tell a written limit from an omitted one. */
export function budgetSchema({ steps, tokens, cost }: LlmUsage) {
  const limit = (type: z.ZodNumber, value: number, description: string) =>
    type.min(0).optional().meta({ default: value, description });
  return z
    .strictObject({
      steps: limit(z.int(), steps, 'maximum number of requests to the model, including retries'),
      tokens: limit(z.int(), tokens, 'maximum number of tokens, prompts and replies combined'),
      cost: limit(
        z.number(),
        cost,
        'maximum cost, in the currency of `price`; without a price, each unit that you write allows 200000 tokens',
      ),
      time: durationMsSchema.optional().describe('maximum time spent waiting for the model'),
    })
    .prefault({});
}

type WrittenBudget = z.output<ReturnType<typeof budgetSchema>>;

/** What one unit of cost buys if no price is known: 5 per million tokens, about what a large hosted model charges. */
const tokensPerUnpricedCost = 200_000;

type Price = Readonly<Record<'input' | 'output', number>>;

export const isPriced = ({ input, output }: Price): boolean => input + output > 0;

/**
 * A written limit always binds, and a cost without a price binds in tokens. Only the defaults grow with
 * `llm.investigate: always`, and the day's tokens only if a cost limits them too.
 */
export function compileBudgets(
  { perQuestion, perDay, price }: Record<'perQuestion' | 'perDay', WrittenBudget> & { readonly price: Price },
  isAlways: boolean,
) {
  const compile = ({ steps, tokens, cost, time }: WrittenBudget, defaults: LlmUsage): LlmUsage => {
    const paidFor = cost === undefined || isPriced(price) ? Infinity : Math.round(cost * tokensPerUnpricedCost);
    return {
      steps: steps ?? defaults.steps,
      tokens: Math.min(tokens ?? defaults.tokens, paidFor),
      cost: cost ?? defaults.cost,
      timeMs: time ?? defaults.timeMs,
    };
  };
  const ofDay = isAlways ? defaultBudgets.perDayIfAlways : defaultBudgets.perDay;
  const costBinds = isPriced(price) || perDay.cost !== undefined;
  return {
    perQuestion: compile(perQuestion, defaultBudgets.perQuestion),
    perInvestigation: compile(perQuestion, defaultBudgets.perInvestigation),
    perDay: compile(perDay, costBinds ? ofDay : { ...ofDay, tokens: defaultBudgets.perDay.tokens }),
  };
}
