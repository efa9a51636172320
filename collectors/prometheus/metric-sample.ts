import type { EntityRef } from '../../model/entity.ts';
import type { MetricSample } from '../../model/observation.ts';
import { wellKnownMetric } from '../../model/telemetry/metrics.ts';

/** A sample of a well-known metric, or else of a user's gauge. */
export function prometheusSample(name: string, entity: EntityRef, observedAtMs: number, value: number): MetricSample {
  const { unit = '{value}', type = 'gauge' } = wellKnownMetric(name) ?? {};
  return { kind: 'metric', source: 'prometheus', observedAtMs, entity, name, unit, type, value };
}
