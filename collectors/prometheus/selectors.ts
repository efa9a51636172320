import { clusterLabels } from '../../model/telemetry/cluster-selector.ts';
import {
  canonicalMetricName,
  isBrokerJmxMetric,
  type LabelSelector,
  labelSelectorToPromqlMatchers,
  promqlFilterMatchersFor,
} from './rules.ts';

/**
 * A PromQL query for a single metric. It must name no other, because managed Prometheus services reject
 * queries with several names or a regex on `__name__`.
 */
export interface MetricQuery {
  readonly metric: string;
  readonly matchers?: readonly string[];
  /** Expression around the selector, for which `$` stands, or `${MATCHER}` with one more. Default: the bare selector. */
  readonly expression?: string | undefined;
  /** Name to give the resulting series. Default: the metric's name. */
  readonly name?: string;
}

/** @param shard additional matchers that select one shard */
export function buildPromql(
  { metric, matchers = [], expression = '$' }: MetricQuery,
  only: LabelSelector,
  shard: readonly string[],
) {
  const all = [...promqlFilterMatchersFor(metric), ...matchers, ...selectorMatchers(metric, only), ...shard];
  return expression.replace(
    /\$(?:\{(.+?)\})?/g,
    (_, more?: string) => `${metric}{${all.concat(more ?? []).join(',')}}`,
  );
}

/** An alert whose rule has aggregated the cluster's label away may be about this cluster. */
function selectorMatchers(metric: string, only: LabelSelector): string[] {
  return Object.entries(only).flatMap(([label, value = '']) =>
    metric === 'ALERTS' && clusterLabels.includes(label)
      ? promqlOneOfMatcher(label, [value, ''])
      : labelSelectorToPromqlMatchers({ [label]: value }),
  );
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

/** The labels by which a metric's query can be sharded, highest cardinality first. */
export function shardLabelsOf(metric: string): readonly string[] {
  return shardLabels.find(([pattern]) => pattern.test(metric))?.[1] ?? ['instance', 'job', 'pod'];
}

/**
 * Two label selectors that together return one cAdvisor series for each pod or standalone container. The first selects
 * pods, whose series have no image. The second selects containers outside Kubernetes. The regexes are written to fail
 * early, which keeps them cheap.
 */
const wholeContainers = [
  ['image=""', String.raw`id!~"/|/(?:system|user)\\.slice/.*\\.service"`],
  ['image!=""', 'id!~"/kube(?:pods|let).*"'],
];

/**
 * The queries that together return all series of a metric.
 * @param catalog the metric names that the server has
 */
export function queriesForMetric(name: string, catalog: readonly string[], expression?: string): MetricQuery[] {
  if (isBrokerJmxMetric(name)) return spellingsOf(name, catalog).map((query) => ({ ...query, expression, name }));
  if (name.startsWith('container_network_')) return [{ metric: name, matchers: ['id!="/"'], expression }];
  if (name.startsWith('container_')) return wholeContainers.map((matchers) => ({ metric: name, matchers, expression }));
  return [{ metric: name, expression }];
}

/**
 * Returns a query for each name under which the server stores a Kafka JMX metric. Depending on the JMX exporter's
 * rules, the attribute is in the metric name or in the `name` label.
 */
function spellingsOf(name: string, catalog: readonly string[]): MetricQuery[] {
  const attribute = name.slice(name.lastIndexOf('_') + 1);
  const spelled = catalog.filter((metric) => canonicalMetricName({ __name__: metric, name: attribute }) === name);
  return [...new Set([name, ...spelled])].map((metric) => {
    const isInLabel = canonicalMetricName({ __name__: metric }) !== name;
    return { metric, matchers: isInLabel ? [`name=~"(?i:${attribute})"`] : [] };
  });
}

/** A label matcher for exactly these values. */
export function promqlOneOfMatcher(label: string, values: readonly string[], operator: '=~' | '!~' = '=~'): string {
  const escaped = values.map((value) => value.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&'));
  return `${label}${operator}${JSON.stringify(escaped.join('|'))}`;
}

/** @param anchored a profile's pattern. PromQL anchors it by itself. */
export const patternMatcher = (label: string, anchored: RegExp, operator: '=~' | '!~' = '=~'): string =>
  `${label}${operator}${JSON.stringify(anchored.source.slice('^(?:'.length, -')$'.length))}`;
