import {
  appendFileSync,
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import type { Config } from './config.ts';

/** The paths of the files in a state directory, shared by the daemon and the CLI. */
export function stateFiles(stateDir: string) {
  return {
    journal: join(stateDir, 'journal.db'),
    lease: join(stateDir, 'lease.db'),
    models: join(stateDir, 'models.db'),
    /** A folder with the ONNX files that are loaded. */
    modelFiles: join(stateDir, 'onnx'),
    /** A folder with what the model has said about programs' limits, as drafted profiles. */
    limits: join(stateDir, 'limits'),
    chat: join(stateDir, 'slack.db'),
    discord: join(stateDir, 'discord.db'),
    investigations: join(stateDir, 'investigations.db'),
    snapshot: join(stateDir, 'snapshot.json'),
    /**
     * State that integrations persist across restarts, such as the settings of containers that they may have to
     * recreate.
     */
    kept: join(stateDir, 'kept.json'),
    /** The engines' change histories with the last known state of each object, encrypted with `nameKey`. */
    changes: join(stateDir, 'changes.json'),
    /** Hashes of the secrets that are masked by value, encrypted with `nameKey`. */
    secretHashes: join(stateDir, 'secret-hashes.json'),
    /**
     * Cache of the last data received from the central database. Used by edge agents, which keep working while
     * disconnected.
     */
    fleet: join(stateDir, 'fleet.json'),
    /** Pages that were sent while the store was away, until they are journalled. */
    pages: join(stateDir, 'pages.json'),
    /** A copy of the last valid `commands.yaml`, which stays in force while that file is broken. */
    lastGoodCommands: join(stateDir, 'last-good-commands.yaml'),
    tokens: join(stateDir, 'tokens.json'),
    /** Hashes by which the web UI's sessions with a token outlast a restart. */
    sessions: join(stateDir, 'sessions.json'),
    mcpToken: join(stateDir, 'mcp-token'),
    address: join(stateDir, 'api-address'),
    /**
     * File with the hash key for redacting secrets in entity names. A stable key gives each secret the same placeholder
     * across restarts.
     */
    nameKey: join(stateDir, 'name-key'),
    /** The kill switch. Operators and scripts engage it with `touch STATE_DIR/STOP`. */
    stop: join(stateDir, 'STOP'),
    /** Records which emergency stop file has already been synced to the shared database. */
    stopReceipt: join(stateDir, 'stop-receipt'),
  } as const;
}

/** Format version of the chat bots' state files. `stores/format-version.ts` refuses files with a newer version. */
export const chatStoreFormat = 1;
export const integrationStateFormat = 1;

/**
 * Suffixes of the files that accompany a state file: SQLite's WAL and shared-memory files, and the lease holder's lock.
 */
const companionSuffixes = ['', '-wal', '-shm', '-holder', '-holder-journal'] as const;

/** The agent's state files that group or other users can access. */
export function filesWithLoosePermissions({
  stateDir,
  audit: { anchorPath },
}: Pick<Config, 'stateDir' | 'audit'>): string[] {
  const files = Object.values(stateFiles(stateDir)).flatMap((file) => companionSuffixes.map((end) => file + end));
  return [...files, ...(anchorPath === null ? [] : [anchorPath])].filter((file) => {
    const stats = statSync(file, { throwIfNoEntry: false });
    return stats?.isFile() === true && (stats.mode & 0o077) !== 0;
  });
}

/** Creates the state directory if needed, and keeps Git from staging its tokens, keys and history. */
export function createStateDir(stateDir: string): void {
  mkdirSync(stateDir, { recursive: true, mode: 0o700 });
  const file = join(stateDir, '.gitignore');
  // A folder that also holds the owner's own files, such as the configuration, must not be ignored whole.
  const isShared = readdirSync(stateDir).some((name) => /^\.git$|\.ya?ml$/.test(name));
  const ownFiles = [...Object.values(stateFiles('')), 'journal.anchor', 'damaged-', 'rescued-', 'shadow'];
  const patterns = isShared ? ownFiles.map((name) => `/${name}*`) : ['*'];
  const written = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  const missing = patterns.filter((pattern) => !written.includes(pattern));
  if (missing.length === 0) return;
  // The agent must still start, and page, on a full or read-only disk.
  const text = `\n# The state of Homeostat holds secrets.\n${missing.join('\n')}\n`;
  ignoringError(() => appendFileSync(file, text, { mode: 0o600 }), 'ENOSPC', 'EDQUOT', 'EROFS', 'EACCES');
}

/**
 * Creates the state directory if needed, and makes its files readable only by their owner. Token files are not fixed:
 * if others could read them, the tokens may have leaked and must be rejected.
 */
export function openStateDir(config: Pick<Config, 'stateDir' | 'audit'>): void {
  createStateDir(config.stateDir);
  const { tokens, mcpToken } = stateFiles(config.stateDir);
  for (const file of filesWithLoosePermissions(config)) {
    if (file !== tokens && file !== mcpToken) ignoringError(() => chmodSync(file, 0o600), 'EPERM');
  }
}

/**
 * Creates a file with mode 0600 if it does not exist, and returns its path. An existing file is not opened, because
 * closing it would release SQLite's locks on it (https://sqlite.org/howtocorrupt.html, section 2.2).
 */
export function ensurePrivateFile(path: string): string {
  ignoringError(() => closeSync(openSync(path, 'wx', 0o600)), 'EEXIST');
  return path;
}

function ignoringError(work: () => void, ...ignoredCodes: readonly string[]): void {
  try {
    work();
  } catch (error) {
    if (!ignoredCodes.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

/** Whether the emergency stop is engaged in this state directory. */
export const hasStopFile = ({ stateDir }: Pick<Config, 'stateDir'>): boolean => existsSync(stateFiles(stateDir).stop);
