import { isBeanMetric, matchersOf, type Only, plainName, sieveOf } from './rules.ts';

/**
 * A PromQL query over one metric, named exactly and once: managed services refuse a regular expression on `__name__`
 * and several names in a query.
 */
export interface Query {
  readonly metric: string;
  readonly matchers?: readonly string[];
  /** The expression around the selector, which stands in it as `$`. The bare selector by default. */
  readonly expression?: string | undefined;
  /** The name of the resulting series; that of the metric by default. */
  readonly name?: string;
}

/** @param shard further matchers */
export function promqlOf({ metric, matchers = [], expression = '$' }: Query, only: Only, shard: readonly string[]) {
  const selector = `${metric}{${[...sieveOf(metric), ...matchers, ...matchersOf(only), ...shard].join(',')}}`;
  return expression.replace('$', () => selector);
}

const shardLabels: readonly (readonly [metric: RegExp, labels: readonly string[]])[] = [
  [/^kube_pod_/, ['pod', 'exported_pod', 'namespace']],
  [/^kube_node_/, ['node', 'exported_node']],
  [/^kube_deployment_/, ['deployment', 'namespace', 'exported_namespace']],
  [/^kube_statefulset_/, ['statefulset', 'namespace', 'exported_namespace']],
  [/^kube_daemonset_/, ['daemonset', 'namespace', 'exported_namespace']],
  [/^container_/, ['pod', 'id']],
  [/_(consumergroup|topic)_/, ['topic', 'consumergroup', 'partition']],
  [/^ALERTS$/, ['pod', 'alertname', 'namespace', 'instance']],
];

/** The labels that tell the series of a metric apart, the most varied first. */
export function shardLabelsOf(metric: string): readonly string[] {
  return shardLabels.find(([pattern]) => pattern.test(metric))?.[1] ?? ['instance', 'job', 'pod'];
}

/**
 * cAdvisor has a series for a pod, its sandbox and each container; only the pod's, which has no image, is needed. The
 * second selector finds containers outside Kubernetes. Both patterns fail early, so they are cheap on a large index.
 */
const wholeContainers = [
  ['image=""', String.raw`id!~"/|/(?:system|user)\\.slice/.*\\.service"`],
  ['image!=""', 'id!~"/kube(?:pods|let).*"'],
];

/** The queries that together return the series of a name. @param catalog the metric names that the server has */
export function queriesFor(name: string, catalog: readonly string[], expression?: string): Query[] {
  if (isBeanMetric(name)) return spellingsOf(name, catalog).map((query) => ({ ...query, expression, name }));
  if (name.startsWith('container_network_')) return [{ metric: name, matchers: ['id!="/"'], expression }];
  if (name.startsWith('container_')) return wholeContainers.map((matchers) => ({ metric: name, matchers, expression }));
  return [{ metric: name, expression }];
}

/** The JMX agent's rules decide the spelling, and whether the attribute is in the name or in a label. */
function spellingsOf(name: string, catalog: readonly string[]): Query[] {
  const attribute = name.slice(name.lastIndexOf('_') + 1);
  const spelled = catalog.filter((metric) => plainName({ __name__: metric, name: attribute }) === name);
  return [...new Set([name, ...spelled])].map((metric) => {
    const isInLabel = plainName({ __name__: metric }) !== name;
    return { metric, matchers: isInLabel ? [`name=~"(?i:${attribute})"`] : [] };
  });
}

/** Matches any of these values, and no other. */
export function oneOf(label: string, values: readonly string[]): string {
  const escaped = values.map((value) => value.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&'));
  return `${label}=~${JSON.stringify(escaped.join('|'))}`;
}
