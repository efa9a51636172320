import { resolve } from 'node:path';
import type { Config } from '../config/config.ts';
import { configLimits } from '../config/input-limits.ts';
import { type ConfigOverride, environmentOverrides } from '../config/overrides.ts';
import { t } from '../model/messages/language.ts';
import { configCandidates, isFile } from './config-location.ts';
import { CliError, type CliIo, type ConfigFile, exitCodes } from './io.ts';
import { printWarnings } from './problems.ts';
import { readUserFile } from './user-file.ts';

export function findConfigFile(io: CliIo, flags: readonly ConfigOverride[] = []): ConfigFile {
  const named = io.configFile ?? io.env.HOMEOSTAT_CONFIG ?? null;
  const candidates = configCandidates(io);
  const path = candidates.find(isFile);
  if (path !== undefined) {
    return {
      path,
      text: readUserFile(path, configLimits.bytes),
      overrides: [...environmentOverrides(io.env), ...flags],
    };
  }
  throw new CliError(exitCodes.usage, {
    code: 'CONFIG_NOT_FOUND',
    message: named === null ? t`no homeostat.yaml was found` : t`${named} is not a file`,
    where: candidates.join(', '),
    hint:
      named === null
        ? t`if an agent is running, pass its configuration with --config or HOMEOSTAT_CONFIG; otherwise homeostat init writes one`
        : null,
  });
}

/**
 * Loads and validates the configuration.
 * @throws CliError with all validation errors, exit code 2
 */
export function loadConfig(io: CliIo, flags: readonly ConfigOverride[] = []): Config {
  const parsed = io.parseConfig(findConfigFile(io, flags));
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  printWarnings(io, parsed.warnings);
  return parsed.config;
}

/** Like `loadConfig`, but null if no configuration was named and none is found. */
export function loadConfigIfPresent(io: CliIo): Config | null {
  const isNamed = io.configFile !== null || io.env.HOMEOSTAT_CONFIG !== undefined;
  return isNamed || configCandidates(io).some(isFile) ? loadConfig(io) : null;
}

/**
 * Reads a file named on the command line.
 * @throws CliError with exit code 2 if it cannot be read
 */
export function readFileArgument(
  io: CliIo,
  name: string,
  bytesMax?: number,
): { readonly path: string; readonly text: string } {
  const path = resolve(io.workDir, name);
  try {
    return { path, text: readUserFile(path, bytesMax) };
  } catch (error) {
    if (error instanceof CliError) throw error;
    const message = t`${name} cannot be read: ${(error as NodeJS.ErrnoException).code ?? String(error)}`;
    throw new CliError(exitCodes.usage, {
      code: 'FILE_NOT_READABLE',
      message,
      where: path,
      hint: t`check the path and its permissions`,
    });
  }
}
