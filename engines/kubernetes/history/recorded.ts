import type { FieldSource } from '../../../model/changes/field-source.ts';
import type { ChangeLoad, ChangeVerb } from '../../../model/changes/recorded-change.ts';
import type { ChangeEnd, RevertScope } from '../../../model/changes/revertible-change.ts';
import type { ObjectChange, ObjectRef } from '../../../model/conditions/condition.ts';
import type { KubeFieldDifference } from './diff.ts';

/** The faults attributed to a change, and the workloads that reverting it would affect. */
export interface KubeChangeImpact {
  readonly conditionKeys: readonly string[];
  /** Workloads to restart after the revert, because they read the changed object only at startup. */
  readonly restarts: readonly ObjectRef[];
  readonly scope: RevertScope;
}

export interface RecordedKubeChange {
  change: ObjectChange;
  readonly uid: string;
  readonly setId: string;
  readonly verb: ChangeVerb;
  /** The differences with unredacted values, which may be secrets. Empty for a creation or a deletion. */
  readonly edits: readonly KubeFieldDifference[];
  /** The same, if the change may be reverted without an opt-in. Otherwise empty. */
  readonly differences: readonly KubeFieldDifference[];
  /** The user-set fields of the object that was deleted. */
  readonly deleted?: object;
  /** A Kubernetes operator manages the object. */
  readonly isOwned?: true;
  /** It returns to the state before an earlier change. */
  readonly takesBack?: true;
  /** Set if Helm made the change, or may have. */
  readonly release?: HelmRelease;
  /** Set if it is only inferred from these checksums in the template of the workload that it reaches. */
  readonly checksums?: readonly string[];
  readonly source?: FieldSource | undefined;
  ended?: ChangeEnd | undefined;
  /** The workloads that it reaches, once they have been looked up. */
  reach?: readonly ObjectRef[];
  loads?: readonly ChangeLoad[];
  /** The agent's last attempt to revert the change for a condition. */
  attempt?: { readonly atMs: number; readonly blame: KubeChangeImpact };
  /** Its last attempt to undo it as part of a change set. */
  undoAttempt?: { readonly atMs: number; readonly restarts: readonly ObjectRef[] };
}

/** When the agent last wrote the object, to revert or to undo this change. */
export const lastAttemptAtMs = ({ attempt, undoAttempt }: RecordedKubeChange): number =>
  Math.max(attempt?.atMs ?? Number.NEGATIVE_INFINITY, undoAttempt?.atMs ?? Number.NEGATIVE_INFINITY);

/** The last known state of the watched objects. */
export interface KnownKubeObjects {
  copyOf(object: ObjectRef): object;
  has(object: ObjectRef): boolean;
  mentioning(kinds: readonly string[], namespace: string | null, text?: string): ObjectRef[];
}

export interface HelmRelease {
  readonly namespace: string;
  readonly name: string;
  /** When Helm wrote the object, by the clock of the API server. Absent if the change has no author. */
  readonly writtenAtMs?: number;
}
