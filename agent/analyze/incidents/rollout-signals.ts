import type { EntityRef } from '../../../model/entity.ts';
import type { Signal } from '../../../model/signal.ts';
import { minuteMs } from '../../../model/time.ts';
import { eventsAbout } from '../../monitor/event-queues.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { findSeries, lastSampleValue } from '../../monitor/series-store.ts';
import { consumersOf, type Topology } from '../../monitor/topology.ts';
import { compareRollout } from '../rollout-regression.ts';
import { isTaskQueue } from '../services/service-graph.ts';
import { areProducersCatchingUp, haveArrivalsRisen } from './symptoms.ts';
import { catchUpMs, changeShowsWithinMs } from './timing.ts';

/** A rebalance delays no message by more than this. */
const delayMsMax = minuteMs;
/** Differences between versions below these are noise. */
const noise = { slowerFactor: 1.1, addedErrorRatio: 0.01 };

const rollouts = ['workload.deployed', 'config.changed'];

/** The workload's newest change of these kinds that came shortly before the signal. */
function changeBefore({ sinceMs }: Signal, workloadId: string, monitor: Monitor, names: readonly string[]) {
  // Events are read, because the signal `changed` keeps the time of the first change in an hour.
  return eventsAbout(monitor, workloadId).findLast(
    ({ name, observedAtMs }) =>
      names.includes(name) && sinceMs >= observedAtMs && sinceMs - observedAtMs <= changeShowsWithinMs,
  );
}

/** Errors that follow a rollout reach one replica after another, so they are the workload's from the first one on. */
export function rolledOutWorkloadOf(signal: Signal, monitor: Monitor, topology: Topology): EntityRef | null {
  if (signal.entity.kind !== 'instance' || signal.metric !== 'work.errors') return null;
  const workloadId = topology.instances.get(signal.entity.id)?.workloadId ?? '';
  return changeBefore(signal, workloadId, monitor, rollouts)?.entity ?? null;
}

/** Whether a queue's signal began right after a rollout of its consumers did. */
export function followsConsumerRollout(signal: Signal, monitor: Monitor, topology: Topology): boolean {
  if (signal.entity.kind !== 'queue') return false;
  return consumersOf(topology, signal.entity.id).some(({ id }) => {
    const rollout = changeBefore(signal, id, monitor, rollouts);
    return rollout !== undefined && signal.sinceMs - rollout.observedAtMs <= catchUpMs;
  });
}

interface Scope {
  readonly signals: readonly Signal[];
  readonly monitor: Monitor;
  readonly nowMs: number;
}

/**
 * True for the short backlog and the uneven load that replacing or removing replicas always causes. Such a signal
 * opens no incident, unless the new replicas work worse than the old ones. Errors and SLO burn are never expected.
 */
export function isExpectedOfRollout(signal: Signal, scope: Scope, topology: Topology): boolean {
  const { kind, entity, metric } = signal;
  if (kind === 'peer-outlier' && (metric === 'cpu.utilization' || metric === 'work.completed'))
    return isSettling(signal, topology.instances.get(entity.id)?.workloadId ?? '', scope, topology);
  // The detector has already allowed for the restarts around a task queue.
  if (kind !== 'backlog-growing' || isTaskQueue(topology, entity)) return false;
  // If consumers were disrupted as well, as by a drain, the producers' restart is not the whole story.
  const areConsumersSteady = consumersOf(topology, entity.id)
    .flatMap(({ id }) => topology.instancesOfWorkload.get(id) ?? [])
    .every(({ state, startedAtMs }) => state === 'running' && scope.nowMs - (startedAtMs ?? 0) > catchUpMs);
  if (areConsumersSteady && areProducersCatchingUp(entity.id, topology, scope.nowMs)) return true;
  if (!consumersOf(topology, entity.id).some(({ id }) => isSettling(signal, id, scope, topology))) return false;
  const { series } = scope.monitor;
  const age = findSeries(series, entity, 'queue.oldest_age');
  return (
    (!haveArrivalsRisen(signal, scope.signals, scope.monitor) || wasSurgeAbsorbed(signal, scope, topology)) &&
    (age === null || lastSampleValue(series, age)! <= delayMsMax)
  );
}

/** Whether the consumers had long kept up with the higher arrivals when their rollout began. */
function wasSurgeAbsorbed(backlog: Signal, { signals, monitor }: Scope, topology: Topology): boolean {
  const rise = signals.find(({ id }) => id === `level-high:queue/${backlog.entity.id}:queue.enqueued`);
  return consumersOf(topology, backlog.entity.id).some(({ id }) => {
    const rollout = changeBefore(backlog, id, monitor, rollouts);
    return rise !== undefined && rollout !== undefined && rollout.observedAtMs - rise.sinceMs > catchUpMs;
  });
}

function isSettling(signal: Signal, workloadId: string, scope: Scope, topology: Topology): boolean {
  const { monitor, nowMs } = scope;
  const rollout = changeBefore(signal, workloadId, monitor, rollouts);
  if (rollout === undefined) {
    const scaled = changeBefore(signal, workloadId, monitor, ['workload.scaled']);
    return scaled !== undefined && Math.abs(nowMs - scaled.observedAtMs) <= delayMsMax;
  }
  const starts = (topology.instancesOfWorkload.get(workloadId) ?? []).map(({ startedAtMs }) => startedAtMs ?? 0);
  if (
    Math.abs(nowMs - rollout.observedAtMs) > changeShowsWithinMs ||
    nowMs - Math.max(rollout.observedAtMs, ...starts) > catchUpMs
  )
    return false;
  const found = compareRollout(monitor.series, topology, { workloadId, atMs: rollout.observedAtMs }, nowMs);
  return found === null || (found.slowerFactor < noise.slowerFactor && found.addedErrorRatio < noise.addedErrorRatio);
}
