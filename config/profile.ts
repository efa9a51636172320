import { z } from 'zod';
import { memoizeWeak } from '../model/collections/memoize.ts';
import { phrase } from '../model/messages/language.ts';
import { profileCommands } from './profile-commands.ts';
import { profileConcurrency } from './profile-concurrency.ts';
import { profileConditions } from './profile-conditions.ts';
import { profileLimit } from './profile-limits.ts';
import {
  labelMatch,
  labelName,
  linePatterns,
  metricName,
  namedService,
  namePattern,
  selection,
} from './profile-patterns.ts';
import { profileQueues } from './profile-queues.ts';
import { profileResource } from './profile-resources.ts';
import { profileSli } from './profile-slis.ts';
import { durationMsSchema } from './units.ts';

const metricMapping = z
  .strictObject({
    name: z.enum(['work.completed', 'work.errors', 'work.duration', 'work.active', 'work.blocked']),
    ...selection,
    per: metricName.optional(),
    times: z.number().positive().default(1),
    minus: z.number().default(0),
    while: z.array(z.strictObject({ ...selection, above: z.number() })).default([]),
  })
  .refine(({ name, per }) => per === undefined || name === 'work.duration', {
    message: phrase('only work.duration takes `per`'),
    path: ['per'],
  });

const counted = {
  counters: z.array(namePattern).default([]),
  durations: z.array(namePattern).default([]),
  unit: z.enum(['s', 'ms']).default('s'),
  failed: z.array(labelMatch).default([]),
  where: selection.where,
};

const requests = z.strictObject({
  protocol: z.string().default('http'),
  ...counted,
  repeatedBy: labelName.optional(),
  service: namedService.optional(),
});

const calls = z.strictObject({
  ...counted,
  callee: namedService,
  caller: z.union([z.enum(['target', 'unknown']), namedService]).default('target'),
});

const recognition = z.strictObject({
  images: z.array(namePattern).default([]),
  commands: z.array(namePattern).default([]),
  ports: z.array(z.int().min(1).max(65_535)).default([]),
  metrics: z.array(namePattern).default([]),
  logs: linePatterns,
});

const draft = z.strictObject({
  workloads: z.array(z.string().min(1)).min(1),
  model: z.string().min(1).optional(),
  confirmed: z.boolean().default(false),
  confirmedBy: z.string().min(1).optional(),
});

const files = z.array(z.string().min(1)).default([]);

const profileTest = z
  .strictObject({
    name: z.string().min(1),
    scrapes: files,
    logs: files,
    clientLogs: files,
    causes: z.array(z.string()).optional(),
    every: durationMsSchema.prefault('15s'),
    expect: z.record(z.string(), z.number().nullable()).optional(),
  })
  .refine(
    ({ scrapes, logs, clientLogs }) => [scrapes, logs, clientLogs].flat().length > 0,
    phrase('needs `scrapes`, `logs` or `clientLogs`'),
  )
  .refine(({ expect, causes }) => (expect ?? causes) !== undefined, phrase('needs `expect` or `causes`'));

/** The format of `profile.yaml`; docs/reference/rules/profiles.md describes its keys. */
export const profileSchema = z
  .strictObject({
    version: z.literal(1),
    description: z.string().min(1),
    generic: z.boolean().default(false),
    draft: draft.optional(),
    recognize: recognition.prefault({}),
    embedded: z.boolean().default(false),
    exporter: z.strictObject({ name: z.string().min(1), shows: z.string().min(1) }).optional(),
    holdsData: z.boolean().default(false),
    keepsDataInMemory: z.boolean().default(false),
    persistsWith: z.array(z.string().min(1)).default([]),
    runsOnceWith: z.array(z.string().min(1)).default([]),
    concurrency: profileConcurrency,
    conditions: profileConditions,
    commands: profileCommands,
    up: metricName.optional(),
    absentWhenZero: z.array(metricName).default([]),
    workerLabel: labelName.optional(),
    queueLabel: labelName.optional(),
    queues: profileQueues.optional(),
    ignore: z.array(labelMatch).default([]),
    requests: requests.optional(),
    calls: z.array(calls).default([]),
    slis: z.array(profileSli).default([]),
    notWork: z.array(namePattern).default([]),
    metrics: z.array(metricMapping).default([]),
    resources: z.array(profileResource).default([]),
    limits: z.array(profileLimit).default([]),
    tests: z.array(profileTest).default([]),
  })
  .refine(({ up, absentWhenZero }) => up !== undefined || absentWhenZero.length === 0, {
    message: phrase('needs `up`'),
    path: ['absentWhenZero'],
  });

/** What the agent knows about one program. It is named after its folder. */
export interface Profile extends Readonly<z.output<typeof profileSchema>> {
  readonly name: string;
  readonly file: string;
}

export const isUnconfirmed = ({ draft }: Pick<Profile, 'draft'>): boolean => draft?.confirmed === false;

/** A role or a named fault would make a repair ask, so a draft says neither before its owner has confirmed it. */
export const profileInForce = memoizeWeak(
  (profile: Profile): Profile =>
    isUnconfirmed(profile)
      ? { ...profile, holdsData: false, keepsDataInMemory: false, runsOnceWith: [], conditions: [] }
      : profile,
);

/** The profiles that give samples, faults and resources. These do not say where they come from, as an SLI does. */
export const confirmedAmong = memoizeWeak((profiles: readonly Profile[]) =>
  profiles.some(isUnconfirmed) ? profiles.filter((profile) => !isUnconfirmed(profile)) : profiles,
);

export type LabelMatch = z.output<typeof labelMatch>;
export type ProfileMetric = z.output<typeof metricMapping>;
export type ProfileRequests = z.output<typeof requests>;
export type ProfileCalls = z.output<typeof calls>;

/** Whether a profile says that a metric counts no work of the program that exports it. */
export const isNotWork = (profiles: readonly Profile[], metric: string): boolean =>
  profiles.some(({ notWork }) => notWork.some((pattern) => pattern.test(metric)));

export function matchesAnyLabel(rules: readonly LabelMatch[], values: Readonly<Record<string, string>>): boolean {
  return rules.some(({ labels, matches }) => labels.some((label) => matches.test(values[label] ?? '')));
}
