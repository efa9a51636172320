import { z } from 'zod';
import { durationMs, parseDurationMs, ratio } from '../../config/units.ts';
import { defaultCatalogue, newestCatalogue } from '../../model/action-versions.ts';
import { actionCatalogue } from '../../model/actions.ts';
import { causeKinds } from '../../model/incident.ts';
import { workloadRoles } from '../../model/inventory.ts';
import { effects, modes } from '../../model/verdict.ts';
import { phrase, t } from '../../model/words/language.ts';
import { capacitySchema } from './capacity-schema.ts';

/*
 * What a policy file may say. Defaults are the careful choice, and every value leaves this schema in base units:
 * milliseconds, shares of one, counts.
 */

const id = z.string().regex(/^[a-z0-9][a-z0-9-]{0,62}$/, phrase('is not an id: lower-case letters, digits and dashes'));
const count = z.int().min(1);
const restraint = z.enum(['deny', 'ask']);
const why = z
  .string()
  .min(1, phrase('is empty; it is shown when an action is denied'))
  .describe('told with every refusal');

/** `1 per 30m`: at most so many changes in any window of that length. */
const rate = z.string().transform((text, context) => {
  const match = /^(\d+) per (\S+)$/.exec(text);
  const windowMs = match === null ? null : parseDurationMs(match[2]!);
  if (match !== null && windowMs !== null && windowMs > 0) return { count: Number(match[1]), windowMs };
  const params = { hint: t`such as "1 per 30m"` };
  context.addIssue({ code: 'custom', message: t`"${text}" is not a rate`, params });
  return z.NEVER;
});

/** A share of the desired members, or a plain number of members. */
const leastHealthy = z.union([
  z
    .int()
    .min(0)
    .transform((members) => ({ members })),
  ratio.transform((share) => ({ share })),
]);

/** Limits that are there to stop us taking capacity. */
export const againstTaking = [
  'storm',
  'keepHealthy',
  'capacityAtOnce',
  'oneFailureDomainAtATime',
  'targetsAtOnce',
  'changeBudget',
  'errorBudget',
  'fixable',
  'windows',
] as const;
export type AgainstTaking = (typeof againstTaking)[number];

/** Limits that people may lift for one incident. */
const liftable = [...againstTaking, 'recovery', 'breaker', 'backOff', 'holdDown', 'personQuiet'] as const;
export type Liftable = (typeof liftable)[number];

const approval = z.strictObject({
  from: z.array(id).min(1).optional().describe('groups of `people` whose members may answer'),
  need: count.optional().describe('distinct people who must approve'),
  oneFromEach: z.boolean().optional().describe('at least one approval from every group in `from`'),
  expires: durationMs.optional().describe('an unanswered question is a deny after this long'),
});

const limits = z.strictObject({
  targetsAtOnce: count.default(1).describe('distinct targets of one plan, plans in flight included'),
  capacityAtOnce: ratio.default(0.5).describe('share of any workload that may be taken from its healthy members'),
  keepHealthy: z
    .partialRecord(z.enum(workloadRoles), leastHealthy)
    .default({})
    .describe('healthy members that must remain, per role; half where a role is not named'),
  keepQuorum: z
    .literal(true, { error: phrase('cannot be turned off: losing a quorum stops writers') })
    .default(true)
    .describe('no replica group falls below its quorum or its minimum in sync'),
  oneFailureDomainAtATime: z.boolean().default(true).describe('healthy members are taken from one zone at most'),
  changeBudget: z
    .strictObject({
      perTarget: rate.default({ count: 1, windowMs: 1_800_000 }),
      perCluster: rate.default({ count: 6, windowMs: 3_600_000 }),
    })
    .prefault({})
    .describe('the agent’s own changes per window, counting work in flight'),
  backOff: z
    .strictObject({
      first: durationMs
        .default(10_000)
        .describe('pause after the first act on an instance; it doubles, up to that of the playbook'),
      forgottenAfter: durationMs.default(600_000).describe('an instance that needed nothing for this long begins anew'),
    })
    .prefault({})
    .describe('pauses between acts on one instance'),
  dataAge: z
    .strictObject({ max: durationMs.default(60_000), effect: restraint.default('deny') })
    .prefault({})
    .describe('oldest data that a plan may rest on'),
  errorBudget: z
    .strictObject({ slo: z.string().min(1), under: ratio, effect: restraint.default('ask') })
    .optional()
    .describe('restraint while an SLO has less than this share of its error budget left'),
  storm: z
    .strictObject({ unhealthyOver: ratio.default(0.4), atLeast: count.default(3), effect: restraint.default('deny') })
    .prefault({})
    .describe('too much unhealthy at once'),
  recovery: z
    .strictObject({
      atFirst: count
        .default(3)
        .describe('instances that are started at once at first; twice as many after each group that came back'),
      setAside: z
        .array(z.union([z.enum(againstTaking), z.string().regex(/^windows\./)]))
        .optional()
        .describe(
          'written limits that do not bind a plan which only starts what is down; `windows.ID` names one window',
        ),
      keep: z
        .array(z.enum(againstTaking))
        .default([])
        .describe(
          'limits that bind such a plan in any case; without `setAside`, all others are set aside, windows too',
        ),
    })
    .prefault({})
    .describe('the way back from an outage (docs/recovery.md)'),
  fixable: z
    .strictObject({ unhealthyOver: ratio, atLeast: count.default(3), effect: restraint.default('ask') })
    .optional()
    .describe('more of one workload than this is not mended instance by instance: something under it is broken'),
  breaker: z
    .strictObject({
      failed: count.default(2),
      ineffective: count.default(2),
      within: durationMs.default(86_400_000),
      effect: restraint.default('ask'),
    })
    .prefault({})
    .describe('fixes that fail, or that succeed without helping, per target and cause; only a person resets it'),
  holdDown: z
    .partialRecord(z.enum([...causeKinds, ...workloadRoles]), durationMs)
    .default({})
    .describe('how long a condition must last before acting, per cause or role; the longest that applies'),
  restartPaused: z
    .enum(effects)
    .default('ask')
    .describe('restarting, stopping or resuming a paused container; `auto` treats it as hung'),
  personQuiet: durationMs
    .default(600_000)
    .describe(
      'how long a target is left alone after a person changed it: a restart, another number, limits, configuration or version that the agent did not send, and whatever else the engine puts a person’s name to; not an unsigned stop or removal, which looks like a fault, nor what a controller does',
    ),
});

const role = z.enum(['viewer', 'operator', 'approver', 'admin']);

const group = z
  .strictObject({
    slackGroup: z
      .string()
      .regex(/^S[A-Z0-9]{2,}$/, phrase('is not a Slack user-group id such as S0ONCALL'))
      .optional(),
    oidcGroup: z.string().min(1).optional().describe('whoever signs in to the page with this group is a member'),
    users: z
      .array(
        z
          .string()
          .regex(
            /^(unix|slack|discord|token|mtls):[^\s:]+$|^oidc:\S+$/,
            phrase('is not an identity such as unix:maria, slack:U012AB or token:ci'),
          ),
      )
      .default([]),
    role: role.default('approver').describe('what its members may do: viewer < operator < approver < admin'),
  })
  .refine((value) => value.users.length > 0 || value.slackGroup !== undefined || value.oidcGroup !== undefined, {
    message: phrase('names nobody'),
    params: { hint: phrase('add users or a slackGroup') },
  });

const override = z.strictObject({
  limits: z.array(z.enum(liftable)).min(1).describe('never a quorum, the lease, a hold or STOP'),
  by: z.array(id).min(1).describe('groups of `people`'),
  atMost: durationMs.default(3_600_000),
});

const rung = z.strictObject({
  to: id.describe('a group of `people`'),
  after: durationMs
    .default(0)
    .describe('how long after the call before it, where nobody acknowledged that; at once, where it is absent'),
});

const window = z.strictObject({
  cron: z.string().describe('when it begins'),
  lasts: durationMs,
  zone: z.string().optional().describe('IANA time zone; the policy’s own where it is not named'),
  effect: restraint,
  why,
});

const rule = z.strictObject({
  id,
  effect: z.enum(effects),
  actions: z
    .array(z.string())
    .min(1)
    .describe(
      'names of the action catalogue, or "*": it restricts every action, and grants those of `actionCatalogue`',
    ),
  when: z.string().optional().describe('CEL condition; always, where there is none'),
  approval: approval.optional().describe('may only be stricter than the policy’s own'),
  earned: z
    .strictObject({ succeededMin: count, lowerBound: ratio })
    .optional()
    .describe('an auto rule answers ask until its own verified record clears both'),
  why,
});

const fact = z.union([z.string(), z.number(), z.boolean()]);

const test = z.strictObject({
  name: z.string().optional(),
  action: z.string(),
  target: z.string().min(1),
  facts: z.record(z.string(), fact).default({}).describe('facts that differ from a calm, healthy cluster'),
  at: z.string().default('2026-01-07T12:00').describe('local time in the policy’s zone, or with an offset'),
  expect: z.enum(effects),
  by: z.string().optional().describe('the rule or limit that must have decided'),
  need: count.optional().describe('how many people must be asked'),
});

/** The policy file, version 1. */
export const policySchema = z.strictObject({
  version: z.literal(1),
  name: id,
  mode: z.enum(modes).describe('ceiling: observe < propose < guarded < autonomous'),
  timezone: z.string().min(1, phrase('is required: windows have no silent default zone')),
  people: z.record(id, group).default({}),
  modelMayChoose: z
    .array(z.string())
    .default([])
    .describe('playbooks that a language model may prefer without asking a person'),
  genericMitigations: z
    .boolean()
    .default(false)
    .describe(
      'whether to plan mitigations without a diagnosis while an SLO is at risk; rules and limits still judge them',
    ),
  limits: limits.prefault({}),
  approval: approval
    .extend({ ownRequest: z.boolean().default(false).describe('whether whoever asked may approve') })
    .prefault({}),
  escalation: z
    .array(rung)
    .min(1)
    .optional()
    .describe(
      'whom the agent calls, one group after the other, until somebody says that they are on it; else who may approve',
    ),
  overrides: z.array(override).default([]).describe('which limits people may lift for one incident, and for how long'),
  windows: z.record(id, window).default({}),
  capacity: capacitySchema
    .optional()
    .describe('plans capacity ahead of the load (docs/capacity.md); nothing is planned without it'),
  actionCatalogue: count
    .max(newestCatalogue)
    .optional()
    .describe(`version of the action catalogue whose actions "*" grants; ${defaultCatalogue} where it is absent`),
  rules: z.array(rule),
  tests: z.array(test).default([]),
});

export type PolicyFile = z.output<typeof policySchema>;
export type Limits = PolicyFile['limits'];
export type PolicyTest = PolicyFile['tests'][number];
export type Role = z.output<typeof role>;
export type PeopleGroup = PolicyFile['people'][string];

/** JSON Schema of the policy file, for editors. Names of actions are enumerated, so an editor completes them. */
export function policyJsonSchema(): Record<string, unknown> {
  const schema = z.toJSONSchema(policySchema, { io: 'input', unrepresentable: 'any' }) as Record<string, unknown>;
  const rules = (schema.properties as Record<string, { items: { properties: Record<string, { items: unknown }> } }>)
    .rules!;
  rules.items.properties.actions!.items = { enum: ['*', ...Object.keys(actionCatalogue)] };
  return { $id: 'homeostat-policy-v1.schema.json', title: 'Homeostat policy', ...schema };
}
