import { wellKnownMetric, wellKnownMetrics } from '../../../model/telemetry/metrics.ts';

/** Short aliases for the metrics that playbooks use most. */
const shortNames = new Map(
  Object.entries(wellKnownMetrics).flatMap(([name, { word }]) => (word === undefined ? [] : [[word, name]])),
);

/** The well-known metric for a name or alias in a playbook, or null. */
export function resolveMetricAlias(alias: string): string | null {
  const name = shortNames.get(alias) ?? alias;
  return wellKnownMetric(name) === undefined ? null : name;
}

export const playbookMetricNames: readonly string[] = [...shortNames.keys(), ...Object.keys(wellKnownMetrics)];
