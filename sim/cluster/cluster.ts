import { advanceQueueing } from '../queueing/advance.ts';
import { createQueueing } from '../queueing/create.ts';
import type { SimulationKernel } from '../twin/kernel/kernel.ts';
import type { RandomStreams } from '../twin/kernel/random.ts';
import { SimColumns } from './columns.ts';
import { advanceSimEngine, createSimEngine } from './data-engine.ts';
import { FaultEffects } from './effects.ts';
import { advanceQueues, batchIndependentQueues } from './flow.ts';
import type { SimNode, SimWorkload } from './instance.ts';
import { instanceColumns, nodeColumns, type SimInstance } from './instance.ts';
import {
  healthCheckEveryMs,
  markInstanceRunning,
  runSimHealthCheck,
  startSimInstance,
  updateInstanceResourceUse,
} from './instances.ts';
import { advanceJob, createSimJob, startSimJob } from './jobs.ts';
import { type LoadSpec, loadFactorAt } from './load.ts';
import { createSimNodeGroup } from './node-groups.ts';
import { advanceNodes, createSimNode } from './nodes.ts';
import { PrefetchedGaussianNoise } from './normal-rows.ts';
import { createSimPackages } from './packages.ts';
import { partitionColumns } from './partitions.ts';
import { placeNewInstance } from './placement.ts';
import { createSimQueue } from './queues.ts';
import { advanceRaftGroup, createRaftGroup } from './raft.ts';
import type { ClusterSpec, JobSpec, WorkloadSpec } from './spec.ts';
import type { ClusterEmitter, SimClusterState, SimRaftGroup } from './state.ts';
import { startSupervisor } from './supervisor.ts';
import { applyDependencyCallLoad, computeInstanceCapacities } from './work.ts';

/**
 * Length of one simulation tick, in ms. Message flow and resource use are updated once per tick; starts, health checks
 * and faults happen at their exact times.
 */
export const simTickMs = 1000;

/** Builds a cluster that has been up for a while: everything runs, leaders are elected. */
export function createSimCluster(
  spec: ClusterSpec,
  kernel: SimulationKernel,
  streams: RandomStreams,
  news: ClusterEmitter,
): SimClusterState {
  const state: SimClusterState = {
    id: spec.id,
    kernel,
    streams,
    effects: new FaultEffects(),
    sites: new Map(spec.sites.map((site) => [site.id, site])),
    zones: new Map(spec.zones.map((zone) => [zone.id, { id: zone.id, siteId: zone.site }])),
    nodes: new Map(),
    nodeGroups: new Map(),
    workloads: new Map(),
    instances: new Map(),
    groups: new Map(),
    queues: new Map(),
    queueBatches: [],
    queueing: null,
    jobs: new Map(),
    engine: spec.engine === undefined ? null : createSimEngine(spec.engine, streams, kernel.nowMs()),
    packages: spec.packages === undefined ? null : createSimPackages(spec.packages, spec.nodes),
    emitter: news,
    nodeColumns: new SimColumns(nodeColumns),
    instanceColumns: new SimColumns(instanceColumns),
    partitionColumns: new SimColumns(partitionColumns),
    serviceNoise: new PrefetchedGaussianNoise(),
  };
  for (const node of spec.nodes) state.nodes.set(node.id, createSimNode(state, node));
  for (const workload of spec.workloads) startWorkload(state, workload);
  // Instances with a given node are placed by now, so the others take the room that is left.
  for (const workload of state.workloads.values())
    while (workload.instances.length < workload.desired) addRunningInstance(state, workload);
  for (const group of spec.replicaGroups) state.groups.set(group.id, createRaftGroup(state, group));
  for (const queue of spec.queues) state.queues.set(queue.id, createSimQueue(state, queue));
  state.queueBatches.push(...batchIndependentQueues([...state.queues.values()]));
  for (const job of spec.jobs) scheduleJob(state, job);
  for (const group of state.groups.values()) seedLeader(state, group);
  scheduleHealthChecks(state, [...state.instances.values()]);
  for (const group of spec.nodeGroups ?? []) state.nodeGroups.set(group.id, createSimNodeGroup(state, group));
  if (state.nodeGroups.size > 0) kernel.every(simTickMs, kernel.nowMs() + simTickMs, () => placePending(state));
  if (spec.model === 'queueing') state.queueing = createQueueing(state);
  startSupervisor(state);
  return state;
}

/** Places and starts missing instances on nodes that have capacity. Used only in a cluster with node groups. */
function placePending(state: SimClusterState): void {
  for (const workload of state.workloads.values())
    while (workload.instances.length < workload.desired) {
      const instance = placeNewInstance(state, workload);
      if (instance === null) break;
      scheduleHealthChecks(state, [instance]);
      startSimInstance(state, instance);
    }
}

function startWorkload(state: SimClusterState, spec: WorkloadSpec): void {
  const workload: SimWorkload = {
    id: spec.id,
    spec,
    desired: spec.replicas,
    version: spec.version,
    previousVersion: null,
    cpuLimitCores: spec.cpuCores,
    memoryLimitBytes: spec.memoryLimitBytes,
    traits: new Map(),
    shedRatio: 0,
    loadRatio: 0,
    calls: 0,
    nextOrdinal: 1,
    instances: [],
  };
  state.workloads.set(workload.id, workload);
  for (const { node } of spec.instances?.slice(0, spec.replicas) ?? [])
    addRunningInstance(state, workload, state.nodes.get(node));
}

function addRunningInstance(state: SimClusterState, workload: SimWorkload, node?: SimNode): void {
  const { spec } = workload;
  const instance = placeNewInstance(state, workload, node);
  if (instance === null)
    throw new Error(`the nodes have insufficient capacity for ${spec.replicas} instances of ${spec.id}`);
  markInstanceRunning(state, instance);
  instance.ready = true;
  // Vary memory use, since the processes of a running cluster differ in age.
  const agedBytes = Math.round(spec.memoryBaseBytes * state.streams.of(`age/${instance.id}`).between(1, 1.15));
  if (agedBytes < spec.memoryLimitBytes) instance.memoryBytes = agedBytes;
}

/** Makes the first member the leader, as if the initial election had already happened. */
function seedLeader(state: SimClusterState, group: SimRaftGroup): void {
  const [first] = group.members;
  if (first === undefined) return;
  for (const member of group.members) Object.assign(member, { term: 1, votedFor: first.instanceId });
  first.role = 'leader';
  first.log.push({ term: 1, end: 1 });
  advanceRaftGroup(state, group, simTickMs);
}

function scheduleJob(state: SimClusterState, spec: JobSpec): void {
  const job = createSimJob(spec);
  state.jobs.set(job.id, job);
  const firstAtMs = state.kernel.nowMs() + spec.startsAtMs;
  const start = () => {
    if (job.state !== 'stopped') startSimJob(state, job);
  };
  if (spec.everyMs === null) state.kernel.setAt(firstAtMs, start);
  else state.kernel.every(spec.everyMs, firstAtMs, start);
}

/**
 * Schedules periodic health checks, with a random time offset per instance. Instances with the same offset share a
 * timer.
 */
export function scheduleHealthChecks(state: SimClusterState, instances: readonly SimInstance[]): void {
  const phaseOf = ({ id }: SimInstance) => state.streams.of(`health/${id}`).below(healthCheckEveryMs);
  for (const [phaseMs, together] of Map.groupBy(instances, phaseOf)) {
    const end = state.kernel.every(healthCheckEveryMs, state.kernel.nowMs() + phaseMs, () => {
      let left = 0;
      for (const instance of together) {
        if (instance.removed) continue;
        runSimHealthCheck(state, instance);
        left++;
      }
      if (left === 0) end();
    });
  }
}

/** One tick of the whole cluster. */
export function advanceCluster(state: SimClusterState, load: LoadSpec, sinceMs: number, dtMs: number): void {
  for (const group of state.groups.values()) advanceRaftGroup(state, group, dtMs);
  state.instanceColumns.of.jobCoreMs.fill(0);
  for (const job of state.jobs.values()) advanceJob(state, job, dtMs);
  const factor =
    loadFactorAt(load, state.kernel.nowMs(), sinceMs) * state.effects.product('cluster', state.id, 'loadFactor');
  if (state.queueing === null) {
    computeInstanceCapacities(state, dtMs);
    for (const batch of state.queueBatches) advanceQueues(state, batch, factor, dtMs);
  } else advanceQueueing(state, state.queueing, factor, dtMs);
  if (state.engine !== null) advanceSimEngine(state, state.engine, dtMs, factor);
  applyDependencyCallLoad(state, dtMs);
  updateInstanceResourceUse(state, dtMs);
  advanceNodes(state, dtMs);
}
