import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { applyRecordToKnowledge, createKnowledge, type Knowledge } from '../../agent/knowledge/knowledge.ts';
import { isManualErasure } from '../../agent/knowledge/retained.ts';
import type { JournalRowSource, RestoredKnowledge } from '../../agent/knowledge/snapshot.ts';
import type { JournalRow } from '../../model/record.ts';
import { catchDiskError } from '../../stores/journal-error.ts';
import { restoreKnowledgeFromJournalFile } from '../../stores/snapshot-file.ts';
import { standbyJournalReader } from '../standby-rows.ts';

/** Rows replayed without a pause. The pauses let the process renew its lease and answer probes. */
const rowsAtOnce = 1_000;

/** Keeps a standby's knowledge up to date with the local copy of the journal, so that a takeover reads no history. */
export class JournalFollower {
  readonly #path: string;
  readonly #rows: JournalRowSource;
  readonly #onRow: (row: JournalRow) => void;
  #followed: { knowledge: Knowledge; rowsFolded: number; fullBecause: string | null } | null = null;
  #remembered: Knowledge | null = null;
  #seq = 0;
  /** Whether the knowledge still holds something that has been erased since. */
  #holdsErased = false;

  constructor(journalPath: string, onRow: (row: JournalRow) => void) {
    this.#path = journalPath;
    this.#rows = standbyJournalReader(journalPath);
    this.#onRow = onRow;
  }

  /** What the journal said last. Empty if it cannot be read, which the store reports. */
  lastKnown(): Knowledge {
    if (this.#followed !== null) return this.#followed.knowledge;
    catchDiskError('', () => {
      this.#remembered ??= restoreKnowledgeFromJournalFile(this.#path, this.#rows).knowledge;
    });
    this.#remembered ??= createKnowledge();
    return this.#remembered;
  }

  /** Keeps a leader's knowledge for the time in which the journal cannot be read. */
  remember(knowledge: Knowledge): void {
    this.#remembered = knowledge;
  }

  /**
   * Applies the new rows. After an erasure it starts again from the leader's next snapshot, or else at the takeover.
   * @param downloadSnapshot resolves to whether it has replaced the snapshot file
   */
  async catchUp(downloadSnapshot: () => Promise<boolean>, takesOver: boolean): Promise<void> {
    const followed = this.#followed;
    if (followed !== null) {
      await this.#replay(this.#seq + 1, (row) => {
        const event = row.record.type === 'control' ? row.record.event : null;
        applyRecordToKnowledge(followed.knowledge, row.record);
        followed.rowsFolded = event === 'snapshot-taken' ? 0 : followed.rowsFolded + 1;
        this.#holdsErased ||= isManualErasure(row.record);
        this.#seq = row.seq;
        this.#onRow(row);
      });
      if (!this.#holdsErased) return;
    }
    if ((await downloadSnapshot()) || followed === null || takesOver) await this.#restore();
  }

  /** Gives up the knowledge, which the caller then owns. Null if there is none. */
  take(): RestoredKnowledge | null {
    const followed = this.#followed;
    this.#followed = null;
    this.#remembered = null;
    return followed;
  }

  async #restore(): Promise<void> {
    const rows = this.#rows;
    // Withhold the whole journal, which would be replayed without a pause if the snapshot is unusable.
    const tail = { ...rows, read: (fromSeq: number) => (fromSeq === 1 ? [] : rows.read(fromSeq)) };
    const restored = restoreKnowledgeFromJournalFile(this.#path, tail);
    if (restored.fullBecause !== null)
      await this.#replay(1, ({ record }) => applyRecordToKnowledge(restored.knowledge, record));
    this.#remembered = null;
    this.#followed = { ...restored };
    this.#seq = rows.head().seq;
    this.#holdsErased = false;
  }

  async #replay(fromSeq: number, apply: (row: JournalRow) => void): Promise<void> {
    let count = 0;
    for (const row of this.#rows.read(fromSeq)) {
      apply(row);
      if (++count % rowsAtOnce === 0) await yieldToEventLoop();
    }
  }
}
