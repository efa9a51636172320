import type { SimInstance, SimNode, SimWorkload } from './instance.ts';
import { instanceIdAt } from './instance-ids.ts';
import { createSimInstance } from './instances.ts';
import { bestNodeFor, type NodeUsage } from './scheduler.ts';
import type { SimClusterState } from './state.ts';

/** Picks among the powered, uncordoned nodes, by the workload's current size. */
export function selectNodeForInstance(
  state: SimClusterState,
  workload: SimWorkload,
  exceptNodeId: string | null = null,
): SimNode | null {
  const { spec, cpuLimitCores: cpuCores, memoryLimitBytes } = workload;
  const open = [...state.nodes.values()].filter(
    (node) => node.id !== exceptNodeId && node.powered && !node.parked && !node.cordoned,
  );
  return bestNodeFor({ ...spec, cpuCores, memoryLimitBytes }, open, (node) => usageOf(node, workload.id));
}

function usageOf(node: SimNode, workloadId: string): NodeUsage {
  let [cores, bytes, siblings] = [0, 0, 0];
  for (const instance of node.instances) {
    cores += instance.workload.spec.cpuRequest ?? instance.cpuLimitCores;
    bytes += instance.workload.spec.memoryRequestBytes ?? instance.memoryLimitBytes;
    if (instance.workloadId === workloadId) siblings++;
  }
  return { cores, bytes, siblings };
}

/**
 * Creates the next instance of a workload (`worker-7` after `worker-6`), stopped. Returns null if no node has capacity.
 */
export function placeNewInstance(
  state: SimClusterState,
  workload: SimWorkload,
  node = selectNodeForInstance(state, workload),
): SimInstance | null {
  if (node === null) return null;
  const id = instanceIdAt(workload.spec, workload.nextOrdinal++);
  return createSimInstance(state, workload, id, node.id);
}

/** As in Kubernetes, the replacement of a restarted instance is not placed on a cordoned node. */
export function isRescheduledOnRestart(state: SimClusterState, { node, workload }: SimInstance): boolean {
  return node.cordoned && state.packages === null && workload.spec.volume === undefined;
}
