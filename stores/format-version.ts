import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import { snapshotFormat } from '../agent/knowledge/snapshot.ts';
import { chatFormat, keptFormat, stateFiles } from '../config/state-files.ts';
import { JournalError } from './journal-error.ts';

/**
 * The newest format of each SQLite file that this release reads, kept in `PRAGMA user_version`; 0 is a file from before they
 * were marked. Raise a number where the previous release would misread the file, not for an added field.
 */
const sqliteFormats = {
  journal: 2,
  lease: 1,
  models: 1,
  investigations: 1,
  chat: chatFormat,
  discord: chatFormat,
} as const;

type Store = keyof typeof sqliteFormats;

/** @throws JournalError where a newer release wrote it */
export function refuseNewer(where: string, found: number, newest: number): void {
  if (found > newest) throw new JournalError('STORE_TOO_NEW', `${where}: format ${found} > ${newest}`);
}

/** Looks through a read-only connection, which leaves the file as it is. @throws JournalError */
export function checkFormat(store: Store, path: string): void {
  refuseNewer(path, formatOfFile(path), sqliteFormats[store]);
}

export function markFormat(store: Store, database: DatabaseSync): void {
  if (formatOf(database) < sqliteFormats[store]) database.exec(`PRAGMA user_version = ${sqliteFormats[store]}`);
}

/** For the start of the daemon, before it writes anything. @throws JournalError */
export function checkStateFormats(stateDir: string): void {
  const files = stateFiles(stateDir);
  for (const store of Object.keys(sqliteFormats) as Store[]) checkFormat(store, files[store]);
  refuseNewer(files.snapshot, formatOfJson(files.snapshot, /"format": ?(\d+)/), snapshotFormat);
  for (const file of [files.kept, files.fleet]) refuseNewer(file, formatOfJson(file, /"\$format": ?(\d+)/), keptFormat);
}

function formatOf(database: DatabaseSync): number {
  return Number(database.prepare('PRAGMA user_version').get()!.user_version);
}

/** 0 for a file that cannot be read: opening it for use reports why. */
function formatOfFile(path: string): number {
  try {
    if (!existsSync(path)) return 0;
    // Without a log the file is complete, and `immutable` keeps SQLite from creating one that a reader cannot remove.
    const location = existsSync(`${path}-wal`) ? path : `${pathToFileURL(path)}?immutable=1`;
    using database = new DatabaseSync(location, { readOnly: true, timeout: 2_000 });
    return formatOf(database);
  } catch {
    return 0;
  }
}

/** 0 for a file that cannot be read: its content is rebuilt. */
function formatOfJson(path: string, marker: RegExp): number {
  try {
    const [file, head] = [openSync(path, 'r'), Buffer.alloc(200)];
    readSync(file, head);
    closeSync(file);
    return Number(marker.exec(head.toString())?.[1] ?? 0);
  } catch {
    return 0;
  }
}
