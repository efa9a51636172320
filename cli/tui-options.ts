import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { t } from '../model/messages/language.ts';
import { parseKeysFile } from '../tui/keys-file.ts';
import type { TerminalUiOptions } from '../tui/main.ts';
import { type ThemeName, themeNames } from '../tui/theme.ts';
import { defaultKeymap, type Keymap } from '../tui/view-model/keymap.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, textOption, usageError } from './io.ts';
import { readUserFile } from './user-file.ts';

/** Whether stdout is a terminal and the user can be prompted. */
export function hasTerminal(io: CliIo): boolean {
  return process.stdout.isTTY === true && io.ask !== null;
}

/**
 * Reads the terminal UI's options from flags and the environment.
 * @throws CliError if the theme is unknown
 */
export function terminalUiOptions(io: CliIo, options: CliOptions): TerminalUiOptions {
  const theme = textOption(options, 'theme') ?? 'dark';
  if (!themeNames.includes(theme as ThemeName)) {
    throw usageError('--theme', t`there is no theme "${theme}"`, t`one of ${themeNames.join(', ')}`);
  }
  return {
    theme: theme as ThemeName,
    noColor: io.env.NO_COLOR,
    isAscii: options.ascii === true || io.env.TERM === 'linux' || io.env.TERM === 'dumb',
    isPlain: options.plain === true,
    isReadOnly: options.readOnly === true,
    hasMouse: options.mouse === true,
    keymap: loadKeymap(io, textOption(options, 'keys')),
  };
}

function loadKeymap({ env, workDir }: CliIo, named: string | null): Keymap {
  const settings = env.XDG_CONFIG_HOME || join(env.HOME ?? '', '.config');
  const file = resolve(workDir, named ?? join(settings, 'homeostat', 'keys.yaml'));
  if (named === null && !existsSync(file)) return defaultKeymap;
  const read = parseKeysFile(readUserFile(file), file);
  if (!read.ok) throw new CliError(exitCodes.usage, read.problems);
  return read.keymap;
}
