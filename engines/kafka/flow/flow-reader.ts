import { isNewQuota } from '../../../collectors/shared/consumers/causes/throttled-writes.ts';
import { ConsumerLagTracker, type ConsumerReport } from '../../../collectors/shared/consumers/consumer-lag.ts';
import {
  type BrokerCounters,
  commitsTopic,
  isInternalTopic,
  type LogFacts,
  type TopicFacts,
} from '../../../collectors/shared/consumers/facts.ts';
import type { PartitionCommitTracker } from '../../../collectors/shared/consumers/partition-progress.ts';
import type { KafkaCluster } from '../cluster.ts';
import { isBrokerUp } from '../inventory.ts';
import { leaderSizesOf, readReplicaSizes } from '../log-dirs.ts';
import { isOwnQuota } from '../quotas.ts';
import {
  earliestLocalOffsetTime,
  earliestOffsetTime,
  readConsumerGroups,
  readPartitionOffsetsAtTime,
} from '../read-groups.ts';
import type { KafkaSettings } from '../settings.ts';
import { type KafkaPartition, type KafkaState, partitionKeyOf } from '../state.ts';
import { readWriteTime } from './backlog-details.ts';
import { KafkaClientRules } from './client-rules.ts';
import { readOpenTransactions, TransactionalProducers } from './transactions.ts';

/** Settings, ACLs, sizes and all log starts are read this often, and twice as often while a group is behind. */
const detailsEveryMs = 30_000;
const ageLookupsMax = 2;

type ByTopic = ReadonlyMap<string, readonly KafkaPartition[]>;

/** Reads topics, producers and consumer groups for the consumer analysis. */
export class KafkaFlowReader {
  readonly #cluster: KafkaCluster;
  readonly #lags: ConsumerLagTracker;
  readonly #rules: KafkaClientRules;
  readonly #producers = new TransactionalProducers();
  #starts = new Map<string, number[]>();
  #localStarts = new Map<string, number[]>();
  #sizes = new Map<string, number[]>();
  #writtenAtMs = new Map<string, number>();
  #detailsAtMs = Number.NEGATIVE_INFINITY;
  #details: Promise<void> | null = null;

  constructor(cluster: KafkaCluster, settings: KafkaSettings) {
    const { groups, silencedTopics, throttledTopics } = cluster.stored;
    this.#cluster = cluster;
    this.#lags = new ConsumerLagTracker(settings.groups, groups, silencedTopics, throttledTopics);
    this.#rules = new KafkaClientRules(cluster.brokers);
  }

  /** @param state null to return what was last read */
  async observe(state: KafkaState | null, nowMs: number, counters?: BrokerCounters): Promise<ConsumerReport> {
    const isReadable = state !== null && state.gaps?.groups === undefined;
    const report = isReadable ? await this.#read(state, nowMs, counters) : this.#lags.remembered(nowMs);
    return { ...report, stages: [...this.#producers.stages(), ...report.stages] };
  }

  async #read(state: KafkaState, nowMs: number, counters: BrokerCounters | undefined): Promise<ConsumerReport> {
    const { brokers } = this.#cluster;
    const up = state.brokers.filter(isBrokerUp);
    const visible = state.partitions.filter(({ topic }) => !isInternalTopic(topic));
    const byTopic = Map.groupBy(visible, ({ topic }) => topic);
    const suspects = this.#lags.suspects(nowMs);
    const suspected = [...new Set(suspects.map(({ topic }) => topic))].flatMap((topic) => byTopic.get(topic) ?? []);
    const isFirst = this.#detailsAtMs < 0;
    const isDue = Math.abs(nowMs - this.#detailsAtMs) >= detailsEveryMs / (suspects.length > 0 ? 2 : 1);
    if (isDue) {
      this.#detailsAtMs = nowMs;
      this.#details ??= this.#readDetails(state, byTopic, suspects, nowMs).finally(() => {
        this.#details = null;
      });
    }
    // Read the log starts before the commits, so that records which were read and then deleted never look lost.
    const starts = await readPartitionOffsetsAtTime(brokers, up, isDue ? visible : suspected, earliestOffsetTime);
    this.#starts = isDue ? starts : new Map([...this.#starts, ...starts]);
    const { groups, isComplete, ends } = await readConsumerGroups(brokers, state, this.#lags.query(nowMs), visible);
    const transactions = await readOpenTransactions(brokers, up, suspected, ends);
    // A stall from before a restart is judged at once, which needs the topic's cleanup policy.
    if (isFirst) await this.#details;
    const report = this.#lags.observe(groups, nowMs, isComplete, {
      topics: new Map(
        byTopic.entries().map(([name, own]) => [name, this.#topicFacts(name, own, ends.get(name) ?? [])]),
      ),
      ...availabilityOf(state),
      transactions,
      writtenAtMs: this.#writtenAtMs,
      quotas: this.#rules.quotas,
      writeQuotas: this.#rules.writeQuotas?.filter((one) => !isOwnQuota(one, this.#cluster.stored.clientLimits)),
      restrictions: this.#rules.restrictions,
      counters,
    });
    const { silencedTopics, throttledTopics } = this.#lags;
    this.#cluster.persist({ groups: this.#lags.toStored(), silencedTopics, throttledTopics });
    return report;
  }

  #topicFacts(name: string, own: readonly KafkaPartition[], ends: readonly number[]): TopicFacts {
    // A start beyond the end was read from a topic that has since been created anew.
    if (this.#starts.get(name)?.some((start, index) => start > (ends[index] ?? start))) this.#starts.delete(name);
    const { topicId = '' } = own[0]!;
    return {
      id: /[^0-]/.test(topicId) ? topicId : undefined,
      partitions: own.length,
      leaders: new Set(own.map(({ leader }) => leader)).size,
      ends,
      starts: this.#starts.get(name),
      localStarts: this.#localStarts.get(name),
      sizesBytes: this.#sizes.get(name),
      retention: this.#rules.retention.get(name),
    };
  }

  /** Runs beside the polls, so that a slow answer delays none. Each part tolerates a refusal. */
  async #readDetails(state: KafkaState, byTopic: ByTopic, suspects: readonly PartitionCommitTracker[], nowMs: number) {
    if (state.quorum === null) return;
    const { brokers } = this.#cluster;
    const up = state.brokers.filter(isBrokerUp);
    const partitionOf = (one: PartitionCommitTracker) =>
      byTopic.get(one.topic)?.find(({ index }) => index === one.index);
    const needsAll = this.#rules.writeQuotas?.some((one) => isNewQuota(one, nowMs));
    const names = needsAll ? byTopic.keys() : new Set(suspects.map(({ topic }) => topic));
    const sized = [...names].flatMap((topic) => byTopic.get(topic) ?? []);
    const tiered = sized.filter(({ topic }) => this.#rules.retention.get(topic)?.isTiered);
    [this.#localStarts, this.#sizes] = await Promise.all([
      readPartitionOffsetsAtTime(brokers, up, tiered, earliestLocalOffsetTime),
      readReplicaSizes(brokers, up, sized).then((sizes) => leaderSizesOf(sizes, sized)),
      this.#rules.refresh(state.through, [...byTopic.keys()], nowMs),
      this.#producers.refresh(brokers, up, nowMs),
    ]);
    const keyOf = ({ name, committed }: PartitionCommitTracker) => `${name}@${committed}`;
    const stalled = suspects.filter(
      ({ stalledSinceMs, topic }) => stalledSinceMs !== null && Number.isFinite(this.#rules.retention.get(topic)?.ms),
    );
    const wanted = new Set(stalled.map(keyOf));
    for (const key of this.#writtenAtMs.keys()) if (!wanted.has(key)) this.#writtenAtMs.delete(key);
    const undated = stalled.filter((one) => !this.#writtenAtMs.has(keyOf(one))).sort((a, b) => b.lag - a.lag);
    for (const one of undated.slice(0, ageLookupsMax)) {
      const [key, partition] = [keyOf(one), partitionOf(one)];
      const atMs =
        partition &&
        (await readWriteTime(brokers, up, partition, one, [nowMs - this.#rules.retention.get(one.topic)!.ms!, nowMs]));
      if (atMs !== undefined) this.#writtenAtMs.set(key, atMs);
    }
  }
}

function availabilityOf({ partitions, quorum }: KafkaState): Pick<LogFacts, 'unavailable' | 'commitPartitions'> {
  const failing = partitions.filter(
    (one) => one.leader < 0 || (one.inSync.length < one.minInSync && !one.isMinUnknown),
  );
  if (quorum === null || failing.length === 0) return {};
  return {
    unavailable: new Map(failing.map((one) => [partitionKeyOf(one), one.leader < 0 ? 'offline' : 'under-min-isr'])),
    commitPartitions: partitions.filter(({ topic }) => topic === commitsTopic).length,
  };
}
