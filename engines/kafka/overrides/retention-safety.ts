import type { RetentionSetting } from '../../../model/actions/overrides.ts';
import { nearlyUsedRatio } from '../../../model/prediction/warning.ts';
import { formatBytes } from '../health/condition.ts';
import { diskUsagesOf, type ReplicaSizes } from '../log-dirs.ts';
import { type KafkaBroker, type KafkaPartition, partitionKeyOf } from '../state.ts';

/* Unknown numbers are NaN, and every comparison here is written so that NaN refuses. */

export interface PartitionLog extends KafkaPartition {
  readonly start: number;
  readonly end: number;
  /** The first offset within the time that was asked for; `end` if there is none. */
  readonly firstRecent: number;
  /** On the leader's disk, from `localStart` on. Earlier records of a tiered topic are in remote storage. */
  readonly bytes: number;
  readonly localStart: number;
}

/** Negative values mean no limit, as in Kafka. */
export type RetentionLimits = Readonly<Record<RetentionSetting, number>>;

/**
 * How much a partition may still grow under new limits, at the higher of its recent and its average write rate.
 * @param spans the time in which the records from `firstRecent` were written, and the time that the log covers
 */
export function growthBytesOf(
  log: PartitionLog,
  limits: RetentionLimits,
  spans: { readonly recentMs: number; readonly keptMs: number },
): number {
  const { start, end, firstRecent, bytes } = log;
  const recentBytes = (bytes * (end - firstRecent)) / Math.max(1, end - log.localStart);
  const perMs = Math.max(recentBytes / spans.recentMs, bytes / spans.keptMs);
  // Under a size limit, the log may cover far less than either span.
  const isCutBySize = limits['retention.bytes'] >= 0 && firstRecent <= start;
  const byTime = limits['retention.ms'] < 0 || isCutBySize ? Number.POSITIVE_INFINITY : perMs * limits['retention.ms'];
  const bySize = limits['retention.bytes'] < 0 ? Number.POSITIVE_INFINITY : limits['retention.bytes'];
  return Math.max(0, Math.min(byTime, bySize) - bytes);
}

/** Why the brokers' disks cannot take this growth; null if they can. */
export function whyDisksCannotTake(
  growths: readonly (KafkaPartition & { readonly growthBytes: number })[],
  brokers: readonly KafkaBroker[],
  sizes: ReplicaSizes,
): string | null {
  for (const broker of brokers) {
    const disks = diskUsagesOf(broker);
    const added = new Map<string, number>();
    for (const one of growths.filter(({ replicas }) => replicas.includes(broker.id))) {
      const disk = disks.find(({ logDir }) => logDir === sizes.get(broker.id)?.get(partitionKeyOf(one))?.logDir);
      if (disk === undefined || Number.isNaN(one.growthBytes))
        return `the size of ${partitionKeyOf(one)} or the free space of broker ${broker.id} is unknown`;
      // Log directories with the same figures are on one volume.
      const volume = `${disk.totalBytes} ${disk.usedRatio.toFixed(3)}`;
      const bytes = (added.get(volume) ?? 0) + one.growthBytes;
      added.set(volume, bytes);
      if (disk.totalBytes - disk.freeBytes + bytes > nearlyUsedRatio * disk.totalBytes)
        return `${disk.logDir} of broker ${broker.id} has ${formatBytes(disk.freeBytes)} free; another ${formatBytes(bytes)} would make it more than ${100 * nearlyUsedRatio} % full`;
    }
  }
  return null;
}

/** A limit is restored only if unread records take at most this share of it, so that they do not expire just after. */
export const unreadShareMax = 0.5;

/**
 * Whether all that a group has not read stays well within a limit.
 * @param log for `retention.ms`, read for `unreadShareMax` of the limit
 * @param batchBytesMax `max.message.bytes`; the brokers do not tell the size of the unread records
 */
export function keepsUnreadRecords(
  log: PartitionLog,
  committed: number,
  limit: { readonly key: string; readonly value: number },
  batchBytesMax: number,
): boolean {
  // A commit beyond the end belongs to an earlier log.
  const next = committed > log.end ? log.start : Math.max(log.start, committed);
  if (limit.key === 'retention.ms') return next >= log.firstRecent;
  const logBytes = next >= log.localStart ? log.bytes : Number.POSITIVE_INFINITY;
  return Math.min(logBytes, (log.end - next) * batchBytesMax) <= unreadShareMax * limit.value;
}
