import { DatabaseSync } from 'node:sqlite';
import { cachedOutputPrefix } from '../agent/knowledge/model-outputs.ts';
import type { ModelStore } from '../agent/ports.ts';
import { ensurePrivateFile } from '../config/state-files.ts';
import { checkStoreFormat, markStoreFormat } from './format-version.ts';
import { forecastStatesMax, newestStateFirst, shortLivedKinds } from './model-bounds.ts';
import { readerLocationOf } from './read-only-media.ts';
import { reclaimSpace } from './reclaim-space.ts';

/** How long to wait for the SQLite lock while another process closes the file, in ms. */
const busyMs = 2_000;

export interface SqliteModelStore extends ModelStore {
  close(): void;
}

/**
 * Stores learned model state, one row per series. File errors are reported but not thrown, because lost state can be
 * relearned.
 */
export function openSqliteModelStore(path: string, report: (problem: string) => void): SqliteModelStore {
  const database = attempt(() => open(path), report);
  return {
    save: (key, text) => {
      if (text === null) attempt(() => database?.prepare('DELETE FROM model WHERE key = ?').run(key), report);
      else
        attempt(
          () =>
            database
              ?.prepare(
                'INSERT INTO model (key, text) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET text = excluded.text',
              )
              .run(key, text),
          report,
        );
    },
    load: () => {
      const rows = attempt(() => database?.prepare('SELECT key, text FROM model').all(), report) ?? [];
      return new Map(rows.map((row) => [String(row.key), String(row.text)]));
    },
    close: () => database?.close(),
  };
}

function open(path: string): DatabaseSync {
  checkStoreFormat('models', path);
  const database = new DatabaseSync(ensurePrivateFile(path), { timeout: busyMs });
  // With `synchronous = NORMAL`, a power cut may lose the latest writes but does not corrupt the file.
  database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL');
  database.exec('CREATE TABLE IF NOT EXISTS model (key TEXT PRIMARY KEY, text TEXT NOT NULL) STRICT');
  markStoreFormat('models', database);
  const prune = database.prepare(
    `DELETE FROM model WHERE key IN (SELECT key FROM model WHERE key GLOB ? ${newestStateFirst} LIMIT -1 OFFSET ?)`,
  );
  for (const kind of shortLivedKinds) prune.run(`${kind}/*`, forecastStatesMax);
  reclaimSpace(database, path);
  return database;
}

function attempt<Result>(work: () => Result, report: (problem: string) => void): Result | null {
  try {
    return work();
  } catch (error) {
    report(`cannot save the learned models: ${(error as Error).message}`);
    return null;
  }
}

/** Reads the cached forecasts and model cards without changing the file. A missing or damaged file has none. */
export function readCachedOutputs(path: string): ReadonlyMap<string, string> {
  return readModelFile(path, cachedOutputPrefix, () => {});
}

/** Reads the entries whose key starts with `prefix`, without changing the file. */
export function readModelFile(
  path: string,
  prefix: string,
  onProblem: (problem: string) => void,
): ReadonlyMap<string, string> {
  const read = () => {
    using database = new DatabaseSync(readerLocationOf(path), { readOnly: true, timeout: busyMs });
    return database.prepare('SELECT key, text FROM model WHERE key GLOB ?').all(`${prefix}*`);
  };
  return new Map(attempt(read, onProblem)?.map((row) => [String(row.key), String(row.text)]));
}
