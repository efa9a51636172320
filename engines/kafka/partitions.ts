import type { metadataV12 } from '@platformatic/kafka';
import { describeConfigs, expectNoError, type Gap, gapOf, listReassignments } from './apis.ts';
import type { Brokers } from './brokers.ts';
import { type Gaps, keyOf, type Partition, topicResource } from './state.ts';

type Topics = metadataV12.MetadataResponse['topics'];

/** An action reads them again. */
const minimumsEveryMs = 30_000;
const topicsPerRequest = 500;
const minimumKey = 'min.insync.replicas';
const unknownTopic = 3;

interface Reading {
  readonly through: string;
  readonly nowMs: number;
  /** Nothing may come from an earlier poll. */
  readonly isFresh: boolean;
  /** False where the request would wait for ZooKeeper or for a controller. */
  readonly mayAsk: { readonly configs: boolean; readonly moves: boolean };
}

/** Completes the partitions of the metadata with each topic's minimum ISR, and with the replicas that are being added. */
export class PartitionReader {
  readonly #brokers: Brokers;
  /** NaN where it could not be read. */
  #minimums = new Map<string, number>();
  #minimumsAtMs = Number.NEGATIVE_INFINITY;
  #configsGap: Gap | undefined;
  #before: readonly Partition[] = [];
  #movesBefore: ReadonlyMap<string, readonly number[]> = new Map();

  constructor(brokers: Brokers) {
    this.#brokers = brokers;
  }

  async read(topics: Topics, reading: Reading): Promise<{ partitions: Partition[]; gaps: Gaps }> {
    const names = topics.flatMap(({ name, partitions }) => (partitions.length === 0 ? [] : name!));
    const isCurrent = await this.#refreshMinimums(names, reading);
    const listed = topics.flatMap(({ name, partitions }) => {
      const minimum = isCurrent || !reading.isFresh ? this.#minimums.get(name!) : undefined;
      return partitions.map(
        (one): Partition => ({
          topic: name!,
          index: one.partitionIndex,
          leader: one.leaderId,
          replicas: one.replicaNodes,
          inSync: one.isrNodes,
          offline: one.offlineReplicas,
          minInSync: Math.min(one.replicaNodes.length, minimum || one.replicaNodes.length),
          isMinUnknown: !minimum,
        }),
      );
    });
    const { partitions, gap } = await this.#withAdding(listed, reading);
    this.#before = partitions;
    return { partitions, gaps: { configs: this.#configsGap, ...(gap && { reassignments: gap }) } };
  }

  /** @returns whether they have just been read */
  async #refreshMinimums(names: readonly string[], { through, nowMs, isFresh, mayAsk }: Reading): Promise<boolean> {
    const isDue = isFresh || nowMs - this.#minimumsAtMs >= minimumsEveryMs;
    if (!mayAsk.configs || (!isDue && names.every((name) => this.#minimums.has(name)))) return false;
    const minimums = new Map(names.map((name) => [name, Number.NaN]));
    let gap: Gap | undefined;
    try {
      for (let from = 0; from < names.length; from += topicsPerRequest)
        gap = (await this.#readMinimums(through, names.slice(from, from + topicsPerRequest), minimums)) ?? gap;
    } catch (error) {
      gap = gapOf(describeConfigs.name, error);
    }
    this.#configsGap = gap;
    if (gap?.why === 'failed') return false;
    [this.#minimums, this.#minimumsAtMs] = [minimums, nowMs];
    return true;
  }

  async #readMinimums(through: string, names: string[], into: Map<string, number>): Promise<Gap | undefined> {
    const asked = names.map((resourceName) => ({
      resourceType: topicResource as 2,
      resourceName,
      configurationKeys: [minimumKey],
    }));
    const { results } = await this.#brokers.read(through, (c) => describeConfigs.send(c, asked, false, false));
    for (const { resourceName, configs } of results)
      into.set(resourceName, Number(configs.find(({ name }) => name === minimumKey)?.value));
    const lacking = results.find((one) => one.errorCode !== unknownTopic && !into.get(one.resourceName));
    return lacking && { api: describeConfigs.name, why: lacking.errorCode === 0 ? 'unsupported' : 'denied' };
  }

  async #withAdding(partitions: Partition[], { through, mayAsk }: Reading) {
    const isShort = ({ inSync, replicas }: Partition) => inSync.length < replicas.length;
    const movesBefore = this.#movesBefore;
    this.#movesBefore = new Map();
    if (!partitions.some(isShort)) return { partitions };
    const marked = (addingOf: (partition: Partition) => readonly number[] | undefined) =>
      partitions.map((one) => (isShort(one) ? { ...one, adding: addingOf(one) } : one));
    if (!mayAsk.moves) return { partitions: marked(this.#newReplicas()) };
    try {
      const moves = await this.#readMoves(through);
      this.#movesBefore = moves;
      // A move may have ended between the metadata and this answer.
      return { partitions: marked((one) => moves.get(keyOf(one)) ?? movesBefore.get(keyOf(one))) };
    } catch (error) {
      return { partitions: marked(this.#newReplicas()), gap: gapOf(listReassignments.name, error) };
    }
  }

  async #readMoves(through: string): Promise<Map<string, number[]>> {
    const response = await this.#brokers.read(through, (c) => listReassignments.send(c, 2_000, null), 'controllers');
    expectNoError(listReassignments.name, response.errorCode);
    return new Map(
      response.topics.flatMap(({ name: topic, partitions }) =>
        partitions.map(({ partitionIndex: index, addingReplicas }) => [keyOf({ topic, index }), addingReplicas]),
      ),
    );
  }

  /** Where the controller cannot be asked: a replica that has appeared, and has not been in sync since, is being added. */
  #newReplicas(): (partition: Partition) => number[] | undefined {
    const before = new Map(this.#before.map((one) => [keyOf(one), one]));
    return (partition) => {
      const { replicas, adding = [] } = before.get(keyOf(partition)) ?? partition;
      const added = partition.replicas.filter(
        (id) => !partition.inSync.includes(id) && (adding.includes(id) || !replicas.includes(id)),
      );
      return added.length === 0 ? undefined : added;
    };
  }
}
