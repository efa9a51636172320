import type { describeQuorumV2 } from '@platformatic/kafka';
import { describeConfigs, describeQuorum, expectNoError, type Gap, Unavailable } from './apis.ts';
import { type Brokers, hostOf, NoAnswer, portOf } from './brokers.ts';
import { type Liveness, type Probe, probeController } from './probe.ts';
import { type Broker, brokerResource, type Quorum, type Voter } from './state.ts';

/** What the brokers say of the controllers: a quorum, evidence that there is none, or why they cannot be asked. */
export type QuorumAnswer =
  | { readonly is: 'known'; readonly through: string | null; readonly quorum: Quorum; readonly isDated: boolean }
  | { readonly is: 'lost' }
  | { readonly is: 'unknown'; readonly gap: Gap };

/** A voter fetches twice a second. */
const caughtUpWithinMs = 5_000n;
/** For version 0, which has no timestamps. */
const caughtUpWithinRecords = 1_000n;
const brokersAsked = 5;
/** LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, BROKER_NOT_AVAILABLE and NOT_CONTROLLER. */
const noLeaderCodes: readonly number[] = [5, 6, 7, 8, 41];
const configEveryMs = 60_000;

class NoLeader extends Error {}

/** `ID@HOST:PORT`, as in `controller.quorum.voters`. */
function voterIn(entry: string): Voter[] {
  const [, id, address] = /^(\d+)@(.+:\d+)$/.exec(entry.trim()) ?? [];
  if (address === undefined) return [];
  return [{ id: Number(id), host: hostOf(address).replace(/^\[|\]$/g, ''), port: portOf(address), isCaughtUp: true }];
}

/** The controller quorum of a KRaft cluster. */
export class Kraft {
  readonly #brokers: Brokers;
  readonly #configured: readonly Voter[];
  #fromBrokerConfig = { voters: [] as readonly Voter[], atMs: Number.NEGATIVE_INFINITY };
  #wasLost = false;
  #probing: Promise<Liveness[]> | null = null;

  constructor(brokers: Brokers, controllers: readonly string[] = []) {
    this.#brokers = brokers;
    this.#configured = controllers.flatMap(voterIn);
  }

  /** A broker that is cut off from the controllers reports the past, so the first that reaches them is chosen. */
  async ask(probes: readonly Promise<Probe>[], remembered: readonly Voter[]): Promise<QuorumAnswer> {
    // Both take until their timeout while the quorum is lost, and an action is waiting for this poll.
    this.#probing = this.#wasLost && remembered.length > 0 ? Promise.all(remembered.map(probeController)) : null;
    let answer = await this.#askBrokers(probes);
    // One timeout may be an election, or a pause of this process.
    if (answer.is === 'lost' && !this.#wasLost) answer = await this.#askBrokers(probes);
    this.#wasLost = answer.is === 'lost';
    return answer;
  }

  #askBrokers(probes: readonly Promise<Probe>[]): Promise<QuorumAnswer> {
    let asked = 0;
    const answers = probes.map(async (probe) => {
      const { address, versions } = await probe.catch(() => Promise.reject(new Error('no answer')));
      if (describeQuorum.versionIn(versions) === undefined) throw new Unavailable(describeQuorum.name, 'unsupported');
      if (++asked > brokersAsked) throw new Error('not asked');
      return { ...(await this.#describe(address)), through: address };
    });
    return Promise.any(answers).catch(({ errors }: AggregateError) => this.#without(errors));
  }

  /** The voters with their addresses and health. Where the leader does not report on them, their listeners are probed. */
  async voters(answer: QuorumAnswer, remembered: readonly Voter[], brokers: readonly Broker[], nowMs: number) {
    const listed = answer.is === 'known' ? answer.quorum.voters : remembered;
    const voters = await this.#withAddresses(listed, remembered, answer.is === 'unknown' ? [] : brokers, nowMs);
    if (answer.is === 'known' && answer.isDated) return voters;
    const isSame = voters.length === remembered.length && voters.every(({ id }, i) => id === remembered[i]!.id);
    const found = await ((isSame && this.#probing) || Promise.all(voters.map(probeController)));
    return voters.map((voter, i): Voter => {
      // That none is reached may be a firewall's doing.
      const isDown = found[i] === 'hung' || (found[i] !== 'answers' && found.includes('answers'));
      const isFenced = brokers.some(({ id, isListed }) => id === voter.id && !isListed);
      if (answer.is === 'unknown') return { ...voter, isCaughtUp: !isDown && !isFenced };
      if (answer.is === 'known') return { ...voter, isCaughtUp: voter.isCaughtUp && !isDown && !isFenced };
      const isAsBefore = found[i] === 'unreachable' && !isDown;
      return { ...voter, isCaughtUp: isAsBefore ? voter.isCaughtUp : found[i] === 'answers' };
    });
  }

  /** Only a broker that works, and gets no answer from a leader, is evidence of a lost quorum. */
  async #without(errors: readonly Error[]): Promise<QuorumAnswer> {
    const refusal = errors.find((error) => error instanceof Unavailable);
    const isLost = errors.some((error) => error instanceof NoLeader || (error instanceof NoAnswer && error.isTimeout));
    // A denial comes from the active controller.
    if (refusal?.gap.why !== 'denied' && (isLost || (this.#wasLost && refusal === undefined))) return { is: 'lost' };
    const gap = refusal?.gap ?? { api: describeQuorum.name, why: 'failed' };
    const direct = this.#configured.map(({ host, port }) => this.#describe(`${host}:${port}`));
    return Promise.any(direct).catch(() => ({ is: 'unknown', gap }));
  }

  async #describe(address: string) {
    const asked = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const response = await this.#brokers.read(address, (c) => describeQuorum.send(c, asked), 'controllers');
    const log = response.topics[0]?.partitions[0];
    const errorCode = response.errorCode || (log?.errorCode ?? 0);
    if (noLeaderCodes.includes(errorCode)) throw new NoLeader();
    expectNoError(describeQuorum.name, errorCode);
    if (log === undefined || log.currentVoters.length === 0) throw new Unavailable(describeQuorum.name, 'unsupported');
    return { is: 'known', through: null, ...quorumIn(log, response.nodes) } as const;
  }

  /** DescribeQuorum has the addresses only since Kafka 3.9. */
  async #withAddresses(listed: readonly Voter[], before: readonly Voter[], brokers: readonly Broker[], nowMs: number) {
    const addressed = (voter: Voter): Voter => {
      const sources = [...this.#configured, voter, ...this.#fromBrokerConfig.voters, ...before];
      const { host, port } = sources.find((one) => one.id === voter.id && one.host !== '') ?? voter;
      return { id: voter.id, host, ...(port !== undefined && { port }), isCaughtUp: voter.isCaughtUp };
    };
    const voters = listed.length > 0 ? listed : this.#configured;
    const broker = brokers.find(({ tookMs }) => tookMs !== null);
    const isLacking = voters.length === 0 || voters.some((one) => addressed(one).host === '');
    if (isLacking && broker !== undefined && nowMs - this.#fromBrokerConfig.atMs >= configEveryMs)
      this.#fromBrokerConfig = { voters: await this.#readVotersSetting(broker).catch(() => []), atMs: nowMs };
    return (voters.length > 0 ? voters : this.#fromBrokerConfig.voters).map(addressed);
  }

  async #readVotersSetting({ id, address }: Broker): Promise<Voter[]> {
    const configurationKeys = ['controller.quorum.voters'];
    const asked = [{ resourceType: brokerResource as 4, resourceName: String(id), configurationKeys }];
    const { results } = await this.#brokers.read(address, (c) => describeConfigs.send(c, asked, false, false));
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
  const voters = currentVoters.map(({ replicaId: id, lastCaughtUpTimestamp, logEndOffset }): Voter => {
    const listener = nodes.find(({ nodeId }) => nodeId === id)?.listeners[0];
    const isCaughtUp = isDated
      ? latestMs - lastCaughtUpTimestamp < caughtUpWithinMs
      : logEndOffset >= 0n && highWatermark - logEndOffset < caughtUpWithinRecords;
    return { id, host: listener?.host ?? '', port: listener?.port, isCaughtUp: isCaughtUp || id === leaderId };
  });
  return { quorum: { leader: leaderId, voters }, isDated };
}
