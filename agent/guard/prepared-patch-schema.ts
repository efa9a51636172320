import { z } from 'zod';
import { patchFieldsMax, patchValueLengthMax } from '../../model/patches/resource-patch.ts';
import { widerPatches } from '../../model/patches/wider-repairs.ts';

const name = z.string().min(1);
const names = z.array(name);
const value = z.string().max(patchValueLengthMax).nullable();
const amount = z.number().min(0);
const count = z.int().min(0);
const pace = z.strictObject({ atOnce: count, slowest: count, setting: name, dropped: count.optional() });
const part = z.strictObject({ of: z.enum(['lines', 'items']), at: count, before: name, after: name });
const references = z.array(z.strictObject({ from: name, to: name }));

export const fieldSourceSchema = z.strictObject({
  owner: name,
  field: name,
  reverts: z.enum(['at-once', 'at-deploy', 'never']),
  resolve: name.optional(),
});

/** The shape of a `PreparedPatch`. Which fields it may change is up to the integration that applies it. */
export const preparedPatchSchema = z.strictObject({
  object: z.strictObject({ kind: name, namespace: name.nullable(), name }),
  revision: name,
  diff: z
    .array(z.strictObject({ field: name, before: value, after: value, index: count.optional(), part: part.optional() }))
    .min(1)
    .max(patchFieldsMax),
  workloadIds: names,
  rolledIds: names,
  surgeIds: names.optional(),
  pace: z.strictObject({ before: pace, after: pace }).optional(),
  owner: name.nullable(),
  source: fieldSourceSchema.optional(),
  dataHolderIds: names.optional(),
  demands: z.strictObject({
    wider: z.array(z.enum(widerPatches)).optional(),
    cpuCores: amount,
    memoryBytes: amount,
    storageBytes: amount,
    taints: names,
    autoscaler: z.strictObject({ raisedTo: count, ceiling: count }).optional(),
  }),
  readers: names,
  dangling: references,
  unchecked: references,
  dataVolumes: names,
});
