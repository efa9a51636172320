import type { describeQuorumV2 } from '@platformatic/kafka/apis';
import {
  describeConfigs,
  describeQuorum,
  type KafkaApiUnavailability,
  KafkaApiUnavailableError,
  throwOnKafkaErrorCode,
} from './apis.ts';
import { type BrokerConnections, BrokerUnreachableError, brokerHostOf, brokerPortOf } from './brokers.ts';
import { type BrokerProbe, type ControllerLiveness, probeController } from './probe.ts';
import { type ControllerQuorum, type KafkaBroker, type KraftVoter, kafkaBrokerResourceType } from './state.ts';

/** The controller quorum as reported by the brokers: known, lost, or unknown with the reason. */
export type KraftQuorumQueryResult =
  | {
      readonly is: 'known';
      readonly through: string | null;
      readonly quorum: ControllerQuorum;
      readonly isDated: boolean;
    }
  | { readonly is: 'lost' }
  | { readonly is: 'unknown'; readonly gap: KafkaApiUnavailability };

/** A KRaft voter counts as caught up if it lags by less than this. A healthy voter fetches twice a second. */
const caughtUpWithinMs = 5_000n;
/**
 * A KRaft voter counts as caught up if it lags by fewer records than this. Used only with old brokers, which do not
 * report the lag as a time.
 */
const caughtUpWithinRecords = 1_000n;
const brokersQueriedMax = 5;
/**
 * Kafka error codes that mean no controller is active: LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT,
 * BROKER_NOT_AVAILABLE and NOT_CONTROLLER.
 */
const noLeaderCodes: readonly number[] = [5, 6, 7, 8, 41];
const configEveryMs = 60_000;

class NoLeader extends Error {}

/** Parses `ID@HOST:PORT`, as in `controller.quorum.voters`. */
function voterIn(entry: string): KraftVoter[] {
  const [, id, address] = /^(\d+)@(.+:\d+)$/.exec(entry.trim()) ?? [];
  if (address === undefined) return [];
  return [
    {
      id: Number(id),
      host: brokerHostOf(address).replace(/^\[|\]$/g, ''),
      port: brokerPortOf(address),
      isCaughtUp: true,
    },
  ];
}

/** The controller quorum of a KRaft cluster. */
export class KraftQuorumReader {
  readonly #brokers: BrokerConnections;
  readonly #configured: readonly KraftVoter[];
  #fromBrokerConfig = { voters: [] as readonly KraftVoter[], atMs: Number.NEGATIVE_INFINITY };
  #wasLost = false;
  #probing: Promise<ControllerLiveness[]> | null = null;

  constructor(brokers: BrokerConnections, controllers: readonly string[] = []) {
    this.#brokers = brokers;
    this.#configured = controllers.flatMap(voterIn);
  }

  /**
   * Queries the quorum through the first broker that reaches the controllers, since a partitioned broker reports stale
   * data.
   */
  async query(
    probes: readonly Promise<BrokerProbe>[],
    storedVoters: readonly KraftVoter[],
  ): Promise<KraftQuorumQueryResult> {
    // If the quorum was lost at the last poll, start probing the controllers now instead of after the query. Both will
    // probably time out, and running them in parallel halves the wait.
    this.#probing = this.#wasLost && storedVoters.length > 0 ? Promise.all(storedVoters.map(probeController)) : null;
    let result = await this.#queryBrokers(probes);
    // Query again before reporting a newly lost quorum. One timeout may be just a leader election or a pause of the
    // agent.
    if (result.is === 'lost' && !this.#wasLost) result = await this.#queryBrokers(probes);
    this.#wasLost = result.is === 'lost';
    return result;
  }

  #queryBrokers(probes: readonly Promise<BrokerProbe>[]): Promise<KraftQuorumQueryResult> {
    let requested = 0;
    const results = probes.map(async (probe) => {
      const { address, versions } = await probe.catch(() => Promise.reject(new Error('no answer')));
      if (describeQuorum.versionIn(versions) === undefined)
        throw new KafkaApiUnavailableError(describeQuorum.name, 'unsupported');
      if (++requested > brokersQueriedMax) throw new Error('not asked');
      return { ...(await this.#describe(address)), through: address };
    });
    return Promise.any(results).catch(({ errors }: AggregateError) => this.#classifyFailure(errors));
  }

  /** The voters with their addresses and health. If the leader does not report on them, their listeners are probed. */
  async voters(
    result: KraftQuorumQueryResult,
    storedVoters: readonly KraftVoter[],
    brokers: readonly KafkaBroker[],
    nowMs: number,
  ) {
    const listed = result.is === 'known' ? result.quorum.voters : storedVoters;
    const voters = await this.#withAddresses(listed, storedVoters, result.is === 'unknown' ? [] : brokers, nowMs);
    if (result.is === 'known' && result.isDated) return voters;
    const isSame = voters.length === storedVoters.length && voters.every(({ id }, i) => id === storedVoters[i]!.id);
    const found = await ((isSame && this.#probing) || Promise.all(voters.map(probeController)));
    return voters.map((voter, i): KraftVoter => {
      // A controller that cannot be reached counts as down only if another controller answers. If none answers, a
      // firewall may be blocking the agent.
      const isDown = found[i] === 'hung' || (found[i] !== 'answers' && found.includes('answers'));
      const isFenced = brokers.some(({ id, isListed }) => id === voter.id && !isListed);
      if (result.is === 'unknown') return { ...voter, isCaughtUp: !isDown && !isFenced };
      if (result.is === 'known') return { ...voter, isCaughtUp: voter.isCaughtUp && !isDown && !isFenced };
      const isAsBefore = found[i] === 'unreachable' && !isDown;
      return { ...voter, isCaughtUp: isAsBefore ? voter.isCaughtUp : found[i] === 'answers' };
    });
  }

  /**
   * Decides whether failed quorum queries mean a lost quorum or an unknown state. Lost requires a reachable broker that
   * cannot get an answer from an active controller.
   */
  async #classifyFailure(errors: readonly Error[]): Promise<KraftQuorumQueryResult> {
    const refusal = errors.find((error) => error instanceof KafkaApiUnavailableError);
    const isLost = errors.some(
      (error) => error instanceof NoLeader || (error instanceof BrokerUnreachableError && error.isTimeout),
    );
    // An authorization error comes from the active controller, so it proves that the quorum is not lost.
    if (refusal?.gap.why !== 'denied' && (isLost || (this.#wasLost && refusal === undefined))) return { is: 'lost' };
    const gap = refusal?.gap ?? { api: describeQuorum.name, why: 'failed' };
    const direct = this.#configured.map(({ host, port }) => this.#describe(`${host}:${port}`));
    return Promise.any(direct).catch(() => ({ is: 'unknown', gap }));
  }

  async #describe(address: string) {
    const requested = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const response = await this.#brokers.read(address, (c) => describeQuorum.send(c, requested), 'controllers');
    const log = response.topics[0]?.partitions[0];
    const errorCode = response.errorCode || (log?.errorCode ?? 0);
    if (noLeaderCodes.includes(errorCode)) throw new NoLeader();
    throwOnKafkaErrorCode(describeQuorum.name, errorCode);
    if (log === undefined || log.currentVoters.length === 0)
      throw new KafkaApiUnavailableError(describeQuorum.name, 'unsupported');
    return { is: 'known', through: null, ...quorumIn(log, response.nodes) } as const;
  }

  /**
   * Fills in voter addresses from the settings, the broker configuration or earlier polls. DescribeQuorum includes them
   * only since Kafka 3.9.
   */
  async #withAddresses(
    listed: readonly KraftVoter[],
    before: readonly KraftVoter[],
    brokers: readonly KafkaBroker[],
    nowMs: number,
  ) {
    const addressed = (voter: KraftVoter): KraftVoter => {
      const sources = [...this.#configured, voter, ...this.#fromBrokerConfig.voters, ...before];
      const { host, port } = sources.find((one) => one.id === voter.id && one.host !== '') ?? voter;
      return { id: voter.id, host, ...(port !== undefined && { port }), isCaughtUp: voter.isCaughtUp };
    };
    const voters = listed.length > 0 ? listed : this.#configured;
    const broker = brokers.find(({ tookMs }) => tookMs !== null);
    const isLacking = voters.length === 0 || voters.some((one) => addressed(one).host === '');
    if (isLacking && broker !== undefined && Math.abs(nowMs - this.#fromBrokerConfig.atMs) >= configEveryMs)
      this.#fromBrokerConfig = { voters: await this.#readVotersSetting(broker).catch(() => []), atMs: nowMs };
    return (voters.length > 0 ? voters : this.#fromBrokerConfig.voters).map(addressed);
  }

  async #readVotersSetting({ id, address }: KafkaBroker): Promise<KraftVoter[]> {
    const configurationKeys = ['controller.quorum.voters'];
    const requested = [{ resourceType: kafkaBrokerResourceType as 4, resourceName: String(id), configurationKeys }];
    const { results } = await this.#brokers.read(address, (c) => describeConfigs.send(c, requested, false, false));
    const setting = results[0]?.configs.find(({ name }) => name === configurationKeys[0]);
    return (setting?.value ?? '').split(',').flatMap(voterIn);
  }
}

function quorumIn(
  { leaderId, currentVoters, highWatermark }: describeQuorumV2.DescribeQuorumResponsePartition,
  nodes: readonly describeQuorumV2.DescribeQuorumResponseNode[],
) {
  const latestMs = currentVoters.reduce((max, { lastCaughtUpTimestamp: ms }) => (ms > max ? ms : max), -1n);
  const isDated = latestMs >= 0n;
  const voters = currentVoters.map(({ replicaId: id, lastCaughtUpTimestamp, logEndOffset }): KraftVoter => {
    const listener = nodes.find(({ nodeId }) => nodeId === id)?.listeners[0];
    const isCaughtUp = isDated
      ? latestMs - lastCaughtUpTimestamp < caughtUpWithinMs
      : logEndOffset >= 0n && highWatermark - logEndOffset < caughtUpWithinRecords;
    return { id, host: listener?.host ?? '', port: listener?.port, isCaughtUp: isCaughtUp || id === leaderId };
  });
  return { quorum: { leader: leaderId, voters }, isDated };
}
