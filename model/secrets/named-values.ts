import {
  bareValue,
  enclosedReaderOf,
  type Field,
  fieldAt,
  isElementName,
  isInSentence,
  isTupleOrCall,
  judgedCharsMax,
  matchAt,
  type Span,
  upTo,
  withoutSpans,
} from './fields.ts';
import { isSecretSetting, type Secrecy, secrecyOf, secretStems, upstreamDirective } from './names.ts';
import { faultWord, leadingWords, linkingWord } from './prose.ts';
import { isPlaceholder, isSecretValue, looksLikeSecret, proseWord } from './values.ts';

/* Finds secrets by their name: a name, a link such as `=`, and a value. */

const nameEnd = new RegExp(`(?:${secretStems}|dsn)[\\w.-]*`, 'gi');
const upstream =
  /[ \t]{1,40}(?:(?:\$[a-z_]{1,40}){1,4}|(?:https?|grpcs?):\/\/[\w.:/$-]{1,200}|unix:[\w./-]{1,200}|[\w.-]{1,200}:\d{2,5});/y;
const block = /[|>][+-]?\r?\n([ \t]+).*(?:\r?\n\1.*)*/y;
const ends = {
  line: /[\r\n]/,
  cookies: /(?<!;)\s|;\s+[\w-]{1,64}:|[\r\n]|\\[rn"]|["'](?![\w])/,
  parameters: /(?<!,)\s|[\r\n]|\\[rn]/,
};
const scheme = /^(?:bearer|basic|token|digest|negotiate|ntlm|api-?key|oauth|splunk|ssws|bot|\w{0,12}key|aws[\w-]*) +/i;
/** ODBC doubles a closing brace inside a value, and escapes nothing else. */
const odbcValue = /^\{(?!\{)(?:[^}\n]|\}\})+\}(?=;)/;
const bracketedValue = /^(?:\{(?!\w+:)(?:[^{}"\n]|\}\}(?![\s,]))+\}|\[(?:[^[\]"\n]|\]\](?![\s,]))+\])(?![\w$])/;
const phraseName = /(?:phrase|mnemonic|answer)$/i;

/** A name that is merely followed by a word says less than one that is assigned a value. */
function secrecyIn(field: Field): Secrecy {
  const { name, before, link, linkText, mark } = field;
  // A label may have spaces, as in `API key: ...`.
  const isLabel = link === 'assignment' && /^(?:key|phrase|code|answer)$/i.test(name) && /[a-z] $/i.test(before);
  const ofLabel = isLabel ? secrecyOf(before + name) : 'none';
  const secrecy = ofLabel === 'password' || ofLabel === 'secret' ? ofLabel : secrecyOf(name);
  if (secrecy === 'none' || link === 'pair' || isTupleOrCall(field)) return secrecy;
  if (link === 'assignment') return /[?&]$/.test(before) && /^(?:key|sig|auth)$/.test(name) ? 'secret' : secrecy;
  if (link === 'element') return isElementName(field) ? secrecy : 'none';
  if (name.startsWith('-') || /^(?:requirepass|masterauth|rootpw|bindpw)$/.test(name)) return secrecy;
  if (/^secrets?$/i.test(name) && linkText === ' ') return 'possible';
  if ((secrecy === 'password' || before.endsWith(':')) && link === 'space' && mark !== undefined) return secrecy;
  if (secrecy === 'password' || secrecy === 'secret' || /api $/i.test(before)) return 'likely';
  return link === 'space' ? 'possible' : 'none';
}

/** The length of the secret with which `rest` begins, or 0. */
function secretLength(field: Field, rest: string): number {
  const { name, link, linkText, mark } = field;
  const secrecy = secrecyIn(field);
  if (secrecy === 'none') return 0;
  const start = rest.slice(0, judgedCharsMax);
  const isSpaced = link === 'space' || link === 'list';
  if (isSpaced && /^(?:-|[\w.-]+=[^=\s])/.test(start)) return 0;
  // In `password= user=app` the value is empty, and in `"password=","a"` the quote closes a string.
  if (mark === undefined ? linkText === '= ' && /^\w+=[^=]/.test(start) : /^[,:}\]]+(?:[\s"\\]|$)/.test(start))
    return 0;
  const read = readerOf(field, start);
  const value = read(start);
  const words = read === bareValue && link === 'assignment' ? spacedValue(field, secrecy, value, start) : value;
  // A sentence seldom follows a compound name such as `client_secret` without naming a fault.
  const isSetting = phraseName.test(name) || (/[a-z][A-Z]|\w[_.-]\w/.test(name) && !proseWord.test(value));
  if (words.length > value.length && isSetting && !faultWord.test(upTo(start, ends.line))) return words.length;
  const sentenceRest = isInSentence(field) ? start.slice(value.length) : null;
  return isSecretValue({ name, secrecy, value, sentenceRest }) ? Math.max(words.length, read(rest).length) : 0;
}

/** A bare password goes on after a space, unless its first word is a whole password and a message follows. */
function spacedValue({ name }: Field, secrecy: Secrecy, first: string, start: string): string {
  const mayHaveSpaces = secrecy === 'password' || (secrecy === 'secret' && /(?:secret|key)$/i.test(name));
  if (!mayHaveSpaces || start[first.length] !== ' ' || isPlaceholder(first)) return first;
  const more = leadingWords(start.slice(first.length));
  if (phraseName.test(name) || !looksLikeSecret(first)) return first + more;
  const isBetweenFields = /^(?:;|,? [\w.-]+=)/.test(start.slice(first.length + more.length));
  return secrecy === 'password' && isBetweenFields && !linkingWord.test(more) ? first + more : first;
}

function readerOf(field: Field, start: string): (text: string) => string {
  const { name } = field;
  const enclosed = enclosedReaderOf(field);
  if (enclosed !== null) return enclosed;
  if (/cookie$/i.test(name) && /^[\w.-]+=/.test(start)) return (text) => upTo(text, ends.cookies);
  const bracketed = (odbcValue.exec(start) ?? bracketedValue.exec(start))?.[0];
  if (bracketed !== undefined) return () => bracketed;
  const lead = /auth|token/i.test(name) ? (scheme.exec(start)?.[0] ?? '') : '';
  const after = start.slice(lead.length);
  if (lead === '' || (!/authorization$/i.test(name) && !looksLikeSecret(bareValue(after)))) return bareValue;
  const read = /^\w+=[^=\s]/.test(after) ? (text: string) => upTo(text, ends.parameters) : bareValue;
  return (text) => lead + read(text.slice(lead.length));
}

/** In configuration, a secret may be any words, and reaches to the end of its line. */
function settingLength(field: Field, rest: string): number {
  const { name, before, link } = field;
  const isSet = link === 'assignment' || (link === 'space' && /(?:^|\n)[ \t]*$/.test(before));
  // `//auth:8080` is an address.
  if (!isSet || /(?:\/\/|@|\[)$/.test(before) || !isSecretSetting(name)) return 0;
  // In `key="ApiKey" value="..."`, the secret is found by the name that follows.
  if (name === 'key' && /^[\w.:-]{1,100}["'],? ?["']?value\b/.test(rest)) return 0;
  const read = enclosedReaderOf(field) ?? ((text: string) => upTo(text, ends.line));
  return isPlaceholder(read(rest.slice(0, judgedCharsMax))) ? 0 : read(rest).length;
}

/** A flat JSON object under a secret's name is hidden whole, unless it only refers to a Secret. Null for other values. */
function objectLength({ name, mark }: Field, rest: string): number | null {
  if (mark !== undefined || !/^\{\\{0,7}"/.test(rest)) return null;
  const isReference = /^secret$/i.test(name) && /^\{\\*"(secretName|defaultMode|items|optional)\b/.test(rest);
  if (isReference || !['password', 'secret'].includes(secrecyOf(name))) return 0;
  return /^\{[^{}\n]{0,2000}\}/.exec(rest)?.[0].length ?? 0;
}

/** The secret that follows the name around `stemAt`. */
function secretAfter(text: string, stemAt: number, end: number, isConfig: boolean): Span | null {
  const field = fieldAt(text, stemAt, end);
  if (field === null) return null;
  const { name, before, mark, from } = field;
  // The end of a sentence, or a label from an earlier redaction.
  if (name.endsWith('.') || /^\[(?:secret|token|key)\](?! =>)/.test(before.slice(-1) + name + text.slice(end, end + 4)))
    return null;
  if (upstreamDirective.test(name) && matchAt(upstream, text, end)) return null;
  if (mark === undefined && matchAt(block, text, from) && isSecretSetting(name)) return [from, block.lastIndex];
  const rest = text.slice(from);
  const length = objectLength(field, rest) ?? ((isConfig && settingLength(field, rest)) || secretLength(field, rest));
  return length === 0 ? null : [from, from + length];
}

export function withoutNamedSecrets(text: string, isConfig: boolean): string {
  const spans: Span[] = [];
  for (let found = matchAt(nameEnd, text, 0); found !== null; found = nameEnd.exec(text)) {
    const span = secretAfter(text, found.index, nameEnd.lastIndex, isConfig);
    if (span === null) continue;
    spans.push(span);
    nameEnd.lastIndex = span[1];
  }
  return withoutSpans(text, spans);
}
