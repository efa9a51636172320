import { z } from 'zod';
import { durationMs, ratio } from '../../config/units.ts';
import { type ActionName, actionCatalogue } from '../../model/actions.ts';
import { entityKinds } from '../../model/entity.ts';
import { type CauseKind, causeKinds } from '../../model/incident.ts';
import { workloadRoles } from '../../model/inventory.ts';
import { type SignalKind, signalKinds } from '../../model/signal.ts';
import { phrase } from '../../model/words/language.ts';

/*
 * The shape of `playbook.yaml`. Everything that a shape can say is said here, so that the editor's schema and the loader
 * cannot disagree; what relates fields to each other is checked in `playbook.ts`.
 */

const name = z.string().regex(/^[a-z][a-z0-9-]*$/, phrase('is not a lower-case name with dashes'));
const condition = z.string().min(1).max(500);
const entityName = z.string().min(1).max(300);
const signalKind = z.enum(signalKinds as [SignalKind, ...SignalKind[]]);

/** How a parameter finds its entities, from the cause that was diagnosed. */
export const selectors = {
  cause: 'The entity of the cause',
  causes: 'Every entity for which this diagnosis names a cause of the trigger',
  workload: 'The workload of the cause, or the one that reads the queue',
  queue: "The queue that the cause's workload reads",
  producer: 'The workload that writes to the queue',
  node: 'The node of the cause',
  'nodes-there': 'The node of the cause, or all nodes of a zone',
  'instances-of-node': "The instances of the cause's node that the trigger's roles name",
  'down-together':
    "Instances of the cause's workload that are stopped and missed: as many as may start at once, and all that a replica group needs",
  'ill-together':
    "Instances of the cause's workload for which this diagnosis names the same cause, as many as may start at once; one that keeps data goes alone",
  'stopped-there':
    'Instances that are stopped on a node of the cause (a node or a zone) which is ready again: as many as may start at once, roots first',
  'workloads-there':
    "The workloads that the trigger's roles name and that have instances on the cause, a node or a zone, or are the cause; for a site also those that consume what it produces",
  'alone-there': 'The workloads of which every instance is on the cause, a node or a zone',
  'mostly-there':
    "Workloads outside replica groups that have more than half of their replicas on the cause's node, up to `maxItems`",
  'nodes-down':
    'The one node or zone that is down, where the cause is part of it: its nodes with movable instances, up to `maxItems`',
  'groups-led': 'The replica groups that the cause, or an instance of its node, leads',
  outdated:
    "Of the instances of the cause's workload that do not work and have another version than they should, the last",
  oldest: "Of the instances of the cause's workload the one that has run longest",
  members: 'The members of the replica group that is the cause',
  changed: "The object whose revertible change the cause's condition is blamed on; a `resource` here may be a workload",
  suspect:
    'The host, unit or pod where a security cause has a subject that the playbook’s containment step has yet to contain',
  failing:
    'The cause if it is an instance; otherwise the instances of its node or workload that are not ready, up to `maxItems`',
  named:
    'The entity called `name`, with or without its namespace; for `type: instance`, a workload stands for its instances',
  cluster: 'The cluster as a whole',
} as const;
export type Selector = keyof typeof selectors;

const entityParam = z.strictObject({
  type: z.enum(['instance', 'node', 'workload', 'queue', 'replica-group', 'job', 'cluster', 'resource']),
  from: z.enum(Object.keys(selectors) as [Selector, ...Selector[]]),
  name: entityName.optional(),
  maxItems: z.int().min(1).max(10).default(1),
});

const numberParam = z.strictObject({
  type: z.literal('number'),
  value: condition,
  min: z.number(),
  max: z.number(),
});

const actionNames = Object.keys(actionCatalogue) as [ActionName, ...ActionName[]];

const predict = z.strictObject({
  metric: z.string().describe('the metric that the step should move'),
  of: z.enum(['target', 'queue']).default('target').describe('whose metric it is: `target` or `queue`'),
  becomes: z.enum(['below', 'above']).describe('`below` or `above`'),
  value: z.union([z.number(), condition]).describe('a number in the unit of the metric, or an expression'),
  within: durationMs.describe('by when'),
  probability: ratio.describe('how sure that is'),
});

const step = z.strictObject({
  id: name.describe('its name in the plan'),
  each: z.string().describe('the parameter for whose entities it is done, one after the other'),
  action: z.enum(actionNames).describe('what is done'),
  params: z
    .record(z.string(), z.union([z.string(), z.number(), z.null()]))
    .default({})
    .describe('those of the action; `$name` is a number parameter'),
  timeout: durationMs.describe('how long the action may take'),
  when: z.array(condition).min(1).optional().describe('a target for which these do not all hold skips the step'),
  until: z
    .array(condition)
    .min(1)
    .optional()
    .describe(
      'the next step waits, up to `timeout`, for these; they replace `checks` and `verify.expect` for this step',
    ),
  reducible: z
    .boolean()
    .default(false)
    .describe(
      'for `workload.scale`: where the rules do not allow the whole increase, plan the largest that they allow',
    ),
  predict: predict.optional().describe('what is expected of it, to stand beside what was measured'),
});

const entity = z.strictObject({
  kind: z.enum(entityKinds).describe('its kind'),
  id: entityName.describe('its id in the fixture'),
});

const givenWith = (causes: z.ZodType<CauseKind>) =>
  z
    .strictObject({
      cause: causes.optional().describe('the diagnosed cause; without it the diagnosis abstains'),
      entity: entity.describe('what the incident and its cause are about'),
      confidence: ratio.default(1).describe('of the cause'),
      signals: z
        .array(
          z.strictObject({
            kind: signalKind.describe('of the signal'),
            entity: entity.describe('what it is about'),
            metric: z.string().optional().describe('where it has one'),
          }),
        )
        .default([])
        .describe('raised signals'),
    })
    .optional()
    .describe('an incident to plan for, in place of detecting one in the fixture');

const test = z.strictObject({
  name: z.string().describe('what the test shows'),
  fixture: z.string().describe('a file of observations beside the playbook, one on each line'),
  given: givenWith(z.enum(causeKinds)),
  expect: z
    .union([
      z.literal('abstain'),
      z.strictObject({ plan: z.array(z.strictObject({ action: z.enum(actionNames), target: z.string() })).min(1) }),
    ])
    .describe('the plan that must come of it, or `abstain`'),
});

const playbookSchema = z.strictObject({
  version: z.literal(1).describe('of this format'),
  playbook: name.describe('its name, and that of its folder'),
  summary: z.string().min(10).max(200).describe('what it does, for whoever is asked'),
  params: z
    .record(z.string().regex(/^[a-z][A-Za-z0-9]*$/), z.union([entityParam, numberParam]))
    .describe('entities and numbers that the steps use, by name'),
  trigger: z
    .strictObject({
      causes: z.array(z.enum(causeKinds)).min(1).optional().describe('the diagnosed causes that it is for'),
      signals: z
        .array(z.union([signalKind, z.strictObject({ kind: signalKind, metric: z.string() })]))
        .min(1)
        .max(6)
        .optional()
        .describe(
          'also for an incident in which all these signals are raised, each a kind or `{ kind, metric }`; the entity of the first is the cause',
        ),
      names: z
        .array(entityName)
        .min(1)
        .optional()
        .describe('only where the entity of the cause, or its workload, has one of these names'),
      fallback: z.boolean().optional().describe('page for every cause that needs an operator, declared ones included'),
      anyCondition: z.boolean().optional().describe('also for every cause that an engine-reported condition explains'),
      roles: z.array(z.enum(workloadRoles)).min(1).optional().describe('only for workloads of these roles'),
      engine: name.optional().describe('only where an integration of this kind would carry out the steps'),
      minConfidence: ratio.default(0.6).describe('only for a cause that is so sure; 0.6 unless it is given'),
      cooldown: durationMs.describe('how long until it may run again on the same target'),
      backOff: durationMs
        .optional()
        .describe('a shorter first pause, which doubles with each run on the same target, up to `cooldown`'),
    })
    .describe('when it is thought of'),
  diagnose: z
    .strictObject({
      require: z.int().min(0).describe('how many of them must hold'),
      of: z.array(condition).describe('conditions, with the entity of the cause as `target`'),
      otherwise: z.literal('abstain').default('abstain').describe('with fewer there is no plan'),
    })
    .default({ require: 0, of: [], otherwise: 'abstain' })
    .describe('evidence that it wants beyond the diagnosis'),
  checks: z.array(condition).describe('conditions that must all hold of each `target` that is acted on'),
  steps: z.array(step).min(1).max(6).describe('what it does, in order; six at most'),
  verify: z
    .strictObject({
      after: durationMs.describe('when measuring begins'),
      within: durationMs.describe('when it is given up'),
      expect: z.array(condition).describe('conditions that must come to hold of each `target`'),
      inconclusive: z
        .enum(['page', 'hold'])
        .default('page')
        .describe(
          'where nobody can say whether it helped, people are called; with `hold` the agent also keeps off its targets until a person releases them',
        ),
      afterwards: z
        .enum(['keep', 'undo'])
        .default('keep')
        .describe('with `undo` what was done lasts only until everything expected holds, and is then taken back'),
    })
    .describe('how success is measured'),
  undo: z
    .union([
      z.strictObject({ reason: z.string().min(10) }),
      z.strictObject({ action: z.literal('inverse'), reason: z.string().min(10).optional() }),
    ])
    .describe(
      '`action: inverse`, or the `reason` why there is no way back; with both, steps that have an inverse are undone',
    ),
  drill: z
    .strictObject({
      scenario: z.string().describe('a scenario file beside the playbook'),
      every: durationMs.optional().meta({ deprecated: true, description: 'deprecated and ignored' }),
    })
    .optional()
    .describe('what `playbook run --dry-run` plays'),
  tests: z.array(test).default([]).describe('what `playbook test` runs'),
});

/** The same where triggers may also name these declared causes. */
export function playbookSchemaWith(declared: readonly string[]) {
  const { trigger, tests } = playbookSchema.shape;
  const known = z.enum([...causeKinds, ...declared] as CauseKind[]);
  const causes = z.array(known).min(1).optional().describe(trigger.shape.causes.description!);
  return playbookSchema.extend({
    trigger: trigger.extend({ causes }).describe(trigger.description!),
    tests: z
      .array(test.extend({ given: givenWith(known) }))
      .default([])
      .describe(tests.description!),
  });
}

export type PlaybookText = z.output<ReturnType<typeof playbookSchemaWith>>;

/** JSON Schema of `playbook.yaml`, for editors and the reference. */
export function playbookJsonSchema(declared: readonly string[] = []): Record<string, unknown> {
  return z.toJSONSchema(playbookSchemaWith(declared), { io: 'input', unrepresentable: 'any' }) as Record<
    string,
    unknown
  >;
}
