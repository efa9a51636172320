import { isBrokerCounterName } from '../../shared/consumers/broker-counters.ts';
import type { MetricQuery } from '../selectors.ts';

/**
 * What the metrics of the usual lag exporters mean. The names are those of kafka_exporter, kafka-lag-exporter (which
 * klag-exporter shares), Klag and KMinion.
 */
const namesByRole = {
  committed: [
    'kafka_consumergroup_current_offset',
    'kafka_consumergroup_group_offset',
    'klag_consumer_committed_offset',
  ],
  lag: ['kafka_consumergroup_lag', 'kafka_consumergroup_group_lag', 'kminion_kafka_consumer_group_topic_partition_lag'],
  committedSum: ['kminion_kafka_consumer_group_topic_offset_sum'],
  end: [
    'kafka_topic_partition_current_offset',
    'kafka_partition_latest_offset',
    'klag_partition_log_end_offset',
    'kminion_kafka_topic_partition_high_water_mark',
  ],
  start: [
    'kafka_topic_partition_oldest_offset',
    'kafka_partition_earliest_offset',
    'klag_partition_log_start_offset',
    'kminion_kafka_topic_partition_low_water_mark',
  ],
  members: ['kafka_consumergroup_members', 'kminion_kafka_consumer_group_members'],
  topicMembers: ['kminion_kafka_consumer_group_topic_members'],
  state: ['kminion_kafka_consumer_group_info'],
  topicInfo: ['kminion_kafka_topic_info'],
  leader: ['kafka_topic_partition_leader'],
  /** The result of `recentCommitQueries`. */
  recentCommits: ['commits:lately'],
} as const;

export type ConsumerMetricRole = keyof typeof namesByRole | 'heldBack' | 'underMinIsr' | 'counter';

const roles = new Map<string, ConsumerMetricRole>(
  Object.entries(namesByRole).flatMap(([role, names]) =>
    names.map((name) => [name, role as ConsumerMetricRole] as const),
  ),
);
const partitionBean = /^kafka_cluster_partition_(laststableoffsetlag|underminisr|value)(?:_value)?$/i;
const beanRoles = new Map<string, ConsumerMetricRole>([
  ['laststableoffsetlag', 'heldBack'],
  ['underminisr', 'underMinIsr'],
]);

/** Tried on a server that has consumer groups and does not list its metric names. */
export const commonConsumerMetrics = (['committed', 'lag', 'end', 'start', 'members'] as const).map(
  (role) => namesByRole[role][0],
);

export const isConsumerMetric = (name: string): boolean => consumerMetricRoleOf(name, 'UnderMinIsr') !== undefined;

/** @param attribute the `name` label, in which the JMX exporter's default rules put a bean's name */
export function consumerMetricRoleOf(name: string, attribute = ''): ConsumerMetricRole | undefined {
  if (roles.has(name) || !name.startsWith('kafka_')) return roles.get(name);
  const bean = partitionBean.exec(name)?.[1]?.toLowerCase();
  if (bean !== undefined) return beanRoles.get(bean === 'value' ? attribute.toLowerCase() : bean);
  return isBrokerCounterName(name) ? 'counter' : undefined;
}

/** The brokers' metrics have many series, so only those that show a fault are fetched. */
export function consumerMetricQuery(metric: string): MetricQuery {
  if (roles.has(metric)) return { metric, expression: roles.get(metric) === 'leader' ? '$ < 0' : undefined };
  const beans = 'name=~"(?i:|LastStableOffsetLag|UnderMinIsr|(FailedProduceRequests|BytesRejected|Errors)PerSec)"';
  return { metric, matchers: [beans], expression: '$ > 0' };
}

/** Tells a group that died shortly before the agent started from one that was abandoned. */
export function recentCommitQueries(names: readonly string[]): MetricQuery[] {
  const expression = 'max without (partition, topic) (changes($[1h]))';
  return names
    .filter((name) => roles.get(name)?.startsWith('committed'))
    .map((metric) => ({ metric, expression, name: namesByRole.recentCommits[0] }));
}
