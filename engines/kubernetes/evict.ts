import { setTimeout as sleep } from 'node:timers/promises';
import type { EngineActionResponse } from '../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
  unknownActionResponse,
} from '../../model/actions/action-answer.ts';
import { vetoCodes } from '../../model/inventory.ts';
import {
  ActionRefusedError,
  dryRunThenSendKubeMutation,
  fetchKubeObject,
  hasHttpStatus,
  type KubeActionCall,
  type KubeActionCallOf,
  listKubeObjects,
  recordKubeEvent,
  sendKubeDryRun,
  targetNamespaceAndName,
} from './action-call.ts';
import { kubeCollectionPath, withKubeSelectorQuery } from './collections.ts';
import { type KubeJob, type KubeNode, kubeControllerRefOf, kubeIdOf, type Pod } from './objects.ts';
import { isPinnedToNode } from './pods.ts';
import { evictionProtectionOf } from './protection.ts';
import { isStrimziPod } from './strimzi/pod-sets.ts';
import {
  assertStrimziReconciles,
  readBackStrimziRoll,
  requestStrimziRoll,
  rollStrimziPod,
  withdrawStrimziRolls,
} from './strimzi/roll.ts';

/**
 * Restarts a pod by evicting it, so that its controller creates a new one; a PodDisruptionBudget may block that. Pods
 * are never force-deleted, since two StatefulSet pods could then share one identity.
 */
export async function replacePod(
  call: KubeActionCallOf<'instance.restart'>,
  known: Pod | null,
): Promise<EngineActionResponse> {
  const { spec, generation } = call;
  if (known === null) throw new ActionRefusedError(`no pod currently runs as replica ${spec.target.id}`);
  const { object: pod } = await fetchKubeObject<Pod>(
    call,
    kubeCollectionPath('pods', targetNamespaceAndName(call)[0], known.metadata.name),
  );
  const { name, uid, deletionTimestamp } = pod.metadata;
  if (generation !== null && uid !== generation)
    throw new ActionRefusedError(`the pod of replica ${spec.target.id} has already been replaced`);
  if (deletionTimestamp !== undefined) throw new ActionRefusedError(`pod ${name} is already terminating`);
  if (kubeControllerRefOf(pod) === undefined)
    throw new ActionRefusedError(`pod ${name} has no controller, so it would not be recreated`);
  await refuseProtected(call, pod);
  if (isStrimziPod(pod)) return rollStrimziPod(call, pod);
  await evict(call, pod, spec.params.graceMs);
  return okActionResponse(`pod ${name} was evicted; its controller replaces it`);
}

/**
 * Refuses to evict a protected pod. The guard checks this too, but a drain also reaches pods that the guard has not
 * seen: new ones, and those in unwatched namespaces.
 */
async function refuseProtected(call: KubeActionCall, pod: Pod): Promise<void> {
  const owner = kubeControllerRefOf(pod);
  const job =
    owner?.kind === 'Job'
      ? await fetchKubeObject<KubeJob>(call, kubeCollectionPath('jobs', pod.metadata.namespace!, owner.name))
      : null;
  const code = evictionProtectionOf(pod, job?.object);
  if (code !== null) throw new ActionRefusedError(`pod ${kubeIdOf(pod)} is not evicted: ${vetoCodes[code]} (${code})`);
}

/**
 * Evicts a pod, allowing at least its own termination grace period. The request names the pod's UID, so that a
 * replacement with the same name is never evicted.
 * @throws KubeApiError with status 429 if a PodDisruptionBudget blocks the eviction
 */
async function evict(call: KubeActionCall, pod: Pod, graceMs: number): Promise<void> {
  await dryRunThenSendKubeMutation(call, evictionOf(pod, graceMs));
  await recordKubeEvent(
    call,
    { kind: 'Pod', apiVersion: 'v1', metadata: pod.metadata },
    'Evict, so that the controller replaces the pod',
  );
}

function evictionOf({ metadata, spec }: Pod, graceMs: number) {
  const { name, namespace = '', uid } = metadata;
  const gracePeriodSeconds = Math.max(1, Math.ceil(graceMs / 1_000), spec.terminationGracePeriodSeconds ?? 30);
  const deleteOptions = { gracePeriodSeconds, preconditions: { uid } };
  const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions };
  return { method: 'POST', path: `${kubeCollectionPath('pods', namespace, name)}/eviction`, body } as const;
}

export async function evictUnprotectedPod(call: KubeActionCall, pod: Pod): Promise<void> {
  await refuseProtected(call, pod);
  await evict(call, pod, 0);
}

/** The eviction took effect if the pod with that UID is gone or terminating. */
export async function readBackPodReplacement(
  call: KubeActionCall,
  intendedAtMs: number,
): Promise<EngineActionResponse> {
  const { id } = call.spec.target;
  if (call.generation === null) return unknownActionResponse(`the UID of the pod of replica ${id} was not recorded`);
  const pods = await listKubeObjects<Pod>(call, kubeCollectionPath('pods', targetNamespaceAndName(call)[0]));
  const pod = pods.find((one) => one.metadata.uid === call.generation);
  if (pod === undefined) return okActionResponse(`the previous pod of replica ${id} is gone`);
  const { metadata } = pod;
  if (isStrimziPod(pod) && metadata.deletionTimestamp === undefined)
    return readBackStrimziRoll(call, [pod], intendedAtMs);
  return metadata.deletionTimestamp === undefined
    ? refusedActionResponse(`pod ${metadata.name} is still running`)
    : okActionResponse(`pod ${metadata.name} is terminating`);
}

/** Tries every eviction as a dry run, so that a drain that a webhook or an admission policy would stop never begins. */
export async function assertNodeCanDrain(call: KubeActionCall): Promise<void> {
  for (const pod of await podsToEvict(call)) {
    if (isStrimziPod(pod)) continue;
    await sendKubeDryRun(call, evictionOf(pod, 0)).catch((error) => {
      // The drain waits for a budget (429), and needs no pod that is gone or replaced.
      if ([429, 404, 409].some((status) => hasHttpStatus(error, status))) return;
      throw new ActionRefusedError(`pod ${kubeIdOf(pod)} cannot be evicted, so no pod was: ${error.message}`);
    });
  }
}

const evictionRetryMs = 2_000;

/**
 * Evicts the pods of a cordoned node. Pods that Strimzi manages are restarted through Strimzi instead. Evictions
 * blocked by a PodDisruptionBudget are retried until the action's deadline.
 */
export async function drainNode(call: KubeActionCallOf<'node.drain'>): Promise<EngineActionResponse> {
  for (;;) {
    const held: string[] = [];
    const pods = await podsToEvict(call);
    for (const pod of pods) await refuseProtected(call, pod);
    const rolled = pods.filter(isStrimziPod);
    for (const pod of rolled) await assertStrimziReconciles(call, pod);
    for (const pod of pods.filter((one) => !isStrimziPod(one))) {
      await evict(call, pod, call.spec.params.graceMs).catch((error) => {
        if (hasHttpStatus(error, 429)) held.push(pod.metadata.name);
        // A 404 means that the pod has already been replaced.
        else if (!hasHttpStatus(error, 404)) throw error;
      });
    }
    // Strimzi is asked last, so that a drain that another pod blocks leaves no request behind.
    if (held.length === 0 && rolled.length > 0) {
      for (const pod of rolled) await requestStrimziRoll(call, pod);
      return awaitsStrimzi(rolled);
    }
    if (held.length === 0) return okActionResponse(`${call.spec.target.id} is cordoned, and its pods were evicted`);
    if (Date.now() + 2 * evictionRetryMs > call.notAfterMs)
      return partialActionResponse(`PodDisruptionBudgets block the eviction of ${held.join(', ')}`);
    await sleep(evictionRetryMs);
  }
}

const awaitsStrimzi = (pods: readonly Pod[]) =>
  unknownActionResponse(`waiting for Strimzi to roll ${pods.map(kubeIdOf).join(', ')}`);

async function podsToEvict(call: KubeActionCall): Promise<Pod[]> {
  const pods = await listKubeObjects<Pod>(
    call,
    withKubeSelectorQuery(kubeCollectionPath('pods', null), `spec.nodeName=${call.spec.target.id}`),
  );
  const isOver = ({ metadata, status }: Pod) =>
    status.phase === 'Succeeded' || status.phase === 'Failed' || metadata.deletionTimestamp !== undefined;
  return pods.filter((pod) => !isPinnedToNode(pod) && !isOver(pod));
}

export async function readBackDrain(call: KubeActionCall, intendedAtMs: number): Promise<EngineActionResponse> {
  const { object: node } = await fetchKubeObject<KubeNode>(
    call,
    kubeCollectionPath('nodes', null, call.spec.target.id),
  );
  const left = await podsToEvict(call);
  if (node.spec.unschedulable && left.length > 0 && left.every(isStrimziPod)) {
    const { status, detail } = await readBackStrimziRoll(call, left, intendedAtMs);
    return status === 'unknown' ? awaitsStrimzi(left) : partialActionResponse(detail);
  }
  const { detail } = await withdrawStrimziRolls(call, left);
  if (!node.spec.unschedulable) return refusedActionResponse(`${call.spec.target.id} is not cordoned${detail}`);
  return left.length === 0
    ? okActionResponse('no pod is left to evict')
    : partialActionResponse(`${left.length} pods are not evicted yet${detail}`);
}
