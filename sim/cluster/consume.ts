import type { SimConsumer, SimInstance } from './instance.ts';
import { instancesConnected, packetLossRatioBetween } from './network.ts';
import type { SimClusterState, SimQueue } from './state.ts';
import { ownErrorRatioOf } from './work.ts';

/** Consumption of a queue by its workers in one tick. */

/** Lets each worker consume from its partitions, up to the number of items that it can process in this tick. */
export function consumeQueue(state: SimClusterState, queue: SimQueue, workers: readonly SimInstance[]): void {
  const { partitions, group } = queue;
  queue.done = 0;
  // Consume nothing if the queue is paused or its replica group is not writable, because acknowledging a message is a
  // write.
  if (queue.consumerPaused || (group !== null && (!group.writable || group.leader === null))) return;
  const now = state.kernel.nowMs();
  const leader = group?.leader?.instance ?? null;
  const { busyCoreMs, completed, durationMs, slots } = state.instanceColumns.of;
  for (const worker of workers) {
    const { membership, row, workload } = worker;
    if (membership === null || !canFetch(state, worker, leader)) continue;
    const waiting = partitions.deliverable(membership, now);
    const tried = Math.min(waiting, slots[row]!);
    if (tried === 0) continue;
    let done = tried;
    if (tried === waiting && partitions.poison.size === 0 && workload.traits.size === 0)
      partitions.takeAll(membership, now);
    else done = takeShares(state, queue, worker, { member: membership, tried, waiting });
    completed[row]! += done;
    queue.done += done;
    busyCoreMs[row]! += tried * durationMs[row]!;
    slots[row]! -= tried;
    for (const id of workload.spec.dependsOn) state.workloads.get(id)!.calls += tried;
  }
  queue.dequeued += queue.done;
}

/**
 * Whether a worker can reach the leader of the queue's replica group. Also lowers the worker's capacity for this tick
 * if there is packet loss.
 */
function canFetch(state: SimClusterState, worker: SimInstance, leader: SimInstance | null): boolean {
  if (!worker.networkAttached) return false;
  if (leader === null) return true;
  // There is no need to check that the worker runs: a stopped worker has no capacity and receives nothing.
  if (!instancesConnected(state, worker, leader)) return false;
  if (!state.effects.inUse.loss) return true;
  const deliveredRatio = 1 - packetLossRatioBetween(state, worker.node, leader.node);
  worker.slots = Math.floor(worker.slots * deliveredRatio * deliveredRatio);
  return true;
}

/** Takes from each partition in proportion to its backlog. Returns the number of items completed. */
function takeShares(
  state: SimClusterState,
  queue: SimQueue,
  worker: SimInstance,
  work: { readonly member: SimConsumer; readonly tried: number; readonly waiting: number },
): number {
  const now = state.kernel.nowMs();
  const { partitions } = queue;
  const delivering = partitions.readBy(work.member).filter((p) => partitions.delivers(p, now));
  const last = delivering.at(-1);
  let left = work.tried;
  let done = 0;
  for (const p of delivering) {
    const here = partitions.waiting(p);
    const fair = p === last ? left : Math.round((work.tried * here) / work.waiting);
    const items = Math.min(left, fair, here);
    left -= items;
    done += partitions.poison.has(p) ? failOnPoison(worker, items) : finish(state, queue, worker, { p, items });
  }
  queue.redelivered += work.tried - left - done;
  return done;
}

/**
 * Processes items from a partition and returns how many succeeded. If the worker runs a faulty version, some fail and
 * stay in the queue.
 */
function finish(
  state: SimClusterState,
  { partitions }: SimQueue,
  worker: SimInstance,
  { p, items }: { readonly p: number; readonly items: number },
): number {
  const errorRatio = ownErrorRatioOf(state, worker);
  const failed =
    errorRatio === 0 ? 0 : Math.min(items, state.streams.of(`errors/${worker.id}`).poisson(items * errorRatio));
  worker.errors += failed;
  return partitions.take(p, items - failed);
}

/** A poison message blocks everything behind it and is retried indefinitely. */
function failOnPoison(worker: SimInstance, items: number): number {
  worker.errors += Math.min(items, 5);
  return 0;
}
