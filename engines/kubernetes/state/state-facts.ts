import { nodeNameKey, type Placement } from '../../../model/cluster/placement.ts';
import type { ClusterNode, Instance, Workload } from '../../../model/inventory.ts';
import type { WorkloadStateFacts } from '../../../model/plans/state-after.ts';
import type { SyncedKubeObjects } from '../cluster-cache.ts';
import { kubeCollections } from '../collections.ts';
import {
  type KubeService,
  kubeIdOf,
  objectRefOf,
  type Pod,
  type ReplicaSet,
  type WorkloadController,
} from '../objects.ts';
import { type PodWithReplicaSlot, replicaSetVersionOf } from '../pod-members.ts';
import { nodeProtectionMarkOf } from '../protection.ts';
import { replicaSetsByDeployment, workloadControllerResources } from '../workloads.ts';
import { withLayerFact } from './layers.ts';
import { nodeSchedulingOf } from './pod-placement.ts';
import { replacementFactsOf } from './replacement.ts';
import { deselectingServices, newlyBroken, podReferencesOf, resolveReferences } from './resolve.ts';
import { cachedTemplateOf } from './specs.ts';
import { type ClaimedVolume, claimedVolumesOf, claimIdsOf, hostDataPathsOf, storedDataOf } from './volumes.ts';

interface Entities {
  readonly nodes: readonly ClusterNode[];
  readonly workloads: readonly Workload[];
  /** In the order of the pods. */
  readonly instances: readonly Instance[];
}

interface Owner {
  readonly kind: string;
  readonly controller: WorkloadController;
}

/** Adds where data is stored and which references resolve, so that the guard can predict the state after an action. */
export function withStateFacts(
  cluster: SyncedKubeObjects,
  members: readonly PodWithReplicaSlot[],
  given: Entities,
  bareLayers: ReadonlySet<string> | undefined,
): Entities {
  const owners = new Map<string, Owner>();
  for (const name of workloadControllerResources)
    for (const controller of cluster.all(name))
      owners.set(kubeIdOf(controller), { kind: kubeCollections[name].kind, controller });
  const volumes = claimedVolumesOf(
    cluster,
    members.map(({ pod }) => pod),
  );
  const bound = new Map(volumes.filter(({ isBound }) => isBound).map((one) => [one.claimId, one]));
  const withReplacementFacts = replacementFactsOf(cluster);
  const instances = given.instances.map((one, index) => {
    const [{ pod }, controller] = [members[index]!, owners.get(one.workloadId)?.controller];
    return withReplacementFacts(
      withVolumes(withLayerFact(one, pod, bareLayers), pod, controller, bound),
      pod,
      controller,
    );
  });
  const sets = replicaSetsByDeployment(cluster);
  const services = Map.groupBy(cluster.all('services'), ({ metadata }) => metadata.namespace);
  const podsOf = Map.groupBy(members, ({ workloadId }) => workloadId);
  const workloads = given.workloads.map((workload): Workload => {
    const owner = owners.get(workload.id);
    if (owner === undefined) {
      const stored = podsOf.get(workload.id)?.flatMap(({ pod }) => storedDataOf(pod, 'Pod').dataVolumes!);
      return stored === undefined ? workload : { ...workload, dataVolumes: [...new Set(stored)] };
    }
    const { uid, namespace } = owner.controller.metadata;
    const previous = sets.get(uid)?.find((set) => replicaSetVersionOf(set) === workload.previousVersion);
    return {
      ...workload,
      ...storedDataOf(owner.controller, owner.kind),
      ...referenceFacts(cluster, owner, previous, services.get(namespace)),
    };
  });
  const stored = [
    ...volumes.flatMap(({ name, storedOn }) => storedOn.map((nodeId) => ({ nodeId, name }))),
    ...instances.flatMap(({ nodeId, localVolume: name }) => (name === undefined ? [] : { nodeId, name })),
    ...owners.values().flatMap(pinnedHostPathsOf),
  ];
  return { nodes: withNodeFacts(cluster, given.nodes, stored), workloads, instances };
}

interface StoredOnNode {
  readonly nodeId: string | null;
  readonly name: string;
}

/** The host directories of a template that names its node. They hold data also at zero replicas. */
function pinnedHostPathsOf({ controller }: Owner): StoredOnNode[] {
  const { nodeName, nodeSelector } = cachedTemplateOf(controller).spec;
  const nodeId = nodeName ?? nodeSelector?.['kubernetes.io/hostname'] ?? null;
  return hostDataPathsOf(controller).map((name) => ({ nodeId, name }));
}

function withNodeFacts(cluster: SyncedKubeObjects, nodes: readonly ClusterNode[], stored: readonly StoredOnNode[]) {
  const byNode = Map.groupBy(stored, ({ nodeId }) => nodeId);
  const [seesVolumes, seesAllPods] = [cluster.isSynced('persistentvolumes', null), cluster.isSynced('pods', null)];
  return nodes.map((node): ClusterNode => {
    const object = cluster.get('nodes', node.id)!;
    const [protectedBy, scheduling] = [nodeProtectionMarkOf(object), nodeSchedulingOf(object)];
    return {
      ...node,
      localVolumes: seesVolumes ? [...new Set(byNode.get(node.id)?.map(({ name }) => name))] : null,
      ...(protectedBy && { protectedBy }),
      scheduling: seesAllPods ? scheduling : { ...scheduling, isPartlyWatched: true },
    };
  });
}

/** Returns the same instance if nothing ties it, so that caches keyed by identity keep working. */
function withVolumes(
  instance: Instance,
  pod: Pod,
  controller: WorkloadController | undefined,
  bound: ReadonlyMap<string, ClaimedVolume>,
): Instance {
  // What a node's own daemons keep in its directories is about that node, and is not needed without it.
  const [hostPath] = instance.pinned ? [] : hostDataPathsOf(pod, controller);
  const claimIds = claimIdsOf(pod);
  const { nodeName } = cachedTemplateOf(controller).spec;
  if (claimIds.length === 0 && hostPath === undefined && nodeName === undefined) return instance;
  const volumes = claimIds.flatMap((id) => bound.get(id) ?? []);
  const unread = claimIds.find((id) => !bound.has(id));
  // A volume whose affinity names several nodes is replicated among them.
  const local = volumes.find(({ storedOn, attachableOn }) =>
    attachableOn ? storedOn.length === 1 : storedOn.length > 0,
  );
  const localVolume = local?.name ?? hostPath;
  const placement: Placement = {
    ...instance.placement!,
    volumeNodes: volumes.map(({ attachableOn }) => attachableOn).filter((choice) => choice !== undefined),
    ...(nodeName && { nodes: [[{ key: nodeNameKey, operator: 'In', values: [nodeName] }]] }),
    ...(unread && { unchecked: `PersistentVolumeClaim ${unread}` }),
  };
  return { ...instance, placement, ...(localVolume && { localVolume }) };
}

function referenceFacts(
  cluster: SyncedKubeObjects,
  { kind, controller }: Owner,
  previous: ReplicaSet | undefined,
  services: readonly KubeService[] = [],
): WorkloadStateFacts {
  const ref = objectRefOf(kind, controller);
  const now = resolveReferences(cluster, podReferencesOf(ref, controller));
  const missing = now.dangling.length > 0 ? { missingReferences: now.dangling } : {};
  if (previous === undefined) return missing;
  const earlier = resolveReferences(cluster, podReferencesOf(ref, previous));
  const deselecting = deselectingServices(services, ref, cachedTemplateOf(previous), cachedTemplateOf(controller));
  // What both versions lack counts too: a rollback would replace running pods by ones that cannot start.
  return {
    ...missing,
    afterRollback: { dangling: earlier.dangling, unchecked: [...newlyBroken(earlier, now).unchecked, ...deselecting] },
  };
}
