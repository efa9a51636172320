import { setTimeout as sleep } from 'node:timers/promises';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
  unknownActionResponse,
} from '../../../model/action-answer.ts';
import {
  ActionRefusedError,
  dryRunThenSendKubeMutation,
  fetchKubeObject,
  hasHttpStatus,
  type KubeActionCall,
  recordKubeEvent,
} from '../action-call.ts';
import { kubeApiPath, kubeCollectionPath } from '../collections.ts';
import { toJsonPatch } from '../fields.ts';
import { type KubernetesObject, kubeIdOf, type Pod, statusConditionOf } from '../objects.ts';
import { strimziRollTimeoutMs } from './pod-sets.ts';
import { withServedStrimziVersion } from './versions.ts';

const rollKey = 'strimzi.io/manual-rolling-update';
const pauseKey = 'strimzi.io/pause-reconciliation';
const pluralOfKind = new Map([
  ['Kafka', 'kafkas'],
  ['KafkaConnect', 'kafkaconnects'],
  ['KafkaMirrorMaker2', 'kafkamirrormaker2s'],
]);
const pollMs = 1_000;

const isSet = ({ metadata }: KubernetesObject, key: string) => metadata.annotations?.[key]?.toLowerCase() === 'true';
const pathOfPod = ({ metadata }: Pod) => kubeCollectionPath('pods', metadata.namespace!, metadata.name);

/** Why the Strimzi operator would not act on the pod; null if it would. */
async function whyNotReconciled({ api, signal }: KubeActionCall, pod: Pod): Promise<string | null> {
  const { namespace = '', labels: { 'strimzi.io/kind': kind = '', 'strimzi.io/cluster': name } = {} } = pod.metadata;
  const plural = pluralOfKind.get(kind);
  if (plural === undefined || name === undefined)
    return `the labels strimzi.io/kind and strimzi.io/cluster of pod ${kubeIdOf(pod)} name no Strimzi cluster`;
  const path = kubeApiPath('kafka.strimzi.io/v1', plural, namespace, name);
  const found = await fetchKubeObject({ api: withServedStrimziVersion(api), signal }, path).catch(nullIfAbsent);
  if (found === null) return `${kind} ${namespace}/${name} does not exist`;
  return isSet(found.object, pauseKey)
    ? `reconciliation of ${kind} ${namespace}/${name} is paused (${pauseKey})`
    : null;
}

const nullIfAbsent = (error: unknown) => (hasHttpStatus(error, 404) ? null : Promise.reject(error));

/** Strimzi fails to roll a broker that cannot start. Before 0.44, that also ends every reconciliation of its cluster. */
function whyStuck({ metadata, status }: Pod): string | null {
  if (metadata.labels?.['strimzi.io/kind'] !== 'Kafka' || metadata.deletionTimestamp !== undefined) return null;
  const reason = [
    statusConditionOf(status.conditions, 'PodScheduled')?.reason,
    ...(status.containerStatuses ?? []).map(({ state }) => state?.waiting?.reason),
  ].find((one = '') => /^(Unschedulable|CrashLoopBackOff|ImagePullBackOff|ErrImagePull)$/.test(one));
  return reason === undefined ? null : `it is stuck (${reason}); fix that cause instead`;
}

/**
 * Throws if Strimzi would not roll the pod now, for example because its cluster is paused. A restart request would
 * otherwise take effect at an unpredictable later time.
 */
export async function assertStrimziReconciles(call: KubeActionCall, pod: Pod): Promise<void> {
  const why = whyStuck(pod) ?? (await whyNotReconciled(call, pod));
  if (why !== null) throw new ActionRefusedError(`Strimzi would not roll pod ${pod.metadata.name}: ${why}`);
}

/**
 * Asks Strimzi to restart a pod by annotating it. The patch is conditional on the pod's UID, so that a replacement with
 * the same name is not restarted too.
 */
export async function requestStrimziRoll(call: KubeActionCall, pod: Pod): Promise<void> {
  if (isSet(pod, rollKey)) return;
  const body = [
    { op: 'test', path: '/metadata/uid', value: pod.metadata.uid },
    ...toJsonPatch(pod, [{ at: ['metadata', 'annotations', rollKey], to: 'true' }]),
  ];
  await dryRunThenSendKubeMutation(call, { method: 'PATCH', path: pathOfPod(pod), body });
  await recordKubeEvent(call, { kind: 'Pod', apiVersion: 'v1', metadata: pod.metadata }, 'Ask Strimzi to roll the pod');
}

/**
 * Requests a roll and waits for it. The pod stays running and ready until Strimzi reconciles, so the request alone is
 * not a restart.
 */
export async function rollStrimziPod(call: KubeActionCall, pod: Pod): Promise<EngineActionResponse> {
  await assertStrimziReconciles(call, pod);
  await requestStrimziRoll(call, pod);
  while (Date.now() + 3 * pollMs < call.notAfterMs) {
    await sleep(pollMs);
    const now = await fetchKubeObject<Pod>(call, pathOfPod(pod)).catch((error) =>
      hasHttpStatus(error, 404) ? null : undefined,
    );
    if (now === undefined) continue;
    if (now?.object.metadata.uid !== pod.metadata.uid || now.object.metadata.deletionTimestamp !== undefined)
      return okActionResponse(`Strimzi is replacing pod ${pod.metadata.name}`);
  }
  return waiting(pod);
}

const waiting = ({ metadata }: Pod) =>
  unknownActionResponse(`pod ${metadata.name} has ${rollKey}; waiting for Strimzi's next reconciliation`);

/** @param pod the pod that was to be restarted, which still exists and is not terminating */
export async function readBackStrimziRoll(
  call: KubeActionCall,
  pod: Pod,
  intendedAtMs: number,
): Promise<EngineActionResponse> {
  const { name, namespace } = pod.metadata;
  if (!isSet(pod, rollKey)) return refusedActionResponse(`pod ${name} is still running, and does not have ${rollKey}`);
  const late = `${strimziRollTimeoutMs / 60_000} min have passed; the Cluster Operator is down or finds the roll unsafe, see its log`;
  const why = (await whyNotReconciled(call, pod)) ?? (Date.now() - intendedAtMs > strimziRollTimeoutMs ? late : null);
  if (why === null) return waiting(pod);
  const withdraw = `kubectl -n ${namespace} annotate pod ${name} ${rollKey}-`;
  return partialActionResponse(
    `Strimzi has not rolled pod ${name}: ${why}. The request stands; to withdraw it: ${withdraw}`,
  );
}
