import { existsSync } from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { replaceWholeFile } from '../../config/files/replace-file.ts';
import type { SqlQuery } from './database.ts';

/*
 * Copies the knowledge snapshot between a state directory and the database. The copy needs no trust, because the
 * journal holds its digest. An erasure deletes it in the same statement (rows.ts).
 */

/** The last journal row that a snapshot file covers; 0 if it is missing or unreadable. */
export async function snapshotSeqOf(path: string): Promise<number> {
  await using file = await open(path).catch(() => null);
  const head = await file?.read(Buffer.alloc(200));
  return Number(/"seq":(\d+)/.exec(String(head?.buffer))?.[1] ?? 0);
}

/** Stores the snapshot of row `seq`, unless the database has a later one. */
export async function uploadSnapshot(query: SqlQuery, agent: string, path: string, seq: number): Promise<void> {
  await query(
    `INSERT INTO homeostat.read_models AS old (agent, name, value, content) VALUES ($1, 'snapshot', $2, $3)
     ON CONFLICT (agent, name) DO UPDATE SET value = $2, content = $3, written_at = now()
     WHERE (old.value ->> 'seq')::bigint < (excluded.value ->> 'seq')::bigint`,
    [agent, JSON.stringify({ seq }), await promisify(gzip)(await readFile(path), { level: 1 })],
  );
  // An erasure has overtaken the upload.
  if (!existsSync(path))
    await query(`DELETE FROM homeostat.read_models WHERE agent = $1 AND name = 'snapshot'`, [agent]);
}

/**
 * Replaces the snapshot file if the database has a later snapshot that the local journal, up to `headSeq`, can confirm.
 * @returns whether it did
 */
export async function downloadSnapshot(
  query: SqlQuery,
  agent: string,
  path: string,
  headSeq: number,
): Promise<boolean> {
  const [found] = await query<{ content: Buffer }>(
    `SELECT content FROM homeostat.read_models
     WHERE agent = $1 AND name = 'snapshot' AND (value ->> 'seq')::bigint BETWEEN $2 AND $3`,
    [agent, (await snapshotSeqOf(path)) + 1, headSeq - 1],
  );
  if (found === undefined) return false;
  replaceWholeFile(path, await promisify(gunzip)(found.content));
  return true;
}
