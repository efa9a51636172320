import type { EngineActionResponse } from '../../../agent/ports.ts';
import { okActionResponse, refusedActionResponse } from '../../../model/actions/action-answer.ts';
import { formatEngineObjectRef } from '../../../model/conditions/condition.ts';
import {
  ActionRefusedError,
  fetchKubeObject,
  hasHttpStatus,
  type KubeActionCall,
  recordKubeEvent,
  sendKubeDryRun,
  sendKubeMutation,
} from '../action-call.ts';
import { kubeApiPath } from '../collections.ts';
import type { KubernetesObject } from '../objects.ts';
import { ownerKindLabels } from '../owners.ts';
import { revertingOwnerOf } from '../sources/reconcilers.ts';
import { userDeclaredFieldsOf } from './declared.ts';
import { diffKubeFields } from './diff.ts';
import type { RecordedKubeChange } from './recorded.ts';
import { undoableKinds } from './undo-scope.ts';

/* Undoes a deletion by creating the last known object, and a creation by deleting the object. */

export function apiPathOf({ kind, namespace, name }: RecordedKubeChange['change']['object']) {
  const type = undoableKinds.get(kind);
  if (type === undefined) throw new ActionRefusedError(`a ${kind} is never written`);
  const collection = kubeApiPath(type.apiVersion, type.plural, namespace);
  return { apiVersion: type.apiVersion, collection, path: kubeApiPath(type.apiVersion, type.plural, namespace, name) };
}

async function readIfPresent(call: KubeActionCall, { change }: RecordedKubeChange) {
  const found = await fetchKubeObject(call, apiPathOf(change.object).path).catch((error) =>
    hasHttpStatus(error, 404) ? null : Promise.reject(error),
  );
  return found?.object ?? null;
}

/** The server gives a new Service its own address if the earlier one has been taken. */
const isRestored = ({ deleted }: RecordedKubeChange, object: KubernetesObject): boolean =>
  diffKubeFields(deleted, userDeclaredFieldsOf(object)).every(({ at }) => /^clusterIPs?$/.test(`${at[1]}`));

export async function readBackExistence(
  call: KubeActionCall,
  recorded: RecordedKubeChange,
): Promise<EngineActionResponse> {
  const object = await readIfPresent(call, recorded);
  const isUndone = recorded.verb === 'deleted' ? object !== null && isRestored(recorded, object) : object === null;
  return isUndone
    ? okActionResponse('the object is in the desired state')
    : refusedActionResponse('the object is not in the desired state');
}

/**
 * @param isUnchanged whether nobody has written the created object since
 * @param noteAttempt called just before the write
 */
export async function undoExistence(
  call: KubeActionCall,
  recorded: RecordedKubeChange,
  { isUnchanged, noteAttempt }: { readonly isUnchanged: (object: object) => boolean; readonly noteAttempt: () => void },
): Promise<EngineActionResponse> {
  const { change, verb, uid, deleted } = recorded;
  const what = formatEngineObjectRef(change.object);
  const live = await readIfPresent(call, recorded);
  if (verb === 'deleted' ? live !== null && isRestored(recorded, live) : live === null)
    return okActionResponse(`${what} is already in the desired state`);
  if (live !== null && (live.metadata.uid !== uid || !isUnchanged(live)))
    throw new ActionRefusedError(`${what} has been written since change ${change.id}`);
  const owner = await revertingOwnerOf(call, live ?? (deleted as KubernetesObject));
  if (owner !== null)
    throw new ActionRefusedError(
      `${ownerKindLabels[owner.kind]} ${owner.name} would do the same again; revert the commit that ${verb} ${what}`,
    );
  const request = live === null ? await creationOf(call, recorded) : await deletionOf(call, recorded, live);
  if (!call.preflight) noteAttempt();
  const answer = await sendKubeMutation(call, request);
  const words = `${live === null ? 'Recreate' : 'Delete'} it, to undo change ${change.id}`;
  await recordKubeEvent(call, live ?? (answer as NonNullable<typeof live>), words);
  return okActionResponse(`${what}: ${words}`);
}

async function deletionOf(call: KubeActionCall, { change }: RecordedKubeChange, { metadata }: KubernetesObject) {
  // A quota's status is rewritten all the time, so only the other kinds can be bound to their version.
  const version = change.object.kind === 'ResourceQuota' ? {} : { resourceVersion: metadata.resourceVersion };
  const body = { preconditions: { uid: metadata.uid, ...version } };
  const request = { method: 'DELETE', path: apiPathOf(change.object).path, body } as const;
  await sendKubeDryRun(call, request);
  return request;
}

async function creationOf(call: KubeActionCall, { change, deleted }: RecordedKubeChange) {
  const { kind, name, namespace } = change.object;
  const { apiVersion, collection: path } = apiPathOf(change.object);
  const { metadata, spec, ...rest } = deleted as { metadata: object; spec?: Record<string, unknown> };
  const requestWith = (own: typeof spec) =>
    ({
      method: 'POST',
      path,
      body: { apiVersion, kind, metadata: { ...metadata, name, namespace }, ...rest, spec: own },
    }) as const;
  // Clients may have cached the address of a Service, so it is tried first.
  const { clusterIP, clusterIPs: _addresses, ...unaddressed } = spec ?? {};
  try {
    await sendKubeDryRun(call, requestWith(spec));
    return requestWith(spec);
  } catch (error) {
    if (clusterIP === undefined || clusterIP === 'None' || !hasHttpStatus(error, 422)) throw error;
    await sendKubeDryRun(call, requestWith(unaddressed));
    return requestWith(unaddressed);
  }
}
