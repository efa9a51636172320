import type { KnownObjects } from './cluster.ts';
import { locate } from './diagnosis/paths.ts';
import { selects } from './objections.ts';
import { markOf, type Pod } from './objects.ts';

/** Whether a pod is known to carry no service: it has no owner, no declared role, and no Service sends it traffic. */
export function carriesNoService(cluster: KnownObjects, pod: Pod): boolean {
  const { namespace = '', labels = {}, ownerReferences = [] } = pod.metadata;
  if (ownerReferences.length > 0 || markOf(pod, 'role') !== undefined) return false;
  if (!cluster.knows('services', namespace) || !cluster.knows('endpointslices', namespace)) return false;
  const isSelected = cluster
    .all('services')
    .some(
      ({ metadata, spec: { selector = {} } }) =>
        metadata.namespace === namespace &&
        Object.keys(selector).length > 0 &&
        selects({ matchLabels: selector }, labels),
    );
  // A Service without a selector lists its addresses itself.
  const listed = locate(cluster.all('endpointslices'), 'endpoints.addresses').flatMap(({ value }) => value);
  return !isSelected && !listed.includes(pod.status.podIP);
}
