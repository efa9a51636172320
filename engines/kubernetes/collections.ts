import type * as objects from './objects.ts';
import type { Revision, Route, ScaledObject } from './serverless/resources.ts';

/** What is watched, by the names that `can-i` and roles use. */
export interface Collections extends Readonly<Record<keyof typeof referenced, objects.KubernetesObject>> {
  readonly nodes: objects.Node;
  readonly namespaces: objects.KubernetesObject;
  readonly pods: objects.Pod;
  readonly deployments: objects.Keeper;
  readonly statefulsets: objects.Keeper;
  readonly daemonsets: objects.Keeper;
  readonly replicasets: objects.ReplicaSet;
  readonly strimzipodsets: objects.PodSet;
  readonly services: objects.Service;
  readonly jobs: objects.Job;
  readonly cronjobs: objects.CronJob;
  readonly horizontalpodautoscalers: objects.Autoscaler;
  readonly scaledobjects: ScaledObject;
  readonly revisions: Revision;
  readonly routes: Route;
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
  readonly kind: string;
  readonly apiVersion: string;
  /** What it is read for, in words for the person who grants that. */
  readonly why: string;
  /** It lives in no namespace. */
  readonly ofCluster?: true;
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
  /** Without it there is no picture; the others only add to it. */
  readonly needed?: true;
  /** It is read anew before every effect, as all are that are needed. */
  readonly decides?: true;
  /** Its status conditions are diagnosed as those of any custom resource. */
  readonly isCustom?: true;
}

const keepers = { apiVersion: 'apps/v1', needed: true, why: 'desired replicas and rollout status' } as const;

const serverless = {
  decides: true,
  isCustom: true,
  why: 'which workloads scale to zero, and within which bounds',
} as const;

const network = { apiVersion: 'networking.k8s.io/v1', why: 'whether traffic can reach a Service' } as const;
const gateway = { ...network, apiVersion: 'gateway.networking.k8s.io/v1' } as const;
const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', why: 'why a service account is denied a request' } as const;
const admission = { why: 'why a pod is refused at admission', ofCluster: true } as const;
const webhooks = { ...admission, apiVersion: 'admissionregistration.k8s.io/v1' } as const;

/** Read only for the diagnosis, which treats a kind that it may not read as unknown. */
const referenced = {
  configmaps: { kind: 'ConfigMap', apiVersion: 'v1', why: 'which ConfigMaps and keys exist, and what changed in them' },
  serviceaccounts: { kind: 'ServiceAccount', apiVersion: 'v1', why: admission.why },
  limitranges: { kind: 'LimitRange', apiVersion: 'v1', why: admission.why },
  controllerrevisions: { kind: 'ControllerRevision', apiVersion: 'apps/v1', why: 'what the last rollout changed' },
  // The slices of a Service with a selector follow from its pods.
  endpointslices: {
    kind: 'EndpointSlice',
    ...network,
    apiVersion: 'discovery.k8s.io/v1',
    labelSelector: 'endpointslice.kubernetes.io/managed-by!=endpointslice-controller.k8s.io',
  },
  ingresses: { kind: 'Ingress', ...network },
  ingressclasses: { kind: 'IngressClass', ...network, ofCluster: true },
  networkpolicies: { kind: 'NetworkPolicy', ...network },
  httproutes: { kind: 'HTTPRoute', ...gateway },
  grpcroutes: { kind: 'GRPCRoute', ...gateway },
  gateways: { kind: 'Gateway', ...gateway },
  gatewayclasses: { kind: 'GatewayClass', ...gateway, ofCluster: true },
  roles: { kind: 'Role', ...rbac },
  rolebindings: { kind: 'RoleBinding', ...rbac },
  clusterroles: { kind: 'ClusterRole', ...rbac, ofCluster: true },
  clusterrolebindings: { kind: 'ClusterRoleBinding', ...rbac, ofCluster: true },
  priorityclasses: { kind: 'PriorityClass', ...admission, apiVersion: 'scheduling.k8s.io/v1' },
  runtimeclasses: { kind: 'RuntimeClass', ...admission, apiVersion: 'node.k8s.io/v1' },
  validatingwebhookconfigurations: { kind: 'ValidatingWebhookConfiguration', ...webhooks },
  mutatingwebhookconfigurations: { kind: 'MutatingWebhookConfiguration', ...webhooks },
  apiservices: {
    kind: 'APIService',
    apiVersion: 'apiregistration.k8s.io/v1',
    ofCluster: true,
    why: 'which aggregated APIs are unavailable',
  },
} as const satisfies Readonly<Record<string, Collection>>;

export const collections: Readonly<Record<CollectionName, Collection>> = {
  nodes: {
    kind: 'Node',
    apiVersion: 'v1',
    ofCluster: true,
    decides: true,
    why: 'node conditions and capacity',
  },
  namespaces: {
    kind: 'Namespace',
    apiVersion: 'v1',
    ofCluster: true,
    decides: true,
    why: 'the team, pager and policy of each namespace',
  },
  pods: { kind: 'Pod', apiVersion: 'v1', needed: true, why: 'pod phases, container states and restarts' },
  deployments: { kind: 'Deployment', ...keepers },
  statefulsets: { kind: 'StatefulSet', ...keepers },
  daemonsets: { kind: 'DaemonSet', ...keepers },
  replicasets: { kind: 'ReplicaSet', ...keepers, why: 'the revision of each pod, and the rollback target' },
  strimzipodsets: {
    kind: 'StrimziPodSet',
    apiVersion: 'core.strimzi.io/v1',
    decides: true,
    why: 'how many pods a Strimzi cluster should have',
  },
  services: { kind: 'Service', apiVersion: 'v1', why: 'which workloads another one depends on' },
  jobs: { kind: 'Job', apiVersion: 'batch/v1', decides: true, why: 'which jobs failed' },
  cronjobs: { kind: 'CronJob', apiVersion: 'batch/v1', why: 'which jobs should have run' },
  horizontalpodautoscalers: {
    kind: 'HorizontalPodAutoscaler',
    apiVersion: 'autoscaling/v2',
    decides: true,
    why: 'which replica counts an autoscaler controls',
  },
  scaledobjects: { kind: 'ScaledObject', apiVersion: 'keda.sh/v1alpha1', ...serverless },
  revisions: { kind: 'Revision', apiVersion: 'serving.knative.dev/v1', ...serverless },
  routes: { kind: 'Route', apiVersion: 'serving.knative.dev/v1', ...serverless },
  poddisruptionbudgets: {
    kind: 'PodDisruptionBudget',
    apiVersion: 'policy/v1',
    decides: true,
    why: 'how many pods may be evicted',
  },
  persistentvolumeclaims: {
    kind: 'PersistentVolumeClaim',
    apiVersion: 'v1',
    decides: true,
    why: 'the requested size and the binding of each PVC',
  },
  persistentvolumes: { kind: 'PersistentVolume', apiVersion: 'v1', ofCluster: true, why: 'which volumes have failed' },
  storageclasses: {
    kind: 'StorageClass',
    apiVersion: 'storage.k8s.io/v1',
    ofCluster: true,
    why: 'which volumes can be expanded',
  },
  resourcequotas: { kind: 'ResourceQuota', apiVersion: 'v1', why: 'which quotas are nearly used' },
  // Those of nodes are renewed by the hundred each second, and say no more than the nodes do.
  leases: {
    kind: 'Lease',
    apiVersion: 'coordination.k8s.io/v1',
    fieldSelector: 'metadata.namespace!=kube-node-lease',
    why: 'which controllers have lost their leader',
  },
  certificates: {
    kind: 'Certificate',
    apiVersion: 'cert-manager.io/v1',
    why: 'when certificates expire; their Secrets are not read',
  },
  // What is as it should be is said a hundred times as often.
  events: {
    kind: 'Event',
    apiVersion: 'v1',
    fieldSelector: 'type=Warning',
    why: 'warning events, as evidence',
  },
  ...referenced,
};

export const collectionNames = Object.keys(collections) as CollectionName[];

export const isOnlyDiagnosed = (name: CollectionName): boolean => Object.hasOwn(referenced, name);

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

export const selecting = (path: string, selector: string | undefined, of: 'field' | 'label' = 'field'): string =>
  selector === undefined ? path : `${path}?${of}Selector=${encodeURIComponent(selector)}`;
