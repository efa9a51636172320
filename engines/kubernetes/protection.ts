import type { ActionName } from '../../model/actions.ts';
import type { Objection } from '../../model/inventory.ts';
import type { Objects } from './cluster.ts';
import type { Member } from './members.ts';
import { controllerOf, type Job, type KubernetesObject, markOf, type Pod, podMarks } from './objects.ts';

/** These keep a node from being emptied, and say nothing about replacing one pod on it. */
const keepNodeMarks = {
  'karpenter.sh/do-not-consolidate': 'false',
  'cluster-autoscaler.kubernetes.io/scale-down-disabled': 'false',
};
const emptyNode: readonly ActionName[] = ['node.drain', 'node.reboot', 'node.park', 'node.patch'];

const isMarked = (object: KubernetesObject | undefined, marks: Readonly<Record<string, string>>): boolean =>
  Object.entries(marks).some(([key, off]) => (object?.metadata.annotations?.[key] ?? off) !== off);

/**
 * Why a pod must not be evicted, ready or not; null where it may be.
 * @param job the Job that controls it, where that is known
 */
export function protectionOf(pod: Pod, job: Job | undefined): 'DO_NOT_DISRUPT' | 'NOT_REPEATABLE' | null {
  if (isMarked(pod, podMarks)) return 'DO_NOT_DISRUPT';
  return isRepeatable(pod, job) ? null : 'NOT_REPEATABLE';
}

/** Whatever its controller, a pod whose `restartPolicy` is not `Always` runs to completion. */
function isRepeatable(pod: Pod, job: Job | undefined): boolean {
  const kind = controllerOf(pod)?.kind;
  if (kind === undefined || kind === 'Node') return false;
  if (kind !== 'Job') return (pod.spec.restartPolicy ?? 'Always') === 'Always' || markOf(pod, 'idempotent') === 'true';
  if (job === undefined || markOf(job, 'idempotent') !== 'true') return false;
  // An eviction counts as a failure, and a Job that fails kills its other pods.
  const { backoffLimit = 6, backoffLimitPerIndex, podFailurePolicy } = job.spec;
  return podFailurePolicy === undefined && (job.status.failed ?? 0) < (backoffLimitPerIndex ?? backoffLimit);
}

/** What protects one pod: its own work and annotations, those of its node, or its grace period. */
export function protections(cluster: Objects, { id, workloadId, pod }: Member, nowMs: number): Objection[] {
  const about = { instanceId: id, of: { kind: 'workload', id: workloadId }, values: {} } as const;
  // Drains and rollouts leave a terminating pod alone.
  if (pod.metadata.deletionTimestamp !== undefined)
    return [{ ...about, code: 'TERMINATING', onlyAgainst: ['instance.restart', 'instance.stop'] }];
  const except = runsNothing(pod, nowMs) && ({ exceptRollouts: true } as const);
  const code = protectionOf(pod, cluster.get('jobs', `${pod.metadata.namespace}/${controllerOf(pod)?.name}`));
  if (code !== null) return [{ ...about, code, ...except }];
  const { nodeName = '' } = pod.spec;
  const node = cluster.get('nodes', nodeName);
  const ofNode = { ...about, code: 'DO_NOT_DISRUPT', of: { kind: 'node', id: nodeName } } as const;
  if (isMarked(node, { 'karpenter.sh/do-not-disrupt': 'false' })) return [{ ...ofNode, ...except }];
  return isMarked(node, keepNodeMarks) ? [{ ...ofNode, onlyAgainst: emptyNode }] : [];
}

/** A container in a crash loop runs for a moment between two back-offs. */
const momentMs = 60_000;

/** No container has started, or all crash: the rollout that replaces it interrupts no work. */
function runsNothing({ status: { containerStatuses = [] } }: Pod, nowMs: number): boolean {
  return containerStatuses.every(
    ({ ready, restartCount, state }) =>
      state?.running === undefined ||
      (!ready && restartCount > 0 && nowMs - Date.parse(state.running.startedAt) < momentMs),
  );
}
