import type { Instance, Workload } from '../../model/inventory.ts';
import type { KubeObjects } from './cluster-cache.ts';
import { locateFields } from './conditions/field-paths.ts';
import { isPerNodePod, type NodeTransitions } from './node-transitions.ts';
import { homeostatAnnotationOf, isConditionTrue, kubeControllerRefOf, type Pod, statusConditionOf } from './objects.ts';

const isReady = ({ status }: Pod): boolean => isConditionTrue(status.conditions, 'Ready');

/** The UIDs of pods that are not meant to be ready: standbys, and the daemons of nodes that join or leave. */
export function podsUnreadyByDesign(cluster: KubeObjects, nodes: NodeTransitions, nowMs: number): ReadonlySet<string> {
  const pods = cluster.all('pods');
  const unready = pods.filter((pod) => !isReady(pod));
  const ownerOf = (pod: Pod) => kubeControllerRefOf(pod)?.uid;
  const owners = new Set(unready.flatMap((pod) => (pod.status.phase === 'Running' && ownerOf(pod)) || []));
  const active = Map.groupBy(
    owners.size === 0 ? [] : pods.filter((pod) => owners.has(ownerOf(pod) ?? '') && isReady(pod)),
    ownerOf,
  );
  const expected = unready.filter(
    (pod) => followsItsNode(pod, nodes) || isStandby(cluster, pod, active.get(ownerOf(pod)) ?? [], nowMs),
  );
  return new Set(expected.map(({ metadata }) => metadata.uid));
}

function followsItsNode(pod: Pod, nodes: NodeTransitions): boolean {
  const transition = nodes.get(pod.spec.nodeName ?? '');
  if (transition === undefined || !isPerNodePod(pod)) return false;
  // A daemon that fails may be the reason why its node does not join.
  const fails = locateFields(pod.status, 'containerStatuses|initContainerStatuses.state.waiting.reason').some(
    ({ value }) => /Err|BackOff|Invalid/.test(String(value)),
  );
  return transition === 'leaving' || !fails;
}

/** A standby runs steadily beside a ready replica, and something shows that only the active one is meant to be ready. */
function isStandby(cluster: KubeObjects, pod: Pod, active: readonly Pod[], nowMs: number): boolean {
  const [leader] = active;
  if (leader === undefined || !runsSteadily(cluster, pod)) return false;
  if (homeostatAnnotationOf(pod, 'standby') === 'true') return true;
  const { labels = {} } = pod.metadata;
  const revision = 'controller-revision-hash';
  if (active.length > 1 || labels[revision] !== leader.metadata.labels?.[revision]) return false;
  if (labels['vault-sealed'] !== undefined)
    return labels['vault-sealed'] === 'false' && labels['vault-active'] === 'false';
  const asksForLeader = locateFields(pod, 'declared.spec.containers.readinessProbe.httpGet|exec.path|command').some(
    ({ value }) => /(?<!\/status)\/(is[-_]?)?(leader|primary|master|active)$/i.test(String(value).trim()),
  );
  if (asksForLeader) return true;
  // Most followers and standbys are ready, so the weaker signs do not excuse a pod that has been.
  if (!wasNeverReady(pod)) return false;
  return (hasStandbyRole(pod) && !hasStandbyRole(leader)) || holdsLease(cluster, leader, nowMs);
}

function runsSteadily(cluster: KubeObjects, { metadata, spec, status }: Pod): boolean {
  const node = cluster.get('nodes', spec.nodeName ?? '');
  if (status.phase !== 'Running' || metadata.deletionTimestamp) return false;
  if (node !== undefined && !isConditionTrue(node.status.conditions, 'Ready')) return false;
  return (status.containerStatuses ?? []).every(({ state }) => state?.running !== undefined);
}

function wasNeverReady({ status: { conditions, containerStatuses = [] } }: Pod): boolean {
  const sinceMs = Date.parse(statusConditionOf(conditions, 'Ready')?.lastTransitionTime ?? '');
  // The timestamps have second resolution.
  return containerStatuses.every(
    ({ state, restartCount }) => restartCount === 0 && sinceMs <= Date.parse(state?.running?.startedAt ?? '') + 2_000,
  );
}

const hasStandbyRole = ({ metadata: { labels = {} } }: Pod): boolean =>
  Object.entries(labels).some(([key, value]) => /(role|state|mode)$/i.test(key) && /^(standby|passive)$/i.test(value));

/** Leader election names the holder after its host, often with `_` and a random suffix. */
const holdsLease = (cluster: KubeObjects, { metadata: { name, namespace } }: Pod, nowMs: number): boolean =>
  cluster
    .all('leases')
    .some(
      ({ metadata, spec }) =>
        metadata.namespace === namespace &&
        spec.holderIdentity?.split('_')[0] === name &&
        nowMs - Date.parse(spec.renewTime ?? '') < 1_000 * (spec.leaseDurationSeconds ?? 0) + 120_000,
    );

/** The instance stays unready, so that no guard counts on it. */
export function asUnreadyByDesign({ pending: _, ...instance }: Instance): Instance {
  const isWaiting = instance.state === 'pending' || instance.state === 'starting';
  const state = isWaiting ? (instance.startedAtMs === null ? 'starting' : 'running') : instance.state;
  return { ...instance, state, unreadyByDesign: true };
}

/** Corrects what a controller's status says about a workload with standbys, or with daemons on nodes in transition. */
export function withoutExpectedShortfall(
  workload: Workload,
  instances: readonly Instance[],
  nodes: NodeTransitions,
): Workload {
  if (instances[0]?.perNode) {
    const vacant = [...nodes.keys()].filter((name) => !instances.some(({ nodeId }) => nodeId === name)).length;
    const desired = Math.max(workload.desired - vacant, instances.length);
    return desired < workload.desired ? { ...workload, desired } : workload;
  }
  // A Deployment with a standby always exceeds its progress deadline.
  const { rollout, ...settled } = workload;
  const isComplete =
    rollout !== 'paused' &&
    instances.length === workload.desired &&
    instances.some(({ unreadyByDesign }) => unreadyByDesign) &&
    instances.every((one) => one.version === workload.version && (one.ready || one.unreadyByDesign));
  return isComplete ? settled : workload;
}
