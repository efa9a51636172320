import { applyRecordToKnowledge, type Knowledge } from '../agent/knowledge/knowledge.ts';
import type { Timer } from '../agent/ports.ts';
import { whenJournalDurable } from '../agent/shell.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import type { JournalRow } from '../model/record.ts';
import { removeJournalCopiesBefore } from '../stores/journal-copies.ts';
import { catchDiskError } from '../stores/journal-error.ts';
import type { ErasableJournal } from '../stores/journal-sqlite.ts';
import { scheduleJournalRetention } from '../stores/watch-retention.ts';
import type { LeadershipOptions } from './daemon-options.ts';

interface ActiveJournal {
  readonly journal: ErasableJournal;
  readonly knowledge: Knowledge;
  readonly timer: Timer;
  readonly gapMs: number;
  onRow(row: JournalRow): void;
}

/** Applies `audit.keep` until the returned function is called. */
export function retainJournal(
  { config, logger, time }: LeadershipOptions,
  { journal, knowledge, timer, gapMs, onRow }: ActiveJournal,
): () => void {
  const { keepMs } = config.audit;
  if (keepMs === null) return () => {};
  const onErased = (rows: readonly JournalRow[]) => {
    for (const row of rows) {
      applyRecordToKnowledge(knowledge, row.record);
      whenJournalDurable(journal, () => onRow(row));
      logger.info(
        { seq: row.seq, why: row.record.type === 'control' ? renderForDisplay(row.record.why) : '' },
        'erased',
      );
    }
  };
  return scheduleJournalRetention(journal, {
    clock: time.clock,
    timer,
    keepMs,
    gapMs,
    knowledge: () => knowledge,
    onErased,
    onSweep(beforeMs) {
      const failed = catchDiskError(config.stateDir, () => removeJournalCopiesBefore(config.stateDir, beforeMs));
      if (failed !== null) logger.error({ source: 'retention' }, failed.message);
    },
  });
}
