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
