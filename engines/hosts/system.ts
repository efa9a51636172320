import { isIP } from 'node:net';
import type { RebootObstacle } from '../../model/cluster/host-services.ts';
import type { ClusterNode, EntityIdentity, InventoryPart } from '../../model/inventory.ts';
import type { HostFeatureContext, HostFeatureModule, HostPollSection, HostSystemFacts, SshHost } from './feature.ts';
import { hostConditions, hostFindings } from './host-problems.ts';
import { isRebootAllowed, rebootCommand, rebootHandler } from './reboot.ts';
import { parseRebootObstacles, rebootObstaclesFunction } from './reboot-obstacles.ts';
import { gaugeSample } from './samples.ts';
import {
  type HostDisk,
  type HostSystemReading,
  hostAddressesScript,
  hostDiskUsageScript,
  hostSystemFactsScript,
  parseHostAddresses,
  parseHostDisks,
  parseSystemReading,
} from './system-facts.ts';
import type { HostSystemSettings } from './system-settings.ts';

const readings = new WeakMap<SshHost, HostSystemReading>();
const obstacles = new WeakMap<SshHost, readonly RebootObstacle[]>();

export const systemFactsOf = (host: SshHost): HostSystemFacts | null => readings.get(host)?.facts ?? null;

export const hostSystemModule: HostFeatureModule<HostSystemSettings> = {
  script: (settings, host) => ({
    shared: rebootObstaclesFunction,
    commands: isRebootAllowed(settings, host) ? [rebootCommand] : [],
    sections: [
      { name: 'system', reads: 'name, boot id, clock, CPU and memory of the host', script: hostSystemFactsScript },
      { name: 'addresses', reads: 'the IP addresses of the host', script: hostAddressesScript },
      {
        name: 'reboot-obstacles',
        reads: 'shutdown inhibitors, and whether the newest kernel has an initramfs',
        script: 'system_reboot_obstacles',
      },
      { name: 'disks', reads: 'size and use of the local file systems', script: hostDiskUsageScript },
    ],
  }),
  open(settings, context) {
    const disks = new Map<SshHost, readonly HostDisk[]>();
    return {
      sections: [systemSection(context), obstaclesSection, addressesSection, disksSection(context, disks)],
      inventory: () => inventoryOf(context.hosts, disks),
      actions: { 'node.reboot': rebootHandler(settings, context) },
      findings: () => hostFindings(context.hosts),
    };
  },
};

function systemSection({ clock, emit }: HostFeatureContext): HostPollSection {
  return {
    name: 'system',
    everyMs: 0,
    isForGuard: true,
    read(host, { lines }, atMs) {
      const before = readings.get(host);
      const now = parseSystemReading(lines, host.system, [atMs, clock.nowMs()]);
      const [busy, all] = [now.ticks.busy - (before?.ticks.busy ?? 0), now.ticks.all - (before?.ticks.all ?? 0)];
      // Skip the sample if less than a second has passed since the last one. That is too few CPU ticks to compute
      // utilization.
      const isTooSoon = before !== undefined && all >= 0 && all < 100 * now.facts.cpuCores;
      readings.set(host, isTooSoon ? { ...now, ticks: before.ticks } : now);
      if (isTooSoon) return;
      const node = { kind: 'node', id: host.name } as const;
      const cpuRatio = before !== undefined && all > 0 && busy >= 0 ? Math.min(1, busy / all) : null;
      emit([
        ...gaugeSample(node, 'memory.usage', now.memoryUsedBytes, atMs),
        ...gaugeSample(node, 'cpu.utilization', cpuRatio, atMs),
      ]);
    },
  };
}

const obstaclesSection: HostPollSection = {
  name: 'reboot-obstacles',
  everyMs: 8_000,
  isForGuard: true,
  isDue: (host) => Boolean(obstacles.get(host)?.length),
  read: (host, { lines }) => void obstacles.set(host, parseRebootObstacles(lines)),
};

const addressesSection: HostPollSection = {
  name: 'addresses',
  everyMs: 120_000,
  read(host, { lines }) {
    const reading = readings.get(host);
    if (reading) readings.set(host, { ...reading, facts: { ...reading.facts, addresses: parseHostAddresses(lines) } });
  },
};

function disksSection({ emit }: HostFeatureContext, disks: Map<SshHost, readonly HostDisk[]>): HostPollSection {
  return {
    name: 'disks',
    everyMs: 30_000,
    extraMs: 7_000,
    read(host, { lines }, atMs) {
      const found = parseHostDisks(lines);
      disks.set(host, found);
      const node = { kind: 'node', id: host.name } as const;
      emit(
        found.flatMap(({ mount, usedBytes }) =>
          gaugeSample(node, 'disk.usage', usedBytes, atMs, mount === '/' ? undefined : { volume: mount }),
        ),
      );
    },
  };
}

function inventoryOf(hosts: readonly SshHost[], disks: ReadonlyMap<SshHost, readonly HostDisk[]>): InventoryPart {
  const nodes = hosts.map((host) => nodeOf(host, disks.get(host) ?? []));
  return {
    sites: [{ id: 'default', kind: 'core' }],
    zones: [...new Set(nodes.map(({ zoneId }) => zoneId))].map((id) => ({ id, siteId: 'default' })),
    nodes,
    identities: hosts.flatMap(identitiesOf),
    conditions: hosts.flatMap(hostConditions),
  };
}

function nodeOf(host: SshHost, disks: readonly HostDisk[]): ClusterNode {
  const { name, zone, labels, isReachable, system } = host;
  const rebootObstacles = (isReachable && obstacles.get(host)) || [];
  const volumes = disks.flatMap(({ mount, bytes }) => (mount === '/' ? [] : { id: mount, bytes }));
  const isUp = system?.state !== 'stopping' && system?.state !== 'maintenance';
  return {
    id: name,
    zoneId: zone ?? 'default',
    state: !isReachable ? 'unknown' : isUp ? 'ready' : 'not-ready',
    ...(!isReachable && { isUnreachable: true }),
    cordoned: false,
    cpuCores: system?.cpuCores ?? 0,
    memoryBytes: system?.memoryBytes ?? 0,
    diskBytes: disks.find(({ mount }) => mount === '/')?.bytes ?? null,
    ...(volumes.length > 0 && { volumes }),
    ...(system && { upSinceMs: system.upSinceMs, bootId: system.bootId }),
    ...(rebootObstacles.length > 0 && { rebootObstacles }),
    labels,
  };
}

/** Every name and address by which Kubernetes, Docker or a node-exporter may know the host. */
function identitiesOf({ name, address, port = 22, system }: SshHost): EntityIdentity[] {
  const entity = { kind: 'node', id: name } as const;
  // Trust the SSH address only on port 22; another port may be forwarded by a different machine.
  const names = [name, system?.hostName ?? name, port === 22 ? address : name];
  const known = [...new Set([...names, ...(system?.addresses ?? [])])].filter(
    (one) => !/^(localhost$|127\.|::1$|$)/.test(one),
  );
  return known.map((one) => ({
    entity,
    attributes: { ...(!isIP(one) && { 'host.name': one }), 'server.address': one },
  }));
}
