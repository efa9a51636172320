import { isDeepStrictEqual } from 'node:util';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import type { ReferencesAfter, StateAfterRevert } from '../../../model/plans/state-after.ts';
import type { SyncedKubeObjects } from '../cluster-cache.ts';
import { type KubeCollectionName, kubeCollections } from '../collections.ts';
import { firstValueAtFieldPath } from '../conditions/field-paths.ts';
import { type ObjectReference, objectReferencesOf } from '../conditions/references.ts';
import type { KubeChangeHistory } from '../history/change-history.ts';
import type { KubeFieldDifference } from '../history/diff.ts';
import type { RecordedKubeChange } from '../history/recorded.ts';
import { objectAtSideOfChange } from '../history/restore.ts';
import { matchesLabelSelector } from '../label-selector.ts';
import {
  isConditionTrue,
  type KubeJob,
  type KubernetesObject,
  kubeControllerRefOf,
  objectRefOf,
  type Pod,
} from '../objects.ts';
import {
  cacheIdOf,
  collectionsByKind,
  deselectingServices,
  missingPartsOf,
  namedReference,
  newlyBroken,
  objectNameOf,
  podReferencesOf,
  type ReferenceTarget,
  referencesWithout,
  resolveReferences,
  selectorText,
  templateReferencesOf,
} from './resolve.ts';
import type { PlacedTemplate } from './specs.ts';
import { storedDataOf } from './volumes.ts';

/** For each revertible kind that others refer to, the collections in which they are. */
const readerCollections: Readonly<Record<string, readonly KubeCollectionName[]>> = {
  ConfigMap: ['deployments', 'statefulsets', 'daemonsets', 'cronjobs', 'jobs', 'pods'],
  Service: [
    'ingresses',
    'httproutes',
    'grpcroutes',
    'validatingwebhookconfigurations',
    'mutatingwebhookconfigurations',
    'apiservices',
  ],
};

/**
 * Compares the references from and to an object with and without a change. Both sides are derived from the object as it
 * is now, so the result predicts a revert and also verifies it.
 * @param affectedIds the workloads that fail because of the change
 */
export function stateAfterRevert(
  cluster: SyncedKubeObjects,
  history: Pick<KubeChangeHistory, 'copyOf'>,
  { change: { object: ref }, differences }: Pick<RecordedKubeChange, 'differences'> & { change: { object: ObjectRef } },
  affectedIds: readonly string[],
): StateAfterRevert {
  const copy = history.copyOf(ref);
  const earlier = objectAtSideOfChange(copy, differences, 'before');
  const later = objectAtSideOfChange(copy, differences, 'after');
  const incoming = referencesTo(cluster, ref);
  const broken = newlyBroken(
    referencesAround(cluster, ref, earlier, incoming),
    referencesAround(cluster, ref, later, incoming),
  );
  const [was, is] = [templateIn(earlier), templateIn(later)];
  // A reader that the revert does not restart gets the earlier values at its next start.
  const readers = ref.kind === 'ConfigMap' ? incoming.map(({ from }) => from) : [];
  const goingBack = differences.some(changesProgram) ? [ref, ...readers] : readers;
  const removedKeys = keysOf(later).filter((key) => !keysOf(earlier).includes(key));
  // A reader of the whole ConfigMap does not declare which keys it needs, and an optional key may matter to its reader.
  const mayNeed = incoming
    .filter(({ from }) => !affectedIds.includes(cacheIdOf(from)))
    .flatMap((one) =>
      removedKeys
        .filter((key) => one.keys.length === 0 || one.keys.includes(key))
        .map((key) => namedReference(one, key)),
    );
  // Readers of the kinds that every cluster has may exist unseen.
  const unseen = (readerCollections[ref.kind] ?? [])
    .filter((name) => ['cronjobs', 'jobs', 'ingresses'].includes(name) && !cluster.isSynced(name, ref.namespace))
    .map((name) => ({ from: `${kubeCollections[name].kind} ${ref.namespace}/*`, to: objectNameOf(ref) }));
  // The sides are equal only if the history had no room for a copy of the object.
  if (isDeepStrictEqual(earlier, later)) unseen.push({ from: `${ref.namespace}/*`, to: objectNameOf(ref) });
  return {
    readers: [...new Set(incoming.map(({ from }) => objectNameOf(from)))],
    dangling: broken.dangling,
    unchecked: [
      ...broken.unchecked,
      ...referencesWithout(mayNeed, broken.dangling),
      ...unseen,
      ...(was && is ? deselectingServices(cluster.all('services'), ref, was, is) : []),
    ],
    dataVolumes: [...new Set(goingBack.flatMap((one) => dataVolumesOf(cluster, one)))],
  };
}

function dataVolumesOf(cluster: SyncedKubeObjects, ref: ObjectRef): readonly string[] {
  const cached = cluster.get(collectionsByKind.get(ref.kind)!, cacheIdOf(ref));
  return cached ? storedDataOf(cached, ref.kind).dataVolumes! : [];
}

/** Fields of a pod template that decide neither which program runs nor how it is configured. */
const leavesProgram =
  /^(resources|(liveness|readiness|startup)Probe|nodeSelector|affinity|tolerations|topologySpreadConstraints|priorityClassName)$/;

const changesProgram = ({ at }: KubeFieldDifference): boolean =>
  at.includes('template') && !at.some((step) => typeof step === 'string' && leavesProgram.test(step));

const templateIn = (object: object) =>
  firstValueAtFieldPath<PlacedTemplate>(object, 'spec.template') ??
  firstValueAtFieldPath<PlacedTemplate>(object, 'spec.jobTemplate.spec.template');

const keysOf = ({ data, binaryData }: { readonly data?: object; readonly binaryData?: object }): string[] =>
  Object.keys({ ...data, ...binaryData });

/** The references from and to an object that would not resolve if it had this content. */
function referencesAround(
  cluster: SyncedKubeObjects,
  ref: ObjectRef,
  object: object,
  incoming: readonly ObjectReference[],
): ReferencesAfter {
  const template = templateIn(object);
  const own = resolveReferences(
    cluster,
    template ? templateReferencesOf(ref, object as KubernetesObject, template) : objectReferencesOf(ref, object),
  );
  const target: ReferenceTarget = { ...object, keys: keysOf(object) };
  const ofReaders = incoming.filter(({ isOptional }) => !isOptional).flatMap((one) => missingPartsOf(one, target));
  const matchLabels = ref.kind === 'Service' ? target.spec?.selector : undefined;
  const selectsNothing =
    matchLabels &&
    !cluster
      .all('pods')
      .some(
        ({ metadata }) =>
          metadata.namespace === ref.namespace && matchesLabelSelector({ matchLabels }, metadata.labels ?? {}),
      );
  const ofSelector = selectsNothing ? [{ from: objectNameOf(ref), to: `Pod ${selectorText(matchLabels)}` }] : [];
  return { ...own, dangling: [...own.dangling, ...ofReaders, ...ofSelector] };
}

function referencesTo(cluster: SyncedKubeObjects, ref: ObjectRef): ObjectReference[] {
  const all = (readerCollections[ref.kind] ?? []).flatMap((name) =>
    cluster.all(name).flatMap((object) => {
      const from = objectRefOf(kubeCollections[name].kind, object);
      if (ref.kind !== 'ConfigMap') return objectReferencesOf(from, object);
      return from.namespace === ref.namespace && isReaderOfItsOwn(cluster, name, object)
        ? podReferencesOf(from, object)
        : [];
    }),
  );
  return all.filter(({ to }) => objectNameOf(to) === objectNameOf(ref));
}

/** Leaves out what has finished, and the pods for which a watched controller stands. */
function isReaderOfItsOwn(cluster: SyncedKubeObjects, name: KubeCollectionName, object: KubernetesObject): boolean {
  if (name === 'jobs')
    return !['Complete', 'Failed'].some((type) => isConditionTrue((object as KubeJob).status.conditions, type));
  if (name !== 'pods') return true;
  const owner = kubeControllerRefOf(object);
  const set = owner?.kind === 'ReplicaSet' && cluster.get('replicasets', `${object.metadata.namespace}/${owner.name}`);
  const { kind = '' } = (set ? kubeControllerRefOf(set) : owner) ?? {};
  return (
    !/^(Deployment|StatefulSet|DaemonSet|Job)$/.test(kind) &&
    !/Succeeded|Failed/.test((object as Pod).status.phase ?? '')
  );
}
