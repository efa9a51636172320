import { availableParallelism, hostname, uptime } from 'node:os';
import type { Clock, Collector, Timer } from '../../agent/ports.ts';
import type { ClusterNode } from '../../model/inventory.ts';
import type { MetricSample, Observation } from '../../model/observation.ts';
import { type MetricName, wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import { type CpuTime, type HostMeasurements, measureHost } from './measure-host.ts';

export interface HostCollectorOptions {
  /** Mount points to monitor in addition to `/`. */
  readonly volumes: readonly string[];
  readonly clock: Clock;
  readonly timer: Timer;
  /** Poll interval, ms. Default 5,000. */
  readonly intervalMs?: number;
}

const source = 'host';
/** Site and zone id to use if no other source provides one. */
const defaultLocationId = 'default';

/**
 * Collects metrics of the agent's own host. If an engine reports a node with the same host name, the metrics are
 * attributed to that node.
 */
export function hostCollector({ volumes, clock, timer, intervalMs = 5_000 }: HostCollectorOptions): Collector {
  let before: CpuTime | null = null;
  const poll = async (): Promise<Observation[]> => {
    const measured = await measureHost(['/', ...volumes]);
    const samples = samplesOf(measured, before, clock.nowMs());
    before = measured.cpu;
    return [inventoryOf(measured, clock.nowMs()), ...samples];
  };
  let stop = (): void => {};
  return {
    name: source,
    start(emit, report) {
      let isStopped = false;
      const polling = startRepeatingTask({ clock, timer, intervalMs }, async () => {
        const seen = await poll().catch((error: Error) => error);
        if (isStopped) return;
        if (seen instanceof Error) report(`cannot read the metrics of this host: ${seen.message}`);
        else emit(seen);
      });
      stop = () => {
        isStopped = true;
        polling.end();
      };
    },
    stop: () => stop(),
    readFacts(_request, done) {
      poll().then(
        (observations) => done({ ok: true, observations }),
        ({ message }: Error) => done({ ok: false, code: 'HOST_UNREADABLE', message }),
      );
    },
  };
}

function inventoryOf({ memory, disks }: HostMeasurements, nowMs: number): Observation {
  const id = hostname();
  const volumes = [...disks].filter(([path]) => path !== '/').map(([path, { bytes }]) => ({ id: path, bytes }));
  const node: ClusterNode = {
    id,
    zoneId: defaultLocationId,
    state: 'ready',
    cordoned: false,
    labels: {},
    cpuCores: availableParallelism(),
    memoryBytes: memory.bytes,
    diskBytes: disks.get('/')?.bytes ?? null,
    volumes,
    upSinceMs: Math.round(nowMs - 1_000 * uptime()),
  };
  const part = {
    sites: [{ id: defaultLocationId, kind: 'core' as const }],
    zones: [{ id: defaultLocationId, siteId: defaultLocationId }],
    nodes: [node],
    identities: [{ entity: { kind: 'node', id } as const, attributes: { 'host.name': id } }],
  };
  return { kind: 'inventory', source, observedAtMs: nowMs, part };
}

function samplesOf(measured: HostMeasurements, before: CpuTime | null, observedAtMs: number): MetricSample[] {
  const { cpu, memory, disks, pressure } = measured;
  const entity = { kind: 'node', id: hostname() } as const;
  const sample = (name: MetricName, value: number, attributes?: MetricSample['attributes']): MetricSample => {
    const { unit, type } = wellKnownMetrics[name];
    const base = { kind: 'metric', source, observedAtMs, entity, name, unit, type, value } as const;
    return attributes === undefined ? base : { ...base, attributes };
  };
  const passedMs = before === null ? 0 : cpu.totalMs - before.totalMs;
  return [
    ...(before !== null && passedMs > 0 ? [sample('cpu.utilization', (cpu.busyMs - before.busyMs) / passedMs)] : []),
    sample('memory.usage', memory.usedBytes),
    ...[...disks].map(([path, { usedBytes }]) =>
      sample('disk.usage', usedBytes, path === '/' ? undefined : { volume: path }),
    ),
    ...[...pressure].map(([resource, share]) => sample('pressure', share, { resource })),
  ];
}
