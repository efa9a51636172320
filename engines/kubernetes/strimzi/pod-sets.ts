import { type Workload, workloadRoles } from '../../../model/inventory.ts';
import type { Objects } from '../cluster.ts';
import {
  controllerOf,
  type DisruptionBudget,
  idOf,
  isTrue,
  type KubernetesObject,
  markOf,
  type Pod,
} from '../objects.ts';

/** The Cluster Operator reconciles every 2 min by default: two rounds, and a minute for its safety checks. */
export const rollWithinMs = 5 * 60_000;

export const isStrimziPod = (pod: Pod): boolean => controllerOf(pod)?.kind === 'StrimziPodSet';

/** Their pods may hold data, so their role is `storage` unless a mark says otherwise. */
export function podSetWorkloads(cluster: Objects): Workload[] {
  const sets = cluster.all('strimzipodsets');
  const pods = sets.length === 0 ? [] : cluster.all('pods').filter(isStrimziPod);
  return sets.map((set) => {
    const { uid, generation, namespace = '', deletionTimestamp } = set.metadata;
    const isLeaving = deletionTimestamp ?? cluster.get('namespaces', namespace)?.metadata.deletionTimestamp;
    const pod = pods.find((one) => controllerOf(one)!.uid === uid);
    const said = markOf(set, 'role') ?? (pod && markOf(pod, 'role'));
    return {
      id: idOf(set),
      role: workloadRoles.find((role) => role === said) ?? 'storage',
      desired: isLeaving ? 0 : set.spec.replicas,
      version: null,
      previousVersion: null,
      generation: `${uid.slice(0, 8)}#${generation}`,
      domainId: namespace,
      labels: {},
    };
  });
}

/**
 * A budget that allows no disruption at all keeps evictions away, so that the operator does the roll: Drain Cleaner is set up
 * like that. It counts as a budget of one pod.
 * @param isSelected whether the budget covers an object
 * @returns whether it objects to rolling the pod; null if it is an ordinary budget, or the declared size is unknown
 */
export function zeroBudgetHolds(
  cluster: Objects,
  { metadata, spec }: DisruptionBudget,
  pod: Pod,
  isSelected: (object: KubernetesObject) => boolean,
): boolean | null {
  const isNear = (one: KubernetesObject) => one.metadata.namespace === metadata.namespace;
  const pods = cluster.all('pods').filter((one) => isNear(one) && isSelected(one));
  const owners = new Set(pods.map((one) => controllerOf(one)?.uid));
  const size = cluster
    .all('strimzipodsets')
    .filter((set) => isNear(set) && (owners.has(set.metadata.uid) || isSelected(set)))
    .reduce((sum, set) => sum + set.spec.replicas, 0);
  const { minAvailable, maxUnavailable } = spec;
  const isZero = /^0%?$/.test(`${maxUnavailable}`) || minAvailable === '100%' || Number(minAvailable) >= size;
  if (size === 0 || !isZero) return null;
  const serves = (one: Pod) => one.metadata.deletionTimestamp === undefined && isTrue(one.status.conditions, 'Ready');
  return pods.filter((one) => one.metadata.uid !== pod.metadata.uid && serves(one)).length < size - 1;
}
