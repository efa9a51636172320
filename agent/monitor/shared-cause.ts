import { edgesFrom } from '../../model/cluster/topology-edge.ts';
import { type Instance, isInstanceReady, type Workload } from '../../model/inventory.ts';
import type { Topology } from './topology.ts';

/*
 * Restart limits for replicas that become unready together. They probably share a cause, which a restart may not fix
 * (docs/adr/0018).
 */

/** While no replica is ready, at most this many are restarted at once. */
const firstGroupMax = 3;

/**
 * Returns how many replicas may be restarted at once. The limit starts small and grows as replicas become ready. A
 * workload with several replicas never has all of them restarted together.
 */
export function concurrentRestartsMax(replicas: readonly Instance[]): number {
  const first = Math.min(firstGroupMax, Math.floor(replicas.length / 2));
  return Math.max(1, first, Math.min(replicas.length - 1, 2 * replicas.filter(isInstanceReady).length));
}

/** The workloads that a workload is declared to depend on, or whose address appears in its configuration. */
export function dependenciesOf({ inventory, workloads }: Topology, workloadId: string): Workload[] {
  return edgesFrom(inventory.edges, { kind: 'workload', id: workloadId }).flatMap(({ kind, to }) =>
    to.kind === 'workload' && (kind === 'depends-on' || kind === 'connects-to') ? (workloads.get(to.id) ?? []) : [],
  );
}

export function readyReplicasOf({ instancesOfWorkload }: Topology, workloadId: string): Instance[] {
  return (instancesOfWorkload.get(workloadId) ?? []).filter(isInstanceReady);
}

/**
 * Finds a dependency that has no ready replica. Ignores a running dependency that is itself waiting for this workload,
 * because otherwise neither would ever be restarted.
 */
export function downDependencyOf(topology: Topology, workloadId: string): Workload | undefined {
  const downOf = (id: string) =>
    dependenciesOf(topology, id).filter((one) => readyReplicasOf(topology, one.id).length === 0);
  return downOf(workloadId).find((dependency) => {
    const reached = new Set([dependency.id]);
    for (const id of reached) for (const next of downOf(id)) reached.add(next.id);
    const runs = topology.instancesOfWorkload.get(dependency.id)?.some(({ state }) => state === 'running');
    return !runs || !reached.has(workloadId);
  });
}
