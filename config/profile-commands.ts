import { z } from 'zod';
import { gaugeCommandSchema, inspectionCommandSchema, probeCommandSchema, repairFields } from './commands/schema.ts';
import { checkDeclaration } from './custom-actions.ts';

/** A profile knows no workload, and only the owner decides. */
const leftOut = { workload: true, draftedBy: true, accepted: true, declined: true } as const;

/** The entries of `commands.yaml` that a profile suggests for each workload that runs its program. */
export const profileCommands = z
  .strictObject({
    probes: z.array(probeCommandSchema.omit(leftOut)).default([]),
    inspections: z.array(inspectionCommandSchema.omit(leftOut)).default([]),
    gauges: z.array(gaugeCommandSchema.omit(leftOut)).default([]),
    repairs: z.array(repairFields.omit(leftOut).superRefine(checkDeclaration)).default([]),
  })
  .prefault({});
