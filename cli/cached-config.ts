import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import type { ParsedConfig } from '../config/config.ts';
import { currentDisplayLanguage } from '../model/messages/language.ts';
import { findConfigFile } from './config-file.ts';
import type { CliIo, ConfigFile } from './io.ts';
import type { StartCache } from './start-cache.ts';
import { withIntegrations } from './with-integrations.ts';

const digestBytes = 32;

/**
 * Building the schemas of the configuration takes longer than all else that a short command does. Parsing is pure, so
 * its result, warnings included, is reused while its inputs stay the same.
 */
export async function withCachedConfig(io: CliIo, cache: StartCache | null): Promise<CliIo> {
  const cached = cache && readCached(cache, io);
  if (cached) return { ...io, parseConfig: () => cached };
  const { parseConfig } = await withIntegrations(io);
  return {
    ...io,
    parseConfig(file) {
      const parsed = parseConfig(file);
      if (cache && parsed.ok) writeCached(cache, file, parsed);
      return parsed;
    },
  };
}

const entryPath = ({ folder }: StartCache, { path }: ConfigFile) =>
  join(folder, `config-${currentDisplayLanguage()}-${hash('sha256', path)}`);

/** Covers the result too, so that a damaged or half-written entry is not used. */
const digestOf = ({ buildId }: StartCache, file: ConfigFile, result: Buffer) =>
  hash('sha256', JSON.stringify([buildId, file, hash('sha256', result)]), 'buffer');

function readCached(cache: StartCache, io: CliIo): ParsedConfig | null {
  try {
    const file = findConfigFile(io);
    const entry = readFileSync(entryPath(cache, file));
    const result = entry.subarray(digestBytes);
    return digestOf(cache, file, result).equals(entry.subarray(0, digestBytes)) ? deserialize(result) : null;
  } catch {
    // The command itself reports a configuration that cannot be read.
    return null;
  }
}

function writeCached(cache: StartCache, file: ConfigFile, parsed: ParsedConfig): void {
  try {
    const result = serialize(parsed);
    // An instance of a class would come back without its methods.
    if (!isDeepStrictEqual(deserialize(result), parsed)) return;
    writeFileSync(entryPath(cache, file), Buffer.concat([digestOf(cache, file, result), result]), { mode: 0o600 });
  } catch {
    // On a full or read-only disk, the next command parses again.
  }
}
