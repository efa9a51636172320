import type { Condition } from '../../model/conditions/condition.ts';
import {
  brokerMetricConditions,
  brokerMetricRuleOf,
  brokerMetricRules,
  brokerMetricSpellings,
  fileDescriptorConditions,
} from '../shared/broker-metrics/rules.ts';
import { isBrokerJmxMetric } from './rules.ts';
import type { MetricQuery } from './selectors.ts';
import { type SeriesEntityLookups, scrapeTargetEntityOf } from './series-entities.ts';
import type { LabeledPoint, SeriesSnapshot } from './series-snapshot.ts';

const queried = new Map(brokerMetricRules.map((rule) => [`${rule.bean}:${rule.name}`, rule]));
const [openFiles, filesMax] = ['process_open_fds', 'process_max_fds'];

/** Queries for the health metrics that this server has of Kafka brokers. */
export function brokerHealthQueries(catalog: readonly string[]): MetricQuery[] {
  const queries = catalog.flatMap((metric) =>
    brokerMetricSpellings(metric).map(({ rule, isInLabel }) => ({
      metric,
      matchers: isInLabel ? [`name=~"(?i:${[...rule.name].join('-?')}.*)"`] : [],
      expression: rule.query ?? (rule.below === undefined ? '$ > 0' : `$ < ${rule.below}`),
      name: `${rule.bean}:${rule.name}`,
    })),
  );
  if (queries.length === 0) return [];
  // Rounded, because each change of a value rebuilds the inventory when history is replayed.
  return [...queries, { metric: openFiles, expression: 'round($ > 200, 20)' }, { metric: filesMax }];
}

/** Whether a scraped metric shows a broker's fault by its current value. */
export const isBrokerHealthGauge = (metric: string): boolean =>
  brokerMetricSpellings(metric).some(({ rule }) => rule.query === undefined);

export function brokerConditionsFromSeries(series: SeriesSnapshot, names: SeriesEntityLookups): Condition[] {
  const idOf = ({ labels }: LabeledPoint) => scrapeTargetEntityOf(labels, names)?.entity.id;
  const found: Condition[] = [];
  const brokers = new Set<string>();
  for (const [metric, points] of series) {
    if (!queried.has(metric) && !isBrokerHealthGauge(metric) && !isBrokerJmxMetric(metric)) continue;
    for (const point of points) {
      const [broker, rule] = [idOf(point), queried.get(metric) ?? brokerMetricRuleOf(metric, point.labels.name)];
      if (broker === undefined) continue;
      brokers.add(broker);
      if (rule !== undefined) found.push(...brokerMetricConditions(broker, rule, point.value));
    }
  }
  const byTarget = (metric: string) => new Map(series.get(metric)?.map((point) => [idOf(point), point.value]));
  const [open, max] = [byTarget(openFiles), byTarget(filesMax)];
  for (const id of brokers) found.push(...fileDescriptorConditions(id, Number(open.get(id)) / Number(max.get(id))));
  return found;
}
