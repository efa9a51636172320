import type { PartitionCommitTracker } from '../../../collectors/shared/consumers/partition-progress.ts';
import type { BrokerConnections } from '../brokers.ts';
import { readPartitionOffsetsAtTime } from '../read-groups.ts';
import type { KafkaBroker, KafkaPartition } from '../state.ts';

/** Finds a record's age to within a thousandth of the retention time. */
const bisections = 10;

/**
 * The time by which the record at a commit had been written. It bisects the broker's time index, which needs only the
 * Describe ACL, whereas reading the record would need Read. Undefined if the leader does not answer.
 */
export async function readWriteTime(
  brokers: BrokerConnections,
  up: readonly KafkaBroker[],
  partition: KafkaPartition,
  { committed }: Pick<PartitionCommitTracker, 'committed'>,
  [fromMs, toMs]: readonly [number, number],
): Promise<number | undefined> {
  let [earlyMs, lateMs] = [Math.max(0, fromMs), toMs];
  for (let step = 0; step < bisections; step++) {
    const atMs = (earlyMs + lateMs) / 2;
    const first = (await readPartitionOffsetsAtTime(brokers, up, [partition], atMs)).get(partition.topic)?.[
      partition.index
    ];
    if (first === undefined) return undefined;
    // The offset at the commit may be an old transaction marker.
    if (first < 0 || first > committed + 1) lateMs = atMs;
    else earlyMs = atMs;
  }
  return lateMs;
}
