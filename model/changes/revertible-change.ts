import type { PaceOfChange } from '../cluster/rollout-pace.ts';
import type { EntityRef } from '../entity.ts';
import type { StateAfterRevert } from '../plans/state-after.ts';
import type { FieldSource } from './field-source.ts';

/** The workloads that a revert affects. */
export interface RevertScope {
  /**
   * Every workload that uses the changed object or is affected by the fault. If a workload itself was changed, it is
   * listed first.
   */
  readonly workloadIds: readonly string[];
  /** The workloads that must be available for the revert to count as a success. */
  readonly affectedIds: readonly string[];
  /** The workloads whose instances are replaced one by one, to apply a restored template or configuration. */
  readonly rolledIds: readonly string[];
  /** Set if the change altered a workload's replica count or its maximum. */
  readonly scales?: { readonly workloadId: string; readonly before: number; readonly after: number };
}

/** A change that is the suspected cause of a current condition, or that the agent has tried to revert. */
export interface RevertibleChange extends RevertScope {
  /** The id of the `ObjectChange`. */
  readonly id: string;
  /** The changed object: a workload, or else a `resource`. */
  readonly entity: EntityRef;
  readonly domainId?: string;
  readonly atMs: number;
  /** Whether an operator may have made the change by hand. False only if the engine attributes it to automation. */
  readonly mayBeManual: boolean;
  /**
   * True if the change can be reverted now: it is the suspected cause of a condition, and its fields have not been
   * changed again.
   */
  readonly isOffered: boolean;
  /** When the agent last tried to revert the change; null if never. */
  readonly triedAtMs: number | null;
  /** Whether a condition that was blamed on the change is still reported. */
  readonly faultLasts: boolean;
  /** Set if the object is a workload that this rolls out. */
  readonly pace?: PaceOfChange;
  /** The state with the change reverted: predicted before the revert, and observed after it. */
  readonly after?: StateAfterRevert;
  /** Who would make the change again. */
  readonly source?: FieldSource;
}

/** What undoing a change does besides writing its object. */
export interface ChangeUndo {
  /** The workloads whose instances are replaced. */
  readonly rolledIds: readonly string[];
  readonly scales?: { readonly workloadId: string; readonly before: number; readonly after: number };
  readonly pace?: PaceOfChange;
  readonly after?: StateAfterRevert;
  readonly source?: FieldSource;
}

export interface ChangeEnd {
  readonly how: 'taken-back' | 'overwritten';
  readonly atMs: number;
}

/** The part of a recorded change that actions read. */
export interface UndoableChange {
  readonly id: string;
  readonly entity: EntityRef;
  readonly domainId?: string;
  readonly atMs: number;
  /** The workloads that it changes, configures, selects or restricts. */
  readonly workloadIds: readonly string[];
  /** Absent while it is in effect. */
  readonly ended?: ChangeEnd;
  /** When the agent began to undo it. */
  readonly triedAtMs?: number;
  /** Set if the engine can undo it, or has tried to. */
  readonly undo?: ChangeUndo;
}

interface WithChanges<Change = UndoableChange> {
  readonly revertibleChanges?: readonly RevertibleChange[];
  readonly recordedChanges?: readonly Change[];
}

/** Names a change to revert. With `scope`, it is any recorded change, and not only one that a condition blames. */
export interface RevertSubject {
  readonly changeId: string;
  readonly scope?: 'change-set';
}

/** An object that is no workload, with its team and the workloads that a change of it concerns. */
export type ResourceScope = Pick<RevertibleChange, 'entity' | 'domainId' | 'workloadIds' | 'affectedIds'> & {
  /** The object no longer has the values of the last patch that the agent applied. */
  readonly isOverwritten?: true;
};

/** Empty for an object that no action can target. */
export function resourceScopesOf(
  inventory: WithChanges & { readonly patchTargets?: readonly ResourceScope[] },
  target: EntityRef,
): ResourceScope[] {
  const previewed = inventory.patchTargets?.filter(({ entity }) => entity.id === target.id) ?? [];
  const recorded = inventory.recordedChanges?.filter(({ entity }) => entity.id === target.id).flatMap(asRevertible);
  return [...revertibleChangesOf(inventory, target), ...previewed, ...(recorded ?? [])];
}

/** The changes of one object, newest first. */
export function revertibleChangesOf(
  { revertibleChanges = [] }: WithChanges,
  { kind, id }: EntityRef,
): RevertibleChange[] {
  return revertibleChanges.filter(({ entity }) => entity.kind === kind && entity.id === id);
}

/**
 * Finds a change by its target and its id. The id alone is not enough, because ids are unique only within one
 * integration.
 */
export function findRevertibleChange(
  inventory: WithChanges,
  targetId: string,
  { changeId, scope }: RevertSubject,
): RevertibleChange | undefined {
  if (scope === undefined)
    return inventory.revertibleChanges?.find(({ id, entity }) => id === changeId && entity.id === targetId);
  const recorded = findRecordedChange(inventory, targetId, changeId);
  return recorded && asRevertible(recorded)[0];
}

export const findRecordedChange = <Change extends UndoableChange>(
  { recordedChanges }: WithChanges<Change>,
  targetId: string,
  changeId: string,
) => recordedChanges?.find(({ id, entity }) => id === changeId && entity.id === targetId);

function asRevertible(change: UndoableChange): RevertibleChange[] {
  const { id, entity, domainId, atMs, workloadIds, ended, triedAtMs = null, undo } = change;
  if (undo === undefined) return [];
  const state = { mayBeManual: true, isOffered: ended === undefined, triedAtMs, faultLasts: false };
  const scope = { workloadIds, affectedIds: undo.rolledIds.length > 0 ? undo.rolledIds : workloadIds };
  return [{ id, entity, ...(domainId !== undefined && { domainId }), atMs, ...state, ...scope, ...undo }];
}
