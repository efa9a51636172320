import type { ChangeClass } from '../../model/actions/lasting-change.ts';
import { settingsOf } from '../../model/actions.ts';
import { exponentialBackoffMs } from '../../model/backoff.ts';
import type { OutstandingChange } from '../../model/changes/outstanding-change.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Instance } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { resourceMetric } from '../../model/prediction/resource.ts';
import type { Signal } from '../../model/signal.ts';
import { type Statement, templated } from '../../model/statement.ts';
import { dayMs, minuteMs } from '../../model/time.ts';
import { awaitedForRecovery } from '../analyze/health/health.ts';
import { showsFault } from '../analyze/signals/meaning.ts';
import { outstandingChanges } from '../knowledge/outstanding.ts';
import { standingNodePredictions } from '../knowledge/predictions.ts';
import { isInInventory } from '../monitor/inventory-index.ts';
import { queuesReadBy, queuesWrittenBy } from '../monitor/topology.ts';
import { recentMean, recentValues } from './readings.ts';
import type { GiveBackContext } from './state.ts';

/** How long the cause must have been absent. An empty node shows little of its fault, so its return is a probe. */
const quietMs: Readonly<Partial<Record<ChangeClass, number>>> = {
  replicas: 2 * minuteMs,
  'shed-load': 2 * minuteMs,
  cordon: 20 * minuteMs,
  retention: 10 * minuteMs,
};
const quietMsDefault = 30 * minuteMs;
const betweenStepsMs = 45_000;
const cordonedShareMax = 1 / 3;
/** Causes whose end shows even on an empty node. */
const outages: readonly string[] = ['node-crash', 'zone-loss', 'partition', 'edge-link-loss'];
/** A generic mitigation names no cause, but drains without a grace period only a node that is down. */
const wasForOutage = ({ cause, spec }: OutstandingChange): boolean =>
  outages.includes(cause.kind) || (spec.name === 'node.drain' && spec.params.graceMs === 0);

/** When a change is due, if its cause stays away. Each setback doubles the wait. */
export function dueAtMs(context: GiveBackContext, change: OutstandingChange, quietSinceMs: number): number {
  const { changedAtMs, givenBackAtMs, setbacks, requested } = change;
  if (requested !== undefined && requested.atMs >= changedAtMs) return requested.atMs;
  const wait = (firstMs: number) => exponentialBackoffMs(firstMs, setbacks, dayMs);
  const urgentMs = waitWhileShortMs(context, change);
  const waitMs = wait(urgentMs ?? quietMs[change.class] ?? quietMsDefault);
  if (givenBackAtMs !== null) return Math.max(quietSinceMs + waitMs, givenBackAtMs + betweenStepsMs);
  // Should the fault return, its remediation must be able to run again.
  // Replicas need not wait for that, because a backlog has its own playbook with a short cooldown.
  const repeatableAtMs = urgentMs === null && change.class !== 'replicas' ? change.cooledDownAtMs : 0;
  return Math.max(Math.max(quietSinceMs, changedAtMs) + waitMs, repeatableAtMs);
}

/** The shorter wait of a node that the cluster needs; null if it has enough without. */
export function waitWhileShortMs({ topology }: GiveBackContext, change: OutstandingChange): number | null {
  if (change.class !== 'cordon') return null;
  const [{ inventory, nodes }, { id }] = [topology, change.spec.target];
  const isOnDeadNode = ({ nodeId, pinned, perNode }: Instance) =>
    !pinned && !perNode && nodes.get(nodeId ?? '')?.state === 'not-ready';
  if (wasForOutage(change) && inventory.instances.some(isOnDeadNode)) return 15_000;
  if (inventory.instances.some((one) => one.pending?.reason === 'unschedulable' && (one.nodeId ?? id) === id))
    return minuteMs;
  const powered = inventory.nodes.filter(({ state }) => state !== 'parked');
  const lost = powered.filter(({ cordoned, state }) => cordoned || state === 'not-ready').length;
  if (lost <= 1 || lost / powered.length <= cordonedShareMax) return null;
  return wasForOutage(change) ? minuteMs : 10 * minuteMs;
}

/** Why a change is still needed; null if its cause is measured to have passed. */
export function whyStillNeeded(context: GiveBackContext, change: OutstandingChange): Statement | null {
  const { agent, topology, nowMs } = context;
  const { target } = change.spec;
  const isStale = agent.monitor.dataAgeMs(nowMs, [target]) > agent.guard.policy.limits.dataAge.max;
  if (isStale || !isInInventory(target, topology.inventory))
    return templated(phrase('{0} is not reporting'), target.id);
  const template = obstacles[change.class]?.(context, change) ?? null;
  if (template !== null) return templated(template, target.id);
  // The backlog of a paused consumer is the effect of the pause.
  if (change.class === 'pause' && target.kind === 'queue') return null;
  const entities = [...watchedEntities(context, change), ...escapedNode(context, change)];
  const watched = new Set(entities.map(entityKey));
  // Pending instances may wait for the very capacity that is held.
  const isOfFault = (signal: Signal) =>
    watched.has(entityKey(signal.entity)) && signal.kind !== 'pending' && showsFault(signal);
  const signal = agent.knowledge.signals.values().find(isOfFault);
  if (signal === undefined) {
    // A signal also clears when its samples stop.
    const signals = [...agent.knowledge.clearedSignals.values().filter(isOfFault)];
    const sampled = entities.filter(({ kind }) => kind === 'node' || kind === 'queue');
    // Shed load may itself count as failed requests.
    const workingIds = target.kind === 'workload' && change.class !== 'shed-load' ? [target.id] : [];
    return awaitedForRecovery(agent, { signals, sampled, workingIds })[0] ?? null;
  }
  return templated(
    phrase('{0} still shows {1}'),
    signal.entity.id,
    signal.condition?.type ?? signal.metric ?? signal.kind,
  );
}

/** A node that has been down this long is not merely rebooting. */
const lostAfterMs = 10 * minuteMs;

/** Whether a node stays down. Each replica on it then keeps one stand-in, and holds back no others. */
export function isNodeLost({ agent, topology, nowMs }: GiveBackContext, id: string | null): boolean {
  if (topology.nodes.get(id ?? '')?.state !== 'not-ready') return false;
  return agent.knowledge.signals
    .values()
    .some(({ kind, entity, sinceMs }) => kind === 'node-down' && entity.id === id && nowMs - sinceMs >= lostAfterMs);
}

function watchedEntities(context: GiveBackContext, change: OutstandingChange): EntityRef[] {
  const { topology } = context;
  const { target } = change.spec;
  const { kind, id } = target;
  if (kind !== 'node' && kind !== 'workload') return [target, change.cause.entity];
  const instances = ((kind === 'node' ? topology.instancesOfNode : topology.instancesOfWorkload).get(id) ?? [])
    .filter(({ state }) => (kind === 'node' ? state === 'running' : state !== 'pending' && state !== 'terminating'))
    .filter(({ nodeId }) => change.class !== 'replicas' || !isNodeLost(context, nodeId))
    .map((one): EntityRef => ({ kind: 'instance', id: one.id }));
  if (kind === 'node') return [target, { kind: 'zone', id: topology.nodes.get(id)!.zoneId }, ...instances];
  const queues = (change.class === 'shed-load' ? queuesWrittenBy : queuesReadBy)(topology, id);
  return [target, ...instances, ...queues.map((one): EntityRef => ({ kind: 'queue', id: one.id }))];
}

/** The node that replicas were added for, if a scale-in may leave most of the workload on it. It may have no cordon. */
function escapedNode(context: GiveBackContext, change: OutstandingChange): EntityRef[] {
  const { cause, spec, restore } = change;
  if (change.class !== 'replicas' || cause.entity.kind !== 'node' || restore === null) return [];
  if (isNodeLost(context, cause.entity.id)) return [];
  const there =
    context.topology.instancesOfNode.get(cause.entity.id)?.filter((one) => one.workloadId === spec.target.id) ?? [];
  return 2 * there.length > settingsOf(restore).replicas! ? [cause.entity] : [];
}

/** Returns a template with `{0}` for the target. */
type Obstacle = (context: GiveBackContext, change: OutstandingChange) => string | null;

const ofCordon: Obstacle = (context, { spec: { target } }) => {
  const { agent, topology, nowMs } = context;
  const { state, shortOf } = topology.nodes.get(target.id)!;
  if (state !== 'ready' || shortOf !== undefined) return phrase('{0} is not ready, or under resource pressure');
  // A detector may come to take a steady error rate for the baseline.
  const errors = recentValues(context, target, 'disk.errors');
  if (errors.some((count, i) => count > (errors[i - 1] ?? count)))
    return phrase('the disk of {0} still reports errors');
  const mayFail = standingNodePredictions(agent.knowledge, nowMs).some(
    ({ entity, probability }) => entity.id === target.id && probability >= 0.5,
  );
  return mayFail ? phrase('{0} is still predicted to fail') : null;
};

/**
 * The cordoned nodes on which a scale-in would leave most of a workload. It removes the newest replicas, which are
 * those that were added to get away from a failing node.
 */
export function cordonsKeepingReplicas(context: GiveBackContext, change: OutstandingChange): string[] {
  const { topology } = context;
  if (change.class !== 'replicas' || change.restore === null) return [];
  const exposed = (topology.instancesOfWorkload.get(change.spec.target.id) ?? [])
    .flatMap(({ nodeId }) => nodeId ?? [])
    .filter((id) => topology.nodes.get(id)?.cordoned && !isNodeLost(context, id));
  return 2 * exposed.length > settingsOf(change.restore).replicas! ? [...new Set(exposed)] : [];
}

const ofReplicas: Obstacle = (context, change) => {
  const [{ agent, topology }, { target }] = [context, change.spec];
  if (cordonsKeepingReplicas(context, change).length > 0) return phrase('most of {0} would be left on a cordoned node');
  if (topology.workloads.get(target.id)!.rollout !== undefined) return phrase('a rollout of {0} is unfinished');
  const read = queuesReadBy(topology, target.id);
  const isShed = outstandingChanges(agent.knowledge).some(
    ({ class: kind, spec }) =>
      kind === 'shed-load' &&
      (spec.target.id === target.id || queuesWrittenBy(topology, spec.target.id).some((one) => read.includes(one))),
  );
  return isShed || read.some((one) => one.consumerPaused) ? phrase('{0} does not get its full load yet') : null;
};

const memoryShareMax = 0.8;

const ofLimit: Obstacle = (context, { restore }) => {
  const { target, params } = restore!;
  const { instancesOfWorkload, workloads } = context.topology;
  const ceiling = settingsOf(restore!).autoscaler?.ceiling;
  const bytes = 'memoryBytes' in params ? params.memoryBytes : null;
  const container = 'container' in params ? String(params.container) : null;
  const used = (id: string, part: string | null) =>
    recentMean(context, { kind: 'instance', id }, resourceMetric('memory', part));
  // Where a container is not measured apart, its pod's usage is an upper bound.
  const fits = ({ id }: Instance) => (used(id, container) ?? used(id, null) ?? bytes!) <= memoryShareMax * bytes!;
  const isTight =
    (ceiling !== undefined && workloads.get(target.id)!.desired >= ceiling) ||
    (bytes !== null && !instancesOfWorkload.get(target.id)?.every(fits));
  return isTight ? phrase('{0} is not known to fit within its former limit') : null;
};

const ofRetention: Obstacle = (context, { spec: { target } }) => {
  const [depth, ageMs] = ['queue.depth', 'queue.oldest_age'].map((metric) => recentMean(context, target, metric));
  return depth === 0 || (ageMs ?? minuteMs) < minuteMs ? null : phrase('{0} may still have old unread records');
};

const ofPause: Obstacle = ({ topology }, { spec: { target } }) =>
  target.kind === 'queue' && topology.queues.get(target.id)!.stuckMessageId !== undefined
    ? phrase('{0} still holds the poison message')
    : null;

const obstacles: Readonly<Partial<Record<ChangeClass, Obstacle>>> = {
  cordon: ofCordon,
  replicas: ofReplicas,
  limit: ofLimit,
  retention: ofRetention,
  pause: ofPause,
};
