import { wildcard } from './mask.ts';

/**
 * A masked line as words at the odd places, and the gaps before, between and behind them at the even ones. Between the
 * same words, values are values, however many they are and whatever signs and units stand around them.
 */
export interface Wording {
  readonly texts: readonly string[];
  /** The same with one wildcard for each gap that holds a value. Lines that agree in these are of one kind. */
  readonly keys: readonly string[];
}

/** Of time and size. It belongs to the value before it, as it changes with that: `950 ms`, `1 second`, `2 seconds`. */
const unit = /(?:[mnuµ]?s|[kKMGT]i?B|B|(?:m?sec|min|second|minute|hour|day|byte)s?)\b(?![=(-])/.source;
/** A value with its unit, a row of dots, a word in an alphabet (up to U+1FFF) or Hangul, a clause, or one sign. */
const pieces = new RegExp(
  String.raw`<\*> ${unit}|\.{2,}|(?:<\*>|\.(?!\.)|[\w$@#%&*+/\\\u00c0-\u1fff-])+|[\uac00-\ud7af]+|[\u3040-\u9fff]+|.`,
  'gsu',
);
const spaces = new RegExp(`(?<!>) | (?!${unit})`);
const betweenFields = new RegExp(`${spaces.source}|=|\\.{2,}`);
const letter = /[\p{L}\d]/u;

/** Chinese and Japanese are written without spaces: a run of them is a whole clause, and never variable. */
export const clause = /^[\u3040-\u9fff]/;

/** Words that tell what happened: a state in upper case, a participle, what was thrown. */
export const telling = /^[A-Z_]{3,}\d?$|^[A-Za-z]{3,}(?:ed|ing)\.?$|(?:Error|Exception)$/;

export function wordingOf(form: string): Wording {
  const parts = partsOf(form);
  const texts = [''];
  const keys = [''];
  for (const [at, part] of parts.entries()) {
    const gap = texts.length - 1;
    const isWord = part !== ' ' && letter.test(part);
    const isValue = part.includes(wildcard) || (isWord && looksLikeValue(parts, at));
    if (isValue || !isWord) {
      texts[gap] += part;
      keys[gap] = isValue || keys[gap] === wildcard ? wildcard : texts[gap]!;
    } else {
      texts.push(part, '');
      keys.push(part, '');
    }
  }
  return { texts, keys };
}

/** Such a word is shown as it is, until a line comes that has another in its place. */
function looksLikeValue(parts: readonly string[], at: number): boolean {
  const [before, part, behind] = [parts[at - 1], parts[at]!, parts[at + 1]];
  const isName = at === 0 || behind === '=' || behind === '(';
  // Within a sentence only: behind a key, what the mask has left in quotes is the message.
  const isQuoted =
    (before === '"' || before === "'") &&
    behind === before &&
    letter.test(parts[at - 3] ?? '') &&
    parts[at - 2] === ' ';
  return !isName && (isQuoted || before === '=' || /\d|\w\.\w+\.\w|\/.+\//.test(part)) && !telling.test(part);
}

/** With the words at these places turned into values. */
export function opened(wording: Wording, places: readonly number[]): Wording {
  const texts = places.reduceRight(
    (all, at) => all.toSpliced(at - 1, 3, all[at - 1] + wildcard + all[at + 1]),
    wording.texts,
  );
  return { texts, keys: openedKeys(wording, places) };
}

export function openedKeys({ keys }: Wording, places: readonly number[]): readonly string[] {
  return places.reduceRight((all, at) => all.toSpliced(at - 1, 3, wildcard), keys);
}

/** How many values and words there are: as to which places vary, `job <*> <*>` tells nothing of `job <*>`. */
export function fieldsOf({ texts }: Wording): number {
  return texts.join('').split(betweenFields).length;
}

/** What two lines of one kind have in common, with wildcards for the rest. */
export function commonOf({ texts, keys }: Wording, other: Wording): Wording {
  const ofTokens = (a: string, b: string) => align(partsOf(a), partsOf(b), () => wildcard).join('');
  const ofGaps = (a: string, b: string) =>
    align(a.split(spaces), b.split(spaces), ofTokens)
      .join(' ')
      .replace(/<\*>(?: ?<\*>){2,}|<\*><\*>/g, wildcard);
  return { texts: align(texts, other.texts, ofGaps), keys };
}

/** Lists of one length are compared place by place; of others the equal ends are kept. */
function align(a: readonly string[], b: readonly string[], common: (a: string, b: string) => string): string[] {
  if (a.length === b.length) return a.map((part, at) => (part === b[at] ? part : common(part, b[at]!)));
  const most = Math.min(a.length, b.length);
  let [head, tail] = [0, 0];
  while (tail < most && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  while (head < most - tail && a[head] === b[head]) head++;
  return [...a.slice(0, head), wildcard, ...a.slice(a.length - tail)];
}

function partsOf(text: string): readonly string[] {
  return text.match(pieces) ?? [];
}
