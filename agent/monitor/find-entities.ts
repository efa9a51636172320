import { type EntityKind, type EntityRef, entityKey, entityKinds } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Slo } from '../../model/slo.ts';
import { isInInventory } from './inventory-index.ts';

/**
 * Finds the entities that an id (`worker-3`) or a key (`instance/worker-3`) may refer to; more than one means it is
 * ambiguous. Without an exact match, it tries the engine's current instance names and id suffixes: `worker-3` matches
 * `east/worker-3`.
 */
export function findEntities(inventory: Inventory, name: string): EntityRef[] {
  const all = allEntities(inventory);
  // Node groups and resources are often named after a workload, and the bare name then means the workload.
  const found = matchEntities(
    all.filter(({ kind }) => kind !== 'node-group' && kind !== 'resource'),
    inventory,
    name,
  );
  return found.length > 0 ? found : matchEntities(all, inventory, name);
}

function matchEntities(all: readonly EntityRef[], inventory: Inventory, name: string): EntityRef[] {
  const exact = all.filter((entity) => entity.id === name || entityKey(entity) === name);
  if (exact.length > 0) return exact;
  const named = new Set(inventory.instances.filter((one) => one.name === name).map(({ id }) => id));
  const isShort = ({ kind, id }: EntityRef) =>
    (kind === 'instance' && named.has(id)) ||
    id.endsWith(`/${name}`) ||
    (name.startsWith(`${kind}/`) && id.endsWith(name.slice(kind.length)));
  return all.filter(isShort);
}

/** Formats the choices for an ambiguous name: `queue/east/orders or queue/west/orders`. */
export function formatEntityCandidates(found: readonly EntityRef[]): string {
  return found.map(entityKey).join(' or ');
}

/** Every entity that an action can target, and that an operator can therefore hold. */
export function allEntities(inventory: Inventory): EntityRef[] {
  const changed = [...(inventory.revertibleChanges ?? []), ...(inventory.patchTargets ?? [])]
    .map(({ entity }) => entity)
    .filter(({ kind }) => kind === 'resource');
  const byKind: Record<EntityKind, readonly { readonly id: string }[]> = {
    cluster: [{ id: inventory.clusterId }],
    site: inventory.sites,
    zone: inventory.zones,
    node: inventory.nodes,
    workload: inventory.workloads,
    instance: inventory.instances,
    'replica-group': inventory.replicaGroups,
    queue: inventory.queues,
    job: inventory.jobs,
    'node-group': inventory.nodeGroups ?? [],
    resource: [...new Map(changed.map((entity) => [entity.id, entity])).values()],
  };
  return entityKinds.flatMap((kind) => byKind[kind].map(({ id }) => ({ kind, id })));
}

/** Resolves short entity names in SLOs; ambiguous names are left unchanged. */
export function resolveSloEntities(inventory: Inventory, slos: readonly Slo[]): readonly Slo[] {
  return slos.map((slo) => {
    if (slo.entity.kind === 'resource' || isInInventory(slo.entity, inventory)) return slo;
    const [entity, ...others] = findEntities(inventory, entityKey(slo.entity));
    return entity === undefined || others.length > 0 ? slo : { ...slo, entity };
  });
}
