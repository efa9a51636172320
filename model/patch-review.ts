import { formatEngineObjectRef } from './condition.ts';
import { describeGraphRehearsal } from './graph-rehearsal.ts';
import { phrase } from './messages/language.ts';
import type { Plan } from './plan.ts';
import type { PatchedField, PreparedPatch } from './prepared-patch.ts';
import type { PatchRequest } from './resource-patch.ts';
import { type Statement, templated } from './statement.ts';

/** What an approver must know about a patch. */
export interface PatchReview<Text = Statement> {
  readonly object: string;
  readonly diff: readonly Omit<PatchedField, 'index'>[];
  /** The other objects that refer to it. */
  readonly readers: readonly string[];
  /** The workloads whose pods are replaced. */
  readonly rolls: readonly string[];
  /** The GitOps owner, and the rehearsal on the reference graph. */
  readonly notes: readonly Text[];
}

function patchOf({ steps }: Plan): PreparedPatch | null {
  for (const { action } of steps) if (action.name === 'resource.patch') return action.params.patch;
  return null;
}

/** Read from the action that the plan's hash covers. Null unless the plan patches an object. */
export function patchReviewOf(plan: Plan): PatchReview | null {
  const patch = patchOf(plan);
  if (patch === null) return null;
  return {
    object: formatEngineObjectRef(patch.object),
    diff: patch.diff.map(({ field, before, after }) => ({ field, before, after })),
    readers: patch.readers,
    rolls: patch.rolledIds,
    notes: [
      ...(patch.owner === null ? [] : [templated(phrase('by pull request, because {0} owns it'), patch.owner)]),
      ...(plan.graphRehearsal === undefined ? [] : [describeGraphRehearsal(plan.graphRehearsal)]),
    ],
  };
}

/** The request that sets the same values again. */
export function patchRequestOf(plan: Plan): PatchRequest | null {
  const patch = patchOf(plan);
  return (
    patch && {
      object: patch.object,
      set: patch.diff.map(({ field, after }) => ({ field, value: JSON.parse(after ?? 'null') })),
    }
  );
}
