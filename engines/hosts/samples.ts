import type { EntityRef } from '../../model/entity.ts';
import { type MetricName, wellKnownMetrics } from '../../model/metrics.ts';
import type { MetricSample } from '../../model/observation.ts';
import { source } from './source.ts';

/** One sample, or none where the host gave no value. */
export function gauge(
  entity: EntityRef,
  name: MetricName,
  value: number | null,
  observedAtMs: number,
  attributes?: Readonly<Record<string, string>>,
): MetricSample[] {
  if (value === null || !Number.isFinite(value)) return [];
  const { unit } = wellKnownMetrics[name];
  return [
    {
      kind: 'metric',
      source,
      observedAtMs,
      entity,
      name,
      unit,
      type: 'gauge',
      value,
      ...(attributes && { attributes }),
    },
  ];
}
