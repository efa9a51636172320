import { describe, expect, test } from 'vitest';
import { createAnalysis } from '../../../../agent/analyze/analysis-state.ts';
import { analyze } from '../../../../agent/analyze/run-detectors.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import type { Instance } from '../../../../model/inventory.ts';
import type { Observation } from '../../../../model/observation.ts';
import recorded from '../../../fixtures/worker-memory.json' with { type: 'json' };
import { startMs, workerInstance as workerOf } from '../detectors/analysis-harness.ts';

const mib = 1_048_576;

function worker(id: string, limitMiB: number, startedAtMs: number): Instance {
  return { ...workerOf(id), startedAtMs, memoryLimitBytes: limitMiB * mib };
}

interface MemoryRun {
  readonly everyMs: number;
  readonly limitMiB: number;
  /** When the processes started, ms before the first sample. */
  readonly ageMs: number;
  readonly memoryMiB: Readonly<Record<string, readonly number[]>>;
}

/**
 * Feeds these working sets to the analysis. Returns the time of each worker's first warning, in ms after the first
 * sample.
 */
function firstWarnings({ everyMs, limitMiB, ageMs, memoryMiB }: MemoryRun): ReadonlyMap<string, number> {
  const monitor = createMonitor({ clusterId: 'test' });
  const analysis = createAnalysis();
  const warned = new Map<string, number>();
  const instances = Object.keys(memoryMiB).map((id) => worker(id, limitMiB, startMs - ageMs));
  const length = Math.max(...Object.values(memoryMiB).map((values) => values.length));
  for (let i = 0; i < length; i += 1) {
    const nowMs = startMs + i * everyMs;
    const seen: Observation[] = [{ kind: 'inventory', source: 'engine', observedAtMs: nowMs, part: { instances } }];
    for (const [id, values] of Object.entries(memoryMiB)) {
      const entity = { kind: 'instance', id } as const;
      const value = Math.round(values[i]! * mib);
      const sample = { name: 'memory.usage', type: 'gauge', unit: 'By', value } as const;
      seen.push({ kind: 'metric', source: 'engine', observedAtMs: nowMs, entity, ...sample });
    }
    ingestObservations(monitor, nowMs, seen);
    for (const signal of analyze(analysis, monitor, [], nowMs).changed) {
      if (signal.kind !== 'trend-to-limit' || warned.has(signal.entity.id)) continue;
      warned.set(signal.entity.id, nowMs - startMs);
    }
  }
  return warned;
}

const path = (seconds: number, level: (second: number) => number) =>
  Array.from({ length: Math.ceil(seconds / 4) }, (_, i) => level(4 * i));

describe('memory that trends toward its limit', () => {
  const { sampleEveryMs: everyMs, limitMiB, leakFromMs, workers } = recorded;
  const warned = firstWarnings({ everyMs, limitMiB, ageMs: 0, memoryMiB: workers });

  test('of six recorded workers that warm up, only the leaking one raises a warning', () => {
    expect([...warned.keys()]).toEqual(['worker-3']);
  });

  test('the recorded leak is reported before it is halfway to the limit', () => {
    const leakedMs = warned.get('worker-3')! - leakFromMs;
    const leftMs = workers['worker-3'].length * everyMs - warned.get('worker-3')!;
    expect(leakedMs).toBeGreaterThan(0);
    expect(leftMs).toBeGreaterThan(leakedMs);
  });

  test.each([15, 40, 90, 200, 400])('a heap that settles with a time constant of %i s is no leak', (settlesInS) => {
    const heap = path(900, (s) => 40 + 50 * (1 - Math.exp(-s / settlesInS)) + ((s * 7) % 5) / 10);
    const idle = path(900, (s) => 40 + ((s * 3) % 5) / 10);
    const memoryMiB = { young: heap, old: idle };
    expect([...firstWarnings({ everyMs: 4_000, limitMiB: 192, ageMs: 0, memoryMiB }).keys()]).toEqual([]);
  });

  test.each([2, 6, 20, 60])('a leak of %i MiB a minute is reported long before the limit', (perMinute) => {
    const fromS = 400;
    const untilS = fromS + (150 / perMinute) * 60;
    const leak = path(untilS, (s) => 100 + Math.max(0, s - fromS) * (perMinute / 60) + ((s * 7) % 5) / 10);
    const steady = path(untilS, (s) => 100 + ((s * 3) % 5) / 10);
    const seen = firstWarnings({
      everyMs: 4_000,
      limitMiB: 250,
      ageMs: 3_600_000,
      memoryMiB: { leak, calm: steady, idle: steady },
    });
    expect([...seen.keys()]).toEqual(['leak']);
    const leftS = untilS - seen.get('leak')! / 1_000;
    expect(leftS).toBeGreaterThan(Math.min(1_400, 0.55 * (untilS - fromS)));
  });
});

test('each volume of a node is compared with its own size', () => {
  const monitor = createMonitor({ clusterId: 'test' });
  const analysis = createAnalysis();
  const gib = 1024 * mib;
  const volumes = [
    { id: '/data', bytes: 100 * gib },
    { id: '/logs', bytes: 1_000 * gib },
  ];
  const sizes = { cpuCores: 4, memoryBytes: 16 * gib, diskBytes: 100 * gib };
  const node = {
    id: 'node-1',
    zoneId: 'zone-a',
    state: 'ready',
    cordoned: false,
    ...sizes,
    volumes,
    labels: {},
  } as const;
  const metrics = new Set<string | null>();
  for (let i = 0; i < 120; i += 1) {
    const nowMs = startMs + i * 10_000;
    const used = (value: number, attributes?: Record<string, string>): Observation => ({
      ...{ kind: 'metric', source: 'host', observedAtMs: nowMs, entity: { kind: 'node', id: 'node-1' }, value },
      ...{ name: 'disk.usage', unit: 'By', type: 'gauge', ...(attributes === undefined ? {} : { attributes }) },
    });
    const growing = Math.round((50 + i / 3) * gib);
    ingestObservations(monitor, nowMs, [
      { kind: 'inventory', source: 'engine', observedAtMs: nowMs, part: { nodes: [node] } },
      ...[used(20 * gib), used(growing, { volume: '/data' }), used(growing, { volume: '/logs' })],
    ]);
    for (const signal of analyze(analysis, monitor, [], nowMs).changed)
      if (signal.kind === 'trend-to-limit') metrics.add(signal.metric);
  }
  expect([...metrics]).toEqual(['disk.usage{volume=/data}']);
});
