import { seedBacklog } from './backlog.ts';
import type { FlowModel, TwinInstance, TwinQueue } from './flow-model.ts';
import { RandomStream } from './kernel/random.ts';
import {
  createPartitionBacklogs,
  type PartitionBacklogs,
  rebalanceSimulatedPartitions,
  stuckPartitionIndex,
} from './lanes.ts';
import type { PoolState } from './pool-queueing.ts';
import type { SampledScenario } from './sampled-scenario.ts';

/** State of one simulated future of the cluster, created from the model. Times are ms from now. */
export interface SimulatedClusterState {
  /** The time from which each instance works; infinite while it is down. */
  readonly upFromMs: Float64Array;
  readonly perStep: Float64Array;
  /** 1 for each instance that loses packets. */
  readonly lossy: Uint8Array;
  readonly memory: Float64Array;
  readonly growth: Float64Array;
  /** For each stuck or dead consumer, the time until which its messages stay assigned to it; -1 for other instances. */
  readonly holdsUntilMs: Float64Array;
  readonly leader: Int32Array;
  readonly servesFromMs: Float64Array;
  readonly paused: Uint8Array;
  readonly stuckFromMs: Float64Array;
  readonly loadFactor: Float64Array;
  /** For each queue, 1 if load shedding is temporary and ends once the backlog is gone. */
  readonly untilDrained: Uint8Array;
  /** Free space on each node's disk, bytes. */
  readonly freeBytes: Float64Array;
  readonly lanes: readonly PartitionBacklogs[];
  readonly pools: readonly (PoolState | undefined)[];
  readonly ageMs: Float64Array;
  /** For each queue, what each of its consumers can finish in the current time step. Reused in every step. */
  readonly capacities: readonly number[][];
}

export function createSimulatedClusterState(
  model: FlowModel,
  scenario: SampledScenario,
  steps: number,
): SimulatedClusterState {
  const { instances, queues, groups, nodes } = model;
  const upFromMs = new Float64Array(
    instances.map((one, i) => (one.works ? 0 : one.state === 'starting' ? scenario.startMs[i]! : scenario.backMs[i]!)),
  );
  const holdsUntilMs = new Float64Array(
    instances.map((one) => {
      if (one.holdsMessages) return scenario.handoverMs;
      return one.works || !ownsPartitions(model, one) ? -1 : scenario.sessionMs - one.silentMs;
    }),
  );
  return {
    upFromMs,
    perStep: new Float64Array(instances.map((one) => one.perStep)),
    lossy: new Uint8Array(instances.map((one) => (one.isLossy ? 1 : 0))),
    memory: new Float64Array(instances.map((one) => one.memoryBytes)),
    growth: scenario.growth.slice(),
    holdsUntilMs,
    leader: new Int32Array(groups.map((group) => group.leader)),
    servesFromMs: new Float64Array(groups.map((group, i) => (group.leader === -1 ? scenario.failoverMs[i]! : 0))),
    paused: new Uint8Array(queues.map((queue) => (queue.paused ? 1 : 0))),
    stuckFromMs: new Float64Array(queues.map((queue) => queue.stuckFromMs)),
    loadFactor: new Float64Array(queues.length).fill(1),
    untilDrained: new Uint8Array(queues.length),
    freeBytes: new Float64Array(nodes.map((node) => node.freeBytes)),
    lanes: queues.map((queue) => initialLanes(model, queue, holdsUntilMs, steps)),
    pools: queues.map((queue, q) => initialPool(model, queue, scenario.poolSeeds[q])),
    ageMs: new Float64Array(queues.map((queue) => queue.ageMs)),
    capacities: queues.map(({ readers }) => readers.map(() => Number.NaN)),
  };
}

/** New messages wait for such a consumer even while it is dead. Those of a shared queue go to whichever one fetches. */
export function ownsPartitions({ inventory }: FlowModel, { consumes }: TwinInstance): boolean {
  const queue = inventory.queues[consumes];
  // Kafka's queues may come without their number of partitions.
  return queue?.partitions !== undefined || queue?.kind === 'topic' || queue?.kind === 'consumer-group';
}

function initialPool({ instances }: FlowModel, { pool, readers, depth }: TwinQueue, seed = 0): PoolState | undefined {
  if (pool === undefined) return undefined;
  const random = new RandomStream(`pool/${seed}`);
  const slots = pool.slotsEach * readers.filter((i) => instances[i]?.works).length;
  const offered = (pool.slotsEach * pool.arrivals.level) / pool.healthyEach || 0;
  return { random, station: null, busy: depth > 0 ? slots : Math.min(slots, random.poisson(Math.min(slots, offered))) };
}

/** Fraction of an unpartitioned queue's messages that are assigned to stuck consumers. */
export function shareHeldByStuckConsumers(queue: TwinQueue, branch: SimulatedClusterState, atMs: number): number {
  let held = 0;
  let readers = 0;
  for (const i of queue.readers) {
    const holds = branch.holdsUntilMs[i]! > atMs;
    if (holds) held++;
    if (holds || branch.upFromMs[i]! <= atMs) readers++;
  }
  return readers === 0 ? 0 : held / readers;
}

/** Distributes a queue's current backlog over its partitions, assuming that the messages arrived at a constant rate. */
function initialLanes(
  model: FlowModel,
  queue: TwinQueue,
  holdsUntilMs: Float64Array,
  steps: number,
): PartitionBacklogs {
  const lanes = createPartitionBacklogs(queue.partitions, queue.readers.length, steps);
  const { depth, ageMs, restAgeMs, arrivals } = queue;
  const overSteps = ageMs / model.stepMs;
  // Clients buffer the messages that a blocked queue rejects.
  const atClients = queue.blocked ? arrivals.level * overSteps : 0;
  const fill = (lane: number, count: number, since: number) =>
    seedBacklog(lanes.waiting[lane]!, count, since, model.stepMs);
  if (queue.partitions === null) {
    const stuck = queue.readers.filter((i) => model.instances[i]!.holdsMessages).length;
    const readers = queue.readers.filter((i) => model.instances[i]!.works || model.instances[i]!.holdsMessages).length;
    const inHeld = stuck === 0 ? 0 : Math.min(depth, (arrivals.level * overSteps * stuck) / readers);
    fill(1, inHeld, ageMs);
    fill(0, depth + atClients - inHeld, stuck === 0 ? ageMs : restAgeMs);
    return lanes;
  }
  rebalanceSimulatedPartitions(lanes, (rank) => {
    const i = queue.readers[rank]!;
    return model.instances[i]!.works || holdsUntilMs[i]! > 0;
  });
  if (queue.hotKey !== null) {
    lanes.hot = lanes.owner.indexOf(queue.hotKey.reader);
    fill(Math.max(0, lanes.hot), depth + atClients, ageMs);
    return lanes;
  }
  if (queue.stuckFromMs <= 0) {
    fill(stuckPartitionIndex, depth + atClients, ageMs);
    return lanes;
  }
  const behind = estimatedLagIn(model, queue, lanes, overSteps);
  const sum = behind.reduce((a, b) => a + b, 0);
  const inBehind = Math.min(depth, sum);
  const others = (depth - inBehind + atClients) / behind.length;
  for (const [lane, lag] of behind.entries()) {
    if (sum > 0) fill(lane, (inBehind * lag) / sum, ageMs);
    fill(lane, others, inBehind > 0 && !queue.blocked ? restAgeMs : ageMs);
  }
  return lanes;
}

/**
 * Estimates the backlog of each partition. If its consumer cannot keep up, all arrivals since the oldest message count
 * as waiting; otherwise none do.
 */
function estimatedLagIn(
  { instances }: FlowModel,
  queue: TwinQueue,
  { owner }: PartitionBacklogs,
  overSteps: number,
): number[] {
  const arrive = queue.arrivals.level / owner.length;
  const counts = new Int32Array(queue.readers.length);
  for (const rank of owner) if (rank !== -1) counts[rank]!++;
  return [...owner].map((rank) => {
    const reader = rank === -1 ? undefined : instances[queue.readers[rank]!]!;
    const could = reader?.works ? (reader.perStep * (reader.link?.share ?? 1)) / counts[rank]! : 0;
    return could > 0.97 * arrive ? 0 : arrive * overSteps;
  });
}
