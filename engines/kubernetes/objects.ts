import type { ObjectRef } from '../../model/condition.ts';
import type { InstanceProfile } from '../../model/membership.ts';

/*
 * Objects of the Kubernetes API, as far as they are used (https://kubernetes.io/docs/reference/kubernetes-api/). Fields that
 * may be absent there are optional here: a cluster may be older, or hide them.
 */

export interface ObjectMeta {
  readonly name: string;
  readonly namespace?: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly generation?: number;
  readonly creationTimestamp: string;
  readonly deletionTimestamp?: string;
  readonly finalizers?: readonly string[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly OwnerReference[];
  /** Who set which fields, and when: https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management */
  readonly managedFields?: readonly ManagedFields[];
}

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
}

export interface ManagedFields {
  readonly manager?: string;
  readonly operation?: string;
  readonly time?: string;
  readonly subresource?: string;
  readonly fieldsV1?: Readonly<Record<string, unknown>>;
}

export interface KubernetesObject {
  readonly metadata: ObjectMeta;
}

export interface Condition {
  readonly type: string;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

export type Quantities = Readonly<Record<string, string | number>>;

export interface Container {
  readonly name: string;
  readonly image?: string;
  readonly resources?: { readonly limits?: Quantities; readonly requests?: Quantities };
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly { readonly value?: string }[];
  readonly startupProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly livenessProbe?: Probe;
}

export interface Probe {
  readonly initialDelaySeconds?: number;
  readonly periodSeconds?: number;
  readonly failureThreshold?: number;
  readonly exec?: { readonly command?: readonly string[] };
  readonly httpGet?: { readonly host?: string };
  readonly tcpSocket?: { readonly host?: string };
}

export interface Template {
  readonly metadata?: Pick<ObjectMeta, 'labels' | 'annotations'>;
  readonly spec: {
    readonly containers: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly serviceAccountName?: string;
  };
}

/** Ours, for comparing two revisions. */
export interface TemplateFacts {
  /** Digest of all but what only forces a rollout. */
  readonly content: string;
  /** What its pods cannot start without: `Secret/bank-link`, `ConfigMap/settings/KEY`, `image/shop:2`. */
  readonly references: readonly string[];
}

export interface ContainerState {
  readonly running?: { readonly startedAt: string };
  readonly waiting?: { readonly reason?: string; readonly message?: string };
  readonly terminated?: {
    readonly exitCode: number;
    readonly reason?: string;
    readonly message?: string;
    readonly startedAt?: string;
    readonly finishedAt?: string;
  };
}

export interface ContainerStatus {
  readonly name: string;
  readonly ready: boolean;
  readonly restartCount: number;
  readonly containerID?: string;
  readonly state?: ContainerState;
  readonly lastState?: ContainerState;
}

export interface Pod extends KubernetesObject {
  /** Ours, of the whole pod. */
  readonly profile?: Omit<InstanceProfile, 'machine'>;
  readonly spec: {
    readonly nodeName?: string;
    readonly containers: readonly Container[];
    readonly restartPolicy?: string;
    readonly priority?: number;
    /** Ours: how long its probes allow it to take until it is ready. */
    readonly probesAllowMs?: number;
    readonly terminationGracePeriodSeconds?: number;
    readonly volumes?: readonly { readonly persistentVolumeClaim?: { readonly claimName: string } }[];
  };
  readonly status: {
    readonly phase?: string;
    readonly reason?: string;
    readonly message?: string;
    readonly podIP?: string;
    readonly hostIP?: string;
    readonly startTime?: string;
    readonly conditions?: readonly Condition[];
    readonly containerStatuses?: readonly ContainerStatus[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
  };
}

/** Annotations that protect a pod, each with the one value that does not: a value that is not understood protects. */
export const podMarks = {
  'karpenter.sh/do-not-disrupt': 'false',
  'karpenter.sh/do-not-evict': 'false',
  'cluster-autoscaler.kubernetes.io/safe-to-evict': 'true',
};

export interface Node extends KubernetesObject {
  readonly spec: {
    readonly unschedulable?: boolean;
    readonly providerID?: string;
    readonly taints?: readonly { readonly key: string; readonly value?: string; readonly effect: string }[];
  };
  readonly status: {
    readonly capacity?: Quantities;
    readonly allocatable?: Quantities;
    readonly conditions?: readonly Condition[];
    readonly addresses?: readonly { readonly type: string; readonly address: string }[];
    readonly daemonEndpoints?: { readonly kubeletEndpoint?: { readonly Port: number } };
  };
}

/** A Deployment, StatefulSet or DaemonSet. */
export interface Keeper extends KubernetesObject {
  readonly spec: {
    readonly replicas?: number;
    readonly paused?: boolean;
    readonly strategy?: { readonly type?: string; readonly rollingUpdate?: { readonly maxSurge?: number | string } };
    readonly template: Template & {
      /** Ours, of the whole template: variables, and the checksums of configuration and secrets that charts put there, count too. */
      readonly digest?: string;
      /** Ours: digests of the hosts that it names. */
      readonly hosts?: readonly string[];
    };
  };
  readonly status: {
    readonly observedGeneration?: number;
    readonly replicas?: number;
    readonly readyReplicas?: number;
    readonly updatedReplicas?: number;
    readonly updatedNumberScheduled?: number;
    readonly desiredNumberScheduled?: number;
    readonly numberReady?: number;
    readonly currentRevision?: string;
    readonly updateRevision?: string;
    readonly conditions?: readonly Condition[];
  };
}

/** `replicas` is ours: how many pods it defines. */
export interface PodSet extends KubernetesObject {
  readonly spec: { readonly replicas: number };
}

export interface ReplicaSet extends KubernetesObject {
  readonly spec: {
    readonly replicas?: number;
    readonly template: Template & { readonly facts?: TemplateFacts };
  };
}

export interface Service extends KubernetesObject {
  readonly spec: { readonly selector?: Readonly<Record<string, string>>; readonly clusterIP?: string };
}

export interface Job extends KubernetesObject {
  readonly spec: {
    readonly activeDeadlineSeconds?: number;
    readonly completions?: number;
    readonly suspend?: boolean;
    readonly backoffLimit?: number;
    readonly backoffLimitPerIndex?: number;
    readonly podFailurePolicy?: object;
  };
  readonly status: {
    readonly active?: number;
    readonly failed?: number;
    readonly succeeded?: number;
    readonly startTime?: string;
    readonly conditions?: readonly Condition[];
  };
}

/** It was handed in suspended, for somebody to say when it runs. */
export const awaitsStart = ({ spec, status }: Job): boolean =>
  spec.suspend === true && status.startTime === undefined && !status.succeeded && !status.failed;

export interface Autoscaler extends KubernetesObject {
  readonly spec: {
    readonly minReplicas?: number;
    readonly maxReplicas: number;
    readonly scaleTargetRef: { readonly kind: string; readonly name: string };
  };
  readonly status?: {
    readonly currentReplicas?: number;
    readonly desiredReplicas?: number;
    readonly conditions?: readonly Condition[];
  };
}

export interface DisruptionBudget extends KubernetesObject {
  readonly spec: {
    readonly selector?: Selector;
    readonly minAvailable?: number | string;
    readonly maxUnavailable?: number | string;
    readonly unhealthyPodEvictionPolicy?: string;
  };
  readonly status?: {
    readonly disruptionsAllowed?: number;
    readonly currentHealthy?: number;
    readonly desiredHealthy?: number;
    readonly expectedPods?: number;
  };
}

export interface Selector {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
    readonly values?: readonly string[];
  }[];
}

export interface CronJob extends KubernetesObject {
  readonly spec: { readonly schedule: string; readonly timeZone?: string; readonly suspend?: boolean };
  readonly status: { readonly lastScheduleTime?: string };
}

export interface Claim extends KubernetesObject {
  readonly spec: { readonly storageClassName?: string; readonly resources: { readonly requests?: Quantities } };
  readonly status: { readonly phase?: string };
}

export interface PersistentVolume extends KubernetesObject {
  readonly status: { readonly phase?: string; readonly message?: string };
}

export interface StorageClass extends KubernetesObject {
  readonly allowVolumeExpansion?: boolean;
}

export interface Quota extends KubernetesObject {
  readonly status: { readonly hard?: Quantities; readonly used?: Quantities };
}

export interface Lease extends KubernetesObject {
  readonly spec: {
    readonly holderIdentity?: string;
    readonly renewTime?: string;
    readonly leaseDurationSeconds?: number;
  };
}

/** Of cert-manager, which tells when one ends without its secret being read. */
export interface Certificate extends KubernetesObject {
  readonly status?: { readonly notAfter?: string; readonly renewalTime?: string };
}

/** Events of the core group: what the engine's own parts have noticed. */
export interface EngineEvent extends KubernetesObject {
  readonly involvedObject: {
    readonly kind: string;
    readonly namespace?: string;
    readonly name: string;
    readonly uid?: string;
    readonly fieldPath?: string;
  };
  readonly reason?: string;
  readonly message?: string;
  readonly type?: string;
  readonly count?: number;
  readonly series?: { readonly count?: number; readonly lastObservedTime?: string };
  readonly firstTimestamp?: string | null;
  readonly lastTimestamp?: string | null;
  readonly eventTime?: string | null;
}

/** Ids of things that live in a namespace begin with it. */
export const idOf = ({ metadata: { name, namespace } }: KubernetesObject): string =>
  namespace === undefined ? name : `${namespace}/${name}`;

export const isTrue = (conditions: readonly Condition[] | undefined, type: string): boolean =>
  conditions?.some((one) => one.type === type && one.status === 'True') ?? false;

/** Early StrimziPodSets do not mark themselves as the controller of their pods. */
export const controllerOf = ({ metadata }: KubernetesObject): OwnerReference | undefined =>
  metadata.ownerReferences?.find(({ controller, kind }) => controller || kind === 'StrimziPodSet');

export const conditionOf = (conditions: readonly Condition[] | undefined, type: string): Condition | undefined =>
  conditions?.find((one) => one.type === type);

/** A scheduling gate holds it back on purpose, as a batch queue does. */
export const isGated = ({ status }: Pod): boolean =>
  conditionOf(status.conditions, 'PodScheduled')?.reason === 'SchedulingGated';

/** It waits for a node as its owner means it to: behind a gate, or as a placeholder with a negative priority. */
export const isQueued = (pod: Pod): boolean =>
  pod.spec.nodeName === undefined && (isGated(pod) || (pod.spec.priority ?? 0) < 0);

/** What people tell the agent on an object, as a label or an annotation: `role` is `homeostat.dev/role`. */
export const markOf = ({ metadata }: KubernetesObject, name: string): string | undefined =>
  metadata.annotations?.[`homeostat.dev/${name}`] ?? metadata.labels?.[`homeostat.dev/${name}`];

/** The same where it is a list with commas. */
export const marksOf = (object: KubernetesObject, name: string): string[] =>
  markOf(object, name)?.match(/[^,\s]+/g) ?? [];

export const refOf = (kind: string, { metadata }: KubernetesObject): ObjectRef => ({
  kind,
  namespace: metadata.namespace ?? null,
  name: metadata.name,
});
