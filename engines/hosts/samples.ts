import type { EntityRef } from '../../model/entity.ts';
import type { MetricSample } from '../../model/observation.ts';
import { type MetricName, wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import { hostsSourceName } from './source.ts';

/** A list with one gauge sample, or an empty list if the host reported no value. */
export function gaugeSample(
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
      source: hostsSourceName,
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
