import { z } from 'zod';
import { manyNodesFaultyType, nodeGroupConditionTypes } from '../model/capacity/node-conditions.ts';
import { causeIdPattern, causeLayers, isConditionTypeACause } from '../model/conditions/condition.ts';
import { memberDownType } from '../model/conditions/member-down.ts';
import type { UserCause } from '../model/conditions/user-cause.ts';
import { phrase } from '../model/messages/language.ts';
import { pipelineConditionTypes, stageConditionTypes } from '../model/pipeline/condition-types.ts';
import { securityCauses } from '../model/security/causes.ts';
import type { IntegrationKind } from './integrations.ts';
import { usableProfiles } from './profile-files.ts';
import { reservedCauseIds } from './reserved-causes.ts';
import { isObjectValue } from './slo.ts';
import { durationMsSchema } from './units.ts';

const text = z.string().min(1).max(200);

const log = z.strictObject({
  contains: z.array(text).min(1).max(5).describe('a line matches if it contains all of these strings, ignoring case'),
  atLeast: z.int().min(1).max(100).default(3).describe('minimum number of matching lines from one workload'),
  within: durationMsSchema.default(300_000).describe('time window for `atLeast`'),
});

const status = z.strictObject({
  kind: text.describe('kind of object, as the engine names it'),
  type: text.describe('type of the status condition'),
  status: z
    .enum(['True', 'False', 'Unknown'])
    .default('False')
    .describe('the status that indicates the fault, in quotes'),
  reason: text.optional().describe('match only this reason'),
});

/** The ids of the condition types that integrations and `causes:` declare. */
export function declaredCauseIds(
  kinds: readonly Pick<IntegrationKind, 'conditions'>[],
  causes: readonly UserCause[] = [],
  profileFolders: readonly string[] = [],
): string[] {
  return [
    ...new Set(
      [
        ...kinds.flatMap(({ conditions = [] }) => conditions.filter(isConditionTypeACause)),
        memberDownType,
        manyNodesFaultyType,
        ...Object.values(nodeGroupConditionTypes),
        ...Object.values(pipelineConditionTypes),
        ...Object.values(stageConditionTypes),
        ...securityCauses,
        ...usableProfiles(profileFolders).flatMap(({ conditions }) => conditions),
        ...causes,
      ].map(({ id }) => id),
    ),
  ];
}

export function causesSchema() {
  const cause = z
    .strictObject({
      id: z
        .string()
        .regex(causeIdPattern, { error: phrase('is not an id such as pool-exhausted') })
        .refine((id) => !reservedCauseIds.has(id), {
          message: phrase('is the name of a built-in cause'),
          params: { hint: phrase('choose another id') },
        })
        .describe('the name of the cause in diagnoses and playbook triggers'),
      title: text.describe('title of its incidents; `*` stands for the entity'),
      alert: text.optional().describe('name of the alert that indicates this cause'),
      log: log
        .optional()
        .describe(
          'log lines that suggest this cause; it is then only suspected, so it pages, and can only ask to run a declared action',
        ),
      status: status.optional().describe('the status condition, on any object, that indicates this cause'),
      layer: z
        .enum(causeLayers)
        .default('workload')
        .describe('layer of the cause; a cause on a lower layer explains symptoms on higher ones'),
      severity: z
        .literal([1, 2, 3, 4])
        .default(3)
        .describe('severity of its incidents; no worse than 3 for a cause from an alert or a log'),
      holdDown: durationMsSchema.default(60_000).describe('how long it must last before it opens an incident'),
      runbook: z.string().min(1).max(500).optional().describe('what the on-call should check: a text or a URL'),
    })
    .refine((one) => [one.alert, one.log, one.status].filter((given) => given !== undefined).length === 1, {
      message: phrase('needs exactly one of alert, log and status'),
      params: { hint: 'alert: HighErrorRate' },
      when: isObjectValue,
    });
  return z
    .array(cause)
    .max(100)
    .superRefine((all, context) => {
      for (const [index, { id }] of all.entries())
        if (all.findIndex((one) => one.id === id) < index) {
          const params = { hint: phrase('choose another id') };
          context.addIssue({ code: 'custom', path: [index, 'id'], message: phrase('is declared twice'), params });
        }
    });
}

export function compileUserCause(raw: z.output<ReturnType<typeof causesSchema>>[number]): UserCause {
  const { id, title, layer, severity, holdDown: holdDownMs, runbook, alert, log, status } = raw;
  const reason = status?.reason === undefined ? {} : { reason: status.reason };
  return {
    id,
    title,
    layer,
    severity,
    holdDownMs,
    ...(runbook !== undefined && { runbook }),
    ...(alert !== undefined && { alert }),
    ...(log && { log: { contains: log.contains, atLeast: log.atLeast, withinMs: log.within } }),
    ...(status && { status: { kind: status.kind, conditionType: status.type, status: status.status, ...reason } }),
  };
}
