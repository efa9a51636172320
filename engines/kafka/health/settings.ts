import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { formatFirstNames } from '../../../model/strings/first-names.ts';
import type { BrokerConnections } from '../brokers.ts';
import { type Configs, configNumber, readConfigs } from '../configs.ts';
import { formatTopicNames, isBrokerUp } from '../inventory.ts';
import type { KafkaPartition, KafkaState } from '../state.ts';
import { replicationThrottleConfigKeys } from '../throttles.ts';
import { clusterFault } from './condition.ts';

/** The settings that could be read, by topic and by broker id. */
export interface ClusterConfigs {
  readonly topics: ReadonlyMap<string, Configs>;
  readonly brokers: ReadonlyMap<string, Configs>;
}

const [rateKeys, listKeys] = [replicationThrottleConfigKeys(0), replicationThrottleConfigKeys('')];
const minimumKey = 'min.insync.replicas';
const offsetsKey = 'offsets.topic.replication.factor';

export async function readClusterConfigs(
  connections: BrokerConnections,
  state: KafkaState,
  more: { readonly topics: readonly string[]; readonly brokers: readonly string[] } = { topics: [], brokers: [] },
): Promise<ClusterConfigs> {
  const names = [...new Set(state.partitions.map(({ topic }) => topic))];
  const results = await Promise.allSettled([
    readConfigs(connections, state.through, names, [minimumKey, ...listKeys, ...more.topics]),
    ...state.brokers
      .filter(isBrokerUp)
      .map(({ id, address }) => readConfigs(connections, address, [id], [offsetsKey, ...rateKeys, ...more.brokers])),
  ]);
  const [topics, ...brokers] = results.map((one) => (one.status === 'fulfilled' ? [...one.value] : []));
  return { topics: new Map(topics), brokers: new Map(brokers.flat()) };
}

/** Kafka's default rate is the largest 64-bit number. */
const isRate = (bytesPerS: number): boolean => bytesPerS < Number.MAX_SAFE_INTEGER;

/** The throttles that limit how fast this follower copies the partition. */
export function throttlesOn({ topic, index, leader }: KafkaPartition, follower: number, configs: ClusterConfigs) {
  return [leader, follower].flatMap((broker, side) => {
    const listed = configs.topics.get(topic)?.[listKeys[side]!]?.value?.split(/[,\s]+/) ?? [];
    const key = rateKeys[side]!;
    const bytesPerS = configNumber(configs.brokers.get(String(broker)), key);
    return isRate(bytesPerS) && (listed.includes('*') || listed.includes(`${index}:${broker}`))
      ? { broker, key, bytesPerS }
      : [];
  });
}

/** The reassignment tool lists single replicas. A `*` is somebody's lasting choice. */
export function leftoverThrottleConditions({ partitions }: KafkaState, configs: ClusterConfigs): Condition[] {
  if (partitions.some(({ adding }) => adding !== undefined)) return [];
  const brokers = [...configs.brokers].filter(([, own]) => rateKeys.some((key) => isRate(configNumber(own, key))));
  const topics = [...configs.topics].filter(([, own]) => listKeys.some((key) => own[key]?.value?.includes(':')));
  if (brokers.length === 0 || topics.length === 0) return [];
  const names = [topics, brokers].map((all) => formatFirstNames(all.map(([name]) => name)));
  return [
    clusterFault('throttle-left-over', 'throttles', {
      summary: templated(
        phrase(
          'no reassignment is running, but replication of {0} is throttled on brokers {1}; a restarted broker may never catch up',
        ),
        ...names,
      ),
      fix: {
        text: templated(
          phrase('Delete {0} on the brokers, and {1} on the topics.'),
          rateKeys.join(', '),
          listKeys.join(', '),
        ),
      },
      advisory: true,
    }),
  ];
}

/** Settings that ask for more replicas than there are. */
export function unmetReplicationConditions(
  { partitions, brokers, hasUncappedMinimum }: KafkaState,
  configs: ClusterConfigs,
): Condition[] {
  const found: Condition[] = [];
  const minimumOf = ({ topic }: KafkaPartition) => configNumber(configs.topics.get(topic), minimumKey);
  const short = hasUncappedMinimum ? partitions.filter((one) => minimumOf(one) > one.replicas.length) : [];
  if (short.length > 0)
    found.push(
      clusterFault('min-isr-unreachable', 'topics', {
        summary: templated(
          phrase('every write with acks=all fails for {0}: min.insync.replicas is above the replication factor'),
          formatTopicNames(short),
        ),
        reason: 'NOT_ENOUGH_REPLICAS',
        field: { path: minimumKey, value: String(minimumOf(short[0]!)) },
        fix: {
          text: templated(
            phrase('Add replicas with kafka-reassign-partitions.sh, or lower min.insync.replicas of these topics.'),
          ),
        },
      }),
    );
  const wanted = configNumber([...configs.brokers.values()][0], offsetsKey);
  if (wanted > brokers.length && !partitions.some(({ topic }) => topic === '__consumer_offsets'))
    found.push(
      clusterFault('offsets-topic-missing', '__consumer_offsets', {
        summary: templated(
          phrase(
            '__consumer_offsets cannot be created, so no consumer group can start: it needs {0} brokers, and there are {1}',
          ),
          wanted,
          brokers.length,
        ),
        reason: 'COORDINATOR_NOT_AVAILABLE',
        field: { path: offsetsKey, value: String(wanted) },
        fix: { text: templated(phrase('Add brokers, or set {0} to {1}.'), offsetsKey, brokers.length) },
      }),
    );
  return found;
}
