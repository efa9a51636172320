import { type JournalError, toStateDirDiskError } from '../../stores/journal-error.ts';
import { SharedPostgresStore, type SharedPostgresStoreOptions } from '../../stores/postgres/shared-store.ts';
import type { JournalFollower } from './journal-follower.ts';
import { SharedFiles } from './shared-files.ts';

/**
 * Interval between syncs with the database, in ms, by the replica's state. A standby syncs more often, so that it takes
 * over the lease quickly.
 */
const syncIntervalMs = { acting: 1_000, standing: 250, failing: 1_000 };
/** A database outage shorter than this pages no one, in ms. */
const reconnectGraceMs = 5_000;
/** How long to wait for the database to confirm a command, in ms. Must be shorter than the CLI's request timeout. */
const commandTimeoutMs = 8_000;

interface AgentReplicaOptions extends SharedPostgresStoreOptions {
  readonly follower: JournalFollower;
  /** Hands the last leader's state to the integrations. */
  adoptState(byIntegration: Readonly<Record<string, unknown>>): Promise<void>;
}

/**
 * Keeps one agent replica in sync with the shared database. Syncs periodically on the real clock, independently of the
 * control loop.
 */
export class AgentReplica {
  readonly store: SharedPostgresStore;
  /** Why the database cannot be used; null while it is healthy. */
  problem: JournalError | null = null;
  wantsLease = true;
  readonly #stateDir: string;
  readonly #files: SharedFiles;
  readonly #waiting: ((isStored: boolean) => void)[] = [];
  #woken = Promise.withResolvers<void>();
  #lastSyncAtMs = Number.NEGATIVE_INFINITY;
  #rounds = Promise.resolve();
  #isEnded = false;

  constructor(options: AgentReplicaOptions) {
    this.#stateDir = options.stateDir;
    const catchUp = async (takesOver: boolean) => {
      await options.follower.catchUp(() => this.#files.downloadSnapshot(), takesOver);
      if (takesOver) await options.adoptState(await this.#files.integrationState());
    };
    this.store = new SharedPostgresStore({ ...options, catchUp, wake: () => this.#woken.resolve() });
    this.#files = new SharedFiles(this.store, options);
  }

  /**
   * Syncs with the database once, then keeps syncing in the background.
   * @throws JournalError if the first sync finds a fatal error
   */
  async begin(afterRound: () => void, isFatal: (error: JournalError) => boolean): Promise<void> {
    await this.#round();
    if (this.problem !== null && isFatal(this.problem)) throw this.problem;
    afterRound();
    // Crash the process if the sync loop throws. Otherwise the replica would keep running but could never take over.
    this.#rounds = this.#syncLoop(afterRound).catch((error) =>
      process.nextTick(() => {
        throw error;
      }),
    );
  }

  /**
   * Resolves to true once the database has stored all journal rows so far, and any emergency stop set by this process.
   * Resolves to false on failure or timeout.
   */
  isDurable(): Promise<boolean> {
    const { term } = this.store;
    return new Promise((answer) => {
      setTimeout(answer, commandTimeoutMs, false).unref();
      const durable = new Promise<void>((done) => (term === null ? done() : term.journal.whenDurable(done)));
      this.#waiting.push((isStored) => (isStored ? durable.then(() => answer(true)) : answer(false)));
      this.#woken.resolve();
    });
  }

  /**
   * Stops syncing and closes the store.
   * @param releasesLease false if an action is still in flight; the lease is then left to expire
   */
  async end(releasesLease: boolean): Promise<void> {
    this.#isEnded = true;
    this.#woken.resolve();
    await this.#rounds;
    try {
      // Twice, because an upload that is under way may have missed the last changes.
      if (this.problem === null) await this.#files.upload().then(() => this.#files.upload());
      if (releasesLease) await this.store.handOver();
    } finally {
      await this.store.close();
    }
  }

  async #syncLoop(afterRound: () => void): Promise<void> {
    for (let isHealthy = true; ;) {
      const state = this.store.term === null ? 'standing' : 'acting';
      const timeout = setTimeout(this.#woken.resolve, syncIntervalMs[isHealthy ? state : 'failing']);
      await this.#woken.promise;
      clearTimeout(timeout);
      if (this.#isEnded) return;
      this.#woken = Promise.withResolvers();
      const waiting = this.#waiting.splice(0);
      isHealthy = await this.#round();
      for (const answer of waiting) answer(isHealthy);
      if (isHealthy) void this.#files.upload();
      if (!this.#isEnded) afterRound();
    }
  }

  async #round(): Promise<boolean> {
    try {
      await this.store.round(this.wantsLease);
      this.#lastSyncAtMs = performance.now();
      this.problem = null;
      return true;
    } catch (error) {
      const found = toStateDirDiskError(error, this.#stateDir);
      if (found === null) throw error;
      const isBrief = found.passes && performance.now() - this.#lastSyncAtMs < reconnectGraceMs;
      if (!isBrief && found.code !== 'JOURNAL_FENCED') this.problem = found;
      return false;
    }
  }
}
