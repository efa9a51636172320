import { t } from '../model/messages/language.ts';
import { freshnessMetric } from '../model/pipeline/stage.ts';
import { wellKnownMetric, wellKnownMetrics } from '../model/telemetry/metrics.ts';
import type { Slo } from '../model/telemetry/slo.ts';
import { sloErrorsMetric } from '../model/telemetry/slo.ts';
import { closestMatch } from './closest-match.ts';
import type { ValidationError } from './document.ts';
import { withUniqueIds } from './slo.ts';

type Warning = readonly [key: string, message: string, hint: string];

/** SLOs that do not measure what they seem to. They are warnings, so that one such SLO does not stop the agent. */
export function sloWarnings(written: readonly Slo[], customSeries: readonly string[]): ValidationError[] {
  return withUniqueIds(written).flatMap((slo, index) => {
    const { id } = written[index]!;
    const renamed: Warning = [
      'id',
      t`another SLO has the id ${id}, so this one runs as ${slo.id}`,
      t`give it an id of its own`,
    ];
    return [slo.id === id ? null : renamed, slo.events ? null : metricWarning(slo, customSeries.includes(slo.metric))]
      .filter((warning) => warning !== null)
      .map(([key, message, hint]) => ({ code: 'CONFIG_VALUE', message, hint, path: ['slos', index, key] }));
  });
}

function metricWarning({ metric, entity, direction, bound }: Slo, isCustom: boolean): Warning | null {
  if (metric === sloErrorsMetric)
    return ['metric', t`${metric} is not a built-in metric`, 'errors: PROMQL, total: PROMQL'];
  const known = wellKnownMetric(metric);
  if (known === undefined) {
    // Any other name may be a custom series.
    const meant =
      Object.entries(wellKnownMetrics).find(([, { word }]) => word === metric)?.[0] ??
      closestMatch(metric, [freshnessMetric, ...Object.keys(wellKnownMetrics)]);
    if (isCustom || meant === null || meant === metric) return null;
    return ['metric', t`${metric} is not a built-in metric`, t`did you mean "${meant}"?`];
  }
  if (known.type === 'counter')
    return [
      'metric',
      t`${metric} is a counter, so the bound applies to its total and not to its rate`,
      t`use a gauge, such as queue.oldest_age or stage.freshness`,
    ];
  if (entity.kind === 'workload' && metric.startsWith('queue.')) return null;
  // A stage stands for an entity whose kind only the inventory tells.
  if (!isCustom && entity.kind !== 'resource' && !known.of.includes(entity.kind))
    return ['entity', t`${metric} is not measured for the kind ${entity.kind}`, t`one of: ${known.of.join(', ')}`];
  if (known.unit === '1' && bound > 1)
    return [direction, t`${metric} is a share from 0 to 1`, t`for ${bound} %, write ${bound / 100}`];
  return null;
}

/** An error for each SLO whose queries do not go to exactly one of the integrations that evaluate PromQL. */
export function sloServerErrors(slos: readonly Slo[], servers: readonly string[]): ValidationError[] {
  return slos.flatMap(({ events }, index) => {
    if (events === undefined || servers.filter((name) => name === (events.integration ?? name)).length === 1) return [];
    const [message, hint] =
      servers.length === 0
        ? [t`no integration evaluates the PromQL of this SLO`, t`add a Prometheus server under \`integrations\``]
        : [t`\`integration\` must name the server that evaluates this SLO`, t`one of: ${servers.join(', ')}`];
    return [{ code: 'CONFIG_VALUE', message, hint, path: ['slos', index] }];
  });
}
