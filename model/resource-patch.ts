import type { ObjectRef } from './condition.ts';
import type { EntityRef } from './entity.ts';
import type { GraphRehearsal } from './graph-rehearsal.ts';
import type { StateAfterRevert } from './state-after.ts';
import type { Statement } from './statement.ts';

/** The most fields that one patch may change, so that an approver can read all of them. */
export const patchFieldsMax = 20;
/** The longest value in a diff, in characters of JSON. Values are never truncated. */
export const patchValueLengthMax = 2_000;

/** What a finding, an operator or a model wants to set. It is untrusted until an integration has previewed it. */
export interface PatchRequest {
  readonly object: ObjectRef;
  /** A null value removes the field. A map or list replaces the old one as a whole. */
  readonly set: readonly { readonly field: string; readonly value: unknown }[];
}

/** One changed field. Values are JSON text, or null where the field is absent. */
export interface PatchedField {
  readonly field: string;
  readonly before: string | null;
  readonly after: string | null;
  /** The position of a list item that is added or removed. */
  readonly index?: number;
}

/** What a patch newly asks for, as far as the policy bounds it. */
export interface PatchDemands {
  /** The highest request or limit that it raises; 0 if it raises none. */
  readonly cpuCores: number;
  readonly memoryBytes: number;
  readonly storageBytes: number;
  /** The keys of the taints that it newly tolerates. */
  readonly taints: readonly string[];
  /** The new bounds of the autoscaler of the first of `workloadIds`. */
  readonly autoscaler?: { readonly floor: number; readonly ceiling: number };
}

/** The result of a patch's dry run. It is a parameter of the action, so an approval covers all of it. */
export interface PreparedPatch extends StateAfterRevert {
  readonly object: ObjectRef;
  /** Identifies the object and its spec at the dry run. A change of status alone leaves it the same. */
  readonly revision: string;
  readonly diff: readonly PatchedField[];
  /** The workloads that the object is, configures, scales or sends traffic to. */
  readonly workloadIds: readonly string[];
  /** Those whose instances are replaced, so that the patch takes effect. */
  readonly rolledIds: readonly string[];
  /** The GitOps tool and application that own the object. The patch is then a pull request. */
  readonly owner: string | null;
  readonly demands: PatchDemands;
}

export type PatchRefusalCode =
  | 'PATCH_INVALID'
  | 'PATCH_NOT_FOUND'
  | 'PATCH_OBJECT_PROTECTED'
  | 'PATCH_FIELD_NOT_ALLOWED'
  | 'PATCH_OUT_OF_BOUNDS'
  | 'PATCH_NO_CHANGE'
  | 'PATCH_NO_EFFECT'
  | 'PATCH_REJECTED'
  | 'PATCH_FORBIDDEN'
  | 'PATCH_UNAVAILABLE';

export interface PatchRefusal {
  readonly ok: false;
  readonly code: PatchRefusalCode;
  readonly field: string | null;
  /** Names the field, the reason and the next step. */
  readonly why: Statement;
}

export interface AcceptedPatchPreview {
  readonly ok: true;
  readonly target: EntityRef;
  readonly patch: PreparedPatch;
  readonly rehearsal: GraphRehearsal;
}

export type PatchPreview = AcceptedPatchPreview | PatchRefusal;

export function patchRefusal(code: PatchRefusalCode, why: Statement, field: string | null = null): PatchRefusal {
  return { ok: false, code, field, why };
}

/** The action that applies a previewed patch or, with `before`, undoes it. */
export function patchActionOf(
  { target, patch }: Pick<AcceptedPatchPreview, 'target' | 'patch'>,
  to: 'before' | 'after' = 'after',
) {
  return { name: 'resource.patch', target, params: { patch, restore: to } } as const;
}
