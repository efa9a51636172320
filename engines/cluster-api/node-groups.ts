import type { LaunchFailure, NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import {
  classifyLaunchFailure,
  findKubeCondition,
  medianNodeSize,
  medianStartMs,
  parseKubeTimeMs,
} from '../shared/kube-node-groups.ts';
import {
  autoscalerBounds,
  hasClusterApiPausedAnnotation,
  whyNodeRemovalIsBlocked,
  whyReplicaCountCannotChange,
} from './ownership.ts';
import type { ClusterApiMachine, MachineGroup } from './resources.ts';

export function clusterApiNodeGroupOf(group: MachineGroup): NodeGroup {
  const { id, spec, metadata, machines } = group;
  const bounds = autoscalerBounds(group);
  // If the agent must not change the replica count, report min = max so that the planner leaves the group alone.
  const fixed =
    whyReplicaCountCannotChange(group) === null ? { min: 0, max: null } : { min: spec.replicas, max: spec.replicas };
  const isRemovalBlocked = whyNodeRemovalIsBlocked(group) !== null;
  const members =
    machines.length > 0 ? machines.map((one) => memberOf(one, isRemovalBlocked)) : spec.providerIDList.map(poolMember);
  const capacity = (name: string) => metadata.annotations[`capacity.cluster-autoscaler.kubernetes.io/${name}`];
  const starts = machines.map(({ metadata, status }) => {
    const ready = findKubeCondition(status.conditions, 'InfrastructureReady');
    return [metadata.creationTimestamp, ready?.status === 'True' ? ready.lastTransitionTime : undefined] as const;
  });
  const zones = [...spec.failureDomains, spec.template.spec.failureDomain, ...members.map(({ zone }) => zone)];
  return {
    id,
    control: bounds === null ? { by: 'agent' } : { by: 'floor', ownerFloor: bounds.ownerFloor },
    desired: spec.replicas,
    min: (bounds ?? fixed).min,
    max: (bounds ?? fixed).max,
    nodeSize: medianNodeSize([{ cpu: capacity('cpu'), memory: capacity('memory') }]),
    zones: [...new Set(zones.flatMap((zone) => zone || []))],
    quotaLeft: null,
    pricePerHour: null,
    startMs: medianStartMs(starts),
    canPark: false,
    members,
  };
}

function memberOf(machine: ClusterApiMachine, isRemovalBlocked: boolean): NodeGroupMember {
  const { metadata, spec, status } = machine;
  const failure = failureOf(machine);
  const runs = Boolean(status.nodeRef?.name) || status.phase === 'Provisioned' || status.phase === 'Running';
  const live = failure ? 'failed' : runs ? 'running' : 'starting';
  const state = metadata.deletionTimestamp === undefined ? live : 'terminating';
  return {
    id: metadata.name,
    // Identify the Machine by its Node name if it has one. IP addresses are only a fallback, because they may be
    // reused.
    names: status.nodeRef?.name ? [status.nodeRef.name] : status.addresses.map(({ address }) => address),
    ...(spec.providerID && { providerId: spec.providerID }),
    zone: spec.failureDomain || null,
    state,
    createdAtMs: parseKubeTimeMs(metadata.creationTimestamp),
    ...((isRemovalBlocked || hasClusterApiPausedAnnotation(machine)) && { isProtected: true }),
    ...(failure && state === 'failed' && { failure }),
  };
}

/**
 * The Machine's launch failure, or null. A Machine that has a Node never counts as failed, because it may still run
 * pods. API v1beta2 reports failures only through conditions.
 */
function failureOf({ status }: ClusterApiMachine): LaunchFailure | null {
  if (status.nodeRef?.name) return null;
  const { failureReason, failureMessage } = status.deprecated?.v1beta1 ?? status;
  if (failureReason || failureMessage || status.phase === 'Failed')
    return classifyLaunchFailure(
      [failureReason, failureMessage].filter(Boolean).join(': ') || 'the Machine is in phase Failed',
    );
  const ready = findKubeCondition(status.conditions, 'InfrastructureReady');
  if (ready?.status !== 'False') return null;
  const failure = classifyLaunchFailure(`${ready.reason}: ${ready.message}`);
  return failure.cause !== 'creation-failed' || /Failed$/.test(ready.reason) ? failure : null;
}

/**
 * Builds a node group member from a provider id alone. Some MachinePools list only these ids and have no Machine
 * objects.
 */
const poolMember = (providerId: string): NodeGroupMember => ({
  id: providerId,
  names: [],
  providerId,
  zone: null,
  state: 'running',
  createdAtMs: null,
  isProtected: true,
});
