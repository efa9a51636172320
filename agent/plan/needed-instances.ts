import type { EntityRef } from '../../model/entity.ts';
import { isReady, type Queue } from '../../model/inventory.ts';
import type { ClusterEvent } from '../../model/observation.ts';
import { stated } from '../../model/statement.ts';
import { findSeries, lastValue } from '../monitor/series-store.ts';
import { freshnessMs, ratePerSecond, sampleSpanMs } from '../monitor/series-window.ts';
import { queuesReadBy } from '../monitor/topology.ts';
import { type ConditionFacts, NoData, topologyIn } from './condition-facts.ts';

/** Rates are taken over this: long enough for two samples, short enough to see the start of a surge, ms. */
const rateOverMs = 20_000;
/** Share of their time that readers may be busy, so that waiting stays short (target tracking usually takes 0.7 to 0.9). */
const busyAtMost = 0.85;
/** How far ahead a steady growth of arrivals is followed, ms: until the next workers could be there and some more. */
const aheadMs = 300_000;
/** What waits is to be worked off within this, ms. */
const workOffMs = 300_000;
/** Asked for in steps of so many, so that a number that wavers does not make every plan a new one. */
const stepInstances = 2;
/** Readers with less work waiting than this take are not at their limit, ms: their pace says nothing about what they could do. */
const waitingAtLeastMs = 5_000;

/**
 * How many readers a workload needs, for what now arrives in its queues and to work off what waits there, by the pace that
 * its ready readers have while they are at their limit (utilisation law): the present number, or that and some pairs more.
 * @throws NoData where an arrival, a depth or a pace is not known
 */
export function neededInstances(facts: ConditionFacts, workloadId: string): number {
  const topology = topologyIn(facts);
  const ready = (topology.instancesOfWorkload.get(workloadId) ?? []).filter(isReady).length;
  const queues = queuesReadBy(topology, workloadId);
  const desired = topology.workloads.get(workloadId)?.desired ?? ready;
  if (queues.length === 0 || ready === 0) throw new NoData(stated('reads-no-queue-ready', { workload: workloadId }));
  const arrivalsPerS = queues.reduce((sum, { id }) => sum + expectedPerS(facts, id), 0);
  const { donePerS, depth, keepsUp } = workOf(facts, queues);
  if (keepsUp) return desired;
  const perReaderPerS = donePerS / ready;
  const toWorkOffPerS = depth / (workOffMs / 1_000);
  const needed = (arrivalsPerS + toWorkOffPerS) / perReaderPerS / busyAtMost;
  // What is down counts for nothing, so it is asked for again.
  const wanted = desired + stepInstances * Math.max(0, Math.ceil((needed - ready) / stepInstances));
  // A reader without a partition has nothing to do.
  const partitions = queues.reduce((sum, queue) => sum + (queue.partitions ?? Number.POSITIVE_INFINITY), 0);
  return Math.min(wanted, Math.max(desired, partitions), replicasMax(facts, workloadId));
}

/** A replica that was stopped or moved is back, and has shown its pace, within this, ms. */
const settledAfterMs = 90_000;

/**
 * The most replicas to scale to now. Just after a restart, drain or scale-in that is twice the ready ones: their pace still
 * overstates the need, and more would leave under half of the desired replicas ready while the last disruption is being verified.
 */
export function replicasMax(facts: ConditionFacts, workloadId: string): number {
  const { instancesOfWorkload, workloads } = topologyIn(facts);
  const members = instancesOfWorkload.get(workloadId) ?? [];
  const isRecent = (atMs: number | null) => atMs !== null && facts.nowMs - atMs < settledAfterMs;
  const isDisruption = ({ name, entity }: ClusterEvent) =>
    name === 'workload.scaled'
      ? entity.id === workloadId
      : name === 'node.cordoned' && members.some(({ nodeId }) => nodeId === entity.id);
  const isUnsettled =
    members.some(({ state, startedAtMs }) => state === 'starting' || isRecent(startedAtMs)) ||
    facts.monitor.events.some((event) => isRecent(event.observedAtMs) && isDisruption(event));
  const twice = 2 * members.filter(isReady).length;
  // With under half of them ready already, any help is better than none.
  return isUnsettled && twice >= (workloads.get(workloadId)?.desired ?? 0) ? twice : Number.POSITIVE_INFINITY;
}

/** Whether less waits in a workload's queues than its readers take in five seconds. @throws NoData as above */
export function keepsUp(facts: ConditionFacts, workloadId: string): boolean {
  const queues = queuesReadBy(topologyIn(facts), workloadId);
  if (queues.length === 0) throw new NoData(stated('reads-no-queue', { workload: workloadId }));
  return workOf(facts, queues).keepsUp;
}

/** The work in all queues of one workload: its readers take from whichever has some. */
export function workOf(
  facts: ConditionFacts,
  queues: readonly Queue[],
): { donePerS: number; depth: number; keepsUp: boolean } {
  let [donePerS, depth] = [0, 0];
  for (const { id } of queues) {
    donePerS += paceOf(facts, { kind: 'queue', id }, 'queue.dequeued');
    depth += lastValue(facts.monitor.series, seriesOf(facts, { kind: 'queue', id }, 'queue.depth')) ?? 0;
  }
  if (donePerS <= 0) throw new NoData(stated('nothing-finished', { queues: queues.map(({ id }) => id) }));
  return { donePerS, depth, keepsUp: depth < (donePerS * waitingAtLeastMs) / 1_000 };
}

/** Arrivals as they are now, and what they grow by until `aheadMs` if they go on growing as in the last two minutes; twice as many at most. */
function expectedPerS(facts: ConditionFacts, queueId: string): number {
  const queue: EntityRef = { kind: 'queue', id: queueId };
  const now = paceOf(facts, queue, 'queue.enqueued');
  const id = seriesOf(facts, queue, 'queue.enqueued');
  const overMs = 60_000;
  const last = ratePerSecond(facts.monitor.series, id, facts.nowMs, overMs);
  const before = ratePerSecond(facts.monitor.series, id, facts.nowMs - overMs, overMs);
  const growth = last === null || before === null ? 0 : Math.max(0, last - before) * (aheadMs / overMs);
  return now + Math.min(growth, now);
}

/** Growth of a counter a second. @throws NoData where it is not known well enough */
export function paceOf(facts: ConditionFacts, entity: EntityRef, metric: string): number {
  const { monitor, nowMs } = facts;
  const id = seriesOf(facts, entity, metric);
  const pace = ratePerSecond(monitor.series, id, nowMs, sampleSpanMs(monitor.series, id, rateOverMs));
  if (pace === null) throw new NoData(stated('few-samples-of', { metric, entity: entity.id }));
  return pace;
}

function seriesOf({ monitor, nowMs }: ConditionFacts, entity: EntityRef, metric: string) {
  const id = findSeries(monitor.series, entity, metric);
  if (id === null || freshnessMs(monitor.series, id, nowMs) > sampleSpanMs(monitor.series, id, rateOverMs))
    throw new NoData(stated('metric-unknown', { metric, entity: entity.id }));
  return id;
}
