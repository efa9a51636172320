import { isInstanceReady, type Queue } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { median } from '../../analyze/detectors/statistics.ts';
import { consumersOf, queuesReadBy, queuesWrittenBy } from '../../monitor/topology.ts';
import { NoDataError, type PlaybookConditionFacts, requireTopology } from './condition-facts.ts';
import { counterRateOf, queueThroughputOf, scaleOutCeiling } from './needed-instances.ts';

/**
 * A consumer with more than this multiple of the others' load is assumed to have a hot key. Smaller differences come
 * from uneven partition assignment.
 */
const skewMax = 1.5;
/** The rates of equally loaded consumers differ by up to this factor. */
const rateNoise = 1.1;
/** Target utilization of the busiest consumer, which leaves capacity to work off its backlog. */
const utilizationMax = 0.85;
/** The shed ratio is rounded up to tenths, so that a fluctuating estimate does not keep changing the plan. */
const stepsPerWhole = 10;
/** Maximum share of the load to shed. */
const shedRatioMax = 0.8;

interface ConsumerRates {
  /** Items per second of the busiest consumer, and the median of the others. */
  readonly mostPerS: number;
  readonly othersPerS: number;
  readonly others: number;
}

/**
 * Processing rates of a queue's busiest consumer and of the others.
 * @throws NoDataError with fewer than three consumers, because two cannot show which is the outlier
 */
function consumerRatesOf(facts: PlaybookConditionFacts, { id }: Queue): ConsumerRates {
  const topology = requireTopology(facts);
  const consumers = consumersOf(topology, id).flatMap((one) => topology.instancesOfWorkload.get(one.id) ?? []);
  const rates = consumers
    .filter(isInstanceReady)
    .map((one) => counterRateOf(facts, { kind: 'instance', id: one.id }, 'work.completed'));
  const [mostPerS, ...others] = rates.toSorted((a, b) => b - a);
  if (mostPerS === undefined || others.length < 2) throw new NoDataError(statement('few-readers', { queue: id }));
  return { mostPerS, othersPerS: median(others), others: others.length };
}

function outputQueues(facts: PlaybookConditionFacts, workloadId: string): readonly Queue[] {
  const queues = queuesWrittenBy(requireTopology(facts), workloadId);
  if (queues.length === 0) throw new NoDataError(statement('writes-no-queue', { workload: workloadId }));
  return queues;
}

/**
 * Whether each queue that a workload writes to has less than five seconds of backlog.
 * @throws NoDataError
 */
export function consumersKeepUp(facts: PlaybookConditionFacts, workloadId: string): boolean {
  return outputQueues(facts, workloadId).every((queue) => queueThroughputOf(facts, [queue]).keepsUp);
}

/**
 * Whether no consumer of a workload's messages has far more load than the others.
 * @throws NoDataError
 */
export function isConsumedEvenly(facts: PlaybookConditionFacts, workloadId: string): boolean {
  return outputQueues(facts, workloadId).every((queue) => {
    const { mostPerS, othersPerS } = consumerRatesOf(facts, queue);
    return mostPerS <= skewMax * othersPerS;
  });
}

/**
 * Share of a workload's messages to shed, in steps of 0.1, so that the busiest consumer catches up. Returns 0 if that
 * consumer already keeps up.
 * @throws NoDataError
 */
export function hotKeyShedRatio(facts: PlaybookConditionFacts, workloadId: string): number {
  const ratios = outputQueues(facts, workloadId).map((queue) => {
    const { mostPerS, othersPerS, others } = consumerRatesOf(facts, queue);
    const busiestArrivalsPerS =
      counterRateOf(facts, { kind: 'queue', id: queue.id }, 'queue.enqueued') - others * othersPerS;
    return busiestArrivalsPerS <= mostPerS ? 0 : 1 - (utilizationMax * mostPerS) / busiestArrivalsPerS;
  });
  return Math.min(shedRatioMax, Math.ceil(Math.max(...ratios) * stepsPerWhole) / stepsPerWhole);
}

/**
 * The smallest number of consumers at which the one with the hot partition keeps up, because it has fewer other
 * partitions to read. Returns the current count if it already keeps up or no count would help.
 * @throws NoDataError
 */
export function replicasToIsolateHotKey(facts: PlaybookConditionFacts, workloadId: string): number {
  const topology = requireTopology(facts);
  const desired = topology.workloads.get(workloadId)?.desired ?? 0;
  const counts = queuesReadBy(topology, workloadId).map((queue) => {
    const partitions = queue.partitions ?? 0;
    const { mostPerS, othersPerS, others } = consumerRatesOf(facts, queue);
    const busiestArrivalsPerS =
      counterRateOf(facts, { kind: 'queue', id: queue.id }, 'queue.enqueued') - others * othersPerS;
    if (busiestArrivalsPerS <= mostPerS || partitions <= desired) return desired;
    // If partition counts explain the busiest consumer's lead, the backlog is that of a slow consumer.
    const unevenness = Math.ceil(partitions / desired) / Math.floor(partitions / desired);
    if (mostPerS <= Math.min(skewMax, rateNoise * unevenness) * othersPerS) return desired;
    const perPartitionPerS = (othersPerS * (others + 1)) / partitions;
    const hotPerS = busiestArrivalsPerS - othersPerS;
    if (hotPerS + perPartitionPerS > mostPerS) return desired;
    const partitionsEach = Math.max(1, Math.floor((utilizationMax * mostPerS - hotPerS) / perPartitionPerS));
    return Math.ceil(partitions / partitionsEach);
  });
  return Math.min(scaleOutCeiling(facts, workloadId), Math.max(desired, ...counts));
}

/** Uneven partition counts explain up to twice the load of the other consumers. */
const hotKeySkewMin = 2.5;

/** Whether one consumer is known to do far more than the others. */
export function hasOneBusyConsumer(facts: PlaybookConditionFacts, workloadId: string): boolean {
  try {
    return queuesReadBy(requireTopology(facts), workloadId).some((queue) => {
      const { mostPerS, othersPerS } = consumerRatesOf(facts, queue);
      return mostPerS > hotKeySkewMin * othersPerS;
    });
  } catch (error) {
    if (error instanceof NoDataError) return false;
    throw error;
  }
}
