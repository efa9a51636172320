import { expect, test } from 'vitest';
import { createAnalysis } from '../../../../agent/analyze/analysis-state.ts';
import { activeSignals, analyze } from '../../../../agent/analyze/run-detectors.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { ConsumerLagTracker } from '../../../../collectors/shared/consumers/consumer-lag.ts';
import { startMs } from './analysis-harness.ts';

const writtenAt = (second: number) => 10_000 + 50 * second;

test.each([
  ['has always read less than arrives', (second: number) => 9_000 + 30 * second, true],
  ['keeps two minutes behind on purpose', (second: number) => writtenAt(second - 120), false],
  ['commits once a minute', (second: number) => writtenAt(second - (second % 60)), false],
])('a backlog is raised only if lag keeps growing: a consumer group that %s', (_, committedAt, isBacklog) => {
  const [monitor, analysis, lags] = [createMonitor({ clusterId: 'test' }), createAnalysis(), new ConsumerLagTracker()];
  for (let second = 0; second < 350; second += 3) {
    const about = { source: 'engine', observedAtMs: startMs + second * 1_000 };
    const offsets = [{ partition: 'orders-0', committed: committedAt(second), end: writtenAt(second) }];
    const { queues, samples } = lags.observe([{ id: 'billing', state: 'Stable', offsets }], about.observedAtMs);
    const metrics = samples.map((one) => ({ ...about, ...one, kind: 'metric' }) as const);
    ingestObservations(monitor, about.observedAtMs, [{ ...about, kind: 'inventory', part: { queues } }, ...metrics]);
    analyze(analysis, monitor, [], about.observedAtMs);
  }
  expect(activeSignals(analysis).some(({ kind }) => kind === 'backlog-growing')).toBe(isBacklog);
});
