import { z } from 'zod';
import { durationMsSchema, ratioSchema } from '../../config/units.ts';
import { defaultActionCatalogueVersion, newestActionCatalogueVersion } from '../../model/actions/action-versions.ts';
import { causeKinds } from '../../model/incident.ts';
import { workloadRoles } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { agentModes, verdictEffects } from '../../model/verdict.ts';
import { capacitySchema } from './capacity-schema.ts';
import { containmentSchema } from './containment-schema.ts';
import { changeRateSchema, leastHealthySchema } from './limit-values.ts';
import { nodeDisruptionSchema } from './node-schema.ts';
import { patchingSchema } from './patching-schema.ts';
import { presetNames } from './presets.ts';
import { preventionLimitKeys } from './prevention-schema.ts';
import { resourcePatchSchema } from './resource-patch-schema.ts';
import { securitySchema, selfApprovalKeys } from './security-schema.ts';
import { selectorSchema } from './selector.ts';
import { workloadLimitKeys } from './workload-limits.ts';

/*
 * Schema of the policy file. Defaults are conservative, and all values are converted to base units: milliseconds,
 * ratios and counts.
 */

const id = z.string().regex(/^[a-z0-9][a-z0-9-]{0,62}$/, phrase('is not an id: lower-case letters, digits and dashes'));
const count = z.int().min(1);
const optIn = (description: string) => z.boolean().default(false).describe(description);
const restraint = z.enum(['deny', 'ask']).describe('the verdict while this restriction applies');
const why = z
  .string()
  .min(1, phrase('is empty; it is shown when an action is denied'))
  .describe('the reason, shown in verdicts');

/** Limits that keep the agent from removing too much capacity. */
export const disruptionLimits = [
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

/** Limits that operators may override for one incident. */
const overridableLimits = [
  ...disruptionLimits,
  'recovery',
  'breaker',
  'backOff',
  'holdDown',
  'personQuiet',
  'nodeDisruption',
] as const;
export type OverridableLimit = (typeof overridableLimits)[number];

const approval = z.strictObject({
  from: z
    .array(id)
    .min(1)
    .optional()
    .describe(
      'groups of `people` whose members may approve; by default every group with the role `approver` or `admin`',
    ),
  need: count.optional().describe('number of distinct people who must approve; 1 by default'),
  oneFromEach: z.boolean().optional().describe('at least one approval from every group in `from`'),
  expires: durationMsSchema
    .optional()
    .describe('an unanswered approval request is denied after this time; 10m by default'),
});

const limits = z.strictObject({
  targetsAtOnce: count.default(1).describe('maximum number of distinct targets, counting plans in flight'),
  scope: z
    .enum(['cluster', 'namespace'])
    .default('cluster')
    .describe(
      'scope in which running plans count toward `targetsAtOnce` and `oneFailureDomainAtATime`; a plan on a node counts in every scope',
    ),
  capacityAtOnce: ratioSchema
    .default(0.5)
    .describe('maximum share of a workload whose healthy members may be taken out of service at once'),
  keepHealthy: z
    .partialRecord(z.enum(workloadRoles), leastHealthySchema)
    .default({})
    .describe(
      'healthy members that must remain, per workload role, as a count or a share; 50% for a role that is not listed',
    ),
  keepQuorum: z
    .literal(true, { error: phrase('cannot be turned off: losing a quorum stops writers') })
    .default(true)
    .describe('no replica group may lose its quorum or fall below its minimum of in-sync replicas (ISR)'),
  oneFailureDomainAtATime: z.boolean().default(true).describe('healthy members are taken from one zone at most'),
  changeBudget: z
    .strictObject({
      perTarget: changeRateSchema.default({ count: 1, windowMs: 1_800_000 }).describe('changes per target'),
      perCluster: changeRateSchema.default({ count: 6, windowMs: 3_600_000 }).describe('changes in the whole cluster'),
    })
    .prefault({})
    .describe('rate limit on the agent’s own changes, counting plans in flight'),
  nodeDisruption: nodeDisruptionSchema,
  backOff: z
    .strictObject({
      first: durationMsSchema
        .default(10_000)
        .describe('wait after the first action on an instance; it doubles, up to the playbook’s cooldown'),
      forgottenAfter: durationMsSchema
        .default(600_000)
        .describe('the back-off resets after this time without an action'),
    })
    .prefault({})
    .describe('back-off between actions on one instance'),
  dataAge: z
    .strictObject({ max: durationMsSchema.default(60_000).describe('maximum age'), effect: restraint.default('deny') })
    .prefault({})
    .describe('restricts plans that are based on stale telemetry'),
  errorBudget: z
    .strictObject({
      slo: z.string().min(1).describe('id of an SLO in the configuration'),
      under: ratioSchema.describe('share of the error budget'),
      effect: restraint.default('ask'),
    })
    .optional()
    .describe('restricts actions while an SLO has less than a share of its error budget left, or is not measured'),
  storm: z
    .strictObject({
      unhealthyOver: ratioSchema.default(0.4).describe('share of all instances'),
      atLeast: count.default(3).describe('minimum number of unhealthy instances'),
      effect: restraint.default('deny'),
      allowReschedule: z
        .boolean()
        .default(false)
        .describe('allow draining the lost nodes when the storm is the loss of one node or zone'),
      allowScaleOut: z
        .boolean()
        .default(false)
        .describe('during a storm, allow scaling out a workload that has replicas on a failed node'),
    })
    .prefault({})
    .describe('restricts actions while much of the cluster, across several workloads, is unhealthy'),
  recovery: z
    .strictObject({
      atFirst: count
        .default(3)
        .describe('size of the first group of instances to start; it doubles after each group that recovers'),
      setAside: z
        .array(z.union([z.enum(disruptionLimits), z.string().regex(/^windows\./)]))
        .optional()
        .describe(
          'configured limits that are waived for a plan that only starts what is down; `windows.ID` names one window',
        ),
      keep: z
        .array(z.enum(disruptionLimits))
        .default([])
        .describe('limits that always apply to such a plan, even at their defaults'),
    })
    .prefault({})
    .describe('limits for plans that only start what is down (docs/reference/rules/recovery.md)'),
  fixable: z
    .strictObject({
      unhealthyOver: ratioSchema.describe('share of the workload’s instances'),
      atLeast: count.default(3).describe('minimum number of unhealthy instances'),
      effect: restraint.default('ask'),
    })
    .optional()
    .describe(
      'restricts remediation of single instances while much of their workload is unhealthy, which suggests a shared cause',
    ),
  breaker: z
    .strictObject({
      failed: count.default(2).describe('number of failed remediations that opens the breaker'),
      ineffective: count.default(2).describe('number of remediations without a lasting effect that opens the breaker'),
      within: durationMsSchema.default(86_400_000).describe('time window for both counts'),
      effect: restraint.default('ask'),
    })
    .prefault({})
    .describe('circuit breaker per target and cause; it stays open until `homeostat breaker reset`'),
  holdDown: z
    .partialRecord(z.enum([...causeKinds, ...workloadRoles]), durationMsSchema)
    .default({})
    .describe('how long a condition must last before acting, per cause or role; the longest that applies'),
  resourcePatch: resourcePatchSchema,
  undoProtections: z
    .boolean()
    .optional()
    .describe('whether an approver may undo a change although that removes a protection, such as a NetworkPolicy'),
  ...workloadLimitKeys,
  ...preventionLimitKeys,
  restartPaused: z
    .enum(verdictEffects)
    .default('ask')
    .describe('verdict for restarting, stopping or resuming a paused container; `auto` treats it as hung'),
  personQuiet: durationMsSchema
    .default(600_000)
    .describe(
      'how long a target is left alone after an operator changed it: a restart, scaling, new limits, configuration or version, or any change that the engine attributes to a person. Changes by controllers, and unattributed stops or removals, do not count',
    ),
});

const role = z.enum(['viewer', 'operator', 'approver', 'admin']);

const group = z
  .strictObject({
    slackGroup: z
      .string()
      .regex(/^S[A-Z0-9]{2,}$/, phrase('is not a Slack user-group id such as S0ONCALL'))
      .optional()
      .describe('id of a Slack user group whose members belong to this group'),
    oidcGroup: z
      .string()
      .min(1)
      .optional()
      .describe('OpenID Connect group whose members belong to this group in the web UI'),
    users: z
      .array(
        z
          .string()
          .regex(
            /^(unix|slack|discord|token|mtls):[^\s:]+$|^oidc:\S+$/,
            phrase('is not an identity such as unix:maria, slack:U012AB or token:ci'),
          ),
      )
      .default([])
      .describe('identities: unix:NAME, token:ID, mtls:CN, slack:ID, discord:ID or oidc:SUBJECT'),
    role: role.default('approver').describe('what its members may do: viewer < operator < approver < admin'),
  })
  .refine((value) => value.users.length > 0 || value.slackGroup !== undefined || value.oidcGroup !== undefined, {
    message: phrase('has no members'),
    params: { hint: phrase('add users or a slackGroup') },
  });

const override = z.strictObject({
  limits: z
    .array(z.enum(overridableLimits))
    .min(1)
    .describe('limits that may be overridden; never a quorum, the lease, a hold or STOP'),
  by: z.array(id).min(1).describe('groups of `people`'),
  atMost: durationMsSchema.default(3_600_000).describe('longest duration of an override'),
});

const escalationLevel = z.strictObject({
  to: id.describe('a group of `people`'),
  after: durationMsSchema.default(0).describe('delay after the previous page, if that was not acknowledged'),
});

const window = z.strictObject({
  cron: z.string().optional().describe('when it begins, as a five-field cron expression'),
  lasts: durationMsSchema.optional().describe('its duration, with `cron`; a change of the clocks never shortens it'),
  from: z
    .string()
    .optional()
    .describe('instead of `cron`, its first day: `2026-12-20`, `2026-12-20T18:00`, or `12-20` for every year'),
  to: z.string().optional().describe('its last day, which is included, or the time at which it ends'),
  zone: z.string().optional().describe('IANA time zone; default: the policy’s `timezone`'),
  allowPages: z
    .boolean()
    .optional()
    .describe('whether `person.page` passes; default: true between dates, false with `cron`'),
  effect: restraint,
  why,
});

const rule = z.strictObject({
  id: id.describe('unique name, shown in verdicts'),
  effect: z.enum(verdictEffects).describe('the verdict for the actions that it matches'),
  actions: z
    .array(z.string())
    .min(1)
    .describe(
      'action names, or patterns such as `instance.*` and `"*"`. A pattern restricts all that it covers, but grants neither containment nor actions newer than `actionCatalogue`',
    ),
  match: selectorSchema
    .optional()
    .describe(
      'what the rule applies to ([selectors](conditions.md#selectors)); every key must hold, and takes one value or a list',
    ),
  when: z
    .string()
    .optional()
    .describe('CEL [condition](conditions.md); a rule without `match` and `when` always matches'),
  approval: approval
    .optional()
    .describe('`from`, `need`, `oneFromEach` and `expires` for this rule; may only be stricter than `approval`'),
  evidence: z
    .enum(['engine', 'queried', 'proven'])
    .optional()
    .describe(
      '`queried` lets an `auto` rule act unattended on [queried evidence](rules/evidence.md); with `proven` it matches only [what the guard has proven](rules/autonomy.md), which then stands in for an approver',
    ),
  earned: z
    .strictObject({
      succeededMin: count.describe('minimum number of verified successes'),
      lowerBound: ratioSchema.describe('minimum lower confidence bound of the success rate'),
    })
    .optional()
    .describe('earned autonomy: an `auto` rule requires approval until its track record meets both thresholds'),
  why,
});

const fact = z.union([z.string(), z.number(), z.boolean()]);

const test = z.strictObject({
  name: z.string().optional().describe('shown when the test fails'),
  action: z.string().describe('the action to judge'),
  target: z.string().min(1).describe('id of its target'),
  facts: z.record(z.string(), fact).default({}).describe('facts that differ from those of a healthy cluster'),
  at: z.string().default('2026-01-07T12:00').describe('local time in the policy’s zone, or with an offset'),
  expect: z.enum(verdictEffects).describe('the expected verdict'),
  by: z.string().optional().describe('the rule or limit that must have decided'),
  need: count.optional().describe('the expected number of approvals'),
});

/** The policy file, version 1. */
export const policySchema = z.strictObject({
  version: z.literal(1).describe('version of this format'),
  name: id.describe('name of the policy'),
  extends: z
    .enum(presetNames)
    .optional()
    .describe('the [preset](rules/presets.md) that supplies `mode`, `rules` and more'),
  mode: z.enum(agentModes).describe('upper limit on autonomy: observe < propose < guarded < autonomous'),
  timezone: z
    .string()
    .min(1, phrase('is required: windows have no default time zone'))
    .describe('IANA time zone of windows and tests'),
  people: z.record(id, group).default({}),
  modelMayChoose: z
    .array(z.string())
    .default([])
    .describe('playbooks that a language model may select without an approval'),
  genericMitigations: optIn(
    'whether to plan mitigations without a diagnosis while an SLO is at risk; rules and limits still judge them',
  ),
  modelMoves: optIn(
    'whether a language model may propose catalogue actions on any object that it has read, and your own actions; they always ask',
  ),
  giveBack: optIn(
    'whether cordons, shed load and replicas without data are given back without an approval; a rule must still grant the action',
  ),
  limits: limits.prefault({}),
  approval: approval.extend(selfApprovalKeys).prefault({}),
  escalation: z
    .array(escalationLevel)
    .min(1)
    .optional()
    .describe('groups to page in turn until one acknowledges; by default the groups in `approval.from`'),
  overrides: z
    .array(override)
    .default([])
    .describe('which limits an operator may override for one incident, and for how long'),
  windows: z.record(id, window).default({}),
  capacity: capacitySchema
    .optional()
    .describe('plans capacity ahead of the load (docs/reference/rules/capacity.md); nothing is planned without it'),
  security: securitySchema.optional().describe('what security detection expects'),
  containment: containmentSchema
    .prefault({})
    .describe(
      'limits on containment (docs/reference/rules/containment.md); nothing is contained until a rule names the action',
    ),
  patching: patchingSchema
    .optional()
    .describe('patches hosts (docs/reference/rules/patching.md); nothing is patched without it'),
  actionCatalogue: count
    .max(newestActionCatalogueVersion)
    .optional()
    .describe(
      `version of the action catalogue whose actions a pattern grants; default: ${defaultActionCatalogueVersion}`,
    ),
  rules: z.array(rule),
  tests: z.array(test).default([]),
});

export type PolicyFile = z.output<typeof policySchema>;
export type PolicyLimits = PolicyFile['limits'];
export type PolicyTest = PolicyFile['tests'][number];
export type OperatorRole = z.output<typeof role>;
export type OperatorGroup = PolicyFile['people'][string];
