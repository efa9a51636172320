import type { EngineActionResponse } from '../../../agent/ports.ts';
import { okActionResponse, partialActionResponse, unknownActionResponse } from '../../../model/action-answer.ts';
import type { ObjectRef } from '../../../model/condition.ts';
import { entityKey } from '../../../model/entity.ts';
import { KubeApiError } from '../../shared/kube-api.ts';
import {
  ActionRefusedError,
  type FetchedKubeObject,
  fetchKubeObject,
  type KubeActionCall,
  type KubeActionCallOf,
  sendKubeDryRun,
} from '../action-call.ts';
import { applyKubeObjectEdit, readBackKubeObjectEdit } from '../apply-edit.ts';
import { kubeApiPath } from '../collections.ts';
import { buildRestartAnnotationEdit, type KubeObjectEdit } from '../edits.ts';
import { fieldsNotAtDesiredValue, toJsonPatch } from '../fields.ts';
import { ownerKindLabels, reconcilingOwnerOf } from '../owners.ts';
import { evictStuckPods } from '../patch/stuck-pods.ts';
import { formatKubeFieldPath } from '../paths.ts';
import type { PullRequestTracker } from '../pull-requests.ts';
import type { RecordedKubeChange } from './change-history.ts';
import { userDeclaredFieldsOf } from './declared.ts';
import { differenceContainsSecret } from './redact.ts';
import { fieldMatchesSideOfChange, fieldsToRestore } from './restore.ts';
import { entityOfKubeObject, type KubeRevertCandidates } from './revert-offers.ts';
import { isKubeChangeRevertible, revertibleKinds } from './revertible.ts';

type RevertCall = KubeActionCallOf<'change.revert'>;

export interface KubeRevertOptions {
  readonly reverts: KubeRevertCandidates;
  readonly pullRequests: PullRequestTracker;
}

/**
 * Restores the fields of one recorded change to their earlier values, or to their later values to undo a revert
 * (docs/adr/0055).
 */
export async function revertKubeChange(
  call: RevertCall,
  { reverts, pullRequests }: KubeRevertOptions,
): Promise<EngineActionResponse> {
  const { changeId, restore, rollouts } = call.spec.params;
  const recorded = recordedFor(call, reverts);
  if (recorded === undefined)
    throw new ActionRefusedError(`no revertible change ${changeId} of ${call.spec.target.id} is on record`);
  const edit = await editOf(call, recorded);
  expectUnchanged(edit.object, recorded, restore);
  const owner = reconcilingOwnerOf(edit.object);
  // Check the edited fields for secrets too. A list is written as a whole, so it may contain a secret that the original
  // change did not touch.
  const isSecret = [...recorded.differences, ...edit.fields.map(({ at, to }) => ({ at, after: to }))].some(
    differenceContainsSecret,
  );
  if (owner !== null && isSecret)
    throw new ActionRefusedError(
      `${ownerKindLabels[owner.kind]} ${owner.name} owns it, and a pull request would show a secret`,
    );
  const blame = reverts.blameFor(recorded, restore === 'before' ? 'now' : 'tried');
  if (blame === undefined || blame.scope.rolledIds.length !== rollouts)
    throw new ActionRefusedError(
      `the fault that was attributed to change ${changeId} has changed since the plan was made`,
    );
  const restarts = await restartsOf(call, blame.restarts);
  // Dry-run the restarts first, so that a refusal is known before the configuration is changed.
  for (const { path, object, fields } of restarts)
    await sendKubeDryRun(call, { method: 'PATCH', path, body: toJsonPatch(object, fields) });
  if (!call.preflight) reverts.noteAttempt(recorded, blame);
  const answer = await applyKubeObjectEdit(call, edit, pullRequests).catch((error) =>
    Promise.reject(isSecret ? withoutValues(error) : error),
  );
  if (answer.status !== 'ok' || rollouts === 0 || owner !== null) return answer;
  for (const restart of restarts) await applyKubeObjectEdit(call, restart, pullRequests);
  const notes = [answer.detail, ...(restarts.length > 0 ? [`restarted ${blame.scope.rolledIds.join(', ')}`] : [])];
  for (const rolled of [edit, ...restarts]) notes.push(...(await evictStuckPods(call, rolled)));
  return okActionResponse(notes.join('; '));
}

export async function readBackRevert(
  call: RevertCall,
  { reverts, pullRequests }: KubeRevertOptions,
): Promise<EngineActionResponse> {
  const recorded = recordedFor(call, reverts);
  if (recorded === undefined)
    return unknownActionResponse(`the values of change ${call.spec.params.changeId} are not on record`);
  const answer = await readBackKubeObjectEdit(call, await editOf(call, recorded), pullRequests);
  if (answer.status !== 'ok') return answer;
  const restarts = await restartsOf(call, reverts.blameFor(recorded, 'tried')?.restarts ?? []);
  const left = restarts.filter(({ object, fields }) => fieldsNotAtDesiredValue(object, fields).length > 0);
  return left.length === 0
    ? answer
    : partialActionResponse(`not restarted: ${left.map(({ object }) => object.metadata.name).join(', ')}`);
}

function recordedFor({ spec }: RevertCall, { history }: KubeRevertCandidates): RecordedKubeChange | undefined {
  const recorded = history.find(spec.params.changeId);
  const isIt =
    recorded !== undefined && entityKey(entityOfKubeObject(recorded.change.object)) === entityKey(spec.target);
  return isIt && recorded.differences.length > 0 && revertibleKinds.has(recorded.change.object.kind)
    ? recorded
    : undefined;
}

function readObject(call: KubeActionCall, { kind, namespace, name }: ObjectRef): Promise<FetchedKubeObject> {
  const { apiVersion, plural } = revertibleKinds.get(kind)!;
  return fetchKubeObject(call, kubeApiPath(apiVersion, plural, namespace, name));
}

async function editOf(call: RevertCall, { change, differences }: RecordedKubeChange): Promise<KubeObjectEdit> {
  const { restore } = call.spec.params;
  const found = await readObject(call, change.object);
  const paths = differences.slice(0, 3).map(({ at }) => formatKubeFieldPath(at));
  const description = `${restore === 'before' ? 'Revert' : 'Reapply'} change ${change.id} (${paths.join(', ')}${differences.length > 3 ? ', …' : ''})`;
  return { ...found, fields: fieldsToRestore(found.object, differences, restore), words: description };
}

function restartsOf(call: KubeActionCall, workloads: readonly ObjectRef[]): Promise<KubeObjectEdit[]> {
  return Promise.all(workloads.map(async (one) => buildRestartAnnotationEdit(call, await readObject(call, one))));
}

function expectUnchanged(
  object: FetchedKubeObject['object'],
  { change, differences, uid }: RecordedKubeChange,
  restore: 'before' | 'after',
): void {
  const what = `${object.kind} ${object.metadata.namespace}/${object.metadata.name}`;
  if (object.metadata.uid !== uid)
    throw new ActionRefusedError(`${what} was deleted and created again after change ${change.id}`);
  if (!isKubeChangeRevertible(object.kind, object, differences))
    throw new ActionRefusedError(`${what} is protected against this revert`);
  const declared = userDeclaredFieldsOf(object);
  if (differences.every((one) => fieldMatchesSideOfChange(declared, one, restore))) return;
  const changed = differences.find(
    (one) => !fieldMatchesSideOfChange(declared, one, restore === 'before' ? 'after' : 'before'),
  );
  if (changed !== undefined)
    throw new ActionRefusedError(`${formatKubeFieldPath(changed.at)} of ${what} has changed since change ${change.id}`);
}

/**
 * Removes the message from an API error, because validation errors and admission webhooks quote the rejected values,
 * which may be secrets.
 */
function withoutValues(error: unknown): unknown {
  if (!(error instanceof KubeApiError)) return error;
  return new KubeApiError(
    error.status,
    error.reason,
    `HTTP ${error.status} ${error.reason}; the message may quote a secret`,
  );
}
