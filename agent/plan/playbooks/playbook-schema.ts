import { z } from 'zod';
import { durationMsSchema, ratioSchema } from '../../../config/units.ts';
import { type ActionName, nameableActionNames } from '../../../model/actions.ts';
import { remedies } from '../../../model/conditions/condition.ts';
import { entityKinds } from '../../../model/entity.ts';
import { type CauseKind, causeKinds } from '../../../model/incident.ts';
import { workloadRoles } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type SignalKind, signalKinds } from '../../../model/signal.ts';
import { selectorSchema } from '../../policy/selector.ts';

/*
 * Schema of `playbook.yaml`. All structural rules are here, so that the editor's schema and the loader agree;
 * cross-field rules are checked when `playbook.ts` loads it.
 */

const name = z.string().regex(/^[a-z][a-z0-9-]*$/, phrase('is not a lower-case name with dashes'));
const condition = z.string().min(1).max(500);
const entityName = z.string().min(1).max(300);
const signalKind = z.enum(signalKinds as [SignalKind, ...SignalKind[]]);

/** Selectors by which a parameter derives its entities from the diagnosed cause. */
export const playbookSelectors = {
  cause: 'The entity of the cause',
  causes: 'Every entity that the diagnosis names with one of the trigger’s causes',
  workload: 'The workload of the cause, or the one that reads the queue',
  queue: "The queue that the cause's workload reads",
  producer: 'The workload that writes to the queue',
  node: 'The node of the cause',
  'nodes-there': 'The node of the cause, or all nodes of a zone',
  'instances-of-node': "The instances on the cause's node that have one of the trigger's roles",
  'down-together':
    "Stopped instances that the cause's workload still needs: as many as may start at once, and at least enough for the quorum of a replica group",
  'ill-together':
    "Instances of the cause's workload with the same diagnosed cause, as many as may start at once; a stateful instance is selected alone",
  'stopped-there':
    'Stopped instances on the failed node or zone, once their node is ready again: as many as may start at once, dependencies first',
  'workloads-there':
    "Workloads with one of the trigger's roles that are the cause, or have instances on the failed node or zone; for a site, also the consumers of what it produces",
  'alone-there': 'Workloads whose instances are all on the failed node or zone',
  'movable-there':
    "Ready instances without data that a restart takes off the cause's node once it is cordoned, up to `maxItems`",
  'mostly-there':
    "Workloads outside replica groups that have more than half of their replicas on the cause's node, up to `maxItems`",
  'nodes-down':
    'The nodes that are down and have movable instances, if the cause is among them and `node.worthLeaving` holds, up to `maxItems`',
  'groups-led': 'The replica groups led by the cause, or by an instance on its node',
  outdated: "The last unhealthy instance of the cause's workload that runs an outdated version",
  oldest: "The longest-running instance of the cause's workload",
  members: 'The members of the replica group that is the cause',
  changed: 'The object with the revertible change that caused the condition; here a `resource` may be a workload',
  suspect: 'The host, unit or pod of a security cause that the playbook’s containment step has not yet contained',
  failing:
    'The cause if it is an instance; otherwise the instances of its node or workload that are not ready, up to `maxItems`',
  running: 'The instances with this cause, or the running instances of the workload that has it, up to `maxItems`',
  named:
    'The entity called `name`, with or without its namespace; with `type: instance`, a workload selects its instances',
  cluster: 'The cluster as a whole',
} as const;
export type PlaybookSelector = keyof typeof playbookSelectors;

const entityParam = z.strictObject({
  type: z.enum(['instance', 'node', 'workload', 'queue', 'replica-group', 'job', 'cluster', 'resource']),
  from: z.enum(Object.keys(playbookSelectors) as [PlaybookSelector, ...PlaybookSelector[]]),
  name: entityName.optional(),
  maxItems: z.int().min(1).max(10).default(1),
});

const numberParam = z.strictObject({
  type: z.literal('number'),
  value: condition,
  min: z.number(),
  max: z.number(),
});

const actionSchema: z.ZodType<ActionName> = z.enum(nameableActionNames);

const predict = z.strictObject({
  metric: z.string().describe('the metric that the step should change'),
  of: z.enum(['target', 'queue']).default('target').describe('whose metric it is: `target` or `queue`'),
  becomes: z.enum(['below', 'above']).describe('`below` or `above`'),
  value: z.union([z.number(), condition]).describe('a number in the unit of the metric, or an expression'),
  within: durationMsSchema.describe('time by which the metric should reach the value'),
  probability: ratioSchema.describe('probability of this prediction'),
});

const step = z.strictObject({
  id: name.describe('name of the step in the plan'),
  each: z
    .string()
    .optional()
    .describe(
      'an entity parameter; the step runs for each of its entities, one after the other; default for `custom.NAME`: its workload',
    ),
  action: actionSchema.describe('the action to run: a built-in one, or `custom.NAME`'),
  params: z
    .record(z.string(), z.union([z.string(), z.number(), z.null()]))
    .default({})
    .describe('parameters of the action; `$name` refers to a number parameter of the playbook'),
  timeout: durationMsSchema.describe('how long the action may take'),
  when: z
    .array(condition)
    .min(1)
    .optional()
    .describe('conditions; the step is skipped for a target that does not meet all of them'),
  until: z
    .array(condition)
    .min(1)
    .optional()
    .describe(
      'conditions that the next step waits for, up to `timeout`; for this step they replace `checks` and `verify.expect`',
    ),
  reducible: z
    .boolean()
    .default(false)
    .describe(
      'for `workload.scale`: add fewer replicas if the policy allows no more, or if a rehearsal shows that fewer hold the SLO',
    ),
  predict: predict.optional().describe('the expected effect of the step, reported next to the measured one'),
});

const entity = z.strictObject({
  kind: z.enum(entityKinds).describe('kind of entity'),
  id: entityName.describe('id of the entity in the fixture'),
});

const givenWith = (causes: z.ZodType<CauseKind>) =>
  z
    .strictObject({
      cause: causes.optional().describe('the diagnosed cause; without it the diagnosis abstains'),
      entity: entity.describe('the entity of the incident and its cause'),
      confidence: ratioSchema.default(1).describe('confidence of the diagnosis'),
      signals: z
        .array(
          z.strictObject({
            kind: signalKind.describe('kind of signal'),
            entity: entity.describe('the entity of the signal'),
            metric: z.string().optional().describe('the metric of the signal, if it has one'),
          }),
        )
        .default([])
        .describe('raised signals'),
    })
    .optional()
    .describe('an incident to plan for, in place of detecting one in the fixture');

const expectWith = (action: z.ZodType<ActionName>) =>
  z
    .union([
      z.literal('abstain'),
      z.strictObject({ plan: z.array(z.strictObject({ action, target: z.string() })).min(1) }),
    ])
    .describe('the expected plan, or `abstain`');

const test = z.strictObject({
  name: z.string().describe('name of the test'),
  fixture: z.string().describe('file of observations in the playbook’s folder, one JSON object per line'),
  given: givenWith(z.enum(causeKinds)),
  expect: expectWith(step.shape.action),
});

const playbookSchema = z.strictObject({
  version: z.literal(1).describe('version of this format'),
  playbook: name.describe('name of the playbook and of its folder'),
  summary: z.string().min(10).max(200).describe('what the playbook does; shown to approvers'),
  params: z
    .record(z.string().regex(/^[a-z][A-Za-z0-9]*$/), z.union([entityParam, numberParam]))
    .default({})
    .describe('entities and numbers that the steps use, by name'),
  trigger: z
    .strictObject({
      causes: z.array(z.enum(causeKinds)).min(1).optional().describe('the diagnosed causes that trigger the playbook'),
      signals: z
        .array(z.union([signalKind, z.strictObject({ kind: signalKind, metric: z.string() })]))
        .min(1)
        .max(6)
        .optional()
        .describe(
          'also trigger when all these signals are raised in an incident, each a kind or `{ kind, metric }`; the entity of the first counts as the cause',
        ),
      names: z
        .array(entityName)
        .min(1)
        .optional()
        .describe('trigger only if the entity of the cause, or its workload, has one of these names'),
      fallback: z.boolean().optional().describe('page for every cause that needs an operator, declared ones included'),
      remedy: z.enum(remedies).optional().describe('also trigger for every cause whose profile says that this helps'),
      anyCondition: z
        .boolean()
        .optional()
        .describe('also trigger for every cause that an engine-reported condition explains'),
      roles: z
        .array(z.enum(workloadRoles))
        .min(1)
        .optional()
        .describe('trigger only for workloads with one of these roles'),
      match: selectorSchema
        .optional()
        .describe(
          'trigger only if this [selector](conditions.md#selectors) holds for the cause, and act only on workloads that it selects',
        ),
      engine: name.optional().describe('trigger only if an integration of this kind would run the steps'),
      minConfidence: ratioSchema.default(0.6).describe('minimum confidence of the diagnosis; default: 0.6'),
      cooldown: durationMsSchema.describe('minimum time between runs on the same target'),
      backOff: durationMsSchema
        .optional()
        .describe('a shorter initial cooldown, which doubles with each run on the same target, up to `cooldown`'),
    })
    .describe('when the playbook is considered'),
  diagnose: z
    .strictObject({
      require: z.int().min(0).describe('how many of the conditions in `of` must be true'),
      of: z.array(condition).describe('conditions, with the entity of the cause as `target`'),
      otherwise: z.literal('abstain').default('abstain').describe('if fewer are true, no plan is made'),
    })
    .default({ require: 0, of: [], otherwise: 'abstain' })
    .describe('evidence required in addition to the diagnosis'),
  checks: z.array(condition).describe('preconditions that must all be true for each `target`'),
  due: z
    .array(condition)
    .min(1)
    .optional()
    .describe(
      'conditions on the entity of the cause; the plan is made at once, but [waits](rules/prevention.md) until all are true',
    ),
  steps: z.array(step).min(1).max(6).describe('the steps, in order; at most six'),
  verify: z
    .strictObject({
      after: durationMsSchema.describe('delay before verification starts'),
      within: durationMsSchema.describe('verification timeout'),
      expect: z.array(condition).describe('conditions that must become true for each `target`'),
      inconclusive: z
        .enum(['page', 'hold'])
        .default('page')
        .describe(
          'an inconclusive verification pages the on-call; `hold` also puts the targets on hold until an operator resumes them',
        ),
      afterwards: z
        .enum(['keep', 'undo'])
        .default('keep')
        .describe('`undo` makes the steps temporary: they are undone once all of `expect` is true'),
    })
    .describe('how success is measured'),
  undo: z
    .union([
      z.strictObject({ reason: z.string().min(10) }),
      z.strictObject({ action: z.literal('inverse'), reason: z.string().min(10).optional() }),
    ])
    .describe(
      '`action: inverse`, or the `reason` why the playbook cannot be undone; with both, the steps that have an inverse are undone',
    ),
  drill: z
    .strictObject({
      scenario: z.string().describe('a scenario file in the playbook’s folder'),
    })
    .optional()
    .describe('the simulated drill that `playbook run --dry-run` runs'),
  tests: z.array(test).default([]).describe('the tests that `playbook test` runs'),
});

/** The playbook schema, extended with the custom causes that integrations and the configuration define. */
export function playbookSchemaWith(declared: readonly string[], custom?: z.ZodType<ActionName>) {
  const action = custom?.describe(step.shape.action.description ?? '') ?? step.shape.action;
  const { trigger, steps, tests } = playbookSchema.shape;
  const known = z.enum([...causeKinds, ...declared] as CauseKind[]);
  const causes = z.array(known).min(1).optional().describe(trigger.shape.causes.description!);
  return playbookSchema.extend({
    trigger: trigger.extend({ causes }).describe(trigger.description!),
    steps: z
      .array(step.extend({ action }))
      .min(1)
      .max(6)
      .describe(steps.description ?? ''),
    tests: z
      .array(test.extend({ given: givenWith(known), expect: expectWith(action) }))
      .default([])
      .describe(tests.description!),
  });
}

export type PlaybookFile = z.output<ReturnType<typeof playbookSchemaWith>>;

/** JSON Schema of `playbook.yaml`, for editors and the reference. */
export function playbookJsonSchema(declared: readonly string[] = []): Record<string, unknown> {
  const action = z.union([actionSchema, z.templateLiteral(['custom.', name])]);
  return z.toJSONSchema(playbookSchemaWith(declared, action), { io: 'input', unrepresentable: 'any' }) as Record<
    string,
    unknown
  >;
}
