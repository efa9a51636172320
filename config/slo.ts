import { z } from 'zod';
import { type EntityRef, inventoryKinds } from '../model/entity.ts';
import { phrase } from '../model/messages/language.ts';
import { freshnessMetric, stageEntity } from '../model/pipeline/stage.ts';
import type { Slo } from '../model/telemetry/slo.ts';
import { sloErrorsMetric } from '../model/telemetry/slo.ts';
import { durationMsSchema, ratioSchema } from './units.ts';

const name = z.string().min(1).max(200);
const query = z.string().min(1).max(4_000);

const countsEvents = (slo: { readonly errors?: unknown; readonly total?: unknown }) =>
  (slo.errors ?? slo.total) !== undefined;

/**
 * True if the value is an object. Used as `when` in Zod refinements, so that cross-field checks run even if single
 * fields are invalid.
 */
export const isObjectValue = ({ value }: { readonly value: unknown }) => typeof value === 'object' && value !== null;

/** The kinds of stage that are no kind of entity too. */
const stageKind = z.enum(['producer', 'topic', 'consumer-group', 'connector', 'output']);

const entity = z.strictObject({
  kind: z.enum([...inventoryKinds, ...stageKind.options]).describe('kind of entity'),
  id: name.describe('id of the entity'),
});

export const sloSchema = z
  .strictObject({
    id: name.describe('unique name of the SLO, as used in the policy and in reports'),
    entity: entity.describe('the workload, queue or pipeline stage that the SLO covers'),
    metric: name.optional().describe('indicator, such as `queue.oldest_age` or `stage.freshness`'),
    below: z.number().optional().describe('the SLO is met while the metric is below this value, in the metric’s unit'),
    above: z.number().optional().describe('the SLO is met while the metric is above this value, in the metric’s unit'),
    errors: query.optional().describe('instead of `metric`: PromQL for the bad events per second'),
    total: query.optional().describe('with `errors`: PromQL for all events per second'),
    integration: name.optional().describe('the integration that evaluates `errors` and `total`, if several could'),
    objective: ratioSchema.describe(
      'share of the time in which the SLO must be met, or of the events that must be good',
    ),
    window: durationMsSchema.describe('time window of the objective and its error budget'),
  })
  .refine(
    ({ metric, below, above, errors, total, integration }) =>
      metric === undefined
        ? errors !== undefined && total !== undefined && (below ?? above) === undefined
        : (errors ?? total ?? integration) === undefined,
    {
      message: phrase('set either `metric` with its bound, or both `errors` and `total`'),
      params: {
        hint: 'errors: sum(rate(http_requests_total{status=~"5.."}[1m])), total: sum(rate(http_requests_total[1m]))',
      },
      when: isObjectValue,
    },
  )
  .refine((value) => !countsEvents(value) || value.objective < 1, {
    path: ['objective'],
    message: phrase('leaves no error budget'),
    params: { hint: 'objective: 99.9%' },
  })
  .refine((value) => countsEvents(value) || (value.below === undefined) !== (value.above === undefined), {
    message: phrase('set exactly one of `below` and `above`'),
    params: { hint: 'below: 60000' },
    when: isObjectValue,
  })
  .refine(
    ({ entity, metric }) =>
      metric === undefined || metric === freshnessMetric || !['producer', 'topic', 'output'].includes(entity.kind),
    {
      path: ['metric'],
      message: phrase('is not measured for this kind of stage'),
      params: { hint: `metric: ${freshnessMetric}` },
    },
  );

export function compileSlo(raw: z.output<typeof sloSchema>): Slo {
  const kind = stageKind.safeParse(raw.entity.kind).data;
  const entity = kind === undefined ? (raw.entity as EntityRef) : stageEntity({ kind, name: raw.entity.id });
  const { id, metric = sloErrorsMetric, objective: target, window: windowMs, errors, total, integration } = raw;
  if (errors !== undefined && total !== undefined) {
    const events = { errors, total, ...(integration !== undefined && { integration }) };
    return {
      id,
      entity,
      metric,
      direction: 'below',
      bound: Number((1 - target).toPrecision(9)),
      target,
      windowMs,
      events,
    };
  }
  const bound = raw.below ?? raw.above!;
  return { id, entity, metric, direction: raw.below === undefined ? 'above' : 'below', bound, target, windowMs };
}

/** Numbers a repeated id. SLOs with one id would share their state, so one that is met would hide a violation. */
export function withUniqueIds(slos: readonly Slo[]): Slo[] {
  const taken = new Set(slos.map(({ id }) => id));
  return slos.map((slo, index) => {
    if (slos.findIndex(({ id }) => id === slo.id) === index) return slo;
    let number = 2;
    while (taken.has(`${number}/${slo.id}`)) number++;
    // As a prefix, so that a policy that names the id still covers both.
    const id = `${number}/${slo.id}`;
    taken.add(id);
    return { ...slo, id };
  });
}
