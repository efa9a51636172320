import type { ActionSpec } from '../../model/actions.ts';
import type { NodeGroup } from '../../model/capacity/node-group.ts';
import type { Instance, InventoryPart } from '../../model/inventory.ts';
import type { ModelCluster } from './model-cluster.ts';

export const modelWorkload = { kind: 'workload', id: 'web' } as const;
export const modelReplicaSize = { cpuCores: 1, memoryBytes: 2 ** 30 };

const nodeSizeOf = ({ replicasPerNode }: ModelCluster) => ({
  cpuCores: replicasPerNode * modelReplicaSize.cpuCores,
  memoryBytes: replicasPerNode * modelReplicaSize.memoryBytes,
});

/** The cluster as an orchestrator would report it. */
export function modelInventoryOf(cluster: ModelCluster, nowMs: number): InventoryPart {
  const { nodes, desired, pending } = cluster;
  return {
    sites: [{ id: 'site', kind: 'core' }],
    zones: [{ id: 'zone', siteId: 'site' }],
    nodes: nodes
      .filter(({ readyAtMs }) => readyAtMs <= nowMs)
      .map(({ id, cordoned }) => ({
        id,
        cordoned,
        zoneId: 'zone',
        state: 'ready',
        diskBytes: null,
        labels: {},
        ...nodeSizeOf(cluster),
      })),
    workloads: [{ id: modelWorkload.id, role: 'worker', desired, version: null, previousVersion: null, labels: {} }],
    instances: [
      ...nodes.flatMap(({ id, replicas }) =>
        replicas.map((atMs, i) => replicaOn(id, i, atMs <= nowMs ? 'running' : 'starting')),
      ),
      ...Array.from({ length: pending }, (_, i) => replicaOn(null, i, 'pending')),
    ],
  };
}

function replicaOn(nodeId: string | null, index: number, state: Instance['state']): Instance {
  const id = `${modelWorkload.id}-${nodeId ?? state}-${index}`;
  return {
    id,
    name: id,
    workloadId: modelWorkload.id,
    nodeId,
    state,
    ready: state === 'running',
    generation: '1',
    startedAtMs: null,
    restarts: 0,
    exits: [],
    networkAttached: true,
    cpuLimitCores: modelReplicaSize.cpuCores,
    memoryLimitBytes: modelReplicaSize.memoryBytes,
    version: null,
    labels: {},
    ...(state === 'pending' && { pending: { reason: 'unschedulable', detail: null } }),
  };
}

/** The nodes as a cloud provider would report them. */
export function modelNodeGroupOf(cluster: ModelCluster, nowMs: number): NodeGroup {
  return {
    id: 'pool',
    control: { by: 'agent' },
    desired: cluster.nodes.length,
    min: 0,
    max: null,
    nodeSize: nodeSizeOf(cluster),
    zones: ['zone'],
    quotaLeft: null,
    pricePerHour: 1,
    startMs: null,
    canPark: false,
    members: cluster.nodes.map(({ id, createdAtMs, readyAtMs }) => ({
      id,
      names: [id],
      zone: 'zone',
      state: readyAtMs <= nowMs ? 'running' : 'starting',
      createdAtMs,
    })),
  };
}

export function applyToModel(cluster: ModelCluster, action: ActionSpec, nowMs: number): void {
  const node = (id: string) => cluster.nodes.find((one) => one.id === id)!;
  if (action.name === 'workload.scale') cluster.scale(action.params.to, nowMs);
  else if (action.name === 'node-group.grow') cluster.grow(action.params.to, nowMs);
  else if (action.name === 'node-group.remove-node') cluster.remove(node(action.params.member), nowMs);
  else if (action.name === 'node.drain') cluster.drain(node(action.target.id), nowMs);
  else if (action.name === 'node.uncordon') node(action.target.id).cordoned = false;
  else throw new Error(`the model cluster cannot apply ${action.name}`);
  cluster.schedule(nowMs);
}
