import { withoutNamedSecrets } from './named-values.ts';
import { withoutRandomStrings, withoutShapedSecrets } from './shapes.ts';

/**
 * Replaces secrets by labels. Call it before text is truncated or split into lines. `redactText` also hides addresses.
 * @param keep names of entities, which are not mistaken for random strings
 */
export const withoutSecrets = (text: string, keep?: ReadonlySet<string>): string =>
  withoutRandomStrings(withoutNamedSecrets(withoutShapedSecrets(text, false), false), false, keep);

/**
 * The same for a configuration value, which may be a whole file. It also hides hexadecimal keys and the rest of a line
 * that sets a secret, which would remove too much from logs.
 */
export const withoutConfigSecrets = (text: string): string =>
  withoutRandomStrings(withoutNamedSecrets(withoutShapedSecrets(withoutLogins(text), true), true), true);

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
