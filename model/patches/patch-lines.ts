import { phrase } from '../messages/language.ts';
import { type Statement, templated } from '../statement.ts';
import { escapedUnit } from '../text.ts';
import type { PatchReview } from './patch-review.ts';

/** Longer lines continue under the same sign, so that no front end has to cut one. */
const rowChars = 240;
const namesPerLine = 3;

/** Characters that show nothing, or that move or reorder the text around them. */
const invisible = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/u;
/** Padding, and the space after a sign of the diff or after a symbol that looks like one. */
const spaceAfterSign = /(?<=[-+@ ]|(?![!-~])[\p{Pd}\p{Sm}\u2500-\u257f\u2795\u2796\uff20]) /u;
/** A Cyrillic or Greek letter in a Latin word can make two different values look the same. */
const lookalike = /(?<=[A-Za-z])[\p{sc=Cyrillic}\p{sc=Greek}]|[\p{sc=Cyrillic}\p{sc=Greek}](?=[A-Za-z])/u;
const deceptive = new RegExp([invisible, spaceAfterSign, lookalike].map(({ source }) => source).join('|'), 'gu');

/**
 * Escapes, as JSON does, all that could imitate the diff or hide a difference. Wherever a screen wraps the text, no row of
 * it then begins like a line of the diff.
 */
function inert(text: string): string {
  return text.replace(deceptive, (found) => found.split('').map(escapedUnit).join(''));
}

function rows(sign: string, text: string): string[] {
  return (inert(text).match(new RegExp(`.{1,${rowChars}}`, 'gu')) ?? []).map((row) => `${sign} ${row}`);
}

/** A diff in the unified style. Values are whole and quoted as JSON; an absent one has no line. */
export function diffLines(diff: PatchReview['diff']): string[] {
  return diff.flatMap(({ field, before, after }) => [
    ...rows('@@', field),
    ...(before === null ? [] : rows('-', before)),
    ...(after === null ? [] : rows('+', after)),
  ]);
}

function nameLines(template: string, names: readonly string[]): Statement[] {
  return names.flatMap((_, index) =>
    index % namesPerLine === 0 ? templated(template, names.slice(index, index + namesPerLine).join(', ')) : [],
  );
}

/** What an approver reads about a patch, in every front end and in pages. */
export function patchLines({
  object,
  diff,
  readers,
  rolls,
  notes,
}: PatchReview<Statement | string>): (Statement | string)[] {
  return [
    templated(phrase('diff of {0} (fields: {1})'), object, diff.length),
    ...diffLines(diff),
    ...(readers.length === 0
      ? [templated(phrase('other readers: none'))]
      : nameLines(phrase('other readers: {0}'), readers)),
    ...nameLines(phrase('replaces the pods of: {0}'), rolls),
    ...notes,
  ];
}

/** Stands in for a diff that does not fit. A part is never shown, because a long value could push the rest out of sight. */
export function diffTooLong(decisionId: string): Statement {
  return templated(phrase('The diff does not fit here. Read it before you approve: homeostat why {0}'), decisionId);
}
