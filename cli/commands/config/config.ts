import { type ConfigValue, listConfigValuesWithOrigins } from '../../../config/origins.ts';
import { phrase } from '../../../model/messages/language.ts';
import { redactObjectSecrets } from '../../../model/secrets/in-objects.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { findConfigFile } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult } from '../../io.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';

/** `homeostat config show`. Its values pass the redactor, since a URL, a header or a request's body may hold a secret. */
export function showConfig(io: CliIo, _args: readonly string[], options: CliOptions): number {
  const { path, text, overrides } = findConfigFile(io);
  const known = listConfigValuesWithOrigins(text, path, { kinds: io.integrations, overrides });
  if (!known.ok) throw new CliError(exitCodes.usage, known.problems);
  const origin = options.origin === true;
  const rows = withoutSecretArguments(known.values).map((row) => ({
    ...row,
    value: withoutSecret(row.key, row.value),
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

/** Each item of a list is a row, but only the whole command shows which of its arguments is a password. */
function withoutSecretArguments(rows: readonly ConfigValue[]): ConfigValue[] {
  const lists = Map.groupBy(rows, ({ key }) => key.replace(/\[\d+\](?:\.param)?$/, ''));
  return [...lists.values()].flatMap((items) => {
    if (items.length === 1) return items;
    const words = items.map(({ value }) => value);
    const shown = redactObjectSecrets(words, '') as unknown[];
    return items.map((row, index) => ({ ...row, value: shown[index] }));
  });
}

/** The path of these URLs lets anyone send messages or heartbeats, and read the messages of an ntfy topic. */
const secretUrlKey = /^notify\b.*\.((ntfy|teams|webhook|heartbeat)\.url|webhookUrl)$/;

/** These keys say where a secret is or how it is sent, although their names suggest that they hold one. */
const describingKey = /^(?:\w+Env|apiKeyHeader|clientAuth)$/;

function withoutSecret(key: string, value: unknown): unknown {
  if (typeof value === 'string' && secretUrlKey.test(key)) return `${new URL(value).origin}/[secret]`;
  return redactObjectSecrets(value, (key.split('.').at(-1) ?? '').replace(describingKey, ''));
}
