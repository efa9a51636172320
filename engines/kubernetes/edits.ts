import { type Call, type CallOf, type Found, hasStatus, list, namesOf, Refusal, read } from './call.ts';
import { pathOf } from './collections.ts';
import type { Field } from './fields.ts';
import { diff } from './history/diff.ts';
import { fieldsToRestore } from './history/restore.ts';
import { versionOf } from './members.ts';
import {
  type Autoscaler,
  type Claim,
  type Container,
  controllerOf,
  idOf,
  type Keeper,
  markOf,
  type ReplicaSet,
} from './objects.ts';
import { ownerOf } from './owners.ts';
import { limitOf } from './pods.ts';
import { quantityOf, writtenAs } from './quantity.ts';
import { keepWarm, readScaler } from './serverless/keep-warm.ts';
import { inServedVersion } from './strimzi/versions.ts';
import { generationOf } from './workloads.ts';

/*
 * What each action wants of which object, on a fresh read. Nothing is changed here: the same edit is sent to the server, handed
 * to the object's owner, or compared with what is there to learn whether it was done.
 */

export interface Edit extends Found {
  readonly fields: readonly Field[];
  /** For the event on the object and the title of a pull request: `Scale from 3 to 5`. */
  readonly words: string;
  /** Through which it is sent, where that needs a smaller right. */
  readonly subresource?: '/scale';
  /** No repository says anything of these fields, so none takes them back. */
  readonly isPassing?: true;
  /** It is known to last on this object, whoever owns that. */
  readonly isDirect?: true;
}

interface Kept extends Found<Keeper> {
  readonly autoscaler: Autoscaler | undefined;
}

/** The workload as it is now, if it is still as the plan saw it. */
async function readWorkload(call: Call): Promise<Kept> {
  const [namespace, name] = namesOf(call);
  const autoscalers = await list<Autoscaler>(call, pathOf('horizontalpodautoscalers', namespace));
  for (const collection of ['deployments', 'statefulsets'] as const) {
    const found = await read<Keeper>(call, pathOf(collection, namespace, name)).catch((error) =>
      hasStatus(error, 404) ? null : Promise.reject(error),
    );
    if (found === null) continue;
    const autoscaler = autoscalers.find(
      ({ spec: { scaleTargetRef: to } }) => to.kind === found.object.kind && to.name === name,
    );
    if (call.generation !== null && call.generation !== generationOf(found.object, autoscaler))
      throw new Refusal(`${idOf(found.object)} was changed after the plan was made`);
    return { ...found, autoscaler };
  }
  const podSet = { api: inServedVersion(call.api), signal: call.signal };
  if (await read(podSet, pathOf('strimzipodsets', namespace, name)).catch(() => null))
    throw new Refusal(
      `${call.spec.target.id} is a StrimziPodSet, which only Strimzi changes: edit its Kafka, KafkaNodePool or KafkaConnect, and check that the Cluster Operator runs`,
    );
  throw new Refusal(`no Deployment or StatefulSet ${call.spec.target.id} exists`);
}

async function readRolling(call: Call): Promise<Kept> {
  const kept = await readWorkload(call);
  expectRolling(kept.object);
  return kept;
}

/** The guard counts on members being replaced in turn (docs/adr/0008). */
export function expectRolling(keeper: Keeper): void {
  if (keeper.spec.strategy?.type === 'Recreate' && (keeper.status.readyReplicas ?? 0) > 1)
    throw new Refusal(`${idOf(keeper)} would terminate all of its pods at once: its strategy is Recreate`);
}

function asFound(autoscaler: Autoscaler): Found<Autoscaler> {
  const { namespace = '', name } = autoscaler.metadata;
  const object = { ...autoscaler, kind: 'HorizontalPodAutoscaler', apiVersion: 'autoscaling/v2' };
  return { path: pathOf('horizontalpodautoscalers', namespace, name), object };
}

/** The count, or the floor of the autoscaler that decides it: two hands on one number undo each other. */
export async function scale(call: CallOf<'workload.scale'>): Promise<Edit> {
  const { autoscaler, ...found } = await readWorkload(call);
  const { to } = call.spec.params;
  const scaler = await readScaler(call, found);
  if (scaler !== null)
    throw new Refusal(
      `${scaler.minimum.platform} sets the replica count of ${idOf(found.object)}, and would revert a change`,
    );
  if (autoscaler !== undefined) return floorFor(autoscaler, to);
  const words = `Scale from ${found.object.spec.replicas} to ${to}`;
  return { ...found, fields: [{ at: ['spec', 'replicas'], to }], words, subresource: '/scale' };
}

/** What the floor was before the agent first raised it is noted on the autoscaler, and put back when fewer will do. */
function floorFor(autoscaler: Autoscaler, count: number): Edit {
  const { minReplicas: floor = 1, maxReplicas } = autoscaler.spec;
  if (count > maxReplicas)
    throw new Refusal(
      `${count} replicas exceed maxReplicas ${maxReplicas} of HorizontalPodAutoscaler ${idOf(autoscaler)}`,
    );
  const isOwned = ownerOf(autoscaler) !== null;
  const before = Number(markOf(autoscaler, 'floor-before') ?? floor);
  const to = count >= floor || isOwned ? count : before;
  const note = {
    at: ['metadata', 'annotations', 'homeostat.dev/floor-before'],
    to: to === before ? undefined : String(before),
  };
  const fields = [{ at: ['spec', 'minReplicas'], to }, ...(isOwned ? [] : [note])];
  return { ...asFound(autoscaler), fields, words: `Change minReplicas from ${floor} to ${to}` };
}

export async function setAutoscaler(call: CallOf<'workload.set-autoscaler'>): Promise<Edit> {
  const { autoscaler, ...found } = await readWorkload(call);
  if (autoscaler === undefined) throw new Refusal(`${call.spec.target.id} has no HorizontalPodAutoscaler`);
  const { floor, ceiling } = call.spec.params;
  // KEDA's HPA shows a minimum of 1 for 0, and writing that back would end the scaling to zero.
  const isServerless = (await readScaler(call, found)) !== null;
  const fields = [
    ...(isServerless ? [] : [{ at: ['spec', 'minReplicas'], to: floor }]),
    { at: ['spec', 'maxReplicas'], to: ceiling },
  ];
  const { minReplicas, maxReplicas } = autoscaler.spec;
  return {
    ...asFound(autoscaler),
    fields,
    words: `Change minReplicas..maxReplicas from ${minReplicas}..${maxReplicas} to ${floor}..${ceiling}`,
  };
}

export async function setWarm(call: CallOf<'workload.keep-warm'>): Promise<Edit> {
  return keepWarm(call, await readWorkload(call));
}

export async function setResources(call: CallOf<'workload.set-resources'>): Promise<Edit> {
  const found = await readRolling(call);
  const { containers } = found.object.spec.template.spec;
  const { cpuCores: cpu, memoryBytes: memory } = call.spec.params;
  const wanted = Object.entries({ cpu, memory }).filter((one): one is ['cpu' | 'memory', number] => one[1] !== null);
  const words = `Limit ${wanted.map(([resource, sum]) => `${resource} to ${writtenAs(resource, sum)}`).join(' and ')}`;
  return { ...found, fields: wanted.flatMap(([resource, sum]) => limits(containers, resource, sum)), words };
}

/** The limit of a pod is that of its containers together. The largest is the program, and takes the difference. */
function limits(containers: readonly Container[], resource: 'cpu' | 'memory', sum: number): Field[] {
  const [largest, ...others] = containers.toSorted(
    (a, b) => (limitOf([b], resource) ?? 0) - (limitOf([a], resource) ?? 0),
  );
  const rest = limitOf(others, resource);
  if (rest === null || rest >= sum)
    throw new Refusal(
      `cannot divide the ${resource} limit among ${containers.length} containers: one has no limit, or the smaller ones use all of it`,
    );
  const at = ['spec', 'template', 'spec', 'containers', { name: largest!.name }, 'resources', 'limits', resource];
  const isSame = limitOf(containers, resource) === sum;
  const to = isSame ? largest!.resources?.limits?.[resource] : writtenAs(resource, sum - rest);
  // The server takes no request above its limit.
  const asksMore = !isSame && (quantityOf(largest!.resources?.requests?.[resource]) ?? 0) > sum - rest;
  return [{ at, to }, ...(asksMore ? [{ at: at.with(-2, 'requests'), to }] : [])];
}

/** The template of an earlier revision, as `kubectl rollout undo` would put it in place. */
export async function rollBack(call: CallOf<'workload.rollback'>): Promise<Edit> {
  const found = await readRolling(call);
  const { toVersion } = call.spec.params;
  const sets = await list<ReplicaSet>(call, pathOf('replicasets', namesOf(call)[0]));
  const set = sets.find((one) => controllerOf(one)?.uid === found.object.metadata.uid && versionOf(one) === toVersion);
  if (set === undefined)
    throw new Refusal(`${call.spec.target.id} no longer has a ReplicaSet for version ${toVersion}`);
  const differences = diff(set.spec.template, found.object.spec.template, ['spec', 'template']);
  const all = fieldsToRestore(found.object, differences, 'before');
  return {
    ...found,
    fields: all.filter(({ at }) => at.at(-1) !== 'pod-template-hash'),
    words: `Roll back to ${toVersion}`,
  };
}

export async function rollOutAnew(call: Call): Promise<Edit> {
  return restartOf(call, await readRolling(call));
}

export function restartOf(call: Call, workload: Found): Edit {
  const at = ['spec', 'template', 'metadata', 'annotations', 'homeostat.dev/restarted-by'];
  return { ...workload, fields: [{ at, to: call.actionId }], words: 'Rolling restart', isPassing: true };
}

export async function setPaused(call: Call, isPaused: boolean): Promise<Edit> {
  const found = await readWorkload(call);
  if (found.object.kind !== 'Deployment') throw new Refusal('only the rollout of a Deployment can be paused');
  const fields = [{ at: ['spec', 'paused'], to: isPaused || undefined }];
  return { ...found, fields, words: isPaused ? 'Pause the rollout' : 'Resume the rollout', isPassing: true };
}

export async function setCordon(call: Call, isCordoned: boolean): Promise<Edit> {
  const found = await read(call, pathOf('nodes', null, call.spec.target.id));
  const fields = [{ at: ['spec', 'unschedulable'], to: isCordoned || undefined }];
  return { ...found, fields, words: isCordoned ? 'Cordon' : 'Uncordon', isPassing: true };
}

/** One that is as large already is left as it is. */
export async function enlarge(call: CallOf<'storage.enlarge'>): Promise<Edit> {
  const { volumeId, bytes } = call.spec.params;
  const found = await read<Claim>(call, pathOf('persistentvolumeclaims', namesOf(call)[0], volumeId));
  const from = found.object.spec.resources.requests?.storage;
  const to = (quantityOf(from) ?? 0) >= bytes ? from : writtenAs('memory', bytes);
  return {
    ...found,
    fields: [{ at: ['spec', 'resources', 'requests', 'storage'], to }],
    words: `Expand from ${from} to ${to}`,
  };
}
