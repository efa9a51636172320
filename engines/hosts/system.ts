import { isIP } from 'node:net';
import type { Identity, InventoryPart, Node } from '../../model/inventory.ts';
import type { FeatureContext, FeatureModule, Host, Section, SystemFacts } from './feature.ts';
import { hostConditions, hostFindings } from './host-problems.ts';
import { mayReboot, rebootHandler, rebootVerb } from './reboot.ts';
import { gauge } from './samples.ts';
import {
  addressesScript,
  type Disk,
  disksScript,
  readAddresses,
  readDisks,
  readSystem,
  type SystemReading,
  systemScript,
} from './system-facts.ts';
import type { SystemSettings } from './system-settings.ts';

const readings = new WeakMap<Host, SystemReading>();

export const systemFactsOf = (host: Host): SystemFacts | null => readings.get(host)?.facts ?? null;

export const system: FeatureModule<SystemSettings> = {
  script: (settings, host) => ({
    verbs: mayReboot(settings, host) ? [rebootVerb] : [],
    sections: [
      { name: 'system', script: systemScript },
      { name: 'addresses', script: addressesScript },
      { name: 'disks', script: disksScript },
    ],
  }),
  open(settings, context) {
    const disks = new Map<Host, readonly Disk[]>();
    return {
      sections: [systemSection(context), addressesSection, disksSection(context, disks)],
      inventory: () => inventoryOf(context.hosts, disks),
      actions: { 'node.reboot': rebootHandler(settings, context) },
      findings: () => hostFindings(context.hosts),
    };
  },
};

function systemSection({ clock, emit }: FeatureContext): Section {
  return {
    name: 'system',
    everyMs: 0,
    isForGuard: true,
    read(host, { lines }, atMs) {
      const before = readings.get(host);
      const now = readSystem(lines, host.system, [atMs, clock.nowMs()]);
      const [busy, all] = [now.ticks.busy - (before?.ticks.busy ?? 0), now.ticks.all - (before?.ticks.all ?? 0)];
      // Less than a second of ticks gives no usable ratio.
      const isTooSoon = before !== undefined && all >= 0 && all < 100 * now.facts.cpuCores;
      readings.set(host, isTooSoon ? { ...now, ticks: before.ticks } : now);
      if (isTooSoon) return;
      const node = { kind: 'node', id: host.name } as const;
      const cpuRatio = before !== undefined && all > 0 && busy >= 0 ? Math.min(1, busy / all) : null;
      emit([
        ...gauge(node, 'memory.usage', now.memoryUsedBytes, atMs),
        ...gauge(node, 'cpu.utilization', cpuRatio, atMs),
      ]);
    },
  };
}

const addressesSection: Section = {
  name: 'addresses',
  everyMs: 120_000,
  read(host, { lines }) {
    const reading = readings.get(host);
    if (reading) readings.set(host, { ...reading, facts: { ...reading.facts, addresses: readAddresses(lines) } });
  },
};

function disksSection({ emit }: FeatureContext, disks: Map<Host, readonly Disk[]>): Section {
  return {
    name: 'disks',
    everyMs: 30_000,
    extraMs: 7_000,
    read(host, { lines }, atMs) {
      const found = readDisks(lines);
      disks.set(host, found);
      const node = { kind: 'node', id: host.name } as const;
      emit(
        found.flatMap(({ mount, usedBytes }) =>
          gauge(node, 'disk.usage', usedBytes, atMs, mount === '/' ? undefined : { volume: mount }),
        ),
      );
    },
  };
}

function inventoryOf(hosts: readonly Host[], disks: ReadonlyMap<Host, readonly Disk[]>): InventoryPart {
  const nodes = hosts.map((host) => nodeOf(host, disks.get(host) ?? []));
  return {
    sites: [{ id: 'default', kind: 'core' }],
    zones: [...new Set(nodes.map(({ zoneId }) => zoneId))].map((id) => ({ id, siteId: 'default' })),
    nodes,
    identities: hosts.flatMap(identitiesOf),
    conditions: hosts.flatMap(hostConditions),
  };
}

function nodeOf({ name, zone, labels, isReachable, system }: Host, disks: readonly Disk[]): Node {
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
    labels,
  };
}

/** Every name and address by which Kubernetes, Docker or a node-exporter may know the host. */
function identitiesOf({ name, address, port = 22, system }: Host): Identity[] {
  const entity = { kind: 'node', id: name } as const;
  // Another port may be forwarded from a different machine.
  const names = [name, system?.hostName ?? name, port === 22 ? address : name];
  const known = [...new Set([...names, ...(system?.addresses ?? [])])].filter(
    (one) => !/^(localhost$|127\.|::1$|$)/.test(one),
  );
  return known.map((one) => ({
    entity,
    attributes: { ...(!isIP(one) && { 'host.name': one }), 'server.address': one },
  }));
}
