import type { ActionSpec } from '../../model/actions.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Identity, InventoryPart } from '../../model/inventory.ts';
import { changesOf } from '../../model/revertible-change.ts';
import type { IntegrationRole } from '../integration.ts';
import type { SourcedPart } from './merge-inventory.ts';

/** Who is configured, in that order, and what each told last. */
export interface Sources {
  readonly integrations: readonly IntegrationRole[];
  readonly parts: ReadonlyMap<string, SourcedPart>;
}

/** The one that tells the truth about an entity: the first configured integration that owns its kind and reports it. */
export function ownerOf({ integrations, parts }: Sources, entity: EntityRef): IntegrationRole | null {
  return integrations.find(({ name, owns }) => owns.includes(entity.kind) && reports(parts, name, entity)) ?? null;
}

/**
 * Who carries out an action: the owner of its target, else another that sees the target and can do what the owner cannot.
 * The planner, the guard and the executor all ask here.
 * @returns the integration's name; null where nobody can
 */
export function doerOf({ integrations, parts }: Sources, { name: action, target }: ActionSpec): string | null {
  const able = integrations.filter(({ name, actions }) => actions.includes(action) && reports(parts, name, target));
  return (able.find(({ owns }) => owns.includes(target.kind)) ?? able[0])?.name ?? null;
}

/** The cluster is everybody's: who has no eyes, such as a pager, acts for all of it. */
function reports(parts: Sources['parts'], name: string, entity: EntityRef): boolean {
  if (entity.kind === 'cluster') return true;
  const told = parts.get(name);
  const isIt = ({ entity: { kind, id } }: Identity) => kind === entity.kind && id === entity.id;
  return told !== undefined && (tellsOf(told.part, entity) || (told.part.identities?.some(isIt) ?? false));
}

/** Whether a picture lists an entity, or what belongs to it. */
export function tellsOf(part: InventoryPart, entity: EntityRef): boolean {
  const has = (list: readonly { readonly id: string }[] | undefined) =>
    list?.some((item) => item.id === entity.id) ?? false;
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
      if (changesOf(part, entity).length > 0) return true;
      return part.conditions?.some((one) => one.entity.kind === 'resource' && one.entity.id === entity.id) ?? false;
  }
}
