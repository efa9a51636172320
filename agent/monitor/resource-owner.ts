import { watchedByExporter } from '../../model/cluster/entity-alias.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import type { ResourceReading } from '../../model/observation.ts';
import { indexInventory } from './inventory-index.ts';

/** The instance that mounts each volume, by `NAMESPACE/VOLUME`. */
const mountersOf = memoizeWeak(
  (instances: readonly Instance[]) =>
    new Map(
      instances.flatMap(({ id, volumes = [] }) =>
        volumes.map((volume) => [`${id.split('/').at(-2)}/${volume.id}`, id]),
      ),
    ),
);

/** Gives a queried reading to what an engine knows it as: the program behind an exporter, the instance on a volume. */
export function withMeasuredEntity(inventory: Inventory, reading: ResourceReading): ResourceReading {
  const { kind, id } = reading.entity;
  if (kind === 'resource') {
    const names = id.split('/').slice(-2);
    const mounter = mountersOf(inventory.instances).get(names.join('/'));
    return mounter === undefined
      ? reading
      : { ...reading, entity: { kind: 'instance', id: mounter }, part: names[1] ?? null };
  }
  if (reading.isExported === undefined) return reading;
  const { instances, instancesOfWorkload } = indexInventory(inventory);
  const workloadId = watchedByExporter(inventory.edges).get(instances.get(id)?.workloadId ?? reading.workloadId ?? '');
  if (workloadId === undefined) return reading;
  const [only, ...others] = instancesOfWorkload.get(workloadId) ?? [];
  const entity: EntityRef =
    only && others.length === 0 ? { kind: 'instance', id: only.id } : { kind: 'workload', id: workloadId };
  return { ...reading, entity, workloadId };
}
