import { mergeDuplicatesWithCount, type PartitionLayout } from '../../model/cluster/layout.ts';
import { isBrokerUp, kafkaBrokerGroupEntity, kafkaNodeIdOf } from './inventory.ts';
import type { KafkaState, KraftVoter } from './state.ts';

/**
 * Timings for the twin, measured on Kafka 4.4 with little data:
 * - `startMs`: from a broker's start until it is in sync
 * - `givesUpAfterMs`: from a broker's crash until the controller fences it
 */
const timing = { startMs: [10_000, 15_000], givesUpAfterMs: 8_500 } as const;

/**
 * Describes which brokers hold which partitions. Without a quorum the metadata is stale but still usable, because the
 * controllers resume from that same state.
 */
export function kafkaLayoutOf({ brokers, partitions }: KafkaState, voters: readonly KraftVoter[]): PartitionLayout {
  const nodes = [...new Set([...brokers, ...voters].map(({ id }) => id))];
  const memberOf = (node: number) => nodes.indexOf(node);
  const down = brokers.filter((one) => !isBrokerUp(one)).map(({ id }) => id);
  const each = partitions.map(({ replicas, inSync, leader, minInSync }) => ({
    replicas: replicas.map(memberOf),
    // If an offline partition reports an empty ISR, assume that its replicas on dead brokers were in sync. A live
    // in-sync replica would have become the leader.
    inSync: replicas.filter((node) => (inSync.length === 0 ? down : inSync).includes(node)).map(memberOf),
    leader: memberOf(leader),
    minInSync,
  }));
  const controllers = voters.map(({ id }) => memberOf(id));
  return {
    kind: 'partitions',
    of: kafkaBrokerGroupEntity,
    members: nodes.map(kafkaNodeIdOf),
    controllers,
    sets: mergeDuplicatesWithCount(each),
    ...timing,
  };
}
