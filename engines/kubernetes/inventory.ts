import type { Job } from '../../model/cluster/job.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { ClusterNode, EntityIdentity, InventoryPart, Volume, Workload } from '../../model/inventory.ts';
import { fieldAuthorOf } from './change-events.ts';
import type { KubeObjects, SyncedKubeObjects } from './cluster-cache.ts';
import { kubeServiceTopology } from './dependencies.ts';
import { nodeTransitionsOf } from './node-transitions.ts';
import {
  homeostatAnnotationListOf,
  homeostatAnnotationOf,
  isConditionTrue,
  isJobAwaitingStart,
  isSchedulingEvent,
  type KubeJob as JobObject,
  type KubeEvent,
  kubeControllerRefOf,
  kubeIdOf,
  type KubeNode as NodeObject,
  type Pod,
  type WorkloadController,
} from './objects.ts';
import type { PodWithReplicaSlot } from './pod-members.ts';
import { isPodBetweenCrashes, podToInstance } from './pods.ts';
import { toPodInstanceProfile, usesNodeAddress } from './profile.ts';
import { podProtectionVetoes } from './protection.ts';
import { parseQuantity } from './quantity.ts';
import { isRolloutOutage } from './rollout-outage.ts';
import { claimSourceOf } from './sources/cached-sources.ts';
import { startupAllowancesMs } from './startup.ts';
import { withStateFacts } from './state/state-facts.ts';
import { teamDomainsFromNamespaces } from './teams.ts';
import { asUnreadyByDesign, podsUnreadyByDesign, withoutExpectedShortfall } from './unready-by-design.ts';
import { disruptionVetoesOf } from './vetoes.ts';
import { type ClusterMeasurements, clusterWarningsOf } from './warnings.ts';
import { kubeWorkloadsOf, rolloutStateOf, workloadControllerResources } from './workloads.ts';

const zoneKey = 'topology.kubernetes.io/zone';
const regionKey = 'topology.kubernetes.io/region';

/** Converts the cluster's objects to the inventory model. */
export function toKubernetesInventory(
  cluster: SyncedKubeObjects,
  members: readonly PodWithReplicaSlot[],
  measured: ClusterMeasurements,
  nowMs: number,
): InventoryPart {
  const kubeNodes = cluster.all('nodes');
  const lastEvents = lastEventMessages(cluster.all('events').filter((one) => !isSchedulingEvent(one)));
  const controllers = workloadControllerResources.flatMap((name) => cluster.all(name));
  const allowances = startupAllowancesMs(
    members,
    controllers.filter((one) => rolloutStateOf(one, false) === 'rolling').map(kubeIdOf),
  );
  const transitions = nodeTransitionsOf(cluster, nowMs);
  const excused = podsUnreadyByDesign(cluster, transitions, nowMs);
  const instances = members.map((member) => {
    const { pod, workloadId } = member;
    const lastEvent = lastEvents.get(pod.metadata.uid) ?? null;
    const volumes = volumesOf(cluster, pod, measured);
    const isSteady = isConditionTrue(pod.status.conditions, 'Ready') && !isPodBetweenCrashes(pod, nowMs);
    if (lastEvent === null && volumes.length === 0 && isSteady) return readyInstance(member);
    const instance = podToInstance(pod, {
      ...member,
      lastEvent,
      volumes,
      startAllowedMs: allowances.get(workloadId)!,
      nowMs,
    });
    return excused.has(pod.metadata.uid) ? asUnreadyByDesign(instance) : instance;
  });
  const byWorkload = Map.groupBy(excused.size + transitions.size > 0 ? instances : [], ({ workloadId }) => workloadId);
  const { domains, validationWarnings } = teamDomainsFromNamespaces(cluster.all('namespaces'));
  const services = kubeServiceTopology(cluster, controllers);
  const podsOf = Map.groupBy(members, ({ workloadId }) => workloadId);
  const zones = new Map(kubeNodes.map((node) => [zoneOf(node), siteOf(node)]));
  const nodes = kubeNodes.map((node) => toNode(node, transitions.get(node.metadata.name)));
  const workloads = kubeWorkloadsOf(cluster, members, instances, measured.isPatchDenied).map((one) =>
    withoutExpectedShortfall(
      withRolloutOutage(one, cluster, podsOf.get(one.id) ?? [], nowMs),
      byWorkload.get(one.id) ?? [],
      transitions,
    ),
  );
  return {
    sites: [...new Set(zones.values())].map((id) => ({ id, kind: 'core' })),
    zones: [...zones].map(([id, siteId]) => ({ id, siteId })),
    ...withStateFacts(cluster, members, { nodes, workloads, instances }, measured.bareLayers),
    jobs: lastRuns(cluster.all('jobs')).map(toJob),
    edges: [
      ...members.filter(({ pod }) => pod.spec.nodeName !== undefined).map(runsOn),
      ...controllers.flatMap(declaredEdges),
      ...services.edges,
    ],
    aliases: services.aliases,
    identities: [
      ...kubeNodes.map(({ metadata: { name } }) => hostIdentity(name)),
      ...members.map((one) => identityOf(one, cluster)),
    ],
    objections: [
      ...members.flatMap((one) => podProtectionVetoes(cluster, one, nowMs)),
      ...disruptionVetoesOf(cluster, members),
    ],
    domains,
    warnings: [...clusterWarningsOf(cluster, measured, nowMs), ...validationWarnings],
  };
}

/** Marks a workload that its rollout has taken down, unless the previous version has the same defect. */
function withRolloutOutage(
  workload: Workload,
  cluster: KubeObjects,
  members: readonly PodWithReplicaSlot[],
  nowMs: number,
): Workload {
  const deployment = workload.rollout && !workload.sameDefect && cluster.get('deployments', workload.id);
  return deployment &&
    isRolloutOutage(
      deployment,
      members.map(({ pod }) => pod),
      nowMs,
    )
    ? { ...workload, rolloutOutage: true }
    : workload;
}

/**
 * Converts a ready pod to an instance. The result is memoized, because it does not depend on the time and most ready
 * pods do not change between polls.
 */
const readyInstance = memoizeWeak((member: PodWithReplicaSlot) =>
  podToInstance(member.pod, { ...member, lastEvent: null, volumes: [], startAllowedMs: 0, nowMs: 0 }),
);

/**
 * The pod's PVCs whose size a kubelet has reported. If the StorageClass cannot be read, the volume is assumed to be
 * expandable; the API server rejects the expansion if it is not.
 */
function volumesOf(cluster: KubeObjects, { metadata, spec }: Pod, { volumes }: ClusterMeasurements): Volume[] {
  return (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => {
    const pvc = cluster.get('persistentvolumeclaims', `${metadata.namespace}/${persistentVolumeClaim?.claimName}`);
    const bytes = pvc && (volumes.get(kubeIdOf(pvc))?.capacityBytes ?? parseQuantity(pvc.status?.capacity?.storage));
    if (pvc === undefined || bytes == null) return [];
    const { storageClassName = '', resources } = pvc.spec;
    const kind = cluster.get('storageclasses', storageClassName);
    const grows = kind === undefined ? storageClassName !== '' : kind.allowVolumeExpansion === true;
    const source = claimSourceOf(pvc);
    return {
      id: pvc.metadata.name,
      bytes,
      ...(source && { source }),
      ...(grows && { orderedBytes: parseQuantity(resources.requests?.storage) ?? bytes }),
    };
  });
}

const pressures = [
  ['MemoryPressure', 'memory'],
  ['DiskPressure', 'disk'],
  ['PIDPressure', 'processes'],
] as const;

const zoneOf = ({ metadata }: NodeObject): string => metadata.labels?.[zoneKey] ?? 'default';
const siteOf = ({ metadata }: NodeObject): string => metadata.labels?.[regionKey] ?? 'default';

function toNode(node: NodeObject, transition: ClusterNode['transition']): ClusterNode {
  const { metadata, spec, status } = node;
  const ready = status.conditions?.find(({ type }) => type === 'Ready')?.status;
  const shortOf = pressures.flatMap(([type, what]) => (isConditionTrue(status.conditions, type) ? what : []));
  return {
    id: metadata.name,
    zoneId: zoneOf(node),
    state: ready === 'True' ? 'ready' : 'not-ready',
    ...(transition && { transition }),
    ...(shortOf.length > 0 && { shortOf }),
    cordoned: spec.unschedulable ?? false,
    ...(spec.unschedulable && fieldAuthorOf(node, 'unschedulable').tool !== undefined && { cordonedByOperator: true }),
    ...(spec.providerID && { providerId: spec.providerID }),
    cpuCores: parseQuantity(status.capacity?.cpu) ?? 0,
    memoryBytes: parseQuantity(status.capacity?.memory) ?? 0,
    diskBytes: parseQuantity(status.capacity?.['ephemeral-storage']),
    labels: metadata.labels ?? {},
  };
}

/** The latest event message for each object, by UID. */
function lastEventMessages(events: Iterable<KubeEvent>): ReadonlyMap<string, string> {
  const sorted = [...events].sort((a, b) =>
    (a.lastTimestamp ?? a.eventTime ?? '') < (b.lastTimestamp ?? b.eventTime ?? '') ? -1 : 1,
  );
  return new Map(sorted.map(({ involvedObject: { uid = '' }, reason, message }) => [uid, `${reason}: ${message}`]));
}

/** Only the newest Job of a CronJob counts; earlier failures are ignored. */
function lastRuns(jobs: JobObject[]): JobObject[] {
  jobs.sort((a, b) => Date.parse(a.metadata.creationTimestamp) - Date.parse(b.metadata.creationTimestamp));
  const seriesOf = (job: JobObject) =>
    (kubeControllerRefOf(job)?.kind === 'CronJob' ? kubeControllerRefOf(job)! : job.metadata).uid;
  return [...new Map(jobs.map((job) => [seriesOf(job), job])).values()];
}

function toJob(job: JobObject): Job {
  const { spec, status } = job;
  const failed = status.conditions?.find(({ type, status: is }) => type === 'Failed' && is === 'True');
  const startedAtMs = Date.parse(status.startTime ?? '');
  const deadline =
    spec.activeDeadlineSeconds === undefined || Number.isNaN(startedAtMs)
      ? {}
      : { deadlineAtMs: startedAtMs + 1_000 * spec.activeDeadlineSeconds };
  return {
    id: kubeIdOf(job),
    workloadId: kubeIdOf(job),
    state: failed ? 'failed' : jobState(job),
    attempts: homeostatAnnotationOf(job, 'repeated-by') === undefined ? 1 : 2,
    repeatable:
      homeostatAnnotationOf(job, 'idempotent') === 'true' && homeostatAnnotationOf(job, 'repeated-by') === undefined,
    domainId: job.metadata.namespace ?? '',
    ...(failed ? { reason: `${failed.reason}: ${failed.message}` } : {}),
    ...deadline,
    ...(isJobAwaitingStart(job) && { suspendedSinceMs: Date.parse(job.metadata.creationTimestamp) }),
    ...(spec.completions === undefined ? {} : { stages: { done: status.succeeded ?? 0, all: spec.completions } }),
  };
}

function jobState({ spec, status }: JobObject): Job['state'] {
  if (isConditionTrue(status.conditions, 'Complete')) return 'succeeded';
  if (spec.suspend) return 'stopped';
  return (status.active ?? 0) > 0 ? 'running' : 'pending';
}

const runsOn = memoizeWeak(
  ({ id, pod }: PodWithReplicaSlot): TopologyEdge => ({
    kind: 'runs-on',
    from: { kind: 'instance', id },
    to: { kind: 'node', id: pod.spec.nodeName! },
  }),
);

/**
 * Topology edges from a workload's `homeostat.dev/` annotations: the queues that it reads and writes, and the workloads
 * that it depends on.
 */
function declaredEdges(controller: WorkloadController): TopologyEdge[] {
  const from = { kind: 'workload', id: kubeIdOf(controller) } as const;
  const toQueues = (['consumes-from', 'produces-to'] as const).flatMap((kind) =>
    homeostatAnnotationListOf(controller, kind).map((id): TopologyEdge => ({ kind, from, to: { kind: 'queue', id } })),
  );
  const needed = homeostatAnnotationListOf(controller, 'depends-on').map((id) =>
    id.includes('/') ? id : `${controller.metadata.namespace}/${id}`,
  );
  return [
    ...toQueues,
    ...needed.map((id): TopologyEdge => ({ kind: 'depends-on', from, to: { kind: 'workload', id } })),
  ].map((edge) => ({ ...edge, source: 'label' }));
}

const hostIdentity = (name: string): EntityIdentity => ({
  entity: { kind: 'node', id: name },
  attributes: { 'host.name': name },
});

function identityOf(member: PodWithReplicaSlot, cluster: KubeObjects): EntityIdentity {
  const identity = podIdentity(member);
  if (!usesNodeAddress(identity.profile!)) return identity;
  return {
    ...identity,
    profile: toPodInstanceProfile(member.pod, cluster.get('nodes', member.pod.spec.nodeName ?? '')),
  };
}

const podIdentity = memoizeWeak(({ id, pod }: PodWithReplicaSlot): EntityIdentity => {
  const { metadata, status } = pod;
  const container = status.containerStatuses?.[0]?.containerID?.replace(/^.*:\/\//, '');
  return {
    entity: { kind: 'instance', id },
    attributes: {
      'k8s.pod.uid': metadata.uid,
      ...(container === undefined ? {} : { 'container.id': container }),
      ...(status.podIP === undefined ? {} : { 'server.address': status.podIP }),
    },
    profile: toPodInstanceProfile(pod, undefined),
  };
});
