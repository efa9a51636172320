import type { SyncedKubeObjects } from './cluster-cache.ts';
import { locateFields } from './conditions/field-paths.ts';
import { matchesLabelSelector } from './label-selector.ts';
import { homeostatAnnotationOf, type Pod } from './objects.ts';

/** True if a pod is known to serve nothing: it has no owner and no declared role, and no Service sends it traffic. */
export function isStandalonePodWithoutTraffic(cluster: SyncedKubeObjects, pod: Pod): boolean {
  const { namespace = '', labels = {}, ownerReferences = [] } = pod.metadata;
  if (ownerReferences.length > 0 || homeostatAnnotationOf(pod, 'role') !== undefined) return false;
  if (!cluster.isSynced('services', namespace) || !cluster.isSynced('endpointslices', namespace)) return false;
  const isSelected = cluster
    .all('services')
    .some(
      ({ metadata, spec: { selector = {} } }) =>
        metadata.namespace === namespace &&
        Object.keys(selector).length > 0 &&
        matchesLabelSelector({ matchLabels: selector }, labels),
    );
  // Also check manually managed EndpointSlices, through which a Service without a selector can reach the pod.
  const listed = locateFields(cluster.all('endpointslices'), 'endpoints.addresses').flatMap(({ value }) => value);
  return !isSelected && !listed.includes(pod.status.podIP);
}
