import type { JournalHead, StoredJournalRow } from '../../agent/knowledge/hash-chain.ts';
import type { SqlQuery } from './database.ts';
import { insertJournalRowsSql, journalRowQueryValues } from './rows.ts';
import type { SharedKillSwitchState } from './stop.ts';

/*
 * Lease operations on PostgreSQL. Each is a single SQL statement, so that an agent that hangs midway cannot keep a
 * database lock.
 */

/** An agent's state in the database: its lease, its last journal row and its emergency stop. */
export interface LeaseStatus extends SharedKillSwitchState {
  /** Null while the lease is free. */
  readonly holder: string | null;
  readonly epoch: number;
  readonly headSeq: number;
  /** The hash of the requested row; null if it does not exist. */
  readonly hash: string | null;
}

export async function registerAgentInDatabase(query: SqlQuery, agent: string): Promise<void> {
  await query('INSERT INTO homeostat.leases (agent) VALUES ($1) ON CONFLICT DO NOTHING', [agent]);
}

export async function readLeaseStatus(query: SqlQuery, agent: string, seq: number): Promise<LeaseStatus> {
  const [status] = await query<LeaseStatus>(
    `SELECT CASE WHEN expires_at > clock_timestamp() THEN holder END AS holder,
       coalesce(epoch, 0) AS epoch, stop, coalesce(stops, 0) AS stops,
       (SELECT coalesce(max(seq), 0) FROM homeostat.journal WHERE agent = $1) AS "headSeq",
       (SELECT hash FROM homeostat.journal WHERE agent = $1 AND seq = $2) AS hash
     FROM (SELECT) one LEFT JOIN homeostat.leases ON agent = $1`,
    [agent, seq],
  );
  return status!;
}

export interface LeaseRequest {
  readonly agent: string;
  readonly holder: string;
  readonly ttlMs: number;
}

/**
 * Acquires the lease if it has expired by the database's clock.
 * @returns the new epoch, or null if the lease is not free
 */
export async function acquirePostgresLease(
  query: SqlQuery,
  { agent, holder, ttlMs }: LeaseRequest,
): Promise<number | null> {
  const [taken] = await query<{ epoch: number }>(
    `UPDATE homeostat.leases SET holder = $2, epoch = epoch + 1, expires_at = clock_timestamp() + $3 * interval '1 ms'
     WHERE agent = $1 AND expires_at <= clock_timestamp() RETURNING epoch`,
    [agent, holder, ttlMs],
  );
  return taken?.epoch ?? null;
}

/** @returns false if the lease of this epoch has expired */
export async function renewPostgresLease(
  query: SqlQuery,
  { agent, holder, ttlMs }: LeaseRequest,
  epoch: number,
): Promise<boolean> {
  const renewed = await query(
    `UPDATE homeostat.leases SET expires_at = greatest(expires_at, clock_timestamp() + $4 * interval '1 ms')
     WHERE agent = $1 AND holder = $2 AND epoch = $3 AND expires_at > clock_timestamp() RETURNING epoch`,
    [agent, holder, epoch, ttlMs],
  );
  return renewed.length > 0;
}

export async function releasePostgresLease(query: SqlQuery, { agent, holder }: LeaseRequest): Promise<void> {
  await query(
    'UPDATE homeostat.leases SET holder = NULL, expires_at = clock_timestamp() WHERE agent = $1 AND holder = $2',
    [agent, holder],
  );
}

/**
 * Writes journal rows and renews the lease in one SQL statement, provided that this agent still holds the lease and no
 * other has written. Safe to retry if the response was lost.
 * @param lifts the number of the emergency stop that an operator has lifted; a later stop stays in force
 * @returns the emergency stop state, or null if this agent has lost the lease
 */
export async function commitRowsUnderLease(
  query: SqlQuery,
  { agent, holder, ttlMs }: LeaseRequest,
  {
    epoch,
    after,
    rows,
    lifts,
  }: { epoch: number; after: JournalHead; rows: readonly StoredJournalRow[]; lifts: number | null },
): Promise<SharedKillSwitchState | null> {
  const [stopState] = await query<SharedKillSwitchState>(
    `WITH lease AS (
       UPDATE homeostat.leases
       SET expires_at = greatest(expires_at, clock_timestamp() + $11 * interval '1 ms'),
         stop = CASE WHEN stops = $14 THEN NULL ELSE stop END
       WHERE agent = $1 AND holder = $9 AND epoch = $10 AND expires_at > clock_timestamp()
         AND ($12::bigint = 0 OR EXISTS (SELECT FROM homeostat.journal WHERE agent = $1 AND seq = $12 AND hash = $13))
         AND NOT EXISTS (SELECT FROM homeostat.journal WHERE agent = $1 AND seq > $12 AND epoch IS DISTINCT FROM $10)
       RETURNING epoch, stop, stops), ${insertJournalRowsSql}
     SELECT stop, stops, set_config('synchronous_commit', 'on', true) FROM lease`,
    [agent, ...journalRowQueryValues(rows), holder, epoch, ttlMs, after.seq, after.hash, lifts],
  );
  return stopState ?? null;
}
