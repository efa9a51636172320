import type { Connection } from '@platformatic/kafka';
import type { offsetFetchV7 } from '@platformatic/kafka/apis';
import type { ConsumerGroup, ConsumerGroupQuery } from '../../collectors/shared/consumers/facts.ts';
import {
  apiVersionsOf,
  listGroups,
  listLocalOffsets,
  listOffsets,
  offsetFetchApi,
  responseDespitePartialErrors,
} from './apis.ts';
import type { BrokerConnections } from './brokers.ts';
import { describeGroupMembers } from './flow/members.ts';
import { isBrokerUp } from './inventory.ts';
import { groupByTopic, type KafkaPartition, type KafkaState, partitionKeyOf } from './state.ts';

type Broker = KafkaState['brokers'][number];
/* The times that ListOffsets takes for a log's end and start. */
export const latestOffsetTime = -1;
export const earliestOffsetTime = -2;
export const earliestLocalOffsetTime = -4;
/** OffsetFetch takes several groups from this version on (Kafka 3.0). */
const batchingVersion = 8;
/** Older brokers need one request per group; this many requests count as one call against the rate limit. */
const singlesPerCall = 25;

const isCommit = ({ errorCode, committedOffset }: offsetFetchV7.OffsetFetchResponsePartition): boolean =>
  errorCode === 0 && committedOffset >= 0n;

/**
 * Reads consumer groups and their offsets from every broker separately, so one failed broker hides only its own groups
 * and partitions. `isComplete` is true if every group coordinator responded.
 * @param measured the partitions whose log ends are read; by default, those that the groups read
 */
export async function readConsumerGroups(
  brokers: BrokerConnections,
  state: KafkaState,
  { isWatched, history }: ConsumerGroupQuery = { isWatched: () => true },
  measured?: readonly KafkaPartition[],
): Promise<{ groups: ConsumerGroup[]; isComplete: boolean; ends: Map<string, number[]> }> {
  const up = state.brokers.filter(isBrokerUp);
  const results = await Promise.all(up.map((broker) => readCoordinated(brokers, broker, isWatched).catch(() => null)));
  const listed = results.flatMap((result) => result?.groups ?? []);
  const consumed = new Set(listed.flatMap(({ topics }) => topics.map(({ name }) => name)));
  const partitions = state.partitions.filter(({ topic }) => consumed.has(topic) && !topic.startsWith('__'));
  const needsHistory = history !== undefined && listed.some(history.isNeeded);
  const [ends, recent] = await Promise.all([
    readPartitionOffsetsAtTime(brokers, up, measured ?? partitions, latestOffsetTime),
    needsHistory ? readPartitionOffsetsAtTime(brokers, up, partitions, history.sinceMs) : null,
  ]);
  const groups = listed.map(({ topics, ...group }) => ({
    ...group,
    offsets: topics.flatMap(({ name: topic, partitions: commits }) =>
      commits.filter(isCommit).map(({ partitionIndex: index, committedOffset, committedLeaderEpoch }) => ({
        partition: partitionKeyOf({ topic, index }),
        committed: Number(committedOffset),
        lacksEpoch: committedLeaderEpoch < 0,
        end: ends.get(topic)?.[index],
        firstRecent: recent?.get(topic)?.[index],
      })),
    ),
  }));
  const hasCoordinators =
    state.quorum !== null &&
    state.brokers.every((broker) => !broker.isListed || isBrokerUp(broker)) &&
    state.partitions.every(({ topic, leader }) => topic !== '__consumer_offsets' || leader >= 0);
  return { groups, ends, isComplete: hasCoordinators && results.every((result) => result?.isComplete) };
}

async function readCoordinated(
  brokers: BrokerConnections,
  { address }: Broker,
  isWatched: ConsumerGroupQuery['isWatched'],
) {
  const list = async (c: Connection) => ({
    listing: await responseDespitePartialErrors(listGroups.send(c, [], [])),
    isBatching: (offsetFetchApi.versionIn(apiVersionsOf(c)) ?? 0) >= batchingVersion,
  });
  const { listing, isBatching } = await brokers.read(address, list, 'groups');
  const listed = new Map(listing.groups.filter(({ groupId }) => isWatched(groupId)).map((one) => [one.groupId, one]));
  const fetched = await readCommits(brokers, address, [...listed.keys()], isBatching);
  // A group without commits counts if consumers joined it. Connect's workers and schema registries use other protocols.
  const readers = fetched.filter(
    ({ groupId, topics, errorCode }) =>
      topics.some(({ partitions }) => partitions.some(isCommit)) ||
      (errorCode === 0 && listed.get(groupId)!.protocolType === 'consumer'),
  );
  // Brokers before Kafka 2.6 list no state.
  const mayHaveMembers = readers.map(({ groupId }) => groupId).filter((id) => listed.get(id)!.groupState !== 'Empty');
  const described = await describeGroupMembers(brokers, address, mayHaveMembers).catch(() => null);
  return {
    isComplete: listing.errorCode === 0 && fetched.every(({ errorCode }) => errorCode === 0),
    groups: readers.map(({ groupId: id, topics }) => ({
      id,
      state: described?.get(id)?.state ?? (listed.get(id)!.groupState || 'Unknown'),
      hadMembers: listed.get(id)!.protocolType !== '',
      assigned: described?.get(id)?.assigned,
      members: described?.get(id)?.members,
      topics,
    })),
  };
}

async function readCommits(brokers: BrokerConnections, address: string, ids: readonly string[], isBatching: boolean) {
  const requested = ids.map((groupId) => ({ groupId, memberEpoch: -1, topics: null }));
  if (requested.length === 0) return [];
  if (isBatching)
    return (await brokers.read(address, (c) => offsetFetchApi.send(c, requested, false), 'groups')).groups;
  const single = async (c: Connection, group: (typeof requested)[number]) => {
    const response: unknown = await responseDespitePartialErrors(offsetFetchApi.send(c, [group], false));
    const { topics, errorCode } = response as offsetFetchV7.OffsetFetchResponse;
    return { groupId: group.groupId, topics, errorCode };
  };
  const calls = Map.groupBy(requested, (_, i) => Math.floor(i / singlesPerCall))
    .values()
    .map((some) => brokers.read(address, (c) => Promise.all(some.map((group) => single(c, group))), 'groups'));
  return (await Promise.all(calls)).flat();
}

/**
 * By topic and partition index, the first offset at or after a time; -1 if there is none. Partitions whose leader did
 * not respond are omitted.
 */
export async function readPartitionOffsetsAtTime(
  brokers: BrokerConnections,
  up: readonly Broker[],
  partitions: readonly KafkaPartition[],
  atMs: number,
  isolation?: 'read_committed',
): Promise<Map<string, number[]>> {
  const timestamp = BigInt(Math.floor(atMs));
  const led = Map.groupBy(partitions, ({ leader }) => leader);
  const offsets = new Map<string, number[]>();
  const read = async ({ id, address }: Broker) => {
    const requested = groupByTopic(led.get(id)!, ({ index }) => ({
      partitionIndex: index,
      currentLeaderEpoch: -1,
      timestamp,
    }));
    const { topics } = await brokers.read(
      address,
      (c) =>
        (atMs === earliestLocalOffsetTime ? listLocalOffsets : listOffsets).send(c, -1, isolation ? 1 : 0, requested),
      'groups',
    );
    for (const { name, partitions: results } of topics) {
      const known = offsets.get(name) ?? [];
      offsets.set(name, known);
      for (const { partitionIndex, errorCode, offset } of results)
        if (errorCode === 0) known[partitionIndex] = Number(offset);
    }
  };
  await Promise.allSettled(up.filter(({ id }) => led.has(id)).map(read));
  return offsets;
}
