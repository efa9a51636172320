import { dayMs, minuteMs } from '../../../model/time.ts';
import type { TopicFacts } from './facts.ts';
import type { GroupMembership } from './membership.ts';
import { notableRecords, type PartitionCommitTracker } from './partition-progress.ts';

export interface TopicLoss {
  readonly sinceMs: number;
  /** When it last grew; absent until the first poll after a restart. */
  atMs?: number;
  /** Deleted before the group committed them, in partitions where it has since moved on. */
  expired: number;
  /** Deleted ahead of a commit that still stands. */
  pending: number;
  /** How many of those two a consumer may have read without committing them. */
  expiredInDoubt?: number;
  pendingInDoubt?: number;
  /** Still in the log when the group resumed at the log end. It may have read them before its first commit. */
  passed?: number;
  /** Left behind by a reset of the offsets, from which members then resumed. */
  skipped: number;
  /** How far the offsets moved while the group had no members: by a reset, or by a client that needs none. */
  jumped?: number;
  /** A consumer was seen to miss records. Without members, it may otherwise have read them and not committed. */
  isWitnessed?: true;
  /** A running consumer was overtaken, and its commits do not show all that it missed. */
  isLowerBound?: true;
  readonly partitions: Set<string>;
}

export type StoredLoss = Omit<TopicLoss, 'atMs' | 'partitions'> & {
  readonly topic: string;
  readonly partitions: readonly string[];
};

interface Commit {
  readonly committed: number;
  readonly logStart: number;
  readonly membership: GroupMembership;
}

/** The agent keeps the incident open after that. */
const reportedMs = 5 * minuteMs;
/** A jump that nothing has proven or disproven by then is withdrawn. */
const suspectedMs = dayMs;

/** The deleted records that no consumer of the group can have read. */
export function deletedUnread({ expired, pending, expiredInDoubt = 0, pendingInDoubt = 0 }: TopicLoss): number {
  return expired - expiredInDoubt + pending - pendingInDoubt;
}

/** Compaction keeps each key's last value, and Streams purges a repartition topic of what it has read. */
export function canLoseRecords(name: string, facts: TopicFacts | undefined): boolean {
  return facts?.retention?.deletes !== false && !name.endsWith('-repartition');
}

/**
 * Counts the records that one group has lost, by topic. A commit below the log start is not enough: a healthy consumer
 * may have read the records and not yet committed, or hold them in its fetch buffer.
 */
export class LossLedger {
  readonly byTopic = new Map<string, TopicLoss>();

  constructor(stored: readonly StoredLoss[] = []) {
    for (const { topic, partitions, ...loss } of stored)
      this.byTopic.set(topic, { ...loss, partitions: new Set(partitions) });
  }

  toStored(): StoredLoss[] {
    return [...this.byTopic].map(([topic, { atMs, partitions, ...loss }]) => ({
      ...loss,
      topic,
      partitions: [...partitions],
    }));
  }

  /** Call before the partition's tracker sees the new commit. */
  observeCommit(one: PartitionCommitTracker, { committed, logStart, membership }: Commit, nowMs: number): void {
    // Retention may already have passed the new commit too.
    const start = committed < logStart ? one.startBefore(committed) : logStart;
    const expired = start - one.committed;
    const wasBehind = one.trend !== null || one.hasCommittedBelowStart || one.overtakenAtStep !== null;
    const step = one.overtakenAtStep ?? one.lastStep;
    one.overtakenAtStep = null;
    if (expired <= 1 || !one.hasCommit) return;
    const wasAway = one.stalledSinceMs !== null || one.endWhileAbsent !== undefined;
    const wasOvertaken = wasBehind && expired > 2 * step;
    if (!wasAway && !wasOvertaken) return;
    // A consumer that is back may have read what was deleted between its return and its first commit.
    const wasInTime = one.startAtReturn !== undefined && one.startAtReturn - one.committed <= 1;
    if (wasInTime && (one.stalledSinceMs === null || nowMs - one.returnedAtMs < 30_000)) return;
    const resumedAt = one.endWhileAbsent ?? one.end ?? start;
    const isAtEnd = committed >= (one.endWhileAbsent ?? one.endBefore(nowMs - 10_000));
    const loss = this.#of(one, nowMs);
    const passed = isAtEnd ? Math.max(0, Math.min(committed, resumedAt) - start) : 0;
    // A running consumer has read its usual share of the jump.
    const unread = committed - one.committed - (wasAway ? 0 : step);
    const deleted = Math.min(expired, unread);
    loss.expired += deleted;
    loss.passed = (loss.passed ?? 0) + Math.max(0, Math.min(passed, unread - expired));
    // A client that had read on without committing would now be at the log end. A successor says nothing of that.
    const isSuccessor =
      one.endWhileAbsent !== undefined ||
      (membership.members.length > 0 && !membership.hasMemberSince(one.stalledSinceMs ?? nowMs));
    if (!wasAway || (!isAtEnd && !isSuccessor)) loss.isWitnessed = true;
    else loss.expiredInDoubt = (loss.expiredInDoubt ?? 0) + Math.max(0, deleted - one.missed);
    if (wasAway) return;
    loss.isLowerBound = true;
    one.overtakenAtStep = step;
  }

  /** The offset of a group without members moved. Call before the partition's tracker sees it. */
  observeJump(one: PartitionCommitTracker, committed: number, nowMs: number): void {
    const records = committed - one.committed;
    if (!one.hasCommit || one.expired > 0 || records < notableRecords) return;
    const loss = this.#of(one, nowMs);
    loss.jumped = (loss.jumped ?? 0) + records;
  }

  /** Members that resume behind a jump have skipped its records. Further commits without members show a reader. */
  settleJumps({ hasMembers, isStandalone }: { hasMembers: boolean; isStandalone: boolean }, nowMs: number): void {
    for (const loss of this.byTopic.values()) {
      if (loss.jumped && hasMembers) [loss.skipped, loss.atMs] = [loss.skipped + loss.jumped, nowMs];
      if (hasMembers || isStandalone) loss.jumped = 0;
    }
  }

  /** The partition's topic was created anew while the group was behind. */
  observeDeletion(one: PartitionCommitTracker, nowMs: number): void {
    const loss = this.#of(one, nowMs);
    loss.expired += one.lag + one.expired;
    loss.isWitnessed = true;
  }

  /** @param standing the partitions in which the group reads nothing while records are deleted */
  observeStanding(standing: readonly PartitionCommitTracker[], nowMs: number): void {
    for (const loss of this.byTopic.values()) [loss.pending, loss.pendingInDoubt] = [0, 0];
    for (const partition of standing) {
      const loss = this.#of(partition, nowMs);
      loss.pending += partition.expired;
      loss.pendingInDoubt = (loss.pendingInDoubt ?? 0) + Math.max(0, partition.expired - partition.missed);
    }
    for (const [topic, loss] of this.byTopic) {
      loss.atMs ??= nowMs;
      const isOver = nowMs - loss.atMs > (loss.jumped ? suspectedMs : reportedMs);
      if (isOver || loss.expired + loss.pending + loss.skipped + (loss.jumped ?? 0) === 0) this.byTopic.delete(topic);
    }
  }

  #of({ topic, name, stalledSinceMs }: PartitionCommitTracker, nowMs: number): TopicLoss {
    const empty = { sinceMs: stalledSinceMs ?? nowMs, atMs: nowMs, expired: 0, skipped: 0, pending: 0 };
    const loss = this.byTopic.get(topic) ?? { ...empty, partitions: new Set<string>() };
    this.byTopic.set(topic, loss);
    loss.atMs = nowMs;
    loss.partitions.add(name);
    return loss;
  }
}
