import { commitOverdueMs } from '../../../model/pipeline/commit-interval.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { OpenTransaction } from './facts.ts';
import { LongestPause } from './longest-pause.ts';

/** Markers of earlier transactions may lie between a commit and the last stable offset. */
const markersMax = 3;
/** Two exporters are scraped at different times. */
const scrapeSkewRatio = 0.4;
/** The default of `transaction.max.timeout.ms`. */
const assumedTimeoutMs = 15 * minuteMs;
/** A transaction that has used more of its timeout is about to be aborted. */
const timeoutRatio = 0.75;

interface Position {
  readonly committed: number;
  readonly lag: number;
  readonly hasCommit: boolean;
}

/** Whether a reader has read all that the open transaction lets it see. */
export function isAtLastStableOffset({ committed, lag, hasCommit }: Position, open: OpenTransaction = {}): boolean {
  const { offset, heldBack = 0 } = open;
  if (offset === undefined) return heldBack > 0 && Math.abs(lag - heldBack) <= scrapeSkewRatio * lag;
  return (committed <= offset || !hasCommit) && offset - committed <= markersMax;
}

/**
 * How long a partition's reader may wait for a transaction. Brokers keep no history of transactions, so the producers'
 * rhythm is taken from how old records get before they are read.
 */
export class TransactionWait {
  /** When the reader last waited for a transaction that was on time, and how long that one was allowed to take. */
  last: { readonly atMs: number; readonly limitMs: number } | null = null;
  readonly #usual = new LongestPause();
  /** The log end at the first commit. Only a transaction beyond it was watched from its beginning. */
  #firstEnd: number | undefined;
  #isRhythmKnown = false;

  /** @param ageMs of the oldest record that the commit covers */
  observeCommit(commit: { offset: number; end: number | undefined; ageMs: number; wasStall: boolean }, nowMs: number) {
    this.#firstEnd ??= commit.end;
    this.#isRhythmKnown ||= commit.offset > (this.#firstEnd ?? commit.offset) + markersMax;
    this.#usual.observe(commit.ageMs, nowMs, commit.wasStall);
  }

  /**
   * Notes that the reader waits for this transaction.
   * @returns whether the transaction is on time
   */
  observeWait({ startedAtMs, timeoutMs = assumedTimeoutMs }: OpenTransaction, ageMs: number, nowMs: number): boolean {
    const usualMs = this.#usual.ms;
    const nearTimeoutMs = timeoutRatio * Math.min(timeoutMs, hourMs);
    const limitMs = this.#isRhythmKnown
      ? Math.min(commitOverdueMs(usualMs), Math.max(nearTimeoutMs, usualMs / timeoutRatio))
      : nearTimeoutMs;
    // On a quiet partition a transaction is older than its first record, so its own age counts only against the timeout.
    const isOnTime = ageMs < limitMs && nowMs - (startedAtMs ?? nowMs) < timeoutMs;
    this.last = isOnTime ? { atMs: nowMs, limitMs } : null;
    return isOnTime;
  }
}
