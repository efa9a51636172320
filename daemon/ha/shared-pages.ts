import type { SqlQuery } from '../../stores/postgres/database.ts';
import { type PageBacklog, type StoredPages, storedPagesOf } from '../own-problems/page-backlog.ts';

/** Passes unjournalled pages to the leader through the database, and tells each replica of the others' own problems. */
export class SharedPages {
  readonly #query: SqlQuery;
  readonly #agent: string;
  readonly #holder: string;
  /** Ids of the backlog's entries that the database has too. */
  readonly #shared = new Set<string>();

  constructor(query: SqlQuery, agent: string, holder: string) {
    this.#query = query;
    this.#agent = agent;
    this.#holder = holder;
  }

  /** Pages stay in the database until a leader has journalled them. */
  async exchangePages(backlog: PageBacklog, isLeader: () => boolean): Promise<void> {
    for (const entry of backlog.all()) {
      if (!this.#shared.has(entry.id)) await this.#put(`pages ${entry.id}`, storedPagesOf(entry));
      if (isLeader()) this.#shared.add(entry.id);
      else {
        this.#shared.delete(entry.id);
        backlog.delete(entry.id);
      }
    }
    if (!isLeader()) return;
    for (const id of [...this.#shared].filter((one) => backlog.get(one) === undefined)) {
      await this.#query('DELETE FROM homeostat.read_models WHERE agent = $1 AND name = $2', [
        this.#agent,
        `pages ${id}`,
      ]);
      this.#shared.delete(id);
    }
    const sql = `SELECT value FROM homeostat.read_models WHERE agent = $1 AND name LIKE 'pages %'`;
    for (const { value } of await this.#query<{ value: StoredPages }>(sql, [this.#agent])) {
      if (!this.#shared.has(value.id) && backlog.get(value.id) === undefined) backlog.put(value);
      this.#shared.add(value.id);
    }
  }

  /** @returns the keys of the problems that other replicas have reported in the last 30 s */
  async exchangeProblems(keys: readonly string[]): Promise<string[]> {
    const name = `problems ${this.#holder}`;
    if (keys.length > 0) await this.#put(name, keys);
    const rows = await this.#query<{ value: string[] }>(
      `WITH expired AS (
         DELETE FROM homeostat.read_models WHERE agent = $1 AND name LIKE 'problems %' AND written_at < now() - interval '30 s')
       SELECT value FROM homeostat.read_models WHERE agent = $1 AND name LIKE 'problems %' AND name <> $2`,
      [this.#agent, name],
    );
    return rows.flatMap(({ value }) => value);
  }

  #put(name: string, value: unknown): Promise<unknown> {
    return this.#query(
      `INSERT INTO homeostat.read_models VALUES ($1, $2, $3)
       ON CONFLICT (agent, name) DO UPDATE SET value = $3, written_at = now()`,
      [this.#agent, name, JSON.stringify(value)],
    );
  }
}
