import { knownSecrets } from './known-secrets.ts';
import { withoutNamedSecrets } from './named-values.ts';
import { withoutRandomStrings, withoutShapedSecrets } from './shapes.ts';

/**
 * Replaces secrets by labels. Call it before text is truncated or split into lines. `redactText` also hides addresses.
 * @param keep names of entities, which are not mistaken for random strings
 */
export const withoutSecrets = (text: string, keep?: ReadonlySet<string>): string => redact(text, false, keep);

/**
 * The same for a configuration value, which may be a whole file. It also hides hexadecimal keys and the rest of a line
 * that sets a secret, which would remove too much from logs.
 */
export const withoutConfigSecrets = (text: string): string => redact(withoutLogins(text), true);

function redact(text: string, isConfig: boolean, keep?: ReadonlySet<string>): string {
  const byPattern = (given: string) =>
    withoutRandomStrings(withoutNamedSecrets(withoutShapedSecrets(given, isConfig), isConfig), isConfig, keep);
  const known = knownSecrets.spansIn(text, isConfig);
  if (known.length === 0) return byPattern(text);
  // The patterns go first, as they often hide more. But one may end at a space or a quote inside a known secret.
  return known.some(([from, to]) => /[^\w.:-]/.test(text.slice(from, to)))
    ? byPattern(knownSecrets.mask(text, isConfig))
    : knownSecrets.mask(byPattern(text), isConfig);
}

/** Files of logins have no word that marks the password. Each pattern matches a line up to it, and then the password. */
const loginLines = [
  // PostgreSQL's password file
  /^([^\s:]+:(?:\d+|\*):[^\s:]+:[^\s:]+:)\S+$/gm,
  // PgBouncer's user list
  /^("[^"\s]+" ")[^\n]+(?=" *$)/gm,
  // A rule of a Redis ACL
  /( >)(?<=^user \S[^\n]{0,500})\S+/gm,
];

const withoutLogins = (text: string): string =>
  loginLines.reduce((rest, line) => rest.replace(line, '$1[secret]'), text);
