import { z } from 'zod';
import type { ConditionType } from '../model/conditions/condition.ts';
import { inventoryKinds } from '../model/entity.ts';
import { phrase, t } from '../model/messages/language.ts';
import type { SourceScope } from '../model/telemetry/source-scope.ts';
import { bytesSchema, durationMsSchema } from './units.ts';

/** The part of an integration's descriptor that configuration parsing needs. The caller supplies the list of kinds. */
export interface IntegrationKind {
  /** As written after `kind:`. */
  readonly kind: string;
  readonly means: string;
  /** Schema of the keys allowed beside `kind` and `name`. */
  readonly settings: z.ZodObject;
  readonly conditions?: readonly Pick<ConditionType, 'id' | 'signal'>[];
  /** The setting with which it evaluates the PromQL of SLOs. */
  readonly evaluatesSlosWith?: string;
  /** Its setting `only` defaults to `cluster.selector`. */
  readonly selectsCluster?: true;
}

/** One entry of `integrations:`. */
export interface IntegrationConfig {
  readonly kind: string;
  /** The configured name, or else the kind. Unique within a configuration. */
  readonly name: string;
  /** Whether the name was set explicitly. Only an explicit name prefixes the integration's entity ids. */
  readonly isNamed: boolean;
  /** Checked against the schema of the kind. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** Limits on the accepted telemetry; absent means no limits. */
  readonly scope?: SourceScope;
}

interface Entry {
  readonly kind: string;
  readonly name?: string | undefined;
  readonly scope?: z.output<typeof scope>;
}

const patterns = z.array(z.string().min(1).max(200)).min(1).max(100).optional();
const scope = z
  .strictObject({
    entities: patterns.describe('entities to accept, as `kind/id` with `*` as a wildcard: `instance/worker-*`'),
    metrics: patterns.describe('metrics to accept, with `*` as a wildcard: `network.*`'),
    series: z.int().min(1).optional().describe('maximum number of series'),
    bytes: bytesSchema
      .optional()
      .describe('maximum volume per minute; a log line counts as its length, a sample or a span as 16 bytes'),
    clock: durationMsSchema.optional().describe('how far its timestamps may be in the future; default: 1m'),
  })
  .optional()
  .describe('limits on the samples, log lines and spans that are accepted; `homeostat sources` shows what was dropped');

const name = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/, phrase('is not a name; write letters, digits, dots and dashes'))
  // An integration named `node` would make `node/worker-1` ambiguous with an entity key.
  .refine(
    (text) => !inventoryKinds.some((kind) => kind === text),
    phrase('is reserved for a kind of entity; choose another name'),
  )
  .optional()
  .describe('distinguishes integrations of the same kind, and prefixes the ids of its entities: `east/worker-1`');

/** The list of integrations, each checked by the schema of its kind. */
export function integrationsSchema(kinds: readonly IntegrationKind[]) {
  const [first, ...others] = kinds.map(entrySchema);
  if (first === undefined) throw new Error('no kind of integration is registered');
  return z
    .array(z.discriminatedUnion('kind', [first, ...others]))
    .min(1)
    .superRefine(refuseDuplicateNames, { when: ({ value }) => Array.isArray(value) });
}

function entrySchema({ kind, means, settings }: IntegrationKind) {
  const entry = z.strictObject({ kind: z.literal(kind).describe(means), name, ...settings.shape, scope });
  // Copy the cross-field validations from the integration's own settings schema, because spreading its fields above
  // drops them.
  return entry.check(...((settings.def.checks ?? []) as []));
}

/** Names must be unique, because operators and the journal identify integrations by name. */
function refuseDuplicateNames(entries: readonly unknown[], context: z.RefinementCtx): void {
  const names = entries.map((entry) => nameOf(entry as Entry | null));
  for (const [index, own] of names.entries()) {
    if (own === undefined || names.indexOf(own) === index) continue;
    const message = t`another integration is also named ${own}`;
    context.addIssue({ code: 'custom', message, path: [index], params: { hint: t`give each a unique \`name\`` } });
  }
}

function nameOf(entry: Entry | null): string | undefined {
  return entry?.name ?? entry?.kind;
}

export function compileIntegration(entry: Entry): IntegrationConfig {
  const { kind, name: given, scope: limits, ...settings } = entry;
  return {
    kind,
    name: given ?? kind,
    isNamed: given !== undefined,
    settings,
    ...(limits === undefined ? {} : { scope: scopeOf(limits) }),
  };
}

function scopeOf({ entities, metrics, series, bytes: bytesMax, clock }: NonNullable<Entry['scope']>): SourceScope {
  return {
    entities: entities ?? null,
    metrics: metrics ?? null,
    seriesMax: series ?? null,
    bytesPerMinuteMax: bytesMax ?? null,
    aheadMsMax: clock ?? null,
  };
}

/** The names of the series that the owner has defined under any integration's `series`. */
export function customSeriesNames(integrations: readonly IntegrationConfig[] = []): string[] {
  return integrations.flatMap(({ settings: { series } }) =>
    Array.isArray(series) ? series.map(({ name }) => String(name)) : [],
  );
}
