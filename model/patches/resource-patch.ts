import type { ObjectRef } from '../conditions/condition.ts';
import type { EntityRef } from '../entity.ts';
import type { Statement } from '../statement.ts';
import type { GraphRehearsal } from './graph-rehearsal.ts';
import type { PatchedField, PreparedPatch } from './prepared-patch.ts';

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
  /** What was refused, without secrets. */
  readonly diff?: readonly PatchedField[];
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
