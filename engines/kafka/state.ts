import type { describeLogDirsV4 } from '@platformatic/kafka/apis';
import type { KafkaApiUnavailability } from './apis.ts';

export interface KafkaPartition {
  readonly topic: string;
  /** All zeros, or absent, before Kafka 2.8. */
  readonly topicId?: string;
  readonly index: number;
  /** Broker id of the leader; -1 if there is none. */
  readonly leader: number;
  /** Broker ids, with the preferred leader first. */
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
  /** Replicas on a failed disk, or on a broker that is down. */
  readonly offline?: readonly number[];
  /** Replicas that a reassignment is adding. */
  readonly adding?: readonly number[] | undefined;
  /** Replicas that are not meant to join the ISR. */
  readonly observers?: readonly number[] | undefined;
  /** The effective `min.insync.replicas`. If it cannot be read, all replicas are assumed to be required. */
  readonly minInSync: number;
  readonly isMinUnknown?: boolean;
}

export interface KafkaBroker {
  readonly id: number;
  readonly address: string;
  readonly rack: string | null;
  /**
   * True if the cluster metadata lists the broker, meaning that it is not fenced. Without a quorum, this is the last
   * known state.
   */
  readonly isListed: boolean;
  /** Response time of the probe; null if the broker did not respond. */
  readonly tookMs: number | null;
  /** The broker responded before, and now refuses connections or times out. */
  readonly hasGoneSilent?: boolean;
  /** Why the probe failed. */
  readonly error?: string;
  readonly dirs: readonly describeLogDirsV4.DescribeLogDirsResponseResult[];
}

export interface KraftVoter {
  readonly id: number;
  /** Host of the controller listener; empty if unknown. */
  readonly host: string;
  readonly port?: number | undefined;
  /**
   * Whether the controller has replicated the metadata log. Without a quorum, true only means that the controller
   * responds.
   */
  readonly isCaughtUp: boolean;
}

export interface ControllerQuorum {
  /** Id of the active controller; -1 if unknown. */
  readonly leader: number;
  /** Empty in ZooKeeper mode. */
  readonly voters: readonly KraftVoter[];
}

export type KafkaCapability = 'quorum' | 'logDirs' | 'configs' | 'groups' | 'reassignments' | 'elections' | 'quotas';
export type UnavailableKafkaCapabilities = { readonly [Name in KafkaCapability]?: KafkaApiUnavailability | undefined };

export interface KafkaState {
  /**
   * The address to send admin requests to. It is any responsive broker, or the controller if the brokers do not forward
   * requests to it.
   */
  readonly through: string;
  readonly brokers: readonly KafkaBroker[];
  /** Without a controller quorum, the partition metadata is stale and may wrongly look healthy. */
  readonly partitions: readonly KafkaPartition[];
  /**
   * Null only if there is evidence that no controller works. If the quorum cannot be queried, `gaps.quorum` gives the
   * reason.
   */
  readonly quorum: ControllerQuorum | null;
  /** Before Kafka 3.7, a `min.insync.replicas` above the replication factor rejects every `acks=all` write. */
  readonly hasUncappedMinimum?: boolean;
  readonly usesZooKeeper?: boolean;
  /** True if the Kafka user sees no partitions although the brokers may have some. */
  readonly hidesTopics?: boolean;
  /** The ids of the brokers that store a topic which the Kafka user may not see. */
  readonly holdersOfHiddenTopics?: readonly number[];
  /** Capabilities that are unavailable to the agent on this cluster. */
  readonly gaps?: UnavailableKafkaCapabilities;
}

export const kafkaTopicResourceType = 2;
export const kafkaBrokerResourceType = 4;

export const partitionKeyOf = ({ topic, index }: Pick<KafkaPartition, 'topic' | 'index'>): string =>
  `${topic}-${index}`;

/** Groups partitions by topic, in the shape that most Kafka requests take. */
export function groupByTopic<Item extends Pick<KafkaPartition, 'topic'>, Entry>(
  items: readonly Item[],
  toEntry: (item: Item) => Entry,
) {
  return [...Map.groupBy(items, ({ topic }) => topic)].map(([name, own]) => ({ name, partitions: own.map(toEntry) }));
}

/**
 * Whether the preferred leader is in sync but is not the leader. False during a reassignment, when the replica order is
 * not final.
 */
export const hasNonPreferredLeader = ({ leader, replicas: [first], inSync, adding }: KafkaPartition): boolean =>
  leader !== first && inSync.includes(first!) && adding === undefined;

/** Replicas that should be in sync but are not. Like Kafka (KIP-352), this excludes replicas that are being added. */
export const outOfSyncReplicas = ({ replicas, inSync, adding, observers }: KafkaPartition): number[] =>
  inSync.length >= replicas.length
    ? []
    : replicas.filter((id) => !inSync.includes(id) && !adding?.includes(id) && !observers?.includes(id));

/** The broker accepted the probe's connection, and then did not answer in time. */
export const isRequestTimeout = ({ error = '' }: KafkaBroker): boolean => /request timed out/i.test(error);
