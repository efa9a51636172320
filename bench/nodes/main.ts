import { join } from 'node:path';
import { z } from 'zod';
import { cellToNumber, readCsvRows, readJson } from '../accuracy/input.ts';
import { UnusableInput } from '../accuracy/task.ts';
import { lostAt, summed } from '../capacity/play.ts';
import { type BenchRow, goalRow } from '../pair.ts';
import { homeostat, play, rivals } from './play.ts';

const rowsPerDay = 288;

/** The traces of the `scaling` benchmark: learnt on the first half, judged on the week that follows. Needs `--data`. */
export function nodeRows(dataRoot?: string): BenchRow[] {
  if (dataRoot === undefined) return [];
  const folder = join(dataRoot, 'reqrate', 'input');
  const tasks = readJson(
    join(folder, 'tasks.json'),
    z.record(z.string(), z.object({ season: z.number(), n: z.number() })),
  );
  const long = Object.entries(tasks).filter(([, { season, n }]) => season === rowsPerDay && n >= 27 * rowsPerDay);
  if (long.length === 0) throw new UnusableInput(`${folder}: no trace has 27 days in rows of five minutes`);
  const traces = long.map(([name]) => {
    const rows = readCsvRows(join(folder, `${name}.csv`)).map(([cell]) => cellToNumber(cell));
    const half = Math.floor(rows.length / 2);
    return play(rows.slice(0, half + 7 * rowsPerDay), half, [homeostat(), ...rivals]);
  });
  const [ours, ...others] = summed(traces);
  const against = (whom: string, scores: typeof others) =>
    goalRow(
      `NODES SLO minutes lost against ${whom} at equal node-hours (goal 0.5)`,
      'minutes',
      ours!.lostMinutes,
      lostAt(ours!.memberHours, scores),
      traces.length,
    );
  return [
    against('the best pending-pod autoscaler', others),
    against(
      'one with default delays',
      others.filter(({ setting }) => setting.endsWith(' 5m 10m')),
    ),
  ];
}
