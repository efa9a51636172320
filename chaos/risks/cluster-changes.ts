import type { EntityRef } from '../../model/entity.ts';
import { createReservations } from '../../sim/cluster/scheduler.ts';
import type { ClusterSpec, NodeSpec, WorkloadSpec } from '../../sim/cluster/spec.ts';
import { nodesIn, withWorkloads } from './cluster-graph.ts';

export const formsQuorum = ({ replicaGroups }: ClusterSpec, { instances = [] }: WorkloadSpec): boolean =>
  replicaGroups.some(({ members }) => instances.some(({ id }) => members.includes(id)));

/**
 * Chooses nodes outside the lost ones, and adds a node like the workload's own where none has room. Members of a quorum
 * are kept apart, or the risk would only move with them.
 */
function createPlacer(cluster: ClusterSpec, lost: readonly EntityRef[]) {
  const avoided = new Set(lost.flatMap((target) => [...nodesIn(cluster, target)]));
  const reserved = createReservations(cluster.workloads);
  const added: NodeSpec[] = [];
  const zones = new Map(cluster.zones.map((zone) => [zone.id, zone]));
  const losesZone = lost.some(({ kind }) => kind === 'zone');
  const chosen: { readonly workloadId: string; readonly node: string }[] = [];
  const peerNodes = (workload: WorkloadSpec): NodeSpec[] => {
    if (avoided.size === 0 || !formsQuorum(cluster, workload)) return [];
    const peers = [...(workload.instances ?? []), ...chosen.filter(({ workloadId }) => workloadId === workload.id)];
    return [...cluster.nodes, ...added].filter(({ id }) => peers.some(({ node }) => node === id));
  };
  const isZoneOpen = (zone: string, peers: readonly NodeSpec[]) =>
    !losesZone || !(lost.some(({ id }) => id === zone) || peers.some((node) => node.zone === zone));
  const addNode = (workload: WorkloadSpec): NodeSpec => {
    const like = cluster.nodes.find(({ id }) => id === workload.instances?.[0]?.node);
    const site = like && zones.get(like.zone)?.site;
    if (!like || !site) throw new Error(`${workload.id} has no instance to copy`);
    const zone = [...zones.values()].find(
      (found) => found.site === site && isZoneOpen(found.id, peerNodes(workload)),
    ) ?? { id: `added-zone-${zones.size}`, site };
    zones.set(zone.id, zone);
    const node = { ...like, id: `added-node-${cluster.nodes.length + added.length + 1}`, zone: zone.id };
    added.push(node);
    return node;
  };
  const place = (workload: WorkloadSpec): string => {
    const allowed = cluster.nodes.filter(({ id }) => !avoided.has(id) && (workload.nodes?.includes(id) ?? true));
    const peers = peerNodes(workload);
    const nodes = [...allowed, ...added].filter((node) => !peers.includes(node) && isZoneOpen(node.zone, peers));
    const id =
      reserved.place({ ...workload, nodes: undefined }, { nodes, zones: [...zones.values()] }) ??
      reserved.reserve(workload, addNode(workload).id);
    chosen.push({ workloadId: workload.id, node: id });
    return id;
  };
  return { avoided, place, machines: () => ({ nodes: [...cluster.nodes, ...added], zones: [...zones.values()] }) };
}

/** How many instances of each workload to add or move. */
export type Amounts = ReadonlyMap<string, number>;

export function withMovedInstances(cluster: ClusterSpec, amounts: Amounts, lost: readonly EntityRef[]): ClusterSpec {
  const { avoided, place, machines } = createPlacer(cluster, lost);
  const changed = withWorkloads(cluster, (workload) => {
    let left = amounts.get(workload.id) ?? 0;
    return {
      instances: workload.instances?.map(({ id, node }) => ({
        id,
        node: avoided.has(node) && left-- > 0 ? place(workload) : node,
      })),
    };
  });
  return { ...changed, ...machines() };
}

/** New instances join the quorums of their workload. */
export function withMoreReplicas(cluster: ClusterSpec, amounts: Amounts, lost: readonly EntityRef[]): ClusterSpec {
  const { place, machines } = createPlacer(cluster, lost);
  let { replicaGroups } = cluster;
  const changed = withWorkloads(cluster, (workload) => {
    const { instances = [], maxReplicas } = workload;
    const added = Array.from({ length: amounts.get(workload.id) ?? 0 }, (_, index) => ({
      id: `${workload.id}-added-${index + 1}`,
      node: place(workload),
    }));
    if (added.length === 0) return false;
    replicaGroups = replicaGroups.map((group) => {
      if (!instances.some(({ id }) => group.members.includes(id))) return group;
      const members = [...group.members, ...added.map(({ id }) => id)];
      return { ...group, members, quorum: Math.max(group.quorum, Math.floor(members.length / 2) + 1) };
    });
    const replicas = workload.replicas + added.length;
    return {
      replicas,
      instances: [...instances, ...added],
      ...(maxReplicas && { minReplicas: replicas, maxReplicas: Math.max(replicas, maxReplicas) }),
    };
  });
  return { ...changed, replicaGroups, ...machines() };
}
