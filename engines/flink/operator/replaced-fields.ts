import { z } from 'zod';
import { tryParseJson } from '../../../model/strings/json.ts';
import type { FlinkResource } from './resources.ts';

/** Holds what the agent replaced in `spec.job`, so that going back leaves the spec as it was, after a restart too. */
const replacedKey = 'homeostat.dev/replaced';

/** `was` is null for an absent field, and `meant` is what the operator made of that. */
const replacement = <Value extends z.ZodType>(value: Value) =>
  z.object({ was: value.nullable(), meant: value, wrote: value }).optional();
const replacements = z.object({
  parallelism: replacement(z.int()),
  state: replacement(z.enum(['running', 'suspended'])),
});
type Field = keyof z.output<typeof replacements>;

/** New values by their path below `spec`, and annotations. Undefined removes one. */
export interface FlinkSpecChange {
  readonly fields: Readonly<Record<string, string | number | undefined>>;
  readonly annotations?: Readonly<Record<string, string | undefined>>;
}

const replacementsOf = ({ metadata }: FlinkResource) =>
  replacements.safeParse(tryParseJson(metadata.annotations[replacedKey] ?? '')).data ?? {};

/** Undefined if the agent has not changed the field, or somebody else has since. */
export function replacedFlinkJobField(resource: FlinkResource, field: Field) {
  const replaced = replacementsOf(resource)[field];
  return replaced?.wrote === resource.spec.job?.[field] ? replaced : undefined;
}

/** @param byDefault what the operator uses while the field is absent or 0 */
export function flinkJobFieldChange(
  resource: FlinkResource,
  field: Field,
  to: string | number,
  byDefault: string | number,
): FlinkSpecChange {
  const { was = null } = replacedFlinkJobField(resource, field) ?? { was: resource.spec.job?.[field] };
  const meant = was || byDefault;
  const marks = JSON.stringify({
    ...replacementsOf(resource),
    [field]: to === meant ? undefined : { was, meant, wrote: to },
  });
  return {
    fields: { [`job/${field}`]: to === meant ? (was ?? undefined) : to },
    annotations: { [replacedKey]: marks === '{}' ? undefined : marks },
  };
}
