import { translated } from '../model/messages/language.ts';
import { stringWidth } from './text-width.ts';

/** Wraps at spaces, and indents the further lines to the end of the prefix. A long word stays whole. */
export function hanging(prefix: string, text: string, width: number): string[] {
  // No character is wider than two cells.
  if (2 * (prefix.length + text.length) <= width) return [(prefix + text).trimEnd()];
  const indent = stringWidth(prefix);
  const lines = [prefix];
  let used = indent;
  for (const word of text.split(/(?<= )(?! )/)) {
    if (used > indent && used + stringWidth(word.trimEnd()) > width) {
      lines.push(' '.repeat(indent));
      used = indent;
    }
    lines[lines.length - 1] += word;
    used += stringWidth(word);
  }
  return lines.map((line) => line.trimEnd());
}

/** Like `padEnd`, but counts terminal cells: a Korean syllable takes two. */
export const padToWidth = (text: string, cells: number): string =>
  text + ' '.repeat(Math.max(0, cells - stringWidth(text)));

const lastColumnMin = 20;

/** Aligned columns. The last one wraps, under the row if the others leave it no room. */
export function columnLines(head: readonly string[], rows: readonly (readonly string[])[], width: number): string[] {
  const all = [head.map(translated), ...rows];
  const widths = head.slice(0, -1).map((_, index) => Math.max(...all.map((row) => stringWidth(row[index]!))) + 2);
  return all.flatMap((row) => {
    const prefix = widths.map((cells, index) => padToWidth(row[index]!, cells)).join('');
    const last = row.at(-1)!;
    return stringWidth(prefix) + Math.min(lastColumnMin, stringWidth(last)) <= width
      ? hanging(prefix, last, width)
      : [prefix.trimEnd(), ...hanging('    ', last, width)];
  });
}
