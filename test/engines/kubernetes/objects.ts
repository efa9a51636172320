import type { SyncedKubeObjects } from '../../../engines/kubernetes/cluster-cache.ts';
import type { KubeCollectionName } from '../../../engines/kubernetes/collections.ts';
import { toCachedKubeObject } from '../../../engines/kubernetes/conditions/cached-form.ts';
import { toKubernetesInventory } from '../../../engines/kubernetes/inventory.ts';
import { kubeIdOf } from '../../../engines/kubernetes/objects.ts';
import { assignPodsToReplicaSlots } from '../../../engines/kubernetes/pod-members.ts';

const nowMs = Date.parse('2026-03-07T12:00:00Z');
export const secondsAgo = (seconds: number) => new Date(nowMs - 1_000 * seconds).toISOString();

export const objectMeta = (name: string, more: object = {}) => ({
  name,
  namespace: 'shop',
  uid: name,
  creationTimestamp: secondsAgo(9_999),
  ...more,
});

export const ownedBy = (kind: string, name: string) => ({
  ownerReferences: [{ kind, name, uid: name, controller: true }],
});

/** The status of a running pod whose readiness last changed `changedAgo` seconds ago. */
export const runningPodStatus = (isReady: boolean, startedAgo = 3_600, changedAgo = isReady ? startedAgo : 60) => ({
  phase: 'Running',
  conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: secondsAgo(changedAgo) }],
  containerStatuses: [{ ready: isReady, restartCount: 0, state: { running: { startedAt: secondsAgo(startedAgo) } } }],
});

export const waitingPodStatus = (reason: string, message = '') => ({
  phase: 'Pending',
  containerStatuses: [{ restartCount: 0, state: { waiting: { reason, message } } }],
});

/** A cache of objects in the API server's format, after passing them through `toCachedKubeObject`. */
export function cacheOfObjects(
  given: Partial<Record<KubeCollectionName, readonly object[]>>,
  unreadable?: KubeCollectionName,
) {
  const all = (name: KubeCollectionName) => (given[name] ?? []).map((one) => toCachedKubeObject(name, one as never));
  const isSynced = (name: KubeCollectionName) => name !== unreadable;
  return {
    all,
    isSynced,
    get: (name: KubeCollectionName, id: string) => all(name).find((one) => kubeIdOf(one) === id),
  } as unknown as SyncedKubeObjects;
}

export function inventoryOfObjects(...given: Parameters<typeof cacheOfObjects>) {
  const cluster = cacheOfObjects(...given);
  const { members } = assignPodsToReplicaSlots(cluster, new Map());
  return toKubernetesInventory(cluster, members, { volumes: new Map(), certificates: new Map() }, nowMs);
}
