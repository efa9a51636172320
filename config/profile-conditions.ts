import { z } from 'zod';
import { causeIdPattern, programRoles, remedies } from '../model/conditions/condition.ts';
import { isBuiltInCause } from '../model/incident.ts';
import { phrase } from '../model/messages/language.ts';
import { labelName, linePatterns, metricName, selection } from './profile-patterns.ts';
import { durationMsSchema } from './units.ts';

const threshold = z
  .strictObject({
    ...selection,
    rate: z.boolean().default(false),
    over: metricName.optional(),
    above: z.number().optional(),
    below: z.number().optional(),
  })
  .refine(({ above, below }) => above !== undefined || below !== undefined, phrase('needs `above` or `below`'));

/** A fault of a program, and how its log, its clients' logs and its metrics show it. Its id is a cause. */
const profileCondition = z
  .strictObject({
    id: z
      .string()
      .regex(causeIdPattern, phrase('is not an id such as renderer-out-of-fonts'))
      .refine((id) => !isBuiltInCause(id), phrase('is taken by a built-in cause')),
    title: z.string().min(1).max(120),
    next: z.string().min(1).max(400),
    logs: linePatterns,
    clientLogs: linePatterns,
    begins: linePatterns,
    ends: linePatterns,
    quote: linePatterns,
    /** Alternatives, of each of which all thresholds must be passed. */
    metrics: z
      .array(z.strictObject({ all: z.array(threshold).min(1), by: z.array(labelName).default([]) }))
      .default([]),
    /** Labels that hold the name or address of the service that a series is about, if that is not its exporter. */
    subject: z.array(labelName).default([]),
    lasts: durationMsSchema.prefault('30s'),
    severity: z.literal([2, 3, 4]).default(3),
    blames: z.enum(['program', 'client']).default('program'),
    role: z.enum(programRoles).default('fault'),
    heldByClients: z.boolean().default(false),
    helps: z.array(z.enum(remedies)).default([]),
    futile: z.array(z.enum(remedies)).default([]),
    inHeap: z.boolean().default(false),
  })
  .refine(
    ({ logs, clientLogs, begins, metrics }) => [logs, clientLogs, begins, metrics].flat().length > 0,
    phrase('needs `logs`, `clientLogs`, `begins` or `metrics`'),
  )
  .refine(({ helps, futile }) => !helps.some((remedy) => futile.includes(remedy)), {
    message: phrase('lists a remedy that `helps` lists too'),
    path: ['futile'],
  });

export const profileConditions = z
  .array(profileCondition)
  .superRefine((all, context) => {
    for (const [index, { id }] of all.entries())
      if (all.findIndex((other) => other.id === id) < index)
        context.addIssue({ code: 'custom', path: [index, 'id'], message: phrase('is declared twice') });
  })
  .default([]);

export type ProfileCondition = z.output<typeof profileCondition>;
export type ProfileThreshold = z.output<typeof threshold>;
