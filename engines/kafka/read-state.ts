import type { metadataV12 } from '@platformatic/kafka';
import type { Clock } from '../../agent/ports.ts';
import * as apis from './apis.ts';
import { type Brokers, NoAnswer } from './brokers.ts';
import { Kraft, type QuorumAnswer } from './kraft.ts';
import { PartitionReader } from './partitions.ts';
import { type Probe, probeBroker } from './probe.ts';
import type { Settings } from './settings.ts';
import type { Broker, Gaps, State, Voter } from './state.ts';
import { usesZooKeeper, ZooKeeperWatch } from './zookeeper.ts';

type Metadata = metadataV12.MetadataResponse;

/** From earlier polls: a fenced broker is no longer listed, and without a quorum nobody lists the voters. */
interface Known {
  readonly addresses: Readonly<Record<number, string>>;
  readonly voters: readonly Voter[];
}

const brokersAsked = 5;

/** Reads a cluster with whatever requests it offers. */
export class StateReader {
  readonly #brokers: Brokers;
  readonly #bootstrap: readonly string[];
  readonly #clock: Clock;
  readonly #kraft: Kraft;
  readonly #zooKeeper: ZooKeeperWatch;
  readonly #partitions: PartitionReader;
  readonly #hasAnswered = new Set<number>();

  constructor(brokers: Brokers, settings: Settings, clock: Clock) {
    this.#brokers = brokers;
    this.#bootstrap = settings.brokers;
    this.#clock = clock;
    this.#kraft = new Kraft(brokers, settings.controllers);
    this.#zooKeeper = new ZooKeeperWatch(brokers, clock);
    this.#partitions = new PartitionReader(brokers);
  }

  /** @param isFresh nothing may come from an earlier poll */
  async read(known: Known, isFresh: boolean): Promise<{ state: State; voters: readonly Voter[] }> {
    const nowMs = this.#clock.nowMs();
    const addresses = new Set([...this.#bootstrap, ...Object.values(known.addresses)]);
    const probes = new Map([...addresses].map((address) => [address, probeBroker(this.#brokers, address)]));
    const [first, asked] = await Promise.all([firstOf(probes), this.#kraft.ask([...probes.values()], known.voters)]);
    const isZooKeeper = asked.is === 'unknown' && asked.gap.why === 'unsupported' && usesZooKeeper(first.versions);
    const source = (asked.is === 'known' && asked.through) || (await this.#chooseSource(probes, first, asked));
    const metadata = await this.#brokers.read(source, (c) => apis.metadata.send(c, null, false, false));
    const brokers = await this.#brokersIn(metadata, probes, known);
    const controller = brokers.find(({ id, tookMs }) => id === metadata.controllerId && tookMs !== null);
    const through = asked.is === 'unknown' ? (controller?.address ?? source) : source;
    const answer = isZooKeeper ? await this.#askZooKeeper(metadata, brokers) : asked;
    const voters = isZooKeeper ? [] : await this.#kraft.voters(answer, known.voters, brokers, nowMs);
    const quorumGap = answer.is === 'unknown' ? answer.gap : undefined;
    const moves = answer.is !== 'lost' && quorumGap?.why !== 'failed';
    const mayAsk = { moves, configs: moves || !isZooKeeper };
    const { partitions, gaps } = await this.#partitions.read(metadata.topics, { through, nowMs, isFresh, mayAsk });
    const state: State = {
      through,
      brokers,
      partitions,
      quorum: answer.is === 'lost' ? null : { leader: answer.is === 'known' ? answer.quorum.leader : -1, voters },
      usesZooKeeper: isZooKeeper,
      hidesTopics: partitions.length === 0 && (await this.#mayStorePartitions(first)),
      gaps: { ...gapsIn(first), ...gaps, quorum: quorumGap },
    };
    return { state, voters };
  }

  /** A broker that has just started, or is cut off, names no controller or a former one: most brokers are believed. */
  async #chooseSource(probes: ReadonlyMap<string, Promise<Probe>>, first: Probe, asked: QuorumAnswer): Promise<string> {
    if (asked.is === 'lost') return first.address;
    const answering = await fulfilled([...probes.values()]);
    const views = await fulfilled(
      answering.slice(0, brokersAsked).map(async ({ address }) => {
        const view = await this.#brokers.read(address, (c) => apis.metadata.send(c, [], false, false));
        return { address, controller: view.brokers.find(({ nodeId }) => nodeId === view.controllerId)?.nodeId };
      }),
    );
    const named = views.filter(({ controller }) => controller !== undefined);
    const [most] = [...Map.groupBy(named, ({ controller }) => controller).values()].sort((a, b) => b.length - a.length);
    return (most?.[0] ?? first).address;
  }

  #brokersIn(metadata: Metadata, probes: ReadonlyMap<string, Promise<Probe>>, known: Known): Promise<Broker[]> {
    const listed = new Map(metadata.brokers.map((one) => [one.nodeId, one]));
    const ids = new Set(listed.keys());
    for (const { partitions } of metadata.topics)
      for (const { replicaNodes } of partitions) for (const id of replicaNodes) ids.add(id);
    const read = async (id: number): Promise<Broker> => {
      const entry = listed.get(id);
      const address = entry === undefined ? (known.addresses[id] ?? '') : `${entry.host}:${entry.port}`;
      const broker = { id, address, rack: entry?.rack ?? null, isListed: entry !== undefined, tookMs: null, dirs: [] };
      try {
        const probe = await (probes.get(address) ?? (entry && probeBroker(this.#brokers, address)));
        if (probe === undefined) return broker;
        this.#hasAnswered.add(id);
        return { ...broker, tookMs: probe.tookMs, dirs: probe.dirs };
      } catch (error) {
        return { ...broker, hasGoneSilent: error instanceof NoAnswer && this.#hasAnswered.has(id) };
      }
    };
    return Promise.all([...ids].sort((a, b) => a - b).map(read));
  }

  /** In ZooKeeper mode the metadata is current while a controller answers and the brokers reach ZooKeeper. */
  async #askZooKeeper({ controllerId, topics }: Metadata, brokers: readonly Broker[]): Promise<QuorumAnswer> {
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

  /** Metadata leaves out, without an error, the topics that a user may not describe. Log directories do not. */
  async #mayStorePartitions({ address, gap }: Probe): Promise<boolean> {
    if (gap?.why === 'denied') throw new Error(`${address}: this user may not Describe the cluster, and sees no topic`);
    if (gap !== undefined) return true;
    const { results } = await this.#brokers.read(address, (c) => apis.describeLogDirs.send(c, null));
    return results.some(({ topics }) => topics.some(({ partitions }) => partitions.length > 0));
  }
}

function firstOf(probes: ReadonlyMap<string, Promise<Probe>>): Promise<Probe> {
  return Promise.any(probes.values()).catch(({ errors }: AggregateError) => {
    const reasons = errors.map(({ message }) => message).join('; ');
    throw new Error(`no broker answers (${reasons}); check \`brokers\`, \`tls\` and the SASL settings`);
  });
}

async function fulfilled<Value>(all: readonly Promise<Value>[]): Promise<Value[]> {
  return (await Promise.allSettled(all)).flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
}

/** What one broker does not offer. */
function gapsIn({ versions, gap }: Probe): Gaps {
  const lacking = (...needed: Pick<typeof apis.metadata, 'name' | 'versionIn'>[]): apis.Gap | undefined => {
    const api = needed.find((one) => one.versionIn(versions) === undefined)?.name;
    return api === undefined ? undefined : { api, why: 'unsupported' };
  };
  return {
    logDirs: gap,
    groups: lacking(apis.listGroups, apis.offsetFetch, apis.listOffsets),
    reassignments: lacking(apis.listReassignments, apis.alterReassignments, apis.alterConfigs),
    elections: lacking(apis.electLeaders),
    quotas: lacking(apis.describeQuotas, apis.alterQuotas),
  };
}
