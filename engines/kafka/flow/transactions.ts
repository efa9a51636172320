import type { OpenTransaction } from '../../../collectors/shared/consumers/facts.ts';
import { type Stage, stageEntity } from '../../../model/pipeline/stage.ts';
import { hourMs } from '../../../model/time.ts';
import { describeProducersApi, describeTransactionsApi, listTransactionsApi } from '../apis.ts';
import type { BrokerConnections } from '../brokers.ts';
import { latestOffsetTime, readPartitionOffsetsAtTime } from '../read-groups.ts';
import { groupByTopic, type KafkaBroker, type KafkaPartition, partitionKeyOf } from '../state.ts';

const describedMax = 200;

/** The ongoing transactions that this user may describe (Kafka 3.0 or later), of all producers or the given ones. */
async function readOngoing(brokers: BrokerConnections, up: readonly KafkaBroker[], producerIds: bigint[]) {
  const read = async ({ address }: KafkaBroker) => {
    const listed = await brokers.read(
      address,
      (c) => listTransactionsApi.send(c, ['Ongoing'], producerIds, -1n, null),
      'groups',
    );
    const ids = listed.transactionStates.slice(0, describedMax).map(({ transactionalId }) => transactionalId);
    if (ids.length === 0) return [];
    const { transactionStates } = await brokers.read(address, (c) => describeTransactionsApi.send(c, ids), 'groups');
    return transactionStates.filter(
      ({ errorCode, transactionStartTimeMs }) => errorCode === 0 && transactionStartTimeMs > 0n,
    );
  };
  return (await Promise.all(up.map((one) => read(one).catch(() => [])))).flat();
}

/** By partition, the producer of the oldest open transaction. This needs the Read ACL, which the agent may lack. */
async function readBlockingProducers(
  brokers: BrokerConnections,
  up: readonly KafkaBroker[],
  held: readonly KafkaPartition[],
) {
  const found = new Map<string, bigint>();
  const read = async ({ id, address }: KafkaBroker) => {
    const led = groupByTopic(
      held.filter(({ leader }) => leader === id),
      ({ index }) => index,
    );
    if (led.length === 0) return;
    const requested = led.map(({ name, partitions }) => ({ name, partitionIndexes: partitions }));
    const { topics } = await brokers.read(address, (c) => describeProducersApi.send(c, requested), 'groups');
    for (const { name: topic, partitions } of topics)
      for (const { partitionIndex: index, activeProducers } of partitions) {
        const [oldest] = activeProducers
          .filter((one) => one.currentTxnStartOffset >= 0n)
          .sort((a, b) => Number(a.currentTxnStartOffset - b.currentTxnStartOffset));
        if (oldest) found.set(partitionKeyOf({ topic, index }), oldest.producerId);
      }
  };
  await Promise.allSettled(up.map(read));
  return found;
}

/** By partition, the transaction that holds its last stable offset below its end. */
export async function readOpenTransactions(
  brokers: BrokerConnections,
  up: readonly KafkaBroker[],
  partitions: readonly KafkaPartition[],
  ends: ReadonlyMap<string, readonly number[]>,
): Promise<Map<string, OpenTransaction>> {
  const stable = await readPartitionOffsetsAtTime(brokers, up, partitions, latestOffsetTime, 'read_committed');
  const stableOf = ({ topic, index }: KafkaPartition) => stable.get(topic)?.[index] ?? Number.POSITIVE_INFINITY;
  const held = partitions.filter((one) => stableOf(one) < (ends.get(one.topic)?.[one.index] ?? 0));
  if (held.length === 0) return new Map();
  const producers = await readBlockingProducers(brokers, up, held);
  const ongoing = await readOngoing(brokers, up, producers.size < held.length ? [] : [...new Set(producers.values())]);
  ongoing.sort((a, b) => Number(a.transactionStartTimeMs - b.transactionStartTimeMs));
  return new Map(
    held.map((one): [string, OpenTransaction] => {
      const producerId = producers.get(partitionKeyOf(one));
      const known = ongoing.find(
        (each) =>
          (producerId ?? each.producerId) === each.producerId &&
          each.topics.some(({ topic, partitions }) => topic === one.topic && partitions.includes(one.index)),
      );
      return [
        partitionKeyOf(one),
        {
          offset: stableOf(one),
          ...(producerId !== undefined && { producerId: `${producerId}` }),
          ...(known && {
            transactionalId: known.transactionalId,
            startedAtMs: Number(known.transactionStartTimeMs),
            timeoutMs: known.transactionTimeoutMs,
          }),
        },
      ];
    }),
  );
}

/** Producers as stages. Brokers know a producer's name only if it is transactional. */
export class TransactionalProducers {
  readonly #known = new Map<string, { topics: Set<string>; firstStartMs: bigint; isLasting: boolean; atMs: number }>();

  async refresh(brokers: BrokerConnections, up: readonly KafkaBroker[], nowMs: number): Promise<void> {
    for (const { transactionalId, transactionStartTimeMs: startMs, topics } of await readOngoing(brokers, up, [])) {
      const one = this.#known.get(transactionalId) ?? {
        topics: new Set(),
        firstStartMs: startMs,
        isLasting: false,
        atMs: nowMs,
      };
      for (const { topic } of topics) if (!topic.startsWith('__')) one.topics.add(topic);
      // Flink makes up an id for each checkpoint. Only one that is used again names a producer.
      this.#known.set(transactionalId, { ...one, isLasting: startMs !== one.firstStartMs, atMs: nowMs });
    }
    for (const [id, { atMs, isLasting }] of this.#known)
      if (nowMs - atMs > (isLasting ? hourMs : hourMs / 12)) this.#known.delete(id);
  }

  stages(): Stage[] {
    return [...this.#known]
      .filter(([, { isLasting }]) => isLasting)
      .slice(0, describedMax)
      .map(([name, { topics }]) => ({
        kind: 'producer',
        name,
        entity: stageEntity({ kind: 'producer', name }),
        state: 'running',
        writes: [...topics].map((topic) => ({ kind: 'topic', name: topic })),
      }));
  }
}
