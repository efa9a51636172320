import { hash } from 'node:crypto';
import type { KubeCollectionName } from './collections.ts';
import { internByValue } from './interned.ts';
import type {
  ContainerStatus,
  KubeCondition,
  KubeContainer,
  KubeNode,
  KubernetesObject,
  ManagedFields,
  Pod,
  PodTemplate,
  WorkloadController,
} from './objects.ts';
import { podProtectionAnnotations } from './objects.ts';
import { basePodProfile } from './profile.ts';
import type { KnativeRoute, ScaledObject } from './serverless/resources.ts';
import { cachedDeployerOf } from './sources/cached-sources.ts';
import { probeStartupAllowanceMs } from './startup.ts';
import { summarizePodTemplate, templateConfigMaps, templateHostDigests } from './templates.ts';
import { holdAnnotation } from './written/pod-hold.ts';

const podAnnotations = [
  ...Object.keys(podProtectionAnnotations),
  'homeostat.dev/idempotent',
  'homeostat.dev/standby',
  'homeostat.dev/dismiss',
  holdAnnotation,
];

/**
 * Reduces an object to the fields that the agent reads: a 10 KB pod shrinks to about 1 KB. Container environment
 * variables are dropped.
 */
export function trimKubeObjectForCache(name: KubeCollectionName, object: KubernetesObject): KubernetesObject {
  const { managedFields = [], annotations: all = {}, ...rest } = object.metadata;
  if (name === 'pods') {
    const { labels, ownerReferences } = rest;
    const metadata = {
      ...rest,
      ...(labels && { labels: internByValue(labels) }),
      ...(ownerReferences && { ownerReferences: internByValue(ownerReferences) }),
      annotations: internByValue(pick(all, ...podAnnotations)),
    };
    return { ...slimPod({ ...(object as Pod), metadata }), profile: basePodProfile(object as Pod) } as Pod;
  }
  const { 'kubectl.kubernetes.io/last-applied-configuration': _, ...annotations } = all;
  const metadata = { ...rest, annotations, managedFields: managers(managedFields) };
  if (name === 'events') return { ...object, metadata: rest };
  if (name === 'strimzipodsets') return slimPodSet({ ...object, metadata });
  if (name === 'scaledobjects' || name === 'revisions' || name === 'routes')
    return slimServerless({ ...object, metadata });
  if (name === 'nodes') return slimNode({ ...(object as KubeNode), metadata });
  const { spec } = object as { readonly spec?: Partial<WorkloadController['spec']> };
  const template = spec?.template && slimTemplate(name, spec.template);
  return {
    ...object,
    ...cachedDeployerOf(name, object),
    metadata,
    ...(spec && { spec: { ...spec, template, jobTemplate: undefined } }),
  };
}

function slimTemplate(name: KubeCollectionName, template: PodTemplate) {
  const slimmed = {
    digest: hash('sha256', JSON.stringify(template)).slice(0, 8),
    spec: { containers: slimContainers(template.spec.containers), ...slimInitContainers(template.spec) },
  };
  if (name === 'jobs') return slimmed;
  if (name === 'replicasets') return { ...slimmed, facts: summarizePodTemplate(template) };
  const configMaps = templateConfigMaps(template);
  return {
    ...slimmed,
    metadata: pick(template.metadata ?? {}, 'labels'),
    hosts: templateHostDigests(template),
    ...(configMaps.length > 0 && { configMaps }),
  };
}

function pick<From extends object, Key extends keyof From>(from: From, ...keys: Key[]): Pick<From, Key> {
  const picked = {} as Pick<From, Key>;
  for (const key of keys) if (key in from) picked[key] = from[key];
  return picked;
}

const slimContainers = (containers: readonly KubeContainer[]): KubeContainer[] =>
  containers.map((one) => pick(one, 'name', 'image', 'resources', 'restartPolicy'));

const slimInitContainers = ({ initContainers }: PodTemplate['spec']) =>
  initContainers && { initContainers: internByValue(slimContainers(initContainers)) };

const slimConditions = (conditions: readonly KubeCondition[]): KubeCondition[] =>
  conditions.map((one) => pick(one, 'type', 'status', 'reason', 'message', 'lastTransitionTime'));

const slimStatuses = (statuses: readonly ContainerStatus[] = []): ContainerStatus[] =>
  statuses.map((one) => pick(one, 'name', 'ready', 'restartCount', 'containerID', 'state', 'lastState'));

function slimPod({ metadata, spec, status }: Pod): Pod {
  const isRead = ({ type, status: is }: KubeCondition) =>
    type === 'Ready' || (type === 'PodScheduled' && is !== 'True');
  return {
    metadata,
    spec: {
      ...pick(spec, 'nodeName', 'restartPolicy', 'priority'),
      probesAllowMs: probeStartupAllowanceMs(spec.containers),
      containers: internByValue(slimContainers(spec.containers)),
      ...slimInitContainers(spec),
      volumes: internByValue(spec.volumes?.filter((one) => one.persistentVolumeClaim ?? one.emptyDir?.sizeLimit) ?? []),
    },
    status: {
      ...pick(status, 'phase', 'reason', 'message', 'podIP', 'hostIP'),
      conditions: slimConditions(status.conditions?.filter(isRead) ?? []),
      containerStatuses: slimStatuses(status.containerStatuses),
      initContainerStatuses: slimStatuses(status.initContainerStatuses),
    },
  };
}

/** A StrimziPodSet contains the full definition of each pod; only their count is cached. */
function slimPodSet(object: KubernetesObject): KubernetesObject {
  const { spec } = object as { readonly spec?: { readonly pods?: readonly unknown[] } };
  return { ...object, spec: { replicas: spec?.pods?.length ?? 0 } } as KubernetesObject;
}

/**
 * Trims a KEDA or Knative object for the cache. Drops the triggers, which may hold credentials, and `lastActiveTime`,
 * which changes with every poll.
 */
function slimServerless(object: KubernetesObject): KubernetesObject {
  const { metadata, spec = {}, status = {} } = object as Partial<ScaledObject & KnativeRoute> & KubernetesObject;
  return {
    metadata,
    spec: pick(spec, 'scaleTargetRef', 'minReplicaCount', 'maxReplicaCount', 'idleReplicaCount', 'cooldownPeriod'),
    status: { ...pick(status, 'traffic'), conditions: slimConditions(status.conditions ?? []) },
  } as KubernetesObject;
}

function slimNode({ metadata, spec, status }: KubeNode): KubeNode {
  const conditions = slimConditions(status.conditions ?? []);
  return {
    metadata,
    spec,
    status: { ...pick(status, 'capacity', 'allocatable', 'addresses', 'daemonEndpoints'), conditions },
  };
}

/** The field managers of the top-level `spec` fields, without nested fields. */
function managers(managed: readonly ManagedFields[]): ManagedFields[] {
  return managed.flatMap((one) => {
    const fields = Object.keys(one.fieldsV1?.['f:spec'] ?? {}).map((field) => [field, true]);
    return fields.length === 0 ? [] : { ...pick(one, 'manager', 'time'), fieldsV1: Object.fromEntries(fields) };
  });
}
