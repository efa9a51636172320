import { idNamed } from '../../../model/cluster/entity-alias.ts';
import type { EntityKind, EntityRef } from '../../../model/entity.ts';
import { allEntities } from '../../monitor/find-entities.ts';
import type { Topology } from '../../monitor/topology.ts';
import { ConditionEntity } from '../conditions/condition-facts.ts';

/** Whether an entity has this name or alias, ignoring an integration or namespace prefix on either side. */
function matchesName({ kind, id }: EntityRef, name: string, { instances, inventory }: Topology): boolean {
  const engineName = kind === 'instance' ? instances.get(id)?.name : undefined;
  return (
    id === name ||
    id.endsWith(`/${name}`) ||
    name.endsWith(`/${id}`) ||
    engineName === name ||
    idNamed([inventory], kind, name) === id
  );
}

/** Whether an entity or its workload matches a name given in a playbook. */
export function entityHasName(entity: EntityRef, name: string, topology: Topology): boolean {
  const { workload } = new ConditionEntity(entity, topology);
  return (
    matchesName(entity, name, topology) ||
    (workload !== '' && matchesName({ kind: 'workload', id: workload }, name, topology))
  );
}

/**
 * Finds the entities that a playbook refers to by name. If the name is ambiguous, only the cause's entity or its
 * workload is returned.
 */
export function entitiesNamed(name: string, kind: EntityKind, cause: EntityRef, topology: Topology): EntityRef[] {
  const found = allEntities(topology.inventory).filter((one) => one.kind === kind && matchesName(one, name, topology));
  if (found.length === 0 && kind === 'instance') {
    const members = entitiesNamed(name, 'workload', cause, topology).flatMap(
      ({ id }) => topology.instancesOfWorkload.get(id) ?? [],
    );
    return members.map(({ id }) => ({ kind, id }));
  }
  const own = [cause.id, new ConditionEntity(cause, topology).workload];
  return found.length === 1 ? found : found.filter(({ id }) => own.includes(id));
}
