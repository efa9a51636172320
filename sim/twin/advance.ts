import { sum } from '../../model/statistics.ts';
import { addToBacklog, backlogHistorySteps, moveBacklog, type SimulatedBacklog, takeFromBacklog } from './backlog.ts';
import { ownsPartitions, type SimulatedClusterState, shareHeldByStuckConsumers } from './branch.ts';
import type { FlowModel, TwinInstance } from './flow-model.ts';
import {
  advancePartitionBacklogs,
  oldestBacklogAgeMs,
  rebalanceSimulatedPartitions,
  stuckPartitionIndex,
  totalBacklog,
} from './lanes.ts';
import { isPlayedByTask, startTasks, steadyStation } from './pool-queueing.ts';
import type { SampledScenario } from './sampled-scenario.ts';
import { throughputLimitsFromServices } from './services.ts';

/** Advances a simulated cluster by one time step: first processes, then replica groups, then queues. */
export function advanceSimulatedCluster(
  model: FlowModel,
  branch: SimulatedClusterState,
  scenario: SampledScenario,
  step: number,
): void {
  const fromMs = step * model.stepMs;
  growMemory(model, branch, scenario, fromMs);
  for (let n = 0; n < scenario.fills.length; n++) branch.freeBytes[n]! -= scenario.fills[n]!;
  recoverSlowInstances(model, branch, scenario, fromMs);
  for (let g = 0; g < model.groups.length; g++) followLeader(model, branch, scenario, g, fromMs);
  if (fromMs >= scenario.packetLossEndsMs) branch.lossy.fill(0);
  const { capacities } = branch;
  for (let q = 0; q < capacities.length; q++) setConsumerCapacities(model, branch, scenario, q, fromMs);
  const totalPace = (q: number) => sum(capacities[q]!);
  const limits = throughputLimitsFromServices(
    model.services,
    (q) =>
      Math.min(totalPace(q), totalBacklog(branch.lanes[q]!) + scenario.arrivals[q]![step]! * branch.loadFactor[q]!),
    (i) => restOfStep(branch.upFromMs[i]!, fromMs, model.stepMs),
  );
  for (let q = 0; q < capacities.length; q++) {
    const limit = model.queues[q]!.limitPerStep ?? limits.get(q);
    const share = limit ? Math.min(1, limit / totalPace(q)) : (limit ?? 1);
    const ofQueue = capacities[q]!;
    for (let rank = 0; rank < ofQueue.length; rank++) ofQueue[rank]! *= share;
    flow(model, branch, scenario, q, step);
  }
}

/**
 * Sets the number of items that each consumer of a queue could finish in this time step, if the services that it calls
 * kept up.
 */
function setConsumerCapacities(
  model: FlowModel,
  branch: SimulatedClusterState,
  scenario: SampledScenario,
  q: number,
  fromMs: number,
): void {
  const queue = model.queues[q]!;
  const factor =
    branch.paused[q] === 1 ? 0 : queue.efficiency * scenario.capacity[q]! * openShare(model, branch, q, fromMs);
  const isLeaderLossy = queue.groups.some((g) => branch.lossy[branch.leader[g]!] === 1);
  for (let rank = 0; rank < queue.readers.length; rank++) {
    const i = queue.readers[rank]!;
    const delivered = isLeaderLossy || branch.lossy[i] === 1 ? (model.instances[i]!.link?.share ?? 1) : 1;
    const share = workShare(model, branch, i, fromMs, scenario.unseen.stopsWorkers);
    branch.capacities[q]![rank] = branch.perStep[i]! * share * factor * delivered;
  }
}

/** A process that reaches its memory limit is killed, and stays down unless its engine restarts it. */
function growMemory(model: FlowModel, branch: SimulatedClusterState, scenario: SampledScenario, fromMs: number): void {
  const { instances } = model;
  for (let i = 0; i < instances.length; i++) {
    if (!(branch.growth[i]! > 0) || branch.upFromMs[i]! === Number.POSITIVE_INFINITY) continue;
    branch.memory[i]! += branch.growth[i]!;
    const instance = instances[i];
    if (!instance || branch.memory[i]! < instance.limitBytes) continue;
    simulateInstanceDown(branch, i, Number.POSITIVE_INFINITY);
    if (ownsPartitions(model, instance)) branch.holdsUntilMs[i] = fromMs + scenario.sessionMs;
    const { restartsAfterMs } = instance.shape;
    if (restartsAfterMs !== null)
      simulateInstanceUp(branch, instance, i, fromMs + restartsAfterMs + scenario.startMs[i]!);
  }
}

function recoverSlowInstances(
  { instances, stepMs }: FlowModel,
  branch: SimulatedClusterState,
  scenario: SampledScenario,
  fromMs: number,
): void {
  for (let i = 0; i < instances.length; i++) {
    const fromNowOn = scenario.healthyFromMs[i]! >= fromMs && scenario.healthyFromMs[i]! < fromMs + stepMs;
    if (fromNowOn) branch.perStep[i] = Math.max(branch.perStep[i]!, instances[i]!.healthyPerStep);
  }
}

/** Marks an instance as down until `upFromMs`. Its messages return to the queue at once. */
export function simulateInstanceDown(branch: SimulatedClusterState, instance: number, upFromMs: number): void {
  branch.upFromMs[instance] = upFromMs;
  branch.holdsUntilMs[instance] = -1;
  branch.memory[instance] = Number.NaN;
  branch.growth[instance] = 0;
}

/** Starts a fresh process that works from `atMs` on. */
export function simulateInstanceUp(
  branch: SimulatedClusterState,
  one: TwinInstance,
  instance: number,
  atMs: number,
): void {
  branch.upFromMs[instance] = atMs;
  branch.perStep[instance] = one.healthyPerStep;
  branch.memory[instance] = one.baseBytes;
  branch.growth[instance] = one.healthyGrowthPerStep;
}

/**
 * Simulates leader election in a replica group. The group is unavailable during failover, and for as long as it has no
 * quorum.
 */
function followLeader(
  model: FlowModel,
  branch: SimulatedClusterState,
  scenario: SampledScenario,
  g: number,
  fromMs: number,
): void {
  const group = model.groups[g]!;
  const up = group.members.filter((i) => branch.upFromMs[i]! < fromMs + model.stepMs);
  if (up.length < group.quorum) {
    branch.leader[g] = -1;
    return;
  }
  if (up.includes(branch.leader[g]!)) return;
  const wasLed = branch.leader[g] !== -1 || branch.servesFromMs[g]! < fromMs;
  branch.leader[g] = up[0]!;
  if (wasLed) branch.servesFromMs[g] = fromMs + scenario.failoverMs[g]!;
}

/** Fraction of the time step during which a queue accepts and delivers messages. */
function openShare(model: FlowModel, branch: SimulatedClusterState, q: number, fromMs: number): number {
  const queue = model.queues[q]!;
  let share = 1;
  for (const g of queue.groups) {
    if (branch.leader[g] === -1 || !hasFreeDisk(model, branch, branch.leader[g]!)) return 0;
    share = Math.min(share, restOfStep(branch.servesFromMs[g]!, fromMs, model.stepMs));
  }
  if (queue.writers.length === 0 || !queue.isResent) return share;
  return Math.min(share, Math.max(...queue.writers.map((i) => restOfStep(branch.upFromMs[i]!, fromMs, model.stepMs))));
}

/** Whether the instance's node has disk space left. A leader with a full disk keeps its role but accepts no writes. */
export function hasFreeDisk({ instances }: FlowModel, branch: SimulatedClusterState, instance: number): boolean {
  const { node } = instances[instance]!;
  return node === -1 || branch.freeBytes[node]! > 0;
}

export function restOfStep(sinceMs: number, fromMs: number, stepMs: number): number {
  return Math.max(0, Math.min(1, (fromMs + stepMs - sinceMs) / stepMs));
}

/** Fraction of the time step during which an instance and its dependencies are up. */
function workShare(
  { instances, stepMs }: FlowModel,
  branch: SimulatedClusterState,
  i: number,
  fromMs: number,
  needsAll: boolean,
): number {
  const { needs, mayNeed } = instances[i]!;
  const { upFromMs } = branch;
  const share = Math.min(restOfStep(upFromMs[i]!, fromMs, stepMs), servedShare(needs, upFromMs, fromMs, stepMs));
  return needsAll && mayNeed ? Math.min(share, servedShare(mayNeed, upFromMs, fromMs, stepMs)) : share;
}

/** Fraction of the time step during which each of some dependencies has a server that is up. */
export function servedShare(
  dependencies: readonly (readonly number[])[],
  upFromMs: Float64Array,
  fromMs: number,
  stepMs: number,
): number {
  let share = 1;
  for (const servers of dependencies) {
    let firstUpMs = Number.POSITIVE_INFINITY;
    for (const server of servers) {
      firstUpMs = Math.min(firstUpMs, upFromMs[server] ?? firstUpMs);
      if (firstUpMs <= fromMs) break;
    }
    if (firstUpMs > fromMs) share = Math.min(share, restOfStep(firstUpMs, fromMs, stepMs));
  }
  return share;
}

/** A queue counts as drained once its oldest message is younger than this. */
const drainedMs = 5_000;

function flow(
  model: FlowModel,
  branch: SimulatedClusterState,
  scenario: SampledScenario,
  q: number,
  step: number,
): void {
  const { stepMs, queues } = model;
  const queue = queues[q]!;
  const fromMs = step * stepMs;
  const { 0: hotFromMs, 1: hotUntilMs } = scenario.hotKeyMs[q]!;
  if (branch.untilDrained[q] === 1 && fromMs >= hotUntilMs && branch.ageMs[q]! < drainedMs) {
    branch.untilDrained[q] = 0;
    branch.loadFactor[q] = 1;
  }
  const arrived = scenario.arrivals[q]![step]! * branch.loadFactor[q]!;
  if (queue.partitions === null) {
    const rate = (scenario.rates[q]?.[step] ?? 0) * (branch.loadFactor[q] ?? 1);
    const taken = takenFrom(model, branch, q, arrived, rate);
    flowShared(branch, q, shareHeldByStuckConsumers(queue, branch, fromMs), arrived, taken, step);
  } else {
    const lanes = branch.lanes[q]!;
    const isMember = (i: number) => branch.upFromMs[i]! < fromMs + stepMs || branch.holdsUntilMs[i]! > fromMs;
    rebalanceSimulatedPartitions(lanes, (rank) => isMember(queue.readers[rank]!));
    lanes.stuck = fromMs >= branch.stuckFromMs[q]! ? stuckPartitionIndex : -1;
    const isHot = queue.hotKey !== null && fromMs >= hotFromMs && fromMs < hotUntilMs;
    const ofHotKey = isHot ? arrived * queue.hotKey.share : 0;
    const toEach = (arrived - ofHotKey) / lanes.waiting.length;
    advancePartitionBacklogs(lanes, step, toEach, (rank) => branch.capacities[q]![rank]!, ofHotKey);
  }
  const oldestMs = oldestBacklogAgeMs(branch.lanes[q]!, step, stepMs) * scenario.ages[q]!;
  branch.ageMs[q] = Math.max(queue.restAgeMs, oldestMs + Math.min(oldestMs, scenario.unseenAgeMs[q]!));
}

/** The most that the consumers of an unpartitioned queue take from it in a step. */
function takenFrom(
  { queues, stepMs }: FlowModel,
  branch: SimulatedClusterState,
  q: number,
  arrived: number,
  rate: number,
): number {
  const capacities = branch.capacities[q]!;
  const capacity = sum(capacities);
  const pool = queues[q]?.pool;
  const state = branch.pools[q];
  if (!pool || !state) return capacity;
  const waiting = totalBacklog(branch.lanes[q]!);
  const slots = pool.slotsEach * capacities.filter((each) => each > 0).length;
  if (isPlayedByTask(pool)) return startTasks(state, { waiting, arrived, slots, capacity });
  state.station = steadyStation({ waiting, arrived: rate, slots, capacity }, stepMs);
  return capacity;
}

/**
 * Advances an unpartitioned queue by one time step. All consumers share its messages, except those assigned to stuck
 * consumers.
 */
function flowShared(
  branch: SimulatedClusterState,
  q: number,
  share: number,
  arrived: number,
  taken: number,
  step: number,
): void {
  const { 0: open, 1: held } = branch.lanes[q]!.waiting as [SimulatedBacklog, SimulatedBacklog];
  if (share === 0 && held.total > 0) moveBacklog(held, open);
  addToBacklog(held, backlogHistorySteps + step, arrived * share);
  addToBacklog(open, backlogHistorySteps + step, arrived * (1 - share));
  takeFromBacklog(open, taken);
}
