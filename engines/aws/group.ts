import type { AutoScalingGroup, Instance } from '@aws-sdk/client-auto-scaling';
import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import { t } from '../../model/messages/language.ts';
import { userConfiguredMinSizeOf } from './floor-tag.ts';
import { type OwnershipFacts, ownershipOf } from './ownership.ts';
import {
  isScalingProcessSuspended,
  latestLaunchFailureOf,
  medianLaunchMs,
  zoneRebalancingStateOf,
} from './scaling-activities.ts';

/** The API responses that describe one Auto Scaling group. */
export interface AutoScalingGroupFacts extends OwnershipFacts {
  readonly isRefreshing: boolean;
}

/**
 * Explains why the group's desired capacity is not a number of instances, for example because instances are weighted.
 * Null if it is one.
 */
export function whyCapacityIsNotInstanceCount(group: AutoScalingGroup): string | null {
  const {
    AutoScalingGroupName: name,
    DesiredCapacityType: unit = 'units',
    MixedInstancesPolicy,
    Instances = [],
  } = group;
  if (unit !== 'units') return t`${name} measures its capacity in ${unit}, so its nodes cannot be counted`;
  const weights = [...(MixedInstancesPolicy?.LaunchTemplate?.Overrides ?? []), ...Instances];
  const isWeighted = weights.some(({ WeightedCapacity }) => Number(WeightedCapacity || 1) !== 1);
  return isWeighted ? t`${name} has weighted instance types, so its nodes cannot be counted` : null;
}

/**
 * Maps an EC2 lifecycle state to a node state. Null for an instance that is in the warm pool, detached or terminated.
 */
function memberStateOf({ LifecycleState = 'InService' }: Instance): NodeGroupMember['state'] | null {
  if (/^(Warmed|Detach|Terminated)/.test(LifecycleState)) return null;
  if (LifecycleState.startsWith('Terminating')) return 'terminating';
  return LifecycleState.startsWith('Pending') ? 'starting' : 'running';
}

/**
 * Why the agent must not terminate an instance, or null. The agent must check this itself, because the AWS API ignores
 * scale-in protection for explicit terminations.
 */
export function whyInstanceProtected(instance: Instance, facts: AutoScalingGroupFacts): string | null {
  const { group, isRefreshing } = facts;
  const owner = ownershipOf(facts);
  if (owner.is === 'grow-only') return t`${owner.other} may also size the group, and \`takeOver\` is not set`;
  if (instance.ProtectedFromScaleIn) return t`it has scale-in protection`;
  if (memberStateOf(instance) === 'running' && instance.LifecycleState !== 'InService')
    return t`its lifecycle state is ${instance.LifecycleState}`;
  if (isScalingProcessSuspended(group, 'Terminate')) return t`the process ${'Terminate'} is suspended`;
  return isRefreshing ? t`an instance refresh is in progress` : null;
}

function membersOf(facts: AutoScalingGroupFacts): NodeGroupMember[] {
  return (facts.group.Instances ?? []).flatMap((instance) => {
    const { InstanceId: id, AvailabilityZone: zone = null } = instance;
    const state = memberStateOf(instance);
    if (state === null || id === undefined) return [];
    const isProtected = whyInstanceProtected(instance, facts) !== null;
    return { id, names: [id], zone, state, createdAtMs: null, ...(isProtected && { isProtected }) };
  });
}

export function awsNodeGroupOf(facts: AutoScalingGroupFacts): NodeGroup {
  const { group, activities } = facts;
  const { DesiredCapacity: desired = 0, Instances = [] } = group;
  const counted = Instances.filter(({ LifecycleState = '' }) =>
    /^(Pending|InService|Replacing|RootVolume)/.test(LifecycleState),
  );
  const failure = latestLaunchFailureOf(activities, counted.length < desired);
  const zoneRebalancing = zoneRebalancingStateOf(group, activities, counted.length > desired);
  const { is } = ownershipOf(facts);
  return {
    id: group.AutoScalingGroupName!,
    control:
      is === 'agent' || is === 'grow-only'
        ? { by: 'agent' }
        : { by: 'floor', ownerFloor: userConfiguredMinSizeOf(group) },
    ...(is === 'unproven' && { lacksScaleIn: true }),
    desired,
    min: group.MinSize ?? 0,
    max: group.MaxSize ?? null,
    nodeSize: null,
    zones: group.AvailabilityZones ?? [],
    quotaLeft: null,
    pricePerHour: null,
    startMs: medianLaunchMs(activities),
    ...(zoneRebalancing && { zoneRebalancing }),
    canPark: false,
    ...(failure && { failure }),
    members: membersOf(facts),
  };
}
