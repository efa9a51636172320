import { expect, test } from 'vitest';
import { dependencyOutageSince } from '../../../agent/analyze/health/dependencies.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { statement } from '../../../model/statement.ts';
import { FaultyCluster } from '../faulty-cluster.ts';
import { noonMs, testCluster, testInstance } from '../guard/fixture.ts';

test.each([
  ['waits to start, beside three that have served all along', 'pending', [-1, -1, -1], false],
  ['waits to start, beside only two that serve', 'pending', [-1, -1], true],
  ['waits to start, beside three that began to serve later', 'pending', [1, 1, 1], true],
  ['fails its health check, beside three that serve', 'not-ready', [-1, -1, -1], true],
])('one of four replicas of a dependency %s: an outage?', (_, kind, startsMs, isOutage) => {
  const [like] = testCluster().workloads;
  const serving = startsMs.map((afterMs, n) =>
    testInstance(`db-${n}`, 'db', 'node-1', { startedAtMs: noonMs + afterMs }),
  );
  const inventory = testCluster({
    workloads: ['web', 'db'].map((id) => ({ ...like!, id, desired: 4 })),
    instances: [...serving, testInstance('db-new', 'db', 'node-1', { state: 'pending', ready: false })],
    edges: [{ kind: 'depends-on', from: { kind: 'workload', id: 'web' }, to: { kind: 'workload', id: 'db' } }],
  });
  const entity = { kind: 'instance', id: 'db-new' };
  const signal = { kind, entity, severity: 'critical', sinceMs: noonMs, explanation: statement('frozen') };
  const knowledge = { signals: new Map([['down', signal]]), clearedSignals: new Map() };
  const scope = { monitor: new FaultyCluster().agent.monitor, topology: topologyOf(inventory), nowMs: noonMs + 60_000 };
  expect(dependencyOutageSince(scope, knowledge as never, ['web'], noonMs) !== null).toBe(isOutage);
});
