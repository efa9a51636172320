import { hunksBetween } from '../../../model/collections/hunks.ts';
import { sum } from '../../../model/statistics.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { redactText } from '../../knowledge/redact.ts';
import { withoutPromptInjection } from '../../monitor/logs/prompt-injection.ts';
import { wordsOf } from './setups.ts';

interface Row {
  readonly text: string;
  readonly mark: ' ' | '+' | '-';
}

const lineCharsMax = 300;
const contextLines = 2;
/** A word that more lines of a file have says nothing about which of them an error means. */
const linesPerWordMax = 4;
const gap = '…';
const comment = /^\s*(#(?!!)|;|\/\/|--\s|<!--.*-->\s*$|$)/;
const sectionHeading = /^\s*\[.+\]\s*$/;
/** The mark, the bar, the end of the line, and a share of the gaps. */
const rowChars = 4;

/**
 * The lines of a redacted file that matter most, with their own indentation. The order of importance is: what has
 * changed, the lines around that, the lines that share a word with an error, and the other settings from the top.
 * @param earlier the text to compare it with; null to show no difference
 */
export function excerptOf(text: string, earlier: string | null, errorWords: ReadonlySet<string>, charsMax: number) {
  const rows = rowsOf(text, earlier ?? text);
  const indexesOf = (test: (row: Row) => boolean) => rows.flatMap((row, index) => (test(row) ? index : []));
  const changed = indexesOf(({ mark }) => mark !== ' ');
  const settings = indexesOf((row) => !comment.test(row.text));
  const around = Array.from({ length: contextLines }, (_, step) =>
    changed.flatMap((index) => [index - step - 1, index + step + 1]),
  ).flat();
  const kept = new Set<number>();
  let room = charsMax;
  const keep = (indexes: readonly number[]) => {
    const added = indexes.filter((index) => index in rows && !kept.has(index));
    const chars = sum(added.map((index) => Math.min(lineCharsMax, rows[index]!.text.length) + rowChars));
    if (chars > room) return false;
    room -= chars;
    for (const index of added) kept.add(index);
    return true;
  };
  // A changed comment must not take the room of a changed setting.
  const isSetting = new Set(settings);
  const changedFirst = changed.toSorted((a, b) => Number(isSetting.has(b)) - Number(isSetting.has(a)));
  for (const group of [changedFirst, around, namedBy(errorWords, rows, settings), settings])
    group.every((index) => keep([index, ...enclosing(rows, index)]));
  const shown = rows.flatMap((row, index) => {
    if (kept.has(index)) return lineOf(row, text);
    return (index === 0 || kept.has(index - 1)) && kept.size > 0 ? gap : [];
  });
  return { lines: shown, settingsLeftOut: settings.filter((index) => !kept.has(index)).length };
}

const linesOf = (text: string): string[] => (text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/));

function rowsOf(text: string, earlier: string): Row[] {
  const was = linesOf(earlier);
  const marked = (lines: readonly string[], mark: Row['mark']) => lines.map((line) => ({ text: line, mark }));
  const parts: Row[][] = [];
  let from = 0;
  for (const { at, removed, added } of text === earlier ? [] : hunksBetween(was, linesOf(text))) {
    parts.push(marked(was.slice(from, at), ' '), marked(removed, '-'), marked(added, '+'));
    from = at + removed.length;
  }
  return [...parts.flat(), ...marked(was.slice(from), ' ')];
}

/** The settings that share a rare word with an error, those with the longest such word first. */
function namedBy(errorWords: ReadonlySet<string>, rows: readonly Row[], settings: readonly number[]): number[] {
  const matches = settings.flatMap((index) =>
    [...new Set(wordsOf(rows[index]!.text))].flatMap((word) => (errorWords.has(word) ? { word, index } : [])),
  );
  return [...Map.groupBy(matches, ({ word }) => word)]
    .filter(([, lines]) => lines.length <= linesPerWordMax)
    .sort(([a], [b]) => b.length - a.length)
    .flatMap(([, lines]) => lines.map(({ index }) => index));
}

/** The lines that open the blocks in which a line stands: those with less indentation, and a `[section]`. */
function enclosing(rows: readonly Row[], index: number): number[] {
  const found: number[] = [];
  let depth = rows[index]?.text.search(/\S/) ?? -1;
  for (let above = index - 1; above >= 0 && depth >= 0 && !sectionHeading.test(rows[index]!.text); above--) {
    const { text, mark } = rows[above]!;
    if (sectionHeading.test(text)) return [...found, above];
    if (mark === '-' || comment.test(text) || text.search(/\S/) >= depth) continue;
    found.push(above);
    depth = text.search(/\S/);
  }
  return found;
}

/** The mark and the bar keep a line from posing as a part of the brief. Tabs stay, since an edit must match them. */
function lineOf({ text, mark }: Row, whole: string): string {
  // The redactor may have learned a secret since the file was read.
  const safe = withoutPromptInjection(redactText(text), false)
    .split('\t')
    .map((part) => escapeForDisplay(part, Infinity))
    .join('\t');
  const isRepeated = mark !== '-' && /\w/.test(text) && whole.indexOf(text) !== whole.lastIndexOf(text);
  const shown = safe.length > lineCharsMax ? `${safe.slice(0, lineCharsMax).toWellFormed()}${gap}` : safe;
  return `${isRepeated ? `${mark.trim()}*` : mark}|${shown}`;
}
