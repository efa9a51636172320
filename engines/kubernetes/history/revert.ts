import { isDeepStrictEqual } from 'node:util';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  unknownActionResponse,
} from '../../../model/actions/action-answer.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { isSameEntity } from '../../../model/entity.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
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
import { buildRestartAnnotationEdit, type KubeObjectEdit } from '../edits.ts';
import { fieldsNotAtDesiredValue, toJsonPatch } from '../fields.ts';
import { kubeOperatorOf, ownerKindLabels } from '../owners.ts';
import { evictStuckPods } from '../patch/stuck-pods.ts';
import { formatKubeFieldPath } from '../paths.ts';
import type { PullRequestTracker } from '../pull-requests.ts';
import { revertingOwnerOf } from '../sources/reconcilers.ts';
import type { KubeRevertCandidates } from './change-list.ts';
import { kubeWorkloadKinds } from './change-traits.ts';
import { userDeclaredFieldsOf } from './declared.ts';
import type { RecordedKubeChange } from './recorded.ts';
import { differenceContainsSecret } from './redact.ts';
import { fieldMatchesSideOfChange, fieldsToRestore } from './restore.ts';
import { apiPathOf, readBackExistence, undoExistence } from './undo-existence.ts';
import { entityOfChange, idOf, isKubeChangeRevertible, restartsAfterUndo, whyKubeChangeStays } from './undo-scope.ts';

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
  if (recorded.edits.length === 0) {
    const created = reverts.history.copyOf(recorded.change.object);
    const isLast = reverts.history.of(recorded.change.object)[0]?.id === changeId;
    expectPermitted(call, recorded, created);
    return undoExistence(call, recorded, {
      isUnchanged: (object) => isLast && isDeepStrictEqual(userDeclaredFieldsOf(object), created),
      noteAttempt: () => reverts.noteAttempt(recorded, { restarts: [] }),
    });
  }
  const edit = await editOf(call, recorded);
  expectUnchanged(call, edit.object, recorded);
  const owner = await revertingOwnerOf(call, edit.object);
  // Check the edited fields for secrets too. A list is written as a whole, so it may contain a secret that the original
  // change did not touch.
  const isSecret = [...recorded.edits, ...edit.fields.map(({ at, to }) => ({ at, after: to }))].some(
    differenceContainsSecret,
  );
  if (owner !== null && isSecret)
    throw new ActionRefusedError(
      `${ownerKindLabels[owner.kind]} ${owner.name} owns it, and a pull request would show a secret`,
    );
  const attempt = attemptOf(call, recorded, reverts, restore === 'before' ? 'now' : 'tried');
  if (attempt === undefined || attempt.rollouts !== rollouts)
    throw new ActionRefusedError(
      `the fault that was attributed to change ${changeId} has changed since the plan was made`,
    );
  const restarts = await restartsOf(call, attempt.how.restarts);
  // Dry-run the restarts first, so that a refusal is known before the configuration is changed.
  for (const { path, object, fields } of restarts)
    await sendKubeDryRun(call, { method: 'PATCH', path, body: toJsonPatch(object, fields) });
  if (!call.preflight) reverts.noteAttempt(recorded, attempt.how);
  const answer = await applyKubeObjectEdit(call, edit, pullRequests).catch((error) =>
    Promise.reject(isSecret ? withoutValues(error) : error),
  );
  if (answer.status !== 'ok' || rollouts === 0 || owner !== null) return answer;
  for (const restart of restarts) await applyKubeObjectEdit(call, restart, pullRequests);
  const notes = [
    answer.detail,
    ...(restarts.length > 0 ? [`restarted ${attempt.how.restarts.map(idOf).join(', ')}`] : []),
  ];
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
  if (recorded.edits.length === 0) return readBackExistence(call, recorded);
  const answer = await readBackKubeObjectEdit(call, await editOf(call, recorded), pullRequests);
  if (answer.status !== 'ok') return answer;
  const restarts = await restartsOf(call, attemptOf(call, recorded, reverts, 'tried')?.how.restarts ?? []);
  const left = restarts.filter(({ object, fields }) => fieldsNotAtDesiredValue(object, fields).length > 0);
  if (left.length === 0) return answer;
  const detail = `not restarted: ${left.map(({ object }) => object.metadata.name).join(', ')}`;
  return call.spec.params.scope ? { status: 'partial', detail, resumable: true } : partialActionResponse(detail);
}

/** What a revert restarts, and the number of rollouts that its approver must have read. */
function attemptOf(
  { spec }: RevertCall,
  recorded: RecordedKubeChange,
  reverts: KubeRevertCandidates,
  when: 'now' | 'tried',
) {
  if (spec.params.scope === undefined) {
    const blame = reverts.blameFor(recorded, when);
    return blame && { how: blame, rollouts: blame.scope.rolledIds.length };
  }
  const restarts = restartsAfterUndo(recorded, reverts);
  const isOfWorkload = kubeWorkloadKinds.includes(recorded.change.object.kind);
  return { how: { restarts }, rollouts: isOfWorkload ? spec.params.rollouts : restarts.length };
}

function recordedFor({ spec }: RevertCall, { history }: KubeRevertCandidates): RecordedKubeChange | undefined {
  const recorded = history.find(spec.params.changeId);
  if (recorded === undefined || !isSameEntity(entityOfChange(recorded), spec.target)) return undefined;
  return spec.params.scope || recorded.differences.length > 0 ? recorded : undefined;
}

const readObject = (call: KubeActionCall, ref: ObjectRef): Promise<FetchedKubeObject> =>
  fetchKubeObject(call, apiPathOf(ref).path);

async function editOf(call: RevertCall, { change, edits }: RecordedKubeChange): Promise<KubeObjectEdit> {
  const { restore } = call.spec.params;
  const found = await readObject(call, change.object);
  const paths = edits.slice(0, 3).map(({ at }) => formatKubeFieldPath(at));
  const words = `${restore === 'before' ? 'Revert' : 'Reapply'} change ${change.id} (${paths.join(', ')}${edits.length > 3 ? ', …' : ''})`;
  const fields = fieldsToRestore(found.object, edits, restore);
  return { ...found, fields, words, ...(restore === 'before' && { goesBackBeforeMs: change.atMs }) };
}

function restartsOf(call: KubeActionCall, workloads: readonly ObjectRef[]): Promise<KubeObjectEdit[]> {
  return Promise.all(
    workloads.map(async (workload) => buildRestartAnnotationEdit(call, await readObject(call, workload))),
  );
}

function expectPermitted({ spec }: RevertCall, recorded: RecordedKubeChange, object: object): void {
  const whyNot = whyKubeChangeStays(recorded, object);
  if (whyNot !== undefined)
    throw new ActionRefusedError(`change ${spec.params.changeId} cannot be undone: ${renderStatement(whyNot)}`);
}

function expectUnchanged(call: RevertCall, object: FetchedKubeObject['object'], recorded: RecordedKubeChange): void {
  const { change, edits, uid } = recorded;
  const { restore, scope } = call.spec.params;
  const what = `${object.kind} ${object.metadata.namespace}/${object.metadata.name}`;
  if (object.metadata.uid !== uid)
    throw new ActionRefusedError(`${what} was deleted and created again after change ${change.id}`);
  expectPermitted(call, recorded, object);
  if (scope ? kubeOperatorOf(object) !== null : !isKubeChangeRevertible(recorded, object))
    throw new ActionRefusedError(`${what} is protected against this revert`);
  const declared = userDeclaredFieldsOf(object);
  if (edits.every((edit) => fieldMatchesSideOfChange(declared, edit, restore))) return;
  const changed = edits.find(
    (edit) => !fieldMatchesSideOfChange(declared, edit, restore === 'before' ? 'after' : 'before'),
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
