import type { metadataV12 } from '@platformatic/kafka/apis';
import type { Clock } from '../../agent/ports.ts';
import * as apis from './apis.ts';
import { type BrokerConnections, BrokerUnreachableError } from './brokers.ts';
import { HiddenTopics } from './hidden-topics.ts';
import { type KraftQuorumQueryResult, KraftQuorumReader } from './kraft.ts';
import { KafkaPartitionReader } from './partitions.ts';
import { type BrokerProbe, probeBroker } from './probe.ts';
import type { KafkaSettings } from './settings.ts';
import type { KafkaBroker, KafkaState, KraftVoter, UnavailableKafkaCapabilities } from './state.ts';
import { usesZooKeeper, ZooKeeperOutageDetector } from './zookeeper.ts';

type Metadata = metadataV12.MetadataResponse;

/**
 * Broker addresses and controllers remembered from earlier polls. Kafka stops listing a fenced broker, and cannot list
 * the controllers without a quorum.
 */
interface KnownNodes {
  readonly addresses: Readonly<Record<number, string>>;
  readonly voters: readonly KraftVoter[];
}

const brokersQueriedMax = 5;
/** Brokers do not report their release, but each offers a certain version of Fetch. */
const fetchOfKafka37 = { key: 1, version: 16 };

/** Reads a Kafka cluster's state, using whichever APIs it supports. */
export class KafkaStateReader {
  readonly #brokers: BrokerConnections;
  readonly #bootstrap: readonly string[];
  readonly #clock: Clock;
  readonly #kraft: KraftQuorumReader;
  readonly #zooKeeper: ZooKeeperOutageDetector;
  readonly #partitions: KafkaPartitionReader;
  readonly #hiddenTopics: HiddenTopics;
  readonly #hasAnswered = new Set<number>();

  constructor(brokers: BrokerConnections, settings: KafkaSettings, clock: Clock) {
    this.#brokers = brokers;
    this.#bootstrap = settings.brokers;
    this.#clock = clock;
    this.#kraft = new KraftQuorumReader(brokers, settings.controllers);
    this.#zooKeeper = new ZooKeeperOutageDetector(brokers, clock);
    this.#partitions = new KafkaPartitionReader(brokers);
    this.#hiddenTopics = new HiddenTopics(brokers);
  }

  /** @param isFresh if true, no cached value from an earlier poll is used */
  async read(known: KnownNodes, isFresh: boolean): Promise<{ state: KafkaState; voters: readonly KraftVoter[] }> {
    const nowMs = this.#clock.nowMs();
    const addresses = new Set([...this.#bootstrap, ...Object.values(known.addresses)]);
    const probes = new Map([...addresses].map((address) => [address, probeBroker(this.#brokers, address)]));
    const [first, kraftResult] = await Promise.all([
      firstOf(probes),
      this.#kraft.query([...probes.values()], known.voters),
    ]);
    const isZooKeeper =
      kraftResult.is === 'unknown' && kraftResult.gap.why === 'unsupported' && usesZooKeeper(first.versions);
    const source =
      (kraftResult.is === 'known' && kraftResult.through) || (await this.#chooseSource(probes, first, kraftResult));
    const metadata = await this.#brokers.read(source, (c) => apis.kafkaMetadataApi.send(c, null, false, false));
    const brokers = await this.#brokersIn(metadata, probes, known);
    const controller = brokers.find(({ id, tookMs }) => id === metadata.controllerId && tookMs !== null);
    const through = kraftResult.is === 'unknown' ? (controller?.address ?? source) : source;
    const quorumResult = isZooKeeper ? await this.#checkZooKeeper(metadata, brokers) : kraftResult;
    const voters = isZooKeeper ? [] : await this.#kraft.voters(quorumResult, known.voters, brokers, nowMs);
    const quorumGap = quorumResult.is === 'unknown' ? quorumResult.gap : undefined;
    const moves = quorumResult.is !== 'lost' && quorumGap?.why !== 'failed';
    const canQuery = { moves, configs: moves || !isZooKeeper };
    const { partitions, gaps } = await this.#partitions.read(metadata.topics, { through, nowMs, isFresh, canQuery });
    const visible = new Set(metadata.topics.flatMap(({ name }) => name ?? []));
    const state: KafkaState = {
      through,
      brokers,
      partitions,
      quorum:
        quorumResult.is === 'lost'
          ? null
          : { leader: quorumResult.is === 'known' ? quorumResult.quorum.leader : -1, voters },
      hasUncappedMinimum: Number(first.versions.get(fetchOfKafka37.key)?.maxVersion) < fetchOfKafka37.version,
      usesZooKeeper: isZooKeeper,
      hidesTopics: partitions.length === 0 && (await this.#mayStorePartitions(first)),
      holdersOfHiddenTopics:
        quorumResult.is === 'lost' ? [] : await this.#hiddenTopics.holders(brokers, visible, nowMs),
      gaps: { ...gapsIn(first), ...gaps, quorum: quorumGap },
    };
    return { state, voters };
  }

  /**
   * Chooses the broker to read metadata from: one that names the same controller as most others. A new or partitioned
   * broker may have stale metadata.
   */
  async #chooseSource(
    probes: ReadonlyMap<string, Promise<BrokerProbe>>,
    first: BrokerProbe,
    kraftResult: KraftQuorumQueryResult,
  ): Promise<string> {
    if (kraftResult.is === 'lost') return first.address;
    const answering = await fulfilled([...probes.values()]);
    const views = await fulfilled(
      answering.slice(0, brokersQueriedMax).map(async ({ address }) => {
        const view = await this.#brokers.read(address, (c) => apis.kafkaMetadataApi.send(c, [], false, false));
        return { address, controller: view.brokers.find(({ nodeId }) => nodeId === view.controllerId)?.nodeId };
      }),
    );
    const named = views.filter(({ controller }) => controller !== undefined);
    const [majority] = [...Map.groupBy(named, ({ controller }) => controller).values()].sort(
      (a, b) => b.length - a.length,
    );
    return (majority?.[0] ?? first).address;
  }

  #brokersIn(
    metadata: Metadata,
    probes: ReadonlyMap<string, Promise<BrokerProbe>>,
    known: KnownNodes,
  ): Promise<KafkaBroker[]> {
    const listed = new Map(metadata.brokers.map((one) => [one.nodeId, one]));
    const ids = new Set(listed.keys());
    for (const { partitions } of metadata.topics)
      for (const { replicaNodes } of partitions) for (const id of replicaNodes) ids.add(id);
    const read = async (id: number): Promise<KafkaBroker> => {
      const entry = listed.get(id);
      const address = entry === undefined ? (known.addresses[id] ?? '') : `${entry.host}:${entry.port}`;
      const broker = { id, address, rack: entry?.rack ?? null, isListed: entry !== undefined, tookMs: null, dirs: [] };
      try {
        const probe = await (probes.get(address) ?? (entry && probeBroker(this.#brokers, address)));
        if (probe === undefined) return broker;
        this.#hasAnswered.add(id);
        return { ...broker, tookMs: probe.tookMs, dirs: probe.dirs };
      } catch (error) {
        const hasGoneSilent = error instanceof BrokerUnreachableError && this.#hasAnswered.has(id);
        return { ...broker, hasGoneSilent, error: (error as Error).message };
      }
    };
    return Promise.all([...ids].sort((a, b) => a - b).map(read));
  }

  /** In ZooKeeper mode, the metadata is current as long as the controller responds and the brokers reach ZooKeeper. */
  async #checkZooKeeper(
    { controllerId, topics }: Metadata,
    brokers: readonly KafkaBroker[],
  ): Promise<KraftQuorumQueryResult> {
    const controller = brokers.find(({ id, isListed }) => id === controllerId && isListed);
    if (controller === undefined) return { is: 'lost' };
    const answering = brokers.flatMap(({ address, isListed, tookMs }) => (isListed && tookMs !== null ? address : []));
    const topic = topics[0]?.name;
    const zooKeeper = topic && answering.length > 0 ? await this.#zooKeeper.check(answering, topic) : 'up';
    if (zooKeeper === 'down') return { is: 'lost' };
    if (zooKeeper === 'slow') return { is: 'unknown', gap: { api: 'ZooKeeper', why: 'failed' } };
    if (controller.tookMs === null) return { is: 'unknown', gap: { api: `controller ${controllerId}`, why: 'failed' } };
    return { is: 'known', through: controller.address, quorum: { leader: controllerId, voters: [] }, isDated: true };
  }

  /**
   * True if the broker may hold partitions that this user cannot see. Metadata silently omits topics without the
   * Describe ACL, but the log directories still list them.
   */
  async #mayStorePartitions({ address, gap }: BrokerProbe): Promise<boolean> {
    if (gap?.why === 'denied') throw new Error(`${address}: this user may not Describe the cluster, and sees no topic`);
    if (gap !== undefined) return true;
    const { results } = await this.#brokers.read(address, (c) => apis.describeLogDirs.send(c, null));
    return results.some(({ topics }) => topics.some(({ partitions }) => partitions.length > 0));
  }
}

function firstOf(probes: ReadonlyMap<string, Promise<BrokerProbe>>): Promise<BrokerProbe> {
  return Promise.any(probes.values()).catch(({ errors }: AggregateError) => {
    const reasons = errors.map(({ message }) => message).join('; ');
    throw new Error(`no broker answers (${reasons}); check \`brokers\`, \`tls\` and the SASL settings`);
  });
}

async function fulfilled<Value>(all: readonly Promise<Value>[]): Promise<Value[]> {
  return (await Promise.allSettled(all)).flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
}

/** The capabilities that a broker does not support. */
function gapsIn({ versions, gap }: BrokerProbe): UnavailableKafkaCapabilities {
  const lacking = (
    ...needed: Pick<typeof apis.kafkaMetadataApi, 'name' | 'versionIn'>[]
  ): apis.KafkaApiUnavailability | undefined => {
    const api = needed.find((one) => one.versionIn(versions) === undefined)?.name;
    return api === undefined ? undefined : { api, why: 'unsupported' };
  };
  return {
    logDirs: gap,
    groups: lacking(apis.listGroups, apis.offsetFetchApi, apis.listOffsets),
    reassignments: lacking(apis.listReassignments, apis.alterReassignments, apis.alterConfigs),
    elections: lacking(apis.electLeaders),
    quotas: lacking(apis.describeQuotas, apis.alterQuotas),
  };
}
