import { expect, test } from 'vitest';
import { type AnalysisState, createAnalysis } from '../../../../agent/analyze/analysis-state.ts';
import { analyze } from '../../../../agent/analyze/run-detectors.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import type { TopologyEdge } from '../../../../model/cluster/topology-edge.ts';
import type { EntityRef } from '../../../../model/entity.ts';
import type { Queue, Workload } from '../../../../model/inventory.ts';
import type { MetricSample, Observation } from '../../../../model/observation.ts';
import { startMs, workerInstance } from './analysis-harness.ts';

const ids = ['worker-1', 'worker-2', 'worker-3'];
const consumer: Workload = {
  id: 'worker',
  role: 'worker',
  desired: 3,
  version: null,
  previousVersion: null,
  labels: {},
};
const queue: EntityRef = { kind: 'queue', id: 'orders' };

/**
 * The workers found hung among three consumers of a queue. After 60 s only `reporting` still report work, and the queue
 * drains at `donePerS`.
 */
function watch(reporting: readonly string[], donePerS: number): readonly string[] {
  const monitor = createMonitor({ clusterId: 'test' });
  const analysis: AnalysisState = createAnalysis();
  const found = new Set<string>();
  let done = 0;
  for (let second = 0; second < 75; second += 1) {
    const nowMs = startMs + 1_000 * second;
    const isLate = second >= 60;
    done += isLate ? donePerS : 60;
    const of = (entity: EntityRef, name: string, type: MetricSample['type'], value: number): Observation => {
      return { kind: 'metric', source: 'engine', observedAtMs: nowMs, entity, name, unit: '1', type, value };
    };
    const samples = ids.flatMap((id) => {
      const entity: EntityRef = { kind: 'instance', id };
      const own = isLate && !reporting.includes(id) ? [] : [of(entity, 'work.completed', 'counter', done / 3)];
      return [of(entity, 'memory.usage', 'gauge', 1e6 + second), ...own];
    });
    const queues: Queue[] = [{ id: 'orders', kind: 'stream', consumerPaused: false }];
    const edges: TopologyEdge[] = [{ kind: 'consumes-from', from: { kind: 'workload', id: 'worker' }, to: queue }];
    ingestObservations(monitor, nowMs, [
      {
        kind: 'inventory',
        source: 'engine',
        observedAtMs: nowMs,
        part: { instances: ids.map(workerInstance), workloads: [consumer], queues, edges },
      },
      ...samples,
      of(queue, 'queue.dequeued', 'counter', done),
      of(queue, 'queue.depth', 'gauge', isLate ? 60 * (second - 59) : 1),
    ]);
    for (const { kind, entity } of analyze(analysis, monitor, [], nowMs).changed)
      if (kind === 'hung') found.add(entity.id);
  }
  return [...found];
}

test('consumers that stop reporting while their queue is not consumed are found hung before any health check fails', () => {
  expect(watch([], 0)).toEqual(ids);
});

test('consumers that stop reporting while their queue is still consumed are not hung', () => {
  expect(watch([], 60)).toEqual([]);
});
