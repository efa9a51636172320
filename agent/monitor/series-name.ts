import type { ClusterNode } from '../../model/inventory.ts';
import type { MetricSample } from '../../model/observation.ts';
import { wellKnownMetric } from '../../model/telemetry/metrics.ts';

/**
 * The series name of a sample: `memory.usage` for the default attribute value, `memory.usage{state=cached}` for others.
 */
export function seriesName({ name, attributes }: Pick<MetricSample, 'name' | 'attributes'>): string {
  if (attributes === undefined) return name;
  const [attribute, value] = wellKnownMetric(name)?.counted ?? [];
  const others = Object.entries(attributes).filter(([key, text]) => key !== attribute || text !== value);
  if (others.length === 0) return name;
  const text = others.map(([key, text]) => `${key}=${text}`).sort();
  return `${name}{${text.join(',')}}`;
}

/** The series name for the usage of a volume other than the node's own disk. */
export function volumeUsageSeriesName(volume: string): string {
  return seriesName({ name: 'disk.usage', attributes: { volume } });
}

/** The series names of a metric for a node or instance; `disk.usage` has one more for each volume. */
export function seriesNamesWithVolumes({ volumes = [] }: Pick<ClusterNode, 'volumes'>, metric: string): string[] {
  return metric === 'disk.usage' ? [metric, ...volumes.map(({ id }) => volumeUsageSeriesName(id))] : [metric];
}

/** Whether a series measures the usage of a disk or volume. */
export function isDiskUsage(metric: string | null): boolean {
  return metric === 'disk.usage' || (metric?.startsWith('disk.usage{volume=') ?? false);
}
