import {
  enclosedReaderOf,
  type Field,
  fieldAt,
  isElementName,
  isInSentence,
  isTupleOrCall,
  judgedCharsMax,
  matchAt,
  type Span,
  withoutSpans,
} from './fields.ts';
import { type PersonalKind, personalKinds, thingBeforeName } from './personal-keys.ts';
import { faultWord, leadingWords } from './prose.ts';
import { isPlaceholder } from './values.ts';

/* Finds personal data by the key under which it stands. */

const keyGroups = personalKinds.map(({ keys }) => `(${keys.replace(/_\??/g, '[ _.-]?')})`).join('|');
const key = new RegExp(`(?:${keyGroups})(?![\\w-]|\\.\\w)`, 'gi');
const lastKey = new RegExp(`(?<![a-z])(?:${keyGroups})$`, 'i');

/** A key begins a word, also in `camelCase`, or follows an escape. */
const beginsWord = (text: string, at: number): boolean =>
  /(?:^|[^A-Za-z]|\\[nrt]|%[\dA-F]{2}).$|[a-z][A-Z]$/s.test(text.slice(Math.max(0, at - 3), at + 1));

function kindOf(found: RegExpExecArray): PersonalKind | undefined {
  const { input, index, 0: name } = found;
  if (!beginsWord(input, index)) return undefined;
  if (/^name$/i.test(name) && thingBeforeName.test(input.slice(Math.max(0, index - 12), index))) return undefined;
  return personalKinds[found.findIndex((group, at) => at > 0 && group !== undefined) - 1];
}

const escapes = /\\{1,4}(?:u[\da-f]{4}|x[\da-f]{2})|%[\da-f]{2}|&#?\w{2,6};|(?<=\w)\+|''/gi;

/** Near enough to judge a value by: an escaped byte is a space, a mark or some letter. */
const unescaped = (value: string): string =>
  value.replace(escapes, (found, at: number) => {
    if (found === '+') return ' ';
    if (/^%[2-7]/.test(found)) return decodeURIComponent(found);
    if (found === "''" || /^&(?:#39|apos)/.test(found)) return "'";
    return at === 0 || value[at - 1] === ' ' ? 'E' : 'e';
  });

/** Also the parameters of a prepared statement. */
const isStandIn = (value: string): boolean => isPlaceholder(value) || /^(?:\?|\$\d|%\(|[:@]\w)/.test(value);

/** A value with a marked end is personal as a whole, unless it is a message about the field. */
function isPersonalValue({ valueIn }: PersonalKind, value: string): boolean {
  const plain = unescaped(value.slice(0, judgedCharsMax)).trim();
  return !isStandIn(plain) && !faultWord.test(plain) && !!valueIn(plain);
}

/** Whether a variable, label or column of this name and value holds personal data. */
export function isPersonalSetting(name: string, value: string): boolean {
  const words = name.slice(-60).replace(/(?<=[a-z])(?=[A-Z])/g, '_');
  const found = lastKey.exec(words);
  const kind = found && kindOf(found);
  return !!kind && isPersonalValue(kind, value);
}

function isLinked(kind: PersonalKind, field: Field, start: string): boolean {
  const { name, before, link, mark } = field;
  if (link === 'element') return isElementName(field);
  if (
    link === 'pair' ||
    link === 'assignment' ||
    name.startsWith('-') ||
    (field.linkText === '(' && isTupleOrCall(field))
  )
    return true;
  // A list of two is a key with its value, unless it lists keys.
  if (link === 'list') return mark !== undefined && /[[({] ?\\*["':]?$/.test(before) && !/^[a-z_]+\\*["']/.test(start);
  return kind.isFoundInProse === true && !/^\p{L}+(?! \p{Lu}|,? \d|\p{L}|\d)/u.test(start);
}

function bareLength(kind: PersonalKind, field: Field, start: string): number {
  // In `name= size=3` the value is empty.
  if (/^(?:[{[&]|[\w.-]+=|[A-Z]\w+[{(])/.test(start)) return 0;
  const words = leadingWords(start);
  if (isStandIn(words.split(' ', 1)[0] ?? '')) return 0;
  if (unescaped(words) !== words) return isPersonalValue(kind, words) ? words.length : 0;
  if (isInSentence(field) && /^[a-z]+ [a-z]+\b/.test(words)) return 0;
  return kind.valueIn(words)?.length ?? 0;
}

export function withoutPersonalFields(text: string): string {
  const spans: Span[] = [];
  for (let found = matchAt(key, text, 0); found !== null; found = key.exec(text)) {
    const kind = kindOf(found);
    if (kind === undefined) key.lastIndex = found.index + 1;
    const field = kind && fieldAt(text, found.index, key.lastIndex);
    if (!kind || !field) continue;
    const { from } = field;
    const start = text.slice(from, from + judgedCharsMax);
    if (!isLinked(kind, field, start)) {
      // The key's last word may be a key too, as in `billing address`.
      key.lastIndex = found.index + 1;
      continue;
    }
    const read = enclosedReaderOf(field);
    if (read === null) {
      const length = bareLength(kind, field, start);
      if (length === 0) continue;
      // The search goes on inside a bare value, which may have taken the first word of this key.
      const [lastFrom = 0, lastTo = 0] = spans.at(-1) ?? [];
      if (
        found.index > lastFrom &&
        found.index < lastTo &&
        text[found.index - 1] === ' ' &&
        field.link === 'assignment'
      )
        spans.splice(-1, 1, [lastFrom, found.index - 1]);
      spans.push([from, from + length]);
    } else if (!/^[,:}\]]/.test(start) && isPersonalValue(kind, read(start))) {
      key.lastIndex = from + read(text.slice(from)).length;
      spans.push([from, key.lastIndex]);
    }
  }
  return withoutSpans(text, spans);
}
