import { drawArrivals } from './arrivals.ts';
import { sampleRemainingFaultMs } from './fault-duration.ts';
import type { FlowModel, TwinInstance, TwinQueue, TwinReplicaGroup, WorkerPool } from './flow-model.ts';
import type { RandomStream } from './kernel/random.ts';
import { neededShare, unseenForMs } from './unseen-outages.ts';

/** One random draw of all uncertain quantities. The runs with and without the plan share it. */
export interface SampledScenario {
  /** Arrivals per queue and step. */
  readonly arrivals: readonly Float64Array[];
  /** For each queue, a random factor near 1 that models the error in the estimated consumer capacity. */
  readonly capacity: Float64Array;
  /** For each queue, a random factor near 1 that models the error in the predicted message age. */
  readonly ages: Float64Array;
  /** How much each queue's message age has grown since it was last measured. */
  readonly unseenAgeMs: Float64Array;
  /** Memory growth per step of each instance. */
  readonly growth: Float64Array;
  /** Disk usage growth per step of each node. */
  readonly fills: Float64Array;
  /** Start-up time of each instance, from the API call until it works. */
  readonly startMs: Float64Array;
  /** When each unreachable instance returns by itself; infinite if it does not. */
  readonly backMs: Float64Array;
  /** When each slow instance recovers its normal speed; infinite for the others. */
  readonly healthyFromMs: Float64Array;
  /** When packet loss ends by itself, ms. */
  readonly packetLossEndsMs: number;
  /** Time from the loss of each group's leader until the next one serves. */
  readonly failoverMs: Float64Array;
  /** Time until a stuck consumer's messages are reassigned. */
  readonly handoverMs: number;
  /** Time until a dead consumer's partitions are reassigned. */
  readonly sessionMs: number;
  readonly rebootMs: number;
  /** Start and end time of each queue's hot key. */
  readonly hotKeyMs: readonly (readonly [from: number, until: number])[];
  /**
   * Random error added to a nonzero SLO violation time, because the simulation's time steps are too coarse to time it
   * exactly.
   */
  readonly lossErrorMs: number;
  /**
   * Time from the rehearsal to the plan's first action, for guard waits, re-reading the cluster state and the API call.
   */
  readonly delayMs: number;
  /** The period of each autoscaler; infinite if it does not react. */
  readonly autoscalesEveryMs: readonly number[];
  /** What an outage does that the metrics do not show yet, and for how long they will not. */
  readonly unseen: { readonly stopsWorkers: boolean; readonly stopsRequests: boolean; readonly forMs: number };
  /** How long callers wait for an answer. */
  readonly timeoutMs: number;
  /** For each queue, the seed of its pool's service times. */
  readonly poolSeeds: readonly number[];
  /** For each queue, the mean of each step's arrivals. */
  readonly rates: readonly Float64Array[];
}

/** Ranges of timings that the twin assumes if nothing was measured. A rehearsal lists those that it used. */
export const twinAssumedTimings = {
  failoverMs: [4_000, 10_000],
  handoverMs: [10_000, 600_000],
  /** Kafka's `session.timeout.ms` is 45 s, and was 10 s before version 3. */
  sessionMs: [5_000, 45_000],
  rebootMs: [40_000, 180_000],
  delayMs: [0, 35_000],
  autoscalesEveryMs: [30_000, 120_000],
  timeoutMs: [1_000, 60_000],
} as const;
/**
 * Assumed fraction of plans that start at once, because their cause has already lasted as long as the guard requires.
 */
const atOnceShare = 0.5;
/** Relative standard deviation of an instance's estimated capacity. */
const capacitySd = 0.007;
const sharedCapacitySd = { seen: 0.05, unseen: 0.15 };
/** Relative standard deviation of the modelled message age. */
const ageSd = 0.04;
/** Assumed probability that an unreachable node is only cut off from the network, and so comes back by itself. */
const partitionedShare = 0.5;
/** An instance below this share of its peers' capacity counts as slow. */
const slowShare = 0.8;

export function isSlowInstance({ works, isPooled, perStep, healthyPerStep: soundPerStep }: TwinInstance): boolean {
  return works && !isPooled && perStep <= slowShare * soundPerStep;
}

export function sampleTwinScenario(model: FlowModel, steps: number, random: RandomStream): SampledScenario {
  const between = ([low, high]: readonly [number, number]) => random.between(low, high);
  const scaleBetween = ([low, high]: readonly [number, number]) => low * (high / low) ** random.next();
  const growing = (one: { readonly growthPerStep: number; readonly growthSdPerStep: number }) =>
    Math.max(0, one.growthPerStep + one.growthSdPerStep * random.normal());
  const loads = model.queues.map((queue) => drawArrivals(queue.arrivals, steps, random));
  return {
    arrivals: loads.map(({ counts }) => counts),
    rates: loads.map(({ rates }) => rates),
    unseen: hasUnseenOutage(model) ? unseenOutage(random) : allSeen,
    poolSeeds: model.queues.map(({ pool }) => (pool ? random.next() : 0)),
    autoscalesEveryMs: model.autoscalers.map(({ reactsShare }) =>
      random.next() < reactsShare ? between(twinAssumedTimings.autoscalesEveryMs) : Number.POSITIVE_INFINITY,
    ),
    timeoutMs: model.requests.some(({ hops }) => hops.length > 0) ? scaleBetween(twinAssumedTimings.timeoutMs) : 0,
    capacity: Float64Array.from(model.queues, (queue) =>
      queue.pool ? speedFactor(queue.pool, random) : capacityFactor(queue, random),
    ),
    ages: Float64Array.from(model.queues, () => Math.max(0.5, 1 + ageSd * random.normal())),
    unseenAgeMs: Float64Array.from(model.queues, ({ unseenAgeMs }) => between(unseenAgeMs)),
    growth: Float64Array.from(model.instances, growing),
    fills: Float64Array.from(model.nodes, growing),
    startMs: startMs(model, random),
    backMs: backMs(model, random),
    healthyFromMs: healthyFromMs(model, random),
    failoverMs: Float64Array.from(model.groups, (group) => between(failoverTimeRangeMs(group))),
    handoverMs: handover(model, random),
    sessionMs: scaleBetween(twinAssumedTimings.sessionMs),
    rebootMs: between(twinAssumedTimings.rebootMs),
    delayMs: random.next() < atOnceShare ? twinAssumedTimings.delayMs[0] : between(twinAssumedTimings.delayMs),
    packetLossEndsMs: packetLossEndsMs(model, random),
    lossErrorMs: (model.stepMs / 2) * random.normal(),
    hotKeyMs: model.queues.map(({ hotKey }) => [
      0,
      hotKey === null ? 0 : sampleRemainingFaultMs(hotKey.steps * model.stepMs, random),
    ]),
  };
}

export const allSeen = { stopsWorkers: false, stopsRequests: false, forMs: 0 };

export const hasUnseenOutage = ({ requests, instances }: FlowModel): boolean =>
  requests.some(({ lags }) => lags) || instances.some(({ mayNeed }) => mayNeed?.length);

function unseenOutage(random: RandomStream): SampledScenario['unseen'] {
  return {
    stopsWorkers: random.next() < neededShare.byWorkers,
    stopsRequests: random.next() < neededShare.byRequests,
    forMs: random.between(0, unseenForMs),
  };
}

/** Consumers of a shared queue fetch between items. That time is not in their durations, and shows only in a backlog. */
function capacityFactor({ partitions, efficiency }: TwinQueue, random: RandomStream): number {
  const error = random.normal();
  if (partitions !== null) return Math.max(0.5, 1 + capacitySd * error);
  return Math.exp(efficiency === 1 ? -sharedCapacitySd.unseen * Math.abs(error) : sharedCapacitySd.seen * error);
}

function speedFactor({ speedSd, isAssumed, provenEach, healthyEach }: WorkerPool, random: RandomStream): number {
  if (!isAssumed) return Math.exp(speedSd * random.normal());
  // From a little more than the workers have shown, to twice what is assumed.
  const least = Math.min(1, Math.max(0.75, provenEach / healthyEach || 0));
  return least * (2 / least) ** random.next();
}

/** The observed failover times, widened because there are few samples; the default range if there are none. */
export function failoverTimeRangeMs({ failoversMs }: TwinReplicaGroup): readonly [number, number] {
  if (failoversMs.length === 0) return twinAssumedTimings.failoverMs;
  return [0.6 * Math.min(...failoversMs), 1.6 * Math.max(...failoversMs)];
}

/** Samples each instance's start-up time. Replicas of a workload share one value, because they run the same image. */
function startMs({ instances }: FlowModel, random: RandomStream): Float64Array {
  const byWorkload = new Map<string, number>();
  return Float64Array.from(instances, ({ workloadId, shape }) => {
    const drawn = byWorkload.get(workloadId) ?? random.between(...shape.startMs);
    byWorkload.set(workloadId, drawn);
    return drawn;
  });
}

/** Samples when each unreachable instance comes back by itself. Instances on the same node share one value. */
function backMs({ instances }: FlowModel, random: RandomStream): Float64Array {
  const byNode = new Map<string, number>();
  return Float64Array.from(instances, ({ works, state, nodeId, silentMs }) => {
    if (works || state !== 'unknown') return Number.POSITIVE_INFINITY;
    const known = byNode.get(nodeId);
    if (known !== undefined) return known;
    const durationMs = sampleRemainingFaultMs(silentMs, random);
    const drawn = random.next() < partitionedShare ? durationMs : Number.POSITIVE_INFINITY;
    byNode.set(nodeId, drawn);
    return drawn;
  });
}

function healthyFromMs({ instances }: FlowModel, random: RandomStream): Float64Array {
  const byNode = new Map<string, number>();
  return Float64Array.from(instances, (one) => {
    if (!isSlowInstance(one)) return Number.POSITIVE_INFINITY;
    const drawn = byNode.get(one.nodeId) ?? sampleRemainingFaultMs(one.slowForMs, random);
    byNode.set(one.nodeId, drawn);
    return drawn;
  });
}

function packetLossEndsMs({ instances }: FlowModel, random: RandomStream): number {
  const soFarMs = instances.reduce((most, { link }) => Math.max(most, link?.sinceMs ?? 0), 0);
  return soFarMs === 0 ? 0 : sampleRemainingFaultMs(soFarMs, random);
}

/**
 * Randomly draws the remaining time until a stuck consumer's messages are reassigned. The total wait is log-uniform
 * from 10 s to 10 min, and longer than the wait so far.
 */
function handover({ queues }: FlowModel, random: RandomStream): number {
  const durationMs = Math.max(...queues.map(({ ageMs }) => ageMs), 0);
  const [low, high] = twinAssumedTimings.handoverMs;
  return (
    Math.max(low, durationMs) * (Math.max(high, 2 * durationMs) / Math.max(low, durationMs)) ** random.next() -
    durationMs
  );
}
