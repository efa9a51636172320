import { edgesFrom, edgesTo } from '../../../model/cluster/topology-edge.ts';
import { InvertedIndex } from '../../../model/collections/inverted-index.ts';
import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Instance } from '../../../model/inventory.ts';
import { isMemoryUsage } from '../../../model/prediction/resource.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import { type Signal, type SignalKind, signalTraits } from '../../../model/signal.ts';
import { workloadsNeededBy } from '../../monitor/dependencies.ts';
import { isDiskUsage } from '../../monitor/series-name.ts';
import {
  consumersOf,
  nodesIn,
  producersOf,
  replicaGroupsOfQueue,
  replicasOf,
  type Topology,
} from '../../monitor/topology.ts';
import { faultyDependencies } from '../health/dependencies.ts';
import { signalsAbout, signalsOfKind } from '../signals/signal-index.ts';
import { effect, effectOn, isInstancesOwnFault, isLoadSignal, lostNeighbourOf, quorumAwaitedBy } from './symptoms.ts';
import { causeLateMs, onsetMsOf, sameOnsetMs } from './timing.ts';

/** Signals that probably share one cause. `anchor` is the entity presumed to be at fault. */
export interface SignalGroup {
  readonly anchor: EntityRef;
  readonly signals: Signal[];
  /** The condition that explains the other signals, if any. */
  readonly lead?: ReportedCondition;
  /** Set if other stages of a pipeline have joined: those of their signals that could be mistaken for the cause. */
  readonly symptoms?: readonly Signal[];
}

interface RecentChanges {
  /** The workload whose rollout explains a signal, or null. */
  rolledOut(signal: Signal): EntityRef | null;
  /** Whether more arrivals or a rollout of the consumers may explain a queue's signal. */
  hasOwnCause(signal: Signal): boolean;
}

// If this share of a workload's instances has the same fault, the workload itself is suspected.
const workloadWideRatio = 0.6;

/**
 * Groups signals by the narrowest entity that can explain them: an instance, a whole node, a whole zone, or most of a
 * workload. Downstream signals (replica groups, queues, SLOs) join the cause they depend on. Independent faults stay
 * separate.
 * @param blamed returns the entity that a signal is a symptom of, or null
 */
export function groupSignals(
  signals: readonly Signal[],
  topology: Topology,
  blamed: (signal: Signal) => EntityRef | null = () => null,
  changes?: RecentChanges,
): SignalGroup[] {
  const collapsed = signals.find((signal) => signal.kind === 'inventory-collapsed');
  if (collapsed !== undefined) {
    // A resource that has been running out for days is no symptom of a gap in the data.
    const { own = [], symptoms = [] } = Object.groupBy(signals, (signal) =>
      exhaustionOfSignal(signal) === undefined ? 'symptoms' : 'own',
    );
    return [{ anchor: collapsed.entity, signals: symptoms }, ...groupSignals(own, topology, blamed, changes)];
  }
  const groups = new Map<string, SignalGroup>();
  const put = (anchor: EntityRef, signal: Signal) => {
    const key = isSourceStaleSignal(signal) ? signal.id : entityKey(anchor);
    const group = groups.get(key) ?? { anchor, signals: [] };
    groups.set(key, group);
    group.signals.push(signal);
    return group;
  };
  const downstream: Signal[] = [];
  const waiting = new Map<Signal, Signal>();
  for (const signal of signals) {
    const quorum = signal.model === 'progress' ? quorumAwaitedBy(signal.entity.id, signals, topology) : undefined;
    if (quorum !== undefined && quorum.sinceMs <= signal.sinceMs + causeLateMs) waiting.set(signal, quorum);
    else if (isConsequence(signal)) downstream.push(signal);
    else {
      const root = blamed(signal) ?? rootOf(signal, signals, topology);
      put(root === signal.entity ? (changes?.rolledOut(signal) ?? root) : root, signal);
    }
  }
  // Handle queue signals last, so that they can join the group of the replicas or job that the queue depends on.
  const rankOf = ({ entity }: Signal) => ['job', 'replica-group'].indexOf(entity.kind);
  downstream.sort((a, b) => rankOf(b) - rankOf(a));
  const byInstance = new InvertedIndex<SignalGroup>();
  const index = (group: SignalGroup) => byInstance.add(group, instanceIdsAt(group, topology));
  if (downstream.length > 0) groups.forEach(index);
  for (const signal of downstream) {
    // A queue's signals are stages of one symptom, so they are all judged by its beginning.
    const stages = signalsAbout(downstream, { kind: 'queue', id: signal.entity.id });
    const first = { ...signal, sinceMs: Math.min(signal.sinceMs, ...stages.map(({ sinceMs }) => sinceMs)) };
    const effectMin = [first, ...stages].some((one) => changes?.hasOwnCause(one)) ? effect.likely : effect.possible;
    const timely = byInstance.find(upstreamOf(signal.entity, topology)).filter((group) => canCause(group, signal));
    const cause = causeOf(first, timely, topology, effectMin) ?? groupOfConsumerJob(signal, groups.values(), topology);
    if (cause === null) index(put(signal.entity, signal));
    else cause.signals.push(signal);
  }
  for (const [signal, quorum] of waiting)
    groups
      .values()
      .find((group) => group.signals.includes(quorum))!
      .signals.push(signal);
  return [...groups.values()];
}

/** Whether a signal means that a whole source stopped reporting. That is always a separate incident. */
export function isSourceStaleSignal({ kind, entity }: Signal): boolean {
  return kind === 'data-stale' && entity.kind === 'cluster';
}

/** Whether a signal is about something that depends on instances, and so may be a symptom of their faults. */
export function isConsequence(signal: Signal): boolean {
  const { kind } = signal.entity;
  return kind === 'queue' || kind === 'replica-group' || kind === 'job' || signal.kind === 'slo-burn';
}

function rootOf(signal: Signal, all: readonly Signal[], topology: Topology): EntityRef {
  const { entity } = signal;
  if (signal.kind === 'data-stale' && entity.kind === 'instance') return widestStaleScope(entity, all, topology);
  if (entity.kind === 'node') return anchorOfNodeFault(entity, all, topology);
  if (signal.kind === 'members-missing') return anchorOfShortfall(entity, all, topology);
  if (entity.kind !== 'instance') return entity;
  const instance = topology.instances.get(entity.id);
  if (instance === undefined) return entity;
  if (isInstancesOwnFault(signal)) return workloadIfMostAffected(signal, all, topology, instance.workloadId) ?? entity;
  const hasStopped = signal.kind === 'missing' || signal.kind === 'killed-for-memory' || signal.kind === 'paused';
  const [dependency] = hasStopped
    ? []
    : faultyDependencies(topology, [instance.workloadId], { signals: all, isDeclaredOnly: true });
  if (dependency?.signal !== undefined) return dependency.signal.entity;
  const mayWait = signal.metric?.startsWith('work.') || signalTraits[signal.kind].from === 'text';
  const lost = mayWait ? lostNeighbourOf(entity.id, all, topology, signal.sinceMs) : undefined;
  if (lost !== undefined && lost.sinceMs <= signal.sinceMs + causeLateMs)
    return anchorOfNodeFault(lost.entity, all, topology);
  const node: EntityRef = { kind: 'node', id: instance.nodeId ?? '' };
  const role = topology.workloads.get(instance.workloadId)?.role;
  const keepsData = role !== 'worker' && role !== 'gateway';
  const inZone = () => anchorOfNodeFault(node, all, topology);
  if (hasNodeFault(node, signal, all, keepsData)) return inZone();
  // If most of a workload is unhealthy, the workload is the common factor, not its nodes.
  const workload = workloadIfMostAffected(signal, all, topology, instance.workloadId);
  if (workload !== null) return workload;
  const isShared =
    areAllInstancesAffected(node.id, signal, all, topology) || isSlowWithNeighbours(node.id, signal, all, topology);
  return isShared ? inZone() : entity;
}

/** An engine evicts the instances of a lost node before it replaces them. If no others are missing, that is the node's fault. */
function anchorOfShortfall(workload: EntityRef, all: readonly Signal[], topology: Topology): EntityRef {
  const members = topology.instancesOfWorkload.get(workload.id) ?? [];
  const nodes = members
    .filter(({ state }) => state === 'terminating' || state === 'evicted')
    .map(({ nodeId }): EntityRef => ({ kind: 'node', id: nodeId ?? '' }));
  const isDown = (node: EntityRef) => signalsAbout(all, node).some(({ kind }) => kind === 'node-down');
  const areAllListed = members.length >= (topology.workloads.get(workload.id)?.desired ?? 0);
  return nodes[0] && areAllListed && nodes.every(isDown) ? anchorOfNodeFault(nodes[0], all, topology) : workload;
}

/** Whether the signal is about the load of one of several instances on a node that are slower than their peers. */
function isSlowWithNeighbours(nodeId: string, signal: Signal, all: readonly Signal[], topology: Topology): boolean {
  if (!isLoadSignal(signal) || topology.nodes.size < 2) return false;
  const isSlowHere = ({ metric, entity }: Signal) =>
    metric === 'work.duration' && topology.instances.get(entity.id)?.nodeId === nodeId;
  return signalsOfKind(all, 'peer-outlier').filter(isSlowHere).length >= 2;
}

/** Whether a node has a fault that may affect an instance. A filling disk does not affect a stateless instance. */
function hasNodeFault(node: EntityRef, signal: Signal, all: readonly Signal[], keepsData: boolean): boolean {
  const isInProcess = isMemoryUsage(signal.metric) || signal.kind === 'data-frozen';
  return signalsAbout(all, node).some(
    (s) =>
      s.severity !== 'info' &&
      // An instance that was down long before its node degraded has a fault of its own.
      (s.kind === 'node-down' || !signalTraits[signal.kind].instance || s.sinceMs <= signal.sinceMs + sameOnsetMs) &&
      // Errors, heat or a wrong clock neither grow a process's memory nor freeze its metrics.
      (s.kind === 'node-down' || s.metric === 'memory.usage' || !isInProcess) &&
      (keepsData || s.kind !== 'trend-to-limit' || !isDiskUsage(s.metric)),
  );
}

/** Whether all instances on a node became unhealthy together. Requires at least two instances and two nodes. */
function areAllInstancesAffected(nodeId: string, signal: Signal, all: readonly Signal[], topology: Topology): boolean {
  const hosted = topology.instancesOfNode.get(nodeId) ?? [];
  if (hosted.length < 2 || topology.nodes.size < 2) return false;
  // What runs out is the instance's own limit, whatever its neighbours show.
  if (exhaustionOfSignal(signal) !== undefined && isMemoryUsage(signal.metric)) return false;
  return hosted.every((instance) =>
    signalsAbout(all, { kind: 'instance', id: instance.id }).some(
      (s) =>
        // New log templates or lost samples on several instances are no evidence of a node fault.
        s.kind !== 'log-new' &&
        s.kind !== 'data-stale' &&
        hasSimilarOnset(s, signal) &&
        // Nor is another kind of fault that the neighbour shares with its replicas on other nodes.
        (isAlike(s.kind, signal.kind) || workloadIfMostAffected(s, all, topology, instance.workloadId) === null),
    ),
  );
}

function hasSimilarOnset(a: Signal, b: Signal): boolean {
  return Math.abs(a.sinceMs - b.sinceMs) <= sameOnsetMs;
}

// If at least this many nodes go down within two minutes, a cluster-wide cause is assumed.
const lostTogetherMin = 3;

/** Attributes a node fault to its zone, to the cluster if many scattered nodes failed together, or else to the node. */
function anchorOfNodeFault(node: EntityRef, all: readonly Signal[], topology: Topology): EntityRef {
  const zone = zoneIfAllAffected(node, all, topology);
  const down = signalsOfKind(all, 'node-down');
  const own = down.find(({ entity }) => entity.id === node.id);
  if (zone !== null || own === undefined || down.length < lostTogetherMin) return zone ?? node;
  const isInLostZone = ({ entity }: Signal) => zoneIfAllAffected(entity, down, topology) !== null;
  const scattered = down.values().filter((one) => hasSimilarOnset(one, own) && !isInLostZone(one));
  const areMany = scattered.take(lostTogetherMin).toArray().length === lostTogetherMin;
  return areMany ? { kind: 'cluster', id: topology.inventory.clusterId } : node;
}

/** Returns the zone if all its nodes have the same fault as this one. */
function zoneIfAllAffected(node: EntityRef, all: readonly Signal[], topology: Topology): EntityRef | null {
  const zoneId = topology.nodes.get(node.id)?.zoneId;
  const members = zoneId === undefined ? [] : (topology.nodesOfZone.get(zoneId) ?? []);
  if (members.length < 2 || topology.nodesOfZone.size < 2) return null;
  const faultsOf = (id: string) => signalsAbout(all, { kind: 'node', id });
  const isShared = ({ kind, metric }: Signal) =>
    members.every(({ id }) => faultsOf(id).some((other) => other.kind === kind && other.metric === metric));
  if (!faultsOf(node.id).some(isShared)) return null;
  return edgeSiteIfAllDown(zoneId!, all, topology) ?? { kind: 'zone', id: zoneId! };
}

/** Returns the edge site if all its nodes are unreachable, which points to the site's link. */
function edgeSiteIfAllDown(zoneId: string, all: readonly Signal[], topology: Topology): EntityRef | null {
  const { sites, zones } = topology.inventory;
  const siteId = zones.find((zone) => zone.id === zoneId)?.siteId;
  const site = sites.find((one) => one.id === siteId);
  if (site?.kind !== 'edge' || sites.length < 2) return null;
  const isDown = (id: string) => signalsOfKind(all, 'node-down').some((s) => s.entity.id === id);
  const nodes = nodesIn(topology, { kind: 'site', id: site.id });
  return nodes.every((node) => isDown(node.id)) ? { kind: 'site', id: site.id } : null;
}

/**
 * The widest scope that explains an instance's stale samples. Samples go stale one after another, and some instances
 * never had any, so most of the cluster or zone will do, if that is more than one node, and any two on a node.
 */
function widestStaleScope(entity: EntityRef, all: readonly Signal[], topology: Topology): EntityRef {
  const { inventory } = topology;
  const staleIds = new Set(
    signalsOfKind(all, 'data-stale').flatMap(({ entity }) => (entity.kind === 'instance' ? entity.id : [])),
  );
  const running = inventory.instances.filter((instance) => instance.state === 'running');
  const isBlind = (members: typeof running) => {
    const stale = members.filter(({ id }) => staleIds.has(id));
    const isSpread = stale.some((instance) => instance.nodeId !== stale[0]?.nodeId);
    return stale.length > 1 && stale.length >= (isSpread ? workloadWideRatio : 1) * members.length;
  };
  const zoneOf = (nodeId: string | null | undefined) => topology.nodes.get(nodeId ?? '')?.zoneId;
  const nodeId = topology.instances.get(entity.id)?.nodeId;
  const zoneId = zoneOf(nodeId);
  const { inZone = [], outside = [] } = Object.groupBy(running, (instance) =>
    zoneOf(instance.nodeId) === zoneId ? 'inZone' : 'outside',
  );
  const isOfOneZone = outside.length > 0 && !outside.some(({ id }) => staleIds.has(id));
  if (!isOfOneZone && isBlind(running)) return { kind: 'cluster', id: inventory.clusterId };
  if (zoneId !== undefined && isBlind(inZone)) return { kind: 'zone', id: zoneId };
  const onNode = inZone.filter((instance) => instance.nodeId === nodeId && staleIds.has(instance.id));
  return nodeId && onNode.length > 1 ? { kind: 'node', id: nodeId } : entity;
}

function workloadIfMostAffected(
  signal: Signal,
  all: readonly Signal[],
  topology: Topology,
  workloadId: string,
): EntityRef | null {
  const members = topology.instancesOfWorkload.get(workloadId) ?? [];
  const isInRollout = topology.workloads.get(workloadId)?.rollout !== undefined;
  if (isInRollout && signalTraits[signal.kind].instance === 'starting') return { kind: 'workload', id: workloadId };
  // Two replicas say something about their workload only if both fail outright.
  if (members.length < (signalTraits[signal.kind].instance === undefined ? 3 : 2)) return null;
  // Replicas that grow alike reach the threshold one after another.
  if (exhaustionOfSignal(signal)?.peersAlike) return { kind: 'workload', id: workloadId };
  const isAffected = ({ id }: Instance) =>
    signalsAbout(all, { kind: 'instance', id }).some((s) => hasSimilarOnset(s, signal) && isAlike(s.kind, signal.kind));
  const count = members.filter(isAffected).length;
  // Two pending instances are enough to blame the workload, because pending instances usually share one cause.
  const isShared = signal.kind === 'pending' ? count > 1 : count / members.length >= workloadWideRatio;
  return isShared ? { kind: 'workload', id: workloadId } : null;
}

function isAlike(a: SignalKind, b: SignalKind): boolean {
  return a === b || (signalTraits[a].instance !== undefined && signalTraits[b].instance !== undefined);
}

/** The instances that a group's fault lies in. For the whole cluster, those are the ones on its lost nodes. */
function instanceIdsAt({ anchor, signals }: SignalGroup, topology: Topology): string[] {
  const locations =
    anchor.kind === 'cluster' ? signals.flatMap(({ kind, entity }) => (kind === 'node-down' ? entity : [])) : [anchor];
  return locations.flatMap((location) => instanceIdsIn(location, topology));
}

/** Finds the upstream group that explains a signal best: by its effect, then by how closely the signal followed it. */
function causeOf(
  signal: Signal,
  groups: readonly SignalGroup[],
  topology: Topology,
  effectMin: number,
): SignalGroup | null {
  const ranked = groups
    .map((group) => ({
      group,
      effect: effectOn(signal, group.signals, topology),
      gapMs: Math.abs(signal.sinceMs - onsetMsOf(group.signals)),
    }))
    .filter((one) => one.effect >= effectMin)
    .sort((a, b) => b.effect - a.effect || a.gapMs - b.gapMs);
  return ranked[0]?.group ?? null;
}

/** Finds the signal group of a job that consumes this queue. */
function groupOfConsumerJob(
  { entity }: Signal,
  groups: IteratorObject<SignalGroup>,
  { inventory }: Topology,
): SignalGroup | null {
  const consumerEdges = edgesTo(inventory.edges, entity).filter(({ from }) => from.kind === 'job');
  if (consumerEdges.length === 0) return null;
  const isConsumerSignal = (signal: Signal) =>
    consumerEdges.some(({ from }) => entityKey(from) === entityKey(signal.entity));
  return groups.find(({ signals }) => signals.some(isConsumerSignal)) ?? null;
}

function canCause(group: SignalGroup, signal: Signal): boolean {
  // Missing telemetry and new log templates cannot slow anything down.
  if (group.signals.every(({ kind }) => signalTraits[kind].from === 'view' || kind === 'log-new')) return false;
  return onsetMsOf(group.signals) <= signal.sinceMs + causeLateMs;
}

/** Whether a fault in `cause` can produce symptoms in `entity`. */
export function canFaultAffectEntity(cause: EntityRef, entity: EntityRef, topology: Topology): boolean {
  return entityKey(cause) === entityKey(entity) || touches(cause, upstreamOf(entity, topology), topology);
}

/** Ids of the instances on which an entity depends. */
function upstreamOf(entity: EntityRef, topology: Topology): ReadonlySet<string> {
  const { kind, id } = entity;
  if (kind === 'queue') {
    const brokers = replicaGroupsOfQueue(topology, id).flatMap((g) => g.members.map((m) => m.instanceId));
    const consumers = consumersOf(topology, id);
    const needed = consumers.flatMap((consumer) => workloadsNeededBy(topology, consumer.id));
    const clients = replicasOf(topology, [...consumers, ...needed, ...producersOf(topology, id)]);
    return new Set([...brokers, ...clients.map((client) => client.id)]);
  }
  if (kind !== 'job') return new Set(['node', 'zone', 'site'].includes(kind) ? [] : instanceIdsIn(entity, topology));
  const dependencies = edgesFrom(topology.inventory.edges, entity).flatMap(({ to }) => (to.kind === 'job' ? [] : to));
  const workers: EntityRef = { kind: 'workload', id: topology.jobs.get(id)?.workloadId ?? '' };
  return new Set([workers, ...dependencies].flatMap((needed) => [...upstreamOf(needed, topology)]));
}

const touches = (anchor: EntityRef, upstream: ReadonlySet<string>, topology: Topology): boolean =>
  instanceIdsIn(anchor, topology).some((id) => upstream.has(id));

function instanceIdsIn(entity: EntityRef, topology: Topology): string[] {
  const { kind, id } = entity;
  if (kind === 'instance') return [id];
  if (kind === 'replica-group') return topology.groups.get(id)?.members.map(({ instanceId }) => instanceId) ?? [];
  if (kind === 'workload') return replicasOf(topology, [entity]).map((replica) => replica.id);
  const nodes = kind === 'node' ? [entity] : nodesIn(topology, entity);
  return nodes.flatMap((node) => topology.instancesOfNode.get(node.id) ?? []).map((hosted) => hosted.id);
}
