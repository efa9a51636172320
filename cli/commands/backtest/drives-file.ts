import type { DeviceHistory, DeviceReading } from '../../../agent/analyze/backtest/failure.ts';
import { parseNumberColumn } from '../../../config/files/number-column.ts';
import { normalizeColumnName, type ParsedTable } from '../../../config/files/table.ts';
import { t } from '../../../model/messages/language.ts';
import { CliError, type CliIo, type CliOptions, exitCodes } from '../../io.ts';
import { readTableFile, tableSourceFromOptions } from './data-file.ts';

/** Disk histories read from a user-supplied file. */
export interface DriveHistoryFile {
  readonly histories: ReadonlyMap<string, DeviceHistory>;
  readonly failedHours: ReadonlyMap<string, number>;
  /** Number of rows without a disk name or a valid hour. */
  readonly skipped: number;
  readonly notes: readonly string[];
}

/**
 * Reads `drive,hour,ATTRIBUTE...` and the optional columns `model`, `size_tb` and `failed`, in any order.
 * @param attributes inputs of the failure model, such as `smart_5`; any missing from the file are treated as unknown
 * @throws CliError if the file is missing, or has no disk, hour or attribute
 */
export function readDriveHistoryFile(
  io: CliIo,
  file: string,
  attributes: readonly string[],
  options: CliOptions,
): DriveHistoryFile {
  return readTableFile(io, tableSourceFromOptions(file, options), (table) => drivesIn(table, attributes));
}

function drivesIn(table: ParsedTable, attributes: readonly string[]): DriveHistoryFile {
  const { header, rows, source, notes } = table;
  const names = (header ?? []).map((name) => normalizeColumnName(name).replace(/_raw$/, ''));
  const numbersOf = (name: string) => (names.includes(name) ? parseNumberColumn(table, names.indexOf(name)) : []);
  const [hours = [], sizes = [], failures = [], ...columns] = ['hour', 'size_tb', 'failed', ...attributes].map(
    numbersOf,
  );
  const [drive, model, failed] = [names.indexOf('drive'), names.indexOf('model'), names.indexOf('failed')];
  const histories = new Map<string, { kind: string; sizeTb: number; readings: DeviceReading[] }>();
  const failedHours = new Map<string, number>();
  let skipped = 0;
  for (const [row, { cells }] of rows.entries()) {
    const [name = '', hour = Number.NaN] = [cells[drive], hours[row]];
    if (name === '' || !Number.isFinite(hour)) {
      skipped += 1;
      continue;
    }
    const history = histories.get(name) ?? { kind: cells[model] ?? '', sizeTb: sizes[row] || 0, readings: [] };
    histories.set(name, history);
    history.readings.push({ hour, values: columns.map((column) => column[row] ?? Number.NaN) });
    if ((failures[row] ?? 0) > 0 || /^(true|yes|y)$/i.test(cells[failed] ?? '')) failedHours.set(name, hour);
  }
  if (histories.size === 0 || columns.every(({ length }) => length === 0))
    throw unusableFileError(source.file, attributes);
  for (const { readings } of histories.values()) readings.sort((a, b) => a.hour - b.hour);
  return { histories, failedHours, skipped, notes };
}

function unusableFileError(file: string, attributes: readonly string[]): CliError {
  const message = t`has no row with a disk, a readable hour and a SMART attribute that the model uses`;
  const hint = t`expected the columns drive, hour and some of ${attributes.join(', ')}; optionally failed=1 on the last row of a failed disk`;
  return new CliError(exitCodes.usage, { code: 'DRIVES_UNUSABLE', message, where: `${file}:1`, hint });
}
