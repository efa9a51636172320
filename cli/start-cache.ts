import { existsSync, mkdirSync, statSync } from 'node:fs';
import { enableCompileCache } from 'node:module';
import { dirname, isAbsolute, join } from 'node:path';
import type { CliIo } from './io.ts';

/** What one command leaves for the next to start sooner. Without it, commands are only slower. */
export interface StartCache {
  readonly folder: string;
  /** Differs between any two builds or installations. */
  readonly buildId: string;
}

/** Also makes Node.js keep the compiled code of later imports there. */
export function openStartCache(env: CliIo['env'], programFile: string): StartCache | null {
  // In the source, a schema can change while the entry point stays the same.
  const folder = programFile.endsWith('.js') ? privateCacheFolder(env) : null;
  if (folder === null) return null;
  enableCompileCache(folder);
  return { folder, buildId: `${programFile} ${statSync(programFile).ctimeMs}` };
}

/** Null unless only this user can use the folder, because its content is run as code. */
export function privateCacheFolder(env: CliIo['env'], userId = process.getuid?.()): string | null {
  const folder = join(env.XDG_CACHE_HOME || join(env.HOME ?? '', '.cache'), 'homeostat-cli');
  if (!isAbsolute(folder)) return null;
  try {
    let existing = folder;
    while (!existsSync(existing)) existing = dirname(existing);
    // Under sudo, the home may be another user's.
    if (statSync(existing).uid !== userId) return null;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const { uid, mode } = statSync(folder);
    return uid === userId && (mode & 0o077) === 0 ? folder : null;
  } catch {
    return null;
  }
}
