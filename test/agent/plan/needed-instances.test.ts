import { describe, expect, test } from 'vitest';
import { createAnalysis } from '../../../agent/analyze/analysis-state.ts';
import { analyze } from '../../../agent/analyze/run-detectors.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { conditionFacts } from '../../../agent/plan/conditions/conditions.ts';
import { neededConsumerReplicas } from '../../../agent/plan/conditions/needed-instances.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Observation } from '../../../model/observation.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { testInstance } from '../guard/fixture.ts';

const startMs = 1_000_000;

interface TwoMinutes {
  readonly arrive: number;
  readonly done: number;
  readonly depth: number | null;
  readonly stopped?: readonly string[];
  /** Growth of the arrival rate, in messages per second per second. */
  readonly growth?: number;
  /** Number of queues that share the load equally. */
  readonly queues?: number;
  readonly partitions?: number;
}

/**
 * The consumers needed after four workers have read the queues for two minutes, at these per-second rates and this
 * backlog.
 */
function needed({ arrive, done, depth, stopped = [], growth = 0, queues = 1, partitions }: TwoMinutes): number {
  const monitor = createMonitor({ clusterId: 'c' });
  const ids = ['worker-1', 'worker-2', 'worker-3', 'worker-4'];
  const worker = {
    id: 'worker',
    role: 'worker',
    desired: 4,
    version: 'v1',
    previousVersion: null,
    labels: {},
  } as const;
  const refs = Array.from({ length: queues }, (_, i) => ({ kind: 'queue', id: `orders-${i + 1}` }) as const);
  const part = {
    instances: ids.map((id) =>
      testInstance(id, 'worker', 'node-1', stopped.includes(id) ? { state: 'stopped', ready: false } : {}),
    ),
    workloads: [worker],
    queues: refs.map(({ id }) => ({
      id,
      kind: 'stream' as const,
      consumerPaused: false,
      ...(partitions && { partitions }),
    })),
    edges: refs.map((to) => ({ kind: 'consumes-from', from: { kind: 'workload', id: 'worker' }, to }) as const),
  };
  ingestObservations(monitor, startMs, [{ kind: 'inventory', source: 't', observedAtMs: startMs, part }]);
  for (let s = 0; s <= 120; s += 5) {
    const sample = (entity: EntityRef, name: string, type: 'counter' | 'gauge', value: number): Observation => ({
      kind: 'metric',
      source: 't',
      observedAtMs: startMs + s * 1_000,
      entity,
      name,
      unit: '{message}',
      type,
      value: value / queues,
    });
    const seen = refs.flatMap((queue) => [
      sample(queue, 'queue.enqueued', 'counter', s * arrive + (growth * s * s) / 2),
      sample(queue, 'queue.dequeued', 'counter', s * done),
      ...(depth === null ? [] : [sample(queue, 'queue.depth', 'gauge', depth)]),
    ]);
    ingestObservations(monitor, startMs + s * 1_000, seen);
  }
  const nowMs = startMs + 120_000;
  const analysis = createAnalysis();
  analyze(analysis, monitor, [], nowMs);
  return neededConsumerReplicas(conditionFacts({ monitor, analysis, holds: [], nowMs }), 'worker');
}

describe('the number of consumers needed', () => {
  test('is the current count while the backlog is small, however busy they are', () => {
    expect(needed({ arrive: 400, done: 400, depth: 400 })).toBe(4);
  });

  test('covers arrivals at the current throughput, with headroom, rounded to pairs', () => {
    // 100 a second each; 600 / 100 / 0.85 = 7.1 and 3,000 / 300 s = 10 a second more.
    expect(needed({ arrive: 600, done: 400, depth: 3_000 })).toBe(8);
  });

  test('is the same if the load is split over several queues', () => {
    expect(needed({ arrive: 600, done: 400, depth: 3_000, queues: 3 })).toBe(8);
  });

  test.each([
    [8, 8],
    [12, 6],
    [4, 4],
  ])('with %i partitions is %i, so that the busiest consumer loses one if it can', (partitions, count) => {
    expect(needed({ arrive: 400, done: 400, depth: 3_000, partitions })).toBe(count);
  });

  test('is higher for a large backlog', () => {
    // Draining 360,000 messages in five minutes takes 1,200 a second.
    expect(needed({ arrive: 400, done: 400, depth: 360_000 })).toBe(20);
  });

  test('allows for growth in the arrival rate', () => {
    // From 400 a second by 0.5 each second: 455 in the last 20 s, 30 more than the minute before, so 150 more in five minutes.
    expect(needed({ arrive: 400, done: 400, depth: 3_000 })).toBe(6);
    expect(needed({ arrive: 400, done: 400, depth: 3_000, growth: 0.5 })).toBe(8);
  });

  test('is never below the desired count', () => {
    expect(needed({ arrive: 10, done: 400, depth: 3_000 })).toBe(4);
  });

  test('includes replacements for instances that are down', () => {
    // The two running workers do 200 a second each. 500 / 200 / 0.85 = 2.9, plus 3,000 / 300 s = 10 a second, so two
    // more are needed.
    expect(needed({ arrive: 500, done: 400, depth: 3_000, stopped: ['worker-3', 'worker-4'] })).toBe(6);
  });

  test('is unknown if the queue depth is unknown or nothing is being completed', () => {
    const because = (why: Statement) => expect.objectContaining({ why });
    const depthUnknown = statement('metric-unknown', { metric: 'queue.depth', entity: 'orders-1' });
    expect(() => needed({ arrive: 600, done: 400, depth: null })).toThrow(because(depthUnknown));
    const nothingFinished = statement('nothing-finished', { queues: ['orders-1'] });
    expect(() => needed({ arrive: 600, done: 0, depth: 3_000 })).toThrow(because(nothingFinished));
  });
});
