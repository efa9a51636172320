/*
 * Reads the value that follows a name, in the notations that programs log: logfmt, JSON (also escaped), YAML, XML, query
 * strings, headers, command lines and the printed objects of common languages.
 */

/** A value is judged by its start, and read to its end only if it is hidden. That keeps the time linear. */
export const judgedCharsMax = 160;

/** nginx and the JSON of .NET write a quotation mark by its code. */
const codedQuote = String.raw`\\{1,7}(?:x|u00)2[27]`;
const quote = String.raw`(?:\\{0,7}["'\x60]|&quot;|%22|${codedQuote})`;
const gap = String.raw`(?:[ \t]|\x1b\[[\d;]{0,12}m){0,40}`;
const sticky = (source: string) => new RegExp(source, 'iy');

type Link = 'pair' | 'assignment' | 'element' | 'list' | 'space';

/** What can stand between a name and its value. The first match counts. */
const links: readonly (readonly [Link, RegExp])[] = [
  [
    'pair',
    sticky(
      String.raw`${quote}?,?(?:\s|\\n){0,80}${quote}?value${quote}? ?[:=] ?(?:\{ ?${quote}?string_?value${quote}?: ?)?|</name>\s{0,80}<value>`,
    ),
  ],
  [
    'assignment',
    sticky(
      String.raw`${quote}?(?:\]|%5D|>>| ?#| for [^\s=]{1,100}(?= = ))?${gap}(?:(?:![=~]|=[=~]|i?like)(?= ?${quote})|=>|:=|->|=|:(?!:)|%3[DA])${gap}|";s:\d{1,5}:`,
    ),
  ],
  ['element', sticky(String.raw`${quote}?(?: \w{1,20}="[^"]{0,200}"){0,3}>(?:<!\[CDATA\[)?`)],
  // A part of a multipart form.
  ['element', sticky(String.raw`${quote}(?:\r\n|\\r\\n|\\x0D\\x0A){2}`)],
  ['list', sticky(String.raw`${quote}?,\s{0,40}|${quote} (?=${quote})|\n {0,40}- |\((?=${quote})`)],
  [
    'space',
    sticky(
      String.raw`(?: (?:is|was|to|with|provided|used|set|generated|for [^\s:]{1,64})){0,3}[:#]?[ \t]{1,40}(?:\| {1,40})?`,
    ),
  ],
];
/** A string may be wrapped, as in Go's `[]string{"a"}`, Rust's `Some("a")` and PHP's `string(1) "a"`. */
const opening = sticky(
  String.raw`(?:\[ ?|\[\]string\{|[ubNE]|<<|@|(?:Some|Secret\w{0,8})\(|\s{0,40}string\(\d{1,5}\) |\(string\) \(len=\d{1,5}\) )?(''(?=\w)|${quote}|\$\$(?=[^$\n]{1,200}\$\$))`,
);

const leadingCodedQuote = sticky(codedQuote);

export interface Field {
  readonly name: string;
  /** The characters just before the name. */
  readonly before: string;
  readonly link: Link;
  readonly linkText: string;
  /** The quotation mark that opens the value. */
  readonly mark: string | undefined;
  /** The value is the first string of an array. */
  readonly isArray: boolean;
  /** Where the value begins. */
  readonly from: number;
}

export function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/** The field whose name contains the text from `stemAt`, and ends at `end`. Null if no value follows it. */
export function fieldAt(text: string, stemAt: number, end: number): Field | null {
  for (const [link, pattern] of links) {
    const linkText = matchAt(pattern, text, end)?.[0];
    if (linkText === undefined) continue;
    let start = stemAt;
    while (start > Math.max(0, stemAt - 64) && /[\w.-]/.test(text[start - 1]!)) start--;
    if (start > 0 && matchAt(leadingCodedQuote, text, start - 1)) start = leadingCodedQuote.lastIndex;
    const [opened = '', mark] = matchAt(opening, text, end + linkText.length) ?? [];
    const [name, before] = [text.slice(start, end), text.slice(Math.max(0, start - 20), start)];
    return {
      name,
      before,
      link,
      linkText,
      mark,
      isArray: opened.startsWith('['),
      from: end + linkText.length + opened.length,
    };
  }
  return null;
}

const elementLead = new RegExp(String.raw`(?:<(?:\w+:)?|(?:name|key)=(?:\\*["']|${codedQuote}))$`, 'i');

/** Whether the name is that of an XML element, or the value of its attribute, as in `<entry key="password">`. */
export const isElementName = ({ before }: Field): boolean => elementLead.test(before);

/** Whether the value could be the next word of a sentence, as in `token: no space left`. */
export const isInSentence = ({ mark, link, linkText }: Field): boolean =>
  mark === undefined && (link === 'space' || link === 'list' || /^["']?: +$/.test(linkText));

export function upTo(text: string, end: RegExp): string {
  const at = text.search(end);
  return at < 0 ? text : text.slice(0, at);
}

/** The reader of a value that has a marked end, in quotes or in an element. Null for a bare value. */
export function enclosedReaderOf({ link, linkText, mark, isArray }: Field): ((text: string) => string) | null {
  if (mark !== undefined) return (text) => (isArray ? quotedItems : quotedValue)(text, mark);
  return link === 'element' || linkText.endsWith('<value>')
    ? (text) => upTo(text, /<\/|\]\]>|\r?\n|\\r\\n|\\x0D/)
    : null;
}

/** A value without its closing quote was truncated, and ends with the line. */
function quotedValue(text: string, mark: string): string {
  let at = 0;
  for (; at < text.length && text[at] !== '\n'; at++) {
    if (!text.startsWith(mark, at) || text[at - 1] === '\\') continue;
    // SQL and YAML double an apostrophe, and other programs do not escape it at all.
    if (mark === "'" ? !/['\w]/.test(text[at + 1] ?? '') : !isDoubled(text, mark, at)) break;
    at += 2 * mark.length - 1;
  }
  return text.slice(0, at);
}

const afterString = /$|[\r\n]|\s[\w.-]{1,40}=/y;

/** Connection strings and CSV double a quote inside a value. Before the next field, the second one closes an outer string. */
const isDoubled = (text: string, mark: string, at: number): boolean =>
  text.startsWith(mark, at + mark.length) && !matchAt(afterString, text, at + 2 * mark.length);

/** From the start of an array's first string to the end of its last. */
function quotedItems(text: string, mark: string): string {
  let end = quotedValue(text, mark).length;
  for (;;) {
    const between = [`${mark},${mark}`, `${mark}, ${mark}`].find((one) => text.startsWith(one, end));
    if (between === undefined) return text.slice(0, end);
    end += between.length + quotedValue(text.slice(end + between.length), mark).length;
  }
}

/** Whether the name and a quoted value are a tuple, or a call such as `setPassword("a")`. */
export const isTupleOrCall = ({ name, before, link, linkText, mark }: Field): boolean =>
  link === 'list' &&
  mark !== undefined &&
  (linkText === '(' ? /(?:^|\.)(?:set|with)/.test(name) : /[({]\\*["']$/.test(before));

/** A form nests its keys, as in `user[email]`. Only a connection string has spaces in them, as in `;User Id=`. */
const nextField = String.raw`&[\w.-]{1,40}(?:(?:\[|%5[Bb])[\w.-]{0,40}(?:\]|%5[Dd])){0,5}=|[,;][\w.-]{1,40} ?[=:]|;[A-Za-z ]{1,40}[=:]`;

/** A separator ends a bare value only before another field, because passwords contain separators too. */
const bareEnd = new RegExp(
  String.raw`(?<!\\)\s|\n|\\{1,7}["n]|(?:${codedQuote}|["'\x60])(?!\w)|</|%26|[,;&](?:[\s"'\\]|$)|${nextField}`,
);

/** One word. It leaves the brackets that close what surrounds the value. */
export function bareValue(text: string): string {
  const value = upTo(text, bareEnd);
  if (/[[({]/.test(value)) return value;
  let end = value.length;
  while (end > 0 && ')]},'.includes(value[end - 1]!)) end--;
  return value.slice(0, end);
}

export type Span = readonly [from: number, to: number];

/** Replaces each span by `[secret]`. The spans are ordered by their start, and may overlap. */
export function withoutSpans(text: string, spans: readonly Span[]): string {
  let [clean, copied] = ['', 0];
  for (const [from, to] of spans) {
    if (from >= copied) clean += `${text.slice(copied, from)}[secret]`;
    copied = Math.max(copied, to);
  }
  return clean + text.slice(copied);
}
