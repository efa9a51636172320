import type { ReportedCondition } from '../../../model/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { entityKey } from '../../../model/entity.ts';
import { type Signal, type SignalKind, signalTraits } from '../../../model/signal.ts';
import { isDiskUsage } from '../../monitor/series-name.ts';
import type { Topology } from '../../monitor/topology.ts';
import { consumersOf, groupsOfQueue, producersOf } from '../../monitor/topology.ts';

/** Signals that share one presumed cause, and the entity in which that cause presumably sits. */
export interface SignalGroup {
  readonly anchor: EntityRef;
  readonly signals: Signal[];
  /** The condition that explains the others, where one does. */
  readonly lead?: ReportedCondition;
}

// Faults of one cause begin close together.
const togetherMs = 120_000;
// This share of a workload with the same trouble points at what its members share.
const mostOf = 0.6;

/**
 * Groups signals by the narrowest entity that can explain them: an instance, all of a node, all of a zone, most of a
 * workload; consequences (groups, queues, SLOs) join the cause they depend on. Independent faults stay apart.
 * @param blamed where a signal is a symptom of something else, that; else null
 */
export function groupSignals(
  signals: readonly Signal[],
  topology: Topology,
  blamed: (signal: Signal) => EntityRef | null = () => null,
): SignalGroup[] {
  const collapsed = signals.find((signal) => signal.kind === 'inventory-collapsed');
  if (collapsed !== undefined) return [{ anchor: collapsed.entity, signals: [...signals] }];
  const groups = new Map<string, SignalGroup>();
  const put = (anchor: EntityRef, signal: Signal) => {
    const key = isSilence(signal) ? signal.id : entityKey(anchor);
    const group = groups.get(key) ?? { anchor, signals: [] };
    groups.set(key, group);
    group.signals.push(signal);
  };
  const downstream: Signal[] = [];
  for (const signal of signals) {
    if (isConsequence(signal)) downstream.push(signal);
    else put(blamed(signal) ?? rootOf(signal, signals, topology), signal);
  }
  // Queues last: one waits for the group that keeps it, or for the job that reads it.
  const rankOf = ({ entity }: Signal) => ['job', 'replica-group'].indexOf(entity.kind);
  downstream.sort((a, b) => rankOf(b) - rankOf(a));
  for (const signal of downstream) {
    const cause = causeOf(signal, [...groups.values()], topology) ?? groupOfReader(signal, groups.values(), topology);
    if (cause === null) put(signal.entity, signal);
    else cause.signals.push(signal);
  }
  return [...groups.values()];
}

/** A whole source has fallen silent: an incident of its own, whatever else there is with the cluster. */
export function isSilence({ kind, entity }: Signal): boolean {
  return kind === 'data-stale' && entity.kind === 'cluster';
}

function isConsequence(signal: Signal): boolean {
  const { kind } = signal.entity;
  return kind === 'queue' || kind === 'replica-group' || kind === 'job' || signal.kind === 'slo-burn';
}

function rootOf(signal: Signal, all: readonly Signal[], topology: Topology): EntityRef {
  const { entity } = signal;
  if (signal.kind === 'data-stale' && entity.kind === 'instance') return whereAllAreStale(entity, all, topology);
  if (entity.kind === 'node') return aboveNode(entity, all, topology);
  if (entity.kind !== 'instance') return entity;
  const instance = topology.instances.get(entity.id);
  if (instance === undefined) return entity;
  const dependency = brokenDependency(instance.workloadId, signal, all, topology);
  if (dependency !== null) return dependency;
  const node: EntityRef = { kind: 'node', id: instance.nodeId ?? '' };
  const role = topology.workloads.get(instance.workloadId)?.role;
  const keepsData = role !== 'worker' && role !== 'gateway';
  const inZone = () => aboveNode(node, all, topology);
  if (isHit(node, all, keepsData)) return inZone();
  // Where most of a workload is ill, on whichever nodes, these are not what its members share.
  const workload = workloadIfMostHit(signal, all, topology, instance.workloadId);
  if (workload !== null) return workload;
  return wholeNodeHit(node.id, signal, all, topology) ? inZone() : entity;
}

/** A down member of a workload on which this one depends: whoever waits for it is not ill. */
function brokenDependency(
  workloadId: string,
  signal: Signal,
  all: readonly Signal[],
  topology: Topology,
): EntityRef | null {
  if (signal.kind === 'missing' || signal.kind === 'killed-for-memory' || signal.kind === 'paused') return null;
  const needed = topology.inventory.edges
    .filter((e) => e.kind === 'depends-on' && e.from.kind === 'workload' && e.from.id === workloadId)
    .flatMap((e) => topology.instancesOfWorkload.get(e.to.id) ?? [])
    .map((member) => member.id);
  const down = all.find(
    (s) => s.severity === 'critical' && s.entity.kind === 'instance' && needed.includes(s.entity.id),
  );
  return down?.entity ?? null;
}

/** A node has trouble of its own that may be an instance's: a disk that fills is nothing to who keeps nothing on it. */
function isHit(node: EntityRef, all: readonly Signal[], keepsData: boolean): boolean {
  return all.some(
    (s) =>
      s.entity.kind === 'node' &&
      s.entity.id === node.id &&
      s.severity !== 'info' &&
      (keepsData || s.kind !== 'trend-to-limit' || !isDiskUsage(s.metric)),
  );
}

/** Every instance of a node (two at least, and not the only node) fell ill together. */
function wholeNodeHit(nodeId: string, signal: Signal, all: readonly Signal[], topology: Topology): boolean {
  const carried = topology.instancesOfNode.get(nodeId) ?? [];
  if (carried.length < 2 || topology.nodes.size < 2) return false;
  return carried.every((instance) =>
    all.some(
      (s) =>
        // Text that several instances write is no sign of the node under them.
        s.kind !== 'log-new' && s.entity.kind === 'instance' && s.entity.id === instance.id && isTogether(s, signal),
    ),
  );
}

function isTogether(a: Signal, b: Signal): boolean {
  return Math.abs(a.sinceMs - b.sinceMs) <= togetherMs;
}

// So many nodes do not fail within two minutes by chance.
const lostTogetherMin = 3;

/** Where the trouble of a node sits: in its zone, in whatever the nodes share that were lost with it, or in itself. */
function aboveNode(node: EntityRef, all: readonly Signal[], topology: Topology): EntityRef {
  const zone = zoneIfAllAlike(node, all, topology);
  const down = all.filter(({ kind }) => kind === 'node-down');
  const own = down.find(({ entity }) => entity.id === node.id);
  if (zone !== null || own === undefined || down.length < lostTogetherMin) return zone ?? node;
  const isInLostZone = ({ entity }: Signal) => zoneIfAllAlike(entity, down, topology) !== null;
  const scattered = down.values().filter((one) => isTogether(one, own) && !isInLostZone(one));
  const areMany = scattered.take(lostTogetherMin).toArray().length === lostTogetherMin;
  return areMany ? { kind: 'cluster', id: topology.inventory.clusterId } : node;
}

/** The zone when every node of it has the same trouble as this one. */
function zoneIfAllAlike(node: EntityRef, all: readonly Signal[], topology: Topology): EntityRef | null {
  const zoneId = topology.nodes.get(node.id)?.zoneId;
  const members = zoneId === undefined ? [] : (topology.nodesOfZone.get(zoneId) ?? []);
  if (members.length < 2 || topology.nodesOfZone.size < 2) return null;
  const troubles = (id: string) =>
    new Set(all.filter((s) => s.entity.kind === 'node' && s.entity.id === id).map((s) => `${s.kind} ${s.metric}`));
  const shared = members.map((member) => troubles(member.id)).reduce((a, b) => a.intersection(b), troubles(node.id));
  if (shared.size === 0) return null;
  return edgeSiteIfAllDown(zoneId!, all, topology) ?? { kind: 'zone', id: zoneId! };
}

/** An edge site of which no node is reached any more: what its nodes share is the link. */
function edgeSiteIfAllDown(zoneId: string, all: readonly Signal[], topology: Topology): EntityRef | null {
  const { sites, zones } = topology.inventory;
  const siteId = zones.find((zone) => zone.id === zoneId)?.siteId;
  const site = sites.find((one) => one.id === siteId);
  if (site?.kind !== 'edge' || sites.length < 2) return null;
  const isDown = (id: string) => all.some((s) => s.kind === 'node-down' && s.entity.id === id);
  const nodes = zones.flatMap((zone) => (zone.siteId === siteId ? (topology.nodesOfZone.get(zone.id) ?? []) : []));
  return nodes.every((node) => isDown(node.id)) ? { kind: 'site', id: site.id } : null;
}

/** Samples are lost by instance, by zone or for the whole cluster: the widest place where all are lost. */
function whereAllAreStale(entity: EntityRef, all: readonly Signal[], topology: Topology): EntityRef {
  const { inventory } = topology;
  const isStale = (id: string) =>
    all.some((s) => s.kind === 'data-stale' && s.entity.kind === 'instance' && s.entity.id === id);
  const running = inventory.instances.filter((instance) => instance.state === 'running');
  const zoneOf = (nodeId: string) => topology.nodes.get(nodeId)?.zoneId;
  const zoneId = zoneOf(topology.instances.get(entity.id)?.nodeId ?? '');
  const inZone = running.filter((instance) => zoneOf(instance.nodeId ?? '') === zoneId);
  if (running.length > 1 && running.every((i) => isStale(i.id))) return { kind: 'cluster', id: inventory.clusterId };
  if (zoneId !== undefined && inZone.length > 1 && inZone.every((i) => isStale(i.id)))
    return { kind: 'zone', id: zoneId };
  return entity;
}

function workloadIfMostHit(
  signal: Signal,
  all: readonly Signal[],
  topology: Topology,
  workloadId: string,
): EntityRef | null {
  const members = topology.instancesOfWorkload.get(workloadId) ?? [];
  const isInRollout = topology.workloads.get(workloadId)?.rollout !== undefined;
  if (isInRollout && signalTraits[signal.kind].instance === 'starting') return { kind: 'workload', id: workloadId };
  if (members.length < 3) return null;
  const ids = new Set(members.map((member) => member.id));
  const alike = all.filter(
    (s) =>
      s.entity.kind === 'instance' && ids.has(s.entity.id) && isTogether(s, signal) && isAlike(s.kind, signal.kind),
  );
  const count = new Set(alike.map((s) => s.entity.id)).size;
  // What keeps one from being started keeps the next from it, too.
  const isShared = signal.kind === 'pending' ? count > 1 : count / members.length >= mostOf;
  return isShared ? { kind: 'workload', id: workloadId } : null;
}

function isAlike(a: SignalKind, b: SignalKind): boolean {
  return a === b || (signalTraits[a].instance !== undefined && signalTraits[b].instance !== undefined);
}

/** The cause group on which a consequence depends: the one that began first. */
function causeOf(signal: Signal, groups: readonly SignalGroup[], topology: Topology): SignalGroup | null {
  const upstream = upstreamOf(signal.entity, topology);
  const placesOf = ({ anchor, signals }: SignalGroup) =>
    anchor.kind === 'cluster' ? signals.flatMap(({ kind, entity }) => (kind === 'node-down' ? entity : [])) : [anchor];
  const candidates = groups.filter(
    (group) => placesOf(group).some((place) => touches(place, upstream, topology)) && canCause(group, signal),
  );
  candidates.sort((a, b) => onset(a) - onset(b));
  return candidates[0] ?? null;
}

/** Where the trouble of a job is that reads this queue. */
function groupOfReader(
  { entity }: Signal,
  groups: IteratorObject<SignalGroup>,
  { inventory }: Topology,
): SignalGroup | null {
  const reading = inventory.edges.filter(
    ({ from, to }) => from.kind === 'job' && to.kind === entity.kind && to.id === entity.id,
  );
  const isOfReader = (signal: Signal) => reading.some(({ from }) => entityKey(from) === entityKey(signal.entity));
  return groups.find(({ signals }) => signals.some(isOfReader)) ?? null;
}

// A consequence may be seen a little before its cause.
const causeLateMs = 60_000;

function canCause(group: SignalGroup, signal: Signal): boolean {
  // That we see less of the cluster slows nothing down in it.
  if (group.signals.every(({ kind }) => signalTraits[kind].from === 'view' || kind === 'log-new')) return false;
  return onset(group) <= signal.sinceMs + causeLateMs;
}

function onset(group: SignalGroup): number {
  return Math.min(...group.signals.map((signal) => signal.sinceMs));
}

/** Whether trouble in one entity can show in another. */
export function canAffect(cause: EntityRef, entity: EntityRef, topology: Topology): boolean {
  return entityKey(cause) === entityKey(entity) || touches(cause, upstreamOf(entity, topology), topology);
}

/** Ids of the instances on which an entity depends. */
function upstreamOf(entity: EntityRef, topology: Topology): ReadonlySet<string> {
  const members = (workloadId: string) => (topology.instancesOfWorkload.get(workloadId) ?? []).map((i) => i.id);
  switch (entity.kind) {
    case 'replica-group':
      return new Set(topology.groups.get(entity.id)?.members.map((member) => member.instanceId));
    case 'queue': {
      const brokers = groupsOfQueue(topology, entity.id).flatMap((g) => g.members.map((m) => m.instanceId));
      const readers = consumersOf(topology, entity.id).map((workload) => workload.id);
      const needed = topology.inventory.edges
        .filter((e) => e.kind === 'depends-on' && e.from.kind === 'workload' && readers.includes(e.from.id))
        .map((e) => e.to.id);
      const workers = [...readers, ...needed].flatMap(members);
      const gateways = producersOf(topology, entity.id).flatMap((workload) => members(workload.id));
      return new Set([...brokers, ...workers, ...gateways]);
    }
    case 'workload':
      return new Set(members(entity.id));
    case 'job': {
      const told = topology.inventory.edges.filter(
        ({ from, to }) => from.kind === 'job' && from.id === entity.id && to.kind !== 'job',
      );
      const below = told.flatMap(({ to }) => [...upstreamOf(to, topology)]);
      return new Set([...members(topology.jobs.get(entity.id)?.workloadId ?? ''), ...below]);
    }
    case 'instance':
      return new Set([entity.id]);
    default:
      return new Set();
  }
}

function touches(anchor: EntityRef, upstream: ReadonlySet<string>, topology: Topology): boolean {
  const some = (instances: readonly { readonly id: string }[] | undefined) =>
    (instances ?? []).some((i) => upstream.has(i.id));
  switch (anchor.kind) {
    case 'instance':
      return upstream.has(anchor.id);
    case 'node':
      return some(topology.instancesOfNode.get(anchor.id));
    case 'workload':
      return some(topology.instancesOfWorkload.get(anchor.id));
    case 'zone':
      return (topology.nodesOfZone.get(anchor.id) ?? []).some((node) => some(topology.instancesOfNode.get(node.id)));
    case 'site':
      return topology.inventory.zones.some(
        (zone) => zone.siteId === anchor.id && touches({ kind: 'zone', id: zone.id }, upstream, topology),
      );
    case 'replica-group':
      return (topology.groups.get(anchor.id)?.members ?? []).some((member) => upstream.has(member.instanceId));
    default:
      return false;
  }
}
