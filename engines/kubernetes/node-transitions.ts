import { minuteMs, secondMs } from '../../model/time.ts';
import type { KubeObjects } from './cluster-cache.ts';
import { isConditionTrue, type KubeNode, kubeControllerRefOf, type Pod, statusConditionOf } from './objects.ts';

export type NodeTransitions = ReadonlyMap<string, 'joining' | 'leaving'>;

/** How long a node may be not ready while it joins or leaves. */
const transitionMaxMs = 10 * minuteMs;

/** Taints that announce a removal. Those that mark a mere candidate, or a machine that is already off, do not. */
const removalTaint =
  /^(ToBeDeletedByClusterAutoscaler|karpenter\.sh\/disrupt(ed|ion)|cloud\.google\.com\/impending-node-termination|aws-node-termination-handler\/(spot-itn|asg-lifecycle-termination|scheduled-maintenance))$/;

export const isPerNodePod = (pod: Pod): boolean => /^(DaemonSet|Node)$/.test(kubeControllerRefOf(pod)?.kind ?? '');

/**
 * The nodes that are not ready only because they join or leave, by name. The time limits count from the node's own
 * timestamps, so a restart of the agent does not extend them.
 */
export function nodeTransitionsOf(cluster: KubeObjects, nowMs: number): NodeTransitions {
  const found = new Map<string, 'joining' | 'leaving'>();
  for (const node of cluster.all('nodes')) {
    if (isConditionTrue(node.status.conditions, 'Ready')) continue;
    if (isLeaving(node, nowMs)) found.set(node.metadata.name, 'leaving');
    else if (isJoining(node, nowMs)) found.set(node.metadata.name, 'joining');
  }
  if (found.size === 0) return found;
  // A node that took running work with it is down, however orderly the announcement was.
  for (const pod of cluster.all('pods'))
    if (pod.status.phase === 'Running' && !pod.metadata.deletionTimestamp && !isPerNodePod(pod))
      found.delete(pod.spec.nodeName ?? '');
  return found;
}

export const isNodeBeingRemoved = ({ metadata, spec }: KubeNode): boolean =>
  metadata.deletionTimestamp !== undefined || (spec.taints ?? []).some(({ key }) => removalTaint.test(key));

function isLeaving(node: KubeNode, nowMs: number): boolean {
  const { metadata, spec, status } = node;
  const ready = statusConditionOf(status.conditions, 'Ready');
  const sinceMs = Date.parse(ready?.lastTransitionTime ?? metadata.deletionTimestamp ?? metadata.creationTimestamp);
  const isAnnounced =
    isNodeBeingRemoved(node) || (spec.unschedulable === true && /node is shutting down/.test(ready?.message ?? ''));
  return isAnnounced && nowMs - sinceMs < transitionMaxMs;
}

function isJoining({ metadata, status }: KubeNode, nowMs: number): boolean {
  const ready = statusConditionOf(status.conditions, 'Ready');
  const createdAtMs = Date.parse(metadata.creationTimestamp);
  const isStarting =
    ready === undefined ||
    ready.reason === 'NodeStatusNeverUpdated' ||
    (ready.status === 'False' &&
      (Date.parse(ready.lastTransitionTime ?? '') - createdAtMs <= 2 * secondMs ||
        /not (yet )?initialized|uninitialized/.test(ready.message ?? '')));
  return isStarting && nowMs - createdAtMs < transitionMaxMs;
}
