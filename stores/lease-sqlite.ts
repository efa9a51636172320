import { DatabaseSync } from 'node:sqlite';
import type { Lease } from '../agent/ports.ts';
import { ensurePrivateFile } from '../config/state-files.ts';
import { checkStoreFormat, markStoreFormat } from './format-version.ts';
import { createLeaseHolderLock } from './holder-lock.ts';
import { JournalError, toJournalError } from './journal-error.ts';
import { createLeaseOnStore } from './lease-memory.ts';

/** How long to wait for another process's SQLite lock, in ms. */
const busyMs = 2_000;

export interface SqliteLease extends Lease {
  close(): void;
}

/**
 * Opens the lease, an SQLite file shared by a cluster's agents on this machine. Each call is one immediate transaction,
 * so two processes cannot both acquire it. A new epoch is synced, so it is never reissued after a power cut.
 * @throws JournalError if the file cannot be opened or locked
 */
export function openSqliteLease(path: string): SqliteLease {
  const database = openDatabase(path);
  const select = database.prepare(
    'SELECT holder, epoch, expires_at_ms AS expiresAtMs, ttl_ms AS ttlMs FROM lease WHERE id = 1',
  );
  const upsert = database.prepare(
    'INSERT OR REPLACE INTO lease (id, holder, epoch, expires_at_ms, ttl_ms) VALUES (1, ?, ?, ?, ?)',
  );
  const lock = createLeaseHolderLock(`${path}-holder`);
  const lease = createLeaseOnStore({
    isGone: lock.isGone,
    read: () => {
      const row = select.get();
      if (row === undefined) return null;
      const { holder, epoch, expiresAtMs, ttlMs } = row;
      return { holder: String(holder), epoch: Number(epoch), expiresAtMs: Number(expiresAtMs), ttlMs: Number(ttlMs) };
    },
    write: ({ holder, epoch, expiresAtMs, ttlMs }) => {
      upsert.run(holder, epoch, expiresAtMs, ttlMs);
    },
  });
  // A renewal need not survive a power cut, because its holder does not. Syncing it would flush the disk every second.
  const renew: Lease['acquire'] = (holder, ttlMs, nowMs) => {
    execute(database, path, 'PRAGMA synchronous = NORMAL');
    try {
      return exclusively(database, path, () => lease.current(holder, nowMs) && lease.acquire(holder, ttlMs, nowMs));
    } finally {
      execute(database, path, 'PRAGMA synchronous = FULL');
    }
  };
  return {
    acquire(holder, ttlMs, nowMs) {
      const grant =
        renew(holder, ttlMs, nowMs) ?? exclusively(database, path, () => lease.acquire(holder, ttlMs, nowMs));
      if (grant === null) lock.drop();
      else lock.hold(holder);
      return grant;
    },
    current: (holder, nowMs) => lease.current(holder, nowMs),
    release: (holder) => exclusively(database, path, () => lease.release(holder)),
    close() {
      lock.drop();
      database.close();
    },
  };
}

/** Reads who holds the lease, without trying to acquire it. Null if nobody does or the file is unreadable. */
export function readLeaseHolder(path: string, nowMs: number): string | null {
  try {
    const database = new DatabaseSync(path, { readOnly: true });
    try {
      const row = database.prepare('SELECT holder FROM lease WHERE expires_at_ms > ?').get(nowMs);
      return row === undefined ? null : String(row.holder);
    } finally {
      database.close();
    }
  } catch {
    // This is called for diagnostics when the state may be broken, so an error just means unknown.
    return null;
  }
}

function openDatabase(path: string): DatabaseSync {
  checkStoreFormat('lease', path);
  try {
    const database = new DatabaseSync(ensurePrivateFile(path));
    try {
      prepare(database, path);
      return database;
    } catch (error) {
      database.close();
      throw error;
    }
  } catch (error) {
    throw leaseErrorOf(error, path);
  }
}

function leaseErrorOf(error: unknown, path: string): JournalError {
  const named = toJournalError(error, path);
  if (named.code !== 'JOURNAL_CORRUPT') return named;
  return new JournalError('LEASE_CORRUPT', `${path}: ${(error as Error).message}`, error);
}

function prepare(database: DatabaseSync, path: string): void {
  database.exec(
    `PRAGMA busy_timeout = ${busyMs}; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
     CREATE TABLE IF NOT EXISTS lease (id INTEGER PRIMARY KEY CHECK (id = 1), holder TEXT NOT NULL,
       epoch INTEGER NOT NULL, expires_at_ms INTEGER NOT NULL) STRICT;`,
  );
  exclusively(database, path, () => {
    addTtl(database);
    markStoreFormat('lease', database);
  });
}

/** Adds the TTL column to lease files from older versions. It defaults to 30 s, the TTL that agents use. */
function addTtl(database: DatabaseSync): void {
  const known = database.prepare(`SELECT 1 FROM pragma_table_info('lease') WHERE name = 'ttl_ms'`).get();
  if (known === undefined) database.exec('ALTER TABLE lease ADD COLUMN ttl_ms INTEGER NOT NULL DEFAULT 30000');
}

function execute(database: DatabaseSync, path: string, sql: string): void {
  try {
    database.exec(sql);
  } catch (error) {
    throw leaseErrorOf(error, path);
  }
}

function exclusively<T>(database: DatabaseSync, path: string, work: () => T): T {
  execute(database, path, 'BEGIN IMMEDIATE');
  try {
    const result = work();
    database.exec('COMMIT');
    return result;
  } catch (error) {
    if (database.isTransaction) database.exec('ROLLBACK');
    throw leaseErrorOf(error, path);
  }
}
