import type { EntityRef } from '../../model/entity.ts';
import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { mean, median, sum } from '../../model/statistics.ts';
import { isHeldByDependency } from './dependencies.ts';
import type { ArrivalModel, TwinInstance, WorkerPool } from './flow-model.ts';
import { measuredValues, type TwinMetricHistory } from './history.ts';
import { measureTaskTimes } from './task-times.ts';

/** Rates are means of at least this many 10 s steps, and of as many more as it takes to hold `tasksMin` tasks. */
export const minuteSteps = 6;
const tasksMin = 30;
/** The error of a measured speed that no number of tasks removes. */
const speedSdMin = 0.05;
/** Fewer waiting tasks come and go by chance. */
export const backlogMin = 5;
/** Workers that were never seen saturated are assumed to manage this multiple of their usual load. */
const assumedHeadroom = 1.5;
/** Shares of their usual throughput below which workers with a backlog are slow, and stalled. */
const [slowBelow, stalledBelow] = [0.85, 0.4];
/** A worker's tasks show in the rates only after this time. */
const warmUpMs = 30_000;

/**
 * Measures a queue's workers as a whole, from its depth and counters. Tasks that take seconds are too few to measure
 * each worker, and workers that wait use no CPU. Null with less than a minute of data.
 */
export function measureWorkerPool(
  snapshot: ClusterSnapshot,
  history: TwinMetricHistory,
  queueId: string,
  workers: readonly TwinInstance[],
): WorkerPool | null {
  const flow = measureFlow(history, { kind: 'queue', id: queueId });
  if (flow === null) return null;
  const { arrivals, done, usual, hasBacklog, rateSteps, calmDepth } = flow;
  const workloads = [...new Set(workers.map(({ workloadId }) => workloadId))];
  const workersAt = (step: number) => sum(workloads.map((id) => mostReplicasNear(snapshot, id, step)));
  const times = measureTaskTimes(history, { queueId, workers, steps: rateSteps }, workersAt);
  const usualEach = (usual ?? arrivals.level) / Math.max(1, workers.length);
  // Little's law gives the slots in use, if tasks in progress are not reported.
  const slotsEach = times.slotsEach || Math.ceil((usualEach * times.tookMs) / history.stepMs) || 1;
  const byDuration = times.tookMs > 0 ? (slotsEach * history.stepMs) / times.tookMs : 0;
  const provenEach =
    workers.length === 0 ? 0 : Math.max(byDuration, mostDonePerWorker(history, queueId, rateSteps, workersAt));
  const healthyEach = Math.max(provenEach, assumedHeadroom * usualEach);
  const speedSd = Math.hypot(speedSdMin, 0.5 / Math.sqrt(1 + done * rateSteps));
  const pool = { arrivals, provenEach, healthyEach, slotsEach, speedSd, calmDepth, isAssumed: false };
  const warm = workers.filter(({ id, works }) => works && !isWarmingUp(snapshot, id)).length;
  // Tasks that outlast the history end too seldom to count, and workers that finish none have not stalled.
  const isUncountable = byDuration > 0 && byDuration * workers.length * history.steps < tasksMin;
  if (isUncountable || (byDuration > 0 && times.isBounded && !hasBacklog)) {
    const speeds = { doneEach: byDuration, healthyEach: byDuration, provenEach: byDuration };
    return { ...pool, ...speeds, state: hasBacklog ? 'saturated' : 'keeps-up' };
  }
  if (!hasBacklog || warm === 0)
    return { ...pool, state: 'keeps-up', doneEach: healthyEach, isAssumed: healthyEach > byDuration };
  const doneEach = done / warm;
  // Without a calm past, only a standstill can be told from a surge.
  const share = doneEach / ((usual ?? arrivals.level / 10) / workers.length);
  if (share >= slowBelow) return { ...pool, state: 'saturated', doneEach, healthyEach: doneEach };
  if (workloads.some((id) => isHeldByDependency(snapshot.inventory, history, id)))
    return { ...pool, state: 'blocked', doneEach };
  const active = sum(workloads.map((id) => history.latest({ kind: 'workload', id }, 'work.active')));
  return { ...pool, state: share >= stalledBelow ? 'slow' : active < 1 ? 'idle' : 'stalled', doneEach };
}

export function isWarmingUp({ inventory, atMs }: ClusterSnapshot, instanceId: string): boolean {
  return atMs - (inventory.instances.find(({ id }) => id === instanceId)?.startedAtMs ?? 0) < warmUpMs;
}

/** Tasks per step. `usual` is the throughput before the backlog; null if that was not seen. */
function measureFlow(history: TwinMetricHistory, queue: EntityRef) {
  const depths = [...history.values(queue, 'queue.depth').entries()].filter(([, depth]) => !Number.isNaN(depth));
  const [enqueued, dequeued] = [
    history.increments(queue, 'queue.enqueued'),
    history.increments(queue, 'queue.dequeued'),
  ];
  const busiest = Math.max(mean(measuredValues(enqueued)), mean(measuredValues(dequeued))) || 0;
  const rateSteps = Math.max(minuteSteps, 2 * Math.min(history.steps, Math.ceil(tasksMin / busiest / 2)));
  const recent = (counts: Float64Array) => measuredValues(counts, history.asOf - 2 * rateSteps);
  const last = depths.at(-1);
  if (last === undefined || Math.min(recent(enqueued).length, recent(dequeued).length) < minuteSteps) return null;
  const calmDepth = Math.max(backlogMin, median(measuredValues(dequeued)) / 2);
  const calmStep = depths.findLast(([, depth]) => depth <= calmDepth)?.[0] ?? -1;
  // Most steps of a sparse queue are empty by chance.
  const isSparse = rateSteps > minuteSteps;
  const calm = measuredValues(dequeued, 0, calmStep + 1).filter((count) => count > 0 || isSparse);
  const usual = calm.length < minuteSteps / 2 ? null : (isSparse ? mean : median)(calm.slice(-5 * rateSteps)) || null;
  const first = depths.find(([step]) => step > calmStep && step >= last[0] - rateSteps);
  const from = first === last ? depths.at(-2) : first;
  const rateOf = (counts: Float64Array) => mean(recent(counts).slice(from ? -rateSteps / 2 : -rateSteps));
  let [level, done] = [rateOf(enqueued), rateOf(dequeued)];
  if (from !== undefined && (!isSparse || last[0] - from[0] >= minuteSteps)) {
    // The counters come from rates that lag, while the depth is exact. It corrects the rate that is changing.
    const growth = (last[1] - from[1]) / (last[0] - from[0]);
    if (usual !== null && level - usual < usual - done) done = Math.max(0, level - growth);
    else level = Math.max(level, done + growth);
  }
  const arrivals: ArrivalModel = {
    level,
    before: usual !== null && level > 1.3 * usual ? usual : level,
    regimeSteps: last[0] - calmStep,
    slopePerStep: 0,
    // Poisson arrivals.
    noise: Math.sqrt(level),
    walk: 0,
    levelSd: Math.sqrt(level / Math.min(rateSteps, recent(enqueued).length)),
  };
  return { arrivals, done, usual, rateSteps, calmDepth, hasBacklog: from !== undefined };
}

/** The highest rate that a worker has kept up for `steps`. */
function mostDonePerWorker(
  history: TwinMetricHistory,
  queueId: string,
  steps: number,
  workersAt: (step: number) => number,
): number {
  const dequeued = history.increments({ kind: 'queue', id: queueId }, 'queue.dequeued');
  return Math.max(
    ...dequeued.map((_, step) => sum(measuredValues(dequeued, step - steps, step)) / steps / workersAt(step)),
  );
}

/** The most replicas that a workload may have had in the 2 min up to a step, which its rates still show. */
export function mostReplicasNear({ inventory, changes = [] }: ClusterSnapshot, id: string, step: number): number {
  const scalings = changes.filter(({ kind, workloadId }) => kind === 'scaled' && workloadId === id);
  const earlier = scalings.findLast((scaling) => scaling.step <= step);
  const next = scalings.find((scaling) => scaling.step > step);
  const leaving = scalings.filter(
    (scaling) => scaling === next || (scaling.step <= step && scaling.step > step - 2 * minuteSteps),
  );
  return Math.max(
    1,
    // Not every engine reports a scale-in.
    earlier?.replicas?.to ?? 0,
    next === undefined ? (inventory.workloads.find((workload) => workload.id === id)?.desired ?? 0) : 0,
    ...leaving.map(({ replicas }) => replicas?.from ?? Number.POSITIVE_INFINITY),
  );
}
