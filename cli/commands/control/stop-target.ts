import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { closestMatch } from '../../../config/closest-match.ts';
import { type Config, parseConfig } from '../../../config/config.ts';
import { configLimits } from '../../../config/input-limits.ts';
import { parseLimitedYaml } from '../../../config/limited-yaml.ts';
import { stateFiles } from '../../../config/state-files.ts';
import { t } from '../../../model/messages/language.ts';
import { findConfigFile, loadConfig } from '../../config-file.ts';
import { CliError, type CliIo, type ConfigFile, exitCodes } from '../../io.ts';
import { printWarnings, toCliError } from '../../problems.ts';

/** Where `pause --now` records the emergency stop. */
export interface EmergencyStopTarget {
  /**
   * The configuration. If the configuration file is invalid, this has only the state directory and the readable parts
   * of `store` and `api`.
   */
  readonly config: Config;
  /** True if the daemon's API address is known, from a valid configuration or from the state directory. */
  readonly knowsAddress: boolean;
  /**
   * True if the configuration's database section (`store`) cannot be parsed. The emergency stop then cannot be saved in
   * the database, so other agent processes may keep acting.
   */
  readonly missesStore: boolean;
}

/**
 * Finds where to record the emergency stop, even if the configuration is invalid.
 * @param named the value of `--state-dir`
 * @throws CliError if the daemon's state directory cannot be determined
 */
export function findEmergencyStopTarget(io: CliIo, named: string | null): EmergencyStopTarget {
  const stateDir = named === null ? null : resolve(io.workDir, named);
  if (stateDir !== null && !wasUsed(stateDir)) throw unknownStateDir(stateDir, t`no agent has run in this directory`);
  const flags = stateDir === null ? [] : [{ path: ['stateDir'], value: stateDir, origin: '--state-dir' }];
  // With `--state-dir`, use a configuration file only if the user named it. One found in a default location may belong
  // to another agent.
  const ignoresConfig = stateDir !== null && !(io.configFile ?? io.env.HOMEOSTAT_CONFIG);
  const config = ignoresConfig ? null : attempt(io, () => loadConfig(io, flags));
  if (config !== null) return { config, knowsAddress: true, missesStore: false };
  const file = ignoresConfig ? null : attempt(null, () => findConfigFile(io));
  return salvageTarget(io, file, stateDir ?? stateDirOf(io, file));
}

/**
 * Calls `read`, and returns null if it throws.
 * @param io if not null, errors are printed to it as warnings
 */
function attempt<Result>(io: CliIo | null, read: () => Result): Result | null {
  try {
    return read();
  } catch (error) {
    if (io !== null) printWarnings(io, toCliError(error)?.problems ?? []);
    return null;
  }
}

function wasUsed(stateDir: string): boolean {
  const { journal, lease, tokens, address } = stateFiles(stateDir);
  return [journal, lease, tokens, address].some((file) => existsSync(file));
}

function stateDirOf(io: CliIo, file: ConfigFile | null): string {
  const folder = file === null ? io.workDir : dirname(file.path);
  if (io.env.HOMEOSTAT_STATE_DIR) return resolve(folder, io.env.HOMEOSTAT_STATE_DIR);
  if (file === null) throw unknownStateDir('--config', t`there is no configuration that names the state directory`);
  const { data, isValid } = parseLeniently(file.text);
  if (isValid && typeof data.stateDir === 'string') return resolve(folder, data.stateDir);
  // Search the raw text for `stateDir`, accepting misspelled and misplaced keys.
  const written = [
    ...file.text
      .replace(/(^|\s)#.*/g, '$1')
      .matchAll(/([\w-]+)["']?[ \t]*[:=][ \t]*(?=("[^"\n]*"|'[^'\n]*'|[^,}\r\n]*))/g),
  ]
    .filter(([, key]) => closestMatch(key!.toLowerCase().replace(/[-_]/g, ''), ['statedir']) !== null)
    .map(([, , value]) => resolve(folder, value!.trim().replace(/^["']|["']$/g, '')));
  const candidates = written.length === 0 ? [resolve(folder, 'state')] : [...new Set(written)];
  const used = candidates.filter(wasUsed);
  if (used.length === 1) return used[0]!;
  // No single candidate directory holds files from an earlier run. Accept one only if the configuration file clearly
  // points to it.
  const isUnambiguous =
    written.length === 0 ? isValid : candidates.length === 1 && /^stateDir: +[^\s[{"'&*|>]/m.test(file.text);
  if (isUnambiguous) return candidates[0]!;
  throw unknownStateDir(file.path, t`the state directory cannot be determined (tried ${candidates.join(', ')})`);
}

function parseLeniently(text: string): { data: Record<string, unknown>; isValid: boolean } {
  const document = attempt(null, () => parseLimitedYaml(text, configLimits));
  const data = attempt(null, () => document?.toJS()) ?? {};
  return { data, isValid: document?.errors.length === 0 && data.version !== undefined };
}

function salvageTarget(io: CliIo, file: ConfigFile | null, stateDir: string): EmergencyStopTarget {
  const { cluster, store, api } = parseLeniently(file?.text ?? '').data;
  const id = (cluster as { id?: unknown } | undefined)?.id;
  // Pick any integration that needs no settings, only to satisfy the configuration schema. It is never opened.
  const { kind } = io.integrations.find(({ settings }) => settings.safeParse({}).success)!;
  const parse = (keys: object) => {
    const text = JSON.stringify({
      version: 1,
      cluster: { id: '?' },
      stateDir,
      integrations: [{ kind }],
      ...keys,
    });
    const parsed = parseConfig(text, file?.path ?? stateDir, { kinds: io.integrations });
    return parsed.ok ? parsed.config : null;
  };
  const config = parse({ cluster: { id }, store, api }) ?? parse({ cluster: { id }, store }) ?? parse({})!;
  if (!wasUsed(stateDir)) io.log(t`warning: no agent has run in ${stateDir}; if one runs elsewhere, add --state-dir`);
  const missesStore = config.store === undefined && /^["']?store["']?\s*:/m.test(file?.text ?? '');
  return { config, knowsAddress: existsSync(stateFiles(stateDir).address), missesStore };
}

function unknownStateDir(where: string, why: string): CliError {
  return new CliError(exitCodes.usage, {
    code: 'STOP_NOT_WRITTEN',
    message: t`STOP is NOT written: ${why}`,
    where,
    hint: t`homeostat pause --now --state-dir DIR, with the directory that holds the agent's journal.db`,
  });
}
