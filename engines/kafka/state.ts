import type { describeLogDirsV4 } from '@platformatic/kafka';
import type { Gap } from './apis.ts';

export interface Partition {
  readonly topic: string;
  readonly index: number;
  /** -1 without one. */
  readonly leader: number;
  /** The preferred leader first. */
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
  /** Replicas on a failed disk, or on a broker that is down. */
  readonly offline?: readonly number[];
  /** Replicas that a reassignment is adding. */
  readonly adding?: readonly number[] | undefined;
  /** As it is in effect, which a broker's own file need not say. Where it cannot be read, every replica counts. */
  readonly minInSync: number;
  readonly isMinUnknown?: boolean;
}

export interface Broker {
  readonly id: number;
  readonly address: string;
  readonly rack: string | null;
  /** The controllers have not fenced it; without them, had not. */
  readonly isListed: boolean;
  /** How long it took to answer the probe; null where it did not. */
  readonly tookMs: number | null;
  /** It has answered before, and now refuses connections or times out. */
  readonly hasGoneSilent?: boolean;
  readonly dirs: readonly describeLogDirsV4.DescribeLogDirsResponseResult[];
}

export interface Voter {
  readonly id: number;
  /** Of its controller listener; empty where it is not known. */
  readonly host: string;
  readonly port?: number | undefined;
  /** Without a quorum: it answers. */
  readonly isCaughtUp: boolean;
}

export interface Quorum {
  /** The active controller; -1 where it is not known. */
  readonly leader: number;
  /** None in ZooKeeper mode. */
  readonly voters: readonly Voter[];
}

export type Capability = 'quorum' | 'logDirs' | 'configs' | 'groups' | 'reassignments' | 'elections' | 'quotas';
export type Gaps = { readonly [Name in Capability]?: Gap | undefined };

export interface State {
  /** A broker that answers; the controller, where requests are not forwarded to it. */
  readonly through: string;
  readonly brokers: readonly Broker[];
  /** Frozen as they were, and looking well, where there is no quorum. */
  readonly partitions: readonly Partition[];
  /** Null only on evidence that no controller works. Where that cannot be asked, `gaps.quorum` says why. */
  readonly quorum: Quorum | null;
  readonly usesZooKeeper?: boolean;
  /** The metadata shows this user no partitions, and the brokers may store some. */
  readonly hidesTopics?: boolean;
  /** What this cluster does not let the agent see or do. */
  readonly gaps?: Gaps;
}

export const topicResource = 2;
export const brokerResource = 4;

export const keyOf = ({ topic, index }: Pick<Partition, 'topic' | 'index'>): string => `${topic}-${index}`;

/** As most requests want them. */
export function byTopic<Item extends Pick<Partition, 'topic'>, Told>(
  items: readonly Item[],
  tell: (item: Item) => Told,
) {
  return [...Map.groupBy(items, ({ topic }) => topic)].map(([name, own]) => ({ name, partitions: own.map(tell) }));
}

/** Led by another than its first replica, which could. During a reassignment the order of replicas is not final. */
export const isMisled = ({ leader, replicas: [first], inSync, adding }: Partition): boolean =>
  leader !== first && inSync.includes(first!) && adding === undefined;

/** Replicas that should be in sync and are not. Like Kafka (KIP-352), this leaves out those that are being added. */
export const outOfSync = ({ replicas, inSync, adding }: Partition): number[] =>
  inSync.length >= replicas.length ? [] : replicas.filter((id) => !inSync.includes(id) && !adding?.includes(id));
