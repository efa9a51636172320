import { DatabaseSync } from 'node:sqlite';
import { checkJournalRowLink } from '../agent/knowledge/audit.ts';
import { decodeJournalRows, emptyJournalHead, type StoredJournalRow } from '../agent/knowledge/hash-chain.ts';
import type { HistoryId, JournalIndex } from '../agent/knowledge/journal-index.ts';
import { noIncident } from '../model/entity.ts';
import type { JournalRow } from '../model/record.ts';
import { JournalError, toJournalError } from './journal-error.ts';
import { readerLocationOf } from './read-only-media.ts';

/*
 * These are indexes on expressions, so no row is rewritten, an erasure takes their entries along, and SQLite keeps them
 * current even under an earlier release. Without them the same queries scan the table. With PostgreSQL they are on each
 * replica's local copy.
 */

/** `instr` spares most rows the parsing, and `json_valid` leaves a damaged row for `audit verify` to report. */
const idIn = (prefix: string, field: string) =>
  `(CASE WHEN instr(record, '"${prefix}') AND json_valid(record) THEN coalesce(record ->> '${field}', record ->> 'id') END)`;
const incident = idIn('INC-', 'incidentId');
const decision = idIn('D-', 'decisionId');

export function createJournalIndexes(database: DatabaseSync): void {
  database.exec(
    `CREATE INDEX IF NOT EXISTS rows_by_incident ON rows (${incident}) WHERE record IS NOT NULL;
     CREATE INDEX IF NOT EXISTS rows_by_decision ON rows (${decision}) WHERE record IS NOT NULL;
     CREATE INDEX IF NOT EXISTS rows_by_time ON rows (at_ms) WHERE record IS NOT NULL;`,
  );
}

const where = 'FROM rows WHERE record IS NOT NULL AND';
const asked = 'SELECT value FROM json_each(?1)';
// D-0 stands for no decision.
const seqsAbout = `SELECT seq ${where} ${incident} IN (${asked}) UNION SELECT seq ${where} ${decision} IN (
  ${asked} UNION SELECT ${decision} ${where} ${incident} IN (${asked}) EXCEPT SELECT 'D-0')`;
const seqsBetween = `SELECT seq ${where} at_ms BETWEEN ? AND ? ORDER BY at_ms LIMIT ?`;

/** Opens the file for each query, so that nothing needs closing and a restored journal is noticed. */
export function journalFileIndex(path: string): JournalIndex {
  return {
    rowsAbout: (ids) => verifiedRows(path, seqsAbout, [JSON.stringify(ids)]),
    rowsBetween: (fromMs, toMs, limit) => verifiedRows(path, seqsBetween, [fromMs, toMs, limit]),
    idsSince(fromMs) {
      const sql = `SELECT DISTINCT coalesce(nullif(${incident}, ?), ${decision}) AS id ${where} at_ms >= ?`;
      const ids = query<{ id: HistoryId }>(path, sql, [noIncident, fromMs]).map(({ id }) => id);
      return [...ids.filter((id) => /^(INC|D)-0*[1-9]\d*$/.test(id))];
    },
  };
}

export function firstSeqSince(path: string, fromMs: number): number | null {
  // The plus keeps SQLite from walking the table by its key.
  const [first] = query<{ seq: number | null }>(path, `SELECT min(+seq) AS seq ${where} at_ms >= ?`, [fromMs]);
  return first!.seq;
}

type Values = readonly (string | number)[];

/** Each row is checked against the hash of the row before it. */
function* verifiedRows(path: string, seqs: string, values: Values): Generator<JournalRow> {
  const sql = `SELECT seq, at_ms AS atMs, record AS recordJson, content_hash AS contentHash, hash,
    (SELECT hash FROM rows WHERE seq = found.seq - 1) AS prevHash FROM rows AS found WHERE seq IN (${seqs}) ORDER BY seq`;
  for (const row of query<StoredJournalRow & { prevHash: string | null }>(path, sql, values)) {
    const before = { seq: row.seq - 1, hash: row.prevHash ?? emptyJournalHead.hash };
    const broken = checkJournalRowLink(row, before);
    if (broken !== null) throw new JournalError('JOURNAL_CORRUPT', `${path}: ${broken.why}`);
    yield* decodeJournalRows([row], before);
  }
}

function* query<Row>(path: string, sql: string, values: Values): Generator<Row> {
  let database: DatabaseSync | undefined;
  try {
    database = new DatabaseSync(readerLocationOf(path), { readOnly: true, timeout: 2_000 });
    yield* database.prepare(sql).iterate(...values) as unknown as Iterable<Row>;
  } catch (error) {
    throw toJournalError(error, path);
  } finally {
    database?.close();
  }
}
