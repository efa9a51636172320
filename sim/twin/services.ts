import type { Inventory } from '../../model/inventory.ts';
import { median, sum } from '../../model/statistics.ts';
import { capacityWindowSteps } from './capacity.ts';
import type { TwinDownstreamService, TwinInstance } from './flow-model.ts';
import { sumAtStep, type TwinMetricHistory } from './history.ts';

/** Capacity is not extrapolated from a CPU utilization below this, because the estimate would be too noisy. */
const cpuRatioMin = 0.05;

/**
 * Models the services that queue consumers call. A server's capacity is estimated as its callers' throughput divided by
 * its CPU utilization. Services without enough data are left out, and so count as unlimited.
 */
export function modelDownstreamServices(
  { edges }: Inventory,
  instances: readonly TwinInstance[],
  history: TwinMetricHistory,
): TwinDownstreamService[] {
  const calls = edges.filter(
    ({ kind, from, to }) => kind === 'depends-on' && from.kind === 'workload' && to.kind === 'workload',
  );
  return [...Map.groupBy(calls, ({ to }) => to.id)].flatMap(([id, own]) => {
    const callers = instances.filter(
      (one) => one.consumes !== -1 && own.some(({ from }) => from.id === one.workloadId),
    );
    const servers = [...instances.keys()].filter((i) => instances[i]!.workloadId === id);
    const done = callers.map((one) => history.increments({ kind: 'instance', id: one.id }, 'work.completed'));
    const busy = servers.map((i) => history.values({ kind: 'instance', id: instances[i]!.id }, 'cpu.utilization'));
    const measured = Array.from({ length: history.asOf }, (_, step) => {
      const [items, cpu] = [sumAtStep(done, step), sumAtStep(busy, step)];
      return items > 0 && cpu >= cpuRatioMin ? [items / cpu] : [];
    }).flat();
    if (measured.length === 0) return [];
    const itemsPerServer = median(measured.slice(-capacityWindowSteps));
    return [{ id, servers, queues: [...new Set(callers.map(({ consumes }) => consumes))], itemsPerServer }];
  });
}

/**
 * The most that each queue's consumers can finish in a step. A saturated service slows all its callers proportionally.
 * @param wanted what a queue's consumers would finish without any limit
 * @param upShare share of the step in which an instance is up
 */
export function throughputLimitsFromServices(
  services: readonly TwinDownstreamService[],
  wanted: (queue: number) => number,
  upShare: (instance: number) => number,
): ReadonlyMap<number, number> {
  const limits = new Map<number, number>();
  for (const { servers, queues, itemsPerServer } of services) {
    const supply = itemsPerServer * servers.reduce((sum, i) => sum + upShare(i), 0);
    const wants = queues.map(wanted);
    const demand = sum(wants);
    if (demand <= supply) continue;
    for (const [n, q] of queues.entries())
      limits.set(q, Math.min(limits.get(q) ?? Number.POSITIVE_INFINITY, (wants[n]! * supply) / demand));
  }
  return limits;
}
