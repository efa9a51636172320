import { describe, expect, test } from 'vitest';
import { ExportedConsumers } from '../../../../collectors/prometheus/consumers/exported-consumers.ts';
import { beginMs, offsetAt } from './log-model.ts';

interface Reading {
  topic: string;
  committed: number;
  start: number;
  end: number;
  members: number;
  isOwned: boolean;
}
type Line = [name: string, labels: Record<string, string>, value: number];

const withOwners =
  (groupLabel: string, names: string[], nobody: string) =>
  (it: Reading): Line[] => [
    [
      names[0]!,
      { [groupLabel]: 'billing', topic: it.topic, partition: '0', consumer_id: it.isOwned ? 'm' : nobody },
      it.committed,
    ],
    [names[1]!, { topic: it.topic, partition: '0' }, it.start],
    [names[2]!, { topic: it.topic, partition: '0' }, it.end],
  ];

const dialects: Record<string, (it: Reading) => Line[]> = {
  kafka_exporter: ({ topic, ...it }) => [
    ['kafka_consumergroup_current_offset', { consumergroup: 'billing', topic, partition: '0' }, it.committed],
    ['kafka_consumergroup_members', { consumergroup: 'billing' }, it.members],
    ['kafka_topic_partition_oldest_offset', { topic, partition: '0' }, it.start],
    ['kafka_topic_partition_current_offset', { topic, partition: '0' }, it.end],
    ['kafka_topic_partition_current_offset', { topic, partition: '4000000000' }, 1],
    ['kafka_topic_partition_current_offset', { topic, partition: '0', cluster: 'other' }, 1e9],
  ],
  'kafka-lag-exporter': withOwners(
    'group',
    ['kafka_consumergroup_group_offset', 'kafka_partition_earliest_offset', 'kafka_partition_latest_offset'],
    'unknown',
  ),
  Klag: withOwners(
    'consumer_group',
    ['klag_consumer_committed_offset', 'klag_partition_log_start_offset', 'klag_partition_log_end_offset'],
    '',
  ),
  KMinion: ({ topic: topic_name, ...it }) => [
    [
      'kminion_kafka_consumer_group_topic_partition_lag',
      { group_id: 'billing', topic_name, partition_id: '0' },
      it.end - it.committed,
    ],
    ['kminion_kafka_consumer_group_topic_offset_sum', { group_id: 'billing', topic_name }, it.committed],
    ['kminion_kafka_consumer_group_topic_members', { group_id: 'billing', topic_name }, Number(it.isOwned)],
    ['kminion_kafka_consumer_group_members', { group_id: 'billing' }, it.members],
    ['kminion_kafka_topic_partition_low_water_mark', { topic_name, partition_id: '0' }, it.start],
    ['kminion_kafka_topic_partition_high_water_mark', { topic_name, partition_id: '0' }, it.end],
  ],
};

describe.each(Object.entries(dialects))('from the series of %s', (_, linesOf) => {
  function partsOf(readingsAt: (second: number) => Partial<Reading>[]) {
    const consumers = new ExportedConsumers();
    return Array.from({ length: 29 }, (_, poll) => {
      const [s, atMs] = [15 * poll - 120, beginMs + 15_000 * poll];
      const healthy = {
        topic: 'orders',
        committed: offsetAt(s),
        end: offsetAt(s),
        start: offsetAt(s - 120),
        members: 1,
        isOwned: true,
      };
      const lines = (s > 0 ? readingsAt(s) : [{}]).flatMap((one) => linesOf({ ...healthy, ...one }));
      consumers.observe(
        lines.map(([__name__, labels, value]) => ({ labels: { __name__, ...labels }, points: [{ atMs, value }] })),
        atMs,
      );
      return consumers.addTo({}, atMs);
    });
  }
  const dead = { committed: offsetAt(0), members: 0, isOwned: false };

  test('a dead group stalls, is warned of expiry, and then has its loss counted', () => {
    const parts = partsOf(() => [dead]);
    expect(parts[12]).toMatchObject({
      complaints: [{ hasMembers: false }],
      conditions: [{ type: 'records-expiring' }],
    });
    // Of 1,800 deleted records, it may have read those that were written before the first scrape without members.
    const loss = { count: 1_650, isLowerBound: true };
    expect(parts.at(-1)!.conditions![0]).toMatchObject({ entity: { id: 'billing' }, loss });
  });

  test('a stall outlasts an outage of the exporter', () => {
    expect(partsOf((s) => (s < 90 ? [dead] : [])).at(-1)!.complaints).toHaveLength(1);
  });

  test('a group that moved to another topic is healthy', () => {
    const parts = partsOf(() => [{ ...dead, members: 1 }, { topic: 'refunds' }]);
    expect(parts.flatMap(({ complaints, conditions }) => [...complaints!, ...conditions!])).toEqual([]);
  });
});
