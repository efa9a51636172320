import { listConfigValuesWithOrigins } from '../../../config/origins.ts';
import { phrase } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { findConfigFile } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult } from '../../io.ts';
import { printWarnings } from '../../problems.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';

/** `homeostat config show`. The output has no secrets, because the configuration refers to them by file. */
export function showConfig(io: CliIo, _args: readonly string[], options: CliOptions): number {
  const { path, text, overrides } = findConfigFile(io);
  const known = listConfigValuesWithOrigins(text, path, { kinds: io.integrations, overrides });
  if (!known.ok) throw new CliError(exitCodes.usage, known.problems);
  printWarnings(io, known.warnings);
  const origin = options.origin === true;
  const rows = known.values.map((row) => ({
    ...row,
    value: secretUrlKey.test(row.key) ? `${new URL(String(row.value)).origin}/[secret]` : withoutPasswords(row.value),
  }));
  const values = rows.map(({ key, value, origin: from }) => (origin ? { key, value, origin: from } : { key, value }));
  printResult(io, { file: path, values }, () =>
    tableTextWithSelectedColumns(
      io,
      [phrase('KEY'), phrase('VALUE'), ...(origin ? [phrase('ORIGIN')] : [])],
      rows.map((row) => [row.key, escapeForDisplay(JSON.stringify(row.value)), ...(origin ? [row.origin] : [])]),
    ),
  );
  return exitCodes.done;
}

/** The path of these URLs lets anyone send messages, and read those of an ntfy topic. */
const secretUrlKey = /^notify\b.*\.(ntfy|teams)\.url$/;

/** Masks passwords in URLs, such as that of a proxy or a receiver. */
function withoutPasswords(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutPasswords);
  if (typeof value === 'string') return value.replace(/^(https?:\/\/[^/:@]*):[^/]*@/i, '$1:[secret]@');
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withoutPasswords(inner)]));
}
