import type { ActionName } from '../../model/actions.ts';
import { apiGroupOfVersion, kubeCollections } from './collections.ts';
import { revertibleKinds } from './history/undo-scope.ts';
import { knownKubeOperators } from './owners.ts';

/** One RBAC permission, in the terms that roles use. */
export interface RbacRule {
  readonly group: string;
  /** Includes the subresource, if any: `pods/eviction`. */
  readonly resource: string;
  readonly verbs: readonly string[];
  /** Why the permission is needed, shown to the administrator who grants it. */
  readonly why: string;
  /** Cluster-scoped: a namespaced Role cannot grant it. */
  readonly ofCluster?: true;
}

export const kubeReadPermissions: readonly RbacRule[] = [
  ...Object.entries(kubeCollections).map(([resource, { apiVersion, why, ofCluster }]) => ({
    group: apiGroupOfVersion(apiVersion),
    resource,
    verbs: ['get', 'list', 'watch'],
    why,
    ...(ofCluster && resource !== 'namespaces' && { ofCluster }),
  })),
  { group: '', resource: 'pods/log', verbs: ['get'], why: 'why a container fails, and which errors a ready one logs' },
  { group: 'metrics.k8s.io', resource: 'pods', verbs: ['list'], why: 'CPU and memory usage' },
  { group: 'metrics.k8s.io', resource: 'nodes', verbs: ['list'], why: 'CPU and memory usage', ofCluster: true },
];

/**
 * Permission to read statistics directly from kubelets, as the Helm chart configures. The alternative, `nodes/proxy`,
 * is never requested because it also allows running commands in any container.
 */
export const kubeletStatsPermission: RbacRule = {
  group: '',
  resource: 'nodes/stats',
  verbs: ['get'],
  why: 'volume usage; CPU and memory usage where there is no metrics API',
  ofCluster: true,
};

/**
 * Permissions on the custom resources of known Kubernetes operators. Each is needed only if that operator is installed.
 */
export const kubeOperatorPermissions: readonly RbacRule[] = knownKubeOperators.map(
  ({ group, plural: resource, kind }) => ({
    group,
    resource,
    verbs: ['get', 'patch'],
    why: `change replicas and limits in the ${kind}, not in the workloads that it manages`,
  }),
);

const evict: RbacRule = {
  group: '',
  resource: 'pods/eviction',
  verbs: ['create'],
  why: 'evict a pod, within its PodDisruptionBudget',
};
const patch = (group: string, resource: string, why: string): RbacRule => ({ group, resource, verbs: ['patch'], why });
const patchWorkloads = (why: string): RbacRule[] =>
  ['deployments', 'statefulsets'].map((name) => patch('apps', name, why));
const cordon: RbacRule = { ...patch('', 'nodes', 'cordon or uncordon a node'), ofCluster: true };
const pause = patch('apps', 'deployments', 'pause or resume a rollout');

/** Needed by `instance.restart` and `node.drain`, only if Strimzi is installed. */
export const strimziPermissions: readonly RbacRule[] = [
  patch('', 'pods', 'ask Strimzi to roll a pod, by an annotation'),
  ...['kafkas', 'kafkaconnects', 'kafkamirrormaker2s'].map((resource) => ({
    group: 'kafka.strimzi.io',
    resource,
    verbs: ['get'],
    why: 'whether its reconciliation is paused',
  })),
];

/** Connectors and users are left to the chart's `statusGroups`: a connector's settings often hold a password. */
export const strimziReadPermissions: readonly RbacRule[] = [
  'kafkas',
  'kafkanodepools',
  'kafkatopics',
  'kafkarebalances',
  'kafkaconnects',
  'kafkamirrormaker2s',
  'kafkabridges',
].map((resource) => ({ group: 'kafka.strimzi.io', resource, verbs: ['list'], why: 'whether it fails or has stalled' }));

/** Needed by every action, to record on the object who changed it and why. */
export const createEventPermission: RbacRule = {
  group: '',
  resource: 'events',
  verbs: ['create'],
  why: 'record each action as an Event on its object',
};

const toIsolate: readonly RbacRule[] = [
  patch('', 'pods', 'label the pod that is isolated'),
  {
    group: 'networking.k8s.io',
    resource: 'networkpolicies',
    verbs: ['create', 'delete'],
    why: 'deny all traffic of that pod, and allow it again',
  },
];

/** A WebSocket is opened with GET, and newer servers also ask for `create`. */
export const execPermission: RbacRule = {
  group: '',
  resource: 'pods/exec',
  verbs: ['get', 'create'],
  why: 'run a command in a container',
};

/** The permissions that each action needs, in addition to read access. */
export const kubePermissionsByAction = {
  'instance.restart': [evict],
  'workload.scale': [
    ...['deployments/scale', 'statefulsets/scale'].map((name) => patch('apps', name, 'change the replica count')),
    patch(
      'autoscaling',
      'horizontalpodautoscalers',
      'change minReplicas where an autoscaler controls the replica count',
    ),
  ],
  'workload.set-resources': patchWorkloads('change CPU and memory limits'),
  'workload.rollback': [patch('apps', 'deployments', 'roll back to an earlier revision')],
  'workload.restart': patchWorkloads('rolling restart'),
  'workload.pause-rollout': [pause],
  'workload.resume-rollout': [pause],
  'workload.set-autoscaler': [patch('autoscaling', 'horizontalpodautoscalers', 'change minReplicas and maxReplicas')],
  'workload.keep-warm': [
    patch('serving.knative.dev', 'revisions', 'raise min-scale before forecast traffic, and restore it'),
    patch('keda.sh', 'scaledobjects', 'raise minReplicaCount before forecast traffic, and restore it'),
  ],
  'storage.enlarge': [patch('', 'persistentvolumeclaims', 'expand a PVC')],
  'node.cordon': [cordon],
  'node.uncordon': [cordon],
  'node.drain': [cordon, evict],
  'job.restart': [
    {
      group: 'batch',
      resource: 'jobs',
      verbs: ['create', 'delete', 'patch'],
      why: 'recreate a failed Job, or resume a suspended one',
    },
  ],
  'change.revert': [...revertibleKinds.values()].map(({ apiVersion, plural }) =>
    patch(apiGroupOfVersion(apiVersion), plural, 'restore the fields that one recorded change altered'),
  ),
  'resource.patch': [...revertibleKinds.values()]
    .filter(({ plural }) => plural !== 'networkpolicies')
    .map(({ apiVersion, plural }) => patch(apiGroupOfVersion(apiVersion), plural, 'set the fields of an approved diff'))
    .concat(evict),
  'command.run': [
    execPermission,
    {
      group: '',
      resource: 'pods',
      verbs: ['create', 'delete', 'patch'],
      why: 'run it in a temporary copy of a container that cannot start, and hold the original down meanwhile',
    },
  ],
  'setting.change': [
    ...['deployments', 'statefulsets', 'daemonsets'].map((name) => patch('apps', name, 'set a variable, or restart')),
    patch('', 'configmaps', 'edit a mounted file or a variable'),
    patch('', 'pods', 'have the kubelet update a mounted file at once'),
    evict,
  ],
  'evidence.save-pod': [],
  'instance.isolate': toIsolate,
  'instance.unisolate': toIsolate,
} as const satisfies Readonly<Partial<Record<ActionName, readonly RbacRule[]>>>;

export type KubernetesAction = keyof typeof kubePermissionsByAction;
export const kubernetesActions = Object.keys(kubePermissionsByAction) as readonly KubernetesAction[];
