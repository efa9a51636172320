import type { ClusterView, InventoryView, MemberView } from './cluster-view.ts';

/** What one action takes from service, moves or interrupts, before asking whether it was healthy. */
export interface Taken {
  /** Instances that the action takes away, moves or interrupts. */
  readonly instanceIds: readonly string[];
  /** It takes them one after the other, each when the one before is ready again. */
  readonly oneByOne: boolean;
  /** Instances that it touches without taking anything from them: starting what runs changes nothing. */
  readonly startedIds: readonly string[];
  /** Instances that the engine will choose itself: a scale-in names a count, not its victims. */
  readonly anyOf: { readonly workloadId: string; readonly count: number } | null;
  readonly nodeIds: readonly string[];
  readonly workloadIds: readonly string[];
  readonly groupIds: readonly string[];
}

/** `id` is that of the action's target. */
type Takes = (id: string, cluster: ClusterView) => Partial<Taken>;

export const itsInstance: Takes = (id) => ({ instanceIds: [id] });
export const onlyStarts: Takes = (id) => ({ startedIds: [id] });
export const itsWorkload: Takes = (id) => ({ workloadIds: [id] });
export const itsNode: Takes = (id) => ({ nodeIds: [id] });
export const itsGroup: Takes = (id) => ({ groupIds: [id] });
export const itsConsumers: Takes = (id, { inventory }) => ({ workloadIds: consumersOf(id, inventory) });
export const itsWorkers: Takes = (id, { jobs }) => ({ workloadIds: [jobs.get(id)?.workloadId ?? ''].filter(Boolean) });

const all = (_member: MemberView): boolean => true;
const idsOf = (members: readonly MemberView[] = [], which = all): string[] => members.filter(which).map(({ id }) => id);

export function nodeWith(id: string, cluster: ClusterView, which = all): Partial<Taken> {
  return { nodeIds: [id], instanceIds: idsOf(cluster.instancesOfNode.get(id), which) };
}

export function rollout(id: string, cluster: ClusterView, which = all): Partial<Taken> {
  return { workloadIds: [id], instanceIds: idsOf(cluster.instancesOfWorkload.get(id), which), oneByOne: true };
}

export function scaling(workloadId: string, cluster: ClusterView, to: number): Pick<Taken, 'workloadIds' | 'anyOf'> {
  const members = cluster.instancesOfWorkload.get(workloadId)?.length ?? 0;
  const desired = cluster.workloads.get(workloadId)?.desired ?? members;
  // Measured from whichever is larger: a count that is being reached still ends at `to`.
  const count = Math.max(members, desired) - to;
  return { workloadIds: [workloadId], anyOf: count > 0 ? { workloadId, count } : null };
}

/** Workloads that consume from a queue. */
export function consumersOf(queueId: string, inventory: InventoryView): string[] {
  return inventory.edges
    .filter((edge) => edge.kind === 'consumes-from' && edge.to.kind === 'queue' && edge.to.id === queueId)
    .filter((edge) => edge.from.kind === 'workload')
    .map((edge) => edge.from.id);
}
