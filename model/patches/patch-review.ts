import { formatEngineObjectRef } from '../conditions/condition.ts';
import { phrase } from '../messages/language.ts';
import type { Plan } from '../plan.ts';
import { type Statement, templated } from '../statement.ts';
import { describeGraphRehearsal } from './graph-rehearsal.ts';
import type { PatchedField, PreparedPatch } from './prepared-patch.ts';
import type { PatchRequest } from './resource-patch.ts';

/** What an approver must know about a patch. */
export interface PatchReview<Text = Statement> {
  readonly object: string;
  readonly diff: readonly Omit<PatchedField, 'index' | 'part'>[];
  /** The other objects that refer to it. */
  readonly readers: readonly string[];
  /** The workloads whose pods are replaced. */
  readonly rolls: readonly string[];
  /** The GitOps owner, and the rehearsal on the reference graph. */
  readonly notes: readonly Text[];
}

const dataRisk = phrase('{0} holds data: a wrong setting can lose or damage it, and an undo does not bring it back');

function placeOf({ field, part }: PatchedField): string {
  if (part === undefined) return field;
  return part.of === 'lines' ? `${field}:${part.at + 1}` : `${field}[${part.at}]`;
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
    diff: patch.diff.map((changed) => ({ field: placeOf(changed), before: changed.before, after: changed.after })),
    readers: patch.readers,
    rolls: patch.rolledIds,
    notes: [
      ...(patch.dataHolderIds ?? []).map((id) => templated(dataRisk, id)),
      ...(patch.owner === null ? [] : [templated(phrase('by pull request, because {0} owns it'), patch.owner)]),
      ...(plan.graphRehearsal === undefined ? [] : [describeGraphRehearsal(plan.graphRehearsal)]),
    ],
  };
}

/** The request that sets the same values again. */
export function patchRequestOf(plan: Plan): PatchRequest | null {
  const patch = patchOf(plan);
  // Later lines come first, so that the numbers of the earlier ones still hold.
  const inOrder = patch?.diff.toSorted((a, b) => (b.part?.at ?? 0) - (a.part?.at ?? 0)) ?? [];
  return (
    patch && {
      object: patch.object,
      set: inOrder.flatMap(assignmentsOf),
    }
  );
}

function assignmentsOf({ field, before, after, part }: PatchedField): PatchRequest['set'] {
  const [was, is] = [JSON.parse(before ?? 'null'), JSON.parse(after ?? 'null')];
  if (part === undefined) return [{ field, value: is }];
  if (part.of === 'lines') return [{ field, value: { replace: was ?? '', with: is ?? '', line: part.at + 1 } }];
  return (was as { name: string }[]).map(({ name }) => ({ field: `${field}[name=${name}]`, value: null }));
}
