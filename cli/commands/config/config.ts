import { listConfigValuesWithOrigins } from '../../../config/origins.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isSecretSetting } from '../../../model/secrets/names.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { findConfigFile } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult } from '../../io.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';

/** `homeostat config show`. It masks the secrets that a configuration can hold in a URL, a header or a request's body. */
export function showConfig(io: CliIo, _args: readonly string[], options: CliOptions): number {
  const { path, text, overrides } = findConfigFile(io);
  const known = listConfigValuesWithOrigins(text, path, { kinds: io.integrations, overrides });
  if (!known.ok) throw new CliError(exitCodes.usage, known.problems);
  const origin = options.origin === true;
  const rows = known.values.map((row) => ({ ...row, value: withoutSecret(row.key, row.value) }));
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

/** The path of these URLs lets anyone send messages or heartbeats, and read the messages of an ntfy topic. */
const secretUrlKey = /^notify\b.*\.((ntfy|teams|webhook|heartbeat)\.url|webhookUrl)$/;

function withoutSecret(key: string, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (secretUrlKey.test(key)) return `${new URL(value).origin}/[secret]`;
  const field = /\.(?:headers|extraBody)\.(?:.*\.)?([^.]+)$/.exec(key)?.[1];
  if (field !== undefined && isSecretSetting(field)) return '[secret]';
  if (!/^https?:\/\//i.test(value)) return value;
  return value
    .replace(/^(https?:\/\/[^/:@]*):[^/]*@/i, '$1:[secret]@')
    .replace(/([?&])([^=&]+)=[^&]*/g, (pair, mark, name) => (isSecretSetting(name) ? `${mark}${name}=[secret]` : pair));
}
