import { isSecretSetting, type Secrecy, secrecyOf, secretStems, upstreamDirective } from './names.ts';
import { isPlaceholder, isSecretValue, looksLikeSecret } from './values.ts';

/*
 * Finds secrets by their name: a name, a link such as `=`, and a value. A value is judged by its start and read to its
 * end only if it is hidden, so the time is linear in the length of the text.
 */

const judgedCharsMax = 160;
const nameEnd = new RegExp(`(?:${secretStems}|dsn)[\\w.-]*`, 'gi');
const quote = String.raw`(?:\\{0,7}["'\x60]|&quot;|%22)`;
const gap = String.raw`(?:[ \t]|\x1b\[[\d;]{0,12}m){0,40}`;
const sticky = (source: string) => new RegExp(source, 'iy');

type Link = 'pair' | 'assignment' | 'element' | 'list' | 'space';

/** What can stand between a name and its value. The first match counts. */
const links: readonly (readonly [Link, RegExp])[] = [
  ['pair', sticky(String.raw`${quote}?,?(?:\s|\\n){0,80}${quote}?value${quote}? ?[:=] ?|</name>\s{0,80}<value>`)],
  [
    'assignment',
    sticky(String.raw`${quote}?\]?${gap}(?:(?:![=~]|=[=~])(?= ?${quote})|=>|:=|->|=|:(?!:)|%3[DA])${gap}`),
  ],
  ['element', sticky(String.raw`(?: \w{1,20}="[^"]{0,200}"){0,3}>(?:<!\[CDATA\[)?`)],
  ['list', sticky(String.raw`${quote}?,\s{0,40}|${quote} (?=${quote})|\n {0,40}- |\((?=${quote})`)],
  ['space', sticky(String.raw`(?: (?:is|was|to|with|provided|used|set|generated|for [^\s:]{1,64})){0,3}:?[ \t]{1,40}`)],
];
const opening = sticky(String.raw`(?:\[ ?|\[\]string\{|[ub]|Some\()?(${quote})`);
const upstream = /[ \t]{1,40}(?:(?:https?|grpcs?):\/\/[\w.:/$-]{1,200}|unix:[\w./-]{1,200}|[\w.-]{1,200}:\d{2,5});/y;
const block = /[|>][+-]?\r?\n([ \t]+).*(?:\r?\n\1.*)*/y;
/** A separator ends a bare value only before another field, because passwords contain separators too. */
const bareEnd = /\s|\\{1,7}["n]|["'`](?!\w)|<\/|%26|[,;&](?:[\s"'\\]|$|[\w. -]{1,40}[=:])/;
const ends = {
  bare: bareEnd,
  line: /[\r\n]/,
  element: /<\/|\]\]>|\n/,
  cookies: /(?<!;)\s|;\s+[\w-]{1,64}:|[\r\n]|\\[rn"]|["'](?![\w])/,
  parameters: /(?<!,)\s|[\r\n]|\\[rn]/,
};
const scheme = /^(?:bearer|basic|token|digest|negotiate|ntlm|api-?key|oauth|splunk|ssws|bot|\w{0,12}key|aws[\w-]*) +/i;

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

function upTo(text: string, end: RegExp): string {
  const at = text.search(end);
  return at < 0 ? text : text.slice(0, at);
}

/** A value without its closing quote was truncated, and ends with the line. */
function quotedValue(text: string, mark: string): string {
  let at = 0;
  for (; at < text.length && text[at] !== '\n'; at++) {
    if (text.startsWith(mark, at) && text[at - 1] !== '\\') break;
  }
  return text.slice(0, at);
}

/** Leaves the brackets that close what surrounds the value. */
function bareValue(text: string): string {
  const value = upTo(text, ends.bare);
  if (/[[({]/.test(value)) return value;
  let end = value.length;
  while (end > 0 && ')]},'.includes(value[end - 1]!)) end--;
  return value.slice(0, end);
}

interface Field {
  readonly name: string;
  /** The characters just before the name. */
  readonly before: string;
  readonly link: Link;
  readonly linkText: string;
  readonly mark: string | undefined;
}

/** A name that is merely followed by a word says less than one that is assigned a value. */
function secrecyIn({ name, before, link, linkText, mark }: Field): Secrecy {
  const secrecy = secrecyOf(name);
  if (secrecy === 'none' || link === 'pair') return secrecy;
  if (link === 'assignment') return /[?&]$/.test(before) && /^(?:key|sig|auth)$/.test(name) ? 'secret' : secrecy;
  if (link === 'element') return /<(?:\w+:)?$/.test(before) ? secrecy : 'none';
  if (name.startsWith('-') || /^(?:requirepass|masterauth|rootpw|bindpw)$/.test(name)) return secrecy;
  if (/^secrets?$/i.test(name) && linkText === ' ') return 'possible';
  if (secrecy === 'password' && link === 'space' && mark !== undefined) return secrecy;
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
  const isSentence = mark === undefined && (isSpaced || /^["']?: +$/.test(linkText));
  return isSecretValue({ name, secrecy, value, sentenceRest: isSentence ? start.slice(value.length) : null })
    ? read(rest).length
    : 0;
}

function readerOf({ name, link, linkText, mark }: Field, start: string): (text: string) => string {
  if (mark !== undefined) return (text) => quotedValue(text, mark);
  if (link === 'element' || linkText.endsWith('<value>')) return (text) => upTo(text, ends.element);
  if (/cookie$/i.test(name) && /^[\w.-]+=/.test(start)) return (text) => upTo(text, ends.cookies);
  const bracketed = /^(?:\{(?!\w+:)[^{}"\n]+\}|\[[^[\]"\n]+\])(?![\w$])/.exec(start)?.[0];
  if (bracketed !== undefined) return () => bracketed;
  const lead = /auth|token/i.test(name) ? (scheme.exec(start)?.[0] ?? '') : '';
  const after = start.slice(lead.length);
  if (lead === '' || (!/authorization$/i.test(name) && !looksLikeSecret(bareValue(after)))) return bareValue;
  const read = /^\w+=[^=\s]/.test(after) ? (text: string) => upTo(text, ends.parameters) : bareValue;
  return (text) => lead + read(text.slice(lead.length));
}

/** In configuration, a secret may be any words, and reaches to the end of its line. */
function settingLength({ name, before, link, mark }: Field, rest: string): number {
  const isSet = link === 'assignment' || (link === 'space' && /(?:^|\n)[ \t]*$/.test(before));
  // `//auth:8080` is an address.
  if (!isSet || /(?:\/\/|@|\[)$/.test(before) || !isSecretSetting(name)) return 0;
  // In `key="ApiKey" value="..."`, the secret is found by the name that follows.
  if (name === 'key' && /^[\w.:-]{1,100}["'],? ?["']?value\b/.test(rest)) return 0;
  const read = (text: string) => (mark === undefined ? upTo(text, ends.line) : quotedValue(text, mark));
  return isPlaceholder(read(rest.slice(0, judgedCharsMax))) ? 0 : read(rest).length;
}

/** A flat JSON object under a secret's name is hidden whole, unless it only refers to a Secret. Null for other values. */
function objectLength({ name, mark }: Field, rest: string): number | null {
  if (mark !== undefined || !/^\{\\{0,7}"/.test(rest)) return null;
  const isReference = /^secret$/i.test(name) && /^\{\\*"(secretName|defaultMode|items|optional)\b/.test(rest);
  if (isReference || !['password', 'secret'].includes(secrecyOf(name))) return 0;
  return /^\{[^{}\n]{0,2000}\}/.exec(rest)?.[0].length ?? 0;
}

/** The start and end of the secret that follows the name around `stemAt`. */
function secretAfter(text: string, stemAt: number, end: number, isConfig: boolean): [number, number] | null {
  let start = stemAt;
  while (start > Math.max(0, stemAt - 64) && /[\w.-]/.test(text[start - 1]!)) start--;
  const name = text.slice(start, end);
  const before = text.slice(Math.max(0, start - 20), start);
  // The end of a sentence, or a label from an earlier redaction.
  if (name.endsWith('.') || /^\[(?:secret|token|key)\](?! =>)/.test(before.slice(-1) + text.slice(start, end + 4)))
    return null;
  if (upstreamDirective.test(name) && matchAt(upstream, text, end)) return null;
  for (const [link, pattern] of links) {
    const linkText = matchAt(pattern, text, end)?.[0];
    if (linkText === undefined) continue;
    const at = end + linkText.length;
    if (/[|>]/.test(text[at] ?? '') && isSecretSetting(name) && matchAt(block, text, at)) return [at, block.lastIndex];
    const [opened = '', mark] = matchAt(opening, text, at) ?? [];
    const field = { name, before, link, linkText, mark };
    const from = at + opened.length;
    const rest = text.slice(from);
    const length = objectLength(field, rest) ?? ((isConfig && settingLength(field, rest)) || secretLength(field, rest));
    return length === 0 ? null : [from, from + length];
  }
  return null;
}

export function withoutNamedSecrets(text: string, isConfig: boolean): string {
  let clean = '';
  let copied = 0;
  for (let found = matchAt(nameEnd, text, 0); found !== null; found = nameEnd.exec(text)) {
    const span = secretAfter(text, found.index, nameEnd.lastIndex, isConfig);
    if (span === null) continue;
    clean += `${text.slice(copied, span[0])}[secret]`;
    copied = span[1];
    nameEnd.lastIndex = copied;
  }
  return clean + text.slice(copied);
}
