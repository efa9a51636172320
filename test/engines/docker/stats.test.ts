import type { ContainerStats } from 'dockerode';
import { expect, test } from 'vitest';
import {
  containerStatsToActivity,
  containerStatsToReadings,
  containerStatsToSamples,
} from '../../../engines/docker/stats.ts';

const MiB = 2 ** 20;

/** Returns a stats frame with `cpuMs` of CPU time used in the preceding second. */
function frame({ cpuMs = 0, usage = 0, inactive = {}, read = '2026-01-05T08:00:01Z' }): ContainerStats {
  const cpu = (total_usage: number) => ({ cpu_usage: { total_usage } });
  return {
    read,
    preread: '2026-01-05T08:00:00Z',
    cpu_stats: cpu(5e9 + cpuMs * 1e6),
    precpu_stats: cpu(5e9),
    memory_stats: { usage, stats: inactive },
    networks: { eth0: { rx_errors: 1, tx_errors: 2, rx_dropped: 3, tx_dropped: 4 } },
  } as unknown as ContainerStats;
}

const sampleOf = (name: string, stats: ContainerStats, cores: number | null = null): number | undefined =>
  containerStatsToSamples('w', stats, cores).find((sample) => sample.name === name)?.value;

test('reports CPU as a share of the limit, or of one core if there is no limit', () => {
  expect(sampleOf('cpu.utilization', frame({ cpuMs: 250 }), 0.5)).toBeCloseTo(0.5);
  expect(sampleOf('cpu.utilization', frame({ cpuMs: 250 }))).toBeCloseTo(0.25);
});

test('subtracts inactive file pages from memory usage, for cgroup v1 and v2', () => {
  expect(sampleOf('memory.usage', frame({ usage: 80 * MiB, inactive: { total_inactive_file: 30 * MiB } }))).toBe(
    50 * MiB,
  );
  expect(sampleOf('memory.usage', frame({ usage: 80 * MiB, inactive: { inactive_file: 20 * MiB } }))).toBe(60 * MiB);
});

test('leaves out active file pages too, which the kernel reclaims before it kills', () => {
  const inactive = { inactive_file: 20 * MiB, active_file: 46 * MiB };
  expect(sampleOf('memory.usage', frame({ usage: 80 * MiB, inactive }))).toBe(14 * MiB);
});

test('threads are a resource with or without a pids limit', () => {
  const limitsOf = (limit: number) =>
    containerStatsToReadings('w', { ...frame({}), pids_stats: { current: 7, limit } }).map((reading) => reading.limit);
  expect([limitsOf(64), limitsOf(2 ** 64)]).toEqual([
    [null, 64],
    [null, null],
  ]);
});

test('adds up errors and drops of both directions', () => {
  expect(sampleOf('network.errors', frame({}))).toBe(10);
});

test('gives no samples for a stopped container, and no CPU sample without a previous frame', () => {
  expect(containerStatsToSamples('w', frame({ read: '0001-01-01T00:00:00Z' }), null)).toEqual([]);
  const first = { ...frame({ cpuMs: 250 }), preread: '0001-01-01T00:00:00Z' };
  expect(sampleOf('cpu.utilization', first)).toBeUndefined();
  expect(sampleOf('memory.usage', first)).toBe(0);
});

test.each([{ total_cache: 4_096, cache: 1 }, { file: 4_096 }])('the page cache is read from %o', (stats) => {
  const frame = { read: '2027-01-04T12:00:00Z', memory_stats: { stats } } as never;
  expect(containerStatsToActivity('api-1', frame)).toMatchObject({ cacheBytes: 4_096, ioBytes: 0 });
});
