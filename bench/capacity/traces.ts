import { join } from 'node:path';
import { z } from 'zod';
import { Streams } from '../../kernel/random.ts';
import { cellToNumber, readCsvRows, readJson } from '../accuracy/input.ts';
import { UnusableInput } from '../accuracy/task.ts';
import { type BenchRow, goalRow } from '../pair.ts';
import { homeostat, lostAt, play, rivals, type Score, summed } from './play.ts';

const rowsPerDay = 288;
const contenders = [...['p50', 'p70', 'p80', 'p85', 'p90', 'p95', 'p98', 'p99'].map(homeostat), ...rivals];

/** Every trace with rows of five minutes and 27 days or more: learnt on its first half, judged on the week that follows. */
export function playTraces(dataRoot: string): Map<string, Score[]> {
  const folder = join(dataRoot, 'reqrate', 'input');
  const tasks = readJson(
    join(folder, 'tasks.json'),
    z.record(z.string(), z.object({ season: z.number(), n: z.number() })),
  );
  const long = Object.entries(tasks).filter(([, { season, n }]) => season === rowsPerDay && n >= 27 * rowsPerDay);
  if (long.length === 0) throw new UnusableInput(`${folder}: no trace has 27 days in rows of five minutes`);
  return new Map(
    long.map(([name]) => {
      const rows = readCsvRows(join(folder, `${name}.csv`)).map(([cell]) => cellToNumber(cell));
      const half = Math.floor(rows.length / 2);
      return [name, play(rows.slice(0, half + 7 * rowsPerDay), half, contenders)];
    }),
  );
}

/** Two days after seven of learning: a daily wave, a rush at nine, noise that lingers and noise that does not. */
export function playGenerated(): Score[] {
  const luck = new Streams(1).of('load');
  let drift = 0;
  const rows = Array.from({ length: 9 * rowsPerDay }, (_, row) => {
    const hour = (24 * (row % rowsPerDay)) / rowsPerDay;
    drift = 0.95 * drift + 0.03 * luck.normal();
    const usual = 100 + 70 * Math.cos((2 * Math.PI * (hour - 14)) / 24) + (hour >= 9 && hour < 10 ? 200 : 0);
    return usual * Math.exp(drift + 0.1 * luck.normal());
  });
  return play(rows, 7 * rowsPerDay, contenders);
}

/** P16, for the cover that a policy has unless it names another. */
export function traceRows(dataRoot?: string): BenchRow[] {
  const traces = dataRoot === undefined ? [playGenerated()] : [...playTraces(dataRoot).values()];
  const all = summed(traces);
  const of = (family: Score['family']) => all.filter((one) => one.family === family);
  const [ours, fixed] = [of('homeostat').find(({ setting }) => setting === 'p95')!, of('static')[0]!];
  const leanest = of('homeostat').find(({ lostMinutes }) => lostMinutes <= fixed.lostMinutes) ?? ours;
  const row = (name: string, unit: string, figure: number, reference: number) =>
    goalRow(`P16 ${dataRoot === undefined ? 'generated trace, ' : ''}${name}`, unit, figure, reference, traces.length);
  const lostBeside = (whom: string, scores: readonly Score[]) =>
    row(`p95, SLO minutes lost beside ${whom}`, 'minutes', ours.lostMinutes, lostAt(ours.memberHours, scores));
  return [
    lostBeside('the best HPA at equal member-hours (goal 0.6)', of('hpa')),
    lostBeside(
      'an HPA with its default window',
      of('hpa').filter(({ setting }) => setting.endsWith(' 5m')),
    ),
    lostBeside('the best lag scaling', of('lag')),
    ...[...new Set([ours, leanest])].flatMap(({ setting, unusedHours, lostMinutes, takenBack, downs }) => [
      row(`${setting}, unused member-hours beside static (goal 0.5)`, 'member-hours', unusedHours, fixed.unusedHours),
      row(`${setting}, overload beside static (goal 1)`, 'minutes', lostMinutes, fixed.lostMinutes),
      row(`${setting}, scale-downs taken back within ten minutes (goal 0.01)`, 'scale-downs', takenBack, downs),
    ]),
  ];
}
