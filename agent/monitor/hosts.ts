import type { HostService, RebootObstacle } from '../../model/cluster/host-services.ts';
import { type Instance, type Inventory, isInstanceReady, type ReplicaGroup } from '../../model/inventory.ts';
import type { HostPackages, PackageVersion } from '../../model/patching/patch.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { isInSyncMember } from './dependencies.ts';
import { indexInventory } from './inventory-index.ts';

const byNode = new WeakMap<Inventory, ReadonlyMap<string, HostPackages>>();

/** Null while the host cannot be reached. */
export function findHostPackages(inventory: Inventory, nodeId: string): HostPackages | null {
  const known = byNode.get(inventory) ?? new Map(inventory.hostPackages?.map((host) => [host.nodeId, host]));
  byNode.set(inventory, known);
  return known.get(nodeId) ?? null;
}

export function hasPackageVersion(versions: readonly PackageVersion[], name: string, version: string): boolean {
  return versions.some((one) => one.package === name && one.version === version);
}

/** An id that changes every time the instance's process starts. */
export const processRunId = ({ generation, startedAtMs }: Instance): string => `${generation}@${startedAtMs}`;

/** True if the instance is one of the given systemd units. */
export function isOneOfServiceUnits({ id, name, labels }: Instance, units: readonly string[]): boolean {
  const bare = (unit: string) => unit.replace(/\.service$/, '');
  const own = [labels.unit ?? name, id.slice(id.lastIndexOf('/') + 1)].map(bare);
  return units.some((unit) => own.includes(bare(unit)));
}

export function replicaGroupsOnHost(inventory: Inventory, nodeId: string): ReplicaGroup[] {
  const { instances } = indexInventory(inventory);
  return inventory.replicaGroups.filter(({ members }) =>
    members.some(({ instanceId }) => instances.get(instanceId)?.nodeId === nodeId),
  );
}

/**
 * Finds a replica group that has a member on this host and is missing a member anywhere. Deliberately drained members
 * do not count as missing.
 */
export function degradedGroupOnHost(inventory: Inventory, nodeId: string): ReplicaGroup | undefined {
  const { instances } = indexInventory(inventory);
  return replicaGroupsOnHost(inventory, nodeId).find(
    ({ members, isRecovering, hiddenBy }) =>
      isRecovering || hiddenBy !== undefined || members.some((one) => !one.drained && !isInSyncMember(one, instances)),
  );
}

/** `down`: a unit has exited or is in a crash loop. `unready`: it may still be starting. */
export interface HostProblem {
  readonly kind: 'unknown' | 'down' | 'unready';
  readonly why: Statement;
}

/** Why a host, the given units or its replica group members are not serving; null if all are. */
export function hostProblemOf(inventory: Inventory, nodeId: string, unitIds: readonly string[]): HostProblem | null {
  const { nodes, instances } = indexInventory(inventory);
  const node = nodes.get(nodeId);
  const units = unitIds.flatMap((id) => instances.get(id) ?? []);
  const isSeen = node !== undefined && node.state !== 'unknown' && findHostPackages(inventory, nodeId) !== null;
  if (!isSeen || units.length < unitIds.length || units.some(({ state }) => state === 'unknown'))
    return { kind: 'unknown', why: statement('host-not-reporting', { host: nodeId }) };
  const down = units.find(({ state }) => state === 'stopped' || state === 'crash-looping');
  if (down !== undefined) return { kind: 'down', why: statement('unit-down', { unit: down.id, state: down.state }) };
  const unready = node.state === 'ready' ? units.find((unit) => !isInstanceReady(unit)) : node;
  if (unready !== undefined) return { kind: 'unready', why: statement('unit-not-ready', { unit: unready.id }) };
  const behind = replicaGroupsOnHost(inventory, nodeId)
    .flatMap(({ members }) => members)
    .find((one) => instances.get(one.instanceId)?.nodeId === nodeId && !one.drained && !isInSyncMember(one, instances));
  return behind === undefined
    ? null
    : { kind: 'unready', why: statement('unit-out-of-sync', { unit: behind.instanceId }) };
}

/** @param service undefined if it is stopped */
export function isServiceWell(service: HostService | undefined, mustRun: boolean): boolean {
  const state = service?.state;
  return mustRun ? state === 'running' : state !== 'failed' && state !== 'restarting';
}

export const rebootObstaclesOf = (inventory: Inventory, nodeId: string): readonly RebootObstacle[] =>
  indexInventory(inventory).nodes.get(nodeId)?.rebootObstacles ?? [];

export const describeRebootObstacle = (host: string, { kind, detail }: RebootObstacle): Statement =>
  statement(kind === 'inhibitor' ? 'reboot-inhibited' : 'no-initramfs', { host, detail });

/** Why the host's settings or disks rule out an update; null if they do not. */
export function whyNotInstallable(
  { nodeId: host, allows, shortages }: HostPackages,
  isKernel: boolean,
): Statement | null {
  if (allows?.install === false) return statement('install-forbidden', { host });
  const shortage = shortages?.find(({ folder }) => isKernel || folder !== '/boot');
  return shortage === undefined ? null : statement('too-little-space', { host, ...shortage });
}
