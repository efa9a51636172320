import { erasedJournalRowRange } from '../../agent/knowledge/audit.ts';
import {
  type JournalHead,
  journalHeadAfter,
  type SealedJournalRow,
  type StoredJournalRow,
  sealJournalRows,
} from '../../agent/knowledge/hash-chain.ts';
import { redactRecord } from '../../agent/knowledge/redact.ts';
import type { Operator } from '../../model/plans/approval.ts';
import type { AgentRecord, JournalRow } from '../../model/record.ts';
import type { Statement } from '../../model/statement.ts';
import { JournalError } from '../journal-error.ts';
import { type ErasableJournal, erasureRecord, type SqliteJournal } from '../journal-sqlite.ts';
import { journalRowsPerPage } from './rows.ts';

/** Maximum rows erased per commit, so that it finishes well within its timeout. */
const erasedAtOnce = 20_000;

const rangeOf = ({ stored }: SealedJournalRow) => erasedJournalRowRange(stored.recordJson ?? '');

/**
 * The journal of the active agent replica, valid for as long as it holds the lease. It combines a local copy of the
 * database's rows with the rows that are not committed yet.
 */
export class PostgresJournal implements ErasableJournal {
  readonly #replica: SqliteJournal;
  readonly #wake: () => void;
  readonly #unsent: SealedJournalRow[] = [];
  readonly #waiting: { readonly seq: number; readonly done: () => void }[] = [];
  #head: JournalHead;
  #usable = true;

  /** @param wake called when there is something to send */
  constructor(replica: SqliteJournal, wake: () => void) {
    this.#replica = replica;
    this.#wake = wake;
    this.#head = replica.head();
  }

  append(atMs: number, records: readonly AgentRecord[]): readonly JournalRow[] {
    if (!this.#usable) throw new JournalError('JOURNAL_FENCED', 'the lease of this process has expired');
    const sealed = sealJournalRows(this.#head, atMs, records.map(redactRecord));
    const rows = sealed.map(({ row }) => row);
    this.#unsent.push(...sealed);
    this.#head = journalHeadAfter(rows, this.#head);
    this.#wake();
    return rows;
  }

  erase(atMs: number, [fromSeq, toSeq]: readonly [number, number], person: Operator | null, why: Statement): void {
    for (let seq = fromSeq; seq <= toSeq; seq += erasedAtOnce)
      this.append(atMs, [erasureRecord(atMs, [seq, Math.min(toSeq, seq + erasedAtOnce - 1)], person, why)]);
  }

  whenDurable(done: () => void): void {
    this.#waiting.push({ seq: this.#head.seq, done });
    this.#wake();
  }

  /** Reads the journal as it will be once all pending rows are durable. */
  *read(fromSeq: number): Iterable<JournalRow> {
    const ranges = this.#unsent.map(rangeOf).filter((range) => range !== null);
    const stays = ({ seq, record }: JournalRow) =>
      'erasedRows' in record || !ranges.some(([first, last]) => seq >= first && seq <= last);
    yield* Iterator.from(this.#replica.read(fromSeq)).filter(stays);
    yield* this.#unsent.map(({ row }) => row).filter((row) => row.seq >= fromSeq && stays(row));
  }

  head(): JournalHead {
    return this.#head;
  }

  close(): void {
    this.#usable = false;
  }

  /**
   * Returns the rows for the next commit. Rows with the same timestamp stay together. An erasure record starts a new
   * commit, because one SQL statement cannot erase rows that it also inserts.
   */
  next(): StoredJournalRow[] {
    const end = this.#unsent.findIndex(
      (one, at, all) =>
        at > 0 && (rangeOf(one) !== null || (at >= journalRowsPerPage && one.row.atMs !== all[at - 1]!.row.atMs)),
    );
    return this.#unsent.slice(0, end === -1 ? undefined : end).map(({ stored }) => stored);
  }

  /** Called once the database has committed these rows. */
  async confirm(rows: readonly StoredJournalRow[]): Promise<void> {
    if (rows.length > 0) await this.#replica.importRows([rows]);
    this.#unsent.splice(0, rows.length);
    const { seq } = this.#replica.head();
    while (this.#usable && this.#waiting[0] !== undefined && this.#waiting[0].seq <= seq) this.#waiting.shift()!.done();
    if (this.#unsent.length > 0) this.#wake();
  }
}
