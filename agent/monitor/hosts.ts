import { type Instance, type Inventory, isReady, type ReplicaGroup } from '../../model/inventory.ts';
import type { HostPackages, PackageVersion } from '../../model/patch.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { indexInventory } from './inventory-index.ts';
import { holdsUp } from './needs.ts';

const byNode = new WeakMap<Inventory, ReadonlyMap<string, HostPackages>>();

/** Null while the host cannot be reached. */
export function packagesOf(inventory: Inventory, nodeId: string): HostPackages | null {
  const known = byNode.get(inventory) ?? new Map(inventory.hostPackages?.map((host) => [host.nodeId, host]));
  byNode.set(inventory, known);
  return known.get(nodeId) ?? null;
}

export function hasVersion(versions: readonly PackageVersion[], name: string, version: string): boolean {
  return versions.some((one) => one.package === name && one.version === version);
}

/** Another one after every start of its process. */
export const runOf = ({ generation, startedAtMs }: Instance): string => `${generation}@${startedAtMs}`;

/** Whether an instance is one of these units of its host. */
export function isAmongUnits({ id, name, labels }: Instance, units: readonly string[]): boolean {
  const bare = (unit: string) => unit.replace(/\.service$/, '');
  const own = [labels.unit ?? name, id.slice(id.lastIndexOf('/') + 1)].map(bare);
  return units.some((unit) => own.includes(bare(unit)));
}

/** The replica groups that have a member on a host. */
export function groupsOn(inventory: Inventory, nodeId: string): ReplicaGroup[] {
  const { instances } = indexInventory(inventory);
  return inventory.replicaGroups.filter(({ members }) =>
    members.some(({ instanceId }) => instances.get(instanceId)?.nodeId === nodeId),
  );
}

/** The first of them that lacks a member. A member that was drained on purpose is not missing. */
export function brokenGroupOn(inventory: Inventory, nodeId: string): ReplicaGroup | undefined {
  const { instances } = indexInventory(inventory);
  return groupsOn(inventory, nodeId).find(
    ({ members, isRecovering, hiddenBy }) =>
      isRecovering || hiddenBy !== undefined || members.some((one) => !one.drained && !holdsUp(one, instances)),
  );
}

/** `down`: a unit has exited or is in a crash loop. `unready`: it may still be starting. */
export interface HostProblem {
  readonly kind: 'unknown' | 'down' | 'unready';
  readonly why: Statement;
}

/** What keeps a host, these units of it, or its members of replica groups from serving; null where nothing does. */
export function problemOf(inventory: Inventory, nodeId: string, unitIds: readonly string[]): HostProblem | null {
  const { nodes, instances } = indexInventory(inventory);
  const node = nodes.get(nodeId);
  const units = unitIds.flatMap((id) => instances.get(id) ?? []);
  const isSeen = node !== undefined && node.state !== 'unknown' && packagesOf(inventory, nodeId) !== null;
  if (!isSeen || units.length < unitIds.length || units.some(({ state }) => state === 'unknown'))
    return { kind: 'unknown', why: stated('host-not-reporting', { host: nodeId }) };
  const down = units.find(({ state }) => state === 'stopped' || state === 'crash-looping');
  if (down !== undefined) return { kind: 'down', why: stated('unit-down', { unit: down.id, state: down.state }) };
  const unready = node.state === 'ready' ? units.find((unit) => !isReady(unit)) : node;
  if (unready !== undefined) return { kind: 'unready', why: stated('unit-not-ready', { unit: unready.id }) };
  const behind = groupsOn(inventory, nodeId)
    .flatMap(({ members }) => members)
    .find((one) => instances.get(one.instanceId)?.nodeId === nodeId && !one.drained && !holdsUp(one, instances));
  return behind === undefined
    ? null
    : { kind: 'unready', why: stated('unit-out-of-sync', { unit: behind.instanceId }) };
}
