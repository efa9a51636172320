import { flatMap } from '../../model/collections/flat-map.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { EntityKind, EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { indexInventory } from './inventory-index.ts';
import { topologyOf } from './topology.ts';

const groupIdsByNode = memoizeWeak(({ nodeGroups = [] }: Inventory) =>
  Map.groupBy(
    nodeGroups.flatMap(({ id, members }) => members.map(({ nodeId }) => ({ id, nodeId }))),
    ({ nodeId }) => nodeId,
  ),
);

/** Everything that an entity belongs to: its workload, replica groups, node, node group, zone, site and cluster. */
export function ancestorsOf(entity: EntityRef, inventory: Inventory): EntityRef[] {
  const above = (one: EntityRef): EntityRef[] =>
    flatMap(parentsOf(one, inventory), (parent) => [parent, ...above(parent)]);
  return entity.kind === 'cluster' ? [] : [...above(entity), { kind: 'cluster', id: inventory.clusterId }];
}

const ref = (kind: EntityKind, id: string | null | undefined): EntityRef[] => (id == null ? [] : [{ kind, id }]);

function parentsOf({ kind, id }: EntityRef, inventory: Inventory): EntityRef[] {
  const { instances, nodes, zones, jobs } = indexInventory(inventory);
  switch (kind) {
    case 'instance':
      return [
        ...ref('workload', instances.get(id)?.workloadId),
        ...(topologyOf(inventory).groupsOfInstance.get(id) ?? []).flatMap((group) => ref('replica-group', group.id)),
        ...ref('node', instances.get(id)?.nodeId),
      ];
    case 'node':
      return [
        ...(groupIdsByNode(inventory).get(id) ?? []).flatMap((group) => ref('node-group', group.id)),
        ...ref('zone', nodes.get(id)?.zoneId),
      ];
    case 'zone':
      return ref('site', zones.get(id)?.siteId);
    case 'job':
      return ref('workload', jobs.get(id)?.workloadId);
    case 'cluster':
    case 'site':
    case 'workload':
    case 'replica-group':
    case 'queue':
    case 'node-group':
    case 'resource':
      return [];
    default:
      kind satisfies never;
      return [];
  }
}
