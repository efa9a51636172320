import { z } from 'zod';
import { phrase } from '../model/messages/language.ts';

function isPattern(text: string): boolean {
  try {
    return Boolean(new RegExp(text, 'u'));
  } catch {
    return false;
  }
}

const patternText = z.string().min(1).refine(isPattern, phrase('is not a regular expression'));
const anchored = (text: string) => new RegExp(`^(?:${text})$`, 'u');
export const namePattern = patternText.transform(anchored);
/** Sent to the server, whose RE2 has a smaller syntax. */
export const valuePattern = patternText
  .refine((text) => !/\(\?<?[=!]|\\[1-9]/.test(text), phrase('Prometheus supports no lookaround or backreference'))
  .transform(anchored);
export const metricName = z.string().regex(/^[A-Za-z_][\w:]*$/, phrase('is not the name of a metric'));
export const labelName = z.string().regex(/^[A-Za-z_]\w*$/, phrase('is not the name of a label'));

/** Matches a series if any of the labels has a matching value. */
export const labelMatch = z.strictObject({ labels: z.array(labelName).min(1), matches: valuePattern });
/** Of several labels, the first that has a value counts. */
export const namedService = z.strictObject({
  name: z.array(labelName).min(1),
  namespace: z.array(labelName).default([]),
});
export const selection = { from: metricName, where: z.record(labelName, valuePattern).default({}) };

/** A repeated group that ends in a repetition, such as `(\w+ ?)*`, takes exponential time on a hostile line. */
const nestedRepetition = /(?<!\\)[+*](\\?.\?)?\)[+*]/;
/** Each may match anywhere in a log line. */
export const linePatterns = z
  .array(
    patternText
      .refine((text) => !nestedRepetition.test(text), phrase('repeats a repetition, which a log line could stall'))
      .refine((text) => !isPattern(text) || !new RegExp(text, 'u').test(''), phrase('matches every line'))
      .transform((text) => new RegExp(text, 'mu')),
  )
  .default([]);
