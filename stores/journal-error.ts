import { phrase, translated } from '../model/messages/language.ts';

/** Errors of the journal or its lease. Each stops the agent, which never acts without a durable record. */
export const journalErrorCodes = {
  JOURNAL_FULL: phrase('no space is left for the journal'),
  JOURNAL_IO: phrase('the disk of the journal has failed'),
  JOURNAL_CORRUPT: phrase('the hash chain of the journal is broken'),
  JOURNAL_LOST: phrase('the journal is missing or empty, although one existed before'),
  JOURNAL_REPLACED: phrase('the journal was deleted or replaced while in use'),
  JOURNAL_ROLLED_BACK: phrase(
    'the journal ends before the row in its anchor file: it is an old copy, or was truncated',
  ),
  JOURNAL_FENCED: phrase('another process wrote to the journal since this one opened it'),
  JOURNAL_BUSY: phrase('another process keeps the journal locked'),
  JOURNAL_CLOSED: phrase('the journal is closed, or an earlier write failed'),
  MODELS_CORRUPT: phrase('the file of the learned models is damaged'),
  LEASE_CORRUPT: phrase('the lease cannot be read'),
  STORE_UNREACHABLE: phrase('the database is not responding'),
  STORE_REFUSED: phrase('the database denies the agent access'),
  STORE_BEHIND: phrase('the database lacks rows that the state directory has'),
  STORE_CORRUPT: phrase('the hash chain of the journal in the database is broken'),
  STORE_FORKED: phrase('the two journals have diverged'),
  STORE_FOLDER_IN_USE: phrase('another process is using this state directory'),
  STORE_IN_USE: phrase('an agent holds the lease'),
  STORE_TOO_NEW: phrase('a newer release of Homeostat wrote this store; it was left unchanged'),
  STORE_AHEAD: phrase('the existing journal is already longer'),
} as const;

export type JournalErrorCode = keyof typeof journalErrorCodes;

const restoreHint = phrase(
  'run homeostat store restore BACKUP --replace-damaged, or remove the anchor file to continue without the missing rows: the holds, pauses and budgets in them then no longer apply',
);

/** What an operator can do about each error. */
const hints: Readonly<Record<JournalErrorCode, string>> = {
  JOURNAL_FULL: phrase('free space on its disk'),
  JOURNAL_IO: phrase('check its disk and its file permissions'),
  JOURNAL_CORRUPT: phrase(
    'homeostat audit verify lists every broken row; run homeostat store restore BACKUP --replace-damaged, or move the journal and its anchor file away to start a new one',
  ),
  JOURNAL_LOST: restoreHint,
  JOURNAL_REPLACED: restoreHint,
  JOURNAL_ROLLED_BACK: restoreHint,
  JOURNAL_FENCED: phrase('another process is now active: use that one'),
  JOURNAL_BUSY: phrase('another process is writing to the journal: try again'),
  JOURNAL_CLOSED: phrase('restart the agent'),
  MODELS_CORRUPT: phrase('move models.db away, or add --replace-damaged to store restore; models are learned again'),
  LEASE_CORRUPT: phrase(
    'stop every agent of this cluster, then remove the lease file and its companion files: they are recreated',
  ),
  STORE_UNREACHABLE: phrase('check the database and the network connection to it'),
  STORE_REFUSED: phrase('check url, passwordFile and the permissions of that user'),
  STORE_BEHIND: phrase(
    'stop every agent replica, and run homeostat store copy --to postgres on the one with the longest journal',
  ),
  STORE_CORRUPT: phrase('fill an empty database with homeostat store copy --to postgres, or with store restore'),
  STORE_FORKED: phrase('determine which is correct; to use the database, move journal.db and its anchor file away'),
  STORE_FOLDER_IN_USE: phrase('stop that process, or give each replica its own stateDir'),
  STORE_IN_USE: phrase('stop every agent replica first; the lease of a killed replica expires after 30 s'),
  STORE_TOO_NEW: phrase('run the newer release, or restore the backup from before the upgrade (docs/upgrading.md)'),
  STORE_AHEAD: phrase('rows are never removed: to go back, start with an empty store'),
};

/** Errors that can clear without any change to the agent's files. */
const transientCodes: ReadonlySet<JournalErrorCode> = new Set(['JOURNAL_FULL', 'JOURNAL_BUSY', 'STORE_UNREACHABLE']);

export class JournalError extends Error {
  readonly code: JournalErrorCode;
  readonly wayOut: string;
  readonly passes: boolean;
  /** The error message in the current language. */
  readonly localizedMessage: () => string;

  constructor(code: JournalErrorCode, detail: string, cause?: unknown) {
    const localizedMessage = () => `${code}: ${translated(journalErrorCodes[code])} (${detail})`;
    super(localizedMessage(), { cause });
    this.localizedMessage = localizedMessage;
    this.name = 'JournalError';
    this.code = code;
    this.wayOut = hints[code];
    this.passes = transientCodes.has(code);
  }
}

/** Primary result codes of SQLite (https://sqlite.org/rescode.html): the low byte of the extended code. */
const codeOfSqlite: Readonly<Record<number, JournalErrorCode>> = {
  // A generic SQL error: the file has different tables, or none.
  1: 'JOURNAL_CORRUPT',
  5: 'JOURNAL_BUSY',
  6: 'JOURNAL_BUSY',
  11: 'JOURNAL_CORRUPT',
  13: 'JOURNAL_FULL',
  26: 'JOURNAL_CORRUPT',
};

/** SQLITE_IOERR_SHMSIZE, which is how opening a database fails on a full disk. */
const cannotGrowWalIndex = 4_874;

/** System error codes for a full disk or an exceeded quota. */
const fullCodes: ReadonlySet<string | undefined> = new Set(['ENOSPC', 'EDQUOT']);

/**
 * Runs `work`, catching disk errors in the state directory.
 * @returns the disk error, or null if `work` succeeded
 * @throws any other error
 */
export function catchDiskError(stateDir: string, work: () => void): JournalError | null {
  try {
    work();
    return null;
  } catch (error) {
    const found = toStateDirDiskError(error, stateDir);
    if (found === null) throw error;
    return found;
  }
}

/**
 * Converts a system or SQLite error in a state directory into a `JournalError`. Null if it is unrelated to that disk.
 */
export function toStateDirDiskError(error: unknown, stateDir: string): JournalError | null {
  if (error instanceof JournalError) return error;
  if (!(error instanceof Error) || !('errno' in error || 'errcode' in error)) return null;
  const isOfNetwork = 'syscall' in error && error.syscall === 'listen';
  const isElsewhere = isOfNetwork || ('path' in error && !String(error.path).startsWith(stateDir));
  return isElsewhere ? null : toJournalError(error, stateDir);
}

/** Converts an SQLite error into a `JournalError`. An unrecognized error counts as a disk failure. */
export function toJournalError(error: unknown, path: string): JournalError {
  if (error instanceof JournalError) return error;
  const { errcode, code } = error as { errcode?: number; code?: string };
  const known =
    fullCodes.has(code) || errcode === cannotGrowWalIndex ? 'JOURNAL_FULL' : codeOfSqlite[(errcode ?? 0) & 0xff];
  return new JournalError(known ?? 'JOURNAL_IO', `${path}: ${(error as Error).message}`, error);
}
