import type { TopologyEdge } from '../../../model/cluster/topology-edge.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { MetricSample } from '../../../model/observation.ts';
import { minuteMs } from '../../../model/time.ts';
import {
  type CallMap,
  callCountDecayPerInterval,
  callStatsIntervalMs,
  callStatsIntervalsRetained,
} from './call-map.ts';

/** Converts the last complete row into metric samples, so that the level detector evaluates them like any others. */
export function callMetricSamples({ services, row }: CallMap): MetricSample[] {
  const at = row % callStatsIntervalsRetained;
  return [...services].flatMap(([id, { calls, totalMs, failed }]): MetricSample[] => {
    const count = calls[at]!;
    if (count === 0) return [];
    const base = {
      kind: 'metric',
      source: 'traces',
      observedAtMs: (row + 1) * callStatsIntervalMs,
      entity: { kind: 'workload', id },
      type: 'gauge',
    } as const;
    return [
      { ...base, name: 'call.duration', unit: 'ms', value: totalMs[at]! / count },
      { ...base, name: 'call.failures', unit: '1', value: failed[at]! / count },
    ];
  });
}

/**
 * The call graph as edges, for display only. Traces are unverified, so these edges never enter an inventory used for
 * decisions.
 */
export function callEdges({ edges }: CallMap): TopologyEdge[] {
  return [...edges.values()].map(({ caller, callee, calls, failed, latencies }) => ({
    kind: 'depends-on',
    from: { kind: 'workload', id: caller },
    to: { kind: 'workload', id: callee },
    source: 'traces',
    calls: {
      perMinute: Math.round(calls * (1 - callCountDecayPerInterval) * (minuteMs / callStatsIntervalMs)),
      failedRatio: calls === 0 ? 0 : Math.round((1_000 * failed) / calls) / 1_000,
      medianMs: latencies.quantileMs(0.5),
      p95Ms: latencies.quantileMs(0.95),
    },
  }));
}

export function withCallEdges(inventory: Inventory | null, calls: CallMap): Inventory | null {
  if (inventory === null || calls.edges.size === 0) return inventory;
  return { ...inventory, edges: [...inventory.edges, ...callEdges(calls)] };
}
