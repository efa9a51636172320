import { readTableSeries } from '../../config/files/series.ts';
import { parseTable } from '../../config/files/table.ts';
import type { FileReadOptions, FileSource, TableSource } from '../../config/files/unreadable-file.ts';

export interface ScenarioFileAccess {
  /**
   * Reads a file next to the scenario; null if it does not exist.
   * @throws UnreadableFile
   */
  readonly readBeside: (name: string, source: FileSource) => string | null;
}

/**
 * Reads the rates of a recorded load from a CSV file, in time order, skipping those that are not positive. Empty if the
 * file is missing.
 * @throws UnreadableFile
 */
export function readRecordedLoad(
  { file, ...options }: FileReadOptions & { readonly file?: string | undefined },
  { readBeside }: ScenarioFileAccess,
): number[] {
  if (file === undefined) return [];
  const formatOption: TableSource['formatOption'] = (option, value) => {
    if (option === 'skipInvalid') return 'load.skipInvalid: true';
    return value === undefined ? `load.${option}` : `load.${option}: ${option === 'where' ? `[${value}]` : value}`;
  };
  const source = { ...options, file, formatOption };
  const text = readBeside(file, source);
  if (text === null) return [];
  return readTableSeries(parseTable(text, source)).values.filter((rate) => Number.isFinite(rate) && rate > 0);
}
