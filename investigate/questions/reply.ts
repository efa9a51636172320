import { z } from 'zod';
import { causeKinds } from '../../model/incident.ts';
import {
  extractJsonFromLlmReply,
  llmReplyLengthMax,
  strictObject,
  stripLlmReasoning,
} from '../../model/investigation/reply-json.ts';
import { writtenCommandCharsMax } from '../../model/plans/written-repair.ts';

/* JSON schema for a string in the LLM's reply. */

const text = (maxLength: number) => ({ type: 'string', maxLength });
const list = (items: object, maxItems: number) => ({ type: 'array', items, maxItems });
const orNull = (schema: object) => ({ anyOf: [schema, { type: 'null' }] });
const evidence = list(text(120), 3);

/**
 * The JSON schema of the LLM's reply. Every string and list has a maximum length, to stop a small model from repeating
 * itself endlessly.
 */
const replyFields = {
  claims: list(strictObject({ text: text(240), evidence }), 5),
  cause: orNull(
    strictObject({
      kind: { type: 'string', enum: causeKinds },
      entity: text(120),
      confidence: { type: 'number' },
      evidence,
    }),
  ),
  wouldSettle: list(text(160), 2),
  playbook: orNull(text(64)),
};

export const investigatorReplySchema = strictObject(replyFields);

/** Under `llm.writesRepairs`. A server cuts a string at its bound, so an overlong command must stay long enough to be refused. */
export const replySchemaWithCommand = strictObject({
  ...replyFields,
  command: orNull(strictObject({ target: text(120), script: text(writtenCommandCharsMax + 100) })),
});

/**
 * A lenient list schema. A single item is accepted as a list of one, and invalid items are dropped instead of failing
 * the whole reply.
 */
const listOf = <Item extends z.ZodType>(item: Item) =>
  z
    .unknown()
    .optional()
    .transform((value) => [value].flat().flatMap((one): z.output<Item>[] => item.array().safeParse([one]).data ?? []));

const ids = listOf(z.string());
/** Accepts 0.9, 90 and "90%" as the same value; anything else gives NaN. */
const confidence = z
  .unknown()
  .optional()
  .transform((value) => Number.parseFloat(String(value)))
  .transform((value) => (value > 1 ? value / 100 : value));

const suggestedCommand = z.object({ target: z.string(), script: z.string() });

export type SuggestedCommand = z.output<typeof suggestedCommand>;

const replyShape = z.object({
  claims: listOf(z.object({ text: z.string(), evidence: ids })),
  cause: z.object({ kind: z.string(), entity: z.string(), confidence, evidence: ids }).nullish().catch(null),
  wouldSettle: listOf(z.string()),
  playbook: z.string().nullish().catch(null),
  command: suggestedCommand.nullish().catch(null),
});
const hasAnswer = z.union([z.object({ claims: z.array(z.unknown()).nullable() }), z.object({ cause: z.object({}) })]);

export type InvestigatorReply = z.output<typeof replyShape>;

/** Returns undefined if the reply contains neither claims nor a cause. */
export function parseInvestigatorReply(reply: string): InvestigatorReply | undefined {
  const content = stripLlmReasoning(reply);
  const value = content.length > llmReplyLengthMax ? undefined : extractJsonFromLlmReply(content);
  return hasAnswer.safeParse(value).success ? replyShape.parse(value) : undefined;
}
