import type { StoredLoss } from './loss-ledger.ts';
import type { StoredStall } from './partition-progress.ts';

/**
 * Consumer group state that is persisted across agent restarts. It must change rarely, since every change is written to
 * disk.
 */
export interface StoredConsumerGroup {
  readonly isInUse: boolean;
  readonly partitions: number;
  /** The group commits offsets without having members. */
  readonly isStandalone: boolean;
  /** Commit interval, rounded to whole minutes and no shorter than the assumed default. */
  readonly intervalMs: number;
  readonly stalled: readonly StoredStall[];
  /** Topics that the group has left. */
  readonly left?: readonly string[];
  /** Partitions in which it falls behind. */
  readonly behind?: readonly string[];
  /** How long it may be away between scheduled runs. */
  readonly pauseMsMax?: number;
  readonly losses?: readonly StoredLoss[];
  readonly hasStoppedEarly?: boolean;
}
