import { z } from 'zod';
import { customValueOf } from '../../../model/actions/custom-action.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { DraftBlame, DraftSubjects } from '../../../model/investigation/findings.ts';
import { extractJsonFromLlmReply, strictObject } from '../../../model/investigation/reply-json.ts';
import type { BriefQuestion, MenuChoice, ModelAdvice } from '../../../model/plans/brief.ts';
import { type ReplyStep, readSteps, stepsSchema } from './step-grammar.ts';

/** How long the rules wait for a reply, unless `llm.planTimeout` is set. */
export const defaultPlanTimeoutMs = 45_000;
export const briefReplyTokensMax = 800;
/** Twice what five commands of the greatest length need, with their purposes and the rest of the reply. */
export const stepsReplyTokensMax = 3_600;
/** Stands for the reply's own steps among its choices. */
const stepsId = 'STEPS';

const choicesMax = 3;
const listMax = 5;
const valuesMax = 12;
const sentenceCharsMax = 400;
/** Longer replies are rejected unparsed. A valid one has about 1,000 characters. */
const replyCharsMax = 32_000;

/** `risk` is asked for only where a choice could run unattended, and `values` where an entry has parameters. */
export const replyFields = ['harmed', 'lines', 'cause', 'culprit', 'choices', 'harmful', 'fix'];

/**
 * The JSON Schema of a reply. It uses only what both OpenAI's strict mode and llama.cpp support.
 * @param only the fields to ask for, if not the usual ones
 */
export function briefReplySchema(
  { menu, stepKinds = [] }: Pick<BriefQuestion, 'menu' | 'stepKinds'>,
  only: readonly string[] = replyFields,
): Readonly<Record<string, unknown>> {
  const sentence = { type: 'string', maxLength: sentenceCharsMax };
  const text = { type: 'string' };
  const oneOf = (ids: readonly string[]) => (ids.length > 0 ? { ...text, enum: ids } : text);
  const ids = menu.map(({ id }) => id);
  const idsWithParams = menu.flatMap(({ id, params }) => (params ? id : []));
  // No item of a list ends in free text, after which a model may end the list early.
  const fields = {
    harmed: { type: 'boolean' },
    lines: { type: 'array', items: { type: 'integer' }, maxItems: listMax },
    cause: sentence,
    culprit: { anyOf: [sentence, { type: 'null' }] },
    change: { anyOf: [text, { type: 'null' }] },
    steps: stepsSchema(stepKinds),
    mayLose: sentence,
    choices: { type: 'array', items: oneOf(only.includes('steps') ? [...ids, stepsId] : ids), maxItems: choicesMax },
    harmful: { type: 'array', items: strictObject({ why: sentence, entry: oneOf(ids) }), maxItems: listMax },
    risk: sentence,
    values: {
      type: 'array',
      items: strictObject({ name: text, value: text, entry: oneOf(idsWithParams) }),
      maxItems: valuesMax,
    },
    fix: sentence,
  };
  return strictObject(Object.fromEntries(Object.entries(fields).filter(([name]) => only.includes(name))));
}

/** Not every server enforces the schema. The fields that decide must be right, and the others may be missing. */
const replyShape = z.object({
  harmed: z.boolean(),
  cause: z.string(),
  choices: z.array(z.string()),
  culprit: z.string().nullable().catch(null),
  change: z.string().nullable().catch(null),
  lines: z.array(z.coerce.string().transform((cited) => Number(/\d+(?=\]?$)/.exec(cited)?.[0]))).catch([]),
  harmful: z
    .array(
      z.union([
        z.object({ entry: z.string(), why: z.string().catch('') }),
        z.string().transform((entry) => ({ entry, why: '' })),
      ]),
    )
    .default([]),
  risk: z.string().trim().nullish().default(''),
  values: z.array(z.object({ entry: z.string(), name: z.string(), value: z.union([z.string(), z.int()]) })).catch([]),
  steps: z.unknown().optional(),
  mayLose: z.union([z.string(), z.array(z.string()).transform((texts) => texts.join('; '))]).catch(''),
  fix: z.string().catch(''),
});

/** A valid reply. Its texts are the model's own, and are neither redacted nor escaped yet. */
export interface BriefReply {
  /** If there are steps, its choices end where those have their turn. */
  readonly advice: ModelAdvice;
  /** The entries to offer if the steps are refused or rejected. */
  readonly fallback: readonly MenuChoice[];
  readonly steps: readonly ReplyStep[];
  readonly mayLose: string;
  readonly values: z.output<typeof replyShape>['values'];
  /** It has no culprit if the model blames nothing that the agent watches, such as an outside service. */
  readonly blame: DraftBlame;
  readonly cause: string;
  /** The numbers of the lines that it cites. */
  readonly lines: readonly number[];
  readonly harmful: readonly { readonly id: string; readonly why: string }[];
  /** Why a person should decide on the repair; empty if no one need. */
  readonly risk: string;
  readonly fix: string;
}

/** Reads the model's reply to a brief. Its words only select among the entries and names that it was given. */
export function readBriefReply(
  text: string,
  question: Pick<BriefQuestion, 'menu' | 'subjects' | 'isPredicted' | 'isAboutAnomaly' | 'stepKinds'>,
  read?: DraftSubjects,
): BriefReply | { readonly error: string } {
  const value = text.length > replyCharsMax ? undefined : extractJsonFromLlmReply(text);
  if (value === undefined) return { error: 'REPLY_NOT_JSON' };
  const parsed = replyShape.safeParse(value);
  if (!parsed.success) return { error: 'REPLY_SHAPE' };
  const { harmed, cause, fix, lines, mayLose, values } = parsed.data;
  const entriesOf = (ids: readonly string[]): MenuChoice[] =>
    ids
      .flatMap((id) => question.menu.find((entry) => entry.id === id) ?? [])
      .map(({ action, target, value }) => ({ action, target, value }));
  const listedIds = [...new Set(parsed.data.choices)].slice(0, choicesMax);
  // Without a menu, the model only explains.
  const hasMenu = question.menu.length > 0;
  const chosenIds = listedIds.filter((id) => id !== stepsId || !question.stepKinds);
  const risk = parsed.data.risk ?? '';
  const isOnMenu = entriesOf(chosenIds).length === chosenIds.length;
  // To refuse a reply that names a risk would let the rules act in spite of that risk, so it only loses its choices.
  if (!isOnMenu && hasMenu && risk === '') return { error: 'STEP_NOT_OFFERED' };
  const harmful = parsed.data.harmful
    .filter(({ entry }) => !hasMenu || entriesOf([entry])[0]?.target)
    .slice(0, listMax)
    .map(({ entry, why }) => ({ id: entry, why }));
  const harmfulIds = harmful.map(({ id }) => id);
  const mayChoose = isOnMenu && (harmed || question.isPredicted);
  const choicesOf = (ids: readonly string[]): MenuChoice[] =>
    (mayChoose ? ids : [])
      .filter((id) => !harmfulIds.includes(id))
      .flatMap((id) => question.menu.filter((entry) => entry.id === id))
      .flatMap((entry) => withValues(entry, values) ?? []);
  const steps = (mayChoose || !hasMenu) && question.stepKinds ? readSteps(parsed.data.steps) : [];
  const stepsAt = steps.length === 0 ? listedIds.length : placeOfSteps(listedIds, steps);
  const chosen = choicesOf(listedIds.slice(0, stepsAt));
  const passive = { action: harmed || steps.length > 0 ? 'hand-over' : 'wait', target: null, value: null } as const;
  const choices =
    chosen.length === 0 || (steps.length > 0 && chosen.every(({ target }) => target)) ? [...chosen, passive] : chosen;
  const culprit = entityNamed(parsed.data.culprit ?? '', [...question.subjects, ...(read?.entities ?? [])]);
  const changeId = read?.changeIds.find((id) => id === parsed.data.change);
  return {
    advice: {
      isHarmed: harmed,
      choices,
      ruledOut: entriesOf(harmfulIds),
      ...(risk !== '' && { namesRisk: true }),
      ...(question.isAboutAnomaly && { isAboutAnomaly: true }),
    },
    fallback: choicesOf(listedIds.slice(stepsAt)),
    steps,
    mayLose,
    values,
    risk,
    blame: { ...(culprit && { culprit }), ...(changeId && { changeId }) },
    cause,
    lines: lines.slice(0, listMax),
    harmful,
    fix,
  };
}

/** Steps that the model gave no place come after its entries, unless such an entry is only one of those steps. */
function placeOfSteps(listedIds: readonly string[], steps: readonly ReplyStep[]): number {
  if (listedIds.includes(stepsId)) return listedIds.indexOf(stepsId);
  return steps.some((step) => step.kind === 'menu' && listedIds.includes(step.entry)) ? 0 : listedIds.length;
}

/** Null if a parameter lacks a value that its declaration allows. Only such values are kept of the model's words. */
export function withValues(
  { id, action, target, value, params }: BriefQuestion['menu'][number],
  given: z.output<typeof replyShape>['values'],
): MenuChoice | null {
  if (params === undefined) return { action, target, value };
  const values: Record<string, string | number> = {};
  for (const [name, parameter] of Object.entries(params)) {
    const text = given.find((one) => one.entry === id && one.name === name)?.value;
    const found = text === undefined ? parameter.default : customValueOf(parameter, String(text));
    if (found === undefined) return null;
    values[name] = found;
  }
  return { action, target, value, values };
}

/** Finds an entity by its key or id, or by the end of its id: `api` is `shop/api` beside `shop/admin-api`, but not beside `blog/api`. */
export function entityNamed(given: string, subjects: readonly EntityRef[]): EntityRef | undefined {
  const name = given.trim().replace(/^(workload|instance)\//, '');
  const exact = subjects.find((entity) => entityKey(entity) === given.trim()) ?? subjects.find(({ id }) => id === name);
  const shortened = subjects.filter(({ id }) => id.endsWith(`/${name}`) || id.endsWith(`-${name}`));
  const prefixOf = ({ id }: EntityRef) => id.slice(0, -name.length);
  const nearest = shortened.filter((one) => shortened.every((other) => prefixOf(other).startsWith(prefixOf(one))));
  return exact ?? (new Set(nearest.map(entityKey)).size === 1 ? nearest[0] : undefined);
}
