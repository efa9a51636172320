import { seriesIn } from '../../config/files/series.ts';
import { tableIn } from '../../config/files/table.ts';
import type { ReadOptions, Source, TableSource } from '../../config/files/unreadable-file.ts';

export interface ScenarioSurroundings {
  /** The text of a file beside the scenario; null if there is none. @throws UnreadableFile */
  readonly readBeside: (name: string, source: Source) => string | null;
}

/** The rates above 0 of a recorded load, in order of time; none if the file is missing. @throws UnreadableFile */
export function readRecording(
  { file, ...options }: ReadOptions & { readonly file?: string | undefined },
  { readBeside }: ScenarioSurroundings,
): number[] {
  if (file === undefined) return [];
  const spell: TableSource['spell'] = (option, value) => {
    if (option === 'skipInvalid') return 'load.skipInvalid: true';
    return value === undefined ? `load.${option}` : `load.${option}: ${option === 'where' ? `[${value}]` : value}`;
  };
  const source = { ...options, file, spell };
  const text = readBeside(file, source);
  if (text === null) return [];
  return seriesIn(tableIn({ text, inferred: null }, source)).values.filter((rate) => Number.isFinite(rate) && rate > 0);
}
