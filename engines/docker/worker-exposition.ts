import type { MetricSample } from '../../model/observation.ts';
import { type MetricName, wellKnownMetrics } from '../../model/telemetry/metrics.ts';

/** For each of the agent's worker metrics, the Prometheus names to look for, in order of preference. */
const spellings: readonly (readonly [name: MetricName, spelled: readonly string[]])[] = [
  ['work.completed', ['work_completed_total', 'work_completed']],
  ['work.errors', ['work_errors_total', 'work_errors']],
  ['work.duration', ['work_duration_ms', 'work_duration_milliseconds']],
];

/**
 * Parses a worker's completed count, error count and duration from Prometheus text. Series with the same name are
 * summed across labels.
 */
export function parseWorkerMetrics(instanceId: string, text: string, nowMs: number): MetricSample[] {
  const sums = new Map<string, number>();
  for (const [, name = '', value] of text.matchAll(/^([a-zA-Z_:][\w:]*)(?:\{[^}]*\})?[ \t]+(\S+)/gm)) {
    const number = Number(value);
    if (Number.isFinite(number)) sums.set(name, (sums.get(name) ?? 0) + number);
  }
  return spellings.flatMap(([name, candidates]): MetricSample[] => {
    const spelled = candidates.find((candidate) => sums.has(candidate));
    if (spelled === undefined) return [];
    const entity = { kind: 'instance', id: instanceId } as const;
    const { unit, type } = wellKnownMetrics[name];
    return [
      { kind: 'metric', source: 'docker', observedAtMs: nowMs, entity, name, value: sums.get(spelled)!, unit, type },
    ];
  });
}
