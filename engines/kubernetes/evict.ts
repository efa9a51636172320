import { setTimeout as sleep } from 'node:timers/promises';
import type { ActionAnswer } from '../../agent/ports.ts';
import { objectionCodes } from '../../model/inventory.ts';
import {
  type Call,
  type CallOf,
  change,
  hasStatus,
  list,
  namesOf,
  ok,
  partial,
  Refusal,
  read,
  refused,
  tell,
  unknown,
} from './call.ts';
import { pathOf, selecting } from './collections.ts';
import { controllerOf, idOf, type Job, type Node, type Pod } from './objects.ts';
import { isPinned } from './pods.ts';
import { protectionOf } from './protection.ts';
import { isStrimziPod } from './strimzi/pod-sets.ts';
import { expectReconciled, readBackRoll, requestRoll, rollPod } from './strimzi/roll.ts';

/**
 * A pod cannot be restarted, only replaced: it is evicted, which its disruption budget may forbid for now, and whoever keeps
 * it makes another. Never deleted by force: of a stateful set two pods would hold one identity.
 */
export async function replacePod(call: CallOf<'instance.restart'>, known: Pod | null): Promise<ActionAnswer> {
  const { spec, generation } = call;
  if (known === null) throw new Refusal(`no pod currently runs as replica ${spec.target.id}`);
  const { object: pod } = await read<Pod>(call, pathOf('pods', namesOf(call)[0], known.metadata.name));
  const { name, uid, deletionTimestamp } = pod.metadata;
  if (generation !== null && uid !== generation)
    throw new Refusal(`the pod of replica ${spec.target.id} has already been replaced`);
  if (deletionTimestamp !== undefined) throw new Refusal(`pod ${name} is already terminating`);
  if (controllerOf(pod) === undefined) throw new Refusal(`pod ${name} has no controller, so it would not be recreated`);
  await refuseProtected(call, pod);
  if (isStrimziPod(pod)) return rollPod(call, pod);
  await evict(call, pod, spec.params.graceMs);
  return ok(`pod ${name} was evicted; its controller replaces it`);
}

/** The guard has checked this, but a drain also meets pods that are new or in namespaces that are not watched. */
async function refuseProtected(call: Call, pod: Pod): Promise<void> {
  const owner = controllerOf(pod);
  const job = owner?.kind === 'Job' ? await read<Job>(call, pathOf('jobs', pod.metadata.namespace!, owner.name)) : null;
  const code = protectionOf(pod, job?.object);
  if (code !== null) throw new Refusal(`pod ${idOf(pod)} is not evicted: ${objectionCodes[code]} (${code})`);
}

/**
 * With no less grace than the pod asks for. It binds to the uid, not the version: a failing pod has another every few seconds.
 * @throws ApiError with status 429 where a disruption budget forbids it now
 */
async function evict(call: Call, { metadata, spec }: Pod, graceMs: number): Promise<void> {
  const { name, namespace = '', uid } = metadata;
  const gracePeriodSeconds = Math.max(1, Math.ceil(graceMs / 1_000), spec.terminationGracePeriodSeconds ?? 30);
  const deleteOptions = { gracePeriodSeconds, preconditions: { uid } };
  const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions };
  await change(call, { method: 'POST', path: `${pathOf('pods', namespace, name)}/eviction`, body });
  await tell(call, { kind: 'Pod', apiVersion: 'v1', metadata }, 'Evict, so that the controller replaces the pod');
}

/** A pod of that uid that is gone, or on its way out, was evicted. */
export async function readBackReplaced(call: Call, intendedAtMs: number): Promise<ActionAnswer> {
  const { id } = call.spec.target;
  if (call.generation === null) return unknown(`the UID of the pod of replica ${id} was not recorded`);
  const pods = await list<Pod>(call, pathOf('pods', namesOf(call)[0]));
  const pod = pods.find((one) => one.metadata.uid === call.generation);
  if (pod === undefined) return ok(`the previous pod of replica ${id} is gone`);
  const { metadata } = pod;
  if (isStrimziPod(pod) && metadata.deletionTimestamp === undefined) return readBackRoll(call, pod, intendedAtMs);
  return metadata.deletionTimestamp === undefined
    ? refused(`pod ${metadata.name} is still running`)
    : ok(`pod ${metadata.name} is terminating`);
}

const askAgainMs = 2_000;

/**
 * Evicts the pods of a cordoned node, and asks Strimzi to roll its own. Those that a budget holds for now are asked again
 * while the call's time lasts.
 */
export async function empty(call: CallOf<'node.drain'>): Promise<ActionAnswer> {
  for (;;) {
    const held: string[] = [];
    const pods = await podsToMove(call);
    for (const pod of pods) await refuseProtected(call, pod);
    const rolled = pods.filter(isStrimziPod);
    for (const pod of rolled) await expectReconciled(call, pod);
    for (const pod of rolled) await requestRoll(call, pod);
    for (const pod of pods.filter((one) => !isStrimziPod(one))) {
      await evict(call, pod, call.spec.params.graceMs).catch((error) => {
        if (hasStatus(error, 429)) held.push(pod.metadata.name);
        // Else its workload has replaced it meanwhile.
        else if (!hasStatus(error, 404)) throw error;
      });
    }
    if (held.length === 0 && rolled.length > 0) return awaitsStrimzi(rolled);
    if (held.length === 0) return ok(`${call.spec.target.id} is cordoned, and its pods were evicted`);
    if (Date.now() + 2 * askAgainMs > call.notAfterMs)
      return partial(`PodDisruptionBudgets block the eviction of ${held.join(', ')}`);
    await sleep(askAgainMs);
  }
}

const awaitsStrimzi = (pods: readonly Pod[]) => unknown(`waiting for Strimzi to roll ${pods.map(idOf).join(', ')}`);

async function podsToMove(call: Call): Promise<Pod[]> {
  const pods = await list<Pod>(call, selecting(pathOf('pods', null), `spec.nodeName=${call.spec.target.id}`));
  const isOver = ({ metadata, status }: Pod) =>
    status.phase === 'Succeeded' || status.phase === 'Failed' || metadata.deletionTimestamp !== undefined;
  return pods.filter((pod) => !isPinned(pod) && !isOver(pod));
}

export async function readBackDrain(call: Call, intendedAtMs: number): Promise<ActionAnswer> {
  const { object: node } = await read<Node>(call, pathOf('nodes', null, call.spec.target.id));
  if (!node.spec.unschedulable) return refused(`${call.spec.target.id} is not cordoned`);
  const left = await podsToMove(call);
  if (left.length > 0 && left.every(isStrimziPod)) {
    const { status, detail } = await readBackRoll(call, left[0]!, intendedAtMs);
    return status === 'unknown' ? awaitsStrimzi(left) : partial(detail);
  }
  return left.length === 0 ? ok('no pod is left to evict') : partial(`${left.length} pods are not evicted yet`);
}
