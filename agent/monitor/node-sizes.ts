import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import {
  type Headroom,
  maxResources,
  noResources,
  placeholderSizeOf,
  type Resources,
  resourcesLeft,
  sumResources,
  unitsToCover,
} from '../../model/cluster/resources.ts';
import type { ClusterNode, Instance, Inventory } from '../../model/inventory.ts';
import { indexInventory } from './inventory-index.ts';

/** What the scheduler sets aside for an instance: its requests if the engine has those, otherwise its limits. */
export function requestedBy(one: Pick<Instance, 'placement' | 'cpuLimitCores' | 'memoryLimitBytes'>): Resources {
  const { cpu, memory } = one.placement?.requests ?? {};
  return { cpuCores: cpu ?? one.cpuLimitCores ?? 0, memoryBytes: memory ?? one.memoryLimitBytes ?? 0 };
}

export const holdsRoom = ({ state }: Instance): boolean => state !== 'evicted';

export function allocatableOf({ scheduling, cpuCores, memoryBytes }: ClusterNode): Resources {
  const { cpu = cpuCores, memory = memoryBytes } = scheduling?.allocatable ?? {};
  return { cpuCores: cpu, memoryBytes: memory };
}

/** A machine's size, as its provider or else its node reports it. */
export function machineSizeOf({ size, nodeId = '' }: NodeGroupMember, inventory: Inventory): Resources | null {
  const known = size ?? indexInventory(inventory).nodes.get(nodeId);
  return known !== undefined && known.cpuCores > 0 && known.memoryBytes > 0 ? known : null;
}

/** What the instances on a group's nodes request, without the daemons that come with each node. */
export function requestedInGroup({ members }: NodeGroup, inventory: Inventory): Resources {
  const { instancesOfNode } = indexInventory(inventory);
  const placed = members.flatMap(({ nodeId }) => (nodeId && instancesOfNode.get(nodeId)) || []);
  return sumResources(
    placed.filter((one) => holdsRoom(one) && !one.perNode && one.state !== 'terminating').map(requestedBy),
  );
}

/** The part of some headroom that the group's present and starting machines have no room for. */
export function unmetHeadroom(room: Resources, { members, nodeSize }: NodeGroup, inventory: Inventory): Resources {
  const { nodes, instancesOfNode } = indexInventory(inventory);
  const free = members
    .filter(({ state }) => state === 'starting' || state === 'running')
    .map(({ size, nodeId = '', hasJoined }) => {
      const node = nodes.get(nodeId);
      if (node === undefined) return hasJoined ? noResources : (size ?? nodeSize ?? noResources);
      if (node.cordoned || (hasJoined && node.state !== 'ready')) return noResources;
      return resourcesLeft(
        allocatableOf(node),
        sumResources((instancesOfNode.get(nodeId) ?? []).filter(holdsRoom).map(requestedBy)),
      );
    });
  return resourcesLeft(room, sumResources(free));
}

/** How many nodes an autoscaler has yet to start for some headroom. */
export function nodesToMeetHeadroom(room: Headroom | undefined, group: NodeGroup, inventory: Inventory): number {
  if (room === undefined) return 0;
  const node = maxResources([group.nodeSize ?? noResources, placeholderSizeOf(room)]);
  return unitsToCover(unmetHeadroom(room, group, inventory), node);
}
