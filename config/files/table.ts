import { t } from '../../model/messages/language.ts';
import { parseDateCell, parseTimeOfDay } from './date-cell.ts';
import { isMissingCell, parseNumberCell } from './number-cell.ts';
import { isJson, parsePrometheusRangeAsTable } from './prometheus-json.ts';
import { parseCsvRows, type TableRow } from './rows.ts';
import { isKnownUnit } from './units.ts';
import { type TableSource, UnreadableFile } from './unreadable-file.ts';

export type ColumnKind = 'date' | 'clock' | 'number' | 'text';

export interface ParsedTable {
  readonly source: TableSource;
  readonly separator: string;
  readonly header: readonly string[] | null;
  /** The text of the other rows above the data. */
  readonly titles: readonly string[];
  /** The kind of each column, inferred from its cells. */
  readonly kinds: readonly ColumnKind[];
  readonly rows: readonly TableRow[];
  /** Notes for the user on how the file was interpreted. Column parsers append to this. */
  readonly notes: string[];
}

/**
 * Parses an exported table. Finds the header and the data rows, and skips title, unit and total rows.
 * @throws UnreadableFile
 */
export function parseTable(written: string, source: TableSource): ParsedTable {
  const notes: string[] = [];
  // Text that was copied from a chat may still have its code fence.
  const text = written.replace(/^```\w*$/gm, '');
  if (isJson(text)) {
    const { header, rows } = parsePrometheusRangeAsTable(text, source);
    return filtered({ source, separator: ',', header, titles: [], kinds: header.map(() => 'number'), rows, notes });
  }
  const { separator, rows: all } = parseCsvRows(text, source);
  const kinds = kindsOf(all);
  const start = dataStart(all, kinds);
  const at = headerRow(all.slice(0, start), kinds);
  const header = all[at]?.cells.map((name) => name.replace(/^#\s*/, '')) ?? null;
  const rows = all.filter((row, i) => i >= start || (at >= 0 && i > at && !isUnitRow(row)));
  const last = rows.at(-1);
  if (rows.length > 1 && last?.cells.some((cell) => totalLabel.test(cell))) {
    rows.pop();
    notes.push(t`line ${last.line} holds totals and is left out`);
  }
  const titles = all.slice(0, start).flatMap(({ cells }, i) => (i === at ? [] : cells.join(' ').trim()));
  const table = { source, separator, header, titles, kinds, rows, notes };
  refuseWideRows(table);
  return filtered(table);
}

/** Normalizes a column name, so that `Latency (ms)` and `latency_ms` compare equal. */
export const normalizeColumnName = (name: string): string =>
  name
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, '_')
    .replace(/^_|_$/g, '');

export const isTimeColumnName = (name: string): boolean =>
  /^(time_?stamp|date_?time|time|date|ts|when|at|epoch|시간|시각|일시|날짜|일자)(_(utc|[a-z]{1,2}[se]t|s|ms))?$/.test(
    normalizeColumnName(name),
  );

/** Finds a column by exact name, normalized name, or 1-based number. Returns -1 if there is none. */
export function findTableColumn({ header, kinds }: ParsedTable, name: string): number {
  const names = header ?? [];
  const found = [
    names.indexOf(name),
    names.map(normalizeColumnName).indexOf(normalizeColumnName(name)),
    Number(name) - 1,
  ];
  return found.find((column) => kinds[column] !== undefined) ?? -1;
}

/** @throws UnreadableFile */
export function requireTableColumn(table: ParsedTable, name: string, option: 'column' | 'where'): number {
  const column = findTableColumn(table, name);
  if (column >= 0) return column;
  const { header, kinds, source } = table;
  const hint = header === null ? t`a number from 1 to ${kinds.length}` : t`one of ${header.slice(0, 20).join(', ')}`;
  const message = t`${source.file} has no column ${name}`;
  throw new UnreadableFile({ code: 'USAGE', message, where: source.formatOption(option), hint });
}

const totalLabel = /^((grand )?totals?|sum|average|합계|총계|평균):?$/i;

function kindOf(cell: string): ColumnKind {
  if (parseNumberCell(cell)) return 'number';
  if (parseDateCell(cell)) return 'date';
  return parseTimeOfDay(cell)?.before === '' ? 'clock' : 'text';
}

function kindsOf(rows: readonly TableRow[]): ColumnKind[] {
  const stride = Math.ceil(rows.length / 200);
  const sample = rows.filter((_, i) => i % stride === 0);
  const width = Math.max(0, ...sample.map(({ cells }) => cells.length));
  return Array.from({ length: width }, (_, column) => {
    const found = sample.flatMap(({ cells: { [column]: cell = '' } }) => (isMissingCell(cell) ? [] : kindOf(cell)));
    // A column counts as dates, times or numbers if at least a third of its cells are. The threshold is low because
    // titles and headers make up much of a short file.
    const isFrequent = (kind: ColumnKind) =>
      found.length > 0 && 3 * found.filter((one) => one === kind).length >= found.length;
    return (['date', 'clock', 'number'] as const).find(isFrequent) ?? 'text';
  });
}

/**
 * Picks the column that tells data rows from header rows. A date column is preferred, because a header can itself be a
 * number, such as `500`.
 */
function keyColumn(kinds: readonly ColumnKind[]): number {
  return kinds.includes('date') ? kinds.indexOf('date') : kinds.indexOf('number');
}

function dataStart(rows: readonly TableRow[], kinds: readonly ColumnKind[]): number {
  const key = keyColumn(kinds);
  if (key < 0) return Math.min(1, rows.length);
  const fitting = ({ cells }: TableRow) =>
    kinds.filter((kind, i) => kind !== 'text' && kindOf(cells[i] ?? '') === kind).length;
  const hasHeading = ({ cells }: TableRow) =>
    kinds.some((kind, i) => kind !== 'text' && !isMissingCell(cells[i] ?? '') && kindOf(cells[i]!) !== kind);
  const needed = Math.min(2, kinds.filter((kind) => kind !== 'text').length);
  const hasKey = ({ cells }: TableRow) => kindOf(cells[key] ?? '') === kinds[key] && !cells.some(isTimeColumnName);
  // A title may look like a row of data, but it stands above the name of the time column.
  const named = rows.slice(0, 10).findIndex(({ cells }) => isTimeColumnName(cells[key]?.split(/[ ([]/)[0] ?? ''));
  let start = rows.findIndex((row, i) => i > named && fitting(row) >= needed && !hasHeading(row));
  if (start < 0) start = Math.max(0, rows.findIndex(hasKey));
  const isData = (row: TableRow) => hasKey(row) || (!hasHeading(row) && row.cells.length >= kinds.length);
  while (start > 0 && isData(rows[start - 1]!)) start -= 1;
  return start;
}

/** Whether a row holds only units, or is the separator below a Markdown table's header. */
const isUnitRow = ({ cells }: TableRow): boolean =>
  cells.every((cell) => /^([[(].*[\])]|[-:]*|UTC|units?|단위)$/i.test(cell) || isKnownUnit(cell));

/**
 * Finds the header among the rows above the data: the last row that fills all columns and looks like column names.
 * Returns -1 if there is none.
 */
function headerRow(above: readonly TableRow[], kinds: readonly ColumnKind[]): number {
  const scores = above.map((row) => {
    const { cells } = row;
    if (cells.length === 1 && kinds.length > 1) return 0;
    if (isUnitRow(row)) return 1;
    const isNames = cells.some(isTimeColumnName) || cells.every((cell) => kindOf(cell) === 'text');
    const isFull = kinds.every((kind, i) => kind === 'text' || (cells[i] ?? '') !== '');
    return 2 + 2 * Number(isFull) + Number(isNames);
  });
  const best = scores.reduce((a, b) => Math.max(a, b), 0);
  return best === 0 ? -1 : scores.lastIndexOf(best);
}

/** Rejects rows with more fields than the header, because an unquoted `3,712.4` would be read as 3. */
function refuseWideRows({ header, rows, source }: ParsedTable): void {
  if (header === null) return;
  const wide = rows.find(
    ({ cells }) => cells.length > header.length && cells.slice(header.length).some(parseNumberCell),
  );
  if (wide === undefined) return;
  throw new UnreadableFile({
    code: 'CSV_RAGGED',
    message: t`has ${wide.cells.length} fields, but the header has ${header.length}`,
    where: `${source.file}:${wide.line}`,
    hint: t`name every column, and put quotes around numbers with a decimal comma or a thousands separator`,
  });
}

function filtered(table: ParsedTable): ParsedTable {
  let { rows } = table;
  for (const filter of table.source.where ?? []) {
    const [name = '', value = ''] = filter.split(/=(.*)/s);
    const column = requireTableColumn(table, name, 'where');
    const present = [...new Set(rows.map(({ cells }) => cells[column]))].slice(0, 20);
    rows = rows.filter(({ cells }) => cells[column] === value);
    if (rows.length > 0) continue;
    const [message, hint] = [t`${table.source.file} has no row with ${filter}`, t`one of ${present.join(', ')}`];
    throw new UnreadableFile({ code: 'USAGE', message, where: table.source.formatOption('where'), hint });
  }
  return { ...table, rows };
}

export function tableCellError(
  table: ParsedTable,
  row: TableRow,
  column: number,
  [code, problem, hint]: readonly [string, string, string],
): UnreadableFile {
  const name = table.header?.[column] || String(column + 1);
  const message = t`"${(row.cells[column] ?? '').slice(0, 60)}" in column ${name.slice(0, 60)} ${problem}`;
  return new UnreadableFile({ code, message, where: `${table.source.file}:${row.line}`, hint });
}
