import { statfsSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';

/**
 * Shrinks an SQLite file if most of its pages are free; otherwise new rows reuse them. It is skipped if the disk lacks
 * room for the two copies of the remaining pages that `VACUUM` makes.
 */
export function shrinkIfMostlyFree(database: DatabaseSync, path: string): void {
  const pragma = (name: string) => Number(database.prepare(`PRAGMA ${name}`).get()![name]);
  const [pages, free] = [pragma('page_count'), pragma('freelist_count')];
  if (free < pages / 2) return;
  const { bavail, bsize } = statfsSync(path);
  if (bavail * bsize < 3 * (pages - free) * pragma('page_size')) return;
  try {
    database.exec('VACUUM; PRAGMA wal_checkpoint(TRUNCATE)');
  } catch {
    // The temporary folder may be read-only or small. The file is then unchanged, and its free pages are still reused.
  }
}
