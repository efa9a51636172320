import { expect, test } from 'vitest';
import { createAnalysis } from '../../../../agent/analyze/analysis-state.ts';
import { recentLevelBaseline } from '../../../../agent/analyze/detectors/level-baseline.ts';
import { currentPeerGroups } from '../../../../agent/analyze/detectors/peer-groups.ts';
import { peerWarmUpMs } from '../../../../agent/analyze/detectors/peer-levels.ts';
import { analyze } from '../../../../agent/analyze/run-detectors.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { evictSeries } from '../../../../agent/monitor/series-store.ts';
import { startMs, workerInstance } from './analysis-harness.ts';

/** Four workers in an inventory that never changes. The first one starts at `startMs`. */
function cluster() {
  const [monitor, analysis] = [createMonitor({ clusterId: 'test' }), createAnalysis()];
  const instances = [startMs, 0, 0, 0].map((startedAtMs, i) => ({ ...workerInstance(`w${i}`), startedAtMs }));
  const workload = {
    id: 'worker',
    role: 'worker',
    desired: 4,
    version: null,
    previousVersion: null,
    labels: {},
  } as const;
  const tick = (afterMs: number, firstMs: number) => {
    const at = { source: 'engine', observedAtMs: startMs + afterMs };
    const about = { ...at, kind: 'metric', name: 'work.duration', unit: 'ms', type: 'gauge' } as const;
    ingestObservations(monitor, at.observedAtMs, [
      { ...at, kind: 'inventory', part: { instances, workloads: [workload] } },
      ...instances.map(({ id }, i) => ({
        ...about,
        entity: { kind: 'instance', id } as const,
        value: i === 0 ? firstMs : 100,
      })),
    ]);
    analyze(analysis, monitor, [], at.observedAtMs);
  };
  return { analysis, tick };
}

test('a baseline whose refreshes were put off is current when it is read', () => {
  const { analysis, tick } = cluster();
  for (let step = 0; step < 32; step += 1) tick(15_000 * step, 100 + step / 10);
  const { center, spread } = recentLevelBaseline(analysis.context!, 0)!;
  expect(analysis.levels.get(0)!.recent.center).toBeLessThan(center);
  expect(analysis.levels.recentOf(analysis.context, 0)).toEqual({ center, spread });
});

test('an instance is compared with its peers as soon as it has warmed up', () => {
  const { analysis, tick } = cluster();
  for (let afterMs = 0; afterMs < peerWarmUpMs; afterMs += 1_000) tick(afterMs, 2_000);
  expect(analysis.peers.findings).toEqual([]);
  tick(peerWarmUpMs, 2_000);
  expect(analysis.peers.findings).toMatchObject([{ entity: { id: 'w0' } }]);
});

test('peer groups that are kept from tick to tick equal new ones, as instances and series come and go', () => {
  const [monitor, analysis] = [createMonitor({ clusterId: 'test' }), createAnalysis()];
  const all = Array.from({ length: 30 }, (_, i) => ({
    ...workerInstance(`w${i}`),
    workloadId: `pool-${i % 2}`,
    startedAtMs: startMs + (i - 11) * 75_000,
  }));
  const rest = { role: 'worker', desired: 6, version: null, previousVersion: null, labels: {} } as const;
  const workloads = ['pool-0', 'pool-1'].map((id) => ({ id, ...rest }));
  for (let step = 0; step < 60; step += 1) {
    const at = { source: 'engine', observedAtMs: startMs + 15_000 * step };
    const instances = all.slice(Math.floor(step / 5)).slice(0, 12);
    const about = { ...at, kind: 'metric', name: 'work.duration', unit: 'ms', type: 'gauge', value: 100 } as const;
    const reporting = instances.filter(({ id }) => id !== 'w9' || step > 16);
    if (step === 31) evictSeries(monitor.series, new Set([7, 8]));
    ingestObservations(monitor, at.observedAtMs, [
      { ...at, kind: 'inventory', part: { instances, workloads } },
      ...reporting.map(({ id }) => ({ ...about, entity: { kind: 'instance', id } as const })),
    ]);
    analyze(analysis, monitor, [], at.observedAtMs);
    expect(analysis.peers.groups?.groups).toHaveLength(2);
    expect(analysis.peers.groups?.groups).toEqual(analysis.context && currentPeerGroups(analysis.context, null).groups);
  }
});
