import type { SimInstance, SimWorkload } from './instance.ts';
import { instanceRef, isRunningAndNotHung, simInstancesOf } from './instances.ts';
import { throttleBySink } from './sink.ts';
import type { WorkloadSpec } from './spec.ts';
import type { SimClusterState, SimQueue } from './state.ts';

/** The work that instances do in one tick: their capacity, the messages that they take, and the CPU cost. */

/** Service time multiplier from slowdown faults, thermal throttling (see `nodes.ts`) and CPU contention. */
export function serviceTimeMultiplierOf(state: SimClusterState, { id, row, node }: SimInstance): number {
  const { throttle, demandRatio } = state.nodeColumns.of;
  const nodeRow = state.instanceColumns.of.nodeRow[row]!;
  const { effects } = state;
  const faultFactor = effects.inUse.slowdown
    ? effects.product('node', node.id, 'slowdown') * effects.product('instance', id, 'slowdown')
    : 1;
  return faultFactor * throttle[nodeRow]! * Math.max(1, demandRatio[nodeRow]!);
}

/** What a `slow-service` fault adds to each item of a workload. */
export function addedWaitMs({ effects }: SimClusterState, { id }: WorkloadSpec): number {
  return effects.inUse.addedWaitMs ? effects.sum('workload', id, 'addedWaitMs') : 0;
}

/** Sets how many items each instance can take in this tick; zero if it is not working. */
export function computeInstanceCapacities(state: SimClusterState, dtMs: number): void {
  let isGone = false;
  for (const workload of state.workloads.values()) {
    const gone = unavailableService(state, workload);
    openSlotsOf(state, workload, gone === null, dtMs);
    if (state.effects.inUse.sinkMsPerItem) throttleBySink(state, workload.id, workload.instances, dtMs);
    isGone ||= gone !== null;
  }
  if (isGone) for (const instance of state.instances.values()) failWithout(state, instance);
}

function openSlotsOf(state: SimClusterState, workload: SimWorkload, isServed: boolean, dtMs: number): void {
  const { spec, traits } = workload;
  const { busyCoreMs, jobCoreMs, slots, credit, durationMs, cpuLimitCores } = state.instanceColumns.of;
  const waitsMs = dependencyMs(state, workload) + addedWaitMs(state, spec);
  for (const instance of workload.instances) {
    const { row } = instance;
    busyCoreMs[row] = jobCoreMs[row]!;
    slots[row] = 0;
    if (!(isServed && isRunningAndNotHung(state, instance))) continue;
    const factor = traits.size === 0 ? 1 : (traits.get(instance.version)?.serviceFactor ?? 1);
    durationMs[row] = spec.serviceMs * factor * serviceTimeMultiplierOf(state, instance) + waitsMs;
    const coreMs = Math.max(0, Math.min(spec.concurrency, cpuLimitCores[row]!) * dtMs - jobCoreMs[row]!);
    const mean = coreMs / durationMs[row]!;
    // Add noise to the capacity. For a mean of n items per tick, the standard deviation is `serviceCv` * sqrt(n).
    const noise = spec.serviceCv * Math.sqrt(mean) * state.serviceNoise.next(instance.noiseRow);
    const capacity = Math.max(0, mean + noise) + credit[row]!;
    slots[row] = Math.floor(capacity);
    credit[row] = capacity - slots[row]!;
  }
}

/**
 * Time that each item spends waiting for the workload's dependencies, in ms. It rises steeply as they near full load
 * (M/M/1 queue).
 */
function dependencyMs(state: SimClusterState, workload: SimWorkload): number {
  let total = 0;
  for (const id of workload.spec.dependsOn) {
    const service = state.workloads.get(id)!;
    total += service.spec.serviceMs / (1 - Math.min(0.98, service.loadRatio)) + addedWaitMs(state, service.spec);
  }
  return total;
}

/** A dependency of the workload that has no working instance, or null. */
function unavailableService(state: SimClusterState, { spec: { dependsOn } }: SimWorkload): string | null {
  if (dependsOn.length === 0) return null;
  return (
    dependsOn.find((id) => !simInstancesOf(state, id).some((server) => isRunningAndNotHung(state, server))) ?? null
  );
}

/** Counts an error for a running instance if one of its dependencies is completely down, and logs it occasionally. */
function failWithout(state: SimClusterState, instance: SimInstance): void {
  const gone = unavailableService(state, instance.workload);
  if (gone === null || !isRunningAndNotHung(state, instance)) return;
  instance.errors++;
  if (instance.errors % 15 === 1)
    state.emitter.log(instanceRef(instance.id), 'error', `dial ${gone}:5432: connection refused, retrying`);
}

/**
 * Adds the CPU cost of this tick's calls to the services that were called. Their load determines the call latency in
 * the next tick.
 */
export function applyDependencyCallLoad(state: SimClusterState, dtMs: number): void {
  for (const workload of state.workloads.values()) {
    if (workload.calls === 0 && workload.loadRatio === 0) continue;
    const servers = simInstancesOf(state, workload.id).filter((instance) => isRunningAndNotHung(state, instance));
    const coreMs = workload.calls * workload.spec.serviceMs;
    workload.loadRatio = servers.length === 0 ? 1 : coreMs / (servers.length * workload.spec.concurrency * dtMs);
    for (const server of servers) {
      server.busyCoreMs += coreMs / servers.length;
      server.completed += Math.floor(workload.calls / servers.length);
    }
    workload.calls = 0;
  }
}

/** Charges the CPU cost of this tick's messages to the gateways and brokers. */
export function applyGatewayAndBrokerLoad(
  state: SimClusterState,
  queue: SimQueue,
  gateways: readonly SimInstance[],
): void {
  const { accepted, done, group } = queue;
  let working = 0;
  for (const gateway of gateways) if (isRunningAndNotHung(state, gateway)) working++;
  const share = Math.floor(accepted / working);
  for (const gateway of gateways) {
    if (!isRunningAndNotHung(state, gateway)) continue;
    gateway.completed += share;
    gateway.busyCoreMs += share * gateway.durationMs;
  }
  if (group === null) return;
  const allInSync = group.inSync.size === group.members.length;
  for (const member of group.members) {
    if (!(allInSync || group.inSync.has(member.instanceId))) continue;
    // Followers only store; the leader also delivers and takes acknowledgements.
    const items = member === group.leader ? accepted + done : accepted;
    member.instance.busyCoreMs += items * member.instance.durationMs;
  }
}

/**
 * Estimates processing time by the M/M/1 formula, W = s / (1 - rho), and in-flight messages by Little's law, because a
 * flow model does not track them.
 */
export function estimateInFlightMessages(queue: SimQueue, workers: readonly SimInstance[], dtMs: number): void {
  let [working, busySum, durationSumMs] = [0, 0, 0];
  for (const worker of workers) {
    if (worker.state !== 'running') continue;
    working++;
    busySum += worker.busyCoreMs / (worker.cpuLimitCores * dtMs);
    durationSumMs += worker.durationMs;
  }
  if (working === 0) return;
  const busy = Math.min(0.98, busySum / working);
  queue.transitMs = Math.round(durationSumMs / working / (1 - busy));
  queue.inTransit = Math.round((queue.done / dtMs) * queue.transitMs);
}

/** The share of its items that an instance fails by itself, because of a bad version or a stuck connection pool. */
export function ownErrorRatioOf({ effects }: SimClusterState, { id, workload, version }: SimInstance): number {
  const ofVersion = workload.traits.size === 0 ? 0 : (workload.traits.get(version)?.errorRatio ?? 0);
  const stuck = effects.inUse.stuckRatio ? effects.sum('instance', id, 'stuckRatio') : 0;
  return Math.min(1, ofVersion + stuck);
}
