import { brokerCountersOf } from '../../shared/consumers/broker-counters.ts';
import {
  commitsTopic,
  isInternalTopic,
  type LogFacts,
  type TopicFacts,
  type TopicRetention,
} from '../../shared/consumers/facts.ts';
import type { PrometheusLabels } from '../series.ts';
import type { ExportedValue, ExportedValues } from './exported-values.ts';

function byTopicAndIndex(values: readonly ExportedValue[]): Map<string, number[]> {
  const all = new Map<string, number[]>();
  for (const { topic, index, value } of values) {
    if (!all.has(topic)) all.set(topic, []);
    all.get(topic)![index] = value;
  }
  return all;
}

function retentionOf({
  cleanup_policy: policy = '',
  retention_ms: ms,
}: PrometheusLabels = {}): TopicRetention | undefined {
  const [deletes, compacts] = [policy.includes('delete'), policy.includes('compact')];
  return deletes || compacts ? { deletes, compacts, ms: Number(ms) > 0 ? Number(ms) : undefined } : undefined;
}

export function logFactsFromExporters(values: ExportedValues): LogFacts {
  const [ends, starts] = [byTopicAndIndex(values('end')), byTopicAndIndex(values('start'))];
  const infos = new Map(values('topicInfo').map(({ topic, labels }) => [topic, labels]));
  const topics = new Map<string, TopicFacts>();
  for (const [name, own] of ends)
    if (name !== '' && !isInternalTopic(name))
      topics.set(name, {
        partitions: own.length,
        ends: own,
        starts: starts.get(name),
        retention: retentionOf(infos.get(name)),
      });
  const isSet = ({ value }: ExportedValue) => value > 0;
  return {
    topics,
    commitPartitions: ends.get(commitsTopic)?.length,
    unavailable: new Map([
      ...values('underMinIsr')
        .filter(isSet)
        .map(({ partition }) => [partition, 'under-min-isr'] as const),
      ...values('leader')
        .filter(({ value }) => value < 0)
        .map(({ partition }) => [partition, 'offline'] as const),
    ]),
    transactions: new Map(
      values('heldBack')
        .filter(isSet)
        .map(({ partition, value }) => [partition, { heldBack: value }]),
    ),
    counters: brokerCountersOf(values('counter')),
  };
}
