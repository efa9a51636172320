import type { DescribedObject, ObjectQuery, ObjectReading } from '../../../model/investigation/object-reader.ts';
import { KubeApiError, type KubernetesApi } from '../../shared/kube-api.ts';
import { type KubeCollectionName, kubeCollectionNames, kubeCollectionPath, kubeCollections } from '../collections.ts';
import { namespacesToWatch } from '../namespaces.ts';
import { type KubernetesObject, objectRefOf } from '../objects.ts';
import { valueAtPath } from '../paths.ts';
import { eventLinesOf } from '../queries.ts';
import { kubeFileLines, kubeObjectLines, kubeObjectSummary } from './object-lines.ts';

/** Only kinds that the agent watches, which Secrets are not. A ControllerRevision holds a copy of any object. */
const readable = kubeCollectionNames.filter((name) => name !== 'controllerrevisions' && name !== 'events');
const withPods: readonly KubeCollectionName[] = ['deployments', 'statefulsets', 'daemonsets', 'cronjobs', 'jobs'];
const common: readonly KubeCollectionName[] = [
  ...withPods,
  'services',
  'ingresses',
  'configmaps',
  'persistentvolumeclaims',
  'horizontalpodautoscalers',
  'poddisruptionbudgets',
  'networkpolicies',
  'resourcequotas',
  'limitranges',
  'pods',
];
const shortNames: Partial<Record<KubeCollectionName, string>> = {
  deployments: 'deploy',
  statefulsets: 'sts',
  daemonsets: 'ds',
  replicasets: 'rs',
  services: 'svc',
  configmaps: 'cm',
  persistentvolumeclaims: 'pvc',
  persistentvolumes: 'pv',
  horizontalpodautoscalers: 'hpa',
  poddisruptionbudgets: 'pdb',
  namespaces: 'ns',
};
const listedMax = 200;
const eventsMax = 6;
const requestsMax = 60;

/** Gets or lists objects from the API server, within the watched namespaces. */
export async function readKubeObjects(
  api: KubernetesApi,
  configured: readonly string[],
  query: ObjectQuery,
  signal: AbortSignal,
): Promise<ObjectReading> {
  const watched = await namespacesToWatch(api, configured, signal);
  const names = collectionsNamed(query.kind?.toLowerCase());
  const namespaces = query.namespace ? [query.namespace] : watched.length > 0 ? watched : [null];
  const places = names.flatMap((name) =>
    (kubeCollections[name].ofCluster ? [null] : namespaces).map((namespace) => ({ name, namespace })),
  );
  const refusal = whyRefused(query, watched, places.length);
  if (refusal !== null) return { found: [], gaps: [refusal] };
  const gaps = new Set<string>();
  const found = places.map(async ({ name, namespace }) => {
    const filter = query.name ? `&fieldSelector=metadata.name%3D${query.name}` : '';
    const path = `${kubeCollectionPath(name, namespace)}?limit=${listedMax}${filter}`;
    try {
      const list = (await api.request({ path, signal })) as {
        items: KubernetesObject[];
        metadata: { continue?: string };
      };
      if (list.metadata.continue) gaps.add(`only the first ${listedMax} ${name} were read`);
      const items = list.items.filter((item) => isWithin(watched, name, item));
      if (query.asFiles)
        return items.map((item) => ({
          object: objectRefOf(kubeCollections[name].kind, item),
          lines: kubeFileLines(item),
        }));
      return await Promise.all(
        items.map((item) => describe(api, name, item, Boolean(query.name) && items.length === 1, signal)),
      );
    } catch (error) {
      if (!(error instanceof KubeApiError)) throw error;
      gaps.add(error.status === 403 ? `the agent may not list ${name}` : `${name}: ${error.message}`);
      return [];
    }
  });
  return { found: (await Promise.all(found)).flat(), gaps: [...gaps].sort() };
}

export function collectionsNamed(kind: string | undefined): readonly KubeCollectionName[] {
  if (!kind) return common;
  if (kind === 'workload') return withPods;
  if (kind === 'instance') return ['pods'];
  return readable.filter((name) => [name, kubeCollections[name].kind.toLowerCase(), shortNames[name]].includes(kind));
}

function whyRefused(
  { kind = '', namespace, name }: ObjectQuery,
  watched: readonly string[],
  requests: number,
): string | null {
  if (/^secrets?$/i.test(kind)) return 'Secrets are never read; the events of a pod say if one is missing';
  if (requests === 0)
    return `${kind} is not among the kinds that can be read: ${readable.map((one) => kubeCollections[one].kind).join(' ')}`;
  // Both become part of a URL.
  const invalid = [namespace, name].find((one) => one && !/^\w[\w.:-]*$/.test(one));
  if (invalid !== undefined) return `${invalid} is not a valid name`;
  if (namespace && watched.length > 0 && !watched.includes(namespace))
    return `namespace ${namespace} is not watched; these are: ${watched.join(', ')}`;
  return requests > requestsMax ? `name one namespace: ${watched.join(', ')}` : null;
}

/** A Namespace and a bound volume are cluster-scoped, but belong to one namespace. */
function isWithin(watched: readonly string[], name: KubeCollectionName, item: KubernetesObject): boolean {
  const owner = name === 'namespaces' ? item.metadata.name : valueAtPath(item, ['spec', 'claimRef', 'namespace']);
  return watched.length === 0 || typeof owner !== 'string' || watched.includes(owner);
}

async function describe(
  api: KubernetesApi,
  collection: KubeCollectionName,
  item: KubernetesObject,
  isInFull: boolean,
  signal: AbortSignal,
): Promise<DescribedObject> {
  const { name, namespace = null } = item.metadata;
  const object = { kind: kubeCollections[collection].kind, namespace, name };
  if (!isInFull) return { object, lines: [kubeObjectSummary(item)] };
  const events = await eventLinesOf(api, object, withPods.includes(collection), signal).catch(({ message }: Error) => [
    `cannot be read: ${message}`,
  ]);
  const { declared, status } = kubeObjectLines(item);
  return {
    object,
    lines: [
      ...events
        .slice(-eventsMax)
        .toReversed()
        .map((line) => `event ${line}`),
      ...declared,
      ...status,
    ],
  };
}
