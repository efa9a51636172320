import { existsSync, renameSync, rmSync } from 'node:fs';
import { redactText } from '../agent/knowledge/redact.ts';
import type { Lease, ModelStore } from '../agent/ports.ts';
import { stateFiles } from '../config/state-files.ts';
import { phrase, t } from '../model/messages/language.ts';
import { JournalError } from '../stores/journal-error.ts';
import { type ErasableJournal, openSqliteJournal } from '../stores/journal-sqlite.ts';
import { inodeOf, watchJournalFile } from '../stores/journal-watch.ts';
import { openSqliteModelStore, type SqliteModelStore } from '../stores/model-store-sqlite.ts';
import type { LeadershipOptions } from './daemon-options.ts';

export interface LeaderStores {
  readonly lease: Lease;
  readonly journal: ErasableJournal;
  readonly models: ModelStore;
}

/**
 * Opens the journal and the model store. Call only while holding the lease, so that the previous holder has finished
 * writing.
 * @param cleanups receives the functions that close them
 */
export function openLocalStores(options: LeadershipOptions, held: Lease, cleanups: (() => void)[]): LeaderStores {
  const { stateDir, audit } = options.config;
  const files = stateFiles(stateDir);
  const journal = openSqliteJournal(files.journal, { anchor: audit.anchorPath });
  cleanups.push(() => journal.close());
  const watch = watchJournalFile(files.journal, audit.anchorPath, journal);
  cleanups.push(watch.close);
  const models = openRecreatedModelStore(files.models, options);
  cleanups.push(() => models.close());
  const leaseInode = inodeOf(files.lease);
  // The lease is consulted at every tick and before every action, which is when the files must be in place.
  const checked = (): Lease => {
    watch.check();
    if (inodeOf(files.lease) !== leaseInode) throw new JournalError('JOURNAL_IO', `${files.lease}: ENOENT`);
    return held;
  };
  const lease: Lease = {
    acquire: (...given) => checked().acquire(...given),
    current: (...given) => checked().current(...given),
    release: (holder) => held.release(holder),
  };
  return { lease, journal, models };
}

/** SQLite's texts for SQLITE_CORRUPT and SQLITE_NOTADB. */
const damage = /malformed|not a database/;

/** A model store that starts afresh if its file is damaged or deleted, because models can be learned again. */
function openRecreatedModelStore(path: string, { logger, trouble }: LeadershipOptions): SqliteModelStore {
  let isDamaged = false;
  const open = () =>
    openSqliteModelStore(path, (problem) => {
      isDamaged ||= damage.test(problem);
      logger.warn({ source: 'models' }, redactText(problem));
    });
  let store = open();
  let inode = inodeOf(path);
  const repaired = (): SqliteModelStore => {
    if (!isDamaged && inodeOf(path) === inode) return store;
    store.close();
    if (isDamaged && existsSync(path)) {
      renameSync(path, `${path}.damaged`);
      void trouble.report('models', {
        code: 'MODELS_DAMAGED',
        localizedMessage: () => t`the learned models were damaged, and were set aside as ${`${path}.damaged`}`,
        wayOut: phrase('they are learned again; check the disk, then delete that file'),
      });
    } else logger.warn({ source: 'models' }, `${path} was deleted or replaced; opening it again`);
    for (const suffix of ['-wal', '-shm']) rmSync(path + suffix, { force: true });
    isDamaged = false;
    store = open();
    inode = inodeOf(path);
    return store;
  };
  return {
    save: (key, text) => repaired().save(key, text),
    load() {
      const learned = repaired().load();
      repaired();
      return learned;
    },
    close: () => store.close(),
  };
}
