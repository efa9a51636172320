import { erasedJournalRowRange } from '../../agent/knowledge/audit.ts';
import type { JournalHead, StoredJournalRow } from '../../agent/knowledge/hash-chain.ts';
import { JournalError } from '../journal-error.ts';
import type { SqlQuery } from './database.ts';

/** Maximum number of rows in one request or response. */
export const journalRowsPerPage = 2_000;

/**
 * SQL for a WITH clause that inserts journal rows and applies the erasures that they record. It is idempotent. It must
 * follow a `lease` subquery, and does nothing if that returns no row. $1 is the agent, and $2 to $8 come from
 * `journalRowQueryValues`.
 */
export const insertJournalRowsSql = `
  added AS (
    INSERT INTO homeostat.journal (agent, seq, at_ms, record, content_hash, hash, epoch)
    SELECT $1, new.*, lease.epoch FROM lease, unnest($2::bigint[], $3::bigint[], $4::text[], $5::text[], $6::text[]) new
    ON CONFLICT DO NOTHING),
  outdated AS (
    DELETE FROM homeostat.read_models USING lease WHERE cardinality($7::bigint[]) > 0 AND agent = $1 AND name = 'snapshot'),
  erased AS (
    UPDATE homeostat.journal SET record = NULL, content_hash = encode(sha256(convert_to(record, 'UTF8')), 'hex')
    FROM lease, unnest($7::bigint[], $8::bigint[]) gone (first, last)
    WHERE cardinality($7) > 0 AND agent = $1 AND seq BETWEEN first AND last
      AND NOT (record LIKE '%"event":"erased"%' AND record LIKE '%"erasedRows":[%'))`;

export function journalRowQueryValues(rows: readonly StoredJournalRow[]): unknown[][] {
  const ranges = rows
    .map(({ recordJson }) => erasedJournalRowRange(recordJson ?? ''))
    .filter((range) => range !== null);
  return [
    ...(['seq', 'atMs', 'recordJson', 'contentHash', 'hash'] as const).map((key) => rows.map((row) => row[key])),
    ...[0, 1].map((end) => ranges.map((range) => range[end])),
  ];
}

/** Yields the raw journal rows after `seq` in pages, without verifying them. */
export async function* journalPagesAfter(
  query: SqlQuery,
  agent: string,
  seq: number,
): AsyncGenerator<StoredJournalRow[]> {
  for (let after = seq; ;) {
    const page = await query<StoredJournalRow>(
      `SELECT seq, at_ms AS "atMs", record AS "recordJson", content_hash AS "contentHash", hash
       FROM homeostat.journal WHERE agent = $1 AND seq > $2 ORDER BY seq LIMIT ${journalRowsPerPage}`,
      [agent, after],
    );
    yield page;
    if (page.length < journalRowsPerPage) return;
    after = page.at(-1)!.seq;
  }
}

/**
 * Throws if the database lacks the last row that this replica has seen, or has a different hash for it.
 * @param hash the hash of the database's row at `seen.seq`, or null if there is no such row
 */
export function assertStoreContainsJournalHead(seen: JournalHead, hash: string | null): void {
  if (seen.seq === 0 || hash === seen.hash) return;
  throw new JournalError(hash === null ? 'STORE_BEHIND' : 'STORE_FORKED', `row ${seen.seq}`);
}
