import type { RolloutPace } from '../cluster/rollout-pace.ts';
import { edgesTo } from '../cluster/topology-edge.ts';
import type { ClusterView, InventoryView, MemberView } from './cluster-view.ts';

/** What one action takes out of service, moves or interrupts, regardless of its health. */
export interface ActionImpact {
  /** Instances that the action takes away, moves or interrupts. */
  readonly instanceIds: readonly string[];
  /** The instances are replaced by a rollout, at the pace of their workload. */
  readonly oneByOne: boolean;
  /** The pace of the target's rollout, where the action makes it differ from the workload's. */
  readonly pace?: RolloutPace | undefined;
  /** Instances that are targeted but not disrupted: starting a running instance changes nothing. */
  readonly startedIds: readonly string[];
  /** For a scale-in: how many of the workload's instances are removed. The engine chooses which ones. */
  readonly anyOf: { readonly workloadId: string; readonly count: number } | null;
  readonly nodeIds: readonly string[];
  /** Nodes that are powered on, which disrupts nothing. */
  readonly startedNodeIds: readonly string[];
  /** The zones of machines that have no node. */
  readonly zoneIds: readonly string[];
  /** Instances that stay in service, but gain or lose leadership or data. */
  readonly touchedIds: readonly string[];
  readonly workloadIds: readonly string[];
  /** The workloads whose instances are replaced to apply a changed object. */
  readonly rolledIds: readonly string[];
  readonly groupIds: readonly string[];
}

/** Computes an action's impact. `id` is the target's id. */
type ImpactOf = (id: string, cluster: ClusterView) => Partial<ActionImpact>;

export const affectsInstance: ImpactOf = (id) => ({ instanceIds: [id] });
export const onlyStartsInstance: ImpactOf = (id) => ({ startedIds: [id] });
export const affectsWorkload: ImpactOf = (id) => ({ workloadIds: [id] });
export const affectsNode: ImpactOf = (id) => ({ nodeIds: [id] });
export const affectsReplicaGroup: ImpactOf = (id) => ({ groupIds: [id] });
export const affectsAllMembers: ImpactOf = (id, { groups }) => ({
  groupIds: [id],
  touchedIds: groups.get(id)?.members.map(({ instanceId }) => instanceId) ?? [],
});
export const affectsConsumers: ImpactOf = (id, { inventory }) => ({ workloadIds: consumerWorkloadsOf(id, inventory) });
export const affectsJobWorkers: ImpactOf = (id, { jobs }) => ({
  workloadIds: [jobs.get(id)?.workloadId ?? ''].filter(Boolean),
});

const all = (_member: MemberView): boolean => true;
const idsOf = (members: readonly MemberView[] = [], which = all): string[] => members.filter(which).map(({ id }) => id);

export function nodeImpact(id: string, cluster: ClusterView, which = all): Partial<ActionImpact> {
  return { nodeIds: [id], instanceIds: idsOf(cluster.instancesOfNode.get(id), which) };
}

export function rolloutImpact(id: string, cluster: ClusterView, which = all): Partial<ActionImpact> {
  return { workloadIds: [id], instanceIds: idsOf(cluster.instancesOfWorkload.get(id), which), oneByOne: true };
}

export function scalingImpact(
  workloadId: string,
  cluster: ClusterView,
  to: number,
): Pick<ActionImpact, 'workloadIds' | 'anyOf'> {
  const members = cluster.instancesOfWorkload.get(workloadId)?.length ?? 0;
  const desired = cluster.workloads.get(workloadId)?.desired ?? members;
  // Use the larger of the current and desired counts, in case scaling is still in progress.
  const count = Math.max(members, desired) - to;
  return { workloadIds: [workloadId], anyOf: count > 0 ? { workloadId, count } : null };
}

export function consumerWorkloadsOf(queueId: string, inventory: InventoryView): string[] {
  return edgesTo(inventory.edges, { kind: 'queue', id: queueId })
    .filter((edge) => edge.kind === 'consumes-from' && edge.from.kind === 'workload')
    .map((edge) => edge.from.id);
}
