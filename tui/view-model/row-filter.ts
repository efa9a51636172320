import { translated } from '../../model/messages/language.ts';
import type { PanelRow, TableCell, TableColumn, TuiPanel } from './table.ts';

/*
 * Returns a row's labels, for `-l label=value` filters. The other filter forms are `text`, `!text`, `field:text`,
 * `field:<3`, `field:>3` and `-f fuzzy`, where `field` is a prefix of a column heading.
 */

export type RowLabelLookup = (row: PanelRow) => ReadonlyMap<string, string>;
type Test = (row: PanelRow) => boolean;

/** The rows of a panel that match the filter, in the requested order. */
export function filterAndSortRows(
  panel: TuiPanel,
  filter: string,
  sort: { readonly column: number; readonly isFlipped: boolean } | undefined,
  labelsOf: RowLabelLookup,
): readonly PanelRow[] {
  const tests = (filter.match(/!?-[fl] +\S+|\S+/g) ?? [])
    // Ignore incomplete terms, so that they hide nothing while being typed.
    .filter((token) => !/^!?(-[fl]?)?$/.test(token))
    .map((token) => testOf(panel, token, labelsOf));
  const found = panel.rows.filter((row) => row.banner || tests.every((test) => test(row)));
  if (sort === undefined || sort.column >= panel.columns.length) return found;
  const direction = sort.isFlipped ? -1 : 1;
  const isLast = (row: PanelRow) => (row.banner ? 2 : Number(Number.isNaN(row.cells[sort.column]?.sort)));
  return found.toSorted(
    (a, b) => isLast(a) - isLast(b) || direction * compare(a.cells[sort.column]!.sort, b.cells[sort.column]!.sort),
  );
}

/** Converts a column heading to a field name: `next-limit-80-band`. */
export function columnFieldName(title: string): string {
  return (title.toLowerCase().match(/[\p{L}\d]+/gu) ?? []).join('-');
}

/** The index of the column with this name, else of the first whose name starts with it; -1 for none. */
export function findColumnIndex(columns: readonly TableColumn[], name: string): number {
  const wanted = columnFieldName(name);
  const names = columns.map(({ title }) => [title, translated(title)].map(columnFieldName));
  const exact = names.findIndex((known) => known.includes(wanted));
  return exact >= 0 || wanted === '' ? exact : names.findIndex((known) => known.some((one) => one.startsWith(wanted)));
}

function testOf(panel: TuiPanel, token: string, labelsOf: RowLabelLookup): Test {
  if (token.startsWith('!')) {
    const inverse = testOf(panel, token.slice(1), labelsOf);
    return (row) => !inverse(row);
  }
  const [flag, given = ''] = token.split(/ +/);
  if (flag === '-f') return ({ cells }) => cells.some(({ text }) => hasInOrder(text, given));
  if (flag === '-l') return (row) => given.split(',').every((selector) => selects(selector, labelsOf(row)));
  const [, field = '', wanted = ''] = /^(\p{L}[^:]*):(.*)$/u.exec(token) ?? [];
  const index = findColumnIndex(panel.columns, field);
  const matches = cellTest(token);
  return index >= 0 ? fieldTest(index, wanted) : ({ cells }) => cells.some(matches);
}

/** Also matches the sort key, so that a translated state can be found by its code. */
function cellTest(wanted: string): (cell: TableCell) => boolean {
  const [literal, pattern] = [wanted.toLowerCase(), patternOf(wanted)];
  return ({ text, sort }) =>
    [text, sort].some((one) => typeof one === 'string' && (one.toLowerCase().includes(literal) || pattern?.test(one)));
}

/** Null for plain text, which includes names with dots, and for an expression that is still being typed. */
function patternOf(text: string): RegExp | null {
  try {
    return /[\\^$*+?|[{]/.test(text) ? new RegExp(text, 'i') : null;
  } catch {
    return null;
  }
}

const compareTexts = new Intl.Collator('en', { numeric: true }).compare;

function hasInOrder(text: string, letters: string): boolean {
  const wanted = [...letters.toLowerCase()];
  for (const letter of text.toLowerCase()) if (letter === wanted[0]) wanted.shift();
  return wanted.length === 0;
}

/** Whether the labels match a selector: `name=value`, `name!=value`, `name` or `!name`. */
function selects(selector: string, labels: ReadonlyMap<string, string>): boolean {
  const [name = '', sign, value] = selector.split(/(!=|==?)/);
  if (sign !== undefined) return (labels.get(name) === value) !== (sign === '!=');
  return name.startsWith('!') ? !labels.has(name.slice(1)) : name === '' || labels.has(name);
}

function fieldTest(index: number, wanted: string): Test {
  const limit = /^([<>])(\d+(?:\.\d+)?)$/.exec(wanted);
  const matches = cellTest(wanted);
  if (limit === null) return ({ cells }) => matches(cells[index]!);
  const bound = Number(limit[2]);
  return ({ cells }) => {
    const value = Number(cells[index]!.sort);
    return limit[1] === '<' ? value < bound : value > bound;
  };
}

function compare(a: string | number, b: string | number): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  return compareTexts(String(a), String(b));
}
