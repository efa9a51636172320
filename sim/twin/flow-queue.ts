import type { EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { median } from '../../model/statistics.ts';
import { fitArrivalModel } from './arrivals.ts';
import { capacityWindowSteps } from './capacity.ts';
import type { TwinInstance, TwinQueue, TwinReplicaGroup, WorkerPool } from './flow-model.ts';
import { measuredValues, type TwinMetricHistory } from './history.ts';

/** Builds the twin's model of a queue; null if its arrival rate or depth is unknown. */
export function buildFlowQueue(
  id: string,
  inventory: Inventory,
  history: TwinMetricHistory,
  instances: readonly TwinInstance[],
  groups: readonly TwinReplicaGroup[],
  pool?: WorkerPool,
): TwinQueue | null {
  const entity: EntityRef = { kind: 'queue', id };
  const isResent = inventory.queues.find((queue) => queue.id === id)?.kind !== 'task-queue';
  // A stream's counters are exact, while those of a task queue come from rates.
  const arrivals =
    (isResent ? fitArrivalModel(history.increments(entity, 'queue.enqueued')) : null) ?? pool?.arrivals ?? null;
  const depth = history.latest(entity, 'queue.depth');
  if (arrivals === null || Number.isNaN(depth)) return null;
  const index = inventory.queues.findIndex((queue) => queue.id === id);
  const readers = [...instances.keys()].filter((i) => instances[i]!.consumes === index);
  const age = history.latest(entity, 'queue.oldest_age');
  const littlesAgeMs = pool && arrivals.level > 0 ? (depth / arrivals.level) * history.stepMs : 0;
  const restAgeMs = restAge(history, entity);
  const keeps = replicaGroupIdsOfQueue(id, inventory);
  const partitions = inventory.queues[index]!.partitions ?? null;
  // Brokers that are all down report nothing, while their clients go on waiting.
  const isDown = groups.some((group) => keeps.has(group.id) && group.members.every((i) => !instances[i]?.works));
  const downMs = isResent && isDown ? unreportedMs(history, entity) : 0;
  return {
    id,
    depth,
    ageMs: (Number.isNaN(age) ? littlesAgeMs : age) + downMs,
    unseenAgeMs: downMs > 0 ? [0, history.stepMs] : unseenAge(history, entity),
    restAgeMs,
    paused: inventory.queues[index]!.consumerPaused,
    partitions,
    efficiency: pool
      ? 1
      : efficiencyOf(
          history,
          entity,
          readers.map((i) => instances[i]!),
          arrivals.level,
          partitions !== null,
        ),
    arrivals,
    readers,
    writers: writersOf(id, inventory, instances),
    groups: groups.flatMap((group, i) => (keeps.has(group.id) ? [i] : [])),
    ...(pool && { pool }),
    isResent,
    blocked: downMs > 0 || (isResent && isBlocked(history, entity, arrivals.level)),
    hotKey: null,
    stuckFromMs: Number.POSITIVE_INFINITY,
  };
}

function unreportedMs(history: TwinMetricHistory, queue: EntityRef): number {
  const depths = history.values(queue, 'queue.depth');
  return (depths.length - 1 - depths.findLastIndex((depth) => !Number.isNaN(depth))) * history.stepMs;
}

/**
 * Lower and upper bound on how much the oldest message's age has grown since it was last sampled, assuming that it kept
 * growing at the same rate.
 */
function unseenAge(history: TwinMetricHistory, queue: EntityRef): [number, number] {
  const ages = history.values(queue, 'queue.oldest_age');
  const [before, last] = [...ages.keys()].filter((step) => !Number.isNaN(ages[step]!)).slice(-2);
  if (before === undefined || last === undefined) return [0, 0];
  const perStep = Math.min(history.stepMs, Math.max(0, (ages[last]! - ages[before]!) / (last - before)));
  const missed = ages.length - 1 - last;
  return [missed * perStep, (missed + 2) * perStep];
}

/** Estimates the age of the oldest message when there is no backlog: the median age, capped at half a time step. */
function restAge(history: TwinMetricHistory, queue: EntityRef): number {
  const ages = measuredValues(history.values(queue, 'queue.oldest_age'));
  return ages.length === 0 ? 0 : Math.min(median(ages), history.stepMs / 2);
}

/** Whether the queue accepted nothing in the last two steps although messages were expected. */
function isBlocked(history: TwinMetricHistory, queue: EntityRef, level: number): boolean {
  const last = measuredValues(history.increments(queue, 'queue.enqueued'), history.asOf - 2);
  return level > 0 && last.length > 0 && last.every((count) => count === 0);
}

/**
 * The consumers' actual throughput as a share of their capacity, measured in recent steps with a backlog. Returns 1 if
 * there was no backlog, or if a stuck or slow consumer explains it.
 */
function efficiencyOf(
  history: TwinMetricHistory,
  queue: EntityRef,
  readers: readonly TwinInstance[],
  level: number,
  isPartitioned: boolean,
): number {
  if (readers.some(({ holdsMessages }) => holdsMessages)) return 1;
  // Packet loss already accounts for the low throughput, so do not count it twice.
  if (readers.some(({ link }) => link !== undefined)) return 1;
  const working = readers.filter(({ works }) => works);
  const possible = working.reduce((sum, { perStep }) => sum + perStep, 0);
  const done = history.increments(queue, 'queue.dequeued');
  const depth = history.values(queue, 'queue.depth');
  // Use only samples taken since the consumers began to fail, because earlier ones do not reflect their current
  // capacity.
  const changedMs = readers.flatMap((one) => (one.retriedShare > 0 ? one.slowForMs : []));
  const full = [...done.keys()]
    .slice(-Math.min(capacityWindowSteps, ...changedMs.map((ms) => ms / history.stepMs)))
    .filter((i) => depth[i - 1]! > possible && depth[i]! > possible && done[i]! > 0);
  if (possible === 0 || full.length < 2) return 1;
  const did = median(full.map((i) => done[i]!));
  // At a pace below the load the backlog would still be there, so whatever held the consumers back has ended.
  if (did < level && history.latest(queue, 'queue.depth') <= possible) return 1;
  const arrivalsEach = level / working.length;
  const isSlow = working.some(({ perStep }) => perStep < arrivalsEach);
  const atLeast = working.reduce((sum, { perStep }) => sum + Math.min(perStep, arrivalsEach), 0);
  if (isPartitioned && isSlow && did > 0.95 * atLeast) return 1;
  return Math.min(1.2, did / possible);
}

function writersOf(id: string, { edges, workloads }: Inventory, instances: readonly TwinInstance[]): number[] {
  const declared = edges.filter((edge) => edge.kind === 'produces-to' && edge.to.id === id).map((edge) => edge.from.id);
  const writing = new Set(
    declared.length > 0 ? declared : workloads.filter(({ role }) => role === 'gateway').map((one) => one.id),
  );
  return [...instances.keys()].filter((i) => writing.has(instances[i]!.workloadId));
}

/**
 * The replica groups that store a queue's messages. Without a declared dependency, this is the group with the queue's
 * id, or else the cluster's only group.
 */
export function replicaGroupIdsOfQueue(queueId: string, { edges, replicaGroups }: Inventory): ReadonlySet<string> {
  const declared = edges.filter(
    (edge) => edge.kind === 'depends-on' && edge.from.kind === 'queue' && edge.from.id === queueId,
  );
  if (declared.length > 0) return new Set(declared.map((edge) => edge.to.id));
  if (replicaGroups.some(({ id }) => id === queueId)) return new Set([queueId]);
  return new Set(replicaGroups.length === 1 ? [replicaGroups[0]!.id] : []);
}
