import { z } from 'zod';
import { durationMsSchema } from '../../config/units.ts';
import { phrase } from '../../model/messages/language.ts';
import { patchUrgencies } from '../../model/patching/patch.ts';
import { matchesNamePattern } from './capacity-schema.ts';

const [minuteMs, hourMs] = [60_000, 3_600_000];
const names = z.array(z.string().min(1).max(253));
// Name patterns for hosts and packages. Unsupported wildcards are rejected, because an exclusion that matched nothing
// would go unnoticed.
const patterns = z.array(
  z
    .string()
    .max(253)
    .regex(/^(?:[^*]+\*?|\*)$/, phrase('must be a name, or a prefix followed by *, such as postgresql*')),
);
const timeout = durationMsSchema.refine((ms) => ms >= 1_000 && ms <= 24 * hourMs, phrase('is not between 1s and 1d'));

const selection = (what: string) =>
  z
    .strictObject({
      include: patterns.default(['*']).describe(`${what} to patch; a name may end in \`*\``),
      exclude: patterns.default([]).describe(`${what} never to patch`),
    })
    .prefault({});

const window = z.strictObject({
  cron: z.string().describe('when it begins, as a five-field cron expression in the policy’s time zone'),
  lasts: durationMsSchema
    .refine((ms) => ms >= minuteMs, phrase('is shorter than 1m'))
    .describe('duration of the window; a host that is being patched when it closes is completed'),
});

/** The `patching:` section of the policy file. */
export const patchingSchema = z.strictObject({
  updates: z.enum(['security', 'all']).default('security').describe('which pending updates to install'),
  urgency: z.enum(patchUrgencies).default('none').describe('the lowest urgency to install'),
  packages: selection('packages'),
  hosts: selection('hosts'),
  rebootWhenDue: z.boolean().default(false).describe('also reboot hosts that ask for it, with or without a patch'),
  restartServices: z
    .boolean()
    .default(false)
    .describe('also restart services outside `units` that run replaced code after a patch'),
  ignoreServices: patterns
    .default([])
    .describe('services outside `units` that are neither judged nor restarted; a name may end in `*`'),
  windows: z.array(window).default([]).describe('when rollouts run; without one, only `patch start` starts a rollout'),
  startOutsideWindow: names.default([]).describe('groups of `people` who may start a rollout outside the windows'),
  minAge: durationMsSchema
    .default(72 * hourMs)
    .describe('minimum time between first seeing an update and installing it'),
  minAgeExploited: durationMsSchema
    .optional()
    .describe('a shorter `minAge` for updates that fix an exploited vulnerability; `minAge` by default'),
  soak: durationMsSchema.default(10 * minuteMs).describe('how long each wave is watched before the next one begins'),
  slos: names.optional().describe('SLOs that judge a patch; by default all that are not measured by pushed telemetry'),
  sloTolerance: timeout
    .default(2 * minuteMs)
    .describe('a patch counts as harmful if an SLO is missed for this long during its soak'),
  failureBudget: z
    .int()
    .min(0)
    .default(1)
    .describe(
      'number of hosts on which installation may fail before the rollout stops; a harmful patch always stops it',
    ),
  retries: z
    .int()
    .min(0)
    .max(10)
    .default(2)
    .describe('retries on a host when the package lock is held or the mirror is unreachable'),
  retryAfter: timeout.default(minuteMs).describe('delay before each retry'),
  installWithin: timeout.default(30 * minuteMs).describe('time limit of a download, a drain or an installation'),
  returnWithin: timeout.default(10 * minuteMs).describe('time limit for a host and its services to become ready again'),
  pauseAtSeverity: z
    .int()
    .min(1)
    .max(4)
    .default(3)
    .describe('an open incident of this severity or worse pauses the rollout'),
  approval: z
    .enum(['when-needed', 'always'])
    .default('when-needed')
    .describe(
      '`when-needed` requires an approval for a kernel update, for a patch without a rollback package, and if a rule or the mode requires one',
    ),
  approvalExpires: durationMsSchema
    .default(24 * hourMs)
    .describe('how long the approval request of a rollout stays open'),
});

export type PatchingPolicy = z.output<typeof patchingSchema>;

/** Whether an id matches `include` and not `exclude`. */
export function isSelectedForPatching(id: string, { include, exclude }: PatchingPolicy['hosts']): boolean {
  return include.some((name) => matchesNamePattern(id, name)) && !exclude.some((name) => matchesNamePattern(id, name));
}

export function isIgnoredService(name: string, { ignoreServices }: PatchingPolicy): boolean {
  return ignoreServices.some((pattern) => matchesNamePattern(name, pattern) || name === `${pattern}.service`);
}
