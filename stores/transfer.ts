import { existsSync } from 'node:fs';
import { emptyJournalHead, type JournalHead, type StoredJournalRow } from '../agent/knowledge/hash-chain.ts';
import { createStateDir, stateFiles } from '../config/state-files.ts';
import { JournalError } from './journal-error.ts';
import { forEachJournalRow, verifyJournal } from './journal-file.ts';
import { openJournalReader, openSqliteJournal } from './journal-sqlite.ts';
import { fileKillSwitch } from './kill-switch-file.ts';
import { openSqliteLease } from './lease-sqlite.ts';
import { openSqliteModelStore, readModelFile, type SqliteModelStore } from './model-store-sqlite.ts';
import type { PostgresDatabase, SqlQuery } from './postgres/database.ts';
import { readLeaseStatus, registerAgentInDatabase } from './postgres/lease.ts';
import { migratePostgresSchema } from './postgres/migrations.ts';
import { loadModelStatesFromPostgres, saveModelStatesToPostgres } from './postgres/models.ts';
import {
  assertStoreContainsJournalHead,
  insertJournalRowsSql,
  journalPagesAfter,
  journalRowQueryValues,
  journalRowsPerPage,
} from './postgres/rows.ts';
import { engageKillSwitchInDatabase } from './postgres/stop.ts';
import { isOnReadOnlyMedia } from './read-only-media.ts';

/*
 * Copies, backs up and restores an agent's state. All three only append the source's newer rows to the target journal,
 * so no row is ever lost.
 */

/** A state directory, or a backup folder with the same layout. */
export interface StateFolder {
  readonly stateDir: string;
  readonly anchorPath: string;
}

/** The data to copy from an agent's store: journal rows, learned models, the emergency stop and the lease epoch. */
export interface StateTransferSource {
  /**
   * The rows after `head`.
   * @throws JournalError if the source's journal does not contain this head
   */
  after(head: JournalHead): AsyncIterable<StoredJournalRow[]>;
  readonly models: ReadonlyMap<string, string>;
  readonly stop: string | null;
  /**
   * The highest lease epoch used in the source. The target must continue above it, because engines may reject older
   * epochs.
   */
  readonly epoch: number;
}

/**
 * Reads an agent's data from a state directory or backup folder for a transfer.
 * @throws JournalError if the journal's hash chain is broken or does not match the anchor file
 */
export function folderTransferSource({ stateDir, anchorPath }: StateFolder): StateTransferSource {
  const [broken] = verifyJournal(stateDir, anchorPath).findings;
  if (broken !== undefined) throw new JournalError('JOURNAL_CORRUPT', `${stateDir}: ${broken.why}`);
  let epoch = 0;
  forEachJournalRow(stateDir, 1, ({ record }) => {
    if (record.type === 'action') epoch = Math.max(epoch, record.epoch);
  });
  return {
    epoch,
    stop: fileKillSwitch(stateDir).engaged(),
    models: modelsOf(stateDir),
    async *after(head) {
      const reader = openJournalReader(stateFiles(stateDir).journal);
      const from = (seq: number) => Iterator.from(reader.stored(seq)).take(journalRowsPerPage).toArray();
      try {
        if (head.seq > reader.head().seq) throw new JournalError('STORE_AHEAD', `row ${head.seq}`);
        assertStoreContainsJournalHead(head, from(head.seq)[0]?.hash ?? null);
        for (let page = from(head.seq + 1); page.length > 0; page = from(page.at(-1)!.seq + 1)) yield page;
      } finally {
        reader.close();
      }
    },
  };
}

/**
 * Reads an agent's data from PostgreSQL for a transfer. The journal rows are verified when the target folder imports
 * them.
 */
export async function databaseTransferSource(
  query: SqlQuery,
  agent: string,
  anchor: JournalHead = emptyJournalHead,
): Promise<StateTransferSource> {
  const { epoch, stop, hash } = await readLeaseStatus(query, agent, anchor.seq);
  assertStoreContainsJournalHead(anchor, hash);
  return {
    epoch,
    stop,
    models: await loadModelStatesFromPostgres(query, agent),
    async *after(head) {
      assertStoreContainsJournalHead(head, (await readLeaseStatus(query, agent, head.seq)).hash);
      yield* journalPagesAfter(query, agent, head.seq);
    },
  };
}

/** @returns the number of rows in the folder's journal afterwards */
export async function transferStateToFolder(
  { stateDir, anchorPath }: StateFolder,
  source: StateTransferSource,
): Promise<number> {
  createStateDir(stateDir);
  const files = stateFiles(stateDir);
  const holder = `transfer/${process.pid}`;
  using opened = new DisposableStack();
  const lease = opened.adopt(openSqliteLease(files.lease), (one) => one.close());
  opened.defer(() => lease.release(holder));
  for (let epoch = -1; epoch < source.epoch;) {
    lease.release(holder);
    const grant = lease.acquire(holder, 3_600_000, Date.now());
    if (grant === null) throw new JournalError('STORE_FOLDER_IN_USE', stateDir);
    epoch = grant.epoch;
  }
  const journal = opened.adopt(openSqliteJournal(files.journal, { anchor: anchorPath }), (one) => one.close());
  await journal.importRows(source.after(journal.head()));
  withModels(stateDir, (store) => {
    for (const [key, text] of source.models) store.save(key, text);
  });
  if (source.stop !== null) fileKillSwitch(stateDir).engage(source.stop);
  return journal.head().seq;
}

/**
 * Copies into the database atomically, while no agent can take the lease.
 * @returns the number of rows in the database's journal afterwards
 */
export async function transferStateToDatabase(
  database: PostgresDatabase,
  agent: string,
  source: StateTransferSource,
): Promise<number> {
  await migratePostgresSchema(database);
  await registerAgentInDatabase(database.query, agent);
  return database.transaction(async (query) => {
    await query('UPDATE homeostat.leases SET epoch = greatest(epoch, $2) WHERE agent = $1', [agent, source.epoch]);
    const { holder, headSeq: seq } = await readLeaseStatus(query, agent, 0);
    if (holder !== null) throw new JournalError('STORE_IN_USE', holder);
    const hash = (await readLeaseStatus(query, agent, seq)).hash ?? emptyJournalHead.hash;
    for await (const page of source.after({ seq, hash }))
      await query(`WITH lease AS (SELECT NULL::bigint AS epoch), ${insertJournalRowsSql} SELECT`, [
        agent,
        ...journalRowQueryValues(page),
      ]);
    await saveModelStatesToPostgres(query, agent, source.models);
    if (source.stop !== null) await engageKillSwitchInDatabase(query, agent, source.stop);
    return (await readLeaseStatus(query, agent, 0)).headSeq;
  });
}

function throwModelsError(problem: string): never {
  throw new JournalError(/not a database|malformed/.test(problem) ? 'MODELS_CORRUPT' : 'JOURNAL_IO', problem);
}

function modelsOf(stateDir: string): ReadonlyMap<string, string> {
  const path = stateFiles(stateDir).models;
  if (!existsSync(path)) return new Map();
  return isOnReadOnlyMedia(path)
    ? readModelFile(path, '', throwModelsError)
    : withModels(stateDir, (store) => store.load());
}

function withModels<Result>(stateDir: string, use: (store: SqliteModelStore) => Result): Result {
  const store = openSqliteModelStore(stateFiles(stateDir).models, throwModelsError);
  try {
    return use(store);
  } finally {
    store.close();
  }
}
