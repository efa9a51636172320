import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
  unknownActionResponse,
} from '../../model/actions/action-answer.ts';
import type { ActionName, ActionSpec } from '../../model/actions.ts';
import { setAutoscalerFloor } from './autoscaler.ts';
import { scheduleHealthChecks } from './cluster.ts';
import { applySimEngineAction } from './data-engine.ts';
import { rebootHost, runPackageJob, type SimPackageJobRequest } from './host-operations.ts';
import type { SimInstance, SimNode } from './instance.ts';
import { hasLiveProcess, instanceRef, startSimInstance, terminateProcess } from './instances.ts';
import { restartSimJob, stopSimJob } from './jobs.ts';
import { controlPlaneReaches } from './network.ts';
import { applySimNodeGroupAction } from './node-group-operations.ts';
import { powerOffSimNode, powerOnSimNode } from './nodes.ts';
import type { SimOperationCallback, SimOperationResult } from './operation-result.ts';
import { placeNewInstance, selectNodeForInstance } from './placement.ts';
import { startElection, transferLeader } from './raft.ts';
import { extendSimRetention, restoreSimRetention } from './retention.ts';
import { rollBackWorkload } from './rolling.ts';
import { rollOutByStrategy } from './rollout.ts';
import type { SimClusterState } from './state.ts';
import { instanceStartResult, restartSimInstance, retireSimInstance, stopSimInstance } from './stopping.ts';
import { hasLocalVolume } from './stored-data.ts';
import { recreateInstance } from './supervisor.ts';

/*
 * Simulates how the engine carries out actions of the agent or an operator. It validates each call, starts the
 * operation, and responds when the operation has taken effect or failed.
 */

/** A healthy engine responds to a command in 50 to 400 ms. */
function callMs(state: SimClusterState): number {
  return Math.round(state.streams.of('engine').between(50, 400));
}

function soon(state: SimClusterState, act: () => SimOperationResult, done: SimOperationCallback): void {
  state.kernel.after(callMs(state), () => done(act()));
}

type Operations = {
  [Name in ActionName]?: (
    state: SimClusterState,
    spec: Extract<ActionSpec, { name: Name }>,
    done: SimOperationCallback,
  ) => void;
};

const operations: Operations = {
  'instance.restart': (state, spec, done) =>
    onInstance(state, spec.target.id, done, (instance) =>
      restartSimInstance(state, instance, spec.params.graceMs, (result) => {
        if (result.status !== 'refused') state.emitter.event(instanceRef(instance.id), 'instance.restarted');
        done(result);
      }),
    ),
  'instance.stop': (state, spec, done) =>
    onInstance(state, spec.target.id, done, (instance) =>
      stopSimInstance(state, instance, spec.params.graceMs, () => done(okActionResponse('stopped'))),
    ),
  'instance.start': (state, spec, done) =>
    onInstance(state, spec.target.id, done, (instance) => {
      if (hasLiveProcess(instance)) return soon(state, () => okActionResponse('already running'), done);
      if (!startSimInstance(state, instance, () => done(instanceStartResult(instance, 'started'))))
        done(refusedActionResponse('the node is down'));
    }),
  'instance.reconnect-network': (state, spec, done) =>
    onInstance(state, spec.target.id, done, (instance) => soon(state, () => reconnect(state, instance), done)),
  'workload.scale': (state, { target: { id }, params: { to } }, done) =>
    soon(state, () => setAutoscalerFloor(state, id, to) ?? scaleSimWorkload(state, id, to), done),
  'workload.set-resources': (state, spec, done) =>
    soon(state, () => setResources(state, spec.target.id, spec.params), done),
  'workload.rollback': (state, spec, done) =>
    void state.kernel.after(callMs(state), () => rollBackWorkload(state, spec.target.id, spec.params.toVersion, done)),
  'node.cordon': (state, spec, done) => soon(state, () => cordon(state, spec.target.id, true), done),
  'node.uncordon': (state, spec, done) => soon(state, () => cordon(state, spec.target.id, false), done),
  'node.drain': (state, spec, done) => soon(state, () => drain(state, spec.target.id, spec.params.graceMs), done),
  'node.reboot': (state, spec, done) =>
    onNode(state, spec.target.id, done, (node) =>
      state.packages === null
        ? reboot(state, node, done)
        : reach(state, node, done, () => rebootHost(state, node, spec.params.graceMs, done)),
    ),
  'node.fetch-packages': (state, spec, done) =>
    onHost(state, spec.target.id, { operation: 'fetch', ...spec.params }, done),
  'node.patch': (state, spec, done) => onHost(state, spec.target.id, { operation: 'install', ...spec.params }, done),
  'node.park': (state, spec, done) => onNode(state, spec.target.id, done, (node) => park(state, node, done)),
  'node.unpark': (state, spec, done) => onNode(state, spec.target.id, done, (node) => unpark(state, node, done)),
  'replica.transfer-leader': (state, spec, done) =>
    soon(state, () => moveLeader(state, spec.target.id, spec.params.from, spec.params.to), done),
  'replica.rebalance': (state, spec, done) => soon(state, () => rebalanceLeaders(state, spec.target.id), done),
  'queue.pause-consumer': (state, spec, done) => soon(state, () => pauseConsumer(state, spec.target.id, true), done),
  'queue.resume-consumer': (state, spec, done) => soon(state, () => pauseConsumer(state, spec.target.id, false), done),
  'queue.quarantine-message': (state, spec, done) =>
    soon(state, () => quarantine(state, spec.target.id, spec.params.messageId), done),
  'queue.extend-retention': (state, spec, done) =>
    soon(state, () => extendSimRetention(state, spec.target.id, spec.params), done),
  'queue.restore-retention': (state, spec, done) => soon(state, () => restoreSimRetention(state, spec.target.id), done),
  'job.restart': (state, spec, done) => soon(state, () => onJob(state, spec.target.id, restartSimJob), done),
  'job.stop': (state, spec, done) => soon(state, () => onJob(state, spec.target.id, stopSimJob), done),
  'storage.reclaim': (state, spec, done) =>
    onNode(state, spec.target.id, done, (node) => soon(state, () => reclaim(state, node), done)),
  'traffic.shed': (state, spec, done) => soon(state, () => shed(state, spec.target.id, spec.params.ratio), done),
  'person.page': (state, _spec, done) => soon(state, () => okActionResponse('paged'), done),
};

/** Begins an operation; `done` is called once, later, with the engine's answer. */
export function applySimOperation(state: SimClusterState, spec: ActionSpec, done: SimOperationCallback): void {
  const run = operations[spec.name] as
    | ((state: SimClusterState, spec: ActionSpec, done: SimOperationCallback) => void)
    | undefined;
  const { engine } = state;
  if (engine !== null && spec.name in engine.shape.actions) soon(state, () => applySimEngineAction(engine, spec), done);
  else if (spec.target.kind === 'node-group') soon(state, () => applySimNodeGroupAction(state, spec), done);
  else if (run === undefined)
    soon(state, () => refusedActionResponse(`the simulator does not implement ${spec.name}`), done);
  else run(state, spec, done);
}

function onInstance(
  state: SimClusterState,
  id: string,
  done: SimOperationCallback,
  act: (instance: SimInstance) => void,
): void {
  const instance = state.instances.get(id);
  if (instance === undefined || instance.vacant)
    soon(state, () => refusedActionResponse(`there is no instance ${id}`), done);
  else reach(state, instance.node, done, () => act(instance));
}

function onNode(state: SimClusterState, id: string, done: SimOperationCallback, act: (node: SimNode) => void): void {
  const node = state.nodes.get(id);
  if (node === undefined) soon(state, () => refusedActionResponse(`there is no node ${id}`), done);
  else act(node);
}

function onHost(state: SimClusterState, id: string, call: SimPackageJobRequest, done: SimOperationCallback): void {
  onNode(state, id, done, (node) => reach(state, node, done, () => runPackageJob(state, node, call, done)));
}

/** A call to a powered-off node is refused; one to a partitioned node times out. */
function reach(state: SimClusterState, node: SimNode, done: SimOperationCallback, act: () => void): void {
  if (!node.powered) soon(state, () => refusedActionResponse(`node ${node.id} is down`), done);
  else if (controlPlaneReaches(state, node)) act();
  else state.kernel.after(10_000, () => done(unknownActionResponse(`node ${node.id} does not answer`)));
}

function reconnect(state: SimClusterState, instance: SimInstance): SimOperationResult {
  if (instance.networkAttached) return okActionResponse('was connected');
  instance.networkAttached = true;
  state.emitter.event(instanceRef(instance.id), 'network.connected');
  return okActionResponse('connected');
}

export function scaleSimWorkload(
  state: SimClusterState,
  id: string,
  to: number,
  author: { readonly controller?: string } = {},
): SimOperationResult {
  const workload = state.workloads.get(id);
  if (workload === undefined) return refusedActionResponse(`there is no workload ${id}`);
  if (!Number.isInteger(to) || to < 0) return refusedActionResponse(`cannot scale to ${to}`);
  const vacant = workload.instances.filter((instance) => instance.vacant);
  const had = workload.instances.length - vacant.length;
  // Remove the newest instances first, as Compose and StatefulSets do.
  for (const instance of workload.instances.slice(to)) retireSimInstance(state, instance);
  // Recreate deleted instances before adding new ones.
  const filled = vacant.slice(0, Math.max(0, to - had));
  for (const instance of filled) recreateInstance(state, instance);
  let added = filled.length;
  for (let count = had + added; count < to; count++) {
    const instance = placeNewInstance(state, workload);
    if (instance === null) break;
    scheduleHealthChecks(state, [instance]);
    startSimInstance(state, instance);
    added++;
  }
  const mayWait = state.nodeGroups.size > 0;
  if (to > had && added === 0 && !mayWait) return refusedActionResponse('no node has enough capacity');
  workload.desired = to > had && !mayWait ? had + added : to;
  state.emitter.event({ kind: 'workload', id }, 'workload.scaled', { from: had, to: workload.desired, ...author });
  return okActionResponse(`scaled to ${workload.desired}`);
}

/** Deletes an instance without changing its workload's desired count. */
export function deleteInstanceWithoutScaling(state: SimClusterState, instance: SimInstance): void {
  terminateProcess(state, instance, { exitCode: 137 });
  instance.vacant = true;
  state.emitter.event(instanceRef(instance.id), 'instance.removed');
}

function setResources(
  state: SimClusterState,
  id: string,
  limits: { readonly cpuCores: number | null; readonly memoryBytes: number | null },
): SimOperationResult {
  const workload = state.workloads.get(id);
  if (workload === undefined) return refusedActionResponse(`there is no workload ${id}`);
  const memoryLimitBytes = limits.memoryBytes ?? workload.memoryLimitBytes;
  const larger = workload.instances.find((instance) => instance.memoryBytes > memoryLimitBytes);
  if (larger !== undefined) return refusedActionResponse(`${larger.id} already uses more than that limit`);
  workload.cpuLimitCores = limits.cpuCores ?? workload.cpuLimitCores;
  workload.memoryLimitBytes = memoryLimitBytes;
  for (const instance of workload.instances) {
    instance.cpuLimitCores = workload.cpuLimitCores;
    instance.memoryLimitBytes = workload.memoryLimitBytes;
    instance.generation++;
  }
  state.emitter.event({ kind: 'workload', id }, 'config.changed', { key: 'limits' });
  return okActionResponse('limits set');
}

/** Deploys a new version by the workload's strategy, or else by restarting one instance every 4 s, ready or not. */
export function deployVersion(state: SimClusterState, id: string, version: string): SimOperationResult {
  const workload = state.workloads.get(id);
  if (workload === undefined) return refusedActionResponse(`there is no workload ${id}`);
  if (workload.version === version) return okActionResponse(`was ${version}`);
  workload.previousVersion = workload.version;
  workload.version = version;
  const about = { version, previous: workload.previousVersion, controller: 'pipeline' };
  state.emitter.event({ kind: 'workload', id }, 'workload.deployed', about);
  if (workload.spec.rollout !== undefined) rollOutByStrategy(state, workload, workload.spec.rollout);
  else
    for (const [index, instance] of workload.instances.entries())
      state.kernel.after(index * 4000, () => {
        instance.generation++;
        if (state.instances.get(instance.id) === instance && instance.version !== workload.version)
          restartSimInstance(state, instance, 5000, () => {});
      });
  return okActionResponse(`rolling out ${version}`);
}

function cordon(state: SimClusterState, id: string, cordoned: boolean): SimOperationResult {
  const node = state.nodes.get(id);
  if (node === undefined) return refusedActionResponse(`there is no node ${id}`);
  if (node.cordoned !== cordoned)
    state.emitter.event({ kind: 'node', id }, cordoned ? 'node.cordoned' : 'node.uncordoned');
  node.cordoned = cordoned;
  for (const instance of node.instances) {
    if (cordoned || !instance.isStranded) continue;
    instance.isStranded = false;
    startSimInstance(state, instance);
  }
  return okActionResponse(cordoned ? 'cordoned' : 'open');
}

/** Cordons the node and restarts every instance on another node. Instances that fit nowhere stay. */
function drain(state: SimClusterState, id: string, graceMs: number): SimOperationResult {
  const node = state.nodes.get(id);
  if (node === undefined) return refusedActionResponse(`there is no node ${id}`);
  cordon(state, id, true);
  // Instances on a partitioned node cannot be stopped, so starting replacements would create duplicates.
  if (node.powered && !controlPlaneReaches(state, node)) return unknownActionResponse(`node ${id} does not answer`);
  let [moved, stayed] = [0, 0];
  for (const instance of [...node.instances]) {
    if (hasLocalVolume(instance)) {
      strand(state, instance, graceMs);
      continue;
    }
    const to = selectNodeForInstance(state, state.workloads.get(instance.workloadId)!, id);
    if (to === null) {
      stayed++;
      continue;
    }
    moved++;
    stopSimInstance(state, instance, graceMs, () => {
      if (state.instances.get(instance.id) !== instance) return;
      instance.moveTo(to);
      instance.generation++;
      startSimInstance(state, instance);
    });
  }
  return stayed === 0
    ? okActionResponse(`moved ${moved}`)
    : partialActionResponse(`moved ${moved}; insufficient capacity for ${stayed}`);
}

/** Evicts an instance that is tied to its node. As in Kubernetes, the eviction succeeds and the replacement is pending. */
function strand(state: SimClusterState, instance: SimInstance, graceMs: number): void {
  instance.isStranded = true;
  stopSimInstance(state, instance, graceMs, () => {
    // It may still have been starting, and the node may have been uncordoned since.
    terminateProcess(state, instance, { exitCode: 143 });
    instance.generation++;
    startSimInstance(state, instance);
  });
}

function reboot(state: SimClusterState, node: SimNode, done: SimOperationCallback): void {
  const wereRunning = [...node.instances].filter(hasLiveProcess);
  powerOffSimNode(state, node, 'reboot');
  const tookMs = Math.round(state.streams.of(`reboot/${node.id}`).between(40_000, 90_000));
  state.kernel.after(tookMs, () => {
    powerOnSimNode(state, node);
    for (const instance of wereRunning) if (instance.nodeId === node.id) startSimInstance(state, instance);
    done(okActionResponse('rebooted'));
  });
}

function park(state: SimClusterState, node: SimNode, done: SimOperationCallback): void {
  const isBusy = [...node.instances].some(hasLiveProcess);
  const act = () => {
    if (isBusy) return refusedActionResponse('instances run on it');
    powerOffSimNode(state, node, 'parked');
    node.parked = true;
    return okActionResponse('parked');
  };
  soon(state, act, done);
}

function unpark(state: SimClusterState, node: SimNode, done: SimOperationCallback): void {
  state.kernel.after(30_000, () => {
    if (node.parked) powerOnSimNode(state, node);
    done(okActionResponse('running'));
  });
}

function moveLeader(state: SimClusterState, id: string, from: string, to: string | null): SimOperationResult {
  const group = state.groups.get(id);
  if (group === undefined) return refusedActionResponse(`there is no replica group ${id}`);
  if (group.leaderId !== from) return okActionResponse(`${from} is not the leader`);
  const chosen = group.members.find((member) =>
    to === null ? member.instanceId !== from && group.inSync.has(member.instanceId) : member.instanceId === to,
  );
  if (chosen === undefined || !transferLeader(state, group, chosen))
    return refusedActionResponse('no member in sync could take over');
  return okActionResponse(`led by ${chosen.instanceId}`);
}

/** Makes the first in-sync member the leader, like Kafka's preferred-leader election. */
function rebalanceLeaders(state: SimClusterState, id: string): SimOperationResult {
  const group = state.groups.get(id);
  if (group === undefined) return refusedActionResponse(`there is no replica group ${id}`);
  const preferred = group.members.find((member) => group.inSync.has(member.instanceId));
  if (preferred === undefined) return refusedActionResponse('no member is in sync');
  if (group.leaderId !== preferred.instanceId) startElection(state, group, preferred, false);
  return okActionResponse('balanced');
}

function pauseConsumer(state: SimClusterState, id: string, paused: boolean): SimOperationResult {
  const queue = state.queues.get(id);
  if (queue === undefined) return refusedActionResponse(`there is no queue ${id}`);
  queue.consumerPaused = paused;
  return okActionResponse(paused ? 'paused' : 'running');
}

function quarantine(state: SimClusterState, id: string, messageId: string): SimOperationResult {
  const queue = state.queues.get(id);
  const [p] = [...(queue?.partitions.poison ?? [])].find(([, id]) => id === messageId) ?? [];
  if (queue === undefined || p === undefined) return refusedActionResponse(`no message ${messageId}`);
  queue.partitions.poison.delete(p);
  queue.partitions.take(p, 1);
  queue.quarantined++;
  return okActionResponse('quarantined');
}

function onJob(
  state: SimClusterState,
  id: string,
  act: (state: SimClusterState, job: NonNullable<ReturnType<SimClusterState['jobs']['get']>>) => string,
): SimOperationResult {
  const job = state.jobs.get(id);
  return job === undefined ? refusedActionResponse(`there is no job ${id}`) : okActionResponse(act(state, job));
}

function reclaim(state: SimClusterState, node: SimNode): SimOperationResult {
  const freed = node.reclaimableBytes;
  // Reclaiming storage also stops the disk growth, as rotating a runaway log would.
  state.effects.clearAll({ kind: 'node', id: node.id }, 'diskGrowthBytesPerMs');
  node.diskUsedBytes -= freed;
  node.reclaimableBytes = 0;
  return okActionResponse(`freed ${freed} bytes`);
}

function shed(state: SimClusterState, id: string, ratio: number): SimOperationResult {
  const workload = state.workloads.get(id);
  if (workload === undefined) return refusedActionResponse(`there is no workload ${id}`);
  workload.shedRatio = Math.max(0, Math.min(1, ratio));
  return okActionResponse(`shedding ${workload.shedRatio}`);
}
