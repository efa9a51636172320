import type { SimInstance } from '../cluster/instance.ts';
import { hasLiveProcess, isRunningAndNotHung } from '../cluster/instances.ts';
import { controlPlaneReaches, nodePacketLossRatio } from '../cluster/network.ts';
import type { WorkloadSpec } from '../cluster/spec.ts';
import type { SimClusterState } from '../cluster/state.ts';
import { addedWaitMs, ownErrorRatioOf, serviceTimeMultiplierOf } from '../cluster/work.ts';
import type { CallTotals } from './calls.ts';
import type { SimServer, SimService } from './state.ts';

const coresIfUnlimited = 0.1;

/** Unless told otherwise, the owner has given the pool the cores that it needs, and the rest of an item is waiting. */
function cpuMsOf({ cpuMs, serviceMs, cpuCores, concurrency, isCpuUnlimited }: WorkloadSpec): number {
  return cpuMs ?? serviceMs * Math.min(1, (isCpuUnlimited ? coresIfUnlimited : cpuCores) / concurrency);
}

/** Sets the time per item and the capacity of each of a service's processes, for this tick. */
export function updateServers(state: SimClusterState, service: SimService, calls: CallTotals, dtMs: number): void {
  const { effects } = state;
  const { id, spec, traits } = service.workload;
  followProcesses(state, service);
  const cpuMs = cpuMsOf(spec);
  const waitsMs = Math.max(0, spec.serviceMs - cpuMs) + addedWaitMs(state, spec);
  let capacity = 0;
  for (const server of service.servers.values()) {
    const { instance } = server;
    const version = traits.size === 0 ? undefined : traits.get(instance.version);
    const factor = version?.serviceFactor ?? 1;
    const deliveredRatio = effects.inUse.loss ? Math.max(0.01, 1 - nodePacketLossRatio(state, instance.nodeId)) : 1;
    server.cpuMs = cpuMs * factor * serviceTimeMultiplierOf(state, instance);
    server.holdMs = (server.cpuMs + waitsMs * factor + calls.meanMs) / (deliveredRatio * deliveredRatio);
    server.errorRatio = 1 - calls.okRatio * (1 - ownErrorRatioOf(state, instance));
    const cores = instance.cpuLimitCores - instance.jobCoreMs / dtMs;
    server.capacity =
      cores > 0 && canWork(state, instance)
        ? Math.min(spec.concurrency / server.holdMs, cores / server.cpuMs, calls.poolCapacity)
        : 0;
    capacity += server.capacity;
    instance.busyCoreMs = instance.jobCoreMs;
    instance.durationMs = server.holdMs;
  }
  const shared = Math.min(calls.calleeCapacity, 1 / effects.sum('workload', id, 'sinkMsPerItem'));
  if (shared < capacity) for (const server of service.servers.values()) server.capacity *= shared / capacity;
}

function canWork(state: SimClusterState, instance: SimInstance): boolean {
  return isRunningAndNotHung(state, instance) && instance.networkAttached && controlPlaneReaches(state, instance.node);
}

/** Keeps one server for each live process. The messages of a process that has ended are delivered again. */
function followProcesses(state: SimClusterState, { servers, workload }: SimService): void {
  const queue = state.queues.get(workload.spec.consumes ?? '');
  for (const { instance, start, busy } of servers.values()) {
    if (hasLiveProcess(instance) && instance.starts === start) continue;
    servers.delete(instance);
    if (queue === undefined) continue;
    queue.redelivered += Math.round(busy);
    queue.partitions.push(
      Math.max(0, queue.partitions.owner.indexOf(instance.id)),
      state.kernel.nowMs(),
      Math.round(busy),
    );
  }
  if (servers.size === workload.instances.length) return;
  for (const instance of workload.instances)
    if (hasLiveProcess(instance) && !servers.has(instance)) servers.set(instance, idleServer(instance));
}

function idleServer(instance: SimInstance): SimServer {
  return {
    instance,
    start: instance.starts,
    capacity: 0,
    holdMs: 1,
    cpuMs: 0,
    errorRatio: 0,
    busy: 0,
    recentRate: 0,
    tasks: [],
    taskMs: 1,
  };
}

/** Counts items that have ended on an instance. Where rates are simulated, they are fractions. */
export function countItems({ instance }: SimServer, items: number, failedRatio: number): void {
  instance.completed += items * (1 - failedRatio);
  instance.errors += items * failedRatio;
}
