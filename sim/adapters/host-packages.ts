import type { ActionName } from '../../model/actions.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import {
  type HostPackages,
  type PackageChange,
  type PendingUpdate,
  patchUrgencies,
} from '../../model/patching/patch.ts';
import type { SimNode } from '../cluster/instance.ts';
import { controlPlaneReaches } from '../cluster/network.ts';
import {
  instancesRunningOldPackages,
  instancesUsingPackage,
  isRebootDue,
  newerPackageReleases,
  type SimPackages,
} from '../cluster/packages.ts';
import type { SimClusterState } from '../cluster/state.ts';

/** Actions available on hosts and their data engine. None of them moves or adds an instance. */
export const simHostActions: readonly ActionName[] = [
  'instance.restart',
  'instance.start',
  'instance.stop',
  'node.reboot',
  'node.fetch-packages',
  'node.patch',
  'replica.transfer-leader',
  'person.page',
];

/** Adds the packages of every reachable host. A cluster without packages is left unchanged. */
export function withSimHostPackages(part: InventoryPart, state: SimClusterState): InventoryPart {
  const { packages, kernel } = state;
  if (packages === null) return part;
  const answering = [...state.nodes.values()].filter((node) => controlPlaneReaches(state, node));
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
    updates: simPendingUpdates(packages, node, nowMs),
    installed: [...host.installed].map(([name, version]) => versioned(name, version)),
    fetched: [...host.fetched].flatMap(([name, versions]) => [...versions].map((one) => versioned(name, one))),
    staleUnits: instancesRunningOldPackages(packages, host, node.instances).map(({ id }) => id),
    isRebootDue: isRebootDue(packages, host),
    job: host.job,
    feeds: [],
  };
}

/**
 * Lists a host's pending updates, one per package, each to its newest release. An update gets the highest urgency of
 * all releases since the installed one.
 */
export function simPendingUpdates(packages: SimPackages, node: SimNode, nowMs: number): PendingUpdate[] {
  const host = packages.hosts.get(node.id)!;
  return packages.specs.flatMap((spec) => {
    const newer = newerPackageReleases(packages, host, spec.name, nowMs);
    const newest = newer.at(-1);
    if (newest === undefined) return [];
    const rank = Math.max(...newer.map(({ urgency }) => patchUrgencies.indexOf(urgency)));
    return {
      package: spec.name,
      installed: String(host.installed.get(spec.name)),
      candidate: String(newest.version),
      sourcePackage: spec.name,
      security: rank > 0,
      held: false,
      isKernel: spec.isKernel,
      needsReboot: spec.needsReboot,
      units: instancesUsingPackage(node.instances, spec).map(({ id }) => id),
      firstSeenAtMs: newest.publishedAtMs,
      urgency: patchUrgencies[rank]!,
      priority: rank,
      cves: [],
      epss: null,
    };
  });
}

/** Whether the new package versions are installed or fetched, depending on `how`. */
export function simHostHasPackageVersions(
  { packages }: SimClusterState,
  nodeId: string,
  how: 'installed' | 'fetched',
  changes: readonly PackageChange[],
): boolean {
  const host = packages?.hosts.get(nodeId);
  return changes.every(({ package: name, to }) =>
    how === 'installed' ? host?.installed.get(name) === Number(to) : host?.fetched.get(name)?.has(Number(to)),
  );
}
