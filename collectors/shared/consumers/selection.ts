import { z } from 'zod';
import { durationMsSchema } from '../../../config/units.ts';

export const consumerGroupSelection = z
  .strictObject({
    include: z
      .array(z.string().min(1))
      .default(['*'])
      .describe(
        'consumer groups to monitor, with `*` as a wildcard; a group listed by its full id never counts as abandoned',
      ),
    exclude: z
      .array(z.string().min(1))
      .default(['console-consumer-*'])
      .describe('consumer groups to ignore, with `*` as a wildcard; overrides `include`'),
    commitsEvery: z
      .record(z.string().min(1), durationMsSchema)
      .optional()
      .describe(
        'by group id, with `*` as a wildcard: the time between its runs or commits; it is stalled after 1.5 times that',
      ),
  })
  .prefault({})
  .describe('which consumer groups are monitored');
export type ConsumerGroupSelection = z.output<typeof consumerGroupSelection>;
