import type { EngineQuerySubject, IntegrationContext } from '../../agent/integration.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { Translate } from '../../model/messages/language.ts';
import { upperMedian } from '../../model/statistics.ts';
import { globsToRegExp } from '../../model/strings/glob.ts';
import { type ListedEngineMember, MemberTracker } from '../shared/member-tracker.ts';
import type { PolledEngine, PollResult } from '../shared/polled-engine.ts';
import { kafkaActions } from './actions.ts';
import { brokerHostOf, brokerPortOf } from './brokers.ts';
import { KafkaCluster } from './cluster.ts';
import { describeConsumerGroupLag } from './describe-lag.ts';
import { type JmxExporterResult, readJmxExporters } from './exporter.ts';
import { kafkaFindingsOf, kafkaSummaryOf } from './findings.ts';
import { KafkaFlowReader } from './flow/flow-reader.ts';
import { BrokerHealth } from './health/broker-health.ts';
import {
  brokerConditions,
  findSlowBrokers,
  hasNoSpareReplica,
  kafkaBrokerGroupEntity,
  kafkaNodeIdOf,
  kafkaReplicaGroupsOf,
  kafkaVetoesOf,
  kafkaWarningsOf,
} from './inventory.ts';
import { kafkaLayoutOf } from './layout.ts';
import { ConfigOverrides } from './overrides/config-overrides.ts';
import { kafkaOverrideActions } from './overrides/override-actions.ts';
import type { KafkaSettings } from './settings.ts';
import { type KafkaState, outOfSyncReplicas, partitionKeyOf } from './state.ts';

/** Interval between scrapes of the JMX exporters. It is long because each scrape costs a broker about half a second. */
const exportersEveryMs = 15_000;
const latencySamples = 7;
const timeoutLatencyMs = 2_000;

export const openKafka = (settings: KafkaSettings, context: IntegrationContext) => new Kafka(settings, context);

class Kafka implements PolledEngine {
  readonly actions: PolledEngine['actions'];
  readonly #settings: KafkaSettings;
  readonly #context: IntegrationContext;
  readonly #cluster: KafkaCluster;
  readonly #health: BrokerHealth;
  readonly #overrides: ConfigOverrides;
  readonly #members: MemberTracker;
  #nodes: readonly ListedEngineMember[] = [];
  #flow: KafkaFlowReader | undefined;
  #latenciesMs = new Map<number, number[]>();
  #exported: JmxExporterResult & { atMs: number } = { atMs: 0, conditions: [], faults: new Map(), users: new Map() };
  readonly #acceptsDowntime: (topic: string) => boolean;

  constructor(settings: KafkaSettings, context: IntegrationContext) {
    this.#settings = settings;
    this.#context = context;
    this.#cluster = new KafkaCluster(settings, context);
    this.#health = new BrokerHealth(this.#cluster);
    this.#members = new MemberTracker({
      read: () => this.#cluster.stored.members,
      write: (members) => this.#cluster.persist({ members }),
    });
    this.#overrides = new ConfigOverrides(this.#cluster, () => context.clock.nowMs());
    this.actions = {
      ...kafkaOverrideActions(this.#cluster, this.#overrides, settings.moveBytesPerS),
      ...kafkaActions(this.#cluster, settings.moveBytesPerS, (clientId) => this.#exported.users.get(clientId)),
    };
    const accepted = globsToRegExp(settings.acceptDowntime ?? []);
    this.#acceptsDowntime = (topic) => accepted.test(topic);
  }

  async poll(_signal: AbortSignal, isForEffect: boolean): Promise<PollResult> {
    const nowMs = this.#context.clock.nowMs();
    const state = await this.#cluster.read(isForEffect);
    const { voters, drained } = this.#cluster.stored;
    const { identities, complaints: unreachable } = await this.#observeMembers(state, nowMs);
    // Skip consumer lag before an action: it does not affect the decision, and a slow broker would delay the facts.
    const { queues, samples, ...flow } = await this.#observeGroups(isForEffect ? null : state, nowMs);
    const faults = await this.#health.observe(state, nowMs);
    if (!isForEffect) this.#runBackgroundTasks(state, nowMs);
    // Leave out the partitions that may go down during a restart (`acceptDowntime`). Otherwise a rehearsal on the twin
    // would predict an outage and block the restart.
    const partitions = state.partitions.filter((one) => !hasNoSpareReplica(one) || !this.#acceptsDowntime(one.topic));
    const part = {
      replicaGroups: kafkaReplicaGroupsOf(state, voters, Object.keys(drained).map(Number)),
      queues: queues.map((one) => this.#overrides.withExtensions(one)),
      stages: flow.stages,
      edges: queues.map(
        ({ id }): TopologyEdge => ({
          kind: 'depends-on',
          from: { kind: 'queue', id },
          to: kafkaBrokerGroupEntity,
        }),
      ),
      identities,
      objections: kafkaVetoesOf(state, voters, this.#acceptsDowntime),
      layouts: [kafkaLayoutOf({ ...state, partitions }, voters)],
      complaints: [
        ...unreachable,
        // A directory that went offline because it is full has no disk errors, and moving its replicas may fill the next.
        ...brokerConditions(state).filter(
          ({ entity }) => !faults.some((one) => one.survivesRestart && one.entity.id === entity.id),
        ),
        ...this.#slowBrokersOf(state),
        ...this.#exported.conditions,
        ...flow.complaints,
      ],
      conditions: [
        ...faults,
        ...state.brokers.flatMap(({ id, isListed }) => (isListed && this.#exported.faults.get(id)) || []),
        ...flow.conditions,
      ],
      warnings: kafkaWarningsOf(state),
    };
    const findings = isForEffect ? kafkaFindingsOf(state, voters, this.#settings, this.#acceptsDowntime) : [];
    if (isForEffect) findings.push(...this.#health.findings(state));
    return { part, samples, summary: kafkaSummaryOf(state), findings };
  }

  async describe({ kind, id }: EngineQuerySubject, _signal: AbortSignal, t: Translate): Promise<string[]> {
    const state = await this.#cluster.read();
    if (kind === 'queue')
      return describeConsumerGroupLag(this.#cluster.brokers, state, id, this.#context.clock.nowMs(), t);
    if (state.quorum === null) return [t`the controllers have no quorum: partition metadata from the brokers is stale`];
    const underReplicated = state.partitions.filter((one) => outOfSyncReplicas(one).length > 0);
    const lines = underReplicated.map(
      (one) =>
        t`${partitionKeyOf(one)}: leader ${one.leader}, in-sync replicas (ISR) ${one.inSync} of ${one.replicas}, minimum ${one.minInSync}`,
    );
    if (state.gaps?.quorum !== undefined)
      return [
        ...lines,
        t`${underReplicated.length} of ${state.partitions.length} partitions are under-replicated; the controllers are not visible`,
      ];
    return [
      ...lines,
      t`${underReplicated.length} of ${state.partitions.length} partitions are under-replicated; controller ${state.quorum.leader} is active`,
    ];
  }

  /** @param state null to return the groups as they were last read */
  #observeGroups(state: KafkaState | null, nowMs: number) {
    this.#flow ??= new KafkaFlowReader(this.#cluster, this.#settings);
    return this.#flow.observe(state, nowMs, this.#exported.counters);
  }

  close(): void {
    this.#cluster.brokers.close();
  }

  /**
   * Tracks which brokers and controllers exist, and which are down. Kafka stops listing a stopped broker that has no
   * replicas. That is not reported as a fault if the agent drained the broker or a managed service runs it.
   */
  #observeMembers(state: KafkaState, nowMs: number) {
    const { drained } = this.#cluster.stored;
    const mayLeave = ({ kind, nativeId }: ListedEngineMember) =>
      kind === 'controller' || this.#settings.external || nativeId! in drained;
    const nodes = this.#nodesOf(state);
    const gone = this.#nodes.filter(({ id }) => !nodes.some((one) => one.id === id));
    if (state.quorum !== null) this.#members.retire(gone.filter(mayLeave).map(({ id }) => id));
    this.#nodes = nodes;
    return this.#members.observe(nodes, nowMs);
  }

  /**
   * Lists the brokers and controllers with their liveness. While there is a quorum, the controllers' view of a broker
   * wins, because a failed connection may be the agent's own network problem.
   */
  #nodesOf({ brokers, quorum, gaps }: KafkaState): ListedEngineMember[] {
    const { voters } = this.#cluster.stored;
    const ofBrokers = brokers.map(({ id, address, isListed, tookMs, hasGoneSilent }) => ({
      id: kafkaNodeIdOf(id),
      host: brokerHostOf(address) || (voters.find((one) => one.id === id)?.host ?? ''),
      port: brokerPortOf(address) || undefined,
      nativeId: String(id),
      kind: 'broker',
      role: 'broker' as const,
      isHeard: quorum === null ? tookMs !== null : isListed && !(gaps?.quorum && hasGoneSilent),
    }));
    const dedicatedControllers = voters.filter(({ id }) => !brokers.some((one) => one.id === id));
    return [
      ...ofBrokers,
      ...dedicatedControllers.map(({ id, host, port, isCaughtUp }) => ({
        id: kafkaNodeIdOf(id),
        host,
        port,
        nativeId: String(id),
        kind: 'controller',
        role: 'coordinator' as const,
        isHeard: isCaughtUp,
      })),
    ];
  }

  /**
   * Finds slow brokers by their median recent latency, since every JVM pauses occasionally. A broker that never
   * responds is down, not slow.
   */
  #slowBrokersOf({ brokers, quorum }: KafkaState): EngineCondition[] {
    const listed = brokers.filter(({ isListed }) => isListed && quorum !== null);
    this.#latenciesMs = new Map(
      listed.map(({ id, tookMs }) => [
        id,
        [...(this.#latenciesMs.get(id) ?? []), tookMs ?? timeoutLatencyMs].slice(-latencySamples),
      ]),
    );
    const known = [...this.#latenciesMs].filter(
      ([, all]) => all.length === latencySamples && all.some((ms) => ms < timeoutLatencyMs),
    );
    return findSlowBrokers(new Map(known.map(([id, all]) => [id, upperMedian(all)])), 'requests');
  }

  /**
   * Scrapes the JMX exporters and removes leftover replication throttles, without making the poll wait. Failures are
   * retried on a later poll.
   */
  #runBackgroundTasks(state: KafkaState, nowMs: number): void {
    if (Math.abs(nowMs - this.#exported.atMs) < exportersEveryMs) return;
    this.#exported.atMs = nowMs;
    void Promise.allSettled([
      readJmxExporters(state.brokers, this.#settings).then((exported) =>
        // A scrape that fails does not end a fault.
        Object.assign(this.#exported, exported, { faults: new Map([...this.#exported.faults, ...exported.faults]) }),
      ),
      this.#cluster.restoreThrottles(state),
      this.#overrides.forgetReplaced(state),
    ]);
  }
}
