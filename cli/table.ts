import { t, translated } from '../model/messages/language.ts';
import { hanging, padToWidth } from '../views/plain-text.ts';
import { stringWidth } from '../views/text-width.ts';
import { type CliIo, usageError } from './io.ts';

type Rows = readonly (readonly (string | number | null)[])[];

const gapCells = 2;

/**
 * Renders a borderless table with aligned columns, suitable for text tools.
 * @param head untranslated headings
 * @param widths column widths including trailing space; cells wrap at them
 */
export function tableText(head: readonly string[], rows: Rows, widths: readonly number[] = []): string {
  const wrap = (text: string, column: number) =>
    text.split('\n').flatMap((line) => (column < widths.length ? hanging('', line, widths[column]! - gapCells) : line));
  const cells = [...(head.length > 0 ? [head.map(translated)] : []), ...rows].map((row) =>
    row.map((cell, column) => wrap(cell === null ? '-' : String(cell), column)),
  );
  const columnCells = [...widths];
  for (const row of cells)
    for (const [column, lines] of row.entries())
      for (const line of lines) columnCells[column] = Math.max(columnCells[column] ?? 0, stringWidth(line) + gapCells);
  const linesOf = (row: readonly string[][]) =>
    Array.from({ length: Math.max(...row.map(({ length }) => length)) }, (_, n) =>
      row
        .map((lines, column) => padToWidth(lines[n] ?? '', columnCells[column]!))
        .join('')
        .trimEnd(),
    );
  return cells.flatMap(linesOf).join('\n');
}

/**
 * Renders a table with the columns selected by `--columns`. English column names work in every language, for scripts.
 */
export function tableTextWithSelectedColumns(
  { columns }: Pick<CliIo, 'columns'>,
  head: readonly string[],
  rows: Rows,
): string {
  if (columns === undefined) return tableText(head, rows);
  const nameOf = (text: string) => text.trim().toLowerCase().replaceAll(' ', '-');
  const namesOf = (heading: string) => [heading, translated(heading)].map(nameOf);
  const indices = columns.map((name) => {
    const index = head.findIndex((one) => namesOf(one).includes(nameOf(name)));
    if (index < 0)
      throw usageError('--columns', t`there is no column "${name}"`, t`one of ${head.map(nameOf).join(', ')}`);
    return index;
  });
  const pick = <Cell>(cells: readonly Cell[]) => indices.map((index) => cells[index]!);
  return tableText(pick(head), rows.map(pick));
}

export { padToWidth };
