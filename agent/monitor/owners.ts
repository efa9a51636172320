import type { ActionSpec } from '../../model/actions.ts';
import { resourceScopesOf } from '../../model/changes/revertible-change.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { EntityIdentity, InventoryPart } from '../../model/inventory.ts';
import type { IntegrationCapabilities } from '../integration.ts';
import { byId } from './inventory-index.ts';
import type { SourceInventorySnapshot } from './merge-inventory.ts';

/** The configured integrations, in order, and the last snapshot of each. */
export interface InventorySources {
  readonly integrations: readonly IntegrationCapabilities[];
  readonly parts: ReadonlyMap<string, SourceInventorySnapshot>;
}

/** The authoritative source for an entity: the first configured integration that owns its kind and reports it. */
export function owningIntegrationOf(
  { integrations, parts }: InventorySources,
  entity: EntityRef,
): IntegrationCapabilities | null {
  return integrations.find(({ name, owns }) => owns.includes(entity.kind) && reports(parts, name, entity)) ?? null;
}

/**
 * Finds the integration that executes an action: the target's owner, or else another that sees the target and supports
 * the action. Shared by the planner, the guard and the executor.
 * @returns the integration's name; null if none can
 */
export function executingIntegrationOf(
  { integrations, parts }: InventorySources,
  { name: action, target }: ActionSpec,
): string | null {
  const able = integrations.filter(({ name, actions }) => actions.includes(action) && reports(parts, name, target));
  return (able.find(({ owns }) => owns.includes(target.kind)) ?? able[0])?.name ?? null;
}

/**
 * True if the integration reports the entity. Always true for the cluster itself, so that an integration that only
 * sends pages can target it.
 */
function reports(parts: InventorySources['parts'], name: string, entity: EntityRef): boolean {
  if (entity.kind === 'cluster') return true;
  const snapshot = parts.get(name);
  const isIt = ({ entity: { kind, id } }: EntityIdentity) => kind === entity.kind && id === entity.id;
  return (
    snapshot !== undefined &&
    (snapshotListsEntity(snapshot.part, entity) || (snapshot.part.identities?.some(isIt) ?? false))
  );
}

/** Whether a snapshot lists an entity or something that belongs to it. */
export function snapshotListsEntity(part: InventoryPart, entity: EntityRef): boolean {
  const has = (list: readonly { readonly id: string }[] | undefined) => list !== undefined && byId(list).has(entity.id);
  switch (entity.kind) {
    case 'cluster':
      return true;
    case 'site':
      return has(part.sites);
    case 'zone':
      return has(part.zones);
    case 'node':
      return has(part.nodes);
    case 'workload':
      return has(part.workloads) || (part.instances?.some((i) => i.workloadId === entity.id) ?? false);
    case 'instance':
      return has(part.instances);
    case 'replica-group':
      return has(part.replicaGroups);
    case 'queue':
      return has(part.queues);
    case 'job':
      return has(part.jobs);
    case 'node-group':
      return has(part.nodeGroups);
    case 'resource':
      if (resourceScopesOf(part, entity).length > 0) return true;
      return part.conditions?.some((one) => one.entity.kind === 'resource' && one.entity.id === entity.id) ?? false;
  }
}
