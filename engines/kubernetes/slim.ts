import { hash } from 'node:crypto';
import type { CollectionName } from './collections.ts';
import { shared } from './interned.ts';
import type {
  Condition,
  Container,
  ContainerStatus,
  Keeper,
  KubernetesObject,
  ManagedFields,
  Node,
  Pod,
  Template,
} from './objects.ts';
import { podMarks } from './objects.ts';
import { podProfile } from './profile.ts';
import type { Route, ScaledObject } from './serverless/resources.ts';
import { probesAllowMs } from './startup.ts';
import { hostsIn, templateFacts } from './templates.ts';

const podAnnotations = [...Object.keys(podMarks), 'homeostat.dev/idempotent'];

/** An object with what somebody reads of it: a pod of 10 KB takes one. It has no variables of containers. */
export function slim(name: CollectionName, object: KubernetesObject): KubernetesObject {
  const { managedFields = [], annotations: all = {}, ...rest } = object.metadata;
  if (name === 'pods') {
    const { labels, ownerReferences } = rest;
    const metadata = {
      ...rest,
      ...(labels && { labels: shared(labels) }),
      ...(ownerReferences && { ownerReferences: shared(ownerReferences) }),
      annotations: shared(pick(all, ...podAnnotations)),
    };
    return { ...slimPod({ ...(object as Pod), metadata }), profile: podProfile(object as Pod) } as Pod;
  }
  const { 'kubectl.kubernetes.io/last-applied-configuration': _, ...annotations } = all;
  const metadata = { ...rest, annotations, managedFields: managers(managedFields) };
  if (name === 'events') return { ...object, metadata: rest };
  if (name === 'strimzipodsets') return slimPodSet({ ...object, metadata });
  if (name === 'scaledobjects' || name === 'revisions' || name === 'routes')
    return slimServerless({ ...object, metadata });
  if (name === 'nodes') return slimNode({ ...(object as Node), metadata });
  const { spec } = object as { readonly spec?: Partial<Keeper['spec']> };
  const template = spec?.template && slimTemplate(name, spec.template);
  return { ...object, metadata, ...(spec && { spec: { ...spec, template, jobTemplate: undefined } }) };
}

function slimTemplate(name: CollectionName, template: Template) {
  const kept = {
    digest: hash('sha256', JSON.stringify(template)).slice(0, 8),
    spec: { containers: slimContainers(template.spec.containers) },
  };
  if (name === 'jobs') return kept;
  if (name === 'replicasets') return { ...kept, facts: templateFacts(template) };
  return { ...kept, metadata: pick(template.metadata ?? {}, 'labels'), hosts: hostsIn(template) };
}

function pick<From extends object, Key extends keyof From>(from: From, ...keys: Key[]): Pick<From, Key> {
  const picked = {} as Pick<From, Key>;
  for (const key of keys) if (key in from) picked[key] = from[key];
  return picked;
}

const slimContainers = (containers: readonly Container[]): Container[] =>
  containers.map((one) => pick(one, 'name', 'image', 'resources'));

const slimConditions = (conditions: readonly Condition[]): Condition[] =>
  conditions.map((one) => pick(one, 'type', 'status', 'reason', 'message', 'lastTransitionTime'));

const slimStatuses = (statuses: readonly ContainerStatus[] = []): ContainerStatus[] =>
  statuses.map((one) => pick(one, 'name', 'ready', 'restartCount', 'containerID', 'state', 'lastState'));

function slimPod({ metadata, spec, status }: Pod): Pod {
  const isRead = ({ type, status: is }: Condition) => type === 'Ready' || (type === 'PodScheduled' && is !== 'True');
  return {
    metadata,
    spec: {
      ...pick(spec, 'nodeName', 'restartPolicy', 'priority'),
      probesAllowMs: probesAllowMs(spec.containers),
      containers: shared(slimContainers(spec.containers)),
      volumes: shared(spec.volumes?.filter((one) => one.persistentVolumeClaim !== undefined) ?? []),
    },
    status: {
      ...pick(status, 'phase', 'reason', 'message', 'podIP', 'hostIP'),
      conditions: slimConditions(status.conditions?.filter(isRead) ?? []),
      containerStatuses: slimStatuses(status.containerStatuses),
      initContainerStatuses: slimStatuses(status.initContainerStatuses),
    },
  };
}

/** A StrimziPodSet holds the whole definition of each pod, of which only their number is kept. */
function slimPodSet(object: KubernetesObject): KubernetesObject {
  const { spec } = object as { readonly spec?: { readonly pods?: readonly unknown[] } };
  return { ...object, spec: { replicas: spec?.pods?.length ?? 0 } } as KubernetesObject;
}

/** Triggers may hold credentials, and `lastActiveTime` changes with every poll. */
function slimServerless(object: KubernetesObject): KubernetesObject {
  const { metadata, spec = {}, status = {} } = object as Partial<ScaledObject & Route> & KubernetesObject;
  return {
    metadata,
    spec: pick(spec, 'scaleTargetRef', 'minReplicaCount', 'maxReplicaCount', 'idleReplicaCount', 'cooldownPeriod'),
    status: { ...pick(status, 'traffic'), conditions: slimConditions(status.conditions ?? []) },
  } as KubernetesObject;
}

function slimNode({ metadata, spec, status }: Node): Node {
  const conditions = slimConditions(status.conditions ?? []);
  return {
    metadata,
    spec,
    status: { ...pick(status, 'capacity', 'allocatable', 'addresses', 'daemonEndpoints'), conditions },
  };
}

/** Who has set which fields of the `spec`, without what lies below them. */
function managers(managed: readonly ManagedFields[]): ManagedFields[] {
  return managed.flatMap((one) => {
    const fields = Object.keys(one.fieldsV1?.['f:spec'] ?? {}).map((field) => [field, true]);
    return fields.length === 0 ? [] : { ...pick(one, 'manager', 'time'), fieldsV1: Object.fromEntries(fields) };
  });
}
