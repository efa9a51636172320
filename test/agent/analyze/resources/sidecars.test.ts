import { expect, test } from 'vitest';
import { createAnalysis } from '../../../../agent/analyze/analysis-state.ts';
import { analyze } from '../../../../agent/analyze/run-detectors.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { readingsAt } from '../../../../collectors/prometheus/resources/readings.ts';
import { usageRowsOfProfiles } from '../../../../collectors/prometheus/resources/usage-rows.ts';
import { latestSeriesSnapshot } from '../../../../collectors/prometheus/series-snapshot.ts';
import { buildPrometheusSnapshot } from '../../../../collectors/prometheus/snapshot.ts';
import { profilesOf } from '../../../../collectors/prometheus/source.ts';
import type { MetricSample } from '../../../../model/observation.ts';
import { startMs } from '../detectors/analysis-harness.ts';

type Row = readonly [metric: string, labels: Record<string, string>, value: number];
/** MiB by container; the empty name is the whole pod. */
type Usage = Record<string, number>;

const mib = 2 ** 20;
const pod = { namespace: 'shop', pod: 'web-0' };
const cgroup = '/kubepods/pod0d1b6c3e-93f1-4c1b-8f2a-5d7e6f708192';
const limit = (container: string, mebibytes: number, kind = 'container'): Row => [
  `kube_pod_${kind}_resource_limits`,
  { container, resource: 'memory' },
  mebibytes * mib,
];
const native = limit('proxy', 1_024, 'init_container');

/** The metrics that are predicted to run out within 20 minutes of usage, with their limits. The app has 512 MiB. */
function warnings(rows: readonly Row[], usageAt: (minute: number) => Usage, from: 'cAdvisor' | 'engine' = 'cAdvisor') {
  const series = [['kube_pod_info', {}, 1] as const, limit('app', 512), ...rows].map(([__name__, labels, value]) => ({
    labels: { __name__, ...pod, ...labels },
    points: [{ atMs: 0, value }],
  }));
  const { part, names } = buildPrometheusSnapshot(latestSeriesSnapshot(series));
  const [monitor, analysis, found] = [createMonitor({ clusterId: 'test' }), createAnalysis(), new Set<string>()];
  for (let minute = 0; minute <= 20; minute += 0.25) {
    const nowMs = startMs + 60_000 * minute;
    const about = { source: 'prometheus', observedAtMs: nowMs };
    const used = Object.entries(usageAt(minute)).map(([container, mebibytes]) => [container, mebibytes * mib] as const);
    const steps = used.map(([container, bytes]) => ({
      labels: { ...pod, container, id: container ? `${cgroup}/${container}` : cgroup },
      lows: [bytes],
      highs: [bytes],
    }));
    const usage = usageRowsOfProfiles(
      profilesOf({}),
      (metric) => (metric === 'container_memory_rss' ? steps : []),
      names,
    );
    const samples = used.map(
      ([container, value]): MetricSample => ({
        ...{ ...about, kind: 'metric', entity: { kind: 'instance', id: 'shop/web-0' } },
        ...{ name: 'memory.usage', type: 'gauge', unit: 'By', value, attributes: container ? { part: container } : {} },
      }),
    );
    ingestObservations(monitor, nowMs, [
      { ...about, kind: 'inventory', part },
      ...(from === 'engine' ? samples : readingsAt(usage, part, 0, nowMs)),
    ]);
    for (const { kind, metric, numbers } of analyze(analysis, monitor, [], nowMs).changed)
      if (kind === 'trend-to-limit') found.add(`${metric} ${(numbers?.limit ?? 0) / mib}`);
  }
  return [...found];
}

const leaked = (minute: number) => 60 + 21 * minute;
const leak = (minute: number) => ({ '': leaked(minute) + 15, app: leaked(minute), proxy: 15 });

test.each<[string, Row]>([
  ['with a large limit', limit('proxy', 1_024)],
  ['with a small limit', limit('proxy', 32)],
  ['without a limit', ['kube_pod_container_status_restarts_total', { container: 'proxy' }, 0]],
  ['that is native', native],
])('beside a sidecar %s, a leak is predicted once, against its container’s limit', (_, sidecar) => {
  for (const from of ['cAdvisor', 'engine'] as const)
    expect(warnings([sidecar], leak, from), from).toEqual(['memory.usage{part=app} 512']);
});

test('the memory of a native sidecar does not count against the app’s limit', () => {
  expect(warnings([native], () => ({ '': 560 }))).toEqual([]);
});

test('an init container that has finished adds nothing to the limit', () => {
  const finished: Row = ['kube_pod_init_container_status_terminated', { container: 'proxy' }, 1];
  expect(warnings([native, finished], (minute) => ({ '': leaked(minute), app: leaked(minute) }))).toEqual([
    'memory.usage 512',
  ]);
});
