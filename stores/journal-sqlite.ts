import { existsSync, statSync } from 'node:fs';
import { DatabaseSync, type StatementSync } from 'node:sqlite';
import { checkJournalRowLink, erasedJournalRowRange, findHashChainBreaks } from '../agent/knowledge/audit.ts';
import {
  contentHashOf,
  decodeJournalRows,
  emptyJournalHead,
  type JournalHead,
  journalHeadAfter,
  type StoredJournalRow,
  sealJournalRows,
} from '../agent/knowledge/hash-chain.ts';
import { redactRecord } from '../agent/knowledge/redact.ts';
import { isManualErasure } from '../agent/knowledge/retained.ts';
import type { Journal } from '../agent/ports.ts';
import { ensurePrivateFile } from '../config/state-files.ts';
import type { Operator } from '../model/plans/approval.ts';
import type { AgentRecord, ControlRecord, JournalRow } from '../model/record.ts';
import type { Statement } from '../model/statement.ts';
import { type AnchorFile, openJournalAnchor, readJournalAnchor } from './anchor-file.ts';
import { checkStoreFormat, markStoreFormat } from './format-version.ts';
import { JournalError, toJournalError } from './journal-error.ts';
import { createJournalIndexes } from './journal-index.ts';
import { readerLocationOf } from './read-only-media.ts';
import { reclaimSpace } from './reclaim-space.ts';
import { removeKnowledgeSnapshot } from './snapshot-file.ts';

/** How long to wait for another process's SQLite lock, in ms. */
const busyMs = 2_000;

/**
 * Number of trailing rows verified at every start, which takes about 0.1 s. `homeostat audit verify` checks all rows.
 */
const checkedAtOpen = 20_000;

export interface SqliteJournalOptions {
  /**
   * Path of the anchor file, ideally on another disk, which detects a truncated or outdated journal. Null disables it.
   */
  readonly anchor: string | null;
}

export interface ErasableJournal extends Journal {
  /**
   * Permanently erases the content of rows, for retention or on an operator's request, and appends a record of that.
   * Hashes are retained, and erasure records are never erased.
   */
  erase(atMs: number, rows: readonly [fromSeq: number, toSeq: number], person: Operator | null, why: Statement): void;
}

type Pages = AsyncIterable<readonly StoredJournalRow[]> | Iterable<readonly StoredJournalRow[]>;

export interface SqliteJournal extends ErasableJournal {
  /**
   * Appends already hashed rows from another copy of the journal, and applies the erasures that they record. Nothing is
   * imported unless all rows verify.
   */
  importRows(pages: Pages): Promise<void>;
}

export interface JournalReader {
  /**
   * The non-erased rows with `seq` >= `fromSeq`, in order.
   * @throws JournalError at the first row that breaks the hash chain, so that tampered rows are never returned
   */
  read(fromSeq: number): Iterable<JournalRow>;
  /** The raw stored rows from `fromSeq`, including erased ones, without verifying them. */
  stored(fromSeq: number): Iterable<StoredJournalRow>;
  head(): JournalHead;
  close(): void;
}

/**
 * Opens the journal, an SQLite file, for writing. Call this only while holding the lease; otherwise use
 * `openJournalReader`.
 * - WAL mode with `synchronous=FULL` needs one sync per commit, and readers never block the daemon
 * (https://sqlite.org/wal.html).
 * - An append fails if another process has written since this one did. An agent that lost the lease therefore cannot
 * record an intent or act.
 * - After any failure the journal is unusable, because a retried sync could falsely succeed (A. Rebello et al., "Can
 * Applications Recover from fsync Failures?", USENIX ATC 2020).
 * @throws JournalError if the file cannot be opened, its end does not verify, or it is older than its anchor
 */
export function openSqliteJournal(path: string, options: SqliteJournalOptions): SqliteJournal {
  try {
    return new FileJournal(path, options.anchor);
  } catch (error) {
    throw toJournalError(error, path);
  }
}

class FileJournal implements SqliteJournal {
  readonly #path: string;
  readonly #database: DatabaseSync;
  readonly #insert: StatementSync;
  readonly #last: StatementSync;
  readonly #anchor: AnchorFile | null;
  #head: JournalHead;
  #usable = true;
  #wasScanned = false;

  constructor(path: string, anchor: string | null) {
    this.#path = path;
    checkStoreFormat('journal', path);
    // Check for a lost journal before opening it, because SQLite would create the missing file.
    if (anchor !== null) checkNotLost(path, anchor);
    this.#database = new DatabaseSync(ensurePrivateFile(path));
    try {
      this.#database.exec(
        `PRAGMA busy_timeout = ${busyMs}; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
       PRAGMA secure_delete = ON;
       CREATE TABLE IF NOT EXISTS rows (seq INTEGER PRIMARY KEY, at_ms INTEGER NOT NULL, record TEXT,
         content_hash TEXT, hash TEXT NOT NULL) STRICT;`,
      );
      this.#insert = this.#database.prepare('INSERT INTO rows (seq, at_ms, record, hash) VALUES (?, ?, ?, ?)');
      this.#last = this.#database.prepare(lastRow);
      this.#head = headOf(this.#last);
      checkTail(this.#database, this.#head, path);
      if (anchor !== null) checkAnchor(this.#database, this.#head, anchor);
      createJournalIndexes(this.#database);
      markStoreFormat('journal', this.#database);
      this.#anchor = anchor === null ? null : openJournalAnchor(anchor);
      this.#anchor?.write(this.#head);
    } catch (error) {
      this.#database.close();
      throw error;
    }
  }

  append(atMs: number, records: readonly AgentRecord[]): readonly JournalRow[] {
    return records.length === 0 ? [] : this.#commit(atMs, records.map(redactRecord), () => {});
  }

  erase(atMs: number, rows: readonly [fromSeq: number, toSeq: number], person: Operator | null, why: Statement): void {
    const record = redactRecord(erasureRecord(atMs, rows, person, why));
    this.#commit(atMs, [record], () => eraseContent(this.#database, rows));
    this.#scrub(isManualErasure(record));
  }

  async importRows(pages: Pages): Promise<void> {
    const database = this.#database;
    const insert = database.prepare('INSERT INTO rows (seq, at_ms, record, content_hash, hash) VALUES (?, ?, ?, ?, ?)');
    const ranges: (readonly [number, number])[] = [];
    let isManual = false;
    try {
      database.exec('BEGIN IMMEDIATE');
      for await (const page of pages)
        for (const { seq, atMs, recordJson, contentHash, hash } of page) {
          insert.run(seq, atMs, recordJson, contentHash, hash);
          const range = erasedJournalRowRange(recordJson ?? '');
          if (range === null) continue;
          ranges.push(range);
          isManual ||= isManualErasure(JSON.parse(recordJson!));
        }
      const { head, findings } = findHashChainBreaks(storedRows(database, this.#head.seq + 1), this.#head);
      if (findings[0] !== undefined) throw new JournalError('STORE_CORRUPT', findings[0].why);
      for (const range of ranges) eraseContent(database, range);
      database.exec('COMMIT');
      this.#head = head;
      this.#anchor?.write(head);
      if (ranges.length > 0) this.#scrub(isManual);
    } catch (error) {
      if (database.isTransaction) database.exec('ROLLBACK');
      throw toJournalError(error, this.#path);
    }
  }

  #scrub(isManual: boolean): void {
    // Earlier releases emptied rows in place, which left gaps that only a scan finds.
    reclaimSpace(this.#database, this.#path, !this.#wasScanned);
    this.#wasScanned = true;
    if (isManual) removeKnowledgeSnapshot(this.#path);
    // Truncate the WAL, because it still contains the erased text.
    this.#database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  }

  read(fromSeq: number): Iterable<JournalRow> {
    return decodeJournalRows(storedRows(this.#database, fromSeq), headBefore(this.#database, fromSeq));
  }

  head(): JournalHead {
    return this.#head;
  }

  close(): void {
    this.#usable = false;
    this.#anchor?.close();
    this.#database.close();
  }

  /**
   * Appends records in one transaction, failing if another process has written to the journal. Then saves the new
   * latest hash to the anchor file.
   * @param also further writes for the same transaction
   */
  #commit(atMs: number, records: readonly AgentRecord[], also: () => void): readonly JournalRow[] {
    if (!this.#usable) throw new JournalError('JOURNAL_CLOSED', this.#path);
    this.#usable = false;
    try {
      this.#database.exec('BEGIN IMMEDIATE');
      const last = headOf(this.#last);
      if (last.hash !== this.#head.hash) {
        throw new JournalError('JOURNAL_FENCED', `row ${last.seq} is not the one this process wrote last`);
      }
      also();
      const sealed = sealJournalRows(this.#head, atMs, records);
      for (const { stored } of sealed) this.#insert.run(stored.seq, atMs, stored.recordJson, stored.hash);
      this.#database.exec('COMMIT');
      const rows = sealed.map(({ row }) => row);
      this.#head = journalHeadAfter(rows, this.#head);
      this.#anchor?.write(this.#head);
      this.#usable = true;
      return rows;
    } catch (error) {
      if (this.#database.isTransaction) this.#database.exec('ROLLBACK');
      throw toJournalError(error, this.#path);
    }
  }
}

/**
 * Opens a journal for reading while a daemon may be writing it.
 * @throws JournalError if it does not exist
 */
export function openJournalReader(path: string): JournalReader {
  if (!existsSync(path)) throw new JournalError('JOURNAL_IO', `${path}: no such file`);
  checkStoreFormat('journal', path);
  try {
    const database = new DatabaseSync(readerLocationOf(path), { readOnly: true });
    database.exec(`PRAGMA busy_timeout = ${busyMs}`);
    const last = database.prepare(lastRow);
    return {
      read: (fromSeq) => withJournalErrors(path, () => verifiedRows(database, fromSeq, path)),
      stored: (fromSeq) => withJournalErrors(path, () => storedRows(database, fromSeq)),
      head: () => headOf(last),
      close: () => database.close(),
    };
  } catch (error) {
    throw toJournalError(error, path);
  }
}

/** Yields the same rows, converting any error into a `JournalError`. */
function* withJournalErrors<Row>(path: string, rows: () => Iterable<Row>): Generator<Row> {
  try {
    yield* rows();
  } catch (error) {
    throw toJournalError(error, path);
  }
}

function verifiedRows(database: DatabaseSync, fromSeq: number, path: string): Iterable<JournalRow> {
  let head = headBefore(database, fromSeq);
  const rows = Iterator.from(storedRows(database, fromSeq)).map((row) => {
    const broken = checkJournalRowLink(row, head);
    if (broken !== null) throw corrupt(path, broken.why);
    head = { seq: row.seq, hash: row.hash };
    return row;
  });
  return decodeJournalRows(rows, head);
}

function corrupt(path: string, why: string): JournalError {
  return new JournalError('JOURNAL_CORRUPT', `${path}: ${why}`);
}

export function erasureRecord(
  atMs: number,
  erasedRows: readonly [fromSeq: number, toSeq: number],
  person: Operator | null,
  why: Statement,
): ControlRecord {
  const nothing = { entity: null, decisionId: null, incidentId: null, mode: null, untilMs: null };
  return { type: 'control', atMs, event: 'erased', person, ...nothing, erasedRows, why };
}

/** Deletes the rows and inserts their hashes anew, because a row that shrinks in place frees no page. */
function eraseContent(database: DatabaseSync, [fromSeq, toSeq]: readonly [number, number]): void {
  const remove = database.prepare('DELETE FROM rows WHERE seq BETWEEN ? AND ?');
  const insert = database.prepare('INSERT INTO rows (seq, at_ms, record, content_hash, hash) VALUES (?, ?, ?, ?, ?)');
  for (let next = fromSeq; next <= toSeq;) {
    const rows = [...Iterator.from(storedRows(database, next)).take(Math.min(5_000, toSeq + 1 - next))].filter(
      ({ seq }) => seq <= toSeq,
    );
    if (rows.length === 0) return;
    remove.run(next, rows.at(-1)!.seq);
    for (const { seq, atMs, recordJson, contentHash, hash } of rows) {
      if (recordJson === null || erasedJournalRowRange(recordJson) !== null)
        insert.run(seq, atMs, recordJson, contentHash, hash);
      else insert.run(seq, atMs, null, contentHashOf(recordJson), hash);
    }
    next = rows.at(-1)!.seq + 1;
  }
}

const lastRow = 'SELECT seq, hash FROM rows ORDER BY seq DESC LIMIT 1';

function headOf(last: StatementSync): JournalHead {
  const row = last.get();
  return row === undefined ? emptyJournalHead : { seq: Number(row.seq), hash: String(row.hash) };
}

function headBefore(database: DatabaseSync, seq: number): JournalHead {
  const row = database.prepare('SELECT seq, hash FROM rows WHERE seq < ? ORDER BY seq DESC LIMIT 1').get(seq);
  return row === undefined ? emptyJournalHead : { seq: Number(row.seq), hash: String(row.hash) };
}

function storedRows(database: DatabaseSync, fromSeq: number): Iterable<StoredJournalRow> {
  return database
    .prepare(
      'SELECT seq, at_ms AS atMs, record AS recordJson, content_hash AS contentHash, hash FROM rows WHERE seq >= ? ORDER BY seq',
    )
    .iterate(fromSeq) as unknown as Iterable<StoredJournalRow>;
}

function checkTail(database: DatabaseSync, head: JournalHead, path: string): void {
  const fromSeq = Math.max(1, head.seq - checkedAtOpen + 1);
  const before = headBefore(database, fromSeq);
  const [broken] = findHashChainBreaks(storedRows(database, fromSeq), before).findings;
  if (broken !== undefined) throw corrupt(path, broken.why);
}

/** Throws if the journal is missing or empty although the anchor file shows that it had rows. */
function checkNotLost(path: string, anchor: string): void {
  const { seq } = readJournalAnchor(anchor) ?? emptyJournalHead;
  const { size } = statSync(path, { throwIfNoEntry: false }) ?? { size: 0 };
  if (seq > 0 && size === 0) throw new JournalError('JOURNAL_LOST', `${path}; row ${seq} is anchored in ${anchor}`);
}

/**
 * Throws if the journal lacks the row that the anchor file records, or has a different hash for it. An anchor that lags
 * behind the journal is fine.
 */
function checkAnchor(database: DatabaseSync, head: JournalHead, path: string): void {
  const anchored = readJournalAnchor(path) ?? emptyJournalHead;
  if (anchored.seq === 0) return;
  const row = database.prepare('SELECT hash FROM rows WHERE seq = ?').get(anchored.seq);
  if (row === undefined) {
    const detail = `the journal ends at row ${head.seq}, but ${path} records row ${anchored.seq}`;
    throw new JournalError('JOURNAL_ROLLED_BACK', detail);
  }
  if (row.hash !== anchored.hash)
    throw new JournalError('JOURNAL_CORRUPT', `the hash of row ${anchored.seq} differs from the anchor file`);
}
