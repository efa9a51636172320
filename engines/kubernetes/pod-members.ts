import { memoizeWeak } from '../../model/collections/memoize.ts';
import { assignReplicaSlots, type ReplicaSlotCandidate } from '../shared/replica-slots.ts';
import type { KubeObjects } from './cluster-cache.ts';
import { type KubernetesObject, kubeControllerRefOf, kubeIdOf, type Pod, type ReplicaSet } from './objects.ts';

/** A pod with its workload and its replica slot. The slot (`id`) is an instance id that a replacement pod inherits. */
export interface PodWithReplicaSlot {
  readonly pod: Pod;
  readonly workloadId: string;
  readonly id: string;
  /** Set only for pods of Deployments and StatefulSets. */
  readonly version: string | null;
}

export type ReplicaSlots = ReadonlyMap<string, ReadonlyMap<string, string>>;

/**
 * Assigns each pod to its workload and to a replica slot, an id that survives pod replacement. A StatefulSet pod's slot
 * is its name and a DaemonSet pod's slot is its node. A Deployment's pod inherits the slot of the pod that it replaces.
 * @param before slots by workload at the last poll
 */
export function assignPodsToReplicaSlots(
  cluster: KubeObjects,
  before: ReplicaSlots,
): { readonly members: PodWithReplicaSlot[]; readonly slots: ReplicaSlots } {
  const own = Map.groupBy(cluster.all('pods').filter(isPodInInventory), (pod) => topControllerOf(cluster, pod).id);
  const slots = new Map<string, ReadonlyMap<string, string>>();
  const members = [...own].flatMap(([workloadId, pods]) => {
    const { kind } = topControllerOf(cluster, pods[0]!);
    if (kind !== 'ReplicaSet')
      return pods.map((pod) => toMember(cluster, workloadId, slotByName(kind, workloadId, pod), pod));
    const byName = new Map(pods.toSorted(byAge).map((pod) => [pod.metadata.name, pod]));
    const filled = assignReplicaSlots(
      workloadId,
      before.get(workloadId) ?? new Map(),
      [...byName.values()].map(toFiller),
    );
    slots.set(workloadId, filled);
    return [...filled].map(([id, name]) => toMember(cluster, workloadId, id, byName.get(name)!));
  });
  return { members, slots };
}

/** Excludes completed, failed and evicted pods from the inventory. */
export const isPodInInventory = ({ status }: Pod): boolean => status.phase !== 'Succeeded' && status.phase !== 'Failed';

const toFiller = ({ metadata }: Pod): ReplicaSlotCandidate => ({
  name: metadata.name,
  leaving: metadata.deletionTimestamp !== undefined,
});

const byAge = (a: KubernetesObject, b: KubernetesObject): number =>
  Date.parse(a.metadata.creationTimestamp) - Date.parse(b.metadata.creationTimestamp) ||
  (a.metadata.name < b.metadata.name ? -1 : 1);

const slotByName = (kind: string, workloadId: string, pod: Pod): string =>
  kind === 'DaemonSet' ? `${workloadId}-${pod.spec.nodeName ?? pod.metadata.name}` : kubeIdOf(pod);

/**
 * The last result for each pod. It is reused if nothing changed, so that caches keyed by object identity keep working.
 */
const lastMembers = new WeakMap<Pod, PodWithReplicaSlot>();

function toMember(cluster: KubeObjects, workloadId: string, id: string, pod: Pod): PodWithReplicaSlot {
  const set = kubeControllerRefOf(pod);
  const made =
    set?.kind === 'ReplicaSet' ? cluster.get('replicasets', `${pod.metadata.namespace}/${set.name}`) : undefined;
  const revision = set?.kind === 'StatefulSet' ? (pod.metadata.labels?.['controller-revision-hash'] ?? null) : null;
  const version = made === undefined ? revision : replicaSetVersionOf(made);
  const last = lastMembers.get(pod);
  if (last?.id === id && last.workloadId === workloadId && last.version === version) return last;
  const member = { pod, workloadId, id, version };
  lastMembers.set(pod, member);
  return member;
}

/** The pod's topmost known controller, or the pod itself if it has none. */
function topControllerOf(cluster: KubeObjects, pod: Pod): { readonly kind: string; readonly id: string } {
  const owner = kubeControllerRefOf(pod);
  const within = (name: string) => `${pod.metadata.namespace}/${name}`;
  if (owner === undefined || owner.kind === 'Node') return { kind: 'Pod', id: kubeIdOf(pod) };
  const set = owner.kind === 'ReplicaSet' ? cluster.get('replicasets', within(owner.name)) : undefined;
  const above = set === undefined ? undefined : kubeControllerRefOf(set);
  return { kind: owner.kind, id: within(above?.name ?? owner.name) };
}

/** A ReplicaSet's images and template hash, which is preserved on a rollback: `basket:2.1 (5d9c7b6f4)`. */
export const replicaSetVersionOf = memoizeWeak(
  ({ metadata, spec }: ReplicaSet): string =>
    `${formatImages(spec.template.spec.containers).slice(0, 200)} (${metadata.labels?.['pod-template-hash'] ?? '?'})`,
);

export const formatImages = (containers: readonly { readonly image?: string }[]): string =>
  containers.map(({ image = '' }) => image.replace(/^.*\//, '')).join(', ');
