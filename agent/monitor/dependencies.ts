import { edgesFrom } from '../../model/cluster/topology-edge.ts';
import type { ReplicaGroup, ReplicaMember, Workload } from '../../model/inventory.ts';
import type { InventoryIndex } from './inventory-index.ts';
import { queuesReadBy, queuesWrittenBy, replicaGroupsOfQueue, type Topology } from './topology.ts';

/** A required dependency of a workload that is unavailable. */
export type MissingDependency =
  | { readonly kind: 'replica-group'; readonly id: string; readonly inSync: number; readonly quorum: number }
  | { readonly kind: 'workload'; readonly id: string };

/**
 * Finds a workload's first unavailable dependency: a replica group without quorum behind a queue that it reads or
 * writes, or a required workload with no running instance. Returns null if all are available.
 */
export function findMissingDependency(topology: Topology, workloadId: string): MissingDependency | null {
  const own = new Set((topology.instancesOfWorkload.get(workloadId) ?? []).map(({ id }) => id));
  for (const group of replicaGroupsNeededBy(topology, workloadId)) {
    const inSync = inSyncCountOf(group, topology);
    const isOwn = group.members.some(({ instanceId }) => own.has(instanceId));
    if (!isOwn && inSync < group.quorum) return { kind: 'replica-group', id: group.id, inSync, quorum: group.quorum };
  }
  const missing = workloadsNeededBy(topology, workloadId).find(
    ({ id }) =>
      (topology.instancesOfWorkload.get(id) ?? []).every(({ state }) => state !== 'running') &&
      !needs(topology, id, workloadId),
  );
  return missing === undefined ? null : { kind: 'workload', id: missing.id };
}

/** Workloads that need each other, even indirectly, do not wait for each other, or none would ever be started. */
function needs(topology: Topology, workloadId: string, otherId: string): boolean {
  const reached = new Set([workloadId]);
  for (const id of reached) for (const next of workloadsNeededBy(topology, id)) reached.add(next.id);
  return reached.has(otherId);
}

/**
 * Counts a replica group's in-sync members. Stopped instances are excluded, because the group's reported state goes
 * stale when all members are unreachable.
 */
export function inSyncCountOf({ members }: ReplicaGroup, { instances }: Pick<InventoryIndex, 'instances'>): number {
  return members.filter((member) => isInSyncMember(member, instances)).length;
}

export function isInSyncMember(member: ReplicaMember, instances: InventoryIndex['instances']): boolean {
  return member.online && member.inSync && instances.get(member.instanceId)?.state !== 'stopped';
}

/** Replica groups behind the queues that a workload reads or writes. */
export function replicaGroupsNeededBy(topology: Topology, workloadId: string): ReplicaGroup[] {
  const queues = [...queuesReadBy(topology, workloadId), ...queuesWrittenBy(topology, workloadId)];
  return [...new Set(queues.flatMap(({ id }) => replicaGroupsOfQueue(topology, id)))];
}

/** The workloads that this workload is declared to depend on. */
export function workloadsNeededBy({ inventory, workloads }: Topology, workloadId: string): Workload[] {
  return edgesFrom(inventory.edges, { kind: 'workload', id: workloadId }).flatMap(({ kind, to }) =>
    kind === 'depends-on' ? (workloads.get(to.id) ?? []) : [],
  );
}
