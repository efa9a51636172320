import type { ObjectRef } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { KubeObjects } from '../cluster-cache.ts';
import { kubeCollections } from '../collections.ts';
import {
  homeostatAnnotationOf,
  isConditionTrue,
  type KubernetesObject,
  kubeControllerRefOf,
  kubeIdOf,
  type Pod,
} from '../objects.ts';
import { firstValueAtFieldPath, type LocatedField, locateFields } from './field-paths.ts';
import type { CachedKubeObject, DeclaredPodSpec, KubeLabels } from './shapes.ts';

/** The topmost owner of some pods: a Deployment, a CronJob, a Kubernetes operator's resource, or a bare pod itself. */
export interface DiagnosedWorkload {
  /** `Kind/namespace/name`. */
  readonly id: string;
  readonly ref: ObjectRef & { readonly namespace: string };
  /** Null for an owner that is not watched. */
  readonly object: CachedKubeObject | null;
  /** The workload's ReplicaSets or Jobs, newest first. */
  readonly children: CachedKubeObject[];
  readonly pods: Pod[];
}

export const idOfObjectRef = ({ kind, namespace, name }: ObjectRef): string =>
  namespace === null ? `${kind}/${name}` : `${kind}/${namespace}/${name}`;

export const kubeObjectCreatedAtMs = ({ metadata }: KubernetesObject): number => Date.parse(metadata.creationTimestamp);

export function diagnosedWorkloadsOf(objects: KubeObjects): Map<string, DiagnosedWorkload> {
  const all = new Map<string, DiagnosedWorkload>();
  const ensureWorkload = (kind: string, namespace: string, name: string, object: KubernetesObject | null) => {
    const id = `${kind}/${namespace}/${name}`;
    if (!all.has(id)) all.set(id, { id, ref: { kind, namespace, name }, object, children: [], pods: [] });
    return all.get(id)!;
  };
  for (const name of ['deployments', 'statefulsets', 'daemonsets', 'cronjobs', 'strimzipodsets'] as const)
    for (const one of objects.all(name))
      ensureWorkload(kubeCollections[name].kind, one.metadata.namespace!, one.metadata.name, one);
  const above = new Map<string, DiagnosedWorkload>();
  for (const name of ['replicasets', 'jobs'] as const)
    for (const one of objects.all(name).sort(compareKubeObjectsNewestFirst)) {
      const { namespace = '', uid } = one.metadata;
      const owner = kubeControllerRefOf(one);
      const isChild = owner !== undefined && (name === 'replicasets' || owner.kind === 'CronJob');
      const workload = isChild
        ? ensureWorkload(owner.kind, namespace, owner.name, null)
        : ensureWorkload(kubeCollections[name].kind, namespace, one.metadata.name, one);
      workload.children.push(one);
      above.set(uid, workload);
    }
  for (const pod of objects.all('pods')) {
    const { namespace = '', name } = pod.metadata;
    const owner = kubeControllerRefOf(pod);
    const isBare = owner === undefined || owner.kind === 'Node';
    const workload = isBare
      ? ensureWorkload('Pod', namespace, name, pod)
      : (above.get(owner.uid) ?? ensureWorkload(owner.kind, namespace, owner.name, null));
    workload.pods.push(pod);
  }
  return all;
}

const revisionOf = ({ metadata }: KubernetesObject) =>
  Number(metadata.annotations?.['deployment.kubernetes.io/revision'] ?? 0);

export const compareKubeObjectsNewestFirst = (a: KubernetesObject, b: KubernetesObject): number =>
  revisionOf(b) - revisionOf(a) ||
  kubeObjectCreatedAtMs(b) - kubeObjectCreatedAtMs(a) ||
  (a.metadata.name < b.metadata.name ? -1 : 1);

export const isBatchWorkload = ({ ref }: DiagnosedWorkload): boolean => ref.kind === 'Job' || ref.kind === 'CronJob';

export const isPodLive = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp === undefined && status.phase !== 'Succeeded' && status.phase !== 'Failed';

export const isPodReady = (pod: Pod): boolean => isPodLive(pod) && isConditionTrue(pod.status.conditions, 'Ready');

export function desiredPodCountOf({ ref, object, children, pods }: DiagnosedWorkload): number {
  if (ref.kind === 'DaemonSet') return firstValueAtFieldPath<number>(object, 'status.desiredNumberScheduled') ?? 0;
  const counted = object === null ? children : [object];
  const replicas = counted.flatMap((one) => firstValueAtFieldPath<number>(one, 'spec.replicas') ?? []);
  return replicas.length > 0 ? replicas.reduce((sum, one) => sum + one) : pods.filter(isPodLive).length;
}

const nothingDeclared: DeclaredPodSpec = { spec: { containers: [] }, addresses: [] };

/** The given pod's spec, or else the workload's template. */
export function declaredPodSpecOf(
  { object, children, pods }: DiagnosedWorkload,
  pod: Pod | null = null,
): DeclaredPodSpec {
  const sources = [pod, object, children[0], pods[0]] as (CachedKubeObject | null | undefined)[];
  return sources.find((one) => one?.declared)?.declared ?? nothingDeclared;
}

export const podLabelsOf = (workload: DiagnosedWorkload): KubeLabels =>
  workload.pods.find(isPodLive)?.metadata.labels ?? declaredPodSpecOf(workload).metadata?.labels ?? {};

/** The path of the pod spec within the workload object. */
export function podSpecPathOf({ ref, object }: DiagnosedWorkload): string {
  if (ref.kind === 'CronJob') return 'spec.jobTemplate.spec.template.spec';
  return ref.kind === 'Pod' || ref.kind === 'StrimziPodSet' || object === null ? 'spec' : 'spec.template.spec';
}

/** Nests a patch of the pod spec so that it applies to the workload object. */
export const podSpecPatchOf = (workload: DiagnosedWorkload, patch: object): object =>
  podSpecPathOf(workload)
    .split('.')
    .reduceRight((inner, key) => ({ [key]: inner }), patch);

/** The spec fields that hold back a rollout, so that a corrected template does not reach the pods. */
export function rolloutBlockingFields(object: unknown): LocatedField[] {
  const paths = ['spec.paused', 'spec.updateStrategy.type', 'spec.updateStrategy.rollingUpdate.partition'];
  return paths.flatMap((path) => locateFields(object, path)).filter(({ value }) => value && value !== 'RollingUpdate');
}

export const resourceEntityOf = (object: ObjectRef): EntityRef => ({ kind: 'resource', id: idOfObjectRef(object) });

/** The inventory entities of a workload and its Jobs. Incidents are opened on the first entity. */
export function workloadEntitiesOf(workload: DiagnosedWorkload): EntityRef[] {
  const { ref, children, pods } = workload;
  const id = `${ref.namespace}/${ref.name}`;
  if (!isBatchWorkload(workload)) {
    const isListed = /^(Deployment|StatefulSet|DaemonSet|StrimziPodSet)$/.test(ref.kind) || pods.some(isPodLive);
    return [isListed ? { kind: 'workload', id } : resourceEntityOf(ref)];
  }
  // Omit a CronJob's Jobs that are safe to rerun. If they were listed, their failure would count as already explained,
  // and the playbook that reruns them would not start.
  const isRepeatable = (job: CachedKubeObject) =>
    homeostatAnnotationOf(job, 'idempotent') === 'true' && !homeostatAnnotationOf(job, 'repeated-by');
  const runs = children
    .filter((job) => ref.kind === 'Job' || !isRepeatable(job))
    .flatMap((job) => (['job', 'workload'] as const).map((kind) => ({ kind, id: kubeIdOf(job) })));
  return ref.kind === 'CronJob' ? [resourceEntityOf(ref), ...runs] : runs;
}
