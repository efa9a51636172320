import { matchAt, type Span, withoutSpans } from './fields.ts';
import { isPlaceholder, looksLikeSecret } from './values.ts';

/* Stack traces and errors print the arguments of a call without their names. The callee says which one is the password. */

interface Call {
  /** The text up to the first argument. It has no capturing group. */
  readonly start: string;
  /** The password's place among the arguments. -1 is the last. */
  readonly position: number;
  /** Other text has this form too, so only a value that is unlike any word counts. */
  readonly isAmbiguous?: true;
}

const quote = String.raw`\\{0,3}["']`;
const callOf = (names: string) => String.raw`\b(?:${names})\(`;

const calls: readonly Call[] = [
  { start: callOf(String.raw`(?:PDO\w{0,12}|mysqli)(?:(?:->|::)(?:__construct|connect|real_connect))?`), position: 2 },
  { start: callOf('(?:mysqli?|odbc|db2)_p?connect|getConnection|DBI(?:->|::)connect'), position: 2 },
  { start: callOf('ldap_bind|ftp_login|imap_open|ssh2_auth_password'), position: 2 },
  { start: callOf(String.raw`mysqli_real_connect|AMQP\w{0,12}Connection->__construct`), position: 3 },
  { start: callOf('oci_(?:p|new_)?connect|simple_bind(?:_s)?|PasswordAuthentication'), position: 1 },
  { start: callOf('log_?in|sign_?in|(?:wp_)?authenticate'), position: 1 },
  { start: String.raw`(?:(?:Basic|Digest|Proxy)_?Auth|(?:Network|Password|Plain|Basic)Credentials?)\(`, position: 1 },
  { start: callOf('password_(?:hash|verify)|hashpw|checkpw|(?:check|make|hash|verify)_?password'), position: 0 },
  // Clients of Redis and HTTP: `->auth('a')`, `auth=('a', 'b')`, `name: 'auth', args: ['a']` and `['AUTH', 'a']`.
  { start: String.raw`[>.]auth\(\[?|\bauth=\(`, position: -1 },
  { start: String.raw`\bauth${quote},\s{0,40}(?:${quote})?arg(?:ument)?s(?:${quote})?[:=] ?\[`, position: -1 },
  { start: String.raw`\bhello${quote},[^\])]{1,40}?${quote}auth${quote},`, position: 1 },
  { start: String.raw`[[(]\s?b?${quote}(?-i:AUTH)${quote},`, position: -1 },
  { start: String.raw`[[(]\s?b?${quote}auth${quote},|\bauth\(`, position: -1, isAmbiguous: true },
];
const callStart = new RegExp(calls.map(({ start }) => `(${start})`).join('|'), 'gi');

/** A string, or any other argument such as `NULL` and `Object(Config)`, and then the comma. A line may end inside a string. */
const argument = new RegExp(
  String.raw`(\s{0,40}[bu]?(${quote}))(.{0,500}?)(?:\2(?=\s{0,40}(?:[,)\]]|$))|$)\s{0,40}(,?)|(?:[^,()[\]"'\n]|\([^()\n]{0,200}\)){1,200}(,?)`,
  'ym',
);
const argumentsMax = 8;

/** Where the text of each argument is. Null for one that is no string. */
function argumentsFrom(text: string, from: number): (Span | null)[] {
  const found: (Span | null)[] = [];
  for (let at = from; found.length < argumentsMax; at = argument.lastIndex) {
    const match = matchAt(argument, text, at);
    if (match === null) break;
    const [, lead, , value = '', afterString, afterOther] = match;
    found.push(lead === undefined ? null : [at + lead.length, at + lead.length + value.length]);
    if (!afterString && !afterOther) break;
  }
  return found;
}

export function withoutPositionalSecrets(text: string): string {
  if (!/\w\(|auth/i.test(text)) return text;
  const spans: Span[] = [];
  for (let found = matchAt(callStart, text, 0); found !== null; found = callStart.exec(text)) {
    const call = calls[found.indexOf(found[0], 1) - 1];
    const span = call && argumentsFrom(text, callStart.lastIndex).at(call.position);
    if (!span) continue;
    const value = text.slice(...span);
    if (call.isAmbiguous ? !looksLikeSecret(value) : isPlaceholder(value)) continue;
    spans.push(span);
    callStart.lastIndex = span[1];
  }
  return withoutSpans(text, spans);
}
