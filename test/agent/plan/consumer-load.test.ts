import { describe, expect, test } from 'vitest';
import { createAnalysis } from '../../../agent/analyze/analysis-state.ts';
import { analyze } from '../../../agent/analyze/run-detectors.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { conditionFacts, type PlaybookConditionFacts } from '../../../agent/plan/conditions/conditions.ts';
import { consumersKeepUp, hotKeyShedRatio, isConsumedEvenly } from '../../../agent/plan/conditions/consumer-load.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Observation } from '../../../model/observation.ts';
import { statement } from '../../../model/statement.ts';
import { testInstance } from '../guard/fixture.ts';

const startMs = 1_000_000;

/**
 * Facts after a gateway has written to a queue for a minute, given the arrival rate and each consumer's throughput per
 * second.
 */
function facts(arrive: number, consumerRates: readonly number[], depth = 0): PlaybookConditionFacts {
  const monitor = createMonitor({ clusterId: 'c' });
  const ofRole = (id: string, role: 'gateway' | 'worker', desired: number) =>
    ({ id, role, desired, version: 'v1', previousVersion: null, labels: {} }) as const;
  const queue: EntityRef = { kind: 'queue', id: 'orders' };
  const part = {
    instances: [
      testInstance('gateway-1', 'gateway', 'node-1', {}),
      ...consumerRates.map((_, i) => testInstance(`worker-${i + 1}`, 'worker', 'node-1', {})),
    ],
    workloads: [ofRole('gateway', 'gateway', 1), ofRole('worker', 'worker', consumerRates.length)],
    queues: [{ id: 'orders', kind: 'stream' as const, consumerPaused: false }],
  };
  ingestObservations(monitor, startMs, [{ kind: 'inventory', source: 't', observedAtMs: startMs, part }]);
  for (let s = 0; s <= 60; s += 5) {
    const sample = (entity: EntityRef, name: string, type: 'counter' | 'gauge', value: number): Observation => ({
      ...{ kind: 'metric', source: 't', observedAtMs: startMs + s * 1_000, unit: '{message}' },
      ...{ entity, name, type, value },
    });
    ingestObservations(monitor, startMs + s * 1_000, [
      sample(queue, 'queue.enqueued', 'counter', s * arrive),
      sample(queue, 'queue.dequeued', 'counter', s * consumerRates.reduce((sum, pace) => sum + pace, 0)),
      sample(queue, 'queue.depth', 'gauge', depth),
      ...consumerRates.map((pace, i) =>
        sample({ kind: 'instance', id: `worker-${i + 1}` }, 'work.completed', 'counter', s * pace),
      ),
    ]);
  }
  const nowMs = startMs + 60_000;
  const analysis = createAnalysis();
  analyze(analysis, monitor, [], nowMs);
  return conditionFacts({ monitor, analysis, holds: [], nowMs });
}

describe("a gateway's traffic", () => {
  test('is consumed evenly unless one consumer has 50 % more load than the others', () => {
    expect(isConsumedEvenly(facts(500, [100, 100, 100, 140]), 'gateway')).toBe(true);
    expect(isConsumedEvenly(facts(500, [100, 100, 100, 160]), 'gateway')).toBe(false);
  });

  test('counts as consumed while the backlog is small', () => {
    expect(consumersKeepUp(facts(300, [100, 100, 100], 1_000), 'gateway')).toBe(true);
    expect(consumersKeepUp(facts(300, [100, 100, 100], 2_000), 'gateway')).toBe(false);
  });

  test("exceeds the busiest consumer's capacity by a share estimated from the other consumers", () => {
    // The others finish 60 a second each, so 400 go to the consumer that finishes 150: 1 - 0.85 * 150 / 400 = 0.68.
    expect(hotKeyShedRatio(facts(580, [60, 60, 150, 60]), 'gateway')).toBe(0.7);
    expect(hotKeyShedRatio(facts(400, [100, 100, 100, 100]), 'gateway')).toBe(0);
  });

  test('has no known outlier with only two consumers', () => {
    const why = statement('few-readers', { queue: 'orders' });
    expect(() => isConsumedEvenly(facts(300, [200, 100]), 'gateway')).toThrow(expect.objectContaining({ why }));
  });
});
