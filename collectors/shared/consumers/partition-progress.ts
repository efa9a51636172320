import { commitOverdueMs } from '../../../model/pipeline/commit-interval.ts';
import { CommitStyle } from './commit-style.ts';
import { type OpenTransaction, topicOfPartition } from './facts.ts';
import { LagTrend } from './lag-trend.ts';
import { LongestPause } from './longest-pause.ts';
import { isAtLastStableOffset, TransactionWait } from './transaction-wait.ts';

/**
 * How often a consumer is assumed to commit offsets until that has been measured. It is half of Kafka's default
 * `max.poll.interval.ms` of 5 min.
 */
export const assumedCommitIntervalMs = 150_000;
/**
 * A consumer counts as stalled after at least this long without a commit. That outlasts the rebalance after a consumer
 * is killed, which takes 45 s by default.
 */
export const stalledMsMin = 60_000;
/** A consumer counts as caught up after a commit if its oldest unread record is younger than this. */
const caughtUpMs = 30_000;
/** A commit that leaves records this old unread starts a measurement of the lag's trend. */
export const trailingMs = 10_000;
/** Smaller lags and rewinds are ordinary. */
export const notableRecords = 50;
const gapsMax = 8;
const marksMax = 100;

/** `leftAtEnd` is the log end at which the group lost its members. */
export type StoredStall = readonly [partition: string, committed: number, sinceMs: number, leftAtEnd?: number];

/**
 * Tracks one consumer group's commits on one partition. It infers commit times and the age of the lag from successive
 * polls, because Kafka reports neither.
 */
export class PartitionCommitTracker {
  readonly name: string;
  readonly topic: string;
  readonly index: number;
  committed: number;
  /** If false, `committed` is the log end at which the agent first saw that the group should read the partition. */
  hasCommit = true;
  /** Log start offset. */
  start = 0;
  /** The commit was once seen inside the log, so it is no leftover from long ago. */
  wasInLog = false;
  hasCommittedBelowStart = false;
  /** How far the last commit advanced. */
  lastStep = 0;
  /** While each commit jumps over deleted records, how far a commit advanced before that began. */
  overtakenAtStep: number | null = null;
  /** The log end when the group last had no members, and the log start when they were back. A commit clears both. */
  endWhileAbsent: number | undefined;
  startAtReturn: number | undefined;
  returnedAtMs = 0;
  /**
   * Records since the commit that were written and deleted while the group had no members. What was in the log while it
   * had some may have been read without a commit.
   */
  missed = 0;
  readonly commitStyle = new CommitStyle();
  trend: LagTrend | null = null;
  /** It was falling behind when the agent restarted, and no new measurement has begun. */
  wasLosing = false;
  /** Set until the consumer has read again what it had read before. */
  rewound: { readonly atMs: number; readonly from: number; readonly to: number } | null = null;
  beyondEndSinceMs: number | null = null;
  /** Log end offset; undefined until the partition's leader has responded. */
  end: number | undefined;
  /** Set when commits are overdue, and cleared by the next commit. */
  stalledSinceMs: number | null;
  /**
   * Log end offsets that the group has not yet reached, each with the time when it was first seen. The oldest gives the
   * age of the lag.
   */
  #marks: { end: number; atMs: number }[] = [];
  /** The log starts that were seen beyond the commit. */
  #passedStarts: number[] = [];
  /** While the group has no members: the log end when that began, and what it had missed in earlier absences. */
  #absence: { readonly fromEnd: number; readonly missedBefore: number } | undefined;
  #hasEndMoved = false;
  #committedAtMs: number | null = null;
  /** Intervals between the most recent commits. */
  #gapsMs: number[] = [];
  #wasLastGapStalled = false;
  /** A reader of batches commits many times between two pauses. */
  readonly #longestGap = new LongestPause();
  readonly #transactions = new TransactionWait();

  /** @param stalledSinceMs start of a stall that began before the agent restarted; the lag is at least that old */
  constructor(name: string, committed: number, stalledSinceMs: number | null = null, leftAtEnd?: number) {
    this.name = name;
    this.topic = topicOfPartition(name);
    this.index = Number(name.slice(this.topic.length + 1));
    this.wasInLog = stalledSinceMs !== null;
    this.committed = committed;
    this.stalledSinceMs = stalledSinceMs;
    if (stalledSinceMs !== null) this.#marks.push({ end: committed + 2, atMs: stalledSinceMs });
    if (leftAtEnd !== undefined) this.#absence = { fromEnd: leftAtEnd, missedBefore: 0 };
  }

  /** The constructor's arguments after a restart of the agent, if the partition is stalled. */
  storedStalls(): StoredStall[] {
    if (this.stalledSinceMs === null) return [];
    const stall = [this.name, this.committed, this.stalledSinceMs] as const;
    return [this.#absence ? [...stall, this.#absence.fromEnd] : stall];
  }

  /** A lag of 1 counts as 0: a transaction's end marker takes an offset that many clients never commit. */
  get lag(): number {
    const lag = (this.end ?? 0) - Math.max(this.committed, this.start);
    return lag > 1 ? lag : 0;
  }

  /** The records between the commit and the log start. They are gone, and so no backlog. */
  get expired(): number {
    return this.hasCommit && this.start - this.committed > 1 ? this.start - this.committed : 0;
  }

  get committedAtMs(): number | null {
    return this.#committedAtMs;
  }

  isFallingBehind(nowMs: number): boolean {
    return this.trend?.isLosing === true && this.lag >= notableRecords && this.ageMs(nowMs) >= caughtUpMs;
  }

  /** The log end at a time since the oldest unread record was written. */
  endBefore(atMs: number): number {
    return this.#marks.findLast((mark) => mark.atMs <= atMs)?.end ?? this.end ?? 0;
  }

  /** The log start at which a consumer that now commits this offset can have resumed. */
  startBefore(offset: number): number {
    return this.#passedStarts.findLast((start) => start <= offset) ?? this.committed;
  }

  observeStart(start: number): void {
    if (start > Math.max(this.start, this.committed))
      this.#passedStarts = [...this.#passedStarts.slice(1 - marksMax), start];
    this.start = start;
    this.wasInLog ||= this.expired === 0;
  }

  /** @param state of a group that has members when it runs */
  observePresence(state: string, nowMs: number): void {
    const isJoining = this.endWhileAbsent !== undefined && this.startAtReturn === undefined;
    if (state === 'Empty') [this.endWhileAbsent, this.startAtReturn] = [this.end, undefined];
    else if (isJoining && state !== 'Stable') this.endWhileAbsent = this.end;
    else if (isJoining) [this.startAtReturn, this.returnedAtMs] = [this.start, nowMs];
    if (state !== 'Empty') this.#absence = undefined;
    else if (this.end !== undefined) this.#absence ??= { fromEnd: this.end, missedBefore: this.missed };
    if (this.#absence === undefined) return;
    const { fromEnd, missedBefore } = this.#absence;
    this.missed = missedBefore + Math.max(0, this.start - Math.max(fromEnd, this.committed));
  }

  /**
   * The longest recent interval between the consumer's commits. Null until there are two measurements or one long one,
   * because a single short interval may come from a startup or rebalance.
   */
  get intervalMs(): number | null {
    const longestMs = Math.max(
      this.#longestGap.ms > assumedCommitIntervalMs ? this.#longestGap.ms : 0,
      ...this.#gapsMs,
    );
    return this.#gapsMs.length >= 2 || longestMs > assumedCommitIntervalMs ? longestMs : null;
  }

  observe(committed: number, end: number | undefined, nowMs: number): void {
    const [waitedMs, hasCommitted] = [this.waitedMs(nowMs), committed !== this.committed];
    this.#hasEndMoved ||= end !== undefined && end > (this.end ?? end);
    if (hasCommitted) {
      const wasStall = this.stalledSinceMs !== null;
      this.#transactions.observeCommit({ offset: committed, end, ageMs: this.ageMs(nowMs), wasStall }, nowMs);
      if (this.#committedAtMs !== null) this.#longestGap.observe(waitedMs, nowMs, wasStall);
      this.commitStyle.observeCommit(committed, end);
      this.#recordStep(committed, nowMs);
    }
    // A commit that moves may be ahead only because the log end was read first.
    const isBeyondEnd = !hasCommitted && this.hasCommit && committed > (end ?? committed) + 1;
    this.beyondEndSinceMs = isBeyondEnd ? (this.beyondEndSinceMs ?? nowMs) : null;
    this.committed = committed;
    this.end = end ?? this.end;
    const marks = hasCommitted ? this.#marks.filter((mark) => mark.end > committed + 1) : this.#marks;
    if ((this.end ?? 0) > (marks.at(-1)?.end ?? committed + 1)) marks.push({ end: this.end!, atMs: nowMs });
    this.#marks = marks.length > marksMax ? marks.filter((_, i) => i % 2 === 0) : marks;
    if (hasCommitted) this.#recordCommit(waitedMs, nowMs);
    if (end !== undefined && this.lag + this.expired === 0) this.stalledSinceMs = null;
  }

  /**
   * Resets tracking when the partition is unassigned, so that its next consumer gets a full commit interval before
   * counting as stalled.
   */
  release(): void {
    this.#marks = [];
    this.trend = null;
    this.rewound = null;
    this.overtakenAtStep = null;
    this.endWhileAbsent = undefined;
    [this.#absence, this.missed] = [undefined, 0];
    this.#committedAtMs = null;
    this.stalledSinceMs = null;
  }

  ageMs(nowMs: number): number {
    return nowMs - (this.#marks[0]?.atMs ?? nowMs);
  }

  /**
   * Marks the partition as stalled if new records have waited too long without a commit.
   * @param fallbackMs commit interval to assume until this partition's has been measured
   * @param withinMs a shorter time limit, for a consumer group that has lost all its members
   */
  checkStalled(nowMs: number, fallbackMs: number, withinMs = Number.POSITIVE_INFINITY): void {
    const overdueMs = this.overdueMs(fallbackMs);
    const waitedMs = this.waitedMs(nowMs);
    if (this.#hasEndMoved && waitedMs >= Math.min(withinMs, overdueMs)) this.stalledSinceMs ??= nowMs - waitedMs;
  }

  /**
   * Whether the reader is caught up with a producer whose transaction is on time. When that ends, the reader has its
   * usual time to commit.
   */
  awaitsTransaction(open: OpenTransaction | undefined, nowMs: number, fallbackMs: number): boolean {
    if (open) this.commitStyle.observeTransaction(this.committed, open);
    if (open && isAtLastStableOffset(this, open)) return this.#transactions.observeWait(open, this.ageMs(nowMs), nowMs);
    const { last } = this.#transactions;
    return last !== null && nowMs - last.atMs < this.overdueMs(fallbackMs);
  }

  /** How old records may get in a transaction; 0 unless the reader has waited for one lately. */
  transactionLimitMs(nowMs: number): number {
    const { last } = this.#transactions;
    return last !== null && nowMs - last.atMs < last.limitMs ? last.limitMs : 0;
  }

  overdueMs(fallbackMs: number): number {
    return Math.max(stalledMsMin, commitOverdueMs(this.intervalMs ?? fallbackMs));
  }

  /** How long records have been waiting without a commit. */
  waitedMs(nowMs: number): number {
    return Math.min(this.ageMs(nowMs), nowMs - (this.#committedAtMs ?? Number.NEGATIVE_INFINITY));
  }

  #recordStep(committed: number, nowMs: number): void {
    const from = this.committed;
    if (this.hasCommit && from - committed >= notableRecords && from <= (this.end ?? from) + 1)
      this.rewound = { atMs: nowMs, from, to: committed };
    else if (committed >= (this.rewound?.from ?? 0)) this.rewound = null;
    this.#passedStarts.length = 0;
    this.lastStep = Math.max(0, committed - from);
    this.hasCommittedBelowStart = committed < this.start;
    this.endWhileAbsent = undefined;
    this.startAtReturn = undefined;
    [this.#absence, this.missed] = [undefined, 0];
  }

  #recordCommit(waitedMs: number, nowMs: number): void {
    const ageMs = this.ageMs(nowMs);
    if (ageMs < trailingMs || this.end === undefined) this.trend = null;
    else if (this.trend === null) this.trend = new LagTrend(this.committed, this.end, nowMs, ageMs, this.wasLosing);
    else this.trend.observe(this.committed, this.end, nowMs);
    this.wasLosing &&= this.trend === null && this.lag >= notableRecords;
    const wasStalled = this.stalledSinceMs !== null;
    // The time spent in a stall does not count as a normal commit interval. But if the consumer stalled twice in a row
    // and is now caught up, it just commits rarely, so the interval counts.
    const isRegularGap = !wasStalled || (this.#wasLastGapStalled && this.ageMs(nowMs) < caughtUpMs);
    if (this.#committedAtMs !== null && isRegularGap) {
      // Cap the measured interval, so that idle time with nothing to commit does not inflate it.
      const gapMs = Math.min(nowMs - this.#committedAtMs, Math.max(waitedMs, assumedCommitIntervalMs));
      this.#gapsMs = [...this.#gapsMs, gapMs].slice(-gapsMax);
    }
    this.#wasLastGapStalled = wasStalled;
    this.#committedAtMs = nowMs;
    this.#hasEndMoved = false;
    this.stalledSinceMs = null;
  }
}
