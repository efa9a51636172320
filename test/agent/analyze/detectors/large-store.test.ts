import { expect, test } from 'vitest';
import { createAnalysis } from '../../../../agent/analyze/analysis-state.ts';
import { leaveOneOutMedian, median } from '../../../../agent/analyze/detectors/statistics.ts';
import { analyze } from '../../../../agent/analyze/run-detectors.ts';
import { largeStoreSeriesCount } from '../../../../agent/monitor/chunks/decoded-chunk-cache.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { appendSample, createSeriesStore, takeEvictedSeries } from '../../../../agent/monitor/series-store.ts';
import { seededRandom } from '../../../../bench/random.ts';
import type { MetricSample } from '../../../../model/observation.ts';
import { startMs, workerInstance } from './analysis-harness.ts';

const mib = 1_048_576;

function memory(id: string, observedAtMs: number, value: number): MetricSample {
  const about = { kind: 'metric', source: 'engine', name: 'memory.usage', unit: 'By', type: 'gauge' } as const;
  return { ...about, entity: { kind: 'instance', id }, observedAtMs, value };
}

/** Fault shapes: MiB above the baseline, by the number of samples since the fault began. */
const faults: readonly ((since: number) => number)[] = [
  () => 0,
  () => 400,
  () => 75,
  () => -170,
  (since) => (since === 0 ? 500 : 0),
  (since) => 3 * since,
  (since) => 8 * since,
  (since) => 25 * since,
];

/**
 * The sample at which each signal is first raised. The first 200 workers have forecasts, so they skip the first
 * detection tier.
 */
function raisedAmong(otherSeries: number): Map<string, number> {
  const [monitor, analysis, noise] = [createMonitor({ clusterId: 'test' }), createAnalysis(), seededRandom(5)];
  const instances = Array.from({ length: 280 }, (_, i) => ({
    ...workerInstance(`w${100 + i}`),
    memoryLimitBytes: 1_024 * mib,
  }));
  const workloads = [
    { id: 'worker', role: 'worker', desired: 280, version: null, previousVersion: null, labels: {} },
  ] as const;
  const part = { instances, workloads };
  const raised = new Map<string, number>();
  ingestObservations(
    monitor,
    startMs,
    Array.from({ length: otherSeries }, (_, i) => memory(`other-${i}`, startMs, 1)),
  );
  for (let step = 0; step < 140; step += 1) {
    const nowMs = startMs + 15_000 * step;
    const samples = instances.map(({ id }, i) => {
      const since = step - 90 - (i % 11);
      const fault = i < 200 || since < 0 ? 0 : faults[i % faults.length]!(since);
      return memory(id, nowMs, Math.round(200 + 10 * noise() + fault) * mib);
    });
    ingestObservations(monitor, nowMs, [
      { kind: 'inventory', source: 'engine', observedAtMs: nowMs, part },
      ...samples,
    ]);
    for (const { id } of analyze(analysis, monitor, [], nowMs).changed) if (!raised.has(id)) raised.set(id, step);
  }
  expect(monitor.series.count > largeStoreSeriesCount).toBe(otherSeries > 0);
  return raised;
}

test('in a large store, jumps, shifts and leaks are raised at the same sample as in a small one', () => {
  const small = raisedAmong(0);
  const kinds = new Set([...small.keys()].map((id) => id.split(':')[0]));
  for (const kind of ['level-high', 'level-low', 'change-point', 'trend-to-limit', 'peer-outlier'])
    expect(kinds).toContain(kind);
  expect(raisedAmong(5_000)).toEqual(small);
});

test('the median that excludes one value equals the median of the other values', () => {
  const noise = seededRandom(6);
  for (let count = 3; count < 30; count += 1) {
    const sorted = Array.from({ length: count }, () => Math.floor(8 * noise())).sort();
    for (const [index, left] of sorted.entries())
      expect(leaveOneOutMedian(Float64Array.from(sorted), left)).toBe(median(sorted.toSpliced(index, 1)));
  }
});

test("series churn does not block new series in a growable store, and the store's limit holds", () => {
  const store = createSeriesStore({ maxSeries: 100, queriedMax: 400, samplesPerSeries: 10 });
  const add = (id: string, nowMs: number) => appendSample(store, memory(id, nowMs, 1), nowMs, true);
  for (let minute = 0; minute < 90; minute += 1) {
    for (let i = 0; i < 20; i += 1) expect(add(`${minute}-${i}`, startMs + 60_000 * minute)).toBe('stored');
    takeEvictedSeries(store);
  }
  expect(Array.from({ length: 401 }, (_, i) => add(`flood-${i}`, startMs + 60_000 * 90)).at(-1)).toBe('full');
  expect(appendSample(store, memory('of-an-engine', startMs, 1), startMs + 60_000 * 90)).toBe('stored');
});
