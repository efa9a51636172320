import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { formatFirstNames } from '../../../model/strings/first-names.ts';
import { configNumber } from '../configs.ts';
import { clusterFault } from '../health/condition.ts';
import { type KafkaPartition, outOfSyncReplicas, partitionKeyOf } from '../state.ts';
import type { ScannedCluster } from './scanned-cluster.ts';

interface TopicFacts extends ScannedCluster {
  readonly setting: (key: string) => string | null | undefined;
  /** `min.insync.replicas`; NaN if unknown. */
  readonly minimum: number;
  readonly partitions: number;
  readonly bytes: number;
}

interface TopicRisk {
  readonly type: string;
  readonly severity: NonNullable<Condition['severity']>;
  readonly setting?: string;
  readonly affects: (partition: KafkaPartition, topic: TopicFacts) => boolean;
  /** With the names of the topics. */
  readonly text: string;
  readonly fix: string;
}

const addReplicas = phrase(
  'Raise the replication factor to 3 with kafka-reassign-partitions.sh, on at least 3 brokers, and use min.insync.replicas=2.',
);
const startReplicas = phrase(
  'Start or repair the brokers that hold the missing replicas. An unclean leader election would lose records.',
);
/** Uneven partitions do no harm below this size. */
const skewedBytesMin = 100 * 2 ** 20;

const bytesOf = (one: KafkaPartition, { sizes }: ScannedCluster) =>
  sizes.get(one.leader)?.get(partitionKeyOf(one))?.bytes ?? 0;
const isReadOnly = (one: KafkaPartition) => !one.isMinUnknown && one.inSync.length < one.minInSync;

const risks: readonly TopicRisk[] = [
  {
    type: 'partitions-offline',
    severity: 1,
    affects: ({ leader }) => leader < 0,
    text: phrase('partitions of {0} have no leader, and can be neither read nor written'),
    fix: startReplicas,
  },
  {
    type: 'under-min-isr',
    severity: 2,
    setting: 'min.insync.replicas',
    affects: (one) => one.leader >= 0 && isReadOnly(one),
    text: phrase('partitions of {0} have too few in-sync replicas for writes with acks=all'),
    fix: startReplicas,
  },
  {
    type: 'under-replicated',
    severity: 3,
    affects: (one) => one.leader >= 0 && !isReadOnly(one) && outOfSyncReplicas(one).length > 0,
    text: phrase('partitions of {0} have replicas that are out of sync'),
    fix: startReplicas,
  },
  {
    type: 'single-replica',
    severity: 3,
    affects: ({ replicas }) => replicas.length === 1,
    text: phrase(
      'the replication factor of {0} is 1: a restart takes partitions offline, and a failed disk loses them',
    ),
    fix: addReplicas,
  },
  {
    type: 'no-spare-replica',
    severity: 3,
    setting: 'min.insync.replicas',
    affects: ({ replicas }, { minimum }) => replicas.length > 1 && minimum >= replicas.length,
    text: phrase(
      'min.insync.replicas of {0} is not below the replication factor: writes with acks=all fail whenever one broker is down',
    ),
    fix: phrase('Keep min.insync.replicas one below the replication factor, such as 2 with 3 replicas.'),
  },
  {
    type: 'min-isr-one',
    severity: 4,
    setting: 'min.insync.replicas',
    affects: ({ replicas, adding }, { minimum }) => replicas.length >= 3 && adding === undefined && minimum === 1,
    text: phrase('a write to {0} can be acknowledged with a single copy, even with acks=all'),
    fix: phrase('Set min.insync.replicas=2 on these topics.'),
  },
  {
    type: 'unclean-election-enabled',
    severity: 3,
    setting: 'unclean.leader.election.enable',
    affects: ({ replicas }, { setting }) => replicas.length > 1 && setting('unclean.leader.election.enable') === 'true',
    text: phrase('an out-of-sync replica of {0} may become leader, which loses acknowledged records'),
    fix: phrase('Set unclean.leader.election.enable=false, unless availability matters more than these records.'),
  },
  {
    type: 'replicas-share-rack',
    severity: 3,
    affects({ replicas, adding }, { state: { brokers } }) {
      const racks = new Set(replicas.map((id) => brokers.find((one) => one.id === id)?.rack ?? null));
      const available = new Set(brokers.flatMap(({ rack }) => rack ?? [])).size;
      return adding === undefined && !racks.has(null) && racks.size < Math.min(replicas.length, available);
    },
    text: phrase('replicas of {0} share a rack, although another rack is available'),
    fix: phrase('Spread them over the values of broker.rack with kafka-reassign-partitions.sh.'),
  },
  {
    type: 'retention-unlimited',
    severity: 4,
    setting: 'retention.ms',
    // Kafka Streams purges its repartition topics itself.
    affects: ({ topic }, { setting }) =>
      setting('cleanup.policy') === 'delete' &&
      setting('retention.ms') === '-1' &&
      setting('retention.bytes') === '-1' &&
      setting('remote.storage.enable') !== 'true' &&
      !topic.endsWith('-repartition'),
    text: phrase('nothing limits the size of {0}'),
    fix: phrase(
      'Set retention.ms or retention.bytes, unless applications need the whole history; then plan the disks for it.',
    ),
  },
  {
    type: 'log-cleaner-disabled',
    severity: 3,
    affects: ({ replicas }, { setting, configs }) =>
      setting('cleanup.policy')?.includes('compact') === true &&
      replicas.some((id) => configs.brokers.get(String(id))?.['log.cleaner.enable']?.value === 'false'),
    text: phrase('the log cleaner is turned off, so nothing compacts {0}'),
    fix: phrase('Set log.cleaner.enable=true on every broker.'),
  },
  {
    type: 'partition-skew',
    severity: 4,
    affects(one, topic) {
      const bytes = bytesOf(one, topic);
      const isMeasured = topic.sizes.size === topic.state.brokers.length;
      return (
        isMeasured &&
        !one.topic.startsWith('__') &&
        bytes >= skewedBytesMin &&
        bytes > (5 * (topic.bytes - bytes)) / (topic.partitions - 1)
      );
    },
    text: phrase('a partition of {0} is more than 5 times as large as the others on average'),
    fix: phrase('Look for a dominant record key, and check the producers’ partitioner.class.'),
  },
];

/** More topics with one risk share a default, and become one finding. */
const separateMax = 5;

export function topicRisks(cluster: ScannedCluster): Condition[] {
  const topics = [...Map.groupBy(cluster.state.partitions, ({ topic }) => topic)].map(([name, own]) => {
    const configs = cluster.configs.topics.get(name);
    const facts: TopicFacts = {
      ...cluster,
      setting: (key) => configs?.[key]?.value,
      minimum: configNumber(configs, 'min.insync.replicas'),
      partitions: own.length,
      bytes: sum(own.map((one) => bytesOf(one, cluster))),
    };
    return { own, facts };
  });
  return risks.flatMap((risk) => {
    const found = topics
      .map(({ own, facts }) => own.filter((one) => risk.affects(one, facts)))
      .filter(({ length }) => length > 0);
    return (found.length > separateMax ? [found.flat()] : found).map((partitions) =>
      findingOf(risk, partitions, cluster),
    );
  });
}

function findingOf(
  { type, severity, setting, text, fix }: TopicRisk,
  partitions: readonly KafkaPartition[],
  { configs }: ScannedCluster,
): Condition {
  const topics = [...new Set(partitions.map(({ topic }) => topic))].sort();
  const name = formatFirstNames(topics);
  const value = setting && configs.topics.get(topics[0]!)?.[setting]?.value;
  const examples = partitions
    .slice(0, 3)
    .map((one) =>
      templated(
        phrase('{0}: replicas on brokers {1}; in sync: {2}'),
        partitionKeyOf(one),
        one.replicas.join(', '),
        one.inSync.join(', ') || '-',
      ),
    );
  return clusterFault(type, name, {
    severity,
    object: { kind: 'Topic', namespace: null, name },
    summary: templated(text, name),
    evidence: topics.length > 1 ? [templated(phrase('all affected topics: {0}'), topics.join(', '))] : examples,
    ...(setting && value && { field: { path: setting, value } }),
    fix: { text: templated(fix) },
  });
}
