import { expect, test } from 'vitest';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { showsSignsOfLife } from '../../../agent/monitor/signs-of-life.ts';
import type { TrustLevel } from '../../../model/observation.ts';
import { testCluster } from '../guard/fixture.ts';

const downAtMs = 1_000_000;

function isAlive(trust: TrustLevel, writtenAfterMs: number, askedAfterMs = 30_000, nodeId = 'node-4'): boolean {
  const monitor = createMonitor({ clusterId: 'test' });
  monitor.inventory = testCluster({ nodes: testCluster().nodes.map((node) => ({ ...node, state: 'not-ready' })) });
  const entity = { kind: 'instance', id: 'worker-4' } as const;
  const line = { kind: 'log', source: 'logs', entity, severity: 'info', text: 'done' } as const;
  ingestObservations(monitor, downAtMs + 30_000, [{ ...line, observedAtMs: downAtMs + writtenAfterMs }], trust);
  return showsSignsOfLife(monitor, nodeId, downAtMs, downAtMs + askedAfterMs);
}

test('a line written well into an outage shows for two minutes that its node is alive', () => {
  expect(isAlive('queried', 10_001)).toBe(true);
  expect(isAlive('engine', 20_000, 139_999)).toBe(true);
  expect(isAlive('engine', 20_000, 140_000)).toBe(false);
  expect(isAlive('engine', 20_000, 30_000, 'node-5')).toBe(false);
});

test('a line that is pushed, or only delivered late, shows nothing', () => {
  expect(isAlive('pushed', 20_000)).toBe(false);
  expect(isAlive('queried', 10_000)).toBe(false);
});
