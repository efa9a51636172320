import { describeConfigsV4, describeLogDirsV4, describeQuorumV2, metadataV12 } from '@platformatic/kafka';
import type { Brokers } from './brokers.ts';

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
  /** As it is in effect, which a broker's own file need not say. */
  readonly minInSync: number;
}

export interface Broker {
  readonly id: number;
  readonly address: string;
  readonly rack: string | null;
  /** The controllers have not fenced it; without them, had not. */
  readonly isListed: boolean;
  /** How long it took to look at its disks; null where it did not answer. */
  readonly tookMs: number | null;
  readonly dirs: readonly describeLogDirsV4.DescribeLogDirsResponseResult[];
}

export interface Quorum {
  readonly leader: number;
  readonly voters: readonly {
    readonly id: number;
    readonly host: string;
    readonly port?: number | undefined;
    readonly isCaughtUp: boolean;
  }[];
}

export interface State {
  /** A broker that answers. */
  readonly through: string;
  readonly brokers: readonly Broker[];
  /** Frozen as they were, and looking well, where there is no quorum. */
  readonly partitions: readonly Partition[];
  readonly quorum: Quorum | null;
  /** The brokers store partitions, and the metadata shows this user none. */
  readonly hidesTopics?: boolean;
}

export const topicResource = 2;
const clusterAuthorizationFailed = 31;
/** A voter fetches twice a second. */
const caughtUpWithinMs = 5_000n;

/** @param known addresses of brokers that were there before: one that is fenced is no longer listed */
export async function readState(
  brokers: Brokers,
  bootstrap: readonly string[],
  known: Readonly<Record<number, string>>,
): Promise<State> {
  const addresses = [...new Set([...bootstrap, ...Object.values(known)])];
  const probes = new Map(addresses.map((address) => [address, probe(brokers, address)]));
  for (const one of probes.values()) one.catch(() => {});
  // One that is cut off from the controllers tells the past, so the first that reaches them is asked.
  const [through, quorum] = await Promise.any(
    addresses.slice(0, 5).map((address) => readQuorum(brokers, address)),
  ).catch(() => firstOf(probes));
  const metadata = await brokers.read(through, (c) => metadataV12.api.async(c, null, false, false));
  const partitions = await withMinimums(brokers, through, metadata.topics);
  const listed = new Map(metadata.brokers.map((one) => [one.nodeId, one]));
  const ids = new Set([...listed.keys(), ...partitions.flatMap(({ replicas }) => replicas)]);
  const all = [...ids]
    .sort((a, b) => a - b)
    .map(async (id): Promise<Broker> => {
      const told = listed.get(id);
      const address = told === undefined ? (known[id] ?? '') : `${told.host}:${told.port}`;
      const probed = await (probes.get(address) ?? (told && probe(brokers, address)))?.catch(() => undefined);
      return { id, address, rack: told?.rack ?? null, isListed: told !== undefined, tookMs: null, dirs: [], ...probed };
    });
  const hidesTopics = partitions.length === 0 && (await storesPartitions(brokers, through));
  return { through, quorum, partitions, hidesTopics, brokers: await Promise.all(all) };
}

/** Metadata leaves out, without an error, the topics that a user may not describe. Log directories do not. */
async function storesPartitions(brokers: Brokers, address: string): Promise<boolean> {
  const { results } = await brokers.read(address, (c) => describeLogDirsV4.api.async(c, null));
  return results.some(({ topics }) => topics.some(({ partitions }) => partitions.length > 0));
}

/** A crash shows here at once, and to the controllers after nine seconds. */
async function probe(brokers: Brokers, address: string): Promise<Pick<Broker, 'tookMs' | 'dirs'>> {
  let beganAtMs = 0;
  const { errorCode, results } = await brokers.read(address, (c) => {
    beganAtMs = performance.now();
    return describeLogDirsV4.api.async(c, []);
  });
  if (errorCode === clusterAuthorizationFailed) throw new Error(`${address}: this user may not Describe the cluster`);
  return { tookMs: Math.round(performance.now() - beganAtMs), dirs: results };
}

function firstOf(probes: ReadonlyMap<string, Promise<unknown>>): Promise<[string, null]> {
  return Promise.any([...probes].map(([address, one]) => one.then((): [string, null] => [address, null]))).catch(
    ({ errors }: AggregateError) => {
      throw new Error(
        `no broker answers (${errors.map(({ message }) => message).join('; ')}); look at \`brokers\`, \`tls\` and \`scram\``,
      );
    },
  );
}

async function readQuorum(brokers: Brokers, address: string): Promise<[string, Quorum]> {
  const asked = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  const { topics, nodes } = await brokers.read(address, (c) => describeQuorumV2.api.async(c, asked), 'controllers');
  const log = topics[0]?.partitions[0];
  if (log?.errorCode !== 0) throw new Error('no leader');
  const leadersMs = log.currentVoters.find(({ replicaId }) => replicaId === log.leaderId)!.lastCaughtUpTimestamp;
  const voters = log.currentVoters.map(({ replicaId: id, lastCaughtUpTimestamp }) => ({
    id,
    host: nodes.find(({ nodeId }) => nodeId === id)?.listeners[0]?.host ?? '',
    port: nodes.find(({ nodeId }) => nodeId === id)?.listeners[0]?.port,
    isCaughtUp: leadersMs - lastCaughtUpTimestamp < caughtUpWithinMs,
  }));
  return [address, { leader: log.leaderId, voters }];
}

async function withMinimums(
  brokers: Brokers,
  through: string,
  topics: metadataV12.MetadataResponse['topics'],
): Promise<Partition[]> {
  const asked = topics.map(({ name }) => ({
    resourceType: topicResource as 2,
    resourceName: name!,
    configurationKeys: ['min.insync.replicas'],
  }));
  const { results } = await brokers.read(through, (c) => describeConfigsV4.api.async(c, asked, false, false));
  const minimums = new Map(results.map(({ resourceName, configs }) => [resourceName, configs[0]?.value]));
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(
      ({ partitionIndex: index, leaderId: leader, replicaNodes: replicas, isrNodes: inSync, offlineReplicas }) => {
        // Where it may not be read, every copy counts.
        const minInSync = Math.min(replicas.length, Number(minimums.get(name!) ?? replicas.length));
        return { topic: name!, index, leader, replicas, inSync, offline: offlineReplicas, minInSync };
      },
    ),
  );
}

export const keyOf = ({ topic, index }: Pick<Partition, 'topic' | 'index'>): string => `${topic}-${index}`;

/** As most requests want them. */
export function byTopic<Item extends Pick<Partition, 'topic'>, Told>(
  items: readonly Item[],
  tell: (item: Item) => Told,
) {
  return [...Map.groupBy(items, ({ topic }) => topic)].map(([name, own]) => ({ name, partitions: own.map(tell) }));
}

/** Led by another than its first replica, which could. */
export const isMisled = ({ leader, replicas: [first], inSync }: Partition): boolean =>
  leader !== first && inSync.includes(first!);
