import { readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { applyRecordToKnowledge, type Knowledge } from '../agent/knowledge/knowledge.ts';
import { retentionCutoffOf } from '../agent/knowledge/retained.ts';
import {
  copyKnowledge,
  type JournalRowSource,
  type RestoredKnowledge,
  restoreKnowledgeFromSnapshot,
  takeKnowledgeSnapshot,
} from '../agent/knowledge/snapshot.ts';
import type { Journal } from '../agent/ports.ts';
import { replaceWholeFile } from '../config/files/replace-file.ts';
import { stateFiles } from '../config/state-files.ts';
import type { JournalRow } from '../model/record.ts';
import { catchDiskError } from './journal-error.ts';
import { journalFileIndex } from './journal-index.ts';

/** Number of journal rows between two snapshots. A restart replays at most this many, which takes about 0.2 s. */
const rowsPerSnapshot = 5_000;

function snapshotPathOf(journalPath: string): string {
  return stateFiles(dirname(journalPath)).snapshot;
}

/** Restores knowledge from a journal, starting at the snapshot beside it. */
export function restoreKnowledgeFromJournalFile(journalPath: string, journal: JournalRowSource): RestoredKnowledge {
  return restoreKnowledgeFromSnapshot(readSnapshot(snapshotPathOf(journalPath)), {
    read: (fromSeq) => journal.read(fromSeq),
    head: () => journal.head(),
    index: journalFileIndex(journalPath),
  });
}

/** An unreadable snapshot is treated as missing, because the journal has everything. */
function readSnapshot(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null;
  }
}

export function removeKnowledgeSnapshot(journalPath: string): void {
  rmSync(snapshotPathOf(journalPath), { force: true });
}

/**
 * Writes periodic snapshots of the knowledge as journal rows arrive. Each snapshot's digest is journalled before its
 * file is written. The file is not synced, because an incomplete snapshot is detected and ignored.
 * @param every rows between two snapshots
 * @returns a callback for every row, to be called in order once the row is durable
 */
export function createKnowledgeSnapshotWriter(
  journalPath: string,
  journal: Journal,
  { knowledge, rowsFolded }: RestoredKnowledge,
  every = rowsPerSnapshot,
): (row: JournalRow) => void {
  const path = snapshotPathOf(journalPath);
  const followed: Knowledge = copyKnowledge(knowledge);
  let rowsSince = rowsFolded;
  const restoredSeq = journal.head().seq;
  return ({ seq, atMs, record }) => {
    // Skip rows that the restored knowledge already includes.
    if (seq <= restoredSeq) return;
    applyRecordToKnowledge(followed, record);
    // The last snapshot may hold what retention has just erased, so replace it at once.
    rowsSince += retentionCutoffOf(record) === null ? 1 : every;
    // Take a snapshot only at the journal's last row, because the `snapshot-taken` record must directly follow that
    // row.
    if (rowsSince < every || journal.head().seq !== seq) return;
    rowsSince = 0;
    const snapshot = takeKnowledgeSnapshot(followed, seq, atMs);
    journal.append(atMs, [snapshot.record]);
    // Without a snapshot, a restart is only slower.
    catchDiskError(dirname(journalPath), () => replaceWholeFile(path, snapshot.text));
  };
}
