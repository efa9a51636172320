import { beforeEach, describe, expect, test } from 'vitest';
import { createAnalysis } from '../../../agent/analyze/analysis-state.ts';
import { analyze } from '../../../agent/analyze/run-detectors.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor, type Monitor } from '../../../agent/monitor/monitor.ts';
import { conditionFacts, evaluateCondition } from '../../../agent/plan/conditions/conditions.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { testInstance } from '../guard/fixture.ts';

const worker = { kind: 'instance', id: 'worker-1' } as const;
const startMs = 1_000_000;
let monitor: Monitor;

const ask = (condition: string, nowMs = startMs + 60_000) => {
  const analysis = createAnalysis();
  analyze(analysis, monitor, [], nowMs);
  const hold = {
    entity: { kind: 'workload', id: 'worker' },
    untilMs: startMs + 100_000,
    why: verbatimStatement('db move'),
    personId: 'unix:maria',
  } as const;
  return evaluateCondition(condition, worker, conditionFacts({ monitor, analysis, holds: [hold], nowMs })).value;
};

beforeEach(() => {
  monitor = createMonitor({ clusterId: 'c' });
  const listed = testInstance('worker-1', 'worker', 'node-1', { cpuLimitCores: 1, memoryLimitBytes: 1_000 });
  const workload = {
    id: 'worker',
    role: 'worker',
    desired: 2,
    version: 'v1',
    previousVersion: null,
    labels: {},
  } as const;
  ingestObservations(monitor, startMs, [
    { kind: 'inventory', source: 't', observedAtMs: startMs, part: { instances: [listed], workloads: [workload] } },
    ...Array.from({ length: 12 }, (_, i) => ({
      kind: 'metric' as const,
      source: 't',
      observedAtMs: startMs + i * 5_000,
      entity: worker,
      name: 'memory.usage',
      unit: 'By',
      type: 'gauge' as const,
      value: 400 + i * 20,
    })),
  ]);
});

describe('a condition', () => {
  test('reads the same facts about its target as a policy rule', () => {
    expect(ask('target.role == "worker" && target.state == "running" && target.namespace == ""')).toBe(true);
    expect(ask('target.holdsData || !target.healthy')).toBe(false);
    expect(ask('target.labels["tier"] == "" && target.labels.tier == "" && !("tier" in target.labels)')).toBe(true);
  });

  test('compares the newest sample with its limit', () => {
    expect(ask('series.last(target, "memory") > 0.5 * series.limit(target, "memory")')).toBe(true);
    expect(ask('series.last(target, "memory") > 0.9 * series.limit(target, "memory")')).toBe(false);
  });

  test('is unknown if the sample is too old', () => {
    expect(ask('series.last(target, "memory") > 1.0', startMs + 600_000)).toBeNull();
  });

  test('is unknown for a metric that was never seen, unless the other operands decide it', () => {
    expect(ask('series.last(target, "cpu") > 0.5')).toBeNull();
    expect(ask('series.last(target, "cpu") > 0.5 || instance.ready(target)')).toBe(true);
    expect(ask('series.last(target, "cpu") > 0.5 && instance.ready(target)')).toBeNull();
    expect(ask('series.last(target, "cpu") > 0.5 && !instance.ready(target)')).toBe(false);
  });

  test('detects a steady rise', () => {
    expect(ask('trend.monotonic(target, "memory", duration("1m"))')).toBe(true);
    expect(ask('trend.falling(target, "memory", duration("1m"))')).toBe(false);
  });

  test('compares ready replicas with the desired count', () => {
    expect(ask('workload.healthyShare(target.workload) == 0.5')).toBe(true);
  });

  test('treats a hold on a workload as covering its instances until it expires', () => {
    expect(ask('entity.held(target)')).toBe(true);
    expect(ask('entity.held(target)', startMs + 100_001)).toBe(false);
  });
});
