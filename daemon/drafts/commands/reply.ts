import { z } from 'zod';
import type { ListedCommand } from '../../../config/commands/acceptance.ts';
import {
  type CommandKind,
  type CommandOf,
  commandKinds,
  commandsSchema,
  isForDrafting,
} from '../../../config/commands/schema.ts';
import { customEffects, customWordKinds } from '../../../model/actions/custom-action.ts';
import { t } from '../../../model/messages/language.ts';
import { whyNotShown } from '../../../model/refusals/shown-text.ts';
import { knownWordsIn, unknownHostIn } from '../../../model/refusals/unknown-host.ts';
import { sanitizeText } from '../../../views/query/sanitize.ts';
import type { ReadApplication, ReadWorkload } from './read-workloads.ts';

/*
 * The model's reply has a form of its own. Structured output needs every key to be present and allows few unions, so an
 * empty text or list stands for "none". The form has no key for a decision, so no reply can accept anything.
 */

const reading = z.object({
  name: z.string(),
  workload: z.string(),
  purpose: z.string(),
  exec: z.array(z.string()),
  user: z.string(),
  container: z.string(),
  timeoutSeconds: z.number(),
  creates: z.string(),
  deletes: z.string(),
  credentials: z.array(z.string()),
});
const parameter = z.object({
  name: z.string(),
  oneOf: z.array(z.string()),
  printedBy: z.string(),
  is: z.enum(customWordKinds),
});
const repair = reading.extend({
  params: z.array(parameter),
  instances: z.enum(['one', 'all']),
  effects: z.array(z.enum(customEffects)),
  advice: z.enum(['ask', 'unattended']),
});

const work = z.enum(['requests', 'jobs']);
const readings = z.array(reading);
const replyShape = z.object({
  probes: z.array(reading.extend({ work })),
  inspections: readings,
  gauges: readings,
  repairs: z.array(repair),
  unprobed: z.array(z.string()),
});

function jsonSchemaOf(shape: z.ZodObject) {
  const { $schema: _, ...jsonSchema } = z.toJSONSchema(shape);
  return jsonSchema;
}

export const replySchema = jsonSchemaOf(replyShape);
export const replySchemaWithReads = jsonSchemaOf(replyShape.extend({ reads: readings }));

/** A server without structured output may leave out what is empty. */
const drafted = repair
  .extend({ work, params: z.array(parameter.partial().required({ name: true })) })
  .partial()
  .required({ name: true, workload: true, purpose: true, exec: true });
type Drafted = z.output<typeof drafted>;

const list = z.array(z.unknown()).optional();
const lists = z
  .object({ probes: list, inspections: list, gauges: list, repairs: list, unprobed: list, reads: list })
  .refine((given) => Object.keys(given).length > 0);

export interface RefusedEntry {
  readonly kind: CommandKind;
  readonly name: string;
  /** As the model wrote it. */
  readonly given: unknown;
  readonly why: string;
}

export interface ReadReply {
  readonly kept: readonly ListedCommand[];
  readonly refused: readonly RefusedEntry[];
  readonly unprobed: readonly string[];
}

const entriesMax = 25;
const readsMax = 8;

/**
 * Checks each entry by itself, so that one mistake does not cost the others. Null if the reply has none of the lists.
 * @param present the entries whose names are taken, and whose inspections a repair may name
 * @param mayRead whether the model was invited to ask for reads, which become inspections that run once
 */
export function readReply(
  reply: unknown,
  seen: ReadApplication,
  present: readonly ListedCommand[],
  mayRead = false,
): ReadReply | null {
  const { data } = lists.safeParse(reply);
  if (data === undefined) return null;
  const knownWords = knownWordsOf(seen);
  const kept: ListedCommand[] = [];
  const refused: RefusedEntry[] = [];
  for (const kind of commandKinds)
    for (const given of data[kind]?.slice(0, entriesMax) ?? []) {
      const read = readEntry(kind, given, seen, [...present, ...kept]);
      const why = typeof read === 'string' ? read : whyRefused(read, knownWords);
      const name = sanitizeText(z.object({ name: z.string() }).safeParse(given).data?.name ?? '?').slice(0, 63);
      if (why !== null) refused.push({ kind, name, given, why: sanitizeText(why) });
      else if (typeof read !== 'string') kept.push(read);
    }
  // A read that is refused is not worth a correction.
  for (const given of mayRead ? (data.reads?.slice(0, readsMax) ?? []) : []) {
    const read = readEntry('inspections', given, seen, [...present, ...kept]);
    if (typeof read !== 'string' && whyRefused(read, knownWords) === null)
      kept.push({ ...read, entry: { ...read.entry, once: true } });
  }
  const unprobed = (data.unprobed ?? []).flatMap((text) =>
    typeof text === 'string' && text.trim() !== '' ? sanitizeText(text.trim()).slice(0, 400) : [],
  );
  return { kept, refused, unprobed };
}

/** Logs are left out, because outsiders can write to them. */
function knownWordsOf({ workloads, serviceNames }: ReadApplication): Set<string> {
  const texts = workloads.flatMap(({ setup }) => [...setup.settings, ...setup.files.map(({ text }) => text)]);
  return knownWordsIn([...serviceNames, ...texts]);
}

const issueText = ({ issues: [issue] }: z.ZodError, skipped = 0) =>
  [issue?.path.slice(skipped).join('.') || [], issue?.message ?? []].flat().join(': ');

/** @returns the entry, or why it is none */
function readEntry(
  kind: CommandKind,
  given: unknown,
  { workloads }: ReadApplication,
  others: readonly ListedCommand[],
): ListedCommand | string {
  const parsed = drafted.safeParse(given);
  if (!parsed.success) return issueText(parsed.error);
  const workload = workloads.find(({ service }) => [service.name, service.id].includes(parsed.data.workload));
  if (workload === undefined) return t`${parsed.data.workload} is not one of the listed workloads`;
  if (others.some(({ entry }) => entry.name === parsed.data.name)) return t`its name is taken`;
  if (parsed.data.exec.some((word) => /\{\{\w+\}\}/.test(word) && (kind !== 'repairs' || !parameterIn(word))))
    return t`only a repair has parameters, and each is a whole argument`;
  const inspections = others.flatMap((other) =>
    other.kind === 'inspections' && !isForDrafting(other.entry) ? other.entry.name : [],
  );
  const file = commandsSchema.safeParse({
    // Stand-ins, so that the names that a repair refers to are checked.
    inspections: inspections.map((name) => ({ name, workload: name, purpose: name, exec: [name] })),
    [kind]: [entryOf(kind, parsed.data, workload)],
  });
  return file.success ? { kind, entry: file.data[kind][0]! } : issueText(file.error, 2);
}

const parameterIn = (word: string) => /^\{\{(\w+)\}\}$/.exec(word)?.[1];

function entryOf(kind: CommandKind, given: Drafted, { service, placeKeys }: ReadWorkload) {
  const { name, purpose, creates, deletes, user, container, timeoutSeconds, credentials = [], params = [] } = given;
  const isInPod = placeKeys.includes('container');
  const referenceOf = (key: string) =>
    isInPod ? { secret: 'homeostat-commands', key } : { file: `./credentials/${key}` };
  const valuesOf = ({ oneOf = [], printedBy, is = 'name' }: (typeof params)[number]) =>
    oneOf.length > 0 ? { oneOf } : printedBy ? { printedBy, is } : { any: is };
  const isFree = params.some((one) => 'any' in valuesOf(one));
  return {
    name,
    workload: service.name,
    purpose,
    ...(creates && { creates }),
    ...(deletes && { deletes }),
    ...(credentials.length > 0 && {
      credentials: Object.fromEntries(credentials.map((key) => [key, referenceOf(key)])),
    }),
    ...(user && placeKeys.includes('user') && { user }),
    ...(container && isInPod && { container }),
    exec: given.exec.map((word) => (parameterIn(word) ? { param: parameterIn(word) } : word)),
    ...(timeoutSeconds && { timeout: `${Math.min(Math.ceil(timeoutSeconds), kind === 'repairs' ? 600 : 120)}s` }),
    ...(kind === 'probes' && given.work && { work: given.work }),
    ...(kind === 'repairs' && {
      ...(params.length > 0 && { params: Object.fromEntries(params.map((one) => [one.name, valuesOf(one)])) }),
      instances: given.instances ?? 'one',
      ...(given.effects && { effects: given.effects }),
      advice: deletes || isFree || given.effects?.includes('destroys-state') ? 'ask' : (given.advice ?? 'ask'),
    }),
    draftedBy: 'model',
  };
}

function whyRefused({ entry }: ListedCommand, knownWords: ReadonlySet<string>): string | null {
  const { exec = [], params = {}, purpose, creates, deletes, user, container } = entry as CommandOf<'repairs'>;
  const words = exec.map((word) => (typeof word === 'string' ? word : '$1'));
  const choices = Object.values(params).flatMap((values) => ('oneOf' in values ? values.oneOf : []));
  const texts = [
    words.join(' '),
    ...words,
    ...choices,
    purpose,
    creates ?? '',
    deletes ?? '',
    user ?? '',
    container ?? '',
  ];
  const unshown = texts.map(whyNotShown).find((why) => why !== null);
  if (unshown) return unshown;
  const host = [words.join(' '), ...choices].map((text) => unknownHostIn(text, knownWords)).find(Boolean);
  return host ? t`it names the host ${host}, which the application’s settings do not` : null;
}
