import { idsNamed, measuredEntity } from '../../model/cluster/entity-alias.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { type EntityKind, type EntityRef, entityKey, entityKinds } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { isInInventory } from './inventory-index.ts';

const namesOf = memoizeWeak((inventory: Inventory) => {
  const all = allEntities(inventory);
  // Node groups and resources are often named after a workload, and the bare name then means the workload.
  return { all, usual: all.filter(({ kind }) => kind !== 'node-group' && kind !== 'resource') };
});

/**
 * Finds the entities that an id (`worker-3`) or a key (`instance/worker-3`) may refer to; more than one means it is
 * ambiguous. Without an exact match, it tries the engine's current instance names and id suffixes: `worker-3` matches
 * `east/worker-3`. Aliases come last.
 */
export function findEntities(inventory: Inventory, name: string): EntityRef[] {
  const { all, usual } = namesOf(inventory);
  const found = matchEntities(usual, inventory, name);
  if (found.length > 0) return found;
  const others = matchEntities(all, inventory, name);
  const aliased = (kind: EntityKind) =>
    idsNamed([inventory], kind, name.replace(new RegExp(`^${kind}/`), '')).map((id) => ({ kind, id }));
  // An alias of both kinds means the workload, unless it is an address with a port.
  const [instances, workloads] = [aliased('instance'), aliased('workload')];
  const choices = [others, name.includes(':') ? instances : [], workloads, instances];
  return choices.find(({ length }) => length > 0) ?? instancesByOwnName(inventory, name);
}

/** Pages name an instance without its project, such as `web-1` for `shop-web-1`. */
function instancesByOwnName({ workloads, instances }: Inventory, name: string): EntityRef[] {
  const ownName = name.replace(/^instance\//, '');
  const ids = new Set(workloads.flatMap(({ application }) => (application ? `${application}-${ownName}` : [])));
  return instances.flatMap(({ id }) => (ids.has(id) ? { kind: 'instance' as const, id } : []));
}

function matchEntities(all: readonly EntityRef[], inventory: Inventory, name: string): EntityRef[] {
  const exact = all.filter((entity) => name.endsWith(entity.id) && (entity.id === name || entityKey(entity) === name));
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

/** Resolves short names and aliases in SLOs; ambiguous names are left unchanged. */
export function resolveSloEntities(inventory: Inventory, slos: readonly Slo[]): readonly Slo[] {
  return slos.map((slo) => {
    const isExact = slo.entity.kind === 'resource' || isInInventory(slo.entity, inventory);
    const [named, ...others] = isExact ? [slo.entity] : findEntities(inventory, entityKey(slo.entity));
    if (named === undefined || others.length > 0) return slo;
    const entity = measuredEntity(inventory.edges, named, slo.metric);
    return entity === slo.entity ? slo : { ...slo, entity };
  });
}

/** Adds to a hold that was placed on an alias one for everything that the alias may mean. */
export function withAliasedHolds<Hold extends { readonly entity: EntityRef }>(
  inventory: Inventory | null,
  holds: readonly Hold[],
): Hold[] {
  return holds.flatMap((hold) => {
    const { kind, id: name } = hold.entity;
    const ids = inventory === null || isInInventory(hold.entity, inventory) ? [] : idsNamed([inventory], kind, name);
    return [hold, ...ids.map((id) => ({ ...hold, entity: { kind, id } }))];
  });
}
