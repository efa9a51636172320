import { type EdgeKind, edgesFrom, edgesTo } from '../../model/cluster/topology-edge.ts';
import { memoizeWeak, memoizeWeakById } from '../../model/collections/memoize.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { ClusterNode, Instance, Inventory, Queue, ReplicaGroup, Workload } from '../../model/inventory.ts';
import { isInstanceReady } from '../../model/inventory.ts';
import { type InventoryIndex, indexInventory } from './inventory-index.ts';

/** Lookup tables for one inventory. Extends `InventoryIndex` with those that only the analysis and the planner need. */
export interface Topology extends InventoryIndex {
  readonly inventory: Inventory;
  readonly groupsOfInstance: ReadonlyMap<string, readonly ReplicaGroup[]>;
  readonly nodesOfZone: ReadonlyMap<string, readonly ClusterNode[]>;
}

/** Returns the topology of an inventory; cached per inventory. */
export const topologyOf = memoizeWeak(buildTopology);

const groupsByInstance = memoizeWeak((groups: readonly ReplicaGroup[]) => {
  const groupsOfInstance = new Map<string, ReplicaGroup[]>();
  for (const group of groups) {
    for (const member of group.members) {
      groupsOfInstance.set(member.instanceId, [...(groupsOfInstance.get(member.instanceId) ?? []), group]);
    }
  }
  return groupsOfInstance;
});
const nodesByZone = memoizeWeak((nodes: readonly ClusterNode[]) => Map.groupBy(nodes, (node) => node.zoneId));

function buildTopology(inventory: Inventory): Topology {
  return {
    inventory,
    groupsOfInstance: groupsByInstance(inventory.replicaGroups),
    nodesOfZone: nodesByZone(inventory.nodes),
    ...indexInventory(inventory),
  };
}

function workloadsByEdge(topology: Topology, kind: EdgeKind, queueId: string): Workload[] {
  const linked = edgesTo(topology.inventory.edges, { kind: 'queue', id: queueId }).filter((edge) => edge.kind === kind);
  const ids = new Set(linked.map(({ from }) => (from.kind === 'instance' ? workloadIdOf(topology, from.id) : from.id)));
  return [...ids].flatMap((id) => topology.workloads.get(id ?? '') ?? []);
}

/**
 * Returns the workloads that consume a queue. If no source reports them, all worker workloads are assumed to, except a
 * data engine's own servers.
 */
export const consumersOf = memoizeWeakById((topology: Topology, queueId: string): readonly Workload[] => {
  const declared = workloadsByEdge(topology, 'consumes-from', queueId);
  const kind = topology.queues.get(queueId)?.kind;
  if (declared.length > 0 || kind === 'consumer-group' || kind === 'task-queue') return declared;
  return topology.inventory.workloads.filter((workload) => workload.role === 'worker' && !workload.engineOwned);
});

/** The workloads that write to a queue. If no source reports edges, every gateway is assumed to. */
export const producersOf = memoizeWeakById((topology: Topology, queueId: string): readonly Workload[] => {
  const declared = workloadsByEdge(topology, 'produces-to', queueId);
  if (declared.length > 0) return declared;
  return topology.inventory.workloads.filter((workload) => workload.role === 'gateway');
});

export const replicasOf = (topology: Topology, workloads: readonly Pick<Workload, 'id'>[]): Instance[] =>
  workloads.flatMap(({ id }) => topology.instancesOfWorkload.get(id) ?? []);

/** False for a workload that is meant to have none. */
export const hasNoReadyReplica = ({ workloads, instancesOfWorkload }: Topology, workloadId: string): boolean =>
  (workloads.get(workloadId)?.desired ?? 0) > 0 && !instancesOfWorkload.get(workloadId)?.some(isInstanceReady);

/** The nodes of a zone or a site. */
export function nodesIn({ inventory, nodesOfZone }: Topology, { kind, id }: EntityRef): readonly ClusterNode[] {
  if (kind === 'zone') return nodesOfZone.get(id) ?? [];
  const zones = kind === 'site' ? inventory.zones.filter(({ siteId }) => siteId === id) : [];
  return zones.flatMap((zone) => nodesOfZone.get(zone.id) ?? []);
}

/** Turns a function from a queue to its workloads into one from a workload to its queues. */
function queuesByWorkload(workloadsOf: typeof consumersOf) {
  const indexOf = memoizeWeak((topology: Topology) => {
    const queues = new Map<string, Queue[]>();
    for (const queue of topology.inventory.queues)
      for (const { id } of workloadsOf(topology, queue.id)) queues.getOrInsert(id, []).push(queue);
    return queues;
  });
  return (topology: Topology, workloadId: string): readonly Queue[] => indexOf(topology).get(workloadId) ?? [];
}

export const queuesReadBy = queuesByWorkload(consumersOf);
export const queuesWrittenBy = queuesByWorkload(producersOf);

/**
 * Returns the replica groups that store a queue. If no source reports them, uses the group with the queue's id, or else
 * the cluster's only group.
 */
export const replicaGroupsOfQueue = memoizeWeakById((topology: Topology, queueId: string): readonly ReplicaGroup[] => {
  const declared = edgesFrom(topology.inventory.edges, { kind: 'queue', id: queueId })
    .filter((edge) => edge.kind === 'depends-on')
    .flatMap((edge) => topology.groups.get(edge.to.id) ?? []);
  if (declared.length > 0) return declared;
  const named = topology.groups.get(queueId);
  if (named !== undefined) return [named];
  return topology.inventory.replicaGroups.length === 1 ? topology.inventory.replicaGroups : [];
});

function workloadIdOf(topology: Topology, instanceId: string): string | null {
  return topology.instances.get(instanceId)?.workloadId ?? null;
}
