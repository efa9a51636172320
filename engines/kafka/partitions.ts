import type { metadataV12 } from '@platformatic/kafka/apis';
import {
  describeConfigs,
  type KafkaApiUnavailability,
  kafkaApiUnavailabilityOf,
  listReassignments,
  throwOnKafkaErrorCode,
} from './apis.ts';
import type { BrokerConnections } from './brokers.ts';
import { observersAmong, parseReplicaPlacement, placementKey, type ReplicaPlacement } from './observers.ts';
import {
  type KafkaPartition,
  kafkaTopicResourceType,
  outOfSyncReplicas,
  partitionKeyOf,
  type UnavailableKafkaCapabilities,
} from './state.ts';

type Topics = metadataV12.MetadataResponse['topics'];

/** Cache time for `min.insync.replicas`. It is always reread before an action. */
const minimumsEveryMs = 30_000;
const topicsPerRequest = 500;
const minimumKey = 'min.insync.replicas';
const unknownTopic = 3;

interface ReadOptions {
  readonly through: string;
  readonly nowMs: number;
  /** If true, no cached value from an earlier poll may be used. */
  readonly isFresh: boolean;
  /**
   * Whether topic configurations and reassignments can be queried. False if the request would hang on an unavailable
   * ZooKeeper or controller.
   */
  readonly canQuery: { readonly configs: boolean; readonly moves: boolean };
}

/** Adds each topic's minimum ISR, and the replicas being added by reassignments, to the partition metadata. */
export class KafkaPartitionReader {
  readonly #brokers: BrokerConnections;
  /** `min.insync.replicas` by topic; NaN if it could not be read. */
  #minimums = new Map<string, number>();
  readonly #placements = new Map<string, ReplicaPlacement | undefined>();
  #minimumsAtMs = Number.NEGATIVE_INFINITY;
  #configsGap: KafkaApiUnavailability | undefined;
  #before: readonly KafkaPartition[] = [];
  #movesBefore: ReadonlyMap<string, readonly number[]> = new Map();

  constructor(brokers: BrokerConnections) {
    this.#brokers = brokers;
  }

  async read(
    topics: Topics,
    options: ReadOptions,
  ): Promise<{ partitions: KafkaPartition[]; gaps: UnavailableKafkaCapabilities }> {
    const names = topics.flatMap(({ name, partitions }) => (partitions.length === 0 ? [] : name!));
    const isCurrent = await this.#refreshMinimums(names, options);
    const listed = topics.flatMap(({ name, topicId, partitions }) => {
      const minimum = isCurrent || !options.isFresh ? this.#minimums.get(name!) : undefined;
      return partitions.map(
        (one): KafkaPartition => ({
          topic: name!,
          topicId,
          index: one.partitionIndex,
          leader: one.leaderId,
          replicas: one.replicaNodes,
          inSync: one.isrNodes,
          offline: one.offlineReplicas,
          observers: observersAmong(one.replicaNodes, this.#placements.get(name!)),
          minInSync: Math.min(one.replicaNodes.length, minimum || one.replicaNodes.length),
          isMinUnknown: !minimum,
        }),
      );
    });
    const { partitions, gap } = await this.#withAdding(listed, options);
    this.#before = partitions;
    return { partitions, gaps: { configs: this.#configsGap, ...(gap && { reassignments: gap }) } };
  }

  /**
   * Rereads each topic's `min.insync.replicas` if due.
   * @returns true if the values were just read
   */
  async #refreshMinimums(
    names: readonly string[],
    { through, nowMs, isFresh, canQuery }: ReadOptions,
  ): Promise<boolean> {
    const isDue = isFresh || Math.abs(nowMs - this.#minimumsAtMs) >= minimumsEveryMs;
    if (!canQuery.configs || (!isDue && names.every((name) => this.#minimums.has(name)))) return false;
    const minimums = new Map(names.map((name) => [name, Number.NaN]));
    let gap: KafkaApiUnavailability | undefined;
    try {
      for (let from = 0; from < names.length; from += topicsPerRequest)
        gap = (await this.#readMinimums(through, names.slice(from, from + topicsPerRequest), minimums)) ?? gap;
    } catch (error) {
      gap = kafkaApiUnavailabilityOf(describeConfigs.name, error);
    }
    this.#configsGap = gap;
    if (gap?.why === 'failed') return false;
    [this.#minimums, this.#minimumsAtMs] = [minimums, nowMs];
    for (const name of this.#placements.keys()) if (!minimums.has(name)) this.#placements.delete(name);
    return true;
  }

  async #readMinimums(
    through: string,
    names: string[],
    into: Map<string, number>,
  ): Promise<KafkaApiUnavailability | undefined> {
    const resources = names.map((resourceName) => ({
      resourceType: kafkaTopicResourceType as 2,
      resourceName,
      configurationKeys: [minimumKey, placementKey],
    }));
    const { results } = await this.#brokers.read(through, (c) => describeConfigs.send(c, resources, false, false));
    for (const { resourceName, configs } of results) {
      const setting = (key: string) => configs.find(({ name }) => name === key)?.value;
      into.set(resourceName, Number(setting(minimumKey)));
      this.#placements.set(resourceName, parseReplicaPlacement(setting(placementKey)));
    }
    const lacking = results.find((one) => one.errorCode !== unknownTopic && !into.get(one.resourceName));
    return lacking && { api: describeConfigs.name, why: lacking.errorCode === 0 ? 'unsupported' : 'denied' };
  }

  async #withAdding(partitions: KafkaPartition[], { through, canQuery }: ReadOptions) {
    const isUnderReplicated = (partition: KafkaPartition) => outOfSyncReplicas(partition).length > 0;
    const movesBefore = this.#movesBefore;
    this.#movesBefore = new Map();
    if (!partitions.some(isUnderReplicated)) return { partitions };
    const marked = (addingOf: (partition: KafkaPartition) => readonly number[] | undefined) =>
      partitions.map((one) => (isUnderReplicated(one) ? { ...one, adding: addingOf(one) } : one));
    if (!canQuery.moves) return { partitions: marked(this.#newReplicas()) };
    try {
      const moves = await this.#readMoves(through);
      this.#movesBefore = moves;
      // Also consult the previous poll's reassignments. One may have finished after the metadata was read, and its new
      // replica would otherwise look out of sync.
      return { partitions: marked((one) => moves.get(partitionKeyOf(one)) ?? movesBefore.get(partitionKeyOf(one))) };
    } catch (error) {
      return { partitions: marked(this.#newReplicas()), gap: kafkaApiUnavailabilityOf(listReassignments.name, error) };
    }
  }

  async #readMoves(through: string): Promise<Map<string, number[]>> {
    const response = await this.#brokers.read(through, (c) => listReassignments.send(c, 2_000, null), 'controllers');
    throwOnKafkaErrorCode(listReassignments.name, response.errorCode);
    return new Map(
      response.topics.flatMap(({ name: topic, partitions }) =>
        partitions.map(({ partitionIndex: index, addingReplicas }) => [
          partitionKeyOf({ topic, index }),
          addingReplicas,
        ]),
      ),
    );
  }

  /**
   * Guesses which replicas a reassignment is adding, when the controller cannot be asked. A replica counts if it
   * appeared since an earlier poll and has never been in sync.
   */
  #newReplicas(): (partition: KafkaPartition) => number[] | undefined {
    const before = new Map(this.#before.map((one) => [partitionKeyOf(one), one]));
    return (partition) => {
      const { replicas, adding = [] } = before.get(partitionKeyOf(partition)) ?? partition;
      const added = partition.replicas.filter(
        (id) => !partition.inSync.includes(id) && (adding.includes(id) || !replicas.includes(id)),
      );
      return added.length === 0 ? undefined : added;
    };
  }
}
