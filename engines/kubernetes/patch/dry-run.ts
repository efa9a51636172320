import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type PatchRefusal, patchRefusal } from '../../../model/patches/resource-patch.ts';
import type { WiderPatch } from '../../../model/patches/wider-repairs.ts';
import { templated } from '../../../model/statement.ts';
import { type FetchedKubeObject, fetchKubeObject, type KubeActionCall } from '../action-call.ts';
import { kubeCollectionPath } from '../collections.ts';
import { locateFields } from '../conditions/field-paths.ts';
import type { DiagnosisGraph } from '../conditions/graph.ts';
import { agentKubeFieldManagerName } from '../field-authors.ts';
import { toJsonPatch } from '../fields.ts';
import type { KubeChangeHistory } from '../history/change-history.ts';
import { fieldsToRestore } from '../history/restore.ts';
import { homeostatAnnotationOf, type KubernetesObject, kubeControllerRefOf, objectRefOf } from '../objects.ts';
import { readOwnNamespace } from '../own-namespace.ts';
import { kubeOperatorOf } from '../owners.ts';
import { formatKubeFieldPath } from '../paths.ts';
import { collectionsByKind } from '../state/resolve.ts';
import { judgePatch } from './allowed-fields.ts';
import { diffPatchedContent } from './patch-diff.ts';

type Access = Pick<KubeActionCall, 'api' | 'signal'>;

export interface DryRunContext extends Access {
  readonly graph: DiagnosisGraph;
  readonly history: KubeChangeHistory;
}

export const fetchPatchTarget = (access: Access, { kind, namespace, name }: ObjectRef): Promise<FetchedKubeObject> =>
  fetchKubeObject(access, kubeCollectionPath(collectionsByKind.get(kind)!, namespace, name));

const generated = phrase('{0} generates this object, and would revert a patch. Change that resource instead');

/** What the server would store. Defaults and webhooks may add to the request, so both must be within the bounds. */
export async function dryRunPatch(
  context: DryRunContext,
  { path, object: before }: FetchedKubeObject,
  wanted: object,
): Promise<{ after: object; wider: WiderPatch[] } | PatchRefusal> {
  const operator = kubeOperatorOf(before);
  if (operator !== null) return patchRefusal('PATCH_OBJECT_PROTECTED', templated(generated, operator));
  const differences = diffPatchedContent(before, wanted);
  const needsHistory = differences.some(({ at }) => /^(image|command|args)$/.test(String(at.at(-1))));
  const earlier = needsHistory ? await earlierProgramFields(context, before) : [];
  const bounds = {
    ref: objectRefOf(before.kind, before),
    before,
    graph: context.graph,
    ownNamespace: readOwnNamespace(),
    earlierValues: (container: string, field: string) =>
      earlier.filter((one) => one.path.endsWith(`[name=${container}].${field}`)).map(({ value }) => value),
  };
  const requested = judgePatch({ ...bounds, after: wanted });
  if (!('wider' in requested)) return requested;
  const after = (await context.api.request({
    method: 'PATCH',
    path: `${path}?fieldManager=${agentKubeFieldManagerName}&dryRun=All&fieldValidation=Strict`,
    body: toJsonPatch(before, fieldsToRestore(before, differences, 'after')),
    signal: context.signal,
  })) as object;
  // Controllers write the status and annotations at any time, and the patch sends neither.
  const unsent = { metadata: before.metadata, status: null };
  const stored = judgePatch({ ...bounds, before: { ...before, ...unsent }, after: { ...after, ...unsent } });
  return 'wider' in stored ? { ...stored, after } : stored;
}

/** Reads the revisions from the server, because the cached ones are redacted. */
async function earlierProgramFields({ api, signal, history }: DryRunContext, object: FetchedKubeObject['object']) {
  if (homeostatAnnotationOf(object, 'rollback') === 'never') return [];
  const { namespace = null, uid } = object.metadata;
  const path = kubeCollectionPath(object.kind === 'Deployment' ? 'replicasets' : 'controllerrevisions', namespace);
  const { items } = (await api.request({ path, signal })) as { items: (KubernetesObject & { data?: object })[] };
  const ofRevisions = items
    .filter((one) => kubeControllerRefOf(one)?.uid === uid)
    .flatMap((one) => locateFields(one.data ?? one, 'spec.template.spec.containers|initContainers.name'))
    .flatMap(({ value: name, parent }) =>
      ['image', 'command', 'args'].map((field) => ({ path: `[name=${name}].${field}`, value: parent[field] })),
    );
  const ofChanges = history
    .of(objectRefOf(object.kind, object))
    .map(({ id }) => history.find(id)!)
    .flatMap((one) => (one.uid === uid ? one.differences : []))
    .map(({ at, before }) => ({ path: formatKubeFieldPath(at), value: before }));
  return [...ofRevisions, ...ofChanges];
}
