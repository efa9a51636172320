import { mean } from '../../model/statistics.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { membersOf } from './dependencies.ts';
import type { FlowModel, RequestHop } from './flow-model.ts';
import { measuredValues, type TwinMetricHistory } from './history.ts';
import { meanWaitMs, shareWaitingOver } from './queueing.ts';

/** Below this utilization, the CPU time of a request is lost in that of the idle process. */
const cpuRatioMin = 0.05;

/**
 * A service on a request's path as a pool of cores; null without its request rate, CPU use and CPU limit. Only a
 * request's CPU time queues for them. The rest of its duration is waiting, which fewer replicas do not lengthen.
 */
export function measureHop(
  { instances, inventory }: FlowModel,
  history: TwinMetricHistory,
  id: string,
): RequestHop | null {
  const lastMinute = (kind: 'workload' | 'instance', of: string, metric: string) =>
    mean(measuredValues(history.values({ kind, id: of }, metric), history.asOf - 6));
  const working = membersOf(instances, id)
    .map((i) => instances[i]!)
    .filter(({ works }) => works);
  const cores = inventory.instances.find(({ workloadId }) => workloadId === id)?.cpuLimitCores;
  const utilization = mean(working.map((replica) => lastMinute('instance', replica.id, 'cpu.utilization')));
  const arrivalsPerMs = lastMinute('workload', id, 'call.rate') / 1_000;
  if (!cores || !(arrivalsPerMs > 0 && utilization >= cpuRatioMin)) return null;
  const slotsEach = Math.ceil(cores);
  const servers = slotsEach * working.length;
  return {
    replicas: membersOf(instances, id),
    slotsEach,
    station: { arrivalsPerMs, servers, serviceMs: (Math.min(0.99, utilization) * servers) / arrivalsPerMs },
  };
}

/**
 * Whether an SLO that is met at `value` breaks with only the replicas that are up at `atMs`. Along a chain, the added waits add up, and
 * so do the requests that time out.
 */
export function breaksChain(
  { slo, value, hops }: { readonly slo: Slo; readonly value: number; readonly hops: readonly RequestHop[] },
  upFromMs: Float64Array,
  atMs: number,
  timeoutMs: number,
): boolean {
  let added = 0;
  for (const { replicas, slotsEach, station } of hops) {
    let servers = 0;
    for (const i of replicas) if ((upFromMs[i] ?? 0) <= atMs) servers += slotsEach;
    // The time without any replica is counted exactly elsewhere.
    if (servers === 0 || servers >= station.servers) continue;
    const smaller = { ...station, servers };
    added +=
      slo.events || slo.metric === 'call.failures'
        ? shareWaitingOver(smaller, timeoutMs) - shareWaitingOver(station, timeoutMs)
        : meanWaitMs(smaller) - meanWaitMs(station);
  }
  return added > (value < slo.bound ? slo.bound - value : slo.bound);
}
