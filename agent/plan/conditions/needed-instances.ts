import type { EntityRef } from '../../../model/entity.ts';
import { isInstanceReady, type Queue } from '../../../model/inventory.ts';
import type { ClusterEvent } from '../../../model/observation.ts';
import { statement } from '../../../model/statement.ts';
import { findSeries, lastSampleValue } from '../../monitor/series-store.ts';
import { maxSampleGapMs, newestSampleAgeMs, ratePerSecond } from '../../monitor/series-window.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import { NoDataError, type PlaybookConditionFacts, requireTopology } from './condition-facts.ts';

/** Window for rates: long enough for two samples, and short enough to see the start of a surge. */
const rateOverMs = 20_000;
/** Target utilization of consumers, which keeps queueing short (target tracking typically uses 0.7 to 0.9). */
const busyAtMost = 0.85;
/** How far a steady growth in arrivals is extrapolated: somewhat longer than new workers take to start. */
const aheadMs = 300_000;
/** Target time for working off the backlog. */
const workOffMs = 300_000;
/** Replicas are added in multiples of this, so that a fluctuating estimate does not change the plan every time. */
const stepInstances = 2;
/** Consumers with less backlog than this are not saturated, so their rate does not show their capacity. */
const waitingAtLeastMs = 5_000;

/**
 * The number of consumers that a workload needs for its arrival rate and backlog, given their throughput at saturation.
 * The result is never below the desired count, and grows in steps of two.
 * @throws NoDataError if an arrival rate, queue depth or processing rate is unknown
 */
export function neededConsumerReplicas(facts: PlaybookConditionFacts, workloadId: string): number {
  const topology = requireTopology(facts);
  const ready = (topology.instancesOfWorkload.get(workloadId) ?? []).filter(isInstanceReady).length;
  const queues = queuesReadBy(topology, workloadId);
  const desired = topology.workloads.get(workloadId)?.desired ?? ready;
  if (queues.length === 0 || ready === 0)
    throw new NoDataError(statement('reads-no-queue-ready', { workload: workloadId }));
  if (queues.every(({ consumerPaused }) => consumerPaused)) return desired;
  const arrivalsPerS = queues.reduce((sum, { id }) => sum + expectedPerS(facts, id), 0);
  const { donePerS, depth, keepsUp } = queueThroughputOf(facts, queues);
  if (keepsUp) return desired;
  const perConsumerPerS = donePerS / ready;
  const toWorkOffPerS = depth / (workOffMs / 1_000);
  const needed = (arrivalsPerS + toWorkOffPerS) / perConsumerPerS / busyAtMost;
  // Measure the shortfall against ready replicas, so that replicas that are down are made up for too.
  const wanted = desired + stepInstances * Math.max(0, Math.ceil((needed - ready) / stepInstances));
  // A consumer without a partition would be idle.
  const partitions = queues.reduce((sum, queue) => sum + (queue.partitions ?? Number.POSITIVE_INFINITY), 0);
  const relieving =
    wanted > desired && ready === desired && queues.length === 1 ? nextPartitionStep(partitions, ready) : 0;
  return Math.min(Math.max(wanted, relieving), Math.max(desired, partitions), scaleOutCeiling(facts, workloadId));
}

/** The fewest consumers at which the busiest has one partition less. Any count below that leaves its backlog growing. */
function nextPartitionStep(partitions: number, consumers: number): number {
  return Number.isFinite(partitions) ? Math.ceil(partitions / Math.max(1, Math.ceil(partitions / consumers) - 1)) : 0;
}

/** Time for a restarted or moved replica to come back and report its normal processing rate. */
const settledAfterMs = 90_000;

/**
 * The highest replica count to scale to now: twice the ready replicas shortly after a restart, drain or scaling, and
 * otherwise unlimited. Measured rates overstate the need during that time.
 */
export function scaleOutCeiling(facts: PlaybookConditionFacts, workloadId: string): number {
  const { instancesOfWorkload, workloads } = requireTopology(facts);
  const members = instancesOfWorkload.get(workloadId) ?? [];
  const isRecent = (atMs: number | null) => atMs !== null && facts.nowMs - atMs < settledAfterMs;
  const isDisruption = ({ name, entity }: ClusterEvent) =>
    name === 'workload.scaled'
      ? entity.id === workloadId
      : name === 'node.cordoned' && members.some(({ nodeId }) => nodeId === entity.id);
  const isUnsettled =
    members.some(({ state, startedAtMs }) => state === 'starting' || isRecent(startedAtMs)) ||
    facts.monitor.events.some((event) => isRecent(event.observedAtMs) && isDisruption(event));
  const twice = 2 * members.filter(isInstanceReady).length;
  // The cap does not apply if fewer than half of the desired replicas are ready.
  return isUnsettled && twice >= (workloads.get(workloadId)?.desired ?? 0) ? twice : Number.POSITIVE_INFINITY;
}

/**
 * Whether a workload's backlog is less than five seconds of work.
 * @throws NoDataError if a queue depth or processing rate is unknown
 */
export function keepsUpWithQueues(facts: PlaybookConditionFacts, workloadId: string): boolean {
  const queues = queuesReadBy(requireTopology(facts), workloadId);
  if (queues.length === 0) throw new NoDataError(statement('reads-no-queue', { workload: workloadId }));
  return queueThroughputOf(facts, queues).keepsUp;
}

/** Throughput and backlog summed over all queues of one workload, whose consumers read from any of them. */
export function queueThroughputOf(
  facts: PlaybookConditionFacts,
  queues: readonly Queue[],
): { donePerS: number; depth: number; keepsUp: boolean } {
  let [donePerS, depth] = [0, 0];
  for (const { id } of queues) {
    donePerS += counterRateOf(facts, { kind: 'queue', id }, 'queue.dequeued');
    depth += lastSampleValue(facts.monitor.series, seriesOf(facts, { kind: 'queue', id }, 'queue.depth')) ?? 0;
  }
  if (donePerS <= 0) throw new NoDataError(statement('nothing-finished', { queues: queues.map(({ id }) => id) }));
  return { donePerS, depth, keepsUp: depth < (donePerS * waitingAtLeastMs) / 1_000 };
}

/**
 * Expected arrival rate of a queue in `aheadMs`, extrapolated from the last two minutes. It is at most twice the
 * current rate.
 */
function expectedPerS(facts: PlaybookConditionFacts, queueId: string): number {
  const queue: EntityRef = { kind: 'queue', id: queueId };
  const now = counterRateOf(facts, queue, 'queue.enqueued');
  const id = seriesOf(facts, queue, 'queue.enqueued');
  const overMs = 60_000;
  const last = ratePerSecond(facts.monitor.series, id, facts.nowMs, overMs);
  const before = ratePerSecond(facts.monitor.series, id, facts.nowMs - overMs, overMs);
  const growth = last === null || before === null ? 0 : Math.max(0, last - before) * (aheadMs / overMs);
  return now + Math.min(growth, now);
}

/**
 * A counter's rate per second.
 * @throws NoDataError if there are too few samples
 */
export function counterRateOf(facts: PlaybookConditionFacts, entity: EntityRef, metric: string): number {
  const { monitor, nowMs } = facts;
  const id = seriesOf(facts, entity, metric);
  const rate = ratePerSecond(monitor.series, id, nowMs, maxSampleGapMs(monitor.series, id, rateOverMs));
  if (rate === null) throw new NoDataError(statement('few-samples-of', { metric, entity: entity.id }));
  return rate;
}

function seriesOf({ monitor, nowMs }: PlaybookConditionFacts, entity: EntityRef, metric: string) {
  const id = findSeries(monitor.series, entity, metric);
  if (id === null || newestSampleAgeMs(monitor.series, id, nowMs) > maxSampleGapMs(monitor.series, id, rateOverMs))
    throw new NoDataError(statement('metric-unknown', { metric, entity: entity.id }));
  return id;
}
