import type { Edge, Identity, InventoryPart, Job, Node, Volume } from '../../model/inventory.ts';
import { remembered } from '../../model/remembered.ts';
import type { KnownObjects, Objects } from './cluster.ts';
import { serviceEdges } from './dependencies.ts';
import type { Member } from './members.ts';
import { objectionsOf } from './objections.ts';
import {
  awaitsStart,
  controllerOf,
  type EngineEvent,
  idOf,
  isTrue,
  type Job as JobObject,
  type Keeper,
  markOf,
  marksOf,
  type Node as NodeObject,
  type Pod,
} from './objects.ts';
import { toInstance } from './pods.ts';
import { toProfile, usesNodeAddress } from './profile.ts';
import { protections } from './protection.ts';
import { quantityOf } from './quantity.ts';
import { startAllowances } from './startup.ts';
import { domainsOf } from './teams.ts';
import { type Measured, warningsOf } from './warnings.ts';
import { keeperNames, rolloutOf, workloadsOf } from './workloads.ts';

const zoneKey = 'topology.kubernetes.io/zone';
const regionKey = 'topology.kubernetes.io/region';

/** The cluster in the words of the model. */
export function toInventory(
  cluster: KnownObjects,
  members: readonly Member[],
  measured: Measured,
  nowMs: number,
): InventoryPart {
  const nodes = cluster.all('nodes');
  const said = lastWords(cluster.all('events'));
  const keepers = keeperNames.flatMap((name) => cluster.all(name));
  const allowances = startAllowances(members, keepers.filter((one) => rolloutOf(one, false) === 'rolling').map(idOf));
  const instances = members.map((member) => {
    const { pod, workloadId } = member;
    const lastSaid = said.get(pod.metadata.uid) ?? null;
    const volumes = volumesOf(cluster, pod, measured);
    if (lastSaid === null && volumes.length === 0 && isTrue(pod.status.conditions, 'Ready'))
      return readyInstance(member);
    return toInstance(pod, { ...member, said: lastSaid, volumes, startAllowedMs: allowances.get(workloadId)!, nowMs });
  });
  const { domains, mistakes } = domainsOf(cluster.all('namespaces'));
  const zones = new Map(nodes.map((node) => [zoneOf(node), siteOf(node)]));
  return {
    sites: [...new Set(zones.values())].map((id) => ({ id, kind: 'core' })),
    zones: [...zones].map(([id, siteId]) => ({ id, siteId })),
    nodes: nodes.map(toNode),
    workloads: workloadsOf(cluster, members, instances),
    instances,
    jobs: lastRuns(cluster.all('jobs')).map(toJob),
    edges: [
      ...members.filter(({ pod }) => pod.spec.nodeName !== undefined).map(runsOn),
      ...keepers.flatMap(declaredEdges),
      ...serviceEdges(cluster, keepers),
    ],
    identities: [
      ...nodes.map(({ metadata: { name } }) => hostIdentity(name)),
      ...members.map((one) => identityOf(one, cluster)),
    ],
    objections: [...members.flatMap((one) => protections(cluster, one, nowMs)), ...objectionsOf(cluster, members)],
    domains,
    warnings: [...warningsOf(cluster, measured, nowMs), ...mistakes],
  };
}

/** The state of a ready pod does not depend on the time. Most pods are ready and unchanged, and are converted only once. */
const readyInstance = remembered((member: Member) =>
  toInstance(member.pod, { ...member, said: null, volumes: [], startAllowedMs: 0, nowMs: 0 }),
);

/** Its claims, as far as a kubelet has measured them. Where classes cannot be read, the server will say whether one grows. */
function volumesOf(cluster: Objects, { metadata, spec }: Pod, { volumes }: Measured): Volume[] {
  return (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => {
    const claim = cluster.get('persistentvolumeclaims', `${metadata.namespace}/${persistentVolumeClaim?.claimName}`);
    const bytes = claim && volumes.get(idOf(claim))?.capacityBytes;
    if (claim === undefined || bytes === undefined) return [];
    const { storageClassName = '', resources } = claim.spec;
    const kind = cluster.get('storageclasses', storageClassName);
    const grows = kind === undefined ? storageClassName !== '' : kind.allowVolumeExpansion === true;
    return {
      id: claim.metadata.name,
      bytes,
      ...(grows && { orderedBytes: quantityOf(resources.requests?.storage) ?? bytes }),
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

function toNode(node: NodeObject): Node {
  const { metadata, spec, status } = node;
  const ready = status.conditions?.find(({ type }) => type === 'Ready')?.status;
  const shortOf = pressures.flatMap(([type, what]) => (isTrue(status.conditions, type) ? what : []));
  return {
    id: metadata.name,
    zoneId: zoneOf(node),
    state: ready === 'True' ? 'ready' : 'not-ready',
    ...(shortOf.length > 0 && { shortOf }),
    cordoned: spec.unschedulable ?? false,
    ...(spec.providerID && { providerId: spec.providerID }),
    cpuCores: quantityOf(status.capacity?.cpu) ?? 0,
    memoryBytes: quantityOf(status.capacity?.memory) ?? 0,
    diskBytes: quantityOf(status.capacity?.['ephemeral-storage']),
    labels: metadata.labels ?? {},
  };
}

/** What the engine's parts have said last, by uid of the object that it is about. */
function lastWords(events: Iterable<EngineEvent>): ReadonlyMap<string, string> {
  const sorted = [...events].sort((a, b) =>
    (a.lastTimestamp ?? a.eventTime ?? '') < (b.lastTimestamp ?? b.eventTime ?? '') ? -1 : 1,
  );
  return new Map(sorted.map(({ involvedObject: { uid = '' }, reason, message }) => [uid, `${reason}: ${message}`]));
}

/** Of the jobs of a cron job only the newest counts: what failed before it is history. */
function lastRuns(jobs: JobObject[]): JobObject[] {
  jobs.sort((a, b) => Date.parse(a.metadata.creationTimestamp) - Date.parse(b.metadata.creationTimestamp));
  const seriesOf = (job: JobObject) => (controllerOf(job)?.kind === 'CronJob' ? controllerOf(job)! : job.metadata).uid;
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
    id: idOf(job),
    workloadId: idOf(job),
    state: failed ? 'failed' : jobState(job),
    attempts: markOf(job, 'repeated-by') === undefined ? 1 : 2,
    repeatable: markOf(job, 'idempotent') === 'true' && markOf(job, 'repeated-by') === undefined,
    domainId: job.metadata.namespace ?? '',
    ...(failed ? { reason: `${failed.reason}: ${failed.message}` } : {}),
    ...deadline,
    ...(awaitsStart(job) && { suspendedSinceMs: Date.parse(job.metadata.creationTimestamp) }),
    ...(spec.completions === undefined ? {} : { stages: { done: status.succeeded ?? 0, all: spec.completions } }),
  };
}

function jobState({ spec, status }: JobObject): Job['state'] {
  if (isTrue(status.conditions, 'Complete')) return 'succeeded';
  if (spec.suspend) return 'stopped';
  return (status.active ?? 0) > 0 ? 'running' : 'pending';
}

const runsOn = remembered(
  ({ id, pod }: Member): Edge => ({
    kind: 'runs-on',
    from: { kind: 'instance', id },
    to: { kind: 'node', id: pod.spec.nodeName! },
  }),
);

/** The queues that a workload says it takes from and puts into, and the workloads that it needs. */
function declaredEdges(keeper: Keeper): Edge[] {
  const from = { kind: 'workload', id: idOf(keeper) } as const;
  const toQueues = (['consumes-from', 'produces-to'] as const).flatMap((kind) =>
    marksOf(keeper, kind).map((id): Edge => ({ kind, from, to: { kind: 'queue', id } })),
  );
  const needed = marksOf(keeper, 'depends-on').map((id) =>
    id.includes('/') ? id : `${keeper.metadata.namespace}/${id}`,
  );
  return [...toQueues, ...needed.map((id): Edge => ({ kind: 'depends-on', from, to: { kind: 'workload', id } }))];
}

const hostIdentity = (name: string): Identity => ({
  entity: { kind: 'node', id: name },
  attributes: { 'host.name': name },
});

function identityOf(member: Member, cluster: Objects): Identity {
  const identity = podIdentity(member);
  if (!usesNodeAddress(identity.profile!)) return identity;
  return { ...identity, profile: toProfile(member.pod, cluster.get('nodes', member.pod.spec.nodeName ?? '')) };
}

const podIdentity = remembered(({ id, pod }: Member): Identity => {
  const { metadata, status } = pod;
  const container = status.containerStatuses?.[0]?.containerID?.replace(/^.*:\/\//, '');
  return {
    entity: { kind: 'instance', id },
    attributes: {
      'k8s.pod.uid': metadata.uid,
      ...(container === undefined ? {} : { 'container.id': container }),
      ...(status.podIP === undefined ? {} : { 'server.address': status.podIP }),
    },
    profile: toProfile(pod, undefined),
  };
});
