import { parseArgs } from 'node:util';
import { type DisplayLanguage, parseLanguage } from '../model/messages/language.ts';
import type { CliIo } from './io.ts';

/** Reads the language, output format and configuration before the full parse, because help and errors depend on them. */
export function parseEarlyOptions(
  argv: readonly string[],
  env: CliIo['env'],
): { requestedLanguage: DisplayLanguage; output: string; config: string | boolean | undefined } {
  const options = {
    config: { type: 'string' },
    lang: { type: 'string' },
    output: { type: 'string', short: 'o' },
  } as const;
  const { config, lang, output = 'text' } = parseArgs({ args: [...argv], options, strict: false }).values;
  const requested = lang || env.HOMEOSTAT_LANG || env.LC_ALL || env.LC_MESSAGES || env.LANG;
  return { requestedLanguage: parseLanguage(String(requested)), output: String(output).replace(/^=/, ''), config };
}
