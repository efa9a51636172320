import type * as objects from './objects.ts';

/** What is watched, by the names that `can-i` and roles use. */
export interface Collections {
  readonly nodes: objects.Node;
  readonly namespaces: objects.KubernetesObject;
  readonly pods: objects.Pod;
  readonly deployments: objects.Keeper;
  readonly statefulsets: objects.Keeper;
  readonly daemonsets: objects.Keeper;
  readonly replicasets: objects.ReplicaSet;
  readonly services: objects.Service;
  readonly jobs: objects.Job;
  readonly cronjobs: objects.CronJob;
  readonly horizontalpodautoscalers: objects.Autoscaler;
  readonly poddisruptionbudgets: objects.DisruptionBudget;
  readonly persistentvolumeclaims: objects.Claim;
  readonly persistentvolumes: objects.PersistentVolume;
  readonly storageclasses: objects.StorageClass;
  readonly resourcequotas: objects.Quota;
  readonly leases: objects.Lease;
  readonly certificates: objects.Certificate;
  readonly events: objects.EngineEvent;
}
export type CollectionName = keyof Collections;

interface Collection {
  readonly apiVersion: string;
  /** What it is read for, in words for the person who grants that. */
  readonly why: string;
  /** It lives in no namespace. */
  readonly ofCluster?: true;
  readonly fieldSelector?: string;
  /** Without it there is no picture; the others only add to it. */
  readonly needed?: true;
  /** It is read anew before every effect, as all are that are needed. */
  readonly decides?: true;
}

const keepers = { apiVersion: 'apps/v1', needed: true, why: 'how many pods there should be' } as const;

export const collections: Readonly<Record<CollectionName, Collection>> = {
  nodes: { apiVersion: 'v1', ofCluster: true, decides: true, why: 'which nodes are ready, and how large they are' },
  namespaces: { apiVersion: 'v1', ofCluster: true, decides: true, why: 'which team owns what, and what it allows' },
  pods: { apiVersion: 'v1', needed: true, why: 'what runs, what does not, and why' },
  deployments: keepers,
  statefulsets: keepers,
  daemonsets: keepers,
  replicasets: { ...keepers, why: 'which version a pod is of, and which one came before' },
  services: { apiVersion: 'v1', why: 'which workloads another one depends on' },
  jobs: { apiVersion: 'batch/v1', decides: true, why: 'which jobs failed' },
  cronjobs: { apiVersion: 'batch/v1', why: 'which jobs should have run' },
  horizontalpodautoscalers: {
    apiVersion: 'autoscaling/v2',
    decides: true,
    why: 'what an autoscaler decides is left to it',
  },
  poddisruptionbudgets: { apiVersion: 'policy/v1', decides: true, why: 'how many pods may be missing' },
  persistentvolumeclaims: { apiVersion: 'v1', decides: true, why: 'how large a volume was ordered' },
  persistentvolumes: { apiVersion: 'v1', ofCluster: true, why: 'which volumes have failed' },
  storageclasses: { apiVersion: 'storage.k8s.io/v1', ofCluster: true, why: 'which volumes can grow' },
  resourcequotas: { apiVersion: 'v1', why: 'which quotas are nearly used' },
  // Those of nodes are renewed by the hundred each second, and say no more than the nodes do.
  leases: {
    apiVersion: 'coordination.k8s.io/v1',
    fieldSelector: 'metadata.namespace!=kube-node-lease',
    why: 'which controllers have lost their leader',
  },
  certificates: { apiVersion: 'cert-manager.io/v1', why: 'when certificates end, without their secrets' },
  // What is as it should be is said a hundred times as often.
  events: { apiVersion: 'v1', fieldSelector: 'type=Warning', why: 'what the engine itself says is wrong' },
};

export const collectionNames = Object.keys(collections) as CollectionName[];

/** `''` for the core group. */
export const groupOf = (apiVersion: string): string => apiVersion.replace(/\/?[^/]*$/, '');

/** Path of a collection, or of an object in it. */
export const pathOf = (name: CollectionName, namespace: string | null, object = ''): string =>
  pathIn(collections[name].apiVersion, name, namespace, object);

export function pathIn(apiVersion: string, plural: string, namespace: string | null, object = ''): string {
  const root = `${groupOf(apiVersion) === '' ? '/api' : '/apis'}/${apiVersion}`;
  const within = namespace === null ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  return `${root}${within}/${plural}${object && `/${encodeURIComponent(object)}`}`;
}

export const selecting = (path: string, fieldSelector: string | undefined): string =>
  fieldSelector === undefined ? path : `${path}?fieldSelector=${encodeURIComponent(fieldSelector)}`;
