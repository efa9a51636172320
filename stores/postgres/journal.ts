import { erasedRange } from '../../agent/knowledge/audit.ts';
import { type Head, headAfter, type SealedRow, type StoredRow, sealRows } from '../../agent/knowledge/chain.ts';
import { redactRecord } from '../../agent/knowledge/redact.ts';
import type { Person } from '../../model/approval.ts';
import type { AgentRecord, JournalRow } from '../../model/record.ts';
import type { Statement } from '../../model/statement.ts';
import { JournalError } from '../journal-error.ts';
import { type ErasableJournal, erasureRecord, type SqliteJournal } from '../journal-sqlite.ts';
import { pageRows } from './rows.ts';

/** Rows that one commit erases, so that it ends well within its time. */
const erasedAtOnce = 20_000;

const rangeOf = ({ stored }: SealedRow) => erasedRange(stored.recordJson ?? '');

/** The journal for as long as one epoch lasts: the replica of what the database has, and after it the rows on their way there. */
export class PostgresJournal implements ErasableJournal {
  readonly #replica: SqliteJournal;
  readonly #wake: () => void;
  readonly #unsent: SealedRow[] = [];
  readonly #waiting: { readonly seq: number; readonly done: () => void }[] = [];
  #head: Head;
  #usable = true;

  /** @param wake called when there is something to send */
  constructor(replica: SqliteJournal, wake: () => void) {
    this.#replica = replica;
    this.#wake = wake;
    this.#head = replica.head();
  }

  append(atMs: number, records: readonly AgentRecord[]): readonly JournalRow[] {
    if (!this.#usable) throw new JournalError('JOURNAL_FENCED', 'the lease of this process has expired');
    const sealed = sealRows(this.#head, atMs, records.map(redactRecord));
    const rows = sealed.map(({ row }) => row);
    this.#unsent.push(...sealed);
    this.#head = headAfter(rows, this.#head);
    this.#wake();
    return rows;
  }

  erase(atMs: number, [fromSeq, toSeq]: readonly [number, number], person: Person | null, why: Statement): void {
    for (let seq = fromSeq; seq <= toSeq; seq += erasedAtOnce)
      this.append(atMs, [erasureRecord(atMs, [seq, Math.min(toSeq, seq + erasedAtOnce - 1)], person, why)]);
  }

  whenDurable(done: () => void): void {
    this.#waiting.push({ seq: this.#head.seq, done });
    this.#wake();
  }

  /** As it will be once all is durable. */
  *read(fromSeq: number): Iterable<JournalRow> {
    const ranges = this.#unsent.map(rangeOf).filter((range) => range !== null);
    const stays = ({ seq, record }: JournalRow) =>
      'erasedRows' in record || !ranges.some(([first, last]) => seq >= first && seq <= last);
    yield* Iterator.from(this.#replica.read(fromSeq)).filter(stays);
    yield* this.#unsent.map(({ row }) => row).filter((row) => row.seq >= fromSeq && stays(row));
  }

  head(): Head {
    return this.#head;
  }

  close(): void {
    this.#usable = false;
  }

  /**
   * The rows of the next commit. It never parts those of one moment, but an erasure comes first in its own: a statement
   * does not see the rows that it adds.
   */
  next(): StoredRow[] {
    const end = this.#unsent.findIndex(
      (one, at, all) => at > 0 && (rangeOf(one) !== null || (at >= pageRows && one.row.atMs !== all[at - 1]!.row.atMs)),
    );
    return this.#unsent.slice(0, end === -1 ? undefined : end).map(({ stored }) => stored);
  }

  /** The database has them. */
  async confirm(rows: readonly StoredRow[]): Promise<void> {
    if (rows.length > 0) await this.#replica.take([rows]);
    this.#unsent.splice(0, rows.length);
    const { seq } = this.#replica.head();
    while (this.#usable && this.#waiting[0] !== undefined && this.#waiting[0].seq <= seq) this.#waiting.shift()!.done();
    if (this.#unsent.length > 0) this.#wake();
  }
}
