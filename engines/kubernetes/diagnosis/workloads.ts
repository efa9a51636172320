import type { ObjectRef } from '../../../model/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Objects } from '../cluster.ts';
import { collections } from '../collections.ts';
import { controllerOf, idOf, isTrue, type KubernetesObject, markOf, type Pod } from '../objects.ts';
import { type Located, locate, valueAt } from './paths.ts';
import type { AnyObject, Declared, Labels } from './shapes.ts';

/** The topmost owner of some pods: a Deployment, a CronJob, an operator's object, or a bare pod itself. */
export interface Workload {
  /** `Kind/namespace/name`. */
  readonly id: string;
  readonly ref: ObjectRef & { readonly namespace: string };
  /** Null for an owner that is not watched. */
  readonly object: AnyObject | null;
  /** Its ReplicaSets or Jobs, the newest first. */
  readonly children: AnyObject[];
  readonly pods: Pod[];
}

export const idOfRef = ({ kind, namespace, name }: ObjectRef): string =>
  namespace === null ? `${kind}/${name}` : `${kind}/${namespace}/${name}`;

export const createdAtMs = ({ metadata }: KubernetesObject): number => Date.parse(metadata.creationTimestamp);

export function workloadsOf(objects: Objects): Map<string, Workload> {
  const all = new Map<string, Workload>();
  const place = (kind: string, namespace: string, name: string, object: KubernetesObject | null) => {
    const id = `${kind}/${namespace}/${name}`;
    if (!all.has(id)) all.set(id, { id, ref: { kind, namespace, name }, object, children: [], pods: [] });
    return all.get(id)!;
  };
  for (const name of ['deployments', 'statefulsets', 'daemonsets', 'cronjobs', 'strimzipodsets'] as const)
    for (const one of objects.all(name)) place(collections[name].kind, one.metadata.namespace!, one.metadata.name, one);
  const above = new Map<string, Workload>();
  for (const name of ['replicasets', 'jobs'] as const)
    for (const one of objects.all(name).sort(newestFirst)) {
      const { namespace = '', uid } = one.metadata;
      const owner = controllerOf(one);
      const isChild = owner !== undefined && (name === 'replicasets' || owner.kind === 'CronJob');
      const workload = isChild
        ? place(owner.kind, namespace, owner.name, null)
        : place(collections[name].kind, namespace, one.metadata.name, one);
      workload.children.push(one);
      above.set(uid, workload);
    }
  for (const pod of objects.all('pods')) {
    const { namespace = '', name } = pod.metadata;
    const owner = controllerOf(pod);
    const isBare = owner === undefined || owner.kind === 'Node';
    const workload = isBare
      ? place('Pod', namespace, name, pod)
      : (above.get(owner.uid) ?? place(owner.kind, namespace, owner.name, null));
    workload.pods.push(pod);
  }
  return all;
}

const revisionOf = ({ metadata }: KubernetesObject) =>
  Number(metadata.annotations?.['deployment.kubernetes.io/revision'] ?? 0);

export const newestFirst = (a: KubernetesObject, b: KubernetesObject): number =>
  revisionOf(b) - revisionOf(a) || createdAtMs(b) - createdAtMs(a) || (a.metadata.name < b.metadata.name ? -1 : 1);

export const isBatch = ({ ref }: Workload): boolean => ref.kind === 'Job' || ref.kind === 'CronJob';

export const isLive = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp === undefined && status.phase !== 'Succeeded' && status.phase !== 'Failed';

export const isReady = (pod: Pod): boolean => isLive(pod) && isTrue(pod.status.conditions, 'Ready');

export function wantedOf({ ref, object, children, pods }: Workload): number {
  if (ref.kind === 'DaemonSet') return valueAt<number>(object, 'status.desiredNumberScheduled') ?? 0;
  const counted = object === null ? children : [object];
  const replicas = counted.flatMap((one) => valueAt<number>(one, 'spec.replicas') ?? []);
  return replicas.length > 0 ? replicas.reduce((sum, one) => sum + one) : pods.filter(isLive).length;
}

const nothingDeclared: Declared = { spec: { containers: [] }, addresses: [] };

/** The spec of one of its pods, or else its template. */
export function declaredOf({ object, children, pods }: Workload, pod: Pod | null = null): Declared {
  const sources = [pod, object, children[0], pods[0]] as (AnyObject | null | undefined)[];
  return sources.find((one) => one?.declared)?.declared ?? nothingDeclared;
}

export const labelsOf = (workload: Workload): Labels =>
  workload.pods.find(isLive)?.metadata.labels ?? declaredOf(workload).metadata?.labels ?? {};

/** Where the pod spec is within the object. */
export function specPathOf({ ref, object }: Workload): string {
  if (ref.kind === 'CronJob') return 'spec.jobTemplate.spec.template.spec';
  return ref.kind === 'Pod' || ref.kind === 'StrimziPodSet' || object === null ? 'spec' : 'spec.template.spec';
}

/** The fields by which its owner holds back a rollout, so that a corrected template does not reach its pods. */
export function rolloutHolds(object: unknown): Located[] {
  const paths = ['spec.paused', 'spec.updateStrategy.type', 'spec.updateStrategy.rollingUpdate.partition'];
  return paths.flatMap((path) => locate(object, path)).filter(({ value }) => value && value !== 'RollingUpdate');
}

export const resourceOf = (object: ObjectRef): EntityRef => ({ kind: 'resource', id: idOfRef(object) });

/** What the inventory calls it and its runs. The first is what an incident is about. */
export function entitiesOf(workload: Workload): EntityRef[] {
  const { ref, children, pods } = workload;
  const id = `${ref.namespace}/${ref.name}`;
  if (!isBatch(workload)) {
    const isListed = /^(Deployment|StatefulSet|DaemonSet|StrimziPodSet)$/.test(ref.kind) || pods.some(isLive);
    return [isListed ? { kind: 'workload', id } : resourceOf(ref)];
  }
  // What explains a run also stops its playbook, so a run that may be repeated stays on its own.
  const isRepeatable = (job: AnyObject) => markOf(job, 'idempotent') === 'true' && !markOf(job, 'repeated-by');
  const runs = children
    .filter((job) => ref.kind === 'Job' || !isRepeatable(job))
    .flatMap((job) => (['job', 'workload'] as const).map((kind) => ({ kind, id: idOf(job) })));
  return ref.kind === 'CronJob' ? [resourceOf(ref), ...runs] : runs;
}
