import { statfsSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';

/** `VACUUM` blocks the loop, for a few seconds at this size. */
const copiedBytesMax = 256 * 2 ** 20;
const gainBytesMin = 2 ** 20;

/**
 * Shrinks an SQLite file if at least a third of it is unused, and the disk has room for the copies that `VACUUM` makes.
 * Otherwise new rows reuse its free pages.
 * @param scansPages also count the gaps inside pages, which reads the whole file
 */
export function reclaimSpace(database: DatabaseSync, path: string, scansPages = false): void {
  const pragma = (name: string) => Number(database.prepare(`PRAGMA ${name}`).get()![name]);
  const fileBytes = pragma('page_count') * pragma('page_size');
  const usedBytes = scansPages
    ? Number(database.prepare('SELECT sum(pgsize - unused) AS used FROM dbstat WHERE aggregate = TRUE').get()!.used)
    : fileBytes - pragma('freelist_count') * pragma('page_size');
  if (fileBytes - usedBytes < Math.max(gainBytesMin, fileBytes / 3) || usedBytes > copiedBytesMax) return;
  const { bavail, bsize } = statfsSync(path);
  if (bavail * bsize < 3 * usedBytes) return;
  try {
    database.exec('VACUUM; PRAGMA wal_checkpoint(TRUNCATE)');
  } catch {
    // The temporary folder may be read-only or small. The file is then unchanged, and its free pages are still reused.
  }
}
