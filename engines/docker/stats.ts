import type { ContainerStats } from 'dockerode';
import type { ActivityReading, MetricSample, ResourceReading } from '../../model/observation.ts';
import { resourceType } from '../../model/prediction/resource.ts';
import { type MetricName, wellKnownMetrics } from '../../model/telemetry/metrics.ts';

const nanosPerMs = 1e6;

/**
 * Converts one frame of `GET /containers/{id}/stats` to samples. A stopped container's frame has no timestamp and
 * yields none; a stream's first frame yields no CPU utilization.
 * @param cpuLimitCores the limit that utilization is relative to; one core if null
 */
export function containerStatsToSamples(
  instanceId: string,
  stats: ContainerStats,
  cpuLimitCores: number | null,
): MetricSample[] {
  const observedAtMs = Date.parse(stats.read);
  if (observedAtMs <= 0 || stats.memory_stats?.usage === undefined) return [];
  const sample = (name: MetricName, value: number): MetricSample => {
    const { unit, type } = wellKnownMetrics[name];
    const entity = { kind: 'instance', id: instanceId } as const;
    return { kind: 'metric', source: 'docker', observedAtMs, entity, name, unit, type, value };
  };
  const cores = coresUsed(stats);
  return [
    sample('memory.usage', retainedBytes(stats)),
    ...(cores === null ? [] : [sample('cpu.utilization', cores / (cpuLimitCores ?? 1))]),
    sample('network.errors', networkErrors(stats)),
  ];
}

/** CPU time over wall time between this frame and the previous one. */
function coresUsed({ read, preread, cpu_stats, precpu_stats }: ContainerStats): number | null {
  const wallMs = Date.parse(read) - Date.parse(preread);
  if (!(wallMs > 0) || Date.parse(preread) <= 0) return null;
  const usedMs = (cpu_stats.cpu_usage.total_usage - precpu_stats.cpu_usage.total_usage) / nanosPerMs;
  return Math.max(0, usedMs / wallMs);
}

/** Memory without the file cache, which the kernel reclaims before it kills; tmpfs stays in. For cgroup v1 and v2. */
function retainedBytes({ memory_stats }: ContainerStats): number {
  const detail: Readonly<Record<string, number>> = { ...memory_stats.stats };
  const stat = (name: string) => detail[`total_${name}`] ?? detail[name] ?? 0;
  // Cgroup v1 does not say how much of the kernel's own memory is cache, such as directory entries.
  const charged =
    detail.total_rss === undefined ? memory_stats.usage - stat('slab_reclaimable') : stat('rss') + stat('cache');
  return Math.max(0, charged - stat('inactive_file') - stat('active_file'));
}

const memory = resourceType('memory');
const threads = resourceType('threads');

/** A container's memory and threads. Without a memory limit, Docker reports the host's memory, so the inventory decides. */
export function containerStatsToReadings(instanceId: string, stats: ContainerStats): ResourceReading[] {
  const observedAtMs = Date.parse(stats.read);
  if (observedAtMs <= 0 || stats.memory_stats?.usage === undefined) return [];
  const entity = { kind: 'instance', id: instanceId } as const;
  const reading = { kind: 'resource', source: 'docker', observedAtMs, entity, part: null, role: 'usage' } as const;
  const { current = 0, limit = 0 } = stats.pids_stats ?? {};
  return [
    { ...reading, type: memory, used: retainedBytes(stats), limit: null },
    ...(current > 0
      ? [{ ...reading, type: threads, used: current, limit: limit > 0 && limit < 2 ** 31 ? limit : null }]
      : []),
  ];
}

function networkErrors({ networks }: ContainerStats): number {
  return Object.values(networks ?? {}).reduce(
    (sum, link) => sum + link.rx_errors + link.tx_errors + link.rx_dropped + link.tx_dropped,
    0,
  );
}

/** The log of a container is followed for as long as its statistics are, so each frame also vouches for the log. */
export function containerStatsToActivity(id: string, stats: ContainerStats): ActivityReading {
  const { read, preread, networks, blkio_stats, pids_stats, memory_stats } = stats;
  // The names of cgroup v1 and v2.
  const { total_cache, file }: { total_cache?: number; file?: number } = memory_stats?.stats ?? {};
  const cacheBytes = total_cache ?? file;
  const total = (amounts: readonly number[]) => amounts.reduce((all, bytes) => all + (bytes || 0), 0);
  const ofDisks = (blkio_stats?.io_service_bytes_recursive ?? []).filter(({ op }) => /^(read|write)$/i.test(op));
  const links = Object.values(networks ?? {});
  const receivedBytes = total(links.map((link) => link.rx_bytes));
  const sentBytes = total(links.map((link) => link.tx_bytes));
  const [fromMs, observedAtMs] = [Date.parse(preread), Date.parse(read)];
  return {
    kind: 'activity',
    source: 'docker',
    observedAtMs,
    entity: { kind: 'instance', id },
    ioBytes: total(ofDisks.map(({ value }) => value)) + receivedBytes + sentBytes,
    ...(cacheBytes !== undefined && { cacheBytes }),
    ...(pids_stats?.current && { threads: pids_stats.current }),
    ...(links.length > 0 && { network: { receivedBytes, sentBytes } }),
    ...(fromMs > 0 && { logRead: { fromMs } }),
  };
}
