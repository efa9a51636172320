import { commitOverdueMs } from '../../model/commit-interval.ts';

/** Until a partition has shown its own: twice this is past Kafka's default `max.poll.interval.ms` of 5 min. */
export const assumedIntervalMs = 150_000;
/** A rebalance after a member was killed stops commits for the session timeout, 45 s by default. */
const stalledMsMin = 60_000;
/** A commit that leaves no older lag than this has caught up. */
const caughtUpMs = 30_000;
const gapsKept = 8;
const marksMax = 100;

/** How one group commits in one partition. Kafka reports neither when it committed nor how old its lag is. */
export class PartitionProgress {
  committed: number;
  /** Undefined until its leader has answered. */
  end: number | undefined;
  /** Set once commits are overdue, until the next one. */
  stalledSinceMs: number | null;
  /** Log ends that have not been committed yet, with when each was first seen. */
  #marks: { end: number; atMs: number }[] = [];
  #hasEndMoved = false;
  #committedAtMs: number | null = null;
  /** Between its last commits. */
  #gapsMs: number[] = [];
  #wasLastGapStalled = false;

  /** @param stalledSinceMs from before a restart of the agent: its lag is that old */
  constructor(committed: number, stalledSinceMs: number | null = null) {
    this.committed = committed;
    this.stalledSinceMs = stalledSinceMs;
    if (stalledSinceMs !== null) this.#marks.push({ end: committed + 2, atMs: stalledSinceMs });
  }

  /** The marker that ends a transaction takes an offset which many clients never commit. */
  get lag(): number {
    const lag = (this.end ?? 0) - this.committed;
    return lag > 1 ? lag : 0;
  }

  /** Null until it has been measured twice: a consumer also commits when it starts or rebalances. */
  get intervalMs(): number | null {
    const longestMs = Math.max(0, ...this.#gapsMs);
    return this.#gapsMs.length >= 2 || longestMs > assumedIntervalMs ? longestMs : null;
  }

  see(committed: number, end: number | undefined, nowMs: number): void {
    const [waitedMs, hasCommitted] = [this.#waitedMs(nowMs), committed !== this.committed];
    this.#hasEndMoved ||= end !== undefined && end > (this.end ?? end);
    this.committed = committed;
    this.end = end ?? this.end;
    const marks = hasCommitted ? this.#marks.filter((mark) => mark.end > committed + 1) : this.#marks;
    if ((this.end ?? 0) > (marks.at(-1)?.end ?? committed + 1)) marks.push({ end: this.end!, atMs: nowMs });
    this.#marks = marks.length > marksMax ? marks.filter((_, i) => i % 2 === 0) : marks;
    if (hasCommitted) this.#noteCommit(waitedMs, nowMs);
    if (end !== undefined && this.lag === 0) this.stalledSinceMs = null;
  }

  /** Nobody is to read it now: whoever is assigned it next starts with a full interval. */
  release(): void {
    this.#marks = [];
    this.#committedAtMs = null;
    this.stalledSinceMs = null;
  }

  ageMs(nowMs: number): number {
    return nowMs - (this.#marks[0]?.atMs ?? nowMs);
  }

  /**
   * @param fallbackMs interval to go by while its own is unknown
   * @param withinMs   overrides the interval where nobody is left to commit
   */
  checkStalled(nowMs: number, fallbackMs: number, withinMs = Number.POSITIVE_INFINITY): void {
    const overdueMs = Math.max(stalledMsMin, commitOverdueMs(this.intervalMs ?? fallbackMs));
    const waitedMs = this.#waitedMs(nowMs);
    if (this.#hasEndMoved && waitedMs >= Math.min(withinMs, overdueMs)) this.stalledSinceMs ??= nowMs - waitedMs;
  }

  /** For how long there has been something to commit, and no commit. */
  #waitedMs(nowMs: number): number {
    return Math.min(this.ageMs(nowMs), nowMs - (this.#committedAtMs ?? Number.NEGATIVE_INFINITY));
  }

  #noteCommit(waitedMs: number, nowMs: number): void {
    const wasStalled = this.stalledSinceMs !== null;
    // An outage is no interval. Two such gaps in a row that each end caught up are how this group commits.
    const isHabit = !wasStalled || (this.#wasLastGapStalled && this.ageMs(nowMs) < caughtUpMs);
    if (this.#committedAtMs !== null && isHabit) {
      // A long gap with nothing to commit says nothing either.
      const gapMs = Math.min(nowMs - this.#committedAtMs, Math.max(waitedMs, assumedIntervalMs));
      this.#gapsMs = [...this.#gapsMs, gapMs].slice(-gapsKept);
    }
    this.#wasLastGapStalled = wasStalled;
    this.#committedAtMs = nowMs;
    this.#hasEndMoved = false;
    this.stalledSinceMs = null;
  }
}
