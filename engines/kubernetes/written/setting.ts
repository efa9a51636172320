import { setTimeout as sleep } from 'node:timers/promises';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
} from '../../../model/actions/action-answer.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { PreparedSetting, SettingRequest, WrittenActionSpec } from '../../../model/plans/written-repair.ts';
import { secondMs } from '../../../model/time.ts';
import { editablePathOf, fileAtSide, prepareFileEdit } from '../../shared/written/file-edit.ts';
import { refusedStep, stepProblems } from '../../shared/written/refused-step.ts';
import { addedSettingsIn } from '../../shared/written/setting-diff.ts';
import { prepareVariableEdit, variableValuesOf } from '../../shared/written/variable-edit.ts';
import { type KubeActionCallOf, sendKubeDryRun, sendKubeMutation } from '../action-call.ts';
import { applyKubeObjectEdit, readBackKubeObjectEdit } from '../apply-edit.ts';
import { kubeCollectionPath } from '../collections.ts';
import { locateFields } from '../conditions/field-paths.ts';
import { declaredPodSpecOf } from '../conditions/workloads.ts';
import { buildRestartAnnotationEdit, type KubeObjectEdit } from '../edits.ts';
import { fieldsNotAtDesiredValue, toJsonPatch } from '../fields.ts';
import { kubeWorkloadKinds } from '../history/change-traits.ts';
import { fieldsToRestore } from '../history/restore.ts';
import { kubeIdOf, objectRefOf } from '../objects.ts';
import { kubeOperatorOf, reconcilingOwnerOf } from '../owners.ts';
import { fetchPatchTarget } from '../patch/dry-run.ts';
import { diffPatchedContent } from '../patch/patch-diff.ts';
import { workloadsOfPatch } from '../patch/patch-scope.ts';
import { evictStuckPods } from '../patch/stuck-pods.ts';
import { formatKubeFieldPath } from '../paths.ts';
import type { PodWithReplicaSlot } from '../pod-members.ts';
import type { PodSpec } from '../pod-setup.ts';
import type { PullRequestTracker } from '../pull-requests.ts';
import { sourceOfChange } from '../sources/deployer.ts';
import { cacheIdOf } from '../state/resolve.ts';
import {
  placeOfFile,
  placeOfVariable,
  placeOfVariableAgain,
  type SettingPlace,
  type SettingSubject,
  templateSpecOf,
} from './setting-place.ts';
import { assertHostsOfNamespace, assertPodConfined, containerNamed, type KubeStepAccess } from './step-checks.ts';

type SettingCall = KubeActionCallOf<'setting.change'> & KubeStepAccess;

const generated = phrase('{0} generates this setting, and would revert it. A person must change that resource');
/** For the kubelet to update a pod's volumes once the pod has changed. */
const refreshTakesMs = 3 * secondMs;

const workloadsIn = ({ graph }: KubeStepAccess, id: string) => graph.workloadsIn(id.split('/')[0] ?? '');

async function subjectOf(access: KubeStepAccess, id: string, name: string | null): Promise<SettingSubject> {
  const known = workloadsIn(access, id).find(
    ({ ref }) => kubeWorkloadKinds.includes(ref.kind) && cacheIdOf(ref) === id,
  );
  if (known === undefined) throw refusedStep('WRITTEN_INVALID', stepProblems.noTarget, id);
  const workload = await fetchPatchTarget(access, known.ref);
  const spec = templateSpecOf(workload.object);
  const container = containerNamed(spec, name ?? spec.containers[0]?.name, id);
  assertPodConfined(access, id, spec, container);
  return { workload, container };
}

/**
 * What another value changes, and the workloads that see it.
 * @throws if an operator would revert it, or one of those workloads can control the host or the agent
 */
function changeOf(
  access: KubeStepAccess,
  { found: { object: before }, withValue }: SettingPlace,
  value: string | null,
) {
  const operator = kubeOperatorOf(before);
  if (operator !== null) throw refusedStep('WRITTEN_INVALID', generated, operator);
  const after = withValue(value);
  const differences = diffPatchedContent(before, after);
  const { workloadIds } = workloadsOfPatch(access.graph, {
    ref: objectRefOf(before.kind, before),
    before,
    after,
    differences,
  });
  for (const reader of workloadsIn(access, kubeIdOf(before)))
    if (workloadIds.includes(cacheIdOf(reader.ref)))
      assertPodConfined(access, cacheIdOf(reader.ref), declaredPodSpecOf(reader).spec as PodSpec);
  return { differences, workloadIds };
}

async function preparedEditOf(access: KubeStepAccess, subject: SettingSubject, { edit, restarts }: SettingRequest) {
  if (edit.kind === 'variable') {
    const place = await placeOfVariable(access, subject, edit.name);
    const lines = locateFields(subject.container, 'command|args').flatMap(({ value }) => value as string[]);
    const prepared = { ...prepareVariableEdit(edit, place.value, lines), revision: place.id };
    return { place, prepared, value: edit.value, restarts: true };
  }
  const file = { ...edit, path: editablePathOf(edit.path) };
  const place = await placeOfFile(access, subject, file.path);
  const { line: _, ...prepared } = prepareFileEdit(file, place.value);
  const value = fileAtSide(place.value, file, prepared.revision, 'after');
  return { place, prepared, value, restarts: restarts || place.isFixed };
}

export async function previewKubeSetting(access: KubeStepAccess, request: SettingRequest): Promise<WrittenActionSpec> {
  const { target } = request;
  const subject = await subjectOf(access, target.id, request.container);
  const { place, prepared, value, restarts } = await preparedEditOf(access, subject, request);
  const { object } = place.found;
  await assertHostsOfNamespace(access, object.metadata.namespace ?? '', addedSettingsIn(prepared.diff));
  const { differences, workloadIds } = changeOf(access, place, value);
  const field = differences.map(({ at }) => formatKubeFieldPath(at)).join(', ');
  // A restart before the pull request is merged would only load the old value again.
  const rolls = restarts && (object.kind !== 'ConfigMap' || reconcilingOwnerOf(object) === null);
  const setting: PreparedSetting = {
    ...prepared,
    container: subject.container.name,
    applies: rolls ? 'recreate' : 'nothing',
    workloadIds: [...new Set([target.id, ...workloadIds])],
    discards: rolls ? null : [],
    source: sourceOfChange(object, differences) ?? {
      owner: `${object.kind} ${kubeIdOf(object)}`,
      field,
      reverts: 'never',
    },
  };
  return { name: 'setting.change', target, params: { setting, restore: 'after' } };
}

/** The place with the value that it is to get; null if it has changed in another way. */
async function wantedAt(call: SettingCall, subject: SettingSubject) {
  const { setting, restore } = call.spec.params;
  const { edit, revision, previous } = setting;
  if (edit.kind === 'file') {
    const place = await placeOfFile(call, subject, edit.path);
    const wanted = fileAtSide(place.value, edit, revision, restore);
    return wanted === null ? null : { place, wanted };
  }
  const place = await placeOfVariableAgain(call, subject, edit.name, revision);
  const { wanted, replaced } = variableValuesOf(edit, previous, restore);
  return place && [wanted, replaced].includes(place.value) ? { place, wanted } : null;
}

/** The write of the setting, and the restart that loads it unless that write starts a rollout itself. */
async function editsOf(call: SettingCall) {
  const { setting, restore } = call.spec.params;
  const subject = await subjectOf(call, call.spec.target.id, setting.container);
  const name = setting.edit.kind === 'file' ? setting.edit.path : setting.edit.name;
  const at = await wantedAt(call, subject);
  if (at === null) return refusedActionResponse(`${name} has been changed since this setting was prepared`);
  const { found } = at.place;
  const fields = fieldsToRestore(found.object, changeOf(call, at.place, at.wanted).differences, 'after');
  const write: KubeObjectEdit = { ...found, fields, words: `${restore === 'after' ? 'Change' : 'Restore'} ${name}` };
  const needsRestart = setting.applies === 'recreate' && found !== subject.workload;
  return {
    write,
    workload: subject.workload,
    restart: needsRestart ? buildRestartAnnotationEdit(call, subject.workload) : null,
  };
}

export async function changeKubeSetting(
  call: SettingCall,
  pullRequests: PullRequestTracker,
  members: readonly PodWithReplicaSlot[],
): Promise<EngineActionResponse> {
  const edits = await editsOf(call);
  if ('status' in edits) return edits;
  const { write, workload, restart } = edits;
  if (restart)
    await sendKubeDryRun(call, {
      method: 'PATCH',
      path: restart.path,
      body: toJsonPatch(restart.object, restart.fields),
    });
  const answer = await applyKubeObjectEdit(call, write, pullRequests);
  if (answer.status !== 'ok' || reconcilingOwnerOf(write.object) !== null) return answer;
  if (call.spec.params.setting.applies === 'nothing')
    return okActionResponse(`${answer.detail}; ${await refreshVolumes(call, members)}`);
  const restarted = restart && (await applyKubeObjectEdit(call, restart, pullRequests));
  const detail = [answer.detail, restarted?.detail ?? []].flat().join('; ');
  if (restarted && restarted.status !== 'ok') return partialActionResponse(detail);
  return okActionResponse([detail, ...(await evictStuckPods(call, workload))].join('; '));
}

/**
 * The kubelet updates a mounted ConfigMap only about once a minute, or when its pod changes. A next step that tells the
 * program to read the file again needs it now.
 */
async function refreshVolumes(call: SettingCall, members: readonly PodWithReplicaSlot[]): Promise<string> {
  const own = members.filter(({ workloadId }) => workloadId === call.spec.target.id);
  const touch = ({ pod }: PodWithReplicaSlot) => {
    const path = kubeCollectionPath('pods', pod.metadata.namespace ?? '', pod.metadata.name);
    const at = ['metadata', 'annotations', 'homeostat.dev/refreshed-by'];
    // The cache has too few annotations to tell whether the pod has any.
    return call.api
      .request({ path, signal: call.signal })
      .then((whole) =>
        sendKubeMutation(call, { method: 'PATCH', path, body: toJsonPatch(whole, [{ at, to: call.actionId }]) }),
      );
  };
  const results = await Promise.allSettled(own.map(touch));
  if (results.some(({ status }) => status === 'rejected')) return 'its pods see the file within two minutes';
  await sleep(refreshTakesMs);
  return 'its pods were told to load the file';
}

export async function readBackKubeSetting(
  call: SettingCall,
  pullRequests: PullRequestTracker,
): Promise<EngineActionResponse> {
  const edits = await editsOf(call);
  if ('status' in edits) return partialActionResponse(edits.detail);
  const { write, restart } = edits;
  const answer = await readBackKubeObjectEdit(call, write, pullRequests);
  if (answer.status !== 'ok' || !restart || fieldsNotAtDesiredValue(restart.object, restart.fields).length === 0)
    return answer;
  return { status: 'partial', detail: `${call.spec.target.id} is not restarted yet`, resumable: true };
}
