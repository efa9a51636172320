import { setTimeout as sleep } from 'node:timers/promises';
import type { ActionAnswer } from '../../../agent/ports.ts';
import { type Call, change, hasStatus, ok, partial, Refusal, read, refused, tell, unknown } from '../call.ts';
import { pathIn, pathOf } from '../collections.ts';
import { toPatch } from '../fields.ts';
import { idOf, type KubernetesObject, type Pod } from '../objects.ts';
import { rollWithinMs } from './pod-sets.ts';
import { inServedVersion } from './versions.ts';

const rollKey = 'strimzi.io/manual-rolling-update';
const pauseKey = 'strimzi.io/pause-reconciliation';
const pluralOfKind = new Map([
  ['Kafka', 'kafkas'],
  ['KafkaConnect', 'kafkaconnects'],
  ['KafkaMirrorMaker2', 'kafkamirrormaker2s'],
]);
const pollMs = 1_000;

const isSet = ({ metadata }: KubernetesObject, key: string) => metadata.annotations?.[key]?.toLowerCase() === 'true';
const pathOfPod = ({ metadata }: Pod) => pathOf('pods', metadata.namespace!, metadata.name);

/** Why the operator would not act on the pod; null if it would. */
async function whyNotReconciled({ api, signal }: Call, pod: Pod): Promise<string | null> {
  const { namespace = '', labels: { 'strimzi.io/kind': kind = '', 'strimzi.io/cluster': name } = {} } = pod.metadata;
  const plural = pluralOfKind.get(kind);
  if (plural === undefined || name === undefined)
    return `the labels strimzi.io/kind and strimzi.io/cluster of pod ${idOf(pod)} name no Strimzi cluster`;
  const path = pathIn('kafka.strimzi.io/v1', plural, namespace, name);
  const found = await read({ api: inServedVersion(api), signal }, path).catch(nullIfAbsent);
  if (found === null) return `${kind} ${namespace}/${name} does not exist`;
  return isSet(found.object, pauseKey)
    ? `reconciliation of ${kind} ${namespace}/${name} is paused (${pauseKey})`
    : null;
}

const nullIfAbsent = (error: unknown) => (hasStatus(error, 404) ? null : Promise.reject(error));

/** A request that nobody acts on now would restart the pod at some unknown time. */
export async function expectReconciled(call: Call, pod: Pod): Promise<void> {
  const why = await whyNotReconciled(call, pod);
  if (why !== null) throw new Refusal(`Strimzi would not roll pod ${pod.metadata.name}: ${why}`);
}

/** The replacement has the same name and no annotation, so the request is bound to the uid and holds once. */
export async function requestRoll(call: Call, pod: Pod): Promise<void> {
  if (isSet(pod, rollKey)) return;
  const body = [
    { op: 'test', path: '/metadata/uid', value: pod.metadata.uid },
    ...toPatch(pod, [{ at: ['metadata', 'annotations', rollKey], to: 'true' }]),
  ];
  await change(call, { method: 'PATCH', path: pathOfPod(pod), body });
  await tell(call, { kind: 'Pod', apiVersion: 'v1', metadata: pod.metadata }, 'Ask Strimzi to roll the pod');
}

/** The pod keeps running, and ready, until the operator gets to it: the request alone is not a restart. */
export async function rollPod(call: Call, pod: Pod): Promise<ActionAnswer> {
  await expectReconciled(call, pod);
  await requestRoll(call, pod);
  while (Date.now() + 3 * pollMs < call.notAfterMs) {
    await sleep(pollMs);
    const now = await read<Pod>(call, pathOfPod(pod)).catch((error) => (hasStatus(error, 404) ? null : undefined));
    if (now === undefined) continue;
    if (now?.object.metadata.uid !== pod.metadata.uid || now.object.metadata.deletionTimestamp !== undefined)
      return ok(`Strimzi is replacing pod ${pod.metadata.name}`);
  }
  return waiting(pod);
}

const waiting = ({ metadata }: Pod) =>
  unknown(`pod ${metadata.name} has ${rollKey}; waiting for Strimzi's next reconciliation`);

/** @param pod still the one that was to be restarted, and not terminating */
export async function readBackRoll(call: Call, pod: Pod, intendedAtMs: number): Promise<ActionAnswer> {
  const { name, namespace } = pod.metadata;
  if (!isSet(pod, rollKey)) return refused(`pod ${name} is still running, and does not have ${rollKey}`);
  const late = `${rollWithinMs / 60_000} min have passed; the Cluster Operator is down or finds the roll unsafe, see its log`;
  const why = (await whyNotReconciled(call, pod)) ?? (Date.now() - intendedAtMs > rollWithinMs ? late : null);
  if (why === null) return waiting(pod);
  const withdraw = `kubectl -n ${namespace} annotate pod ${name} ${rollKey}-`;
  return partial(`Strimzi has not rolled pod ${name}: ${why}. The request stands; to withdraw it: ${withdraw}`);
}
