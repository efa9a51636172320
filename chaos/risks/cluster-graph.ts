import type { EntityRef } from '../../model/entity.ts';
import { sum } from '../../model/statistics.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import type { ClusterSpec, WorkloadSpec } from '../../sim/cluster/spec.ts';

/* What a fault can reach. The clusters here list every instance with its node: see `calmScenario`. */

export const instanceCount = ({ workloads }: ClusterSpec): number => sum(workloads.map(({ replicas }) => replicas));

export function nodesIn({ nodes }: ClusterSpec, { kind, id }: EntityRef): Set<string> {
  return new Set(
    nodes
      .filter((node) => (kind === 'node' && node.id === id) || (kind === 'zone' && node.zone === id))
      .map((node) => node.id),
  );
}

/** The workloads that make up an entity, run on it or serve it. */
export function workloadsOf(cluster: ClusterSpec, entity: EntityRef): readonly WorkloadSpec[] {
  const { kind, id } = entity;
  if (kind === 'cluster') return cluster.workloads;
  if (kind === 'workload') return cluster.workloads.filter((workload) => workload.id === id);
  const queue = cluster.queues.find((found) => kind === 'queue' && found.id === id);
  const groupId = kind === 'replica-group' ? id : queue?.replicaGroup;
  const members = kind === 'instance' ? [id] : cluster.replicaGroups.find((group) => group.id === groupId)?.members;
  const nodes = nodesIn(cluster, entity);
  return cluster.workloads.filter(
    (workload) =>
      (queue && (workload.consumes === id || workload.produces === id || workload.id === queue.broker)) ||
      workload.instances?.some((instance) => nodes.has(instance.node) || members?.includes(instance.id)),
  );
}

type Links = Map<string, Set<string>>;

export function reachable(links: Links, from: readonly { readonly id: string }[]): Set<string> {
  const found = new Set(from.map(({ id }) => id));
  for (const id of found) for (const next of links.get(id) ?? []) found.add(next);
  return found;
}

export function linkAll(links: Links, ids: readonly string[]): void {
  for (const from of ids) for (const to of ids) links.get(from)?.add(to);
}

export interface ClusterGraph {
  /** The workloads that each one calls, or shares a queue or a quorum with. */
  readonly calls: Links;
  /** Workloads that share a call, a queue or a quorum, in both directions. */
  readonly neighbours: Links;
  /** The workloads that each SLO needs. */
  readonly needs: ReadonlyMap<Slo, ReadonlySet<string>>;
}

export function clusterGraph(cluster: ClusterSpec): ClusterGraph {
  const calls: Links = new Map(cluster.workloads.map(({ id, dependsOn }) => [id, new Set(dependsOn)]));
  const shared = [
    ...cluster.queues.map(({ id }) => workloadsOf(cluster, { kind: 'queue', id })),
    ...cluster.replicaGroups.map(({ id }) => workloadsOf(cluster, { kind: 'replica-group', id })),
  ];
  for (const workloads of shared)
    linkAll(
      calls,
      workloads.map(({ id }) => id),
    );
  const neighbours = structuredClone(calls);
  for (const [from, callees] of calls) for (const to of callees) neighbours.get(to)?.add(from);
  return {
    calls,
    neighbours,
    needs: new Map(cluster.slos.map((slo) => [slo, reachable(calls, workloadsOf(cluster, slo.entity))])),
  };
}

export function withWorkloads(
  cluster: ClusterSpec,
  change: (workload: WorkloadSpec) => Partial<WorkloadSpec> | false,
): ClusterSpec {
  return { ...cluster, workloads: cluster.workloads.map((workload) => ({ ...workload, ...change(workload) })) };
}
