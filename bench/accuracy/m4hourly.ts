import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { forecastByEnsemble } from '../../agent/analyze/predict/forecast/ensemble.ts';
import { copyFittedAsHeldOut } from './folds.ts';
import { cellToNumber, readCsvRows } from './input.ts';
import { type AccuracyTask, UnusableInputError } from './task.ts';

const forecastShape = { season: 24, horizon: 48 };

/** Hourly series of the M4 competition, each forecast two days ahead from its own history only. */
export const task: AccuracyTask = {
  name: 'm4hourly',
  async run(rootDir, outDir) {
    const out = path.join(outDir, 'm4hourly.csv');
    writeFileSync(out, predict(rootDir).join(''));
    return [out];
  },
  heldOut: async (dirs) => copyFittedAsHeldOut(dirs, 'm4hourly.csv'),
};

function predict(rootDir: string): string[] {
  const file = path.join(rootDir, 'm4hourly', 'input', 'train.csv');
  const series = readCsvRows(file).map(([id, ...cells]) => ({ id: unquoted(id ?? ''), values: valuesOf(cells) }));
  const known = series.filter(({ values }) => values.length > 0);
  return known.map(({ id, values }) => {
    const forecast = forecastByEnsemble(values, forecastShape);
    if (forecast === null) throw new UnusableInputError(`${file}: series ${id} has not two days of values`);
    return `${id},${Array.from(forecast.mean, (value) => value.toPrecision(8)).join()}\n`;
  });
}

function unquoted(cell: string): string {
  return cell.trim().replaceAll('"', '');
}

/** Series of different lengths are padded with empty cells at the end. */
function valuesOf(cells: readonly string[]): number[] {
  const values = cells.map((cell) => cellToNumber(unquoted(cell)));
  return values.slice(0, values.findLastIndex((value) => Number.isFinite(value)) + 1);
}
