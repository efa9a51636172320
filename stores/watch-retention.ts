import { clockSettlesMs } from '../agent/knowledge/clock-steps.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import type { Clock, Timer } from '../agent/ports.ts';
import type { JournalRow } from '../model/record.ts';
import { dayMs, minuteMs } from '../model/time.ts';
import type { ErasableJournal } from './journal-sqlite.ts';
import { applyJournalRetention } from './retention.ts';

/** The pause between batches, in which the loop runs and the lease is renewed. */
const batchPauseMs = 5_000;

export interface RetentionOptions {
  readonly clock: Clock;
  readonly timer: Timer;
  /** Age at which the content of rows is erased, in ms. */
  readonly keepMs: number;
  /** For how long nothing had been journalled before this start. Nobody watched the clock in that time. */
  readonly gapMs: number;
  /** Returns the current state derived from the journal. */
  readonly knowledge: () => Knowledge;
  /** Called at each sweep with the time before which nothing may be kept. */
  readonly onSweep?: (beforeMs: number) => void;
  /** Called with the erasure records after an erasure. */
  readonly onErased: (rows: readonly JournalRow[]) => void;
}

/**
 * Applies retention to an open journal after a minute, and then daily, but not within a day of a clock step.
 * @returns a function that stops it
 */
export function scheduleJournalRetention(journal: ErasableJournal, options: RetentionOptions): () => void {
  const { clock, timer, keepMs, gapMs, knowledge, onErased } = options;
  let cancel = () => {};
  const sweepIn = (delayMs: number, fromSeq: number, doubtMs: number) => {
    const dueAtMs = clock.nowMs() + delayMs;
    cancel = timer.setAt(dueAtMs, () => {
      const nowMs = clock.nowMs();
      const steppedAtMs = knowledge().clockSteps?.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY;
      // Timers count elapsed time, so one that fires far from its time has seen a step.
      if (nowMs - steppedAtMs < clockSettlesMs || Math.abs(nowMs - dueAtMs) > minuteMs) return sweepIn(dayMs, 1, 0);
      if (fromSeq === 1) options.onSweep?.(nowMs - keepMs - doubtMs);
      const { seq } = journal.head();
      const last = applyJournalRetention(journal, knowledge(), { keepMs, nowMs, fromSeq, doubtMs }).at(-1);
      if (last === undefined) return sweepIn(dayMs, 1, 0);
      onErased([...journal.read(seq + 1)]);
      // All batches of a sweep erase up to the same time, or it would never end.
      sweepIn(batchPauseMs, last[1] + 1, doubtMs + batchPauseMs);
    });
  };
  sweepIn(minuteMs, 1, Math.max(0, gapMs));
  return () => cancel();
}
