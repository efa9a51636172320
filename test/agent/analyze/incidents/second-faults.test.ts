import { expect, test } from 'vitest';
import { promptInjectionDetectorName } from '../../../../agent/analyze/detectors/log-anomalies.ts';
import { groupSignals } from '../../../../agent/analyze/incidents/group-signals.ts';
import { createIncidentRegistry, updateIncidents } from '../../../../agent/analyze/incidents/incidents.ts';
import { compareRollout } from '../../../../agent/analyze/rollout-regression.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { topologyOf } from '../../../../agent/monitor/topology.ts';
import type { EntityRef } from '../../../../model/entity.ts';
import type { Instance } from '../../../../model/inventory.ts';
import type { Signal, SignalKind } from '../../../../model/signal.ts';
import { statement, verbatimStatement } from '../../../../model/statement.ts';
import { startMs, workerInstance } from '../detectors/analysis-harness.ts';

const worker: EntityRef = { kind: 'instance', id: 'worker-1' };
const host: EntityRef = { kind: 'node', id: 'host' };

function cluster(first: Partial<Instance> = {}) {
  const monitor = createMonitor({ clusterId: 'test' });
  const workload = { id: 'worker', role: 'worker' as const, version: 'v1', previousVersion: null, labels: {} };
  const others = ['worker-2', 'worker-3'].map((id) => ({ ...workerInstance(id), nodeId: 'other' }));
  const instances = [{ ...workerInstance(worker.id), ...first }, ...others];
  const part = { nodes: [], workloads: [{ ...workload, desired: 3 }], instances };
  ingestObservations(monitor, startMs, [{ kind: 'inventory', source: 'engine', observedAtMs: startMs, part }]);
  return {
    monitor,
    topology: topologyOf(monitor.inventory!),
    sample(id: string, second: number, durationMs: number, completed: number) {
      const observedAtMs = startMs + 1_000 * second;
      const common = { kind: 'metric', source: 'engine', observedAtMs, entity: { kind: 'instance', id } } as const;
      ingestObservations(monitor, observedAtMs, [
        { ...common, name: 'work.duration', unit: 'ms', type: 'gauge', value: durationMs },
        { ...common, name: 'work.completed', unit: '{item}', type: 'counter', value: completed },
      ]);
    },
    causes: (...signals: Signal[]) =>
      updateIncidents(createIncidentRegistry(), {
        signals,
        monitor,
        nowMs: startMs,
        nextIncidentNumber: 1,
      }).diagnoses.flatMap(({ causes }) => causes.map(({ kind }) => kind)),
  };
}

function signal(kind: SignalKind, entity: EntityRef, more: Partial<Signal> = {}): Signal {
  return {
    type: 'signal',
    id: `${kind}:${entity.kind}/${entity.id}`,
    atMs: startMs,
    kind,
    entity,
    metric: null,
    sinceMs: startMs,
    clearedAtMs: null,
    score: 10,
    severity: 'critical',
    model: 'peers',
    explanation: verbatimStatement('seen'),
    ...more,
  };
}

test.each([
  ['prompt injection', 2, signal('log-new', worker, { model: promptInjectionDetectorName })],
  ['an impossible value', 2, signal('multivariate', worker, { model: 'plausibility' })],
  ['frozen telemetry', 2, signal('data-frozen', worker)],
  ['a leak', 2, signal('trend-to-limit', worker, { metric: 'memory.usage' })],
  ['slowness', 1, signal('peer-outlier', worker, { metric: 'work.duration' })],
])('%s on a node that loses packets makes %i groups', (_, count, own) => {
  const loss = signal('peer-outlier', host, { metric: 'network.errors' });
  expect(groupSignals([loss, own], cluster().topology)).toHaveLength(count);
});

test.each([
  ['was evicted from the lost node', 1, { state: 'terminating', nodeId: host.id }],
  ['is leaving another node', 2, { state: 'terminating', nodeId: 'other' }],
  ['is gone', 2, { workloadId: 'another', nodeId: host.id }],
] as const)('a lost node and a workload whose missing instance %s make %i groups', (_, count, first) => {
  const signals = [signal('node-down', host), signal('members-missing', { kind: 'workload', id: 'worker' })];
  expect(groupSignals(signals, cluster(first).topology)).toHaveLength(count);
});

test.each([
  [6, 0.95, ['slow-node']],
  [4, 0.95, []],
  [6, 0.05, []],
])('%i ms per item against 3 ms, at a CPU use of %f, is diagnosed as %j', (durationMs, value, expected) => {
  const { sample, causes } = cluster();
  for (const [i, ms] of [durationMs, 3, 3].entries()) sample(`worker-${i + 1}`, 0, ms, 100);
  const numbers = { value, unit: '1', usual: null, peers: { count: 2, median: 0.45 } };
  expect(causes(signal('peer-outlier', worker, { metric: 'cpu.utilization', numbers }))).toEqual(expected);
});

test('an instance that is starting again after its state was unknown is not hung', () => {
  const unknown = signal('not-ready', worker, { explanation: statement('state-unknown') });
  expect(cluster({ state: 'starting' }).causes(unknown)).toEqual([]);
  expect(cluster({ ready: false }).causes(signal('not-ready', worker))).toEqual(['instance-hang']);
});

test.each([
  [0, 3],
  [50, 1],
])('a new replica whose one fast sample covers %i items is %i times as slow', (items, factor) => {
  const { sample, monitor, topology } = cluster({ startedAtMs: startMs + 19_000 });
  sample(worker.id, 0, 5, 1_000);
  sample(worker.id, 10, 5, 2_000);
  sample(worker.id, 20, 5, items);
  sample(worker.id, 30, 15, 300);
  const change = { workloadId: 'worker', atMs: startMs + 15_000 };
  expect(compareRollout(monitor.series, topology, change, startMs + 30_000)?.slowerFactor).toBe(factor);
});
