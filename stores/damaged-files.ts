import { cpSync, existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { createStateDir, stateFiles } from '../config/state-files.ts';
import { readJournalAnchor } from './anchor-file.ts';
import { JournalError, toJournalError } from './journal-error.ts';
import { verifyJournal } from './journal-file.ts';
import { openJournalReader } from './journal-sqlite.ts';
import { openSqliteLease } from './lease-sqlite.ts';
import type { StateFolder } from './transfer.ts';

export interface SetAsideFiles {
  /** Where the files are now. */
  readonly folder: string;
  readonly files: readonly string[];
  /** The rows that the journal had: 0 if it stays in place, null if nothing readable says. */
  readonly rows: number | null;
}

/**
 * Moves the files that would stop a restore into a new folder of the state directory. Intact files stay.
 * @returns null if nothing is damaged
 * @throws JournalError if an agent is using the directory, or a file fails for another reason than damage
 */
export function setDamagedFilesAside(state: StateFolder): SetAsideFiles | null {
  const { stateDir, anchorPath } = state;
  createStateDir(stateDir);
  const { journal, snapshot, models, lease } = stateFiles(stateDir);
  const damaged = [models, lease].filter(isDamagedDatabase);
  using held = new DisposableStack();
  if (!damaged.includes(lease)) {
    const [opened, holder] = [held.adopt(openSqliteLease(lease), (one) => one.close()), `restore/${process.pid}`];
    if (opened.acquire(holder, 3_600_000, Date.now()) === null) throw new JournalError('STORE_FOLDER_IN_USE', stateDir);
    held.defer(() => opened.release(holder));
  }
  const losesJournal = isJournalDamaged(state);
  const rows = losesJournal ? rowsOnceWritten(state) : 0;
  // The anchor goes last: while it is there, no agent starts on an empty journal.
  const paths = [...damaged, ...(losesJournal ? [journal, snapshot, anchorPath] : [])]
    .flatMap((path) => [`${path}-wal`, `${path}-shm`, path])
    .filter(existsSync);
  if (paths.length === 0) return null;
  const folder = mkdtempSync(join(stateDir, 'damaged-'));
  for (const path of paths) move(path, join(folder, basename(path)));
  return { folder, files: paths.map((path) => basename(path)), rows };
}

function isJournalDamaged({ stateDir, anchorPath }: StateFolder): boolean {
  const { journal } = stateFiles(stateDir);
  if (!existsSync(journal) || isDamagedDatabase(journal)) return true;
  return unlessDamaged(journal, () => verifyJournal(stateDir, anchorPath).findings.length) !== 0;
}

function isDamagedDatabase(path: string): boolean {
  const check = () => {
    using database = new DatabaseSync(path, { readOnly: true });
    return database.prepare('PRAGMA quick_check(1)').get()?.quick_check;
  };
  return existsSync(path) && unlessDamaged(path, check) !== 'ok';
}

function rowsOnceWritten({ stateDir, anchorPath }: StateFolder): number | null {
  const { journal } = stateFiles(stateDir);
  const head = () => {
    using opened = new DisposableStack();
    return opened.adopt(openJournalReader(journal), (one) => one.close()).head().seq;
  };
  const readable = existsSync(journal) ? unlessDamaged(journal, head) : null;
  return Math.max(readable ?? 0, readJournalAnchor(anchorPath)?.seq ?? 0) || null;
}

function unlessDamaged<Result>(path: string, read: () => Result): Result | null {
  try {
    return read();
  } catch (error) {
    const found = toJournalError(error, path);
    if (found.code === 'JOURNAL_CORRUPT' || found.code === 'JOURNAL_LOST') return null;
    throw found;
  }
}

/** The anchor is often on another disk. */
function move(from: string, to: string): void {
  try {
    renameSync(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    cpSync(from, to);
    rmSync(from);
  }
}
