import type { ActionSource } from '../changes/field-source.ts';
import type { NodeScheduling, Placement } from '../cluster/placement.ts';
import type { WorkloadPace } from '../cluster/rollout-pace.ts';
import { phrase } from '../messages/language.ts';

/* The facts from which the guard predicts the state after an action (docs/adr/0068). */

/** A reference by the engine's names, such as from `Deployment shop/web` to `ConfigMap shop/settings[dbHost]`. */
export interface NamedReference {
  readonly from: string;
  readonly to: string;
}

/** What going back to an earlier spec does to references. */
export interface ReferencesAfter {
  readonly dangling: readonly NamedReference[];
  /** References that may dangle, because their target cannot be read or their use is not declared. */
  readonly unchecked: readonly NamedReference[];
}

export interface StateAfterRevert extends ReferencesAfter {
  /** Every object that refers to the reverted one. */
  readonly readers: readonly string[];
  /** The volumes on which the reverted object, or a workload that reads it, would run an earlier version. */
  readonly dataVolumes: readonly string[];
}

export interface NodeStateFacts {
  /** The engine records that an operator's tool set the current cordon. */
  readonly cordonedByOperator?: true;
  /** Volumes whose data is only on this node, whether or not anything mounts them now. Null if they cannot be read. */
  readonly localVolumes?: readonly string[] | null;
  /** The mark by which the node itself opts out of scale-down and disruption, such as an annotation. */
  readonly protectedBy?: string;
  readonly scheduling?: NodeScheduling;
}

/** `replaceable`: scratch space, code or certificates. A program may keep its database among its own `settings`. */
export type VolumeContent = 'replaceable' | 'settings';

export interface WorkloadStateFacts {
  /** Absent if the engine replaces one instance at a time. */
  readonly pace?: WorkloadPace;
  /** Absent if the engine takes any replica count. */
  readonly scaleRange?: ScaleRange;
  /** The persistent volumes that its instances can write to, also while none runs. Absent if the engine does not say. */
  readonly dataVolumes?: readonly string[];
  /** Those of `dataVolumes` whose paths or names show that they hold no records. */
  readonly volumeContents?: Readonly<Record<string, VolumeContent>>;
  /** The volumes that the engine deletes together with a replica that a scale-in removes. */
  readonly deletedOnScaleIn?: readonly string[];
  /** The volumes that may hold data, and are deleted whenever an instance is replaced. */
  readonly ephemeralData?: readonly string[];
  /** References that dangle now, so that no new instance can start. */
  readonly missingReferences?: readonly NamedReference[];
  /** For a rollback to `previousVersion`. Absent if the engine has no references. */
  readonly afterRollback?: ReferencesAfter;
  /** Who would revert each action on it. */
  readonly sources?: readonly ActionSource[];
}

/** The engine refuses to scale a workload to a count outside this range. */
export interface ScaleRange {
  readonly min: number;
  readonly max: number | null;
}

export interface InstanceStateFacts {
  /** A volume that ties the instance to its node, so that its replacement could run nowhere else. */
  readonly localVolume?: string;
  /** A volume whose deletion is pending, and waits only for this instance to let go of it. */
  readonly deletedOnExit?: string;
  /**
   * A few of the files that it has written to its own layer, apart from scratch space. An undo or a scale-in discards them,
   * and a restart keeps them. Null if they were not listed. Absent if nothing could discard the layer, or the engine has none.
   */
  readonly layerFiles?: readonly string[] | null;
  /** Set on a pod whose running containers are read-only, or have written next to nothing to their own layers. */
  readonly hasBareLayer?: true;
  /** Something that changed since the instance started and may keep a replacement from starting, by the engine's name. */
  readonly replacementRisk?: string;
  /** Set if a scheduler chooses the node of each replacement, also after a restart. */
  readonly placement?: Placement;
  /** The same, for a scheduler whose rules are not known. */
  readonly isRescheduled?: true;
}

/** Whether a restart takes an instance off its node if that is cordoned. */
export const leavesCordonedNode = (instance: InstanceStateFacts & { readonly pinned?: true }): boolean =>
  (instance.placement !== undefined || instance.isRescheduled === true) &&
  !instance.pinned &&
  instance.localVolume === undefined;

/** The instances of one workload that an action evicts. They must become ready elsewhere. */
export interface ExpectedMove {
  readonly workloadId: string;
  readonly instanceIds: readonly string[];
  readonly fromNodeIds: readonly string[];
  /** Their number, plus that of the workload's instances that were already ready elsewhere. */
  readonly ready: number;
}

/** Whether a guard check describes the state after a plan. Approval requests list all of these. */
export const isStateAfterCheck = ({ name }: { readonly name: string }): boolean =>
  name.startsWith('stateAfter.') || name === 'resumePoint' || name === 'restartRisk';

/** Whether it names a part of a deploy that an undo cannot write. */
export const isLeftOutCheck = ({ name }: { readonly name: string }): boolean => name.startsWith('stateAfter.leftOut.');

/** Why the undo of a setting or a limit asks where a workload has volumes. Unlike an earlier version, that is no danger. */
export const keepsVersionOnData = phrase(
  '{0} keeps its version, and opens its data with the earlier settings (volumes: {1})',
);
