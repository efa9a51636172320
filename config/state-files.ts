import { chmodSync, closeSync, mkdirSync, openSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Config } from './config.ts';

/** Where a state directory keeps what; the same for the daemon, the command line and a person with a shell. */
export function stateFiles(stateDir: string) {
  return {
    journal: join(stateDir, 'journal.db'),
    lease: join(stateDir, 'lease.db'),
    models: join(stateDir, 'models.db'),
    /** A folder with the ONNX files that are loaded. */
    modelFiles: join(stateDir, 'onnx'),
    chat: join(stateDir, 'slack.db'),
    discord: join(stateDir, 'discord.db'),
    investigations: join(stateDir, 'investigations.db'),
    snapshot: join(stateDir, 'snapshot.json'),
    /** What integrations keep for the next start, such as the settings of what they may have to make again. */
    kept: join(stateDir, 'kept.json'),
    /** What an edge last heard from the core. */
    fleet: join(stateDir, 'fleet.json'),
    tokens: join(stateDir, 'tokens.json'),
    mcpToken: join(stateDir, 'mcp-token'),
    address: join(stateDir, 'api-address'),
    /** With it the same secret in a name has the same stand-in for as long as the journal lasts. */
    nameKey: join(stateDir, 'name-key'),
    /** The name that people and tools write: `touch STATE_DIR/STOP` is enough. */
    stop: join(stateDir, 'STOP'),
    /** Which STOP file the database knows of, where there is one. */
    stopReceipt: join(stateDir, 'stop-receipt'),
  } as const;
}

/** Formats of the state files that are written outside `stores/`; `stores/format-version.ts` refuses newer ones. */
export const chatFormat = 1;
export const keptFormat = 1;

/** What lies beside a file: that of SQLite, which gives new ones the mode of the file itself, and the lock of the lease's holder. */
const besides = ['', '-wal', '-shm', '-holder', '-holder-journal'] as const;

/** The agent's own files that others than their owner may read or write. */
export function filesOpenToOthers({ stateDir, audit: { anchorPath } }: Pick<Config, 'stateDir' | 'audit'>): string[] {
  const files = Object.values(stateFiles(stateDir)).flatMap((file) => besides.map((end) => file + end));
  return [...files, ...(anchorPath === null ? [] : [anchorPath])].filter((file) => {
    const stats = statSync(file, { throwIfNoEntry: false });
    return stats?.isFile() === true && (stats.mode & 0o077) !== 0;
  });
}

/**
 * Makes the state directory where it is missing, and takes its files back from others: they say how the cluster can be
 * hurt. A token file that others could read stays as it is, to be refused: its tokens may be known by now.
 */
export function openStateDir(config: Pick<Config, 'stateDir' | 'audit'>): void {
  mkdirSync(config.stateDir, { recursive: true, mode: 0o700 });
  const { tokens, mcpToken } = stateFiles(config.stateDir);
  for (const file of filesOpenToOthers(config)) {
    if (file !== tokens && file !== mcpToken) attempt(() => chmodSync(file, 0o600), 'EPERM');
  }
}

/**
 * The path of a file that is its owner's alone from its first moment. One that is there is not opened: to close it again
 * would end the locks that SQLite holds on it (https://sqlite.org/howtocorrupt.html, section 2.2).
 */
export function ownFile(path: string): string {
  attempt(() => closeSync(openSync(path, 'wx', 0o600)), 'EEXIST');
  return path;
}

function attempt(work: () => void, harmless: string): void {
  try {
    work();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== harmless) throw error;
  }
}
