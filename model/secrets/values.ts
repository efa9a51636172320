import type { Secrecy } from './names.ts';
import { faultWord } from './prose.ts';

/**
 * Whether the text has at least `charsMin` characters of random Base64. Case and digits alternate about every two
 * characters there, and every five in `CamelCase`. Parts in one case, such as hashes and pod names, do not count.
 */
export function looksRandom(text: string, charsMin: number): boolean {
  let chars = 0;
  let runs = 0;
  for (const part of text.split(/[^A-Za-z\d]+/)) {
    if (!/[a-z]/.test(part) || !/.[A-Z]/.test(part)) continue;
    chars += part.length;
    runs += part.match(/[A-Z]?[a-z]+|[A-Z]+|\d+/g)!.length;
  }
  return chars >= charsMin && chars / runs < 3.3;
}

const empty =
  /^(?:[^\w\p{L}]{0,3}|\*+|true|false|yes|no|null|nil|none|undefined|\[?(?:redacted|hidden|filtered)\]?|\[(?:secret|token|key|ip|email)\]?\W*|<[a-z _-]+>?)$/iu;
/** After an empty value at the end of a URL, an access log goes on with the protocol. */
const protocol = /^HTTP\/\d/;
const variable = /^(?:\$[A-Z_]+|\$\d{1,3}|\$[{(][\w.]+[})]?|\{\{.*|%[sv]|\{\d\}?)$/;
/** A shell's variable as a command passes it: in double quotes, after a user's name, or after the scheme of a header. */
const passedVariable =
  /^(?:(?:[Bb]earer|Basic|[Tt]oken) |(?:[a-z][a-z_-]{0,19}|\$\{?[A-Z_]+\}?)?:)?("?)\$(?:[A-Z_]+|[A-Z\d]+(?:_[A-Z\d]+)+|\{[A-Z_][A-Z\d_]*\})\1$/;

/** Whether the value only stands in for a secret. That it is unset or unexpanded is often the fault. */
export const isPlaceholder = (value: string): boolean =>
  empty.test(value) || variable.test(value) || passedVariable.test(value) || protocol.test(value);

/** Words that begin an error message or continue a sentence. */
export const proseWord = new RegExp(
  '^(?:an?|the|this|is|was|are|has|not|and|or|to|for|from|in|of|with|must|may|does|can|cannot|could|couldn|unable|' +
    'bad|wrong|empty|too|open|read|stat|dial|get|post|context|eof|access|secrets|flag|option|argument|parameter|' +
    'variable|field|value|command)[.:]?$',
  'i',
);
const plainWord = /^[A-Za-z][a-z]{0,15}[.:]?$/;
const path = /^(?:~|\.{0,2}|file:\/{0,2})\/[a-z.][a-z\d_.-]*(?:\/[\w.-]*)*:?$/;
/** Ports, counts, durations, versions, URLs, Java classes and the start of a printed object. */
const technical =
  /^(?:-?\d{1,5}(?:[a-z]{1,2}|[:/].*)?\.?$|v?\d+\.\d[\w.-]{0,20}$|latest$|&?\w*\{\w+:|https?:\/\/|(?:[a-z]+\.){2,}[A-Z][a-z]|(?:[A-Z][a-z]+)+[{(])/;
const resourceName = /^[a-z][a-z\d]{0,14}(?:[-/.:_][a-z\d]{1,14})+[.:]?$/;
const secretResource = /\/|(?:^|-)(?:tls|certs?|creds?|credentials|secrets?|token|auth|config|db|registry)\b/;

/** Whether a value is unlike any word, number or name. */
export function looksLikeSecret(value: string): boolean {
  if (value.length < 6 || /\s/.test(value) || isPlaceholder(value) || technical.test(value)) return false;
  if (looksRandom(value, 10)) return true;
  if (path.test(value) || /^[A-Z][A-Z\d]*(?:_[A-Z\d]+)+$/.test(value)) return false;
  return /\d/.test(value) && /[a-z]/i.test(value) && (!resourceName.test(value) || /^[\da-f-]{36}$/.test(value));
}

export interface NamedValue {
  readonly name: string;
  readonly secrecy: Secrecy;
  readonly value: string;
  /** The text after the value, if the value could be the next word of a sentence, as in `token: no space left`. */
  readonly sentenceRest: string | null;
}

export function isSecretValue({ name, secrecy, value, sentenceRest }: NamedValue): boolean {
  if (isPlaceholder(value)) return false;
  // Whoever has the id of a web session is logged in.
  if (secrecy === 'possible')
    return looksRandom(value, 16) || (/sess|sid/i.test(name) && /^(?=.*\d)[a-z\d]{24,}$/i.test(value));
  if (secrecy === 'likely') return looksLikeSecret(value) && !(name === 'PASS' && sentenceRest !== null);
  if (path.test(value) && !looksRandom(value, 10)) return false;
  if (sentenceRest !== null && (proseWord.test(value) || faultWord.test(value))) return false;
  if (secrecy === 'password') return true;
  if (technical.test(value)) return false;
  if (/^[Ss]ecret$/.test(name) && resourceName.test(value) && secretResource.test(value)) return false;
  if (sentenceRest === null) return true;
  if (/^(?:[A-Z]?[a-z]+\d?|(?:[A-Z][a-z]+)+):$/.test(value)) return false;
  return !(plainWord.test(value) && /^ (?:["'/{]|[A-Za-z]+(?![\w=]))/.test(sentenceRest));
}
