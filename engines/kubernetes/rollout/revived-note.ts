import { agentKubeFieldManagerName, type ManagedFields } from '../../shared/kube-managed-fields.ts';
import type { KubernetesObject } from '../objects.ts';

type AnnotationSet = { readonly 'f:annotations'?: object } | undefined;

/**
 * Whether somebody else has written one of the agent's notes. Kubernetes copies a Deployment's annotations to its
 * ReplicaSet, and `kubectl rollout undo` copies them back, long after the values that they describe were restored. The
 * agent hands the fields themselves back to their owner, but remains the manager of each note that it wrote.
 */
export function isRevivedNote(
  { metadata: { managedFields = [] } }: KubernetesObject,
  name: 'canary' | 'paced',
): boolean {
  const managesNote = ({ fieldsV1 }: ManagedFields) =>
    `f:homeostat.dev/${name}` in ((fieldsV1?.['f:metadata'] as AnnotationSet)?.['f:annotations'] ?? {});
  const managers = managedFields.filter(managesNote);
  return managers.length > 0 && managers.every(({ manager }) => manager !== agentKubeFieldManagerName);
}
