import { isDeepStrictEqual } from 'node:util';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import {
  type AcceptedPatchPreview,
  type PatchPreview,
  type PatchRefusal,
  type PatchRequest,
  patchFieldsMax,
  patchRefusal,
  patchValueLengthMax,
} from '../../../model/patches/resource-patch.ts';
import { templated } from '../../../model/statement.ts';
import { sanitizeErrorLine } from '../../shared/error-text.ts';
import { KubeApiError } from '../../shared/kube-api.ts';
import { ActionRefusedError } from '../action-call.ts';
import { kubeCollections } from '../collections.ts';
import { DiagnosisGraph } from '../conditions/graph.ts';
import { idOfObjectRef } from '../conditions/workloads.ts';
import { kubeWorkloadKinds } from '../history/change-traits.ts';
import type { KubeFieldDifference } from '../history/diff.ts';
import { fieldsToRestore } from '../history/restore.ts';
import { entityOfKubeObject } from '../history/undo-scope.ts';
import type { KubernetesObject } from '../objects.ts';
import { readOwnNamespace } from '../own-namespace.ts';
import { ownerKindLabels, reconcilingOwnerOf } from '../owners.ts';
import type { PullRequestTracker } from '../pull-requests.ts';
import { collectionsNamed } from '../reading/read-objects.ts';
import { snapshotOfNamespace } from '../rehearsal/changed-snapshot.ts';
import { rehearseKubeObject } from '../rehearsal/rehearse.ts';
import { sourceOfChange } from '../sources/deployer.ts';
import { stateAfterRevert } from '../state/after-revert.ts';
import { refusalOfObject } from './allowed-fields.ts';
import { readersToRestart, rolloutOfPatch } from './apply-patch.ts';
import { type DryRunContext, dryRunPatch, fetchPatchTarget } from './dry-run.ts';
import { diffPatchedContent, fromPatchedField, patchRevisionOf, shownPartsOf, toPatchedField } from './patch-diff.ts';
import { demandsOfPatch, type PatchedObject, workloadsOfPatch } from './patch-scope.ts';
import { refusedDiff, requestedDiff } from './refused-diff.ts';
import { withFields } from './set-fields.ts';

const problems = {
  missing: phrase('{0} does not exist, or its namespace is not watched. Check its kind, namespace and name'),
  same: phrase('{0} already has these values'),
  long: phrase(
    'The diff is too long for an approver to read: at most {0} fields of {1} characters. Change less at once',
  ),
  forbidden: phrase('The API server forbids the patch: {0}. Run homeostat doctor to check the permissions'),
  rejected: phrase('The patch cannot be applied: {0}'),
  reverted: phrase('{0} would revert a direct patch, and {1}. Change {2} at its source'),
  unavailable: phrase('The dry run failed: {0}. Try again'),
};

/** Dry-runs a patch, and describes all that an approver and the guard must know. Nothing is changed. */
export async function previewKubePatch(
  context: DryRunContext,
  { object, set }: PatchRequest,
  pullRequests?: PullRequestTracker,
): Promise<PatchPreview> {
  const [collection, other] = collectionsNamed(object.kind.toLowerCase());
  const ref: ObjectRef = collection && !other ? { ...object, kind: kubeCollections[collection].kind } : object;
  const refused = refusalOfObject(ref, readOwnNamespace());
  if (refused !== null) return { ...refused, diff: requestedDiff({ object, set }) };
  if (context.graph.find(ref) === undefined)
    return patchRefusal('PATCH_NOT_FOUND', templated(problems.missing, idOfObjectRef(ref)));
  const found = await fetchPatchTarget(context, ref);
  const wanted = withFields(found.object, ref, set);
  if (!('after' in wanted)) return wanted;
  const stored = await dryRunPatch(context, found, wanted.after);
  if (!('after' in stored)) return { ...stored, diff: refusedDiff(diffPatchedContent(found.object, wanted.after)) };
  const differences = diffPatchedContent(found.object, stored.after);
  if (differences.length === 0) return patchRefusal('PATCH_NO_CHANGE', templated(problems.same, idOfObjectRef(ref)));
  const shown = differences.flatMap((difference) => shownPartsOf(difference, stored.wider));
  if (shown.length > patchFieldsMax || !shown.every(canBeShown))
    return patchRefusal('PATCH_OUT_OF_BOUNDS', templated(problems.long, patchFieldsMax, patchValueLengthMax));
  const source = sourceOfChange(found.object, differences);
  const owner = reconcilingOwnerOf(found.object);
  const edit = { ...found, fields: fieldsToRestore(found.object, differences, 'after') };
  const obstacle = owner && (await pullRequests?.whyNotProposable(edit, owner, context.signal));
  if (source && obstacle)
    return patchRefusal(
      'PATCH_OBJECT_PROTECTED',
      templated(problems.reverted, source.owner, sanitizeErrorLine(obstacle), source.field),
    );
  const preview = describe(context.graph, { ref, before: found.object, ...stored, differences });
  const rollout = rolloutOfPatch(context, preview.patch, stored.after, await readersToRestart(context, preview.patch));
  return { ...preview, patch: { ...preview.patch, ...(source && !owner && { source }), ...rollout } };
}

export function patchRefusalOfError(error: Error): PatchRefusal {
  const detail = sanitizeErrorLine(error.message.replace(/Invalid value: "\{.*\}"/s, 'Invalid value'));
  const status = error instanceof KubeApiError ? error.status : null;
  if (status === 403) return patchRefusal('PATCH_FORBIDDEN', templated(problems.forbidden, detail));
  return status === 400 || status === 422 || error instanceof ActionRefusedError
    ? patchRefusal('PATCH_REJECTED', templated(problems.rejected, detail))
    : patchRefusal('PATCH_UNAVAILABLE', templated(problems.unavailable, detail));
}

/** The action writes what the diff says, so its path must read back as the same field. */
function canBeShown(difference: KubeFieldDifference): boolean {
  const field = toPatchedField(difference);
  const isShort = [field.before, field.after].every((text) => (text?.length ?? 0) <= patchValueLengthMax);
  return isShort && isDeepStrictEqual(fromPatchedField(field).at, difference.at);
}

/**
 * A new graph, because the cluster may have changed during the dry run. A workload is rehearsed in its namespace, as its
 * rollback is, since a bad release asks this for each of many. Other objects may matter to callers anywhere.
 */
const graphToRehearse = ({ snapshot }: DiagnosisGraph, { kind, namespace }: PatchedObject['ref']) =>
  new DiagnosisGraph(kubeWorkloadKinds.includes(kind) ? snapshotOfNamespace(snapshot, namespace) : snapshot);

function describe(graph: DiagnosisGraph, patched: PatchedObject & { before: KubernetesObject }): AcceptedPatchPreview {
  const { ref, before, after, differences, wider = [] } = patched;
  const owner = reconcilingOwnerOf(before);
  const { workloadIds, rolledIds } = workloadsOfPatch(graph, patched);
  // A patch leaves the same state as the revert of the opposite change.
  const opposite = differences.map((one) => ({ ...one, before: one.after, after: one.before }));
  const state = stateAfterRevert(
    graph.snapshot.objects,
    { copyOf: () => before },
    { change: { object: ref }, differences: opposite },
    rolledIds,
  );
  return {
    ok: true,
    target: entityOfKubeObject(ref),
    patch: {
      ...state,
      dataVolumes: differences.some(({ at }) => at[0] === 'spec' && at.at(-1) === 'image') ? state.dataVolumes : [],
      object: ref,
      revision: patchRevisionOf(before),
      diff: differences.flatMap((difference) => shownPartsOf(difference, wider)).map(toPatchedField),
      workloadIds,
      // A restart before the pull request is merged would only reload the old value.
      rolledIds: owner !== null && ref.kind === 'ConfigMap' ? [] : rolledIds,
      owner: owner && `${ownerKindLabels[owner.kind]} ${owner.name}`,
      demands: demandsOfPatch(patched),
    },
    rehearsal: rehearseKubeObject(graphToRehearse(graph, ref), ref, after),
  };
}
