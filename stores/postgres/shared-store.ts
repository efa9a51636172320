import type { Lease } from '../../agent/ports.ts';
import { stateFiles } from '../../config/state-files.ts';
import type { StoreConfig } from '../../config/store.ts';
import { JournalError } from '../journal-error.ts';
import { openSqliteJournal, type SqliteJournal } from '../journal-sqlite.ts';
import { inodeOf } from '../journal-watch.ts';
import { openSqliteLease, type SqliteLease } from '../lease-sqlite.ts';
import { openPostgresDatabase, type PostgresDatabase } from './database.ts';
import { PostgresJournal } from './journal.ts';
import {
  acquirePostgresLease,
  commitRowsUnderLease,
  type LeaseRequest,
  readLeaseStatus,
  registerAgentInDatabase,
  releasePostgresLease,
  renewPostgresLease,
} from './lease.ts';
import { migratePostgresSchema } from './migrations.ts';
import { openPostgresModelStore, type PostgresModelStore } from './models.ts';
import { assertStoreContainsJournalHead, journalPagesAfter } from './rows.ts';
import { SharedKillSwitch } from './stop.ts';

export interface SharedPostgresStoreOptions extends StoreConfig, LeaseRequest {
  readonly stateDir: string;
  readonly anchorPath: string;
  /** Called when there is data to send to the database, so that the caller runs `round` soon. */
  readonly wake?: () => void;
  /**
   * Called after a standby has copied new rows. Before a term begins it is called once more, with `takesOver`, and the
   * lease is renewed for as long as it takes.
   */
  readonly catchUp?: (takesOver: boolean) => Promise<void>;
  readonly onProblem?: (problem: string) => void;
}

/**
 * The journal, lease and model store that an agent replica uses while it holds the lease. None of them waits for the
 * database.
 */
export interface LeaderTerm {
  readonly epoch: number;
  readonly journal: PostgresJournal;
  readonly lease: Lease;
  readonly models: PostgresModelStore;
}

/**
 * An agent replica's client for the database that all replicas share (docs/adr/0002). Each call to `round` syncs once;
 * calls must not overlap.
 */
export class SharedPostgresStore {
  /** A separate connection for learned models and cached views, so that journal commits never wait for them. */
  readonly auxiliary: PostgresDatabase;
  readonly stop: SharedKillSwitch;
  /** Null while this replica does not hold the lease. */
  term: LeaderTerm | null = null;
  /** The lease holder as of the last poll. */
  leader: string | null = null;
  readonly #database: PostgresDatabase;
  readonly #options: SharedPostgresStoreOptions;
  /** A local copy of the committed journal. Reads come from here, so they never show rows that could still be lost. */
  #replica: SqliteJournal | null = null;
  #folder: SqliteLease | null = null;
  #inode: bigint | undefined;
  #isRegistered = false;
  /** End of the lease on the monotonic clock. */
  #untilMs = 0;

  constructor(options: SharedPostgresStoreOptions) {
    this.#options = options;
    const limits = { connections: 1, timeoutMs: Math.min(8_000, options.ttlMs) };
    this.#database = openPostgresDatabase(options.postgres, limits);
    this.auxiliary = openPostgresDatabase(options.postgres, limits);
    this.stop = new SharedKillSwitch(options.stateDir);
  }

  /** The last row of the local copy, which holds only committed rows. */
  get committedSeq(): number {
    return this.#replica?.head().seq ?? 0;
  }

  /**
   * Syncs with the database once. The lease holder commits its pending rows and renews the lease. A standby copies new
   * rows, and takes the lease if it is free.
   * @throws JournalError; if the database is unreachable, this replica stays active until its lease expires
   */
  async round(wantsLease = true): Promise<void> {
    const { agent } = this.#options;
    try {
      if (!this.#isRegistered)
        await migratePostgresSchema(this.#database).then(() => registerAgentInDatabase(this.#database.query, agent));
      this.#isRegistered = true;
      // Send a local emergency stop to the database before opening the local journal, so that a failing disk cannot
      // keep it from the other replicas.
      await this.stop.publish(this.#database.query, agent);
      const replica = this.#openFolder();
      if (this.term !== null) await this.#commit(this.term, replica);
      else if ((await this.#follow(replica)) && wantsLease) await this.#begin(replica);
    } catch (error) {
      if ((error as JournalError).code !== 'STORE_UNREACHABLE' || this.term === null) this.#reset();
      throw error;
    }
  }

  /**
   * Stops acting as the active replica. The lease is left to expire instead of being released, because an engine call
   * may be in flight.
   */
  resign(): void {
    this.term?.journal.close();
    this.term = null;
    this.stop.lifts = null;
  }

  /** Commits all pending rows and releases the lease. */
  async handOver(): Promise<void> {
    const { term } = this;
    if (term === null) return;
    while (term === this.term && term.journal.next().length > 0) await this.round();
    await term.models.close();
    this.resign();
    await releasePostgresLease(this.#database.query, this.#options);
  }

  async close(): Promise<void> {
    this.#reset();
    await Promise.all([this.#database.close(), this.auxiliary.close()]);
    this.#folder?.release(this.#options.holder);
    this.#folder?.close();
  }

  /** Resets the state, so that the next round starts as a new process would. */
  #reset(): void {
    this.resign();
    const replica = this.#replica;
    this.#replica = null;
    this.#isRegistered = false;
    replica?.close();
  }

  /**
   * Opens the local copy of the journal. First takes the state directory's own lease, so that no other process writes
   * to it.
   */
  #openFolder(): SqliteJournal {
    const { stateDir, anchorPath, holder } = this.#options;
    const files = stateFiles(stateDir);
    this.#folder ??= openSqliteLease(files.lease);
    const nowMs = Date.now();
    const grant = this.#folder.current(holder, nowMs + 20_000) ?? this.#folder.acquire(holder, 30_000, nowMs);
    if (grant === null) throw new JournalError('STORE_FOLDER_IN_USE', stateDir);
    if (this.#replica !== null && inodeOf(files.journal) !== this.#inode)
      throw new JournalError('JOURNAL_LOST', files.journal);
    this.#replica ??= openSqliteJournal(files.journal, { anchor: anchorPath });
    this.#inode = inodeOf(files.journal);
    return this.#replica;
  }

  /**
   * Copies new journal rows and the emergency stop state from the database.
   * @returns whether the lease is free
   */
  async #follow(replica: SqliteJournal, takesOver = false): Promise<boolean> {
    const { agent } = this.#options;
    const seen = replica.head();
    const status = await readLeaseStatus(this.#database.query, agent, seen.seq);
    assertStoreContainsJournalHead(seen, status.hash);
    this.stop.receive(status);
    this.leader = status.holder;
    if (status.headSeq > seen.seq) await replica.importRows(journalPagesAfter(this.#database.query, agent, seen.seq));
    await this.#options.catchUp?.(takesOver);
    return status.holder === null;
  }

  async #begin(replica: SqliteJournal): Promise<void> {
    const { agent, wake = () => {}, onProblem = () => {} } = this.#options;
    const epoch = await acquirePostgresLease(this.#database.query, this.#options);
    if (epoch === null) return;
    const models = await this.#whileRenewing(epoch, async () => {
      // Catch up again: only now is it certain that the previous holder cannot append more rows.
      await this.#follow(replica, true);
      return openPostgresModelStore(this.auxiliary.query, agent, onProblem);
    });
    const current: Lease['current'] = (_holder, nowMs) => {
      const leftMs = Math.floor(this.#untilMs - performance.now());
      return this.term?.epoch === epoch && leftMs > 0 ? { epoch, expiresAtMs: nowMs + leftMs } : null;
    };
    const lease: Lease = {
      current,
      acquire: (holder, _ttlMs, nowMs) => current(holder, nowMs),
      release: () => this.resign(),
    };
    this.term = { epoch, lease, models, journal: new PostgresJournal(replica, wake) };
    wake();
  }

  async #whileRenewing<Result>(epoch: number, work: () => Promise<Result>): Promise<Result> {
    const { ttlMs } = this.#options;
    const renew = () => renewPostgresLease(this.#database.query, this.#options, epoch);
    // A failure that matters is reported by the last renewal.
    const interval = setInterval(() => renew().catch(() => false), ttlMs / 10);
    const result = await work().finally(() => clearInterval(interval));
    const askedAtMs = performance.now();
    if (!(await renew())) throw new JournalError('JOURNAL_FENCED', `the lease of epoch ${epoch} has expired`);
    this.#untilMs = askedAtMs + ttlMs;
    return result;
  }

  async #commit({ epoch, journal }: LeaderTerm, replica: SqliteJournal): Promise<void> {
    const rows = journal.next();
    // Read the time before sending the request, so that the lease expires locally before it does in the database.
    const askedAtMs = performance.now();
    const stopState = await commitRowsUnderLease(this.#database.query, this.#options, {
      epoch,
      after: replica.head(),
      rows,
      lifts: this.stop.lifts,
    });
    if (stopState === null) throw new JournalError('JOURNAL_FENCED', `the lease of epoch ${epoch} has expired`);
    this.#untilMs = askedAtMs + this.#options.ttlMs;
    this.stop.receive(stopState);
    await journal.confirm(rows);
  }
}
