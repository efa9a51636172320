import { edgesFrom } from '../../../model/cluster/topology-edge.ts';
import type { Instance, Workload } from '../../../model/inventory.ts';
import { isMemoryUsage } from '../../../model/prediction/resource.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { queueArrivalSurgeFactor } from '../../monitor/arrival-surge.ts';
import { workloadsNeededBy } from '../../monitor/dependencies.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { consumersOf, producersOf, queuesReadBy, replicaGroupsOfQueue, type Topology } from '../../monitor/topology.ts';
import { promptInjectionDetectorName } from '../detectors/log-anomalies.ts';
import { callersOf } from '../services/service-graph.ts';
import { signalsAbout, signalsOfKind } from '../signals/signal-index.ts';
import { catchUpMs, sameOnsetMs } from './timing.ts';

const loadMetrics: readonly Signal['metric'][] = ['cpu.utilization', 'work.completed', 'work.duration'];

/** Whether a signal says only that an instance is busier, idler or slower than usual. */
export function isLoadSignal({ kind, entity, metric }: Signal): boolean {
  return entity.kind === 'instance' && signalTraits[kind].from === 'level' && loadMetrics.includes(metric);
}

function isUntrueTelemetry({ kind, model }: Signal): boolean {
  return model === 'plausibility' || kind === 'data-frozen';
}

/** No fault of a node or a dependency makes a process forge its metrics or write instructions into its log. */
export function isInstancesOwnFault({ model }: Signal): boolean {
  return model === 'plausibility' || model === promptInjectionDetectorName;
}

export const effect = { none: 0, possible: 1, likely: 2, direct: 3, certain: 4 } as const;

/** How well the signals of an upstream fault account for a symptom, from 0 (not at all) to 4. */
export function effectOn(symptom: Signal, fault: readonly Signal[], topology: Topology): number {
  const untrue = fault.filter(isUntrueTelemetry).map(({ entity }) => entity.id);
  const credible = fault.filter(({ entity, kind }) => !untrue.includes(entity.id) || signalTraits[kind].instance);
  return Math.max(effect.none, ...credible.map((signal) => effectOfSignal(symptom, signal, topology)));
}

function effectOfSignal(
  { kind: symptom, entity: affected, sinceMs }: Signal,
  signal: Signal,
  topology: Topology,
): number {
  const { kind, entity, metric, severity } = signal;
  if (entity.kind === 'queue' || metric === 'clock.offset') return effect.none;
  // A member that has long been gone costs no further elections.
  const isGone = kind === 'node-down' || kind === 'missing' || kind === 'not-ready' || kind === 'quorum-at-risk';
  if (symptom === 'leader-flapping' && isGone && sinceMs - signal.sinceMs > sameOnsetMs) return effect.none;
  if (isMemoryUsage(metric) || metric === 'cpu.utilization') return effect.possible;
  if (affected.kind !== 'queue') return severity === 'critical' ? effect.direct : effect.likely;
  if (kind === 'quorum-at-risk' && severity === 'critical')
    return replicaGroupsOfQueue(topology, affected.id).some(({ id }) => id === entity.id)
      ? effect.certain
      : effect.none;
  if (kind === 'trend-to-limit' || signalTraits[kind].from === 'text') return effect.possible;
  const isOutage = signalTraits[kind].instance !== undefined || kind === 'node-down' || kind === 'quorum-at-risk';
  if (isOutage && sinceMs - signal.sinceMs > sameOnsetMs) return effect.possible;
  const workloadId = entity.kind === 'instance' ? topology.instances.get(entity.id)?.workloadId : entity.id;
  // A consumer's fault takes capacity away, while a replica group with a quorum hides the loss of a member.
  return consumersOf(topology, affected.id).some(({ id }) => id === workloadId) ? effect.direct : effect.likely;
}

/** The lost quorums to which these signals' failed members contribute, whichever incident holds those signals. */
export function quorumsLostThrough(fault: readonly Signal[], raised: readonly Signal[], topology: Topology): Signal[] {
  const groups = fault
    .filter(
      ({ kind, entity, trust }) => entity.kind === 'instance' && signalTraits[kind].instance && trust !== 'pushed',
    )
    .flatMap(({ entity }) => topology.groupsOfInstance.get(entity.id) ?? []);
  if (groups.length === 0) return [];
  return lostQuorumsAmong(raised).filter(({ entity }) => groups.some(({ id }) => id === entity.id));
}

const lostQuorumsAmong = (raised: readonly Signal[]): Signal[] =>
  signalsOfKind(raised, 'quorum-at-risk').filter(({ severity }) => severity === 'critical');

/** The lost quorum that leaves a ready instance with nothing to do, because one of its queues is unavailable. */
export function quorumAwaitedBy(instanceId: string, raised: readonly Signal[], topology: Topology): Signal | undefined {
  const instance = topology.instances.get(instanceId);
  const lost = lostQuorumsAmong(raised);
  if (lost.length === 0 || instance?.ready !== true) return undefined;
  const groups = edgesFrom(topology.inventory.edges, { kind: 'workload', id: instance.workloadId })
    .filter(({ to }) => to.kind === 'queue')
    .flatMap(({ to }) => replicaGroupsOfQueue(topology, to.id));
  return lost.find(({ entity }) => groups.some(({ id }) => id === entity.id));
}

/** Whether every producer of a queue started shortly before `atMs`, and so is sending what has piled up meanwhile. */
export function areProducersCatchingUp(queueId: string, topology: Topology, atMs: number): boolean {
  const isNew = ({ startedAtMs }: Instance) => startedAtMs !== null && Math.abs(atMs - startedAtMs) <= catchUpMs;
  const runningOf = ({ id }: Workload) =>
    (topology.instancesOfWorkload.get(id) ?? []).filter(({ state }) => state === 'running');
  const producers = producersOf(topology, queueId).flatMap(runningOf);
  // If the consumers are all new too, the whole system has just started and nothing has piled up.
  return (
    producers.length > 0 && producers.every(isNew) && !consumersOf(topology, queueId).flatMap(runningOf).every(isNew)
  );
}

/** Whether more messages than usual arrive at the queue that a signal is about. */
export function haveArrivalsRisen(
  { entity, sinceMs }: Signal,
  raised: readonly Signal[],
  { series }: Monitor,
): boolean {
  return (
    signalsAbout(raised, { kind: 'queue', id: entity.id }).some(
      ({ id }) => id === `level-high:queue/${entity.id}:queue.enqueued`,
    ) || queueArrivalSurgeFactor(series, entity.id, sinceMs) !== null
  );
}

/** A rescheduled dependency's clients may look stalled for this long after it has started. */
const reconnectMs = 60_000;

/**
 * The signal that says why an instance is left without a workload that it depends on, or without any that sends it work: all
 * replicas of that are on nodes that are down, or have only just been rescheduled.
 */
export function lostNeighbourOf(
  instanceId: string,
  signals: readonly Signal[],
  topology: Topology,
  atMs: number,
): Signal | undefined {
  const down = signalsOfKind(signals, 'node-down');
  const instance = topology.instances.get(instanceId);
  if (down.length === 0 || instance?.ready !== true) return undefined;
  const outageOf = ({ nodeId, state, startedAtMs }: Instance) =>
    down.find(({ entity }) => entity.id === nodeId) ??
    (state === 'starting' || atMs - (startedAtMs ?? 0) < reconnectMs ? down[0] : undefined);
  const ofAll = <Item>(items: readonly Item[], reasonOf: (item: Item) => Signal | undefined) =>
    items.length > 0 && items.every(reasonOf) ? reasonOf(items[0]!) : undefined;
  const lossOf = (id: string) => ofAll(topology.instancesOfWorkload.get(id) ?? [], outageOf);
  // The entry is set before the senders are followed, so that workloads that call each other end the search.
  const reasons = new Map<string, Signal | undefined>();
  const whyIdle = (id: string): Signal | undefined => {
    if (reasons.has(id)) return reasons.get(id);
    reasons.set(id, undefined);
    const producers = queuesReadBy(topology, id).flatMap((queue) => producersOf(topology, queue.id));
    const senders = [...callersOf(topology, id), ...producers.map((producer) => producer.id)];
    const reason =
      workloadsNeededBy(topology, id)
        .map((needed) => lossOf(needed.id))
        .find(Boolean) ?? ofAll(senders, (sender) => lossOf(sender) ?? whyIdle(sender));
    reasons.set(id, reason);
    return reason;
  };
  return whyIdle(instance.workloadId);
}
