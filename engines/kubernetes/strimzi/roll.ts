import { setTimeout as sleep } from 'node:timers/promises';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
  unknownActionResponse,
} from '../../../model/actions/action-answer.ts';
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
import { isStrimziPod, strimziRollTimeoutMs } from './pod-sets.ts';
import { withServedStrimziVersion } from './versions.ts';

const rollKey = 'strimzi.io/manual-rolling-update';
/** `DECISION`, or `DECISION=VALUE` if the request replaced another value of the annotation. */
const requestedByKey = 'homeostat.dev/roll-requested-by';
const pauseKey = 'strimzi.io/pause-reconciliation';
const pluralOfKind = new Map([
  ['Kafka', 'kafkas'],
  ['KafkaConnect', 'kafkaconnects'],
  ['KafkaMirrorMaker2', 'kafkamirrormaker2s'],
]);
const pollMs = 1_000;
/** A slow API server lengthens a call's deadline. The rest of the wait is left to the read-back, which can withdraw the request. */
const waitMsMax = 20_000;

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
  const mark = [decisionOf(call), pod.metadata.annotations?.[rollKey] ?? []].flat().join('=');
  await annotate(call, pod, { [rollKey]: 'true', [requestedByKey]: mark }, 'Ask Strimzi to roll the pod');
}

const decisionOf = ({ actionId }: KubeActionCall): string => actionId.split('.')[0]!;

async function annotate(call: KubeActionCall, pod: Pod, values: Record<string, string | undefined>, event: string) {
  const fields = Object.entries(values).map(([key, to]) => ({ at: ['metadata', 'annotations', key], to }));
  const body = [{ op: 'test', path: '/metadata/uid', value: pod.metadata.uid }, ...toJsonPatch(pod, fields)];
  await dryRunThenSendKubeMutation(call, { method: 'PATCH', path: pathOfPod(pod), body });
  await recordKubeEvent(call, { kind: 'Pod', apiVersion: 'v1', metadata: pod.metadata }, event);
}

/**
 * Takes back this decision's requests. Those of a person or of Drain Cleaner are left alone.
 * @returns what became of each request, and whether none stands any more
 */
export async function withdrawStrimziRolls(call: KubeActionCall, pods: readonly Pod[]) {
  const result = { detail: '', isComplete: true };
  for (const pod of pods.filter((one) => isStrimziPod(one) && isSet(one, rollKey))) {
    const { name, namespace, annotations } = pod.metadata;
    const [decision, before] = annotations?.[requestedByKey]?.split('=') ?? [];
    const restored = { [rollKey]: before, [requestedByKey]: undefined };
    const obstacle =
      call.mayWithdraw && decision === decisionOf(call)
        ? await annotate(call, pod, restored, 'Withdraw the request to roll the pod').catch(
            ({ message }: Error) => ` (${message})`,
          )
        : '';
    result.isComplete &&= obstacle === undefined;
    result.detail +=
      obstacle === undefined
        ? `. The request for ${name} was withdrawn; a roll that Strimzi has already begun may still finish`
        : `. The request stands${obstacle}; to withdraw it: kubectl -n ${namespace} annotate pod ${name} ${rollKey}-`;
  }
  return result;
}

/**
 * Requests a roll and waits for it. The pod stays running and ready until Strimzi reconciles, so the request alone is
 * not a restart.
 */
export async function rollStrimziPod(call: KubeActionCall, pod: Pod): Promise<EngineActionResponse> {
  await assertStrimziReconciles(call, pod);
  await requestStrimziRoll(call, pod);
  const untilMs = Math.min(call.notAfterMs, Date.now() + waitMsMax);
  while (Date.now() + 3 * pollMs < untilMs) {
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

async function whyNotRolled(call: KubeActionCall, pod: Pod, intendedAtMs: number): Promise<string | null> {
  if (!isSet(pod, rollKey)) return `it is still running, and does not have ${rollKey}`;
  if (Date.now() - intendedAtMs <= strimziRollTimeoutMs) return whyStuck(pod) ?? whyNotReconciled(call, pod);
  return `${strimziRollTimeoutMs / 60_000} min have passed; the Cluster Operator is down or finds the roll unsafe, see its log`;
}

/**
 * Once one pod will not be rolled in time, the step has failed, and no request of it may take effect later.
 * @param pods the pods that were to be restarted, which still exist and are not terminating
 */
export async function readBackStrimziRoll(
  call: KubeActionCall,
  pods: readonly Pod[],
  intendedAtMs: number,
): Promise<EngineActionResponse> {
  for (const pod of pods) {
    const why = await whyNotRolled(call, pod, intendedAtMs);
    if (why === null) continue;
    const { detail, isComplete } = await withdrawStrimziRolls(call, pods);
    const respond = isComplete ? refusedActionResponse : partialActionResponse;
    return respond(`Strimzi has not rolled pod ${pod.metadata.name}: ${why}${detail}`);
  }
  return waiting(pods[0]!);
}
