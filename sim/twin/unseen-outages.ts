import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { isWorkloadDown } from './dependencies.ts';
import type { TwinMetricHistory } from './history.ts';

/** A scrape interval and the window of a rate pass before an outage shows in the metrics of its callers. */
export const unseenForMs = 75_000;

/**
 * The assumed probability that such an outage stops the callers. Workers are less often held up, since tasks that fail
 * leave the queue too.
 */
export const neededShare = { byRequests: 0.75, byWorkers: 0.4 };

/** Whether a workload went down too recently for healthy callers to prove that they do without it. */
export function hasJustGoneDown({ inventory, atMs }: ClusterSnapshot, history: TwinMetricHistory, id: string): boolean {
  const own = isWorkloadDown(inventory, id) ? inventory.instances.filter(({ workloadId }) => workloadId === id) : [];
  return own.some((instance) => {
    const exit = instance.exits.at(-1);
    if (instance.state === 'stopped' && exit !== undefined) return atMs - exit.atMs < unseenForMs;
    // A frozen process leaves no time stamp, but stops using the CPU.
    const cpu = history.values({ kind: 'instance', id: instance.id }, 'cpu.utilization');
    return instance.state === 'paused' && cpu.slice(-unseenForMs / history.stepMs).some((ratio) => ratio > 0);
  });
}
