import { expect, test } from 'vitest';
import { createAnalysis } from '../../../../agent/analyze/analysis-state.ts';
import { analyze } from '../../../../agent/analyze/run-detectors.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { seededRandom } from '../../../../bench/random.ts';
import type { Observation } from '../../../../model/observation.ts';
import type { Signal } from '../../../../model/signal.ts';
import type { Slo } from '../../../../model/telemetry/slo.ts';
import { between } from '../../../fixtures/between.ts';
import { startMs, workerInstance } from './analysis-harness.ts';

const mib = 1_048_576;
const queue = { kind: 'queue', id: 'orders' } as const;
const slo: Slo = {
  id: 'fresh',
  entity: queue,
  metric: 'queue.oldest_age',
  direction: 'below',
  bound: 30_000,
  target: 0.99,
  windowMs: 86_400_000,
};

/** Thirty healthy minutes, then a queue that grows and violates its age SLO, and a worker that leaks memory. */
function signalsOfFaults(): Signal[] {
  const monitor = createMonitor({ clusterId: 'test' });
  const analysis = createAnalysis();
  const noise = seededRandom(1);
  const instances = ['a', 'b', 'c', 'd'].map((id) => ({ ...workerInstance(id), memoryLimitBytes: 512 * mib }));
  const part = { instances, queues: [{ id: 'orders', kind: 'stream', consumerPaused: false }] } as const;
  const signals: Signal[] = [];
  for (let second = 0; second < 2_100; second += 5) {
    const nowMs = startMs + second * 1_000;
    const bad = Math.max(0, second - 1_800);
    const base = { kind: 'metric', source: 'engine', observedAtMs: nowMs, type: 'gauge' } as const;
    const seen: Observation[] = [
      { kind: 'inventory', source: 'engine', observedAtMs: nowMs, part },
      {
        ...base,
        entity: queue,
        name: 'queue.depth',
        unit: '{message}',
        value: 10 + Math.floor(5 * noise()) + 40 * bad,
      },
      { ...base, entity: queue, name: 'queue.oldest_age', unit: 'ms', value: 100 + 50 * noise() + 500 * bad },
      ...instances.map(({ id }): Observation => {
        const value = Math.round((100 + 4 * noise() + (id === 'a' ? 0.5 * bad : 0)) * mib);
        return { ...base, entity: { kind: 'instance', id }, name: 'memory.usage', unit: 'By', value };
      }),
    ];
    ingestObservations(monitor, nowMs, seen);
    signals.push(...analyze(analysis, monitor, [slo], nowMs).changed);
  }
  return signals;
}

const signals = signalsOfFaults();
const first = (kind: Signal['kind'], metric: string) =>
  signals.find((signal) => signal.kind === kind && signal.metric === metric)!;

test('an SLO burn signal includes the value, the objective and the baseline', () => {
  const { explanation, numbers } = first('slo-burn', 'queue.oldest_age');
  expect(explanation).toMatchObject({
    code: 'beyond-bound',
    values: {
      metric: 'queue.oldest_age',
      numbers: {
        value: between(30_000, 40_000),
        unit: 'ms',
        limit: 30_000,
        usual: { low: 0, high: between(0, 1_000), of: 'recent' },
        peers: null,
      },
      forMs: 10_000,
      budgetRatio: expect.any(Number),
    },
  });
  expect(numbers).toMatchObject({ unit: 'ms', limit: 30_000, usual: { of: 'recent' }, peers: null });
  expect(numbers!.value).toBeGreaterThan(30_000);
});

test('a backlog signal includes the depth, the baseline and the growth rate', () => {
  const { explanation, numbers } = first('backlog-growing', 'queue.depth');
  expect(explanation).toMatchObject({
    code: 'messages-wait',
    values: {
      numbers: {
        value: expect.any(Number),
        usual: { low: expect.any(Number), high: expect.any(Number), of: 'recent' },
        peers: null,
      },
      perSecond: between(0, Infinity),
      overMs: 45_000,
    },
  });
  expect(numbers!.value).toBeGreaterThan(10 * numbers!.usual!.high);
});

test("a memory trend signal includes the limit, the baseline and the peers' median", () => {
  const { entity, explanation, numbers } = first('trend-to-limit', 'memory.usage');
  expect(entity.id).toBe('a');
  expect(explanation).toMatchObject({
    code: 'runs-out',
    values: {
      resource: 'memory',
      pattern: 'leak',
      all: [
        { code: 'resource-grows', values: { limit: 512 * mib, perMs: between(0, Infinity) } },
        { code: 'runs-out-in', values: { inMs: between(120_000, 7_200_000) } },
        { code: 'peers-are-steady', values: { count: 3 } },
      ],
    },
  });
  expect(numbers).toMatchObject({
    unit: 'By',
    limit: 512 * mib,
    usual: { low: expect.any(Number), high: expect.any(Number), of: 'recent' },
    peers: { count: 3, median: between(100 * mib, 110 * mib) },
  });
});

test('a queue age far below its objective raises no signal', () => {
  expect(signals.filter(({ sinceMs }) => sinceMs < startMs + 1_800_000)).toEqual([]);
});
