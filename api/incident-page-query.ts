import { z } from 'zod';
import { incidentPageSize } from '../views/incident-page.ts';

export const incidentPageQuery = z.object({
  state: z.enum(['open', 'resolved', 'all']).default('all'),
  limit: z.coerce
    .number()
    .int()
    .min(1)
    .max(incidentPageSize.max)
    .default(incidentPageSize.usual)
    .describe('resolved incidents on a page; the first page also has every open one'),
  before: z
    .string()
    .regex(/^INC-\d{1,12}$/)
    .optional()
    .describe('the `next` of the previous page'),
});
