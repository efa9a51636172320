import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import type { NamedReference, ReferencesAfter } from '../../../model/plans/state-after.ts';
import type { SyncedKubeObjects } from '../cluster-cache.ts';
import { kubeCollectionNames, kubeCollections } from '../collections.ts';
import { type ObjectReference, objectReferencesOf } from '../conditions/references.ts';
import type { CachedConfigMap, DiagnosedService } from '../conditions/shapes.ts';
import { matchesLabelSelector } from '../label-selector.ts';
import { type KubernetesObject, objectRefOf } from '../objects.ts';
import { cachedTemplateOf, type PlacedTemplate } from './specs.ts';
import { claimTemplatesOf } from './volumes.ts';

export const collectionsByKind = new Map(kubeCollectionNames.map((name) => [kubeCollections[name].kind, name]));

export const cacheIdOf = ({ namespace, name }: ObjectRef): string =>
  namespace === null ? name : `${namespace}/${name}`;
export const objectNameOf = (ref: ObjectRef): string => `${ref.kind} ${cacheIdOf(ref)}`;

export const namedReference = ({ from, to }: ObjectReference, part?: string | number): NamedReference => ({
  from: objectNameOf(from),
  to: part === undefined ? objectNameOf(to) : `${objectNameOf(to)}[${part}]`,
});

/** The references of a pod or a template, without the volumes that a StatefulSet's claim templates replace. */
export function templateReferencesOf(from: ObjectRef, owner: KubernetesObject, { spec }: PlacedTemplate) {
  const volumes = spec.volumes?.filter(({ name }) => !claimTemplatesOf(owner).includes(name));
  return objectReferencesOf(from, { ...spec, volumes }, 'spec');
}

const referencesFrom = memoizeWeak((_: KubernetesObject) => new Map<string, readonly ObjectReference[]>());

/** @param from the object to name as their source, such as the Deployment of a ReplicaSet */
export function podReferencesOf(from: ObjectRef, object: KubernetesObject): readonly ObjectReference[] {
  const [known, key] = [referencesFrom(object), objectNameOf(from)];
  if (!known.has(key)) known.set(key, templateReferencesOf(from, object, cachedTemplateOf(object)));
  return known.get(key)!;
}

/** What references can name within an object: the keys of a ConfigMap, or the ports of a Service. */
export type ReferenceTarget = Partial<Pick<CachedConfigMap, 'keys'> & Pick<DiagnosedService, 'spec'>>;

export function missingPartsOf(reference: ObjectReference, { keys = [], spec }: ReferenceTarget): NamedReference[] {
  const { to, port } = reference;
  if (to.kind !== 'Service')
    return reference.keys.filter((key) => !keys.includes(key)).map((key) => namedReference(reference, key));
  if (port === null || spec?.type === 'ExternalName') return [];
  return spec?.ports?.some((one) => one.port === port || one.name === port) ? [] : [namedReference(reference, port)];
}

/** The required references that dangle, and those to objects that the agent cannot read, such as Secrets. */
export function resolveReferences(cluster: SyncedKubeObjects, references: readonly ObjectReference[]): ReferencesAfter {
  const found = { dangling: [] as NamedReference[], unchecked: [] as NamedReference[] };
  for (const reference of references.filter(({ isOptional }) => !isOptional)) {
    const { to, keys } = reference;
    const collection = collectionsByKind.get(to.kind);
    if (collection === undefined || !cluster.isSynced(collection, to.namespace)) {
      found.unchecked.push(namedReference(reference), ...keys.map((key) => namedReference(reference, key)));
      continue;
    }
    const target = cluster.get(collection, cacheIdOf(to));
    // The scheduler refuses a claim that is being deleted.
    const isGone =
      target === undefined || (collection === 'persistentvolumeclaims' && target.metadata.deletionTimestamp);
    found.dangling.push(
      ...(isGone ? [namedReference(reference)] : missingPartsOf(reference, target as ReferenceTarget)),
    );
  }
  return found;
}

export function referencesWithout(all: readonly NamedReference[], known: readonly NamedReference[]): NamedReference[] {
  return all.filter(({ from, to }) => !known.some((one) => one.from === from && one.to === to));
}

/** What is wrong with the references of an earlier spec, and is not already wrong with those of the later one. */
export function newlyBroken(earlier: ReferencesAfter, later: ReferencesAfter): ReferencesAfter {
  return {
    dangling: referencesWithout(earlier.dangling, later.dangling),
    unchecked: referencesWithout(earlier.unchecked, later.unchecked),
  };
}

/** The Services that select a workload's later template but not its earlier one, and so would lose its pods. */
export function deselectingServices(
  services: readonly DiagnosedService[],
  workload: ObjectRef,
  earlier: PlacedTemplate,
  later: PlacedTemplate,
): NamedReference[] {
  return services.flatMap((service) => {
    const matchLabels = service.spec.selector ?? {};
    const selects = ({ metadata }: PlacedTemplate) => matchesLabelSelector({ matchLabels }, metadata?.labels ?? {});
    if (service.metadata.namespace !== workload.namespace || !selects(later) || selects(earlier)) return [];
    return {
      from: objectNameOf(objectRefOf('Service', service)),
      to: `${objectNameOf(workload)}[${selectorText(matchLabels)}]`,
    };
  });
}

export const selectorText = (labels: Readonly<Record<string, string>>): string =>
  Object.entries(labels)
    .map((pair) => pair.join('='))
    .join();
