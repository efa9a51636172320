import { type DeclaredContainer, findDeclaredContainer } from '../../model/cluster/containers.ts';
import {
  ActionRefusedError,
  type FetchedKubeObject,
  fetchKubeObject,
  hasHttpStatus,
  type KubeActionCall,
  type KubeActionCallOf,
  listKubeObjects,
  targetNamespaceAndName,
} from './action-call.ts';
import { kubeCollectionPath } from './collections.ts';
import { declaredContainersOf } from './containers.ts';
import type { DesiredField } from './fields.ts';
import { diffKubeFields } from './history/diff.ts';
import { fieldsToRestore } from './history/restore.ts';
import {
  type HorizontalPodAutoscaler,
  homeostatAnnotationOf,
  kubeControllerRefOf,
  kubeIdOf,
  type PersistentVolumeClaim,
  type ReplicaSet,
  type WorkloadController,
} from './objects.ts';
import { reconcilingOwnerOf } from './owners.ts';
import { replicaSetVersionOf } from './pod-members.ts';
import { formatQuantity, parseQuantity } from './quantity.ts';
import { declaredFloorOf } from './raised-floor.ts';
import { buildScaleSubresourceEdit, readScalable } from './scale-subresource.ts';
import { readOwningScaledObject, scaledObjectBoundsEdit, scaledObjectFloorEdit } from './serverless/keda-bounds.ts';
import { buildServerlessMinReplicasEdit, readServerlessScaler } from './serverless/keep-warm.ts';
import { withServedStrimziVersion } from './strimzi/versions.ts';
import { workloadGenerationOf } from './workloads.ts';

/*
 * The field changes that an action needs on a freshly read object. An edit is only data. It is later sent to the API
 * server, proposed in a pull request, or compared with the live object to check the action's effect.
 */

export interface KubeObjectEdit extends FetchedKubeObject {
  readonly fields: readonly DesiredField[];
  /** Used in the Event on the object and as a pull request title: `Scale from 3 to 5`. */
  readonly words: string;
  /**
   * If set, the patch goes to the `/scale` subresource, which needs a narrower RBAC permission than the object itself.
   */
  readonly subresource?: '/scale';
  /** True if the edited fields are not declared in Git, so a GitOps sync does not revert them. */
  readonly isPassing?: true;
  /** True to patch this object directly, because its owner is known not to revert the edit. */
  readonly isDirect?: true;
  /** Set if the edit returns to the values from before a change: the time of that change. */
  readonly goesBackBeforeMs?: number;
}

interface FetchedWorkload extends FetchedKubeObject<WorkloadController> {
  readonly autoscaler: HorizontalPodAutoscaler | undefined;
}

/**
 * Reads the workload, and refuses if it has changed since the plan was made.
 * @param readOther finds a workload of another kind
 */
async function readWorkload(call: KubeActionCall, readOther?: typeof readScalable): Promise<FetchedWorkload> {
  const [namespace, name] = targetNamespaceAndName(call);
  const autoscalers = await listKubeObjects<HorizontalPodAutoscaler>(
    call,
    kubeCollectionPath('horizontalpodautoscalers', namespace),
  );
  const autoscalerOf = ({ object }: FetchedKubeObject) =>
    autoscalers.find(({ spec: { scaleTargetRef: to } }) => to.kind === object.kind && to.name === name);
  for (const collection of ['deployments', 'statefulsets'] as const) {
    const found = await fetchKubeObject<WorkloadController>(
      call,
      kubeCollectionPath(collection, namespace, name),
    ).catch((error) => (hasHttpStatus(error, 404) ? null : Promise.reject(error)));
    if (found === null) continue;
    const autoscaler = autoscalerOf(found);
    if (call.generation !== null && call.generation !== workloadGenerationOf(found.object, autoscaler))
      throw new ActionRefusedError(`${kubeIdOf(found.object)} was changed after the plan was made`);
    return { ...found, autoscaler };
  }
  const podSet = { api: withServedStrimziVersion(call.api), signal: call.signal };
  if (await fetchKubeObject(podSet, kubeCollectionPath('strimzipodsets', namespace, name)).catch(() => null))
    throw new ActionRefusedError(
      `${call.spec.target.id} is a StrimziPodSet, which only Strimzi changes: edit its Kafka, KafkaNodePool or KafkaConnect, and check that the Cluster Operator runs`,
    );
  const other = await readOther?.(call);
  if (other) return { ...other, autoscaler: autoscalerOf(other) };
  throw new ActionRefusedError(
    `no Deployment or StatefulSet ${call.spec.target.id} exists, and ${call.spec.name} supports no other kind`,
  );
}

function asFound(autoscaler: HorizontalPodAutoscaler): FetchedKubeObject<HorizontalPodAutoscaler> {
  const { namespace = '', name } = autoscaler.metadata;
  const object = { ...autoscaler, kind: 'HorizontalPodAutoscaler', apiVersion: 'autoscaling/v2' };
  return { path: kubeCollectionPath('horizontalpodautoscalers', namespace, name), object };
}

/** Sets the replica count or, if an HPA controls it, the HPA's minimum, since the HPA would undo a direct change. */
export async function buildScaleEdit(call: KubeActionCallOf<'workload.scale'>): Promise<KubeObjectEdit> {
  const { autoscaler, ...found } = await readWorkload(call, readScalable);
  const { to } = call.spec.params;
  const scaler = await readServerlessScaler(call, found);
  if (scaler !== null)
    throw new ActionRefusedError(
      `${scaler.minimum.platform} sets the replica count of ${kubeIdOf(found.object)}, and would revert a change`,
    );
  if (autoscaler !== undefined) {
    const owner = await readOwningScaledObject(call, autoscaler);
    return owner ? scaledObjectFloorEdit(owner, to) : floorFor(autoscaler, to);
  }
  if (!/^(Deployment|StatefulSet)$/.test(found.object.kind)) return buildScaleSubresourceEdit(call, found, to);
  const description = `Scale from ${found.object.spec.replicas} to ${to}`;
  return { ...found, fields: [{ at: ['spec', 'replicas'], to }], words: description, subresource: '/scale' };
}

/**
 * Builds the edit that sets a HorizontalPodAutoscaler's `minReplicas`. The original value is saved in an annotation and
 * restored on scale-in.
 */
function floorFor(autoscaler: HorizontalPodAutoscaler, count: number): KubeObjectEdit {
  const { minReplicas: floor = 1, maxReplicas } = autoscaler.spec;
  if (count > maxReplicas)
    throw new ActionRefusedError(
      `${count} replicas exceed maxReplicas ${maxReplicas} of HorizontalPodAutoscaler ${kubeIdOf(autoscaler)}`,
    );
  const isOwned = reconcilingOwnerOf(autoscaler) !== null;
  const before = declaredFloorOf(autoscaler);
  const to = count >= floor || isOwned ? count : before;
  const notes = Object.entries({ 'floor-before': before, 'floor-set': to }).map(([name, value]) => ({
    at: ['metadata', 'annotations', `homeostat.dev/${name}`],
    to: to === before ? undefined : String(value),
  }));
  const fields = [{ at: ['spec', 'minReplicas'], to }, ...(isOwned ? [] : notes)];
  return { ...asFound(autoscaler), fields, words: `Change minReplicas from ${floor} to ${to}` };
}

export async function buildAutoscalerEdit(call: KubeActionCallOf<'workload.set-autoscaler'>): Promise<KubeObjectEdit> {
  const { autoscaler, ...found } = await readWorkload(call);
  if (autoscaler === undefined) throw new ActionRefusedError(`${call.spec.target.id} has no HorizontalPodAutoscaler`);
  const { floor, ceiling } = call.spec.params;
  // Leave the minimum of a KEDA-managed HPA alone. That HPA shows 1 when the real minimum is 0, and writing 1 back
  // would disable scale-to-zero.
  const isServerless = (await readServerlessScaler(call, found)) !== null;
  const owner = await readOwningScaledObject(call, autoscaler);
  if (owner) return scaledObjectBoundsEdit(owner, isServerless ? null : floor, ceiling);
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

export async function buildWarmUpEdit(call: KubeActionCallOf<'workload.keep-warm'>): Promise<KubeObjectEdit> {
  return buildServerlessMinReplicasEdit(call, await readWorkload(call));
}

export async function buildResourceLimitsEdit(
  call: KubeActionCallOf<'workload.set-resources'>,
): Promise<KubeObjectEdit> {
  const found = await readWorkload(call);
  const { cpuCores: cpu, memoryBytes: memory, container: name } = call.spec.params;
  const declared = declaredContainersOf(found.object.spec.template);
  const container = findDeclaredContainer(declared, name);
  if (container === undefined) {
    const problem =
      name === undefined
        ? 'several containers'
        : `no container ${name} (the limits of an injected sidecar are set by its injector)`;
    const names = declared.map((known) => known.name).join(', ');
    throw new ActionRefusedError(`the template of ${call.spec.target.id} has ${problem}; name one of: ${names}`);
  }
  const wanted = Object.entries({ cpu, memory }).filter((one): one is ['cpu' | 'memory', number] => one[1] !== null);
  const amounts = wanted.map(([resource, limit]) => `${resource} to ${formatQuantity(resource, limit)}`).join(' and ');
  return {
    ...found,
    fields: wanted.flatMap(([resource, limit]) => limitFields(found.object, container, resource, limit)),
    words: `Limit ${amounts}${name === undefined ? '' : ` in container ${name}`}`,
  };
}

function limitFields(
  controller: WorkloadController,
  { name, isInit }: DeclaredContainer,
  resource: 'cpu' | 'memory',
  limit: number,
): DesiredField[] {
  const { spec } = controller.spec.template;
  const list = isInit ? 'initContainers' : 'containers';
  const { limits, requests } = spec[list]?.find((container) => container.name === name)?.resources ?? {};
  const at = ['spec', 'template', 'spec', list, { name }, 'resources', 'limits', resource];
  const isSame = parseQuantity(limits?.[resource]) === limit;
  const to = isSame ? limits?.[resource] : formatQuantity(resource, limit);
  if (isSame) return [{ at, to }];
  // The API server rejects a request above the limit. It is lowered too, and noted, so that it returns with the limit.
  // An annotation's name has at most 63 characters, and ends in a letter or digit.
  const note = `${resource}-request${name === spec.containers[0]?.name ? '' : `.${name.slice(-48)}`}`;
  const request = requests?.[resource];
  const [noted, lowered] = homeostatAnnotationOf(controller, note)?.split(' to ') ?? [];
  const declared = lowered !== undefined && parseQuantity(lowered) === parseQuantity(request) ? noted : request;
  const asksMore = (parseQuantity(declared) ?? 0) > (parseQuantity(to) ?? 0);
  const isNoted = asksMore && reconcilingOwnerOf(controller) === null;
  return [
    { at, to },
    { at: at.with(-2, 'requests'), to: asksMore ? to : declared },
    { at: ['metadata', 'annotations', `homeostat.dev/${note}`], to: isNoted ? `${declared} to ${to}` : undefined },
  ];
}

/** Restores the template of an earlier revision, like `kubectl rollout undo`. */
export async function buildRollbackEdit(call: KubeActionCallOf<'workload.rollback'>): Promise<KubeObjectEdit> {
  const found = await readWorkload(call);
  const { toVersion } = call.spec.params;
  const sets = await listKubeObjects<ReplicaSet>(
    call,
    kubeCollectionPath('replicasets', targetNamespaceAndName(call)[0]),
  );
  const own = sets.filter((candidate) => kubeControllerRefOf(candidate)?.uid === found.object.metadata.uid);
  const set = own.find((candidate) => replicaSetVersionOf(candidate) === toVersion);
  if (set === undefined)
    throw new ActionRefusedError(`${call.spec.target.id} no longer has a ReplicaSet for version ${toVersion}`);
  const differences = diffKubeFields(set.spec.template, found.object.spec.template, ['spec', 'template']);
  const all = fieldsToRestore(found.object, differences, 'before');
  return {
    ...found,
    fields: all.filter(({ at }) => at.at(-1) !== 'pod-template-hash'),
    words: `Roll back to ${toVersion}`,
    goesBackBeforeMs: Math.max(...own.map(({ metadata }) => Date.parse(metadata.creationTimestamp))),
  };
}

export async function buildRollingRestartEdit(call: KubeActionCall): Promise<KubeObjectEdit> {
  return buildRestartAnnotationEdit(call, await readWorkload(call));
}

export function buildRestartAnnotationEdit(call: KubeActionCall, workload: FetchedKubeObject): KubeObjectEdit {
  const at = ['spec', 'template', 'metadata', 'annotations', 'homeostat.dev/restarted-by'];
  return { ...workload, fields: [{ at, to: call.actionId }], words: 'Rolling restart', isPassing: true };
}

export async function buildPauseRolloutEdit(call: KubeActionCall, isPaused: boolean): Promise<KubeObjectEdit> {
  const found = await readWorkload(call);
  if (found.object.kind !== 'Deployment')
    throw new ActionRefusedError('only the rollout of a Deployment can be paused');
  const fields = [{ at: ['spec', 'paused'], to: isPaused || undefined }];
  return { ...found, fields, words: isPaused ? 'Pause the rollout' : 'Resume the rollout', isPassing: true };
}

export async function buildCordonEdit(call: KubeActionCall, isCordoned: boolean): Promise<KubeObjectEdit> {
  const found = await fetchKubeObject(call, kubeCollectionPath('nodes', null, call.spec.target.id));
  const fields = [{ at: ['spec', 'unschedulable'], to: isCordoned || undefined }];
  return { ...found, fields, words: isCordoned ? 'Cordon' : 'Uncordon', isPassing: true };
}

/** Expands a PVC, unless it is already large enough. */
export async function buildExpandVolumeEdit(call: KubeActionCallOf<'storage.enlarge'>): Promise<KubeObjectEdit> {
  const { volumeId, bytes } = call.spec.params;
  const found = await fetchKubeObject<PersistentVolumeClaim>(
    call,
    kubeCollectionPath('persistentvolumeclaims', targetNamespaceAndName(call)[0], volumeId),
  );
  const from = found.object.spec.resources.requests?.storage;
  const to = (parseQuantity(from) ?? 0) >= bytes ? from : formatQuantity('memory', bytes);
  return {
    ...found,
    fields: [{ at: ['spec', 'resources', 'requests', 'storage'], to }],
    words: `Expand from ${from} to ${to}`,
  };
}
