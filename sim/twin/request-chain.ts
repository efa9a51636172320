import { mean, sum } from '../../model/statistics.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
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
  const working = instances.filter(({ workloadId, works }) => workloadId === id && works);
  const cores = inventory.instances.find(({ workloadId }) => workloadId === id)?.cpuLimitCores;
  const utilization = mean(working.map((replica) => lastMinute('instance', replica.id, 'cpu.utilization')));
  const arrivalsPerMs = lastMinute('workload', id, 'call.rate') / 1_000;
  if (!cores || !(arrivalsPerMs > 0 && utilization >= cpuRatioMin)) return null;
  const slotsEach = Math.ceil(cores);
  const servers = slotsEach * working.length;
  return {
    replicas: instances.flatMap(({ workloadId }, i) => (workloadId === id ? i : [])),
    slotsEach,
    station: { arrivalsPerMs, servers, serviceMs: (Math.min(0.99, utilization) * servers) / arrivalsPerMs },
  };
}

/**
 * Whether an SLO that is met at `value` breaks with only some replicas up. Along a chain, the added waits add up, and
 * so do the requests that time out.
 */
export function breaksChain(
  { slo, value, hops }: { readonly slo: Slo; readonly value: number; readonly hops: readonly RequestHop[] },
  isUp: (instance: number) => boolean,
  timeoutMs: number,
): boolean {
  const added = hops.map(({ replicas, slotsEach, station }) => {
    const servers = slotsEach * replicas.filter(isUp).length;
    // The time without any replica is counted exactly elsewhere.
    if (servers === 0 || servers >= station.servers) return 0;
    const smaller = { ...station, servers };
    return slo.events || slo.metric === 'call.failures'
      ? shareWaitingOver(smaller, timeoutMs) - shareWaitingOver(station, timeoutMs)
      : meanWaitMs(smaller) - meanWaitMs(station);
  });
  return sum(added) > (value < slo.bound ? slo.bound - value : slo.bound);
}
