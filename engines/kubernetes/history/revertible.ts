import { type KubernetesObject, markOf, podMarks } from '../objects.ts';
import { operatorOf } from '../owners.ts';
import type { Difference } from './diff.ts';

/** The kinds whose changes can be reverted. Secrets, RBAC, admission control and cluster-wide objects are never among them. */
export const revertibleKinds: ReadonlyMap<string, { readonly apiVersion: string; readonly plural: string }> = new Map([
  ['Deployment', { apiVersion: 'apps/v1', plural: 'deployments' }],
  ['StatefulSet', { apiVersion: 'apps/v1', plural: 'statefulsets' }],
  ['DaemonSet', { apiVersion: 'apps/v1', plural: 'daemonsets' }],
  ['CronJob', { apiVersion: 'batch/v1', plural: 'cronjobs' }],
  ['HorizontalPodAutoscaler', { apiVersion: 'autoscaling/v2', plural: 'horizontalpodautoscalers' }],
  ['Service', { apiVersion: 'v1', plural: 'services' }],
  ['ConfigMap', { apiVersion: 'v1', plural: 'configmaps' }],
  ['Ingress', { apiVersion: 'networking.k8s.io/v1', plural: 'ingresses' }],
  ['NetworkPolicy', { apiVersion: 'networking.k8s.io/v1', plural: 'networkpolicies' }],
  ['HTTPRoute', { apiVersion: 'gateway.networking.k8s.io/v1', plural: 'httproutes' }],
]);

/** Whether this change may be taken back on the object as it is now. */
export function isRevertible(kind: string, object: KubernetesObject, differences: readonly Difference[]): boolean {
  // An operator would write the change again.
  if (!revertibleKinds.has(kind) || differences.length === 0 || operatorOf(object) !== null) return false;
  // On EKS this ConfigMap maps IAM identities to RBAC groups.
  if (object.metadata.namespace === 'kube-system' && object.metadata.name === 'aws-auth') return false;
  // A release that has migrated a database says so.
  if (markOf(object, 'rollback') === 'never' && differences.some(({ at }) => at[1] !== 'replicas')) return false;
  return !differences.some(isProtected);
}

/** What restrains the agent, and the identity whose permissions a pod has. */
function isProtected({ at }: Difference): boolean {
  const field = String(at.at(-1));
  return field.startsWith('homeostat.dev/') || Object.hasOwn(podMarks, field) || /^serviceAccount(Name)?$/.test(field);
}
