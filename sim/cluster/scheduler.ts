import { fullLoad } from '../../model/cluster/placement.ts';
import type { ClusterSpec, NodeSpec, WorkloadSpec } from './spec.ts';

/** What is reserved on a node. `siblings` counts the instances of the workload that is being placed. */
export interface NodeUsage {
  cores: number;
  bytes: number;
  siblings: number;
}

/**
 * Picks a node that the workload may use, with enough memory and cores. Prefers the node with the fewest instances of
 * this workload, then the one with the most free cores.
 */
export function bestNodeFor<Node extends { readonly spec: NodeSpec; readonly siteId: string | undefined }>(
  workload: WorkloadSpec,
  nodes: Iterable<Node>,
  usageOf: (node: Node) => NodeUsage,
): Node | null {
  const { cpuRequest = workload.cpuCores, memoryRequestBytes = workload.memoryLimitBytes, site } = workload;
  let best: Node | null = null;
  let bestScore = Number.NEGATIVE_INFINITY;
  for (const node of nodes) {
    const { id, cpuCores, memoryBytes } = node.spec;
    if ((site !== null && site !== node.siteId) || workload.nodes?.includes(id) === false) continue;
    const { cores, bytes, siblings } = usageOf(node);
    if (cores + cpuRequest > cpuCores * fullLoad || bytes + memoryRequestBytes > memoryBytes) continue;
    // Anti-affinity weighs most, because instances of a workload on one node fail together.
    const score = cpuCores - cores - cpuRequest - 100 * siblings;
    if (score > bestScore) [best, bestScore] = [node, score];
  }
  return best;
}

/** Places instances in a cluster that is not running. It begins with those whose node is given. */
export function createReservations(workloads: readonly WorkloadSpec[]) {
  const reserved = new Map<string, { cores: number; bytes: number; counts: Map<string, number> }>();
  const reserve = (workload: WorkloadSpec, nodeId: string) => {
    const own = reserved.get(nodeId) ?? { cores: 0, bytes: 0, counts: new Map<string, number>() };
    own.cores += workload.cpuRequest ?? workload.cpuCores;
    own.bytes += workload.memoryRequestBytes ?? workload.memoryLimitBytes;
    own.counts.set(workload.id, (own.counts.get(workload.id) ?? 0) + 1);
    reserved.set(nodeId, own);
    return nodeId;
  };
  const usageOf = (nodeId: string, workloadId = ''): NodeUsage => {
    const { cores = 0, bytes = 0, counts } = reserved.get(nodeId) ?? {};
    return { cores, bytes, siblings: counts?.get(workloadId) ?? 0 };
  };
  /** The id of the node that it reserved; null if none has room. */
  const place = (workload: WorkloadSpec, { nodes, zones }: Pick<ClusterSpec, 'nodes' | 'zones'>) => {
    const sited = nodes.map((spec) => ({ spec, siteId: zones.find(({ id }) => id === spec.zone)?.site }));
    const best = bestNodeFor(workload, sited, ({ spec }) => usageOf(spec.id, workload.id));
    return best && reserve(workload, best.spec.id);
  };
  for (const workload of workloads)
    for (const { node } of workload.instances?.slice(0, workload.replicas) ?? []) reserve(workload, node);
  return { reserve, usageOf, place };
}

/** How many instances of each workload fit, placing the workloads in order. */
export function placeableReplicas(cluster: Pick<ClusterSpec, 'workloads' | 'nodes' | 'zones'>): number[] {
  const { place } = createReservations(cluster.workloads);
  return cluster.workloads.map((workload) => {
    for (let placed = workload.instances?.length ?? 0; placed < workload.replicas; placed++)
      if (place(workload, cluster) === null) return placed;
    return workload.replicas;
  });
}
