import { z } from 'zod';
import { settingDiffLinesMax, writtenCommandCharsMax } from '../../model/plans/written-repair.ts';
import { fieldSourceSchema } from './prepared-patch-schema.ts';

const name = z.string().min(1);

export const preparedCommandSchema = z.strictObject({
  script: name.max(writtenCommandCharsMax),
  container: name,
  user: name.nullable(),
  runsAs: name,
  revision: name,
  inCopy: z.boolean(),
  isReading: z.boolean(),
  byHand: name.nullable(),
});

export const preparedSettingSchema = z.strictObject({
  container: name.nullable(),
  edit: z.discriminatedUnion('kind', [
    z.strictObject({ kind: z.literal('variable'), name, value: z.string().nullable() }),
    z.strictObject({ kind: z.literal('file'), path: name, before: z.string(), after: z.string() }),
  ]),
  previous: z.string().nullable(),
  diff: z.array(z.string()).min(1).max(settingDiffLinesMax),
  revision: name,
  applies: z.enum(['nothing', 'restart', 'recreate']),
  workloadIds: z.array(name),
  discards: z.array(name).nullable(),
  runsCode: z.boolean(),
  source: fieldSourceSchema,
});
