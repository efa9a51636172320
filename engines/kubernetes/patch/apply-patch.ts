import { isDeepStrictEqual } from 'node:util';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import { okActionResponse, partialActionResponse } from '../../../model/actions/action-answer.ts';
import { isSameEntity } from '../../../model/entity.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { PreparedPatch } from '../../../model/patches/prepared-patch.ts';
import { ActionRefusedError, type FetchedKubeObject, type KubeActionCallOf, sendKubeDryRun } from '../action-call.ts';
import { applyKubeObjectEdit, readBackKubeObjectEdit } from '../apply-edit.ts';
import { idOfObjectRef } from '../conditions/workloads.ts';
import { buildRestartAnnotationEdit, type KubeObjectEdit } from '../edits.ts';
import { fieldsNotAtDesiredValue, toJsonPatch } from '../fields.ts';
import { kubeWorkloadKinds } from '../history/change-traits.ts';
import { fieldsToRestore, objectAtSideOfChange } from '../history/restore.ts';
import { entityOfKubeObject } from '../history/undo-scope.ts';
import { readOwnNamespace } from '../own-namespace.ts';
import { reconcilingOwnerOf } from '../owners.ts';
import type { PullRequestTracker } from '../pull-requests.ts';
import { paceOfChange } from '../rollout/pace-of-change.ts';
import { cacheIdOf } from '../state/resolve.ts';
import { refusalOfObject } from './allowed-fields.ts';
import { type DryRunContext, dryRunPatch, fetchPatchTarget } from './dry-run.ts';
import {
  diffPatchedContent,
  fromPatchedField,
  hasPatchedValues,
  patchRevisionOf,
  wholeDifferencesOf,
} from './patch-diff.ts';
import { demandsOfPatch, surgingAmong } from './patch-scope.ts';
import { evictStuckPods } from './stuck-pods.ts';

type PatchCall = KubeActionCallOf<'resource.patch'> & DryRunContext;

/** Sets the approved values, or the old ones to undo them, and restarts the readers that the approver was told of. */
export async function applyKubePatch(call: PatchCall, pullRequests: PullRequestTracker): Promise<EngineActionResponse> {
  const { patch, restore } = call.spec.params;
  const edit = await editOf(call);
  const readers = await readersToRestart(call, patch);
  if (restore === 'after') {
    const { surgeIds, pace } = rolloutOfPatch(call, patch, await confirmedResult(call, edit), readers);
    const hasOtherPace = !isDeepStrictEqual(pace?.after, (patch.pace ?? pace)?.after);
    if (hasOtherPace || patch.surgeIds?.some((id) => !surgeIds.includes(id))) throw changed(patch);
  } else if (!hasPatchedValues(edit.object, patch, 'after') && !hasPatchedValues(edit.object, patch, 'before'))
    throw changed(patch);
  const restarts = readers.map((one) => buildRestartAnnotationEdit(call, one));
  for (const { path, object, fields } of restarts)
    await sendKubeDryRun(call, { method: 'PATCH', path, body: toJsonPatch(object, fields) });
  const answer = await applyKubeObjectEdit(call, edit, pullRequests);
  if (answer.status !== 'ok' || patch.owner !== null || patch.rolledIds.length === 0) return answer;
  for (const restart of restarts) {
    const { status, detail } = await applyKubeObjectEdit(call, restart, pullRequests);
    if (status !== 'ok') return partialActionResponse(`${answer.detail}; ${detail}`);
  }
  const notes = [answer.detail, ...(readers.length > 0 ? [`restarted ${patch.rolledIds.join(', ')}`] : [])];
  for (const one of [edit, ...readers]) notes.push(...(await evictStuckPods(call, one)));
  return okActionResponse(notes.join('; '));
}

export async function readBackKubePatch(
  call: PatchCall,
  pullRequests: PullRequestTracker,
): Promise<EngineActionResponse> {
  const answer = await readBackKubeObjectEdit(call, await editOf(call), pullRequests);
  if (answer.status !== 'ok') return answer;
  const left = (await readersToRestart(call, call.spec.params.patch)).filter(
    (one) => fieldsNotAtDesiredValue(one.object, buildRestartAnnotationEdit(call, one).fields).length > 0,
  );
  return left.length === 0
    ? answer
    : partialActionResponse(`not restarted: ${left.map(({ object }) => object.metadata.name).join(', ')}`);
}

export function readersToRestart(context: DryRunContext, patch: PreparedPatch): Promise<FetchedKubeObject[]> {
  const workloads = patch.object.kind === 'ConfigMap' ? context.graph.workloadsIn(patch.object.namespace!) : [];
  return Promise.all(
    workloads
      .filter(({ ref }) => kubeWorkloadKinds.includes(ref.kind) && patch.rolledIds.includes(cacheIdOf(ref)))
      .map(({ ref }) => fetchPatchTarget(context, ref)),
  );
}

/** How the patch rolls out: the pace of the object itself, and the Deployments that keep each pod until it is replaced. */
export function rolloutOfPatch(
  { graph }: DryRunContext,
  patch: PreparedPatch,
  after: object,
  readers: readonly FetchedKubeObject[],
): Pick<PreparedPatch, 'pace'> & { surgeIds: string[] } {
  if (patch.rolledIds.length === 0) return { surgeIds: [] };
  return {
    ...paceOfChange(graph, patch.object, after, patch.diff.map(fromPatchedField)),
    surgeIds: surgingAmong([after, ...readers.map(({ object }) => object)]),
  };
}

const changed = ({ object }: PreparedPatch) =>
  new ActionRefusedError(`${idOfObjectRef(object)} has changed since the dry run of this patch; propose it again`);

function differencesOf({ object }: FetchedKubeObject, patch: PreparedPatch) {
  const differences = wholeDifferencesOf(object, patch.diff);
  if (differences === null) throw changed(patch);
  return differences;
}

async function editOf(call: PatchCall): Promise<KubeObjectEdit> {
  const { patch, restore } = call.spec.params;
  if (!isSameEntity(entityOfKubeObject(patch.object), call.spec.target))
    throw new ActionRefusedError(`the patch is not for ${call.spec.target.id}`);
  const refused = refusalOfObject(patch.object, readOwnNamespace());
  if (refused !== null) throw new ActionRefusedError(renderStatement(refused.why));
  const found = await fetchPatchTarget(call, patch.object);
  if (!patch.revision.startsWith(`${found.object.metadata.uid}/`)) throw changed(patch);
  const paths = patch.diff.slice(0, 3).map(({ field }) => field);
  return {
    ...found,
    fields: fieldsToRestore(found.object, differencesOf(found, patch), restore),
    words: `${restore === 'after' ? 'Set' : 'Restore'} ${paths.join(', ')}${patch.diff.length > 3 ? ', …' : ''}`,
  };
}

/** Checks the bounds again, and that the server would still store exactly what was approved. */
async function confirmedResult(call: PatchCall, found: FetchedKubeObject): Promise<object> {
  const { patch } = call.spec.params;
  const hasSameOwner = (reconcilingOwnerOf(found.object) === null) === (patch.owner === null);
  if (patchRevisionOf(found.object) !== patch.revision || !hasSameOwner) throw changed(patch);
  const approved = differencesOf(found, patch);
  const stored = await dryRunPatch(call, found, objectAtSideOfChange(found.object, approved, 'after'));
  if (!('after' in stored)) throw new ActionRefusedError(renderStatement(stored.why));
  const differences = diffPatchedContent(found.object, stored.after);
  const demands = demandsOfPatch({ ref: patch.object, before: found.object, ...stored, differences });
  if (!isDeepStrictEqual([differences, demands], [approved, patch.demands])) throw changed(patch);
  return stored.after;
}
