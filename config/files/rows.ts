import { CsvError, parse } from 'csv-parse/sync';
import Papa from 'papaparse';
import { t } from '../../model/messages/language.ts';
import { parseNumberCell } from './number-cell.ts';
import { type FileSource, UnreadableFile } from './unreadable-file.ts';

export interface TableRow {
  readonly line: number;
  readonly cells: readonly string[];
}

/** In tie-break order. The comma is last because it may also be a decimal mark. */
const separators = ['\t', ';', '|', ','];
/** The separator used for a single-column file. */
const noSeparator = '\0';

/** The records of a CSV text that are not empty. @throws UnreadableFile */
export function parseCsvRows(written: string, { file }: FileSource): { separator: string; rows: TableRow[] } {
  // Remove Excel's `sep=` line but keep its line break, so that line numbers in errors stay correct.
  const declared = /^"?sep=(.)"?[,;\t]*(?=[\r\n])/i.exec(written);
  const text = written.slice(declared?.[0].length ?? 0);
  const separator = declared?.[1] ?? separatorOf(text);
  try {
    return { separator, rows: split(text, separator) };
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const where = `${file}:${lineOfUnpairedQuote(text) || error.lines}`;
    const hint = t`close the quote, and write a quote inside a field twice`;
    throw new UnreadableFile({ code: 'CSV_SYNTAX', message: t`has a misplaced or unclosed quote`, where, hint });
  }
}

const lineOfUnpairedQuote = (text: string): number =>
  1 + text.split(/\r\n|\r|\n/).findIndex((line) => line.split('"').length % 2 === 0);

function split(text: string, delimiter: string): TableRow[] {
  const rows: TableRow[] = [];
  parse(text, {
    delimiter,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true,
    relax_quotes: true,
    skip_empty_lines: true,
    trim: true,
    on_record: (cells: string[], { lines }) => {
      if (cells.some((cell) => cell !== ''))
        rows.push({ line: lines, cells: cells.map((cell) => cell.trim().normalize()) });
      return null;
    },
  });
  return rows;
}

/**
 * Papa Parse looks for equally wide rows among the first ten. So it is shown the header and the rows below, without
 * titles, footers, and the commas that belong to a text or a number.
 */
function separatorOf(text: string): string {
  const head = text.slice(0, 1_000_000).replace(/"[^"]*"/g, (quoted) => quoted.replace(/[\s;|,]/g, ''));
  const lines = head.split(/[\r\n]+/, 200).map((line) => line.trim());
  const rows = lines.filter((line) => /[\t;|,]/.test(line));
  const middle = rows.length >> 1;
  const header = rows.slice(0, middle + 1).findLastIndex((row) => /^\D*?[\t;|,]/.test(row));
  const start = header < 0 ? middle : header;
  const sample = rows
    .slice(start, Math.max(start + 2, middle))
    .join('\n')
    .replace(/, |(?<=\d),(?=\d+(?:[\t;|]|$))/gm, '');
  const { delimiter } = Papa.parse(sample, { delimitersToGuess: separators, preview: 1 }).meta;
  return delimiter === ',' && isOneColumn(lines.filter(Boolean)) ? noSeparator : delimiter;
}

/**
 * Detects a file with one column of numbers that use decimal commas, such as `788,2`. The header must be a single name,
 * and the parts before the commas must not look like increasing timestamps.
 */
function isOneColumn([header = ',', ...cells]: readonly string[]): boolean {
  if (header.includes(',') || !cells.every(parseNumberCell)) return false;
  return cells.some(
    (cell, i) => !cell.includes(',') || Number.parseFloat(cell) < Number.parseFloat(cells[i - 1] ?? ''),
  );
}
