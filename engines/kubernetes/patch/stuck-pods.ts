import { setTimeout as delay } from 'node:timers/promises';
import { type FetchedKubeObject, fetchKubeObject, type KubeActionCall, listKubeObjects } from '../action-call.ts';
import { kubeCollectionPath } from '../collections.ts';
import { rolloutBlockingFields } from '../conditions/workloads.ts';
import { evictUnprotectedPod } from '../evict.ts';
import { isConditionTrue, kubeControllerRefOf, type Pod } from '../objects.ts';
import { valueAtPath } from '../paths.ts';

const pollEveryMs = 200;
const pollsMax = 50;

/**
 * Evicts a StatefulSet's unready pods of an outdated revision, for which its controller would wait for ever.
 * https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#forced-rollback
 * @returns a note on each such pod
 */
export async function evictStuckPods(call: KubeActionCall, { path, object }: FetchedKubeObject): Promise<string[]> {
  if (valueAtPath(object, ['spec', 'podManagementPolicy']) !== 'OrderedReady') return [];
  const now = await observedByController(call, path);
  if (now === null || rolloutBlockingFields(now).length > 0) return [];
  const pods = await listKubeObjects<Pod>(call, kubeCollectionPath('pods', object.metadata.namespace!));
  const stuck = pods.filter(
    (pod) =>
      kubeControllerRefOf(pod)?.uid === object.metadata.uid &&
      !pod.metadata.deletionTimestamp &&
      !isConditionTrue(pod.status.conditions, 'Ready') &&
      pod.metadata.labels?.['controller-revision-hash'] !== valueAtPath(now, ['status', 'updateRevision']),
  );
  const notes: string[] = [];
  for (const pod of stuck) {
    // The patch stands if an eviction is refused. Verification then shows whether the pod recovers.
    const refusal = await evictUnprotectedPod(call, pod).catch(({ message }: Error) => message);
    notes.push(refusal ? `${pod.metadata.name} was not evicted: ${refusal}` : `evicted ${pod.metadata.name}`);
  }
  return notes;
}

/** A pod that is evicted earlier would come back with the old template. */
async function observedByController(call: KubeActionCall, path: string): Promise<object | null> {
  for (let polls = 0; polls < pollsMax; polls += 1) {
    const { object } = await fetchKubeObject(call, path);
    if (valueAtPath(object, ['status', 'observedGeneration']) === object.metadata.generation) return object;
    await delay(pollEveryMs, undefined, { signal: call.signal });
  }
  return null;
}
