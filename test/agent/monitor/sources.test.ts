import { expect, test } from 'vitest';
import type { IntegrationCapabilities } from '../../../agent/integration.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import type { MetricSample, Observation } from '../../../model/observation.ts';
import type { SourceScope } from '../../../model/telemetry/source-scope.ts';
import { sourcesView } from '../../../views/sources.ts';

const nowMs = 1_000_000_000;

function sample(id: string, more: Partial<MetricSample> = {}): MetricSample {
  const entity = { kind: 'instance', id } as const;
  const known = { kind: 'metric', source: 'docker', observedAtMs: nowMs, name: 'memory.usage' } as const;
  return { ...known, entity, unit: 'By', type: 'gauge', value: 1, ...more };
}

/** The source's row in the sources view after these batches, observed one second apart. */
function arrivals(scope: Partial<SourceScope>, ...batches: readonly (readonly Observation[])[]) {
  const none: SourceScope = {
    entities: null,
    metrics: null,
    seriesMax: null,
    bytesPerMinuteMax: null,
    aheadMsMax: null,
  };
  const role: IntegrationCapabilities = {
    name: 'docker',
    trust: 'engine',
    owns: ['instance'],
    actions: [],
    scope: { ...none, ...scope },
  };
  const monitor = createMonitor({ clusterId: 'c', integrations: [role] });
  for (const [index, batch] of batches.entries()) ingestObservations(monitor, nowMs + 1_000 * index, batch);
  const problems = new Map([['docker', { says: 'it is slow', atMs: nowMs }]]);
  const [row] = sourcesView(monitor, problems, nowMs + 1_000 * batches.length);
  return { ...row!, leftOut: row!.leftOut.map(({ reason, count }) => [reason, count]) };
}

test("shows each source's volume, delay, completeness and collector problem", () => {
  // One sample a second, then none for two seconds.
  const at = (second: number) => [sample('a', { observedAtMs: nowMs + 1_000 * second - 200 }), sample('b')];
  const row = arrivals({}, at(0), at(1), at(2), at(3), [], []);
  expect(row).toMatchObject({ state: 'speaks', series: 2, seriesNow: 2, newestAgeMs: 3_200, lateMs: 200, leftOut: [] });
  expect(row.completeRatio).toBeCloseTo(4 / 6, 1);
  expect(row.problem).toEqual({ says: 'it is slow', atMs: nowMs });
});

test('a source that has reported nothing is quiet', () => {
  expect(arrivals({})).toMatchObject({ state: 'quiet', series: 0, newestAgeMs: null, completeRatio: null });
});

test('a source that reports only log lines is active', () => {
  const line = { ...sample('a'), kind: 'log', severity: 'info', text: 'up' } as const;
  expect(arrivals({}, [line])).toMatchObject({ state: 'speaks', series: 0, newestAgeMs: 1_000 });
});

test("samples outside a source's configured scope are counted and dropped", () => {
  const samples = [sample('worker-1'), sample('db-1'), sample('worker-1', { name: 'cpu.utilization' })];
  const only: Partial<SourceScope> = { entities: ['instance/worker-*'], metrics: ['memory.*'] };
  expect(arrivals(only, samples)).toMatchObject({ series: 1, leftOut: [['out-of-scope', 2]] });
});

test('series within the limit continue when another is refused', () => {
  const samples = ['a', 'b', 'c'].map((id) => sample(id));
  const later = samples.map((one) => ({ ...one, observedAtMs: nowMs + 1_000 }));
  const row = arrivals({ seriesMax: 2 }, samples, later);
  expect(row).toMatchObject({ series: 2, newestAgeMs: 1_000, leftOut: [['too-many-series', 2]] });
});

test("a source's clock may be ahead by at most the configured tolerance", () => {
  const ahead = [30_000, 30_001].map((ms) => sample(`by-${ms}`, { observedAtMs: nowMs + ms }));
  expect(arrivals({ aheadMsMax: 30_000 }, ahead)).toMatchObject({ series: 1, leftOut: [['ahead-of-time', 1]] });
});

test("a source's byte limit resets every minute", () => {
  const three = (...ids: string[]) => ids.map((id) => sample(id));
  const minute = Array.from({ length: 60 }, () => []);
  const row = arrivals({ bytesPerMinuteMax: 32 }, three('a', 'b', 'c'), ...minute, three('d', 'e', 'f'));
  expect(row).toMatchObject({ series: 4, leftOut: [['too-many-bytes', 2]] });
});
