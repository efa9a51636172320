import { z } from 'zod';
import { bytesSchema } from '../../config/units.ts';

/** The keys of `limits` for plans that prevent a predicted failure. */
export const preventionLimitKeys = {
  allowSurge: z
    .array(z.string().min(1))
    .optional()
    .describe(
      'workloads, by id or pattern, that may run a second replica without an approval while their only one is restarted',
    ),
  volumeMax: bytesSchema.optional().describe('the largest size to which a volume may be enlarged, such as `500GiB`'),
};
