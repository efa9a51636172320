import { DatabaseSync, type SQLInputValue } from 'node:sqlite';
import { ownFile } from '../config/state-files.ts';
import type { Spent } from '../model/answer.ts';
import { checkFormat, markFormat } from './format-version.ts';

/** Less than any journal is kept, ms. */
const keptMs = 30 * 86_400_000;
/** Questions that cost nothing have no budget to bound them. */
const freeKeptMax = 1_000;

const tables = `
  PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
  CREATE TABLE IF NOT EXISTS question (
    number INTEGER PRIMARY KEY AUTOINCREMENT, atMs REAL, conversation TEXT,
    steps REAL, tokens REAL, cost REAL, timeMs REAL, text TEXT) STRICT;
  CREATE TABLE IF NOT EXISTS chart (incident TEXT PRIMARY KEY, atMs REAL, text TEXT) STRICT`;

/**
 * Transcripts with what they cost, and the series of incidents. The file is opened when it is first needed. What cannot be
 * read or written is reported, and reads as nothing.
 */
export class InvestigationStore<Transcript, Chart> {
  readonly #path: string | null;
  readonly #report: (problem: string) => void;
  #database: DatabaseSync | null = null;

  /** @param path null: in memory */
  constructor(path: string | null, report: (problem: string) => void) {
    this.#path = path;
    this.#report = report;
  }

  /** Numbers a question and books the most that it may cost, which stands if the process dies. Null where it cannot. */
  begin(conversation: string, atMs: number, { steps, tokens, cost, timeMs }: Spent): number | null {
    this.#rows(
      'DELETE FROM question WHERE atMs < ? OR steps = 0 AND number < (SELECT max(number) FROM question) - ?',
      atMs - keptMs,
      freeKeptMax,
    );
    const [row] = this.#rows(
      'INSERT INTO question VALUES (NULL, ?, ?, ?, ?, ?, ?, NULL) RETURNING number',
      atMs,
      conversation,
      steps,
      tokens,
      cost,
      timeMs,
    );
    return row === undefined ? null : Number(row.number);
  }

  end(number: number, { steps, tokens, cost, timeMs }: Spent, transcript: Transcript): void {
    const sql = 'UPDATE question SET steps = ?, tokens = ?, cost = ?, timeMs = ?, text = ? WHERE number = ?';
    this.#rows(sql, steps, tokens, cost, timeMs, JSON.stringify(transcript), number);
  }

  spentSince(fromMs: number, what: keyof Spent): number {
    return Number(this.#rows(`SELECT total(${what}) AS sum FROM question WHERE atMs > ?`, fromMs)[0]?.sum ?? Infinity);
  }

  transcript(number: number): Transcript | null {
    return this.#texts<Transcript>('SELECT text FROM question WHERE number = ?', number)[0] ?? null;
  }

  /** Its last three turns, the newest first; null for one that has not ended. */
  conversation(name: string): (Transcript | null)[] {
    return this.#texts('SELECT text FROM question WHERE conversation = ? ORDER BY number DESC LIMIT 3', name);
  }

  keepChart(incident: string, atMs: number, chart: Chart): void {
    this.#rows('DELETE FROM chart WHERE atMs < ?', atMs - keptMs);
    this.#rows('INSERT OR REPLACE INTO chart VALUES (?, ?, ?)', incident, atMs, JSON.stringify(chart));
  }

  chart(incident: string): Chart | null {
    return this.#texts<Chart>('SELECT text FROM chart WHERE incident = ?', incident)[0] ?? null;
  }

  close(): void {
    this.#database?.close();
    this.#database = null;
  }

  #texts<Value>(sql: string, key: SQLInputValue): (Value | null)[] {
    return this.#rows(sql, key).map(({ text }) => JSON.parse(String(text)));
  }

  #rows(sql: string, ...values: SQLInputValue[]) {
    try {
      if (this.#database === null) {
        if (this.#path !== null) checkFormat('investigations', this.#path);
        this.#database = new DatabaseSync(this.#path === null ? ':memory:' : ownFile(this.#path), { timeout: 500 });
        this.#database.exec(tables);
        markFormat('investigations', this.#database);
      }
      return this.#database.prepare(sql).all(...values);
    } catch (error) {
      this.close();
      this.#report(`cannot save investigations in ${this.#path}: ${(error as Error).message}`);
      return [];
    }
  }
}
