import { z } from 'zod';
import { strictObject } from '../../../model/investigation/reply-json.ts';
import type { StepKind } from '../../../model/plans/brief.ts';
import { readingCommandsMax } from '../../../model/plans/written-repair.ts';

/* The one grammar in which the model writes steps. It is read leniently here, and checked in `resolve-steps.ts`. */

const text = { type: 'string' };
const textOrNull = { anyOf: [text, { type: 'null' }] };
const place = { in: text, container: textOrNull };

/**
 * Each form begins with another key, as OpenAI demands. No text has a `maxLength`: a server that enforces one would cut a
 * command short, and the rest could still run.
 */
const forms: readonly { readonly kinds: readonly StepKind[]; readonly fields: object }[] = [
  { kinds: ['menu'], fields: { entry: text } },
  { kinds: ['command', 'read'], fields: { run: text, ...place, user: textOrNull } },
  { kinds: ['variable'], fields: { name: text, value: textOrNull, ...place } },
  { kinds: ['file'], fields: { path: text, old: text, new: text, restart: { type: 'boolean' }, ...place } },
  { kinds: ['action'], fields: { action: text, target: text, value: textOrNull } },
  { kinds: ['patch'], fields: { object: text, set: { type: 'array', items: text } } },
];

/** The JSON Schema of the steps. `kind` comes last, since a model may end a list early whose items end in free text. */
export function stepsSchema(offered: readonly StepKind[]): object {
  const anyOf = forms
    .filter(({ kinds }) => kinds.some((kind) => offered.includes(kind)))
    .map(({ kinds, fields }) => strictObject({ ...fields, purpose: text, kind: { ...text, enum: kinds } }));
  return { type: 'array', items: { anyOf }, maxItems: readingCommandsMax };
}

const optionalName = z
  .union([z.string(), z.int().transform(String)])
  .nullish()
  .transform((name) => name || null);
const value = z.union([z.string(), z.number().transform(String), z.boolean().transform(String)]);
const purpose = z.string().catch('');
const placed = { purpose, in: z.string(), container: optionalName };

/** While it has tools, a model writes without an enforced schema, and often gives a patch's fields as a map. */
const assignments = z.union([
  z.array(z.string()),
  z
    .record(z.string(), z.json())
    .transform((fields) =>
      Object.entries(fields).map(([field, to]) => `${field}=${typeof to === 'string' ? to : JSON.stringify(to)}`),
    ),
]);

const stepShape = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('menu'), purpose, entry: z.string() }),
  z.object({ kind: z.enum(['command', 'read']), ...placed, user: optionalName, run: z.string() }),
  z.object({ kind: z.literal('variable'), ...placed, name: z.string(), value: value.nullable() }),
  z.object({
    kind: z.literal('file'),
    ...placed,
    path: z.string(),
    old: z.string(),
    new: z.string(),
    restart: z.boolean(),
  }),
  z.object({
    kind: z.literal('action'),
    purpose,
    action: z.string(),
    target: z.string(),
    value: value.nullable().default(null),
  }),
  z.object({ kind: z.literal('patch'), purpose, object: z.string(), set: assignments }),
]);

/** A step in the model's own words, or the fields that keep it from being one. */
export type ReplyStep = z.output<typeof stepShape> | { readonly kind: 'unreadable'; readonly fields: string };

/** A step that cannot be read is kept as such, so that the rest of a repair never runs without it. */
export function readSteps(given: unknown): ReplyStep[] {
  return [given ?? []].flat().map((step) => {
    const { data, error } = stepShape.safeParse(step);
    return data ?? { kind: 'unreadable', fields: error.issues.map(({ path }) => path[0] ?? 'kind').join(', ') };
  });
}
