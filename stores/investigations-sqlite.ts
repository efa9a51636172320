import { DatabaseSync, type SQLInputValue } from 'node:sqlite';
import { ensurePrivateFile } from '../config/state-files.ts';
import type { Incident } from '../model/incident.ts';
import type { StoredInvestigationReport } from '../model/investigation/findings.ts';
import type { LlmUsage } from '../model/investigation/investigation.ts';
import { checkStoreFormat, markStoreFormat } from './format-version.ts';

/** Retention of transcripts and charts, in ms. Shorter than the minimum journal retention. */
const retentionMs = 30 * 86_400_000;
/** Limit on stored questions that used no LLM, since no budget bounds their number. */
const freeQuestionsMax = 1_000;

const tables = `
  PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
  CREATE TABLE IF NOT EXISTS question (
    number INTEGER PRIMARY KEY AUTOINCREMENT, atMs REAL, conversation TEXT,
    steps REAL, tokens REAL, cost REAL, timeMs REAL, text TEXT) STRICT;
  CREATE TABLE IF NOT EXISTS report (incident TEXT PRIMARY KEY, atMs REAL, text TEXT) STRICT;
  CREATE TABLE IF NOT EXISTS chart (incident TEXT PRIMARY KEY, atMs REAL, text TEXT) STRICT`;

/** What one finished question has used. Its time and number identify it among those of all replicas. */
export type SettledUsage = LlmUsage & { readonly atMs: number; readonly number: number };

/** Incident numbers begin again with a new journal. */
const reportKeyOf = ({ id, openedAtMs }: Incident) => `${id}-${openedAtMs}`;

/**
 * Stores investigation transcripts with their cost, and incident charts. The file is opened on first use. Read and
 * write errors are reported, and a failed read returns nothing.
 */
export class InvestigationStore<Transcript, Chart> {
  /** What the agent's other replicas have used in the last 24 h. It counts towards every total. */
  elsewhere: LlmUsage = { steps: 0, tokens: 0, cost: 0, timeMs: 0 };
  readonly #path: string | null;
  readonly #report: (problem: string) => void;
  /** The questions that have begun in this process and not ended. Their rows hold their maximum cost. */
  readonly #running = new Set<number>();
  #database: DatabaseSync | null = null;

  /** @param path null for an in-memory database */
  constructor(path: string | null, report: (problem: string) => void) {
    this.#path = path;
    this.#report = report;
  }

  /**
   * Records a new question and returns its number, or null on failure. Its maximum cost is charged to the budget up
   * front, and stays charged if the process dies.
   */
  begin(conversation: string, atMs: number, { steps, tokens, cost, timeMs }: LlmUsage): number | null {
    this.#rows(
      'DELETE FROM question WHERE atMs < ? OR steps = 0 AND number < (SELECT max(number) FROM question) - ?',
      atMs - retentionMs,
      freeQuestionsMax,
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
    if (row === undefined) return null;
    this.#running.add(Number(row.number));
    return Number(row.number);
  }

  end(number: number, { steps, tokens, cost, timeMs }: LlmUsage, transcript: Transcript): void {
    const sql = 'UPDATE question SET steps = ?, tokens = ?, cost = ?, timeMs = ?, text = ? WHERE number = ?';
    this.#rows(sql, steps, tokens, cost, timeMs, JSON.stringify(transcript), number);
    this.#running.delete(number);
  }

  spentSince(fromMs: number, what: keyof LlmUsage): number {
    const [own] = this.#rows(`SELECT total(${what}) AS sum FROM question WHERE atMs > ?`, fromMs);
    return Number(own?.sum ?? Infinity) + this.elsewhere[what];
  }

  /** What this agent has used in one conversation, with or without what is only reserved. */
  usedIn(conversation: string, fromMs: number, reserved?: 'with-reserved'): LlmUsage {
    const [row] = this.#rows(
      `SELECT total(steps) AS steps, total(tokens) AS tokens, total(cost) AS cost, total(timeMs) AS timeMs
       FROM question WHERE atMs > ? AND conversation = ? AND number NOT IN (SELECT value FROM json_each(?))`,
      fromMs,
      conversation,
      JSON.stringify(reserved ? [] : [...this.#running]),
    );
    const total = (what: keyof LlmUsage) => Number(row?.[what] ?? Infinity);
    return { steps: total('steps'), tokens: total('tokens'), cost: total('cost'), timeMs: total('timeMs') };
  }

  /** Unlike `spentSince`, it leaves out what is only reserved. Null if the file cannot be read. */
  usedSince(fromMs: number): LlmUsage | null {
    const [row] = this.#rows(
      `SELECT total(steps) AS steps, total(tokens) AS tokens, total(cost) AS cost, total(timeMs) AS timeMs
       FROM question WHERE atMs > ? AND number NOT IN (SELECT value FROM json_each(?))`,
      fromMs,
      JSON.stringify([...this.#running]),
    );
    if (row === undefined) return null;
    const total = (what: keyof LlmUsage) => Number(row[what]) + this.elsewhere[what];
    return { steps: total('steps'), tokens: total('tokens'), cost: total('cost'), timeMs: total('timeMs') };
  }

  settledSince(fromMs: number): SettledUsage[] {
    const sql = 'SELECT number, atMs, steps, tokens, cost, timeMs FROM question WHERE atMs > ? AND steps > 0';
    return (this.#rows(sql, fromMs) as unknown as SettledUsage[]).filter(({ number }) => !this.#running.has(number));
  }

  transcript(number: number): Transcript | null {
    return this.#texts<Transcript>('SELECT text FROM question WHERE number = ?', number)[0] ?? null;
  }

  /** The last three turns of a conversation, newest first; null for an unfinished one. */
  conversation(name: string): (Transcript | null)[] {
    return this.#texts('SELECT text FROM question WHERE conversation = ? ORDER BY number DESC LIMIT 3', name);
  }

  saveChart(incident: string, atMs: number, chart: Chart): void {
    this.#rows('DELETE FROM chart WHERE atMs < ?', atMs - retentionMs);
    this.#rows('INSERT OR REPLACE INTO chart VALUES (?, ?, ?)', incident, atMs, JSON.stringify(chart));
  }

  chart(incident: string): Chart | null {
    return this.#texts<Chart>('SELECT text FROM chart WHERE incident = ?', incident)[0] ?? null;
  }

  saveReport(incident: Incident, atMs: number, report: StoredInvestigationReport): void {
    this.#rows('DELETE FROM report WHERE atMs < ?', atMs - retentionMs);
    this.#rows('INSERT OR REPLACE INTO report VALUES (?, ?, ?)', reportKeyOf(incident), atMs, JSON.stringify(report));
  }

  report(incident: Incident): StoredInvestigationReport | null {
    return (
      this.#texts<StoredInvestigationReport>('SELECT text FROM report WHERE incident = ?', reportKeyOf(incident))[0] ??
      null
    );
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
        if (this.#path !== null) checkStoreFormat('investigations', this.#path);
        this.#database = new DatabaseSync(this.#path === null ? ':memory:' : ensurePrivateFile(this.#path), {
          timeout: 500,
        });
        this.#database.exec(tables);
        markStoreFormat('investigations', this.#database);
      }
      return this.#database.prepare(sql).all(...values);
    } catch (error) {
      this.close();
      this.#report(`cannot save investigations in ${this.#path}: ${(error as Error).message}`);
      return [];
    }
  }
}
