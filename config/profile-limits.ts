import { z } from 'zod';
import { phrase } from '../model/messages/language.ts';
import { limitedResources } from '../model/prediction/limit.ts';
import { namePattern } from './profile-patterns.ts';

const names = z.array(z.string().min(1)).default([]);

/** How a program's settings limit one of its resources. Of a profile's entries, the first that applies counts. */
export const profileLimit = z
  .strictObject({
    resource: z.enum(limitedResources),
    kind: z
      .enum(['cliff', 'ceiling', 'unknown', 'none'])
      .describe('work fails at a `cliff`, and growth stops without harm at a `ceiling`; `none`: no setting limits it'),
    programs: z.array(namePattern).default([]).describe('images or commands; default: those of `recognize`'),
    settings: names.describe('the arguments, variables and keys in files that set it'),
    default: z.number().positive().optional().describe('the value without a setting'),
    times: z.number().positive().default(1).describe('the bytes or items that a number without a unit stands for'),
    plus: z.number().default(0),
    lowest: z.boolean().default(false).describe('of several values the lowest counts, and not the last'),
    per: z
      .strictObject({ settings: names, default: z.union([z.int().positive(), z.literal('cores')]) })
      .optional()
      .describe('the number of processes, if each has this limit'),
    when: z
      .strictObject({ settings: names, is: namePattern, default: z.string().default('') })
      .optional()
      .describe('another setting on whose value this entry depends'),
    files: z
      .array(
        z.string().regex(/^(\/|\$[A-Z_]+\/)[\w./-]+$/, phrase('is not a path such as /etc/nginx or $PGDATA/a.conf')),
      )
      .default([])
      .describe('the files and folders that the program reads without being told'),
    idleThreads: z
      .int()
      .min(0)
      .optional()
      .describe('its threads without clients, if it starts one for each connection'),
    countsOutgoing: z.boolean().default(false).describe('its connections to other servers count too'),
  })
  .refine((entry) => entry.kind === 'none' || entry.settings.length > 0 || entry.default !== undefined, {
    message: phrase('needs `settings` or `default`'),
    path: ['settings'],
  });

export type ProfileLimit = z.output<typeof profileLimit>;
