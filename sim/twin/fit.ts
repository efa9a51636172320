import { isInstanceReady } from '../../model/inventory.ts';
import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { mean, sum } from '../../model/statistics.ts';
import { allowedWaitErrorMs, goodErrorShare } from './backtest.ts';
import type { FlowModel, TwinQueue, WorkerPool } from './flow-model.ts';
import { TwinMetricHistory } from './history.ts';
import { backlogMin, isWarmingUp, minuteSteps, mostReplicasNear } from './worker-pool.ts';

/**
 * Why the figures of a model may not be shown or used; null if it fits the measurements. Queues with measured consumers
 * have passed the back-test by then.
 */
export function whyModelDoesNotFit(snapshot: ClusterSnapshot, model: FlowModel): Statement | null {
  const history = new TwinMetricHistory(snapshot);
  const queues = model.queues.filter((_, q) => model.slos.some(({ queue }) => queue === q));
  const [first] = queues;
  if (first && model.requests.length === 0 && !queues.some((queue) => hadWork(history, queue)))
    return statement('no-work-measured', { queue: first.id });
  const misses = queues.map((queue) => queue.pool && poolMiss({ snapshot, history, model }, queue, queue.pool));
  return misses.find(Boolean) ?? null;
}

function hadWork(history: TwinMetricHistory, { id, depth }: TwinQueue): boolean {
  const counts = (metric: string) => history.increments({ kind: 'queue', id }, metric);
  return depth > 0 || ['queue.enqueued', 'queue.dequeued'].some((metric) => counts(metric).some((count) => count > 0));
}

interface Scope {
  readonly snapshot: ClusterSnapshot;
  readonly history: TwinMetricHistory;
  readonly model: FlowModel;
}

type Depth = readonly [step: number, depth: number];

/** The depths that the pool's present load and speed must explain: all since its last backlog, or a minute of this one. */
function depthsToExplain(history: TwinMetricHistory, id: string, { calmDepth }: WorkerPool): Depth[] {
  const all = [...history.values({ kind: 'queue', id }, 'queue.depth').entries()].filter(([, n]) => !Number.isNaN(n));
  const [lastStep = 0, lastDepth = 0] = all.at(-1) ?? [];
  const isEarlier = ([step, depth]: Depth) =>
    lastDepth > calmDepth ? depth <= calmDepth || step < lastStep - minuteSteps : depth > calmDepth;
  return all.slice(Math.min(all.findLastIndex(isEarlier) + 1, Math.max(0, all.length - 2)));
}

/** The least and the most that the workers can have done in a step, as it is not known when each started or stopped. */
function capacityRange({ snapshot, model }: Scope, { readers, paused, depth }: TwinQueue, pool: WorkerPool) {
  const workers = readers.flatMap((i) => model.instances[i] ?? []);
  const sure = paused ? 0 : workers.filter(({ id, works }) => works && !isWarmingUp(snapshot, id)).length;
  // That a ready worker is stuck is the twin's own conclusion. Without a backlog, the replay has to bear it out.
  const isReady = (id: string) => snapshot.inventory.instances.some((one) => one.id === id && isInstanceReady(one));
  const stuck = depth > pool.calmDepth ? 0 : workers.filter(({ id, works }) => !works && isReady(id)).length;
  const workloads = [...new Set(workers.map(({ workloadId }) => workloadId))];
  const mostAt = (step: number) =>
    Math.max(workers.length, sum(workloads.map((id) => mostReplicasNear(snapshot, id, step)))) - stuck;
  return { least: sure * pool.doneEach, mostAt: (step: number) => mostAt(step) * pool.doneEach || 0 };
}

/** Replays a worker pool with the load and speed that it would be rehearsed with, and compares wait and throughput. */
function poolMiss(scope: Scope, queue: TwinQueue, pool: WorkerPool): Statement | null {
  const { stepMs } = scope.history;
  const { level } = queue.arrivals;
  const [start, ...depths] = depthsToExplain(scope.history, queue.id, pool);
  if (start === undefined || depths.length === 0 || level === 0) return null;
  // A burst and a lasting overload begin alike, and a model cannot be tested on the one sample that it was fitted to.
  if (pool.state !== 'keeps-up' && start[1] <= pool.calmDepth)
    return statement('backlog-too-recent', { queue: queue.id });
  const { least, mostAt } = capacityRange(scope, queue, pool);
  let [step, low, high] = [start[0], start[1], start[1]];
  const errors = depths.map(([sampledStep, depth]) => {
    for (; step < sampledStep; step++) {
      low = Math.max(0, low + level - mostAt(step));
      high = Math.max(0, high + level - least);
    }
    // Even workers that keep up have a few tasks waiting.
    return Math.max(0, low - depth, depth - Math.max(high, pool.calmDepth));
  });
  const [steps, lastError = 0] = [step - start[0], errors.at(-1)];
  if (Math.max(...errors) <= backlogMin) return null;
  const about = { queue: queue.id, overMs: steps * stepMs };
  // Little's law.
  const waitMs = (tasks: readonly number[]) => (mean(tasks) / level) * stepMs;
  const [errorMs, allowedMs] = [waitMs(errors), allowedWaitErrorMs(waitMs(depths.map(([, depth]) => depth)))];
  if (errorMs > allowedMs) return statement('wait-not-reproduced', { ...about, errorMs, allowedMs });
  const arrived = level * steps;
  // The number of arrivals varies by its square root.
  const allowed = Math.max(backlogMin, goodErrorShare * arrived, 2 * Math.sqrt(arrived));
  // A sample's time is known only to a step, in which the depth moves on.
  const movedPerStep = Math.abs((depths.at(-1)?.[1] ?? 0) - start[1]) / steps;
  if (lastError <= allowed + movedPerStep) return null;
  return statement('throughput-not-reproduced', { ...about, ratio: lastError / arrived, allowedRatio: goodErrorShare });
}
