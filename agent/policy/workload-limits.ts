import { z } from 'zod';
import { durationMsSchema, ratioSchema } from '../../config/units.ts';
import { idsNamed } from '../../model/cluster/entity-alias.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { matchesIdGlob } from '../../model/strings/glob.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { changeRateSchema, leastHealthySchema } from './limit-values.ts';

const ownLimitsSchema = z
  .strictObject({
    keepHealthy: leastHealthySchema.describe('healthy members that must remain, as a count or a share'),
    capacityAtOnce: ratioSchema.describe('maximum share that may be taken out of service at once'),
    targetsAtOnce: z.int().min(1).describe('maximum number of its instances that are targets at once'),
    changeBudget: changeRateSchema.describe('changes per target, in place of `limits.changeBudget.perTarget`'),
    personQuiet: durationMsSchema.describe('how long it is left alone after an operator changed it'),
  })
  .partial();

type OwnLimits = z.output<typeof ownLimitsSchema>;
type LimitsByWorkload = Readonly<Record<string, OwnLimits>>;
type WithWorkloadLimits = { readonly workloads?: LimitsByWorkload | undefined };

/** The keys of `limits` that fit a policy to single workloads. */
export const workloadLimitKeys = {
  workloads: z
    .record(z.string().min(1), ownLimitsSchema)
    .optional()
    .describe('[limits of single workloads](rules/rollouts.md#limits-per-workload), by id or pattern'),
  allowDowntime: z
    .array(z.string().min(1))
    .optional()
    .describe('workloads, by id or pattern, whose only instance an approver may restart or roll back'),
};

/** The workload whose limits bind an entity. */
export function limitedWorkloadOf({ kind, id }: EntityRef, inventory: Inventory): string | undefined {
  if (kind === 'instance') return indexInventory(inventory).instances.get(id)?.workloadId;
  return kind === 'workload' ? id : undefined;
}

/**
 * The values of a limit that must all hold for an entity. A name replaces patterns, which replace the general value. An
 * alias replaces nothing, so that it can only restrict.
 */
export function limitValuesFor<Key extends keyof OwnLimits>(
  entity: EntityRef,
  key: Key,
  general: NonNullable<OwnLimits[Key]>,
  { workloads }: WithWorkloadLimits,
  inventory: Inventory | null,
): NonNullable<OwnLimits[Key]>[] {
  const id = workloads && inventory && limitedWorkloadOf(entity, inventory);
  if (!id) return [general];
  const valuesWhere = (matches: (name: string) => boolean) =>
    Object.entries(workloads).flatMap(([name, { [key]: value }]) => (value != null && matches(name) ? [value] : []));
  const own = [
    valuesWhere((name) => !name.includes('*') && matchesIdGlob(id, name)),
    valuesWhere((name) => matchesIdGlob(id, name)),
  ].find((values) => values.length > 0);
  return [...(own ?? [general]), ...valuesWhere((name) => idsNamed([inventory], 'workload', name).includes(id))];
}

export function mapWorkloadLimits(
  workloads: LimitsByWorkload | undefined,
  change: (limits: OwnLimits) => OwnLimits,
): LimitsByWorkload | undefined {
  return workloads && Object.fromEntries(Object.entries(workloads).map(([name, limits]) => [name, change(limits)]));
}

/** How long an entity is left alone after an operator has changed it. */
export function quietPeriodMs(
  entity: EntityRef,
  limits: WithWorkloadLimits & { readonly personQuiet: number },
  inventory: Inventory | null,
): number {
  return Math.max(...limitValuesFor(entity, 'personQuiet', limits.personQuiet, limits, inventory));
}
