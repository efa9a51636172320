import Table from 'cli-table3';
import { t, translated } from '../model/messages/language.ts';
import { type CliIo, usageError } from './io.ts';

type Rows = readonly (readonly (string | number | null)[])[];

/**
 * Renders a borderless table with aligned columns, suitable for text tools.
 * @param head untranslated headings
 * @param widths column widths including trailing space; cells wrap at them
 */
export function tableText(head: readonly string[], rows: Rows, widths: readonly number[] = []): string {
  const none = '';
  const table = new Table({
    head: head.map(translated),
    colWidths: [...widths],
    wordWrap: widths.length > 0,
    style: { head: [], border: [], 'padding-left': 0, 'padding-right': 2 },
    chars: {
      top: none,
      'top-mid': none,
      'top-left': none,
      'top-right': none,
      bottom: none,
      'bottom-mid': none,
      'bottom-left': none,
      'bottom-right': none,
      left: none,
      'left-mid': none,
      mid: none,
      'mid-mid': none,
      right: none,
      'right-mid': none,
      middle: none,
    },
  });
  table.push(...rows.map((row) => row.map((cell) => (cell === null ? '-' : String(cell)))));
  return table.toString().replace(/ +$/gm, '');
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

export { padToWidth } from '../views/plain-text.ts';
