import { isDeepStrictEqual } from 'node:util';
import type { EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import { redactObjectSecrets } from '../../model/secrets/in-objects.ts';
import { gitOpsOwnerOf } from '../shared/kube-gitops.ts';
import {
  ActionRefusedError,
  fetchKubeObject,
  hasHttpStatus,
  type KubeActionCall,
  recordKubeEvent,
  sendKubeDryRun,
  sendKubeMutation,
} from './action-call.ts';
import { apiGroupOfVersion, kubeApiPath } from './collections.ts';
import type { KubeObjectEdit } from './edits.ts';
import { fieldsNotAtDesiredValue, toJsonPatch } from './fields.ts';
import { isNodeStateTaint, type KubeNode, kubeControllerRefOf, kubeIdOf } from './objects.ts';
import {
  knownKubeOperators,
  kubeOperatorOf,
  operatorFieldPath,
  ownerKindLabels,
  type ReconcilingOwner,
  reconcilingOwnerOf,
} from './owners.ts';
import { valueAtPath } from './paths.ts';
import type { PullRequestTracker } from './pull-requests.ts';
import { goOnFieldsOf, withPaceFields } from './rollout/strategy.ts';
import { revertingOwnerOf } from './sources/reconcilers.ts';
import { handBackEdit, writeForOwner } from './sources/write-for-owner.ts';

/**
 * Applies an edit so that no controller reverts it. Patches the object or the custom resource that it is generated
 * from, or opens a pull request if GitOps manages it.
 */
export async function applyKubeObjectEdit(
  call: KubeActionCall,
  wanted: KubeObjectEdit,
  pullRequests: PullRequestTracker,
): Promise<EngineActionResponse> {
  const { edit, owner } = await resolveEditTarget(call, wanted);
  const what = `${edit.object.kind} ${kubeIdOf(edit.object)}`;
  const fields = edit.fields.length === 0 && !edit.isPassing ? goOnFieldsOf(edit.object, call) : [];
  if (fields.length > 0) {
    const words = 'Let the other pods follow the first';
    return applyKubeObjectEdit(call, { ...edit, fields, words, isPassing: true, isDirect: true }, pullRequests);
  }
  if (edit.fields.length === 0) return okActionResponse(`${what} is already in the desired state`);
  if (owner === null) {
    const warning = await writeForOwner(call, edit, () => patch(call, edit));
    await recordKubeEvent(call, edit.object, edit.words);
    const source = edit.isPassing || edit.isDirect ? null : gitOpsOwnerOf(edit.object.metadata);
    const advice = source
      ? `; change it in Git too, or the next sync of ${ownerKindLabels[source.kind]} ${source.name} reverts it`
      : '';
    return okActionResponse(`${what}: ${edit.words}${warning}${advice}`);
  }
  try {
    const url = await pullRequests.open(call, edit, owner);
    await recordKubeEvent(call, edit.object, `Proposed in ${url}: ${edit.words}`);
    return okActionResponse(`${what}: proposed in ${url}`);
  } catch (error) {
    if (call.sent.isOpen) throw error;
    const whose = `${ownerKindLabels[owner.kind]} ${owner.name} would revert a direct change, and ${(error as Error).message}`;
    return refusedActionResponse(
      `${whose}. The patch for ${what}: ${JSON.stringify(redactObjectSecrets(toJsonPatch(edit.object, edit.fields), ''))}`,
    );
  }
}

/** Whether an edit was applied, or proposed in a pull request. */
export async function readBackKubeObjectEdit(
  call: KubeActionCall,
  wanted: KubeObjectEdit,
  pullRequests: PullRequestTracker,
): Promise<EngineActionResponse> {
  const { edit, owner } = await resolveEditTarget(call, wanted);
  if (edit.fields.length === 0 && goOnFieldsOf(edit.object, call).length > 0)
    return { status: 'partial', detail: 'the rollout is still held at its first pod', resumable: true };
  // The agent may have stopped between the write and the hand-back.
  if (edit.fields.length === 0)
    return okActionResponse(`the object is in the desired state${await handBackEdit(call, edit)}`);
  const url = owner && (await pullRequests.find(call, edit, owner));
  return url === null
    ? refusedActionResponse('the object is not in the desired state')
    : okActionResponse(`proposed in ${url}`);
}

/**
 * Finds the object to patch. If a known Kubernetes operator manages the edited object, the edit moves to that
 * operator's custom resource. Also returns the tool, such as Argo CD, that would still revert a direct patch.
 */
async function resolveEditTarget(
  call: KubeActionCall,
  wanted: KubeObjectEdit,
): Promise<{ edit: KubeObjectEdit; owner: ReconcilingOwner | null }> {
  const { object, words: description, isPassing } = wanted;
  const edit = { ...wanted, fields: fieldsNotAtDesiredValue(object, wanted.fields) };
  const above = kubeControllerRefOf(object);
  // Patch nodes and a StatefulSet's PVCs directly, because their controllers do not revert a cordon or a volume
  // expansion.
  if (wanted.isDirect || object.kind === 'Node' || above?.kind === 'StatefulSet') return { edit, owner: null };
  if (above === undefined)
    return { edit, owner: isPassing && kubeOperatorOf(object) === null ? null : await revertingOwnerOf(call, object) };
  const operator = knownKubeOperators.find(
    ({ group, kind }) => group === apiGroupOfVersion(above.apiVersion) && kind === above.kind,
  );
  const fields = edit.fields.flatMap(({ at, to }) => {
    const operatorPath = operator && operatorFieldPath(operator, at);
    return operatorPath ? { at: operatorPath, to } : [];
  });
  if (operator === undefined || fields.length < edit.fields.length) return { edit, owner: reconcilingOwnerOf(object) };
  const found = await fetchKubeObject(
    call,
    kubeApiPath(above.apiVersion, operator.plural, object.metadata.namespace ?? null, above.name),
  );
  if (found.object.metadata.uid !== above.uid)
    throw new ActionRefusedError(`${above.kind} ${above.name} was recreated, and no longer owns ${kubeIdOf(object)}`);
  return resolveEditTarget(call, { ...found, fields, words: description });
}

/**
 * Maximum attempts per patch. Conflicts are common, because an object's status changes constantly while it is failing.
 */
const triesMax = 20;

/** Kubernetes writes a failing node's state into its spec as taints, just when that node needs a cordon. */
function declaredSpecOf({ kind, spec }: KubeObjectEdit['object']): object {
  if (kind !== 'Node') return spec;
  const { taints = [] } = spec as KubeNode['spec'];
  return { ...spec, taints: taints.filter((taint) => !isNodeStateTaint(taint)) };
}

/**
 * Patches conditionally on the resourceVersion that was read. If only the status has changed, retries with the new
 * version.
 */
async function patch(
  call: KubeActionCall,
  { path, object, fields: wanted, subresource, isDirect }: KubeObjectEdit,
): Promise<void> {
  const fields = withPaceFields(object, wanted, call);
  const declared = (one: KubeObjectEdit['object']) => [
    declaredSpecOf(one),
    one.metadata.uid,
    one.metadata.generation,
    reconcilingOwnerOf(one),
    isDirect && one.metadata.annotations,
    fields.map(({ at }) => valueAtPath(one, at)),
  ];
  const request = { method: 'PATCH', path: path + (subresource ?? '') } as const;
  await sendKubeDryRun(call, { ...request, body: toJsonPatch(object, fields) });
  let now = object;
  for (let tries = 1; ; tries += 1) {
    const bound = { op: 'replace', path: '/metadata/resourceVersion', value: now.metadata.resourceVersion };
    try {
      await sendKubeMutation(call, { ...request, body: [bound, ...toJsonPatch(now, fields)] });
      return;
    } catch (error) {
      if (!hasHttpStatus(error, 409) || tries === triesMax) throw error;
      now = (await fetchKubeObject(call, path)).object;
      if (!isDeepStrictEqual(declared(now), declared(object))) throw error;
    }
  }
}
