import { z } from 'zod';
import type { DraftBrief } from '../../../model/investigation/investigated-draft.ts';
import { extractJsonFromLlmReply, strictObject } from '../../../model/investigation/reply-json.ts';
import { patchFieldsMax } from '../../../model/patches/resource-patch.ts';
import { proposalStepsMax } from '../../../model/plans/proposal.ts';

export const draftEvidenceMax = 5;
export const draftReasonCharsMax = 400;
export const draftCauseCharsMax = 800;
export const draftListMax = 5;
const replyCharsMax = 32_000;
/** llama.cpp refuses a grammar that repeats a rule 2,000 times. */
const assignmentCharsMax = 1_500;

/* While it has tools, a model writes without an enforced schema. So the usual slips are read as what they mean. */

const anyObject = z.record(z.string(), z.unknown());
const prose = z.union([
  z.string(),
  z.number().transform(String),
  anyObject.transform((fields) =>
    Object.values(fields)
      .filter((value) => typeof value === 'string')
      .join(': '),
  ),
]);
const listOf = (item: z.ZodType<string>) =>
  z
    .union([z.array(item), item.transform((text) => [text])])
    .nullish()
    .transform((list) => [...new Set(list)].filter(Boolean));
const assignment = (field: string, value: unknown) =>
  `${field}=${typeof value === 'string' ? value : JSON.stringify(value)}`;
const assignments = z.union([
  listOf(
    z.union([
      z.string(),
      z.object({ field: z.string(), value: z.json() }).transform(({ field, value }) => assignment(field, value)),
    ]),
  ),
  anyObject.transform((fields) => Object.entries(fields).map(([field, value]) => assignment(field, value))),
]);
const move = z
  .object({ action: z.string(), target: z.string(), value: prose.nullish() })
  .transform(({ action, target, value }) => [action, target, value].filter(Boolean).join(':'));
const entity = z.object({ kind: z.string(), id: z.string() }).transform(({ kind, id }) => `${kind}/${id}`);
const notes = listOf(prose).catch([]);
const sentence = prose.optional().catch(undefined);

const replyShape = z.object({
  cause: sentence,
  rootcause: sentence,
  diagnosis: sentence,
  reason: sentence,
  culprit: z.union([entity, sentence]).optional(),
  change: sentence,
  evidence: listOf(z.union([z.object({ id: z.string() }).transform(({ id }) => id), prose])).catch([]),
  ruledout: notes,
  nextsteps: notes,
  // An unreadable change is kept as one that the checks refuse, so that the diagnosis survives it.
  steps: listOf(z.union([move, prose])).catch(['?']),
  patch: z.object({ object: z.string(), set: assignments }).nullable().default(null).catch({ object: '?', set: [] }),
});

export type InvestigatedDraft = NonNullable<ReturnType<typeof parseInvestigatedDraft>>;

export function parseInvestigatedDraft(text: string) {
  const given = text.length > replyCharsMax ? {} : anyObject.catch({}).parse(extractJsonFromLlmReply(text));
  const entries = Object.entries(given).map(([key, value]) => [key.replaceAll('_', '').toLowerCase(), value]);
  const { evidence, steps, patch, ...read } = replyShape.parse(Object.fromEntries(entries));
  const cause = read.cause ?? read.rootcause ?? read.diagnosis ?? read.reason;
  if (cause === undefined) return undefined;
  return {
    cause,
    ...(read.culprit && { culprit: read.culprit }),
    ...(read.change && { change: read.change }),
    evidence,
    ruledOut: read.ruledout,
    nextSteps: read.nextsteps,
    steps,
    patch: patch?.object ? patch : null,
  };
}

/* The reply schemas use only what both OpenAI's strict mode and llama.cpp support. */

const shortText = { type: 'string', maxLength: draftReasonCharsMax };
const arrayOf = (items: object, maxItems: number) => ({ type: 'array', items, maxItems });

export function investigatedDraftSchema({
  moves,
  mayPatch,
  actions,
}: Pick<DraftBrief, 'moves' | 'mayPatch' | 'actions'>) {
  const textOrNull = { anyOf: [shortText, { type: 'null' }] };
  return strictObject({
    evidence: arrayOf(shortText, draftEvidenceMax),
    cause: { ...shortText, maxLength: draftCauseCharsMax },
    ruledOut: arrayOf(shortText, draftListMax),
    nextSteps: arrayOf(shortText, draftListMax),
    ...(moves.length > 0 && { steps: arrayOf({ type: 'string', enum: moves }, proposalStepsMax) }),
    ...(actions && { culprit: textOrNull, change: textOrNull }),
    ...(actions?.length && { steps: arrayOf(shortText, proposalStepsMax) }),
    ...(mayPatch && {
      patch: {
        anyOf: [
          strictObject({
            object: shortText,
            set: arrayOf({ ...shortText, maxLength: assignmentCharsMax }, patchFieldsMax),
          }),
          { type: 'null' },
        ],
      },
    }),
  });
}
