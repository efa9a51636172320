import { t } from '../../model/messages/language.ts';
import {
  type DateCell,
  type DateOrder,
  dateCellToEpochMs,
  dateOrders,
  parseDateCell,
  parseTimeOfDay,
  parseTimeZone,
} from './date-cell.ts';
import { detectDecimalMark, isMissingCell, parseDigitsWithDecimalMark, parseNumberCell } from './number-cell.ts';
import { parseNumericTimes, toEpochMs } from './numeric-times.ts';
import { isTimeColumnName, normalizeColumnName, type ParsedTable, tableCellError } from './table.ts';
import { localTimeReader } from './table-zone.ts';

export interface TableTimestamps {
  /** The timestamp column, or separate columns for the date and the time of day. */
  readonly columns: readonly number[];
  /** Unix ms of each row, in UTC where the file names no zone; NaN for a row without a time. */
  readonly atMs: readonly number[];
}

/** Null if the table has no times. @throws UnreadableFile */
export function parseTableTimestamps(table: ParsedTable): TableTimestamps | null {
  const times = datedTimes(table) ?? numberedTimes(table);
  const column = times?.columns[0] ?? table.header?.findIndex(isTimeColumnName) ?? -1;
  if (column < 0 || (times === null && table.kinds[column] !== 'text')) return null;
  // Collect the rows whose timestamp is invalid. Rows with no digits in this column are repeated headers or footers,
  // and are ignored.
  const invalid = table.rows.filter(
    ({ cells }, i) => Number.isNaN(times?.atMs[i] ?? Number.NaN) && /\d/.test(cells[column] ?? ''),
  );
  if (invalid.length <= Math.max(2, table.rows.length / 50) || table.source.skipInvalid) return times;
  const hint = t`write times like 2026-12-04 15:00:00+09:00, or leave such rows out with ${table.source.formatOption('skipInvalid')}`;
  throw tableCellError(table, invalid[0]!, column, [
    'TIME_INVALID',
    t`is not a date and time with a year and a known zone`,
    hint,
  ]);
}

/** Parses a time typed by a user. NaN if it is invalid, or if the day and month order is ambiguous and not given. */
export function parseInstant(text: string, order?: DateOrder): number {
  if (/^\d+(\.\d+)?$/.test(text)) return toEpochMs(Number(text));
  const date = parseDateCell(text.trim());
  const readings = date === null ? [] : (order ? [order] : dateOrders).map((one) => dateCellToEpochMs(date, one));
  const distinct = [...new Set(readings.filter(Number.isFinite))];
  return distinct.length === 1 ? distinct[0]! : Number.NaN;
}

const columnsOf = ({ kinds }: ParsedTable, kind: string): number[] =>
  kinds.flatMap((one, i) => (one === kind ? [i] : []));

function datedTimes(table: ParsedTable): TableTimestamps | null {
  const { header, rows } = table;
  const distinct = (column: number) => new Set(rows.slice(0, 1_000).map(({ cells }) => cells[column])).size;
  const dated = columnsOf(table, 'date').toSorted((a, b) => distinct(b) - distinct(a));
  const column =
    dated.find((one) => isTimeColumnName(header?.[one] ?? '') && 2 * distinct(one) > distinct(dated[0]!)) ?? dated[0];
  if (column === undefined) return null;
  const dates = rows.map(({ cells }) => parseDateCell(cells[column] ?? ''));
  const clock = dates.some((date) => date?.clockMs) ? undefined : clockColumn(table);
  const columns = clock === undefined ? [column] : [column, clock];
  const whole =
    clock === undefined ? dates : dates.map((date, i) => date && withClock(date, rows[i]!.cells[clock] ?? ''));
  const fromLocal = whole.some((date) => date?.offsetMs === null) ? localTimeReader(table, columns) : Number;
  const read = (order: DateOrder) =>
    whole.map((date) => {
      const atMs = date === null ? Number.NaN : dateCellToEpochMs(date, order);
      return date?.offsetMs === null ? fromLocal(atMs) : atMs;
    });
  const unclear = whole.findIndex((date) => typeof date?.day === 'object');
  if (unclear < 0 || table.source.dateOrder) return { columns, atMs: read(table.source.dateOrder ?? 'ymd') };
  const readings = bestInterpretations(dateOrders.map((order) => ({ order, atMs: read(order) })));
  const { order, atMs } = readings[0]!;
  if (readings.some((other) => other.atMs.some((at, i) => !Object.is(at, atMs[i])))) {
    const hint = t`state the order with ${readings.map((one) => table.source.formatOption('dateOrder', one.order)).join(', ')}`;
    const problem = t`is ambiguous: the file does not show which number is the day and which the month`;
    throw tableCellError(table, rows[unclear]!, column, ['DATE_AMBIGUOUS', problem, hint]);
  }
  table.notes.push(t`dates are read in the order ${order}; ${table.source.formatOption('dateOrder')} overrides that`);
  return { columns, atMs };
}

function clockColumn(table: ParsedTable): number | undefined {
  const isHour = (column: number) =>
    /^(hour|hr|시|시간|시각|time)$/.test(normalizeColumnName(table.header?.[column] ?? ''));
  const holdsHours = (column: number) =>
    table.rows.every(({ cells }) => /^(([01]?\d|2[0-4])?시?|([01]\d|2[0-3])\.[0-5]\d)$/.test(cells[column] ?? ''));
  const clocks = columnsOf(table, 'clock');
  return clocks.find(isHour) ?? clocks[0] ?? columnsOf(table, 'number').filter(isHour).find(holdsHours);
}

function withClock(date: DateCell, cell: string): DateCell | null {
  const time = timeOfDay(cell);
  return time && { ...date, ...time };
}

function timeOfDay(cell: string): Pick<DateCell, 'clockMs' | 'offsetMs'> | null {
  const found = parseTimeOfDay(
    /^\d\d?$/.test(cell) ? `${cell}:00` : cell.normalize('NFKC').replace(/^(\d\d)\.(?=\d\d$)/, '$1:'),
  );
  const { offsetMs, rest } = parseTimeZone(found?.after ?? '');
  return found && rest.trim() === '' ? { clockMs: found.clockMs, offsetMs } : null;
}

/**
 * Decides between date orders such as day-month-year and month-day-year, by picking the one that yields the most valid
 * dates. Ties go to the fewest large gaps, because swapping day and month turns consecutive days into consecutive
 * months.
 */
function bestInterpretations<Reading extends { readonly atMs: readonly number[] }>(
  readings: readonly Reading[],
): Reading[] {
  const scored = readings.map((reading) => {
    const valid = reading.atMs.filter(Number.isFinite);
    const times = [...new Set(valid)].sort((a, b) => a - b);
    const steps = times.slice(1).map((at, i) => at - times[i]!);
    const medianStep = steps.toSorted((a, b) => a - b)[(steps.length - 1) >> 1] ?? 0;
    const gaps = steps.filter((step) => step > Math.max(1.5 * medianStep, 20 * 86_400_000)).length;
    return { reading, score: valid.length - gaps / (valid.length + 1) };
  });
  const best = Math.max(...scored.map(({ score }) => score));
  return scored.filter(({ score }) => score === best).map(({ reading }) => reading);
}

/**
 * Finds a numeric column that holds timestamps. A column qualifies if its name suggests a time, or if it is sorted and
 * its values look like dates. The first column needs only to be sorted or to look like dates.
 */
function numberedTimes(table: ParsedTable): TableTimestamps | null {
  const numeric = columnsOf(table, 'number');
  if (table.kinds.length < 2) return null;
  const isNamed = (column: number) => isTimeColumnName(table.header?.[column] ?? '');
  const unnamed = numeric.length < 2 ? [] : numeric.filter((column) => !isNamed(column));
  for (const column of [...numeric.filter(isNamed), ...unnamed]) {
    const values = table.rows.map(({ cells }) => plainNumber(cells[column] ?? ''));
    if (!values.some(Number.isFinite)) continue;
    const { form, atMs } = parseNumericTimes(values, /date|날짜|일자|stamp/i.test(table.header?.[column] ?? ''));
    const isDate = form === 'epoch' || form === 'compact';
    const isTime = isNamed(column) || (column === 0 ? isDate || isInOrder(values) : isDate && isInOrder(values));
    if (!isTime) continue;
    if (form === 'serial') table.notes.push(t`times are read as spreadsheet serial dates`);
    const clock = form !== 'relative' && atMs.every((at) => !(at % 86_400_000)) ? clockColumn(table) : undefined;
    const columns = clock === undefined ? [column] : [column, clock];
    const fromLocal = form === 'compact' || form === 'serial' ? localTimeReader(table, columns) : Number;
    if (clock === undefined) return { columns, atMs: atMs.map((at) => fromLocal(at)) };
    const sinceMidnightMs = table.rows.map(({ cells }) => timeOfDay(cells[clock] ?? '')?.clockMs ?? Number.NaN);
    return { columns, atMs: atMs.map((at, i) => fromLocal(at + sinceMidnightMs[i]!)) };
  }
  return null;
}

function plainNumber(text: string): number {
  const cell = isMissingCell(text) ? null : parseNumberCell(text);
  return cell?.unit === ''
    ? parseDigitsWithDecimalMark(cell.digits, detectDecimalMark(cell.digits) ?? '.')
    : Number.NaN;
}

function isInOrder(values: readonly number[]): boolean {
  const known = values.filter(Number.isFinite);
  const share = (sign: number) =>
    known.filter((value, i) => i === 0 || Math.sign(value - known[i - 1]!) === sign).length / known.length;
  return Math.max(share(1), share(-1)) >= 0.8;
}
