import {
  consumerGroupDescribeV0,
  decodeConsumerProtocolAssignment,
  describeGroupsV5,
  listGroupsV4,
  listOffsetsV7,
  offsetFetchV8,
} from '@platformatic/kafka';
import type { Brokers } from './brokers.ts';
import { isUp } from './picture.ts';
import { byTopic, keyOf, type State } from './state.ts';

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
const latest = -1n;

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
  const [answers, ends] = await Promise.all([
    Promise.all(up.map((broker) => readCoordinated(brokers, broker, isWatched).catch(() => null))),
    readOffsets(brokers, state, latest),
  ]);
  const listed = answers.flatMap((answer) => answer?.groups ?? []);
  const needsHistory = history !== undefined && listed.some(history.isNeeded);
  const recent = needsHistory ? await readOffsets(brokers, state, BigInt(Math.floor(history.sinceMs))) : null;
  const groups = listed.map(({ commits, ...group }) => ({
    ...group,
    offsets: commits.map(({ partition, committedOffset }) => ({
      partition,
      committed: Number(committedOffset),
      end: ends.get(partition),
      firstRecent: recent?.get(partition),
    })),
  }));
  const hasCoordinators =
    state.quorum !== null &&
    state.brokers.every((broker) => !broker.isListed || isUp(broker)) &&
    state.partitions.every(({ topic, leader }) => topic !== '__consumer_offsets' || leader >= 0);
  return { groups, isComplete: hasCoordinators && answers.every((answer) => answer?.isComplete) };
}

async function readCoordinated(brokers: Brokers, { address }: Broker, isWatched: GroupQuery['isWatched']) {
  const listing = await brokers.read(address, (c) => listGroupsV4.api.async(c, [], []));
  const listed = new Map(listing.groups.filter(({ groupId }) => isWatched(groupId)).map((one) => [one.groupId, one]));
  const asked = [...listed.keys()].map((groupId) => ({ groupId, memberEpoch: -1, topics: null }));
  const { groups: fetched } =
    asked.length === 0 ? { groups: [] } : await brokers.read(address, (c) => offsetFetchV8.api.async(c, asked, false));
  const committing = fetched.filter(({ topics }) => flat(topics).length > 0);
  const stable = committing.map(({ groupId }) => groupId).filter((id) => listed.get(id)?.groupState === 'Stable');
  const assignments = await readAssignments(brokers, address, stable).catch(() => null);
  return {
    isComplete: listing.errorCode === 0 && fetched.every(({ errorCode }) => errorCode === 0),
    groups: committing.map(({ groupId: id, topics }) => ({
      id,
      state: listed.get(id)!.groupState,
      hadMembers: listed.get(id)!.protocolType !== '',
      assigned: assignments?.get(id),
      commits: flat(topics),
    })),
  };
}

/** DescribeGroups knows classic groups only, and calls those of the consumer protocol (KIP-848) dead. */
async function readAssignments(brokers: Brokers, address: string, ids: string[]): Promise<Map<string, Set<string>>> {
  const assignments = new Map<string, Set<string>>();
  if (ids.length === 0) return assignments;
  const keys = (topic: string, indexes: number[]) => indexes.map((index) => keyOf({ topic, index }));
  const classic = await brokers.read(address, (c) => describeGroupsV5.api.async(c, ids, false));
  for (const { groupId, groupState, protocolType, members } of classic.groups) {
    if (groupState !== 'Stable' || protocolType !== 'consumer') continue;
    const topics = members.flatMap(({ memberAssignment }) => decodeAssignment(memberAssignment));
    if (topics.every((one) => one !== null))
      assignments.set(groupId, new Set(topics.flatMap(({ topic, partitions }) => keys(topic, partitions))));
  }
  const others = classic.groups.filter(({ groupState }) => groupState === 'Dead').map(({ groupId }) => groupId);
  if (others.length === 0) return assignments;
  const { groups } = await brokers.read(address, (c) => consumerGroupDescribeV0.api.async(c, others, false));
  for (const { groupId, members } of groups.filter(({ groupState }) => groupState === 'Stable')) {
    const topics = members.flatMap(({ assignment }) => assignment.topicPartitions);
    assignments.set(groupId, new Set(topics.flatMap(({ topicName, partitions }) => keys(topicName, partitions))));
  }
  return assignments;
}

/** A client writes these bytes and the broker does not check them. Null where they are no assignment. */
function decodeAssignment(bytes: Buffer) {
  try {
    return bytes.length === 0 ? [] : decodeConsumerProtocolAssignment(bytes).assignedPartitions;
  } catch {
    return null;
  }
}

async function readOffsets(brokers: Brokers, state: State, timestamp: bigint): Promise<Map<string, number>> {
  const read = async ({ id, address }: Broker) => {
    const led = state.partitions.filter(({ leader, topic }) => leader === id && !topic.startsWith('__'));
    const asked = byTopic(led, ({ index }) => ({ partitionIndex: index, currentLeaderEpoch: -1, timestamp }));
    return flat((await brokers.read(address, (c) => listOffsetsV7.api.async(c, -1, 0, asked))).topics);
  };
  const answers = await Promise.all(state.brokers.filter(isUp).map((broker) => read(broker).catch(() => [])));
  return new Map(answers.flat().map(({ partition, offset }) => [partition, Number(offset)]));
}

function flat<Part extends { partitionIndex: number; errorCode: number }>(
  topics: readonly { name: string; partitions: Part[] }[],
) {
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.flatMap((one) =>
      one.errorCode === 0 ? { ...one, partition: keyOf({ topic, index: one.partitionIndex }) } : [],
    ),
  );
}
