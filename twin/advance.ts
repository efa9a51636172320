import { type Branch, heldShare } from './branch.ts';
import type { FlowInstance, FlowModel } from './flow-model.ts';
import { flowThrough, oldestOf, regroup, stuckLane, totalOf } from './lanes.ts';
import type { Luck } from './luck.ts';
import { serviceLimits } from './services.ts';
import { pastSteps, pour, put, take, type Waiting } from './waiting.ts';

/** Runs one branch for one step: processes, replica groups, then the queues. */
export function advance(model: FlowModel, branch: Branch, luck: Luck, step: number): void {
  const fromMs = step * model.stepMs;
  growMemory(model, branch, luck, fromMs);
  for (let n = 0; n < luck.fills.length; n++) branch.freeBytes[n]! -= luck.fills[n]!;
  becomeSound(model, branch, luck, fromMs);
  for (const [g] of model.groups.entries()) followLeader(model, branch, luck, g, fromMs);
  if (fromMs >= luck.packetLossEndsMs) branch.lossy.fill(0);
  const paces = model.queues.map((_, q) => paceOf(model, branch, luck, q, fromMs));
  const totalPace = (q: number) => model.queues[q]!.readers.reduce((sum, i) => sum + paces[q]!(i), 0);
  const limits = serviceLimits(
    model.services,
    (q) => Math.min(totalPace(q), totalOf(branch.lanes[q]!) + luck.arrivals[q]![step]! * branch.loadFactor[q]!),
    (i) => restOfStep(branch.upFromMs[i]!, fromMs, model.stepMs),
  );
  for (const [q, pace] of paces.entries()) {
    const limit = limits.get(q);
    const share = limit ? limit / totalPace(q) : (limit ?? 1);
    flow(model, branch, luck, q, step, (i) => pace(i) * share);
  }
}

/** What each consumer of a queue could finish in this step, if the services that it calls kept up. */
function paceOf(model: FlowModel, branch: Branch, luck: Luck, q: number, fromMs: number): (i: number) => number {
  const queue = model.queues[q]!;
  const factor =
    branch.paused[q] === 1 ? 0 : queue.efficiency * luck.capacity[q]! * openShare(model, branch, q, fromMs);
  const isLeaderLossy = queue.groups.some((g) => branch.lossy[branch.leader[g]!] === 1);
  return (i) => {
    const delivered = isLeaderLossy || branch.lossy[i] === 1 ? (model.instances[i]!.link?.share ?? 1) : 1;
    return branch.perStep[i]! * workShare(model, branch, i, fromMs) * factor * delivered;
  };
}

/** At its limit a process is killed, and stays dead unless its engine starts it again. */
function growMemory({ instances }: FlowModel, branch: Branch, luck: Luck, fromMs: number): void {
  for (let i = 0; i < instances.length; i++) {
    if (!(branch.growth[i]! > 0) || branch.upFromMs[i]! === Number.POSITIVE_INFINITY) continue;
    branch.memory[i]! += branch.growth[i]!;
    if (branch.memory[i]! < instances[i]!.limitBytes) continue;
    takeDown(branch, i, Number.POSITIVE_INFINITY);
    branch.holdsUntilMs[i] = fromMs + luck.sessionMs;
    const { restartsAfterMs } = instances[i]!.shape;
    if (restartsAfterMs !== null) comeUp(branch, instances[i]!, i, fromMs + restartsAfterMs + luck.startMs[i]!);
  }
}

function becomeSound({ instances, stepMs }: FlowModel, branch: Branch, luck: Luck, fromMs: number): void {
  for (let i = 0; i < instances.length; i++) {
    const fromNowOn = luck.soundFromMs[i]! >= fromMs && luck.soundFromMs[i]! < fromMs + stepMs;
    if (fromNowOn) branch.perStep[i] = Math.max(branch.perStep[i]!, instances[i]!.soundPerStep);
  }
}

/** A process that is gone from now on, until it is up again; what it held goes back to the queue at once. */
export function takeDown(branch: Branch, instance: number, upFromMs: number): void {
  branch.upFromMs[instance] = upFromMs;
  branch.holdsUntilMs[instance] = -1;
  branch.memory[instance] = Number.NaN;
  branch.growth[instance] = 0;
}

/** A fresh process, which works from `atMs` on. */
export function comeUp(branch: Branch, one: FlowInstance, instance: number, atMs: number): void {
  branch.upFromMs[instance] = atMs;
  branch.perStep[instance] = one.soundPerStep;
  branch.memory[instance] = one.baseBytes;
  branch.growth[instance] = one.soundGrowthPerStep;
}

/** Without its leader a group waits for the next one; without its quorum it waits for members. */
function followLeader(model: FlowModel, branch: Branch, luck: Luck, g: number, fromMs: number): void {
  const group = model.groups[g]!;
  const up = group.members.filter((i) => branch.upFromMs[i]! < fromMs + model.stepMs);
  if (up.length < group.quorum) {
    branch.leader[g] = -1;
    return;
  }
  if (up.includes(branch.leader[g]!)) return;
  const wasLed = branch.leader[g] !== -1 || branch.servesFromMs[g]! < fromMs;
  branch.leader[g] = up[0]!;
  if (wasLed) branch.servesFromMs[g] = fromMs + luck.failoverMs[g]!;
}

/** Share of the step in which a queue takes messages in and gives them out. */
function openShare(model: FlowModel, branch: Branch, q: number, fromMs: number): number {
  const queue = model.queues[q]!;
  let share = 1;
  for (const g of queue.groups) {
    if (branch.leader[g] === -1 || !hasRoom(model, branch, branch.leader[g]!)) return 0;
    share = Math.min(share, restOfStep(branch.servesFromMs[g]!, fromMs, model.stepMs));
  }
  if (queue.writers.length === 0) return share;
  return Math.min(share, Math.max(...queue.writers.map((i) => restOfStep(branch.upFromMs[i]!, fromMs, model.stepMs))));
}

/** A leader whose disk is full keeps its role and takes nothing in. */
export function hasRoom({ instances }: FlowModel, branch: Branch, instance: number): boolean {
  const { node } = instances[instance]!;
  return node === -1 || branch.freeBytes[node]! > 0;
}

function restOfStep(sinceMs: number, fromMs: number, stepMs: number): number {
  return Math.max(0, Math.min(1, (fromMs + stepMs - sinceMs) / stepMs));
}

/** Share of the step in which an instance works, and has what it needs. */
function workShare({ instances, stepMs }: FlowModel, branch: Branch, i: number, fromMs: number): number {
  let share = restOfStep(branch.upFromMs[i]!, fromMs, stepMs);
  for (const servers of instances[i]!.needs)
    share = Math.min(share, Math.max(0, ...servers.map((s) => restOfStep(branch.upFromMs[s]!, fromMs, stepMs))));
  return share;
}

/** Nothing waits that would not have been read anyhow, ms. */
const drainedMs = 5_000;

function flow(
  model: FlowModel,
  branch: Branch,
  luck: Luck,
  q: number,
  step: number,
  could: (i: number) => number,
): void {
  const { stepMs, queues } = model;
  const queue = queues[q]!;
  const fromMs = step * stepMs;
  const [hotFromMs, hotUntilMs] = luck.hotKeyMs[q]!;
  if (branch.untilDrained[q] === 1 && fromMs >= hotUntilMs && branch.ageMs[q]! < drainedMs) {
    branch.untilDrained[q] = 0;
    branch.loadFactor[q] = 1;
  }
  const arrived = luck.arrivals[q]![step]! * branch.loadFactor[q]!;
  if (queue.partitions === null) {
    flowShared(branch, q, queue.readers, heldShare(queue, branch, fromMs), arrived, could, step);
  } else {
    const lanes = branch.lanes[q]!;
    const isMember = (i: number) => branch.upFromMs[i]! < fromMs + stepMs || branch.holdsUntilMs[i]! > fromMs;
    regroup(lanes, (rank) => isMember(queue.readers[rank]!));
    lanes.stuck = fromMs >= branch.stuckFromMs[q]! ? stuckLane : -1;
    const isHot = queue.hotKey !== null && fromMs >= hotFromMs && fromMs < hotUntilMs;
    const ofHotKey = isHot ? arrived * queue.hotKey.share : 0;
    const toEach = (arrived - ofHotKey) / lanes.waiting.length;
    flowThrough(lanes, step, toEach, (rank) => could(queue.readers[rank]!), ofHotKey);
  }
  const oldestMs = oldestOf(branch.lanes[q]!, step, stepMs) * luck.ages[q]!;
  branch.ageMs[q] = Math.max(queue.restAgeMs, oldestMs + Math.min(oldestMs, luck.unseenAgeMs[q]!));
}

/** All readers take from one queue, but for the share that stuck ones keep to themselves. */
function flowShared(
  branch: Branch,
  q: number,
  readers: readonly number[],
  share: number,
  arrived: number,
  could: (i: number) => number,
  step: number,
): void {
  const [open, held] = branch.lanes[q]!.waiting as [Waiting, Waiting];
  if (share === 0 && held.total > 0) pour(held, open);
  put(held, pastSteps + step, arrived * share);
  put(open, pastSteps + step, arrived * (1 - share));
  take(
    open,
    readers.reduce((sum, i) => sum + could(i), 0),
  );
}
