import { type Instance, type Workload, type WorkloadRole, workloadRoles } from '../../model/inventory.ts';
import type { KubeObjects, SyncedKubeObjects } from './cluster-cache.ts';
import { declaredContainersOf, podTemplateOf } from './containers.ts';
import {
  type HorizontalPodAutoscaler,
  homeostatAnnotationOf,
  kubeControllerRefOf,
  kubeIdOf,
  type ReplicaSet,
  statusConditionOf,
  type WorkloadController,
} from './objects.ts';
import { formatImages, type PodWithReplicaSlot, replicaSetVersionOf } from './pod-members.ts';
import { isFloorRaised } from './raised-floor.ts';
import { chooseRollbackReplicaSet, whyReplicaSetRollbackCannotHelp } from './rollback.ts';
import { desiredPodsOf } from './rollout/strategy.ts';
import { workloadPaceOf } from './rollout/workload-pace.ts';
import { serverlessLookup } from './serverless/serverless.ts';
import { workloadSourcesOf } from './sources/cached-sources.ts';
import { strimziPodSetWorkloads } from './strimzi/pod-sets.ts';
import { isStandalonePodWithoutTraffic } from './unserved.ts';
import type { ClusterMeasurements } from './warnings.ts';

const controllerKinds = { deployments: 'Deployment', statefulsets: 'StatefulSet', daemonsets: 'DaemonSet' } as const;
type ControllerCollection = keyof typeof controllerKinds;
export const workloadControllerResources = Object.keys(controllerKinds) as ControllerCollection[];

export function kubeWorkloadsOf(
  cluster: SyncedKubeObjects,
  members: readonly PodWithReplicaSlot[],
  instances: readonly Instance[],
  isPatchDenied?: ClusterMeasurements['isPatchDenied'],
): Workload[] {
  const sets = replicaSetsByDeployment(cluster);
  const pods = Map.groupBy(instances, ({ workloadId }) => workloadId);
  const autoscalers = new Map(
    cluster.all('horizontalpodautoscalers').map((one) => {
      const { kind, name } = one.spec.scaleTargetRef;
      return [`${kind} ${one.metadata.namespace}/${name}`, one];
    }),
  );
  const ending = new Set(
    cluster.all('namespaces').flatMap(({ metadata }) => (metadata.deletionTimestamp ? metadata.name : [])),
  );
  const quotas = Map.groupBy(cluster.all('resourcequotas'), ({ metadata }) => metadata.namespace);
  const budgets = Map.groupBy(cluster.all('poddisruptionbudgets'), ({ metadata }) => metadata.namespace);
  const serverlessOf = serverlessLookup(cluster);
  const controlled = workloadControllerResources.flatMap((name) =>
    cluster.all(name).map((controller) => {
      const autoscaler = autoscalers.get(`${controllerKinds[name]} ${kubeIdOf(controller)}`);
      const isScaleOnly = isPatchDenied?.(name, controller.metadata.namespace) ?? false;
      const own = pods.get(kubeIdOf(controller)) ?? [];
      const workload: Workload = {
        ...toWorkload(name, controller, sets.get(controller.metadata.uid) ?? [], own, { autoscaler, isScaleOnly }),
        ...(autoscaler && {
          autoscaler: { ...boundsOf(autoscaler), ...(isFloorRaised(cluster, autoscaler) && { isRaised: true }) },
        }),
        pace: workloadPaceOf(
          controllerKinds[name],
          controller,
          own,
          budgets.get(controller.metadata.namespace),
          quotas.get(controller.metadata.namespace),
        ),
      };
      // If the namespace is being deleted, report zero desired replicas, so that the disappearing pods do not count as
      // a fault.
      const { pending: _, rollout: _rollout, ...unwanted } = { ...workload, desired: 0 };
      if (ending.has(controller.metadata.namespace!)) return unwanted;
      const serverless = serverlessOf(controllerKinds[name], controller);
      return serverless === undefined ? workload : { ...workload, serverless };
    }),
  );
  const podSets = strimziPodSetWorkloads(cluster).filter(({ id }) => !controlled.some((one) => one.id === id));
  const known = new Set([...controlled, ...podSets].map(({ id }) => id));
  const others = Map.groupBy(
    members.filter(({ workloadId }) => !known.has(workloadId)),
    ({ workloadId }) => workloadId,
  );
  return [...controlled, ...podSets, ...[...others].map(([id, own]) => inferredWorkload(cluster, id, own))];
}

/**
 * Builds a workload for pods whose controller is not watched. The desired count is the number of pods that are not
 * terminating. Pods of a Kubernetes operator get the role `storage` by default, because they may hold data.
 */
function inferredWorkload(cluster: SyncedKubeObjects, id: string, own: readonly PodWithReplicaSlot[]): Workload {
  const member = own[0]!;
  const { pod } = member;
  const template = podTemplateOf(cluster, member);
  const isReplaceable = ['Job', 'ReplicaSet', undefined].includes(kubeControllerRefOf(pod)?.kind);
  return {
    id,
    role:
      workloadRoles.find((role) => role === homeostatAnnotationOf(pod, 'role')) ??
      (isReplaceable ? 'worker' : 'storage'),
    ...(own.every((one) => isStandalonePodWithoutTraffic(cluster, one.pod)) && { carriesNoService: true }),
    desired: own.filter((one) => one.pod.metadata.deletionTimestamp === undefined).length,
    version: null,
    previousVersion: null,
    ...(template && { containers: declaredContainersOf(template) }),
    domainId: pod.metadata.namespace ?? '',
    labels: {},
  };
}

/** Each Deployment's ReplicaSets, by its UID, newest first. */
export function replicaSetsByDeployment(cluster: KubeObjects): ReadonlyMap<string, readonly ReplicaSet[]> {
  const numberOf = ({ metadata }: ReplicaSet) =>
    Number(metadata.annotations?.['deployment.kubernetes.io/revision'] ?? 0);
  const sorted = cluster.all('replicasets').sort((a, b) => numberOf(b) - numberOf(a));
  return Map.groupBy(sorted, (set) => kubeControllerRefOf(set)?.uid ?? '');
}

/**
 * A version string that lets an action detect that the workload changed after planning. It changes with the `spec` and
 * with the autoscaler's bounds.
 */
export function workloadGenerationOf(
  { metadata }: WorkloadController,
  autoscaler: HorizontalPodAutoscaler | undefined,
): string {
  const bounds = autoscaler === undefined ? '' : ` ${autoscaler.spec.minReplicas}..${autoscaler.spec.maxReplicas}`;
  return `${metadata.uid.slice(0, 8)}#${metadata.generation}${bounds}`;
}

function toWorkload(
  name: ControllerCollection,
  controller: WorkloadController,
  [newest, ...older]: readonly ReplicaSet[],
  pods: readonly Instance[],
  { autoscaler, isScaleOnly }: { autoscaler: HorizontalPodAutoscaler | undefined; isScaleOnly: boolean },
): Workload {
  const { metadata, spec, status } = controller;
  const previous = chooseRollbackReplicaSet(older, pods);
  const rollout = rolloutStateOf(controller, previous !== undefined);
  const failure = statusConditionOf(status.conditions, 'ReplicaFailure')?.message;
  const pending = failure
    ? ({ reason: /quota/.test(failure) ? 'quota' : 'other', detail: failure } as const)
    : undefined;
  const awaitsReadiness = spec.podManagementPolicy === 'OrderedReady' && (status.availableReplicas ?? 0) < pods.length;
  const sources = workloadSourcesOf({ controller, autoscaler, previous, isScaleOnly });
  const surge = homeostatAnnotationOf(controller, 'surge');
  const sameDefect = newest && previous && whyReplicaSetRollbackCannotHelp(newest, previous, pods, pending);
  return {
    id: kubeIdOf(controller),
    role: roleOf(name, controller),
    desired: desiredPodsOf(controllerKinds[name], controller),
    version:
      newest === undefined
        ? (status.updateRevision ?? formatImages(spec.template.spec.containers))
        : replicaSetVersionOf(newest),
    // `homeostat.dev/rollback: never` marks a release that cannot be undone, such as a database migration.
    previousVersion:
      previous === undefined || homeostatAnnotationOf(controller, 'rollback') === 'never'
        ? null
        : replicaSetVersionOf(previous),
    generation: workloadGenerationOf(controller, autoscaler),
    containers: declaredContainersOf(spec.template),
    ...(rollout && { rollout }),
    ...(pending && { pending }),
    ...(awaitsReadiness && { awaitsReadiness }),
    // Its owner accepts downtime at each rollout, so that two pods never run together.
    ...(spec.strategy?.type === 'Recreate' && spec.replicas === 1 && { isSingleton: true }),
    ...(sources.length > 0 && { sources }),
    ...(sameDefect && { sameDefect }),
    domainId: metadata.namespace ?? '',
    ...releaseOf(metadata),
    // The guard reads this mark from the labels; like the others, it may be written as an annotation.
    labels: surge === undefined ? (metadata.labels ?? {}) : { ...metadata.labels, 'homeostat.dev/surge': surge },
  };
}

/**
 * The rollout state, as in `kubectl rollout status`. A workload's very first rollout is never reported as `stuck`,
 * because there is no earlier version to return to.
 */
export function rolloutStateOf(
  { metadata, spec, status }: WorkloadController,
  hasPreviousRevision: boolean,
): Workload['rollout'] {
  const progress = statusConditionOf(status.conditions, 'Progressing');
  if (spec.paused) return 'paused';
  if ((status.observedGeneration ?? 0) < (metadata.generation ?? 0)) return 'rolling';
  if (progress?.status === 'False' && hasPreviousRevision) return 'stuck';
  const outdated =
    (status.replicas ?? status.desiredNumberScheduled ?? 0) -
    (status.updatedReplicas ?? status.updatedNumberScheduled ?? 0);
  return outdated > 0 || (progress !== undefined && progress.reason !== 'NewReplicaSetAvailable')
    ? 'rolling'
    : undefined;
}

function boundsOf({ spec, status }: HorizontalPodAutoscaler) {
  const { minReplicas: floor = 1, maxReplicas: ceiling, metrics = [] } = spec;
  const only = metrics.length === 1 ? metrics[0]?.resource : undefined;
  const percent = only?.name === 'cpu' ? only.target?.averageUtilization : undefined;
  const limited = statusConditionOf(status?.conditions, 'ScalingLimited');
  // The autoscaler does not count as capped if its minimum equals its maximum, because that count is fixed on purpose.
  const wantsMore = limited?.reason === 'TooManyReplicas' && status?.currentReplicas === ceiling && floor < ceiling;
  return {
    floor,
    ceiling,
    ...(percent && { cpuTarget: percent / 100 }),
    limitedSinceMs: wantsMore ? Date.parse(limited.lastTransitionTime ?? '') : null,
  };
}

function roleOf(name: ControllerCollection, controller: WorkloadController): WorkloadRole {
  const declaredRole =
    homeostatAnnotationOf(controller, 'role') ?? controller.metadata.labels?.['app.kubernetes.io/component'];
  return workloadRoles.find((role) => role === declaredRole) ?? (name === 'statefulsets' ? 'storage' : 'worker');
}

/** A namespace of its own holds one application, often as several releases. Unrelated ones share the default. */
function releaseOf({ namespace, labels = {} }: WorkloadController['metadata']): Pick<Workload, 'application'> {
  const application = labels['app.kubernetes.io/part-of'] ?? labels['app.kubernetes.io/instance'] ?? labels.release;
  return namespace === 'default' && application ? { application } : {};
}
