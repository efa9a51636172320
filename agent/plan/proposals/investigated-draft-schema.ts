import { z } from 'zod';
import type { DraftBrief } from '../../../model/investigated-draft.ts';
import { proposalStepsMax } from '../../../model/proposal.ts';
import { extractJsonFromLlmReply } from '../../../model/reply-json.ts';
import { patchFieldsMax } from '../../../model/resource-patch.ts';

export const draftEvidenceMax = 5;
export const draftReasonCharsMax = 400;
const replyCharsMax = 16_000;

const texts = z
  .array(z.string())
  .nullish()
  .transform((list) => [...new Set(list)]);
const replyShape = z.object({
  evidence: texts,
  reason: z.string(),
  steps: texts,
  patch: z
    .object({ object: z.string(), set: z.array(z.string()).max(patchFieldsMax) })
    .nullable()
    .default(null),
});

export type InvestigatedDraft = z.output<typeof replyShape>;

export function parseInvestigatedDraft(text: string): InvestigatedDraft | undefined {
  return text.length > replyCharsMax ? undefined : replyShape.safeParse(extractJsonFromLlmReply(text)).data;
}

/** Uses only what both OpenAI's strict mode and llama.cpp support. */
export function investigatedDraftSchema({ moves, mayPatch }: DraftBrief) {
  const text = { type: 'string', maxLength: draftReasonCharsMax };
  const list = (items: object, maxItems: number) => ({ type: 'array', items, maxItems });
  const record = (properties: object) => ({
    type: 'object',
    additionalProperties: false,
    required: Object.keys(properties),
    properties,
  });
  return record({
    evidence: list(text, draftEvidenceMax),
    reason: text,
    ...(moves.length > 0 && { steps: list({ type: 'string', enum: moves }, proposalStepsMax) }),
    ...(mayPatch && {
      patch: { anyOf: [record({ object: text, set: list(text, patchFieldsMax) }), { type: 'null' }] },
    }),
  });
}
