import { existsSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Config } from '../../../config/config.ts';
import { stateFiles } from '../../../config/state-files.ts';
import { t } from '../../../model/messages/language.ts';
import { readJournalAnchor } from '../../../stores/anchor-file.ts';
import { setDamagedFilesAside } from '../../../stores/damaged-files.ts';
import { journalCopiesIn, removeJournalCopy } from '../../../stores/journal-copies.ts';
import { JournalError } from '../../../stores/journal-error.ts';
import { readLeaseHolder } from '../../../stores/lease-sqlite.ts';
import { readLeaseStatus } from '../../../stores/postgres/lease.ts';
import {
  migratePostgresSchema,
  newestSchemaVersion,
  readPostgresSchemaVersion,
} from '../../../stores/postgres/migrations.ts';
import {
  databaseTransferSource,
  folderTransferSource,
  type StateFolder,
  transferStateToDatabase,
  transferStateToFolder,
} from '../../../stores/transfer.ts';
import { loadConfig } from '../../config-file.ts';
import { rethrowStoreError, withDatabase } from '../../database.ts';
import {
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  printResult,
  requiredOption,
  textOption,
  usageError,
} from '../../io.ts';

const ownFolder = ({ stateDir, audit }: Config): StateFolder => ({ stateDir, anchorPath: audit.anchorPath });
const folderAt = (stateDir: string): StateFolder => ({ stateDir, anchorPath: join(stateDir, 'journal.anchor') });

/**
 * `homeostat store copy`: copies the agent's state between SQLite and PostgreSQL. No agent may be active on either, or
 * the two journals would diverge.
 */
export async function storeCopyCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const to = requiredOption(options, 'to');
  if (to !== 'postgres' && to !== 'sqlite') throw usageError('--to', t`postgres or sqlite`);
  const config = loadConfig(io);
  const rows = await withDatabase(config, async (database, agent) => {
    // Called only for its check: it throws if the database schema is newer than this version supports.
    await readPostgresSchemaVersion(database.query);
    const here = readLeaseHolder(stateFiles(config.stateDir).lease, io.nowMs());
    const holder = here ?? (to === 'sqlite' ? (await readLeaseStatus(database.query, agent, 0)).holder : null);
    if (holder !== null) throw new JournalError('STORE_IN_USE', holder);
    return to === 'sqlite'
      ? transferStateToFolder(ownFolder(config), await databaseTransferSource(database.query, agent))
      : transferStateToDatabase(database, agent, await read(ownFolder(config)));
  });
  if (to === 'sqlite') io.log(t`now remove store from the configuration, and start only this agent`);
  return printRowCount(io, rows);
}

export async function storeBackupCommand(io: CliIo, [path]: readonly string[]): Promise<number> {
  const config = loadConfig(io);
  const folder = folderAt(resolve(io.workDir, path!));
  const rows = config.store ? await download(config, folder) : await copyBetweenFolders(ownFolder(config), folder);
  // Read the backup to verify all of it, including the rows from earlier backups.
  await read(folder);
  return printRowCount(io, rows);
}

export async function storeRestoreCommand(io: CliIo, [path]: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const own = ownFolder(config);
  // Verified first, so that a bad backup moves nothing.
  const folder = resolve(io.workDir, path!);
  const backup = await read(folderAt(folder));
  const aside = options.replaceDamaged
    ? await Promise.try(setDamagedFilesAside, own).catch(rethrowStoreError(own.stateDir))
    : null;
  if (aside !== null) io.log(t`moved ${aside.files.join(', ')} to ${aside.folder}`);
  const rows = config.store
    ? await withDatabase(config, (database, agent) => transferStateToDatabase(database, agent, backup))
    : await transferStateToFolder(own, backup).catch(rethrowStoreError(own.stateDir));
  // The journal has its rows again.
  if (journalCopiesIn(own.stateDir).includes(folder)) removeJournalCopy(folder);
  if (aside === null) return printRowCount(io, rows);
  const lostRows = aside.rows === null ? null : Math.max(0, aside.rows - rows);
  printResult(io, { rows, lostRows, setAside: aside.folder }, () =>
    [
      t`${rows} rows, hash chain verified`,
      t`rows lost since the backup: ${lostRows ?? t`unknown`}`,
      ...(lostRows === 0
        ? []
        : [t`set the holds and pauses since then again; the agent will not undo its changes since then`]),
    ].join('\n'),
  );
  return exitCodes.done;
}

/** `homeostat store verify`: checks the database's hash chain by downloading the journal into a temporary backup. */
export async function storeVerifyCommand(io: CliIo): Promise<number> {
  const config = loadConfig(io);
  using scratch = mkdtempDisposableSync(join(existsSync(config.stateDir) ? config.stateDir : tmpdir(), 'verify-'));
  return printRowCount(io, await download(config, folderAt(scratch.path)));
}

export async function migrateSchema(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const asked = textOption(options, 'to') ?? `${newestSchemaVersion}`;
  const to = Number(asked);
  if (!/^\d+$/.test(asked) || to > newestSchemaVersion)
    throw usageError('--to', t`a version from 0 to ${newestSchemaVersion}`);
  const from = await withDatabase(loadConfig(io), async (database) => {
    const found = await readPostgresSchemaVersion(database.query);
    if (to >= found) return migratePostgresSchema(database, to);
    if (options.yes !== true)
      throw usageError('--yes', t`migrating down drops tables, for every agent in this database`, t`add --yes`);
    const [acting] = await database.query<{ holder: string }>(
      'SELECT holder FROM homeostat.leases WHERE expires_at > now()',
    );
    if (acting !== undefined) throw new JournalError('STORE_IN_USE', acting.holder);
    return migratePostgresSchema(database, to);
  });
  printResult(io, { from, to }, () => t`the schema was at version ${from}, and is at ${to}`);
  return exitCodes.done;
}

function read(folder: StateFolder) {
  if (!existsSync(stateFiles(folder.stateDir).journal))
    throw notFoundError(folder.stateDir, t`there is no journal yet`);
  return Promise.try(folderTransferSource, folder).catch(rethrowStoreError(folder.stateDir));
}

async function copyBetweenFolders(from: StateFolder, to: StateFolder): Promise<number> {
  return transferStateToFolder(to, await read(from)).catch(rethrowStoreError(to.stateDir));
}

function download(config: Config, folder: StateFolder): Promise<number> {
  return withDatabase(config, async ({ query, where }, agent) => {
    if ((await readPostgresSchemaVersion(query)) === 0) throw notFoundError(where, t`there is no journal yet`);
    return transferStateToFolder(
      folder,
      await databaseTransferSource(query, agent, readJournalAnchor(config.audit.anchorPath) ?? undefined),
    );
  });
}

function printRowCount(io: CliIo, rows: number): number {
  printResult(io, { rows }, () => t`${rows} rows, hash chain verified`);
  return exitCodes.done;
}
