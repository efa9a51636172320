import type { EntityRef } from './entity.ts';

/** What a revert reaches. Ids are those of workloads. */
export interface RevertScope {
  /** Every workload that uses the changed object or suffers from the fault; a changed workload comes first. */
  readonly workloadIds: readonly string[];
  /** Those that must be available for the revert to count as a success. */
  readonly affectedIds: readonly string[];
  /** Those whose instances are replaced one by one: for a restored template, or to read a restored configuration. */
  readonly rolledIds: readonly string[];
  /** Where the change set how many instances a workload has, or may have at most. */
  readonly scales?: { readonly workloadId: string; readonly before: number; readonly after: number };
}

/** A recorded change that a current condition is blamed on, or that the agent has tried to revert. */
export interface RevertibleChange extends RevertScope {
  /** That of the `ObjectChange`. */
  readonly id: string;
  /** The changed object: a workload, or else a `resource`. */
  readonly entity: EntityRef;
  readonly domainId?: string;
  readonly atMs: number;
  /** False only where the engine names a program that is not an operator's tool. */
  readonly mayBeManual: boolean;
  /** A condition is blamed on it, and its fields still have the values that it set. */
  readonly isOffered: boolean;
  /** When the agent last tried to revert it; null if never. */
  readonly triedAtMs: number | null;
  /** Whether a condition that was blamed on it is still reported. */
  readonly faultLasts: boolean;
}

interface WithChanges {
  readonly revertibleChanges?: readonly RevertibleChange[];
}

/** The changes of one object, newest first. */
export function changesOf({ revertibleChanges = [] }: WithChanges, { kind, id }: EntityRef): RevertibleChange[] {
  return revertibleChanges.filter(({ entity }) => entity.kind === kind && entity.id === id);
}

/** The change that a `change.revert` of this target names. Ids are unique only within one integration. */
export function changeNamed(inventory: WithChanges, targetId: string, changeId: string): RevertibleChange | undefined {
  return inventory.revertibleChanges?.find(({ id, entity }) => id === changeId && entity.id === targetId);
}
