import {
  exportJournalLine,
  importJournalLine,
  type JournalAuditFinding,
  verifyJournalIntegrity,
} from '../agent/knowledge/audit.ts';
import type { StoredJournalRow } from '../agent/knowledge/hash-chain.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { restoreCachedOutputs } from '../agent/knowledge/model-outputs.ts';
import { stateFiles } from '../config/state-files.ts';
import type { JournalRow } from '../model/record.ts';
import { readJournalAnchor } from './anchor-file.ts';
import { JournalError } from './journal-error.ts';
import { firstSeqSince } from './journal-index.ts';
import { type JournalReader, openJournalReader } from './journal-sqlite.ts';
import { readCachedOutputs } from './model-store-sqlite.ts';
import { restoreKnowledgeFromJournalFile } from './snapshot-file.ts';

export type { Knowledge };
export { JournalError };

/** Reads a state directory's snapshot and the rows after it. Safe to use while the daemon is running. */
export function readKnowledgeFromStateDir(stateDir: string): Knowledge {
  const { knowledge } = withReader(stateDir, (reader) =>
    restoreKnowledgeFromJournalFile(stateFiles(stateDir).journal, reader),
  );
  restoreCachedOutputs(knowledge, readCachedOutputs(stateFiles(stateDir).models));
  return knowledge;
}

/** Calls `visit` for every non-erased row from `fromSeq`, in order. */
export function forEachJournalRow(stateDir: string, fromSeq: number, visit: (row: JournalRow) => void): void {
  withReader(stateDir, (reader) => {
    for (const row of reader.read(fromSeq)) visit(row);
  });
}

/** Like `forEachJournalRow`, from the first row written at or after `fromMs`. */
export function forEachJournalRowSince(stateDir: string, fromMs: number, visit: (row: JournalRow) => void): void {
  const fromSeq = fromMs > 0 ? firstSeqSince(stateFiles(stateDir).journal, fromMs) : 1;
  if (fromSeq !== null) forEachJournalRow(stateDir, fromSeq, visit);
}

export interface JournalCheck {
  readonly rows: number;
  readonly erased: number;
  readonly headSeq: number;
  readonly headHash: string;
  readonly anchored: boolean;
  readonly findings: readonly JournalAuditFinding[];
}

/**
 * Verifies the journal's whole hash chain. If there is an anchor file (a separate copy of the latest hash), also checks
 * the journal against it.
 */
export function verifyJournal(stateDir: string, anchorPath: string): JournalCheck {
  return withReader(stateDir, (reader) => verifyRows(reader.stored(1), anchorPath));
}

/** Verifies the hash chain of a journal export. The original journal is not needed. */
export function verifyJournalExport(lines: Iterable<string>): JournalCheck {
  return verifyRows(Iterator.from(lines).map(importJournalLine), null);
}

function verifyRows(stored: Iterable<StoredJournalRow>, anchorPath: string | null): JournalCheck {
  const anchor = anchorPath === null ? null : readJournalAnchor(anchorPath);
  const { rows, erased, head, findings } = verifyJournalIntegrity(stored, anchor);
  return { rows, erased, headSeq: head.seq, headHash: head.hash, anchored: anchor !== null, findings };
}

/** Calls `visit` with an export line for every row, including erased ones. */
export function forEachExportLine(stateDir: string, fromMs: number, visit: (line: string) => void): void {
  withReader(stateDir, (reader) => {
    for (const row of reader.stored(1)) if (row.atMs >= fromMs) visit(exportJournalLine(row));
  });
}

function withReader<Result>(stateDir: string, use: (reader: JournalReader) => Result): Result {
  const reader = openJournalReader(stateFiles(stateDir).journal);
  try {
    return use(reader);
  } finally {
    reader.close();
  }
}
