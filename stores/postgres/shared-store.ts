import type { Lease } from '../../agent/ports.ts';
import { stateFiles } from '../../config/state-files.ts';
import type { StoreConfig } from '../../config/store.ts';
import { JournalError } from '../journal-error.ts';
import { openSqliteJournal, type SqliteJournal } from '../journal-sqlite.ts';
import { openSqliteLease, type SqliteLease } from '../lease-sqlite.ts';
import { type Database, openDatabase } from './database.ts';
import { PostgresJournal } from './journal.ts';
import { type Claim, commit, enrol, releaseLease, standingOf, takeLease } from './lease.ts';
import { migrate } from './migrations.ts';
import { openPostgresModelStore, type PostgresModelStore } from './models.ts';
import { checkHolds, pagesAfter } from './rows.ts';
import { SharedStop } from './stop.ts';

export interface SharedStoreOptions extends StoreConfig, Claim {
  readonly stateDir: string;
  readonly anchorPath: string;
  /** Called when a round has something to send. */
  readonly wake?: () => void;
  readonly onProblem?: (problem: string) => void;
}

/** The ports of the copy that acts, for one epoch. None of them waits for the database. */
export interface Term {
  readonly epoch: number;
  readonly journal: PostgresJournal;
  readonly lease: Lease;
  readonly models: PostgresModelStore;
}

/** One copy's side of the database that all copies of an agent share (docs/adr/0039). It moves in rounds, one at a time. */
export class SharedStore {
  /** For models and read models, on a connection of their own: no commit waits for them. */
  readonly aside: Database;
  readonly stop: SharedStop;
  /** null while this copy does not hold the lease. */
  term: Term | null = null;
  /** Who held it at the last look. */
  leader: string | null = null;
  readonly #database: Database;
  readonly #options: SharedStoreOptions;
  /** Only what the database has committed: reads come from here, and show nothing that could still be lost. */
  #replica: SqliteJournal | null = null;
  #folder: SqliteLease | null = null;
  #isEnrolled = false;
  /** End of the lease on the monotonic clock. */
  #untilMs = 0;

  constructor(options: SharedStoreOptions) {
    this.#options = options;
    const limits = { connections: 1, timeoutMs: Math.min(8_000, options.ttlMs) };
    this.#database = openDatabase(options.postgres, limits);
    this.aside = openDatabase(options.postgres, limits);
    this.stop = new SharedStop(options.stateDir);
  }

  /**
   * Commits what waits and renews the lease; without the lease it follows the journal, and takes the lease if that is free.
   * @throws JournalError; a term outlives a database that does not answer, for as long as its lease
   */
  async round(wantsLease = true): Promise<void> {
    const { agent } = this.#options;
    try {
      if (!this.#isEnrolled) await migrate(this.#database).then(() => enrol(this.#database.query, agent));
      this.#isEnrolled = true;
      // Before all that a failing disk could keep it from.
      await this.stop.tell(this.#database.query, agent);
      const replica = this.#openFolder();
      if (this.term !== null) await this.#commit(this.term, replica);
      else if ((await this.#follow(replica)) && wantsLease) await this.#begin(replica);
    } catch (error) {
      if ((error as JournalError).code !== 'STORE_UNREACHABLE' || this.term === null) this.#forget();
      throw error;
    }
  }

  /** Ends the term. The lease runs out by itself, for a call may be in flight. */
  resign(): void {
    this.term?.journal.close();
    this.term = null;
    this.stop.lifts = null;
  }

  /** Commits all that waits and gives the lease back. */
  async handOver(): Promise<void> {
    const { term } = this;
    if (term === null) return;
    while (term === this.term && term.journal.next().length > 0) await this.round();
    await term.models.close();
    this.resign();
    await releaseLease(this.#database.query, this.#options);
  }

  async close(): Promise<void> {
    this.#forget();
    await Promise.all([this.#database.close(), this.aside.close()]);
    this.#folder?.release(this.#options.holder);
    this.#folder?.close();
  }

  /** The next round begins as a new process would. */
  #forget(): void {
    this.resign();
    const replica = this.#replica;
    this.#replica = null;
    this.#isEnrolled = false;
    replica?.close();
  }

  /** The lease of the state directory keeps every other writer away from the replica. */
  #openFolder(): SqliteJournal {
    const { stateDir, anchorPath, holder } = this.#options;
    const files = stateFiles(stateDir);
    this.#folder ??= openSqliteLease(files.lease);
    const nowMs = Date.now();
    const grant = this.#folder.current(holder, nowMs + 20_000) ?? this.#folder.acquire(holder, 30_000, nowMs);
    if (grant === null) throw new JournalError('STORE_FOLDER_IN_USE', stateDir);
    this.#replica ??= openSqliteJournal(files.journal, { anchor: anchorPath });
    return this.#replica;
  }

  /** @returns whether the lease is free */
  async #follow(replica: SqliteJournal): Promise<boolean> {
    const { agent } = this.#options;
    const seen = replica.head();
    const standing = await standingOf(this.#database.query, agent, seen.seq);
    checkHolds(seen, standing.hash);
    this.stop.hear(standing);
    this.leader = standing.holder;
    if (standing.headSeq > seen.seq) await replica.take(pagesAfter(this.#database.query, agent, seen.seq));
    return standing.holder === null;
  }

  async #begin(replica: SqliteJournal): Promise<void> {
    const { agent, ttlMs, wake = () => {}, onProblem = () => {} } = this.#options;
    const askedAtMs = performance.now();
    const epoch = await takeLease(this.#database.query, this.#options);
    if (epoch === null) return;
    // Only now is it sure that the last holder adds nothing more.
    await this.#follow(replica);
    const models = await openPostgresModelStore(this.aside.query, agent, onProblem);
    const current: Lease['current'] = (_holder, nowMs) => {
      const leftMs = Math.floor(this.#untilMs - performance.now());
      return this.term?.epoch === epoch && leftMs > 0 ? { epoch, expiresAtMs: nowMs + leftMs } : null;
    };
    const lease: Lease = {
      current,
      acquire: (holder, _ttlMs, nowMs) => current(holder, nowMs),
      release: () => this.resign(),
    };
    this.#untilMs = askedAtMs + ttlMs;
    this.term = { epoch, lease, models, journal: new PostgresJournal(replica, wake) };
    wake();
  }

  async #commit({ epoch, journal }: Term, replica: SqliteJournal): Promise<void> {
    const rows = journal.next();
    // The database counts from later, so the lease ends here first.
    const askedAtMs = performance.now();
    const kept = await commit(this.#database.query, this.#options, {
      epoch,
      after: replica.head(),
      rows,
      lifts: this.stop.lifts,
    });
    if (kept === null) throw new JournalError('JOURNAL_FENCED', `the lease of epoch ${epoch} has expired`);
    this.#untilMs = askedAtMs + this.#options.ttlMs;
    this.stop.hear(kept);
    await journal.confirm(rows);
  }
}
