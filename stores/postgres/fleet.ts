import { checkJournalRowLink } from '../../agent/knowledge/audit.ts';
import {
  contentHashOf,
  decodeJournalRows,
  emptyJournalHead,
  type JournalHead,
} from '../../agent/knowledge/hash-chain.ts';
import type { AgentReport, FleetQueryResult } from '../../model/cluster/fleet.ts';
import type { SqlQuery } from './database.ts';
import { journalPagesAfter } from './rows.ts';

/**
 * Creates a function that polls the fleet database. Only changed reports are transferred, because every agent reads all
 * other agents' reports.
 */
export function createFleetReader(query: SqlQuery): () => Promise<FleetQueryResult> {
  let known = new Map<string, string>();
  return async () => {
    const [found] = await query<{ limits: string | null; words: (AgentReport & { digest: string })[] | null }>(
      `SELECT (SELECT text FROM homeostat.platform_limits ORDER BY id DESC LIMIT 1) AS limits, json_agg(word ORDER BY agent) AS words
       FROM (SELECT agent, digest, CASE WHEN digest <> ALL($1) THEN report END AS report,
               greatest(0, round(1000 * extract(epoch FROM now() - heard_at))) AS "ageMs" FROM homeostat.fleet) word`,
      [[...known.keys()]],
    );
    const words = (found!.words ?? []).map((row) => ({ ...row, report: known.get(row.digest) ?? row.report }));
    known = new Map(words.map(({ digest, report }) => [digest, report]));
    return { limits: found!.limits ?? '', words };
  };
}

/** Upserts an agent's report. An unchanged report is not rewritten on disk. */
export async function publishFleetReport(query: SqlQuery, agent: string, report: object): Promise<void> {
  const text = JSON.stringify(report);
  await query(
    `INSERT INTO homeostat.fleet AS kept VALUES ($1, $2, $3) ON CONFLICT (agent) DO UPDATE
     SET heard_at = now(), digest = $3, report = CASE WHEN kept.digest = $3 THEN kept.report ELSE $2 END`,
    [agent, text, contentHashOf(text)],
  );
}

/**
 * Removes an agent from the fleet, but not its journal.
 * @returns whether there was such an agent
 */
export async function removeAgentFromFleet(query: SqlQuery, agent: string): Promise<boolean> {
  return (await query('DELETE FROM homeostat.fleet WHERE agent = $1 RETURNING agent', [agent])).length > 0;
}

/** Sets new platform limits. Earlier versions are retained, with who set them and when. */
export async function setPlatformLimits(query: SqlQuery, text: string): Promise<void> {
  await query('INSERT INTO homeostat.platform_limits (text) VALUES ($1)', [text]);
}

/**
 * Yields all agents' journal rows since a time, in batches. An agent's rows stop at the first break in its hash chain.
 */
export async function* readFleetJournalsSince(query: SqlQuery, sinceMs: number) {
  const starts = await query<{ agent: string; seq: number }>(
    'SELECT agent, min(seq) - 1 AS seq FROM homeostat.journal WHERE at_ms >= $1 GROUP BY agent ORDER BY agent',
    [sinceMs],
  );
  for (const { agent, seq } of starts) {
    let [before = emptyJournalHead] = await query<JournalHead>(
      'SELECT seq, hash FROM homeostat.journal WHERE agent = $1 AND seq = $2',
      [agent, seq],
    );
    for await (const rows of journalPagesAfter(query, agent, before.seq)) {
      const at = rows.findIndex((row, i) => checkJournalRowLink(row, rows[i - 1] ?? before) !== null);
      yield { agent, rows: decodeJournalRows(at < 0 ? rows : rows.slice(0, at), before), brokenAt: rows[at]?.seq };
      if (at >= 0) break;
      before = rows.at(-1)!;
    }
  }
}
