import { z } from 'zod';
import { bytesSchema } from '../../config/units.ts';

const gibibyte = 2 ** 30;

export const resourcePatchSchema = z
  .strictObject({
    cpu: z.number().positive().default(8).describe('highest CPU request or limit of a container, in cores'),
    memory: bytesSchema.default(16 * gibibyte).describe('highest memory request or limit of a container'),
    storage: bytesSchema.default(50 * gibibyte).describe('highest ephemeral storage request or limit of a container'),
    replicas: z.int().positive().default(100).describe('highest minimum or maximum of an autoscaler'),
    taints: z.array(z.string().min(1)).default([]).describe('keys of the taints that a patch may add a toleration for'),
  })
  .prefault({})
  .describe('bounds for what `resource.patch` raises or adds');
