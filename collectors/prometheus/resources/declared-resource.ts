import { z } from 'zod';
import { resourceSettings } from '../../../config/profile-resources.ts';

const query = z.string().trim().min(1);

export const declaredResourceSchema = z.strictObject({
  ...resourceSettings,
  used: query.describe('PromQL query for the usage; each of its series is one resource'),
  limit: z
    .union([z.number().positive(), query])
    .describe('the usage at which something fails: a number, or a PromQL query that is joined on shared labels'),
});

export type DeclaredResource = z.output<typeof declaredResourceSchema>;
