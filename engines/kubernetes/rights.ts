import type { ActionName } from '../../model/actions.ts';
import { collections, groupOf } from './collections.ts';
import { revertibleKinds } from './history/revertible.ts';
import { operators } from './owners.ts';

/** One thing that the API server may be asked to do, as roles name it. */
export interface Right {
  readonly group: string;
  /** With its subresource: `pods/eviction`. */
  readonly resource: string;
  readonly verbs: readonly string[];
  /** What it is for, in words for the person who grants it. */
  readonly why: string;
  /** No role within a namespace can give it. */
  readonly ofCluster?: true;
}

export const rightsToSee: readonly Right[] = [
  ...Object.entries(collections).map(([resource, { apiVersion, why, ofCluster }]) => ({
    group: groupOf(apiVersion),
    resource,
    verbs: ['get', 'list', 'watch'],
    why,
    ...(ofCluster && resource !== 'namespaces' && { ofCluster }),
  })),
  { group: '', resource: 'pods/log', verbs: ['get'], why: 'why a container fails, and which errors a ready one logs' },
  { group: 'metrics.k8s.io', resource: 'pods', verbs: ['list'], why: 'CPU and memory usage' },
  { group: 'metrics.k8s.io', resource: 'nodes', verbs: ['list'], why: 'CPU and memory usage', ofCluster: true },
];

/** `nodes/proxy` lets its holder run commands in any container, so it is never asked for: the chart has kubelets asked directly. */
export const rightToMeasure: Right = {
  group: '',
  resource: 'nodes/stats',
  verbs: ['get'],
  why: 'volume usage; CPU and memory usage where there is no metrics API',
  ofCluster: true,
};

/** Of use only where that operator runs. */
export const rightsOverOperators: readonly Right[] = operators.map(({ group, plural: resource, kind }) => ({
  group,
  resource,
  verbs: ['get', 'patch'],
  why: `change replicas and limits in the ${kind}, not in the workloads that it manages`,
}));

const evict: Right = {
  group: '',
  resource: 'pods/eviction',
  verbs: ['create'],
  why: 'evict a pod, within its PodDisruptionBudget',
};
const patch = (group: string, resource: string, why: string): Right => ({ group, resource, verbs: ['patch'], why });
const keepers = (why: string): Right[] => ['deployments', 'statefulsets'].map((name) => patch('apps', name, why));
const cordon: Right = { ...patch('', 'nodes', 'cordon or uncordon a node'), ofCluster: true };
const pause = patch('apps', 'deployments', 'pause or resume a rollout');

/** Needed by `instance.restart` and `node.drain`, and only where Strimzi is installed. */
export const rightsOverStrimzi: readonly Right[] = [
  patch('', 'pods', 'ask Strimzi to roll a pod, by an annotation'),
  ...['kafkas', 'kafkaconnects', 'kafkamirrormaker2s'].map((resource) => ({
    group: 'kafka.strimzi.io',
    resource,
    verbs: ['get'],
    why: 'whether its reconciliation is paused',
  })),
];

/** What every action asks beside its own rights: whoever looks at the object finds who changed it, and why. */
export const rightToTell: Right = {
  group: '',
  resource: 'events',
  verbs: ['create'],
  why: 'record each action as an Event on its object',
};

const toIsolate: readonly Right[] = [
  patch('', 'pods', 'label the pod that is isolated'),
  {
    group: 'networking.k8s.io',
    resource: 'networkpolicies',
    verbs: ['create', 'delete'],
    why: 'deny all traffic of that pod, and allow it again',
  },
];

/** What each action asks of the API server, beside seeing. */
export const rightsToAct = {
  'instance.restart': [evict],
  'workload.scale': [
    ...['deployments/scale', 'statefulsets/scale'].map((name) => patch('apps', name, 'change the replica count')),
    patch(
      'autoscaling',
      'horizontalpodautoscalers',
      'change minReplicas where an autoscaler controls the replica count',
    ),
  ],
  'workload.set-resources': keepers('change CPU and memory limits'),
  'workload.rollback': [patch('apps', 'deployments', 'roll back to an earlier revision')],
  'workload.restart': keepers('rolling restart'),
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
    patch(groupOf(apiVersion), plural, 'restore the fields that one recorded change altered'),
  ),
  'evidence.save-pod': [],
  'instance.isolate': toIsolate,
  'instance.unisolate': toIsolate,
} as const satisfies Readonly<Partial<Record<ActionName, readonly Right[]>>>;

export type KubernetesAction = keyof typeof rightsToAct;
export const kubernetesActions = Object.keys(rightsToAct) as readonly KubernetesAction[];
