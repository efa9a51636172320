import { controllerOf, type KubernetesObject } from './objects.ts';
import type { PathStep } from './paths.ts';

/** Who keeps an object as it is, beside Kubernetes itself: what we change in it directly would be taken back. */
export interface Owner {
  readonly kind: 'argo-cd' | 'flux' | 'operator';
  /** As people would find it: the application, the kustomization, or the operator's own object. */
  readonly name: string;
}

const marks: readonly [key: string, kind: Owner['kind']][] = [
  ['argocd.argoproj.io/tracking-id', 'argo-cd'],
  ['argocd.argoproj.io/instance', 'argo-cd'],
  ['kustomize.toolkit.fluxcd.io/name', 'flux'],
  ['helm.toolkit.fluxcd.io/name', 'flux'],
];

/** These operators name their resource as an owner, often without marking it as the controller. */
const dataOperators = /^(kafka\.strimzi\.io|flink\.apache\.org|sparkoperator\.k8s\.io|spark\.apache\.org)\//;

/** The operator's resource that an object is made from, as `Kind name`; null if there is none. */
export function operatorOf(object: KubernetesObject): string | null {
  const { name, ownerReferences, labels = {}, annotations = {} } = object.metadata;
  const owner = controllerOf(object) ?? ownerReferences?.find(({ apiVersion }) => dataOperators.test(apiVersion));
  if (owner !== undefined) return `${owner.kind} ${owner.name}`;
  // Strimzi's claims that outlive their cluster have no owner, nor do the Deployments of early Flink operators.
  if (labels['app.kubernetes.io/managed-by'] === 'strimzi-cluster-operator')
    return `${labels['strimzi.io/kind'] ?? 'Kafka'} ${labels['strimzi.io/cluster'] ?? '?'}`;
  return 'flinkdeployment.flink.apache.org/generation' in annotations ? `FlinkDeployment ${name}` : null;
}

/** Null where a change lasts. */
export function ownerOf(object: KubernetesObject): Owner | null {
  // Operators hand the labels of their own objects down, so they come first.
  const operator = operatorOf(object);
  if (operator !== null) return { kind: 'operator', name: operator };
  const { metadata } = object;
  const said = { ...metadata.labels, ...metadata.annotations };
  for (const [key, kind] of marks) {
    const value = said[key];
    if (value !== undefined) return { kind, name: value.split(':', 1)[0]! };
  }
  // Before version 3 Argo CD marked its objects with a label that Helm uses too.
  const isArgos = metadata.managedFields?.some(({ manager }) => manager?.startsWith('argocd-'));
  return isArgos ? { kind: 'argo-cd', name: said['app.kubernetes.io/instance'] ?? '?' } : null;
}

export const ownerWords: Readonly<Record<Owner['kind'], string>> = {
  'argo-cd': 'Argo CD application',
  flux: 'Flux object',
  operator: 'the operator of',
};

/** An operator of which it is known where its own object says what it writes into those that it keeps. */
export interface Operator {
  readonly group: string;
  readonly kind: string;
  readonly plural: string;
  /** Fields of its `spec`, by those of the kept object's. */
  readonly fields: Readonly<Record<string, string>>;
  /** The container that gets its `spec.resources`. */
  readonly container?: string;
}

const fields = { replicas: 'replicas' };

export const operators: readonly Operator[] = [
  {
    group: 'keda.sh',
    kind: 'ScaledObject',
    plural: 'scaledobjects',
    fields: { minReplicas: 'minReplicaCount', maxReplicas: 'maxReplicaCount' },
  },
  { group: 'monitoring.coreos.com', kind: 'Prometheus', plural: 'prometheuses', fields, container: 'prometheus' },
  { group: 'monitoring.coreos.com', kind: 'Alertmanager', plural: 'alertmanagers', fields, container: 'alertmanager' },
  {
    group: 'opentelemetry.io',
    kind: 'OpenTelemetryCollector',
    plural: 'opentelemetrycollectors',
    fields,
    container: 'otc-container',
  },
  { group: 'rabbitmq.com', kind: 'RabbitmqCluster', plural: 'rabbitmqclusters', fields, container: 'rabbitmq' },
];

/** Where the operator's own object says what a field of the kept one is; null where it does not. */
export function placeIn({ fields: names, container }: Operator, at: readonly PathStep[]): PathStep[] | null {
  const [, name, , , item, ...rest] = at;
  if (at.length === 2 && typeof name === 'string' && Object.hasOwn(names, name)) return ['spec', names[name]!];
  return typeof item === 'object' && item.name === container && rest[0] === 'resources' ? ['spec', ...rest] : null;
}
