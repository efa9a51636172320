import type { EntityKind, EntityRef } from '../../model/entity.ts';
import { allEntities } from '../monitor/find-entities.ts';
import type { Topology } from '../monitor/topology.ts';
import { EntityValue } from './condition-facts.ts';

/** An id may be led by its integration and namespace, and a name by a namespace that this engine does not have. */
function isCalled({ kind, id }: EntityRef, name: string, { instances }: Topology): boolean {
  const engineName = kind === 'instance' ? instances.get(id)?.name : undefined;
  return id === name || id.endsWith(`/${name}`) || name.endsWith(`/${id}`) || engineName === name;
}

/** Whether an entity, or its workload, has a name that a playbook gives. */
export function hasName(entity: EntityRef, name: string, topology: Topology): boolean {
  const { workload } = new EntityValue(entity, topology);
  return (
    isCalled(entity, name, topology) ||
    (workload !== '' && isCalled({ kind: 'workload', id: workload }, name, topology))
  );
}

/** What the selector `named` finds. Of several with that name only the cause's own is taken; otherwise none. */
export function entitiesNamed(name: string, kind: EntityKind, cause: EntityRef, topology: Topology): EntityRef[] {
  const found = allEntities(topology.inventory).filter((one) => one.kind === kind && isCalled(one, name, topology));
  if (found.length === 0 && kind === 'instance') {
    const members = entitiesNamed(name, 'workload', cause, topology).flatMap(
      ({ id }) => topology.instancesOfWorkload.get(id) ?? [],
    );
    return members.map(({ id }) => ({ kind, id }));
  }
  const own = [cause.id, new EntityValue(cause, topology).workload];
  return found.length === 1 ? found : found.filter(({ id }) => own.includes(id));
}
