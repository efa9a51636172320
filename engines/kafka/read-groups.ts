import { type Connection, decodeConsumerProtocolAssignment, type offsetFetchV7 } from '@platformatic/kafka';
import {
  consumerGroupDescribe,
  describeGroups,
  listGroups,
  listOffsets,
  offsetFetch,
  versionsOf,
  withErrors,
} from './apis.ts';
import type { Brokers } from './brokers.ts';
import { isUp } from './picture.ts';
import { byTopic, keyOf, type Partition, type State } from './state.ts';

export interface Group {
  readonly id: string;
  readonly state: string;
  /** Whether members have ever joined it. A client that assigns itself partitions, as Flink does, never joins. */
  readonly hadMembers?: boolean;
  /** Partitions that are assigned to its members; absent unless it is stable. */
  readonly assigned?: ReadonlySet<string> | undefined;
  readonly offsets: readonly {
    readonly partition: string;
    readonly committed: number;
    /** Not known of a partition whose leader is silent. */
    readonly end: number | undefined;
    /** Offset of the first record written since `history.sinceMs`; -1 where there is none. */
    readonly firstRecent?: number | undefined;
  }[];
}

export interface GroupQuery {
  readonly isWatched: (id: string) => boolean;
  /** For which groups `firstRecent` is needed: it costs one more call per broker. */
  readonly history?: { readonly sinceMs: number; readonly isNeeded: (group: Pick<Group, 'id' | 'state'>) => boolean };
}

type Broker = State['brokers'][number];
const latest = -1;
/** OffsetFetch takes several groups from this version on (Kafka 3.0). */
const batchingVersion = 8;
/** Of older brokers each group is asked by itself; so many such requests count as one call. */
const singlesPerCall = 25;

const isCommit = ({ errorCode, committedOffset }: offsetFetchV7.OffsetFetchResponsePartition): boolean =>
  errorCode === 0 && committedOffset >= 0n;

/**
 * Each broker is asked for the groups that it coordinates and the partitions that it leads: one that fails costs only those.
 * `isComplete`: every coordinator answered, so a group that is not among them does not exist.
 */
export async function readGroups(
  brokers: Brokers,
  state: State,
  { isWatched, history }: GroupQuery = { isWatched: () => true },
): Promise<{ groups: Group[]; isComplete: boolean }> {
  const up = state.brokers.filter(isUp);
  const answers = await Promise.all(up.map((broker) => readCoordinated(brokers, broker, isWatched).catch(() => null)));
  const listed = answers.flatMap((answer) => answer?.groups ?? []);
  const consumed = new Set(listed.flatMap(({ topics }) => topics.map(({ name }) => name)));
  const partitions = state.partitions.filter(({ topic }) => consumed.has(topic) && !topic.startsWith('__'));
  const needsHistory = history !== undefined && listed.some(history.isNeeded);
  const [ends, recent] = await Promise.all([
    readOffsets(brokers, up, partitions, latest),
    needsHistory ? readOffsets(brokers, up, partitions, history.sinceMs) : null,
  ]);
  const groups = listed.map(({ topics, ...group }) => ({
    ...group,
    offsets: topics.flatMap(({ name: topic, partitions: commits }) =>
      commits.filter(isCommit).map(({ partitionIndex: index, committedOffset }) => ({
        partition: keyOf({ topic, index }),
        committed: Number(committedOffset),
        end: ends.get(topic)?.[index],
        firstRecent: recent?.get(topic)?.[index],
      })),
    ),
  }));
  const hasCoordinators =
    state.quorum !== null &&
    state.brokers.every((broker) => !broker.isListed || isUp(broker)) &&
    state.partitions.every(({ topic, leader }) => topic !== '__consumer_offsets' || leader >= 0);
  return { groups, isComplete: hasCoordinators && answers.every((answer) => answer?.isComplete) };
}

async function readCoordinated(brokers: Brokers, { address }: Broker, isWatched: GroupQuery['isWatched']) {
  const list = async (c: Connection) => ({
    listing: await withErrors(listGroups.send(c, [], [])),
    isBatching: (offsetFetch.versionIn(versionsOf(c)) ?? 0) >= batchingVersion,
  });
  const { listing, isBatching } = await brokers.read(address, list, 'groups');
  const listed = new Map(listing.groups.filter(({ groupId }) => isWatched(groupId)).map((one) => [one.groupId, one]));
  const fetched = await readCommits(brokers, address, [...listed.keys()], isBatching);
  const committing = fetched.filter(({ topics }) => topics.some(({ partitions }) => partitions.some(isCommit)));
  // ListGroups has the state only since Kafka 2.6.
  const mayBeStable = committing
    .map(({ groupId }) => groupId)
    .filter((id) => /^(Stable)?$/.test(listed.get(id)!.groupState));
  const described = await describe(brokers, address, mayBeStable).catch(() => null);
  return {
    isComplete: listing.errorCode === 0 && fetched.every(({ errorCode }) => errorCode === 0),
    groups: committing.map(({ groupId: id, topics }) => ({
      id,
      state: listed.get(id)!.groupState || (described?.get(id)?.state ?? 'Unknown'),
      hadMembers: listed.get(id)!.protocolType !== '',
      assigned: described?.get(id)?.assigned,
      topics,
    })),
  };
}

async function readCommits(brokers: Brokers, address: string, ids: readonly string[], isBatching: boolean) {
  const asked = ids.map((groupId) => ({ groupId, memberEpoch: -1, topics: null }));
  if (asked.length === 0) return [];
  if (isBatching) return (await brokers.read(address, (c) => offsetFetch.send(c, asked, false), 'groups')).groups;
  const single = async (c: Connection, group: (typeof asked)[number]) => {
    const response: unknown = await withErrors(offsetFetch.send(c, [group], false));
    const { topics, errorCode } = response as offsetFetchV7.OffsetFetchResponse;
    return { groupId: group.groupId, topics, errorCode };
  };
  const calls = Map.groupBy(asked, (_, i) => Math.floor(i / singlesPerCall))
    .values()
    .map((some) => brokers.read(address, (c) => Promise.all(some.map((group) => single(c, group))), 'groups'));
  return (await Promise.all(calls)).flat();
}

/** DescribeGroups knows classic groups only, and calls those of the consumer protocol (KIP-848) dead. */
async function describe(brokers: Brokers, address: string, ids: string[]) {
  const described = new Map<string, Pick<Group, 'state' | 'assigned'>>();
  if (ids.length === 0) return described;
  const keys = (topic: string, indexes: number[]) => indexes.map((index) => keyOf({ topic, index }));
  const classic = await brokers.read(address, (c) => describeGroups.send(c, ids, false), 'groups');
  for (const { groupId, groupState: state, protocolType, members } of classic.groups) {
    const isReadable = state === 'Stable' && protocolType === 'consumer';
    const topics = isReadable ? members.flatMap(({ memberAssignment }) => decodeAssignment(memberAssignment)) : [null];
    const assigned = topics.every((one) => one !== null)
      ? new Set(topics.flatMap(({ topic, partitions }) => keys(topic, partitions)))
      : undefined;
    if (state !== '') described.set(groupId, { state, assigned });
  }
  const others = classic.groups.filter(({ groupState }) => groupState === 'Dead').map(({ groupId }) => groupId);
  if (others.length === 0) return described;
  const modern = await brokers
    .read(address, (c) => consumerGroupDescribe.send(c, others, false), 'groups')
    .catch(() => null);
  for (const { groupId, groupState: state, members } of modern?.groups.filter(({ errorCode }) => errorCode === 0) ??
    []) {
    const topics = members.flatMap(({ assignment }) => assignment.topicPartitions);
    const assigned = new Set(topics.flatMap(({ topicName, partitions }) => keys(topicName, partitions)));
    described.set(groupId, { state, assigned: state === 'Stable' ? assigned : undefined });
  }
  return described;
}

/** A client writes these bytes and the broker does not check them. Null where they are no assignment. */
function decodeAssignment(bytes: Buffer) {
  try {
    return bytes.length === 0 ? [] : decodeConsumerProtocolAssignment(bytes).assignedPartitions;
  } catch {
    return null;
  }
}

/** By topic and partition index, the first offset at or after a time; -1 where there is none. A silent leader leaves holes. */
export async function readOffsets(
  brokers: Brokers,
  up: readonly Broker[],
  partitions: readonly Partition[],
  atMs: number,
): Promise<Map<string, number[]>> {
  const timestamp = BigInt(Math.floor(atMs));
  const led = Map.groupBy(partitions, ({ leader }) => leader);
  const offsets = new Map<string, number[]>();
  const read = async ({ id, address }: Broker) => {
    const asked = byTopic(led.get(id)!, ({ index }) => ({ partitionIndex: index, currentLeaderEpoch: -1, timestamp }));
    const { topics } = await brokers.read(address, (c) => listOffsets.send(c, -1, 0, asked), 'groups');
    for (const { name, partitions: answers } of topics) {
      const known = offsets.get(name) ?? [];
      offsets.set(name, known);
      for (const { partitionIndex, errorCode, offset } of answers)
        if (errorCode === 0) known[partitionIndex] = Number(offset);
    }
  };
  await Promise.allSettled(up.filter(({ id }) => led.has(id)).map(read));
  return offsets;
}
