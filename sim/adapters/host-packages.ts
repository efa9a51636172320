import type { ActionName } from '../../model/actions.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import { type HostPackages, type PackageChange, type PendingUpdate, urgencies } from '../../model/patch.ts';
import type { SimNode } from '../cluster/instance.ts';
import { controlReaches } from '../cluster/network.ts';
import { isRebootDue, newerReleases, type SimPackages, staleInstances, usersOf } from '../cluster/packages.ts';
import type { ClusterState } from '../cluster/state.ts';

/** What can be done to hosts and the data engine on them. Nothing there moves or adds an instance. */
export const hostActions: readonly ActionName[] = [
  'instance.restart',
  'instance.start',
  'instance.stop',
  'node.reboot',
  'node.fetch-packages',
  'node.patch',
  'replica.transfer-leader',
  'person.page',
];

/** Adds the packages of every host that answers; a cluster without packages is left as it is. */
export function withPackages(part: InventoryPart, state: ClusterState): InventoryPart {
  const { packages, kernel } = state;
  if (packages === null) return part;
  const answering = [...state.nodes.values()].filter((node) => controlReaches(state, node));
  return {
    ...part,
    instances: (part.instances ?? []).map((instance) => ({ ...instance, pinned: true })),
    hostPackages: answering.map((node) => describeHost(packages, node, kernel.nowMs())),
  };
}

function describeHost(packages: SimPackages, node: SimNode, nowMs: number): HostPackages {
  const host = packages.hosts.get(node.id)!;
  const versioned = (name: string, version: number) => ({ package: name, version: String(version) });
  return {
    nodeId: node.id,
    manager: 'apt',
    bootId: `boot-${host.boots}`,
    refreshedAtMs: nowMs,
    refreshError: null,
    updates: pendingUpdates(packages, node, nowMs),
    installed: [...host.installed].map(([name, version]) => versioned(name, version)),
    fetched: [...host.fetched].flatMap(([name, versions]) => [...versions].map((one) => versioned(name, one))),
    staleUnits: staleInstances(packages, host, node.tenants).map(({ id }) => id),
    isRebootDue: isRebootDue(packages, host),
    job: host.job,
    feeds: [],
  };
}

/** The newest release of each package, as urgent as the most urgent one that it contains. */
export function pendingUpdates(packages: SimPackages, node: SimNode, nowMs: number): PendingUpdate[] {
  const host = packages.hosts.get(node.id)!;
  return packages.specs.flatMap((spec) => {
    const newer = newerReleases(packages, host, spec.name, nowMs);
    const newest = newer.at(-1);
    if (newest === undefined) return [];
    const rank = Math.max(...newer.map(({ urgency }) => urgencies.indexOf(urgency)));
    return {
      package: spec.name,
      installed: String(host.installed.get(spec.name)),
      candidate: String(newest.version),
      sourcePackage: spec.name,
      security: rank > 0,
      held: false,
      isKernel: spec.isKernel,
      needsReboot: spec.needsReboot,
      units: usersOf(node.tenants, spec).map(({ id }) => id),
      firstSeenAtMs: newest.publishedAtMs,
      urgency: urgencies[rank]!,
      priority: rank,
      cves: [],
      epss: null,
    };
  });
}

/** Whether the new versions are installed, or stored. */
export function hasPackages(
  { packages }: ClusterState,
  nodeId: string,
  how: 'installed' | 'fetched',
  changes: readonly PackageChange[],
): boolean {
  const host = packages?.hosts.get(nodeId);
  return changes.every(({ package: name, to }) =>
    how === 'installed' ? host?.installed.get(name) === Number(to) : host?.fetched.get(name)?.has(Number(to)),
  );
}
