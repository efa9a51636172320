import type { EntityRef } from '../../model/entity.ts';
import { sum } from '../../model/statistics.ts';
import { createReservations } from '../../sim/cluster/scheduler.ts';
import type { ClusterSpec, WorkloadSpec } from '../../sim/cluster/spec.ts';
import { type ClusterGraph, linkAll, reachable, workloadsOf } from './cluster-graph.ts';

const coresMax = ({ cpuCores, concurrency, serviceMs, cpuMs = serviceMs }: WorkloadSpec) =>
  Math.min(cpuCores, (concurrency * cpuMs) / serviceMs);

/**
 * Cuts a cluster down to what faults on the targets can affect: through calls, queues and quorums, and through a node
 * whose instances could use more CPU than it has. The rest keeps its room on the nodes.
 */
export function createSlicer(
  cluster: ClusterSpec,
  graph: ClusterGraph,
): (targets: readonly EntityRef[]) => ClusterSpec {
  if (cluster.engine || cluster.nodeGroups || cluster.jobs.length > 0) return () => cluster;
  const links = structuredClone(graph.neighbours);
  const placed = cluster.workloads.flatMap((workload) =>
    (workload.instances ?? []).map(({ node }) => ({ node, workload })),
  );
  const byNode = Map.groupBy(placed, ({ node }) => node);
  for (const { id, cpuCores } of cluster.nodes) {
    const tenants = (byNode.get(id) ?? []).map(({ workload }) => workload);
    if (sum(tenants.map(coresMax)) > cpuCores) linkAll(links, [...new Set(tenants.map((tenant) => tenant.id))]);
  }
  return (targets) => {
    const kept = reachable(
      links,
      targets.flatMap((target) => workloadsOf(cluster, target)),
    );
    if (kept.size === 0 || kept.size === cluster.workloads.length) return cluster;
    const part = { ...cluster, workloads: cluster.workloads.filter(({ id }) => kept.has(id)) };
    const isKept = (entity: EntityRef) => workloadsOf(part, entity).length > 0;
    const { usageOf } = createReservations(cluster.workloads.filter(({ id }) => !kept.has(id)));
    return {
      ...part,
      nodes: cluster.nodes.map((node) => ({
        ...node,
        // The simulator divides by both.
        cpuCores: Math.max(0.001, node.cpuCores - usageOf(node.id).cores),
        memoryBytes: Math.max(1, node.memoryBytes - usageOf(node.id).bytes),
      })),
      queues: cluster.queues.filter(({ id }) => isKept({ kind: 'queue', id })),
      replicaGroups: cluster.replicaGroups.filter(({ id }) => isKept({ kind: 'replica-group', id })),
      slos: cluster.slos.filter(({ entity }) => isKept(entity)),
    };
  };
}
