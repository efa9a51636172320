import { statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import type { CliIo } from './io.ts';

/**
 * Where the configuration file may be, in search order: `--config`, `$HOMEOSTAT_CONFIG`, the working directory,
 * `./homeostat/`, the user's config directory, `/etc/homeostat/`.
 */
export function configCandidates({
  configFile,
  env,
  workDir,
}: Pick<CliIo, 'configFile' | 'env' | 'workDir'>): string[] {
  const named = configFile ?? env.HOMEOSTAT_CONFIG;
  if (named !== undefined) return [resolve(workDir, named)];
  const userDir = env.XDG_CONFIG_HOME || join(homedir(), '.config');
  return [workDir, join(workDir, 'homeostat'), join(userDir, 'homeostat'), '/etc/homeostat'].map((folder) =>
    join(folder, 'homeostat.yaml'),
  );
}

export function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
}
