import {
  type CommandTranslation,
  nonLiteralFlagTranslation,
  parseFlagList,
  readOnlyTranslation,
  unsupportedFlagTranslation,
  unsupportedTranslation,
} from '../../../model/actions/runbook-command.ts';
import { t } from '../../../model/messages/language.ts';
import { tryParseJson } from '../../../model/strings/json.ts';

const dataFlags = ['-d', '--data', '--data-raw', '--data-binary', '--json'];
const withValue = [
  ...dataFlags,
  ...'-X --request -H --header --url -o --output -w --write-out -m --max-time --connect-timeout --retry'.split(' '),
];
/** A declared request follows no redirect, is never repeated, and checks the server's certificate. */
const ignored = ['-L', '--location', '--retry', '-k', '--insecure'];
const outputFlags = '-s --silent -S --show-error -f --fail --fail-with-body -v --verbose -i --include --compressed';
const known = [...withValue, ...ignored, ...outputFlags.split(' ')];

/** Translates the arguments of a `curl` command that changes something. */
export function translateCurl(args: readonly string[]): CommandTranslation | null {
  const { names, operands, valuesOf } = parseFlagList(args, withValue);
  const method = valuesOf('-X', '--request').at(-1)?.toUpperCase();
  if (method === undefined && valuesOf('-G', '--get').length > 0) return readOnlyTranslation;
  if (names.some((name) => !known.includes(name))) return null;
  const [address = '', ...others] = [...valuesOf('--url'), ...operands];
  const url = address.includes('://') ? address : `http://${address}`;
  const host = URL.parse(url)?.hostname;
  if (host === undefined || others.length > 0) return nonLiteralFlagTranslation('URL');
  const headers = valuesOf('-H', '--header')
    .filter((header) => !/^content-type: *application\/json$/i.test(header))
    .map((header) => header.split(/: *(.*)/s, 2));
  if (headers.some((pair) => pair.length < 2)) return unsupportedFlagTranslation('--header');
  const data = valuesOf(...dataFlags).join('&');
  const body = tryParseJson(data);
  if (data !== '' && body === undefined)
    return unsupportedTranslation(t`the body of a declared request must be literal JSON`);
  const http = {
    method: method ?? 'POST',
    url,
    ...(headers.length > 0 && { headers: Object.fromEntries(headers) }),
    ...(body !== undefined && { body }),
  };
  const dropped = names.filter((name) => ignored.includes(name));
  const command = {
    target: /^(localhost|[\d.]+|\[.*\])$/.test(host) ? null : host,
    call: { http },
    ...(dropped.length > 0 && { note: t`${dropped.join(' ')} is ignored in the playbook` }),
  };
  return { kind: 'declarable', commands: [command] };
}
