import { existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import type { Journal } from '../agent/ports.ts';
import { ensurePrivateFile } from '../config/state-files.ts';
import { t } from '../model/messages/language.ts';
import { openJournalAnchor } from './anchor-file.ts';
import { catchDiskError, JournalError } from './journal-error.ts';
import { openJournalReader } from './journal-sqlite.ts';

/** Every so many checks read the file afresh. The writer would not notice damage to the pages that it has cached. */
const checksPerRead = 30;

export const inodeOf = (path: string) => statSync(path, { bigint: true, throwIfNoEntry: false })?.ino;

/** Notices that an open journal's file was deleted, replaced or damaged. SQLite would go on writing to it. */
export function watchJournalFile(path: string, anchorPath: string, journal: Pick<Journal, 'head'>) {
  // A second connection, through which the rows can still be read after the file has lost its name.
  const database = new DatabaseSync(path, { timeout: 2_000 });
  database.exec('SELECT 1 FROM sqlite_schema');
  const [inode, walInode] = [inodeOf(path), inodeOf(`${path}-wal`)];
  let checks = 0;
  const rescue = (): string => {
    const folder = `${dirname(path)}/rescued-${journal.head().seq}`;
    const failed = catchDiskError('', () => {
      // Empty the WAL, which SQLite would otherwise apply to whatever file has that name next.
      database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      // Without an anchor, the agent would begin an empty journal and forget its holds and budgets.
      for (const missing of [anchorPath, `${folder}/journal.anchor`].filter((one) => !existsSync(one))) {
        const anchor = openJournalAnchor(missing);
        anchor.write(journal.head());
        anchor.close();
      }
      database.prepare('VACUUM INTO ?').run(ensurePrivateFile(`${folder}/journal.db`));
    });
    return failed === null ? t`${path}; its rows were saved as the backup ${folder}` : path;
  };
  return {
    /** @throws JournalError */
    check(): void {
      if (inodeOf(path) !== inode) throw new JournalError('JOURNAL_REPLACED', rescue());
      if (inodeOf(`${path}-wal`) !== walInode) {
        database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
        throw new JournalError('JOURNAL_IO', `${path}-wal: ENOENT`);
      }
      if (++checks % checksPerRead !== 0) return;
      const reader = openJournalReader(path);
      try {
        for (const seq of [1, journal.head().seq]) Iterator.from(reader.stored(seq)).take(1).toArray();
      } finally {
        reader.close();
      }
    },
    close: () => database.close(),
  };
}
