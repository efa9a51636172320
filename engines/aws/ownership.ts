import type { Activity, AutoScalingGroup, ScalingPolicy } from '@aws-sdk/client-auto-scaling';
import { t } from '../../model/messages/language.ts';
import { isScalingProcessSuspended } from './scaling-activities.ts';

export interface OwnershipFacts {
  readonly group: AutoScalingGroup;
  readonly activities: readonly Activity[];
  readonly policies: readonly ScalingPolicy[];
  /** The group's settings of these names. */
  readonly autoscaled?: boolean | undefined;
  readonly takeOver?: boolean | undefined;
}

/**
 * Who sizes a group.
 * - `autoscaled`: there is evidence that `other` scales it in
 * - `unproven`: `other` may set its size, but nothing shows that it ever lowers it
 * - `grow-only`: `autoscaled: false` overrides `other`
 */
export type Ownership =
  { readonly is: 'agent' } | { readonly is: 'autoscaled' | 'unproven' | 'grow-only'; readonly other: string };

export function ownershipOf({ group, activities, policies, autoscaled, takeOver }: OwnershipFacts): Ownership {
  if (takeOver) return { is: 'agent' };
  if (autoscaled) return { is: 'autoscaled', other: t`an autoscaler` };
  const enabled = policies.filter(({ Enabled }) => Enabled !== false);
  const shrinking = enabled.find(scalesIn);
  if (shrinking !== undefined) {
    const isStopped = ['AlarmNotification', 'Terminate'].some((one) => isScalingProcessSuspended(group, one));
    return { is: isStopped ? 'unproven' : 'autoscaled', other: t`scaling policy ${shrinking.PolicyName}` };
  }
  const tags = (group.Tags ?? []).filter(({ Key = '' }) => Key.startsWith('k8s.io/cluster-autoscaler/'));
  const isEks = group.Tags?.some(({ Key }) => Key === 'eks:nodegroup-name');
  const byPolicy = enabled[0] && t`scaling policy ${enabled[0].PolicyName}`;
  const other = isEks ? t`an EKS managed node group` : tags.length > 0 ? 'Cluster Autoscaler' : byPolicy;
  if (other === undefined) return { is: 'agent' };
  if (activities.some(isScaleIn)) return { is: 'autoscaled', other: t`an autoscaler` };
  // `autoscaled: false` only says that the tags mislead. Terminations need the owner's `takeOver`.
  if (autoscaled === false) return { is: 'grow-only', other };
  // EKS tags every managed group, whether or not an autoscaler is installed.
  const isDiscovered =
    !isEks &&
    tags.some(({ Key }) => !Key!.includes('/node-template/')) &&
    !tags.some(
      ({ Key, Value = '' }) => Key!.endsWith('/disabled') || (Key!.endsWith('/enabled') && /^false$/i.test(Value)),
    );
  return { is: isDiscovered ? 'autoscaled' : 'unproven', other };
}

/** Predictive scaling only ever adds instances, in either of its modes. */
function scalesIn(policy: ScalingPolicy): boolean {
  const { PolicyType, TargetTrackingConfiguration, AdjustmentType, StepAdjustments = [] } = policy;
  if (PolicyType === 'TargetTrackingScaling') return !TargetTrackingConfiguration?.DisableScaleIn;
  return (
    AdjustmentType === 'ExactCapacity' ||
    [policy, ...StepAdjustments].some(({ ScalingAdjustment = 0 }) => ScalingAdjustment < 0)
  );
}

/**
 * The termination of a chosen instance, as by Cluster Autoscaler, or a scheduled decrease. A desired capacity that was
 * lowered by hand has another cause. AWS states this only in English.
 */
const isScaleIn = ({ Cause = '' }: Activity): boolean =>
  /(in response to a user request, |a scheduled action.*)shrinking the capacity/s.test(Cause);
