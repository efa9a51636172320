import { writeFileSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { forecastByEnsemble, type IntervalForecast } from '../../agent/analyze/predict/forecast/ensemble.ts';
import { copyFittedAsHeldOut } from './folds.ts';
import { cellToNumber, readCsvRows, readJsonInput } from './input.ts';
import { type AccuracyTask, UnusableInputError } from './task.ts';

const tasksSchema = z.record(
  z.string(),
  z.object({
    season: z.int().min(1),
    horizon: z.int().min(1),
    origins: z.array(z.int().min(1)),
  }),
);

/** Request rates for autoscaling: at each origin, one day ahead from the samples before it. */
export const task: AccuracyTask = {
  name: 'reqrate',
  async run(rootDir, outDir) {
    const out = path.join(outDir, 'reqrate.jsonl');
    writeFileSync(out, predict(rootDir).join(''));
    return [out];
  },
  heldOut: async (dirs) => copyFittedAsHeldOut(dirs, 'reqrate.jsonl'),
};

/** Returns one block of JSON lines per series. */
function predict(rootDir: string): string[] {
  const tasks = readJsonInput(path.join(rootDir, 'reqrate', 'input', 'tasks.json'), tasksSchema);
  return Object.entries(tasks).map(([series, { origins, ...rhythm }]) => {
    const rows = readCsvRows(path.join(rootDir, 'reqrate', 'input', `${series}.csv`));
    const values = rows.map((row) => cellToNumber(row[0]));
    const lines = origins.map((origin) => {
      const forecast = forecastByEnsemble(values.slice(0, origin), rhythm);
      if (forecast === null)
        throw new UnusableInputError(`${series}: not two seasons of values before origin ${origin}`);
      return `${predictionLine(series, origin, forecast)}\n`;
    });
    return lines.join('');
  });
}

function predictionLine(series: string, origin: number, forecast: IntervalForecast): string {
  const rounded = (values: Float64Array): number[] => Array.from(values, (value) => Number(value.toPrecision(7)));
  const { mean, q10, q90 } = forecast;
  return JSON.stringify({
    series,
    origin,
    mean: rounded(mean),
    q10: rounded(q10),
    q50: rounded(mean),
    q90: rounded(q90),
  });
}
