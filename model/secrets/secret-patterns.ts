import { noteShapeVerdict, verdictOnShapeOf } from './clean-shapes.ts';
import { knownSecrets } from './known-secrets.ts';
import { withoutNamedSecrets } from './named-values.ts';
import { withoutPersonalFields } from './personal-fields.ts';
import { hasLongNumber, withoutEmails, withoutPersonalNumbers } from './personal-shapes.ts';
import { withoutPositionalSecrets } from './positional-secrets.ts';
import { withoutRandomStrings, withoutShapedSecrets } from './shapes.ts';
import { withoutSqlValues } from './sql-values.ts';

/**
 * Replaces secrets and personal data by labels. Call it before text is truncated or split into lines. `redactText` also hides IP addresses.
 * @param keep names of entities, which are not mistaken for random strings or e-mail addresses
 */
export const withoutSecrets = (text: string, keep?: ReadonlySet<string>): string => redact(text, false, keep);

/**
 * The same for a configuration value, which may be a whole file. It also hides hexadecimal keys and the rest of a line
 * that sets a secret, which would remove too much from logs.
 */
export const withoutConfigSecrets = (text: string): string => redact(withoutLogins(text), true);

/** The same as `withoutSecrets`, but faster for the lines of a log, which repeat. */
export const withoutLoggedSecrets = (text: string): string => withKnownSecrets(text, false, byPatternOrShape);

const redact = (text: string, isConfig: boolean, keep?: ReadonlySet<string>): string =>
  withKnownSecrets(text, isConfig, (given) => byPattern(given, isConfig, keep));

function withKnownSecrets(text: string, isConfig: boolean, hide: (text: string) => string): string {
  const known = knownSecrets.spansIn(text, isConfig);
  if (known.length === 0) return hide(text);
  // The patterns go first, as they often hide more. But one may end at a space or a quote inside a known secret.
  return known.some(([from, to]) => /[^\w.:-]/.test(text.slice(from, to)))
    ? hide(knownSecrets.mask(text, isConfig))
    : knownSecrets.mask(hide(text), isConfig);
}

function byPattern(text: string, isConfig: boolean, keep?: ReadonlySet<string>): string {
  const withoutArguments = withoutPositionalSecrets(withoutSqlValues(text));
  const withoutCredentials = withoutNamedSecrets(withoutShapedSecrets(withoutArguments, isConfig), isConfig);
  const withoutPeople = withoutEmails(
    withoutPersonalFields(withoutCredentials),
    isConfig ? '[secret]' : '[email]',
    keep,
  );
  return withoutRandomStrings(withoutPersonalNumbers(withoutPeople, keep), isConfig, keep);
}

function byPatternOrShape(text: string): string {
  const verdict = verdictOnShapeOf(text);
  if (verdict !== undefined) return verdict === 'clean' ? text : withoutPersonalNumbers(text);
  const clean = byPattern(text, false);
  // An escape such as `%40` means something else with other digits.
  if (clean === text && !/%\d|\\[ux]\d/.test(text)) noteShapeVerdict(hasLongNumber(text) ? 'has-numbers' : 'clean');
  return clean;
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
