import { checkJournalRowLink } from '../../agent/knowledge/audit.ts';
import { emptyJournalHead, type JournalHead } from '../../agent/knowledge/hash-chain.ts';
import { t } from '../../model/messages/language.ts';
import type { JournalReader } from '../journal-sqlite.ts';
import type { SqlQuery } from './database.ts';
import { insertJournalRowsSql, journalRowQueryValues } from './rows.ts';

/** Rows per upload request. Kept small, because edge sites may have slow links. */
const rowsAtOnce = 200;

/**
 * Uploads an edge agent's new journal rows and erasures to the central database. Each upload starts after the
 * database's last row, so a lost response or a restored database never skips or duplicates rows.
 * @returns the reason for a failure that a retry cannot fix, or null
 */
export async function uploadJournalRows(
  query: SqlQuery,
  agent: string,
  journal: JournalReader,
): Promise<string | null> {
  const acting = await query('SELECT FROM homeostat.leases WHERE agent = $1 AND expires_at > now()', [agent]);
  let [head = emptyJournalHead] = await query<JournalHead>(
    'SELECT seq, hash FROM homeostat.journal WHERE agent = $1 ORDER BY seq DESC LIMIT 1',
    [agent],
  );
  const from = (seq: number, count: number) => Iterator.from(journal.stored(seq)).take(count).toArray();
  if (acting.length > 0 || (head.seq > 0 && from(head.seq, 1)[0]?.hash !== head.hash))
    return t`the core database already has another journal named ${agent}; set a unique name in edge.agent`;
  for (const end = journal.head().seq; head.seq < end;) {
    const rows = from(head.seq + 1, rowsAtOnce);
    const broken = rows.map((row, i) => checkJournalRowLink(row, rows[i - 1] ?? head)).find((found) => found !== null);
    if (broken !== undefined) return broken.why;
    await query(`WITH lease AS (SELECT NULL::bigint AS epoch), ${insertJournalRowsSql} SELECT`, [
      agent,
      ...journalRowQueryValues(rows),
    ]);
    head = rows.at(-1)!;
  }
  return null;
}
