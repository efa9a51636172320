import { join } from 'node:path';
import { z } from 'zod';
import { RandomStreams } from '../../sim/twin/kernel/random.ts';
import { cellToNumber, readCsvRows, readJsonInput } from '../accuracy/input.ts';
import { UnusableInputError } from '../accuracy/task.ts';
import { type BenchRow, goalRow } from '../pair.ts';
import {
  homeostatScaler,
  lostMinutesAtCost,
  referenceScalers,
  type ScalerScore,
  simulateScalers,
  sumScalerScores,
  undampedScaler,
} from './simulate-scalers.ts';

const rowsPerDay = 288;
const contenders = [
  ...['p50', 'p70', 'p80', 'p85', 'p90', 'p95', 'p98', 'p99'].map(homeostatScaler),
  undampedScaler('p95'),
  ...referenceScalers,
];

/** Reads the traces with five-minute rows. Only traces of at least 27 days are used for the evaluation. */
function readTraces(dataRoot: string): Record<'long' | 'short', { name: string; rows: number[] }[]> {
  const folder = join(dataRoot, 'reqrate', 'input');
  const tasks = readJsonInput(
    join(folder, 'tasks.json'),
    z.record(z.string(), z.object({ season: z.number(), n: z.number() })),
  );
  const within = (fromDays: number, toDays: number) =>
    Object.entries(tasks)
      .filter(([, { season, n }]) => season === rowsPerDay && n >= fromDays * rowsPerDay && n < toDays * rowsPerDay)
      .map(([name]) => ({ name, rows: readCsvRows(join(folder, `${name}.csv`)).map(([cell]) => cellToNumber(cell)) }));
  const long = within(27, Number.POSITIVE_INFINITY);
  if (long.length === 0) throw new UnusableInputError(`${folder}: no trace has 27 days in rows of five minutes`);
  return { long, short: within(8, 27) };
}

const halfOf = (rows: readonly number[]) => Math.floor(rows.length / 2);

export interface ScoredTrace {
  readonly name: string;
  readonly rows: readonly number[];
  readonly scoredFrom: number;
}

/** Trains on the first half of each long trace and evaluates on the following week. */
export function judgedTraces(dataRoot: string): ScoredTrace[] {
  return readTraces(dataRoot).long.map(({ name, rows }) => ({
    name,
    rows: rows.slice(0, halfOf(rows) + 7 * rowsPerDay),
    scoredFrom: halfOf(rows),
  }));
}

/**
 * Validation data for tuning, which excludes the evaluated weeks: first halves and short traces, scored from day eight.
 */
export function validationTraces(dataRoot?: string): [label: string, traces: ScoredTrace[]][] {
  if (dataRoot === undefined) {
    console.error('validation needs the public traces: add --data ROOT');
    return [];
  }
  const { long, short } = readTraces(dataRoot);
  const scoredFrom = 7 * rowsPerDay;
  return Object.entries({
    'first halves, ': long.map(({ name, rows }) => ({ name, rows: rows.slice(0, halfOf(rows)), scoredFrom })),
    'short traces, ': short.map((trace) => ({ ...trace, scoredFrom })),
  }).filter(([, traces]) => traces.length > 0);
}

const simulateTrace = ({ rows, scoredFrom }: ScoredTrace) => simulateScalers(rows, scoredFrom, contenders);

export function simulatePublicTraces(dataRoot: string): Map<string, ScalerScore[]> {
  return new Map(judgedTraces(dataRoot).map((trace) => [trace.name, simulateTrace(trace)]));
}

export function scalingValidationRows(dataRoot?: string): BenchRow[] {
  return validationTraces(dataRoot).flatMap(([label, traces]) => goalRows(label, traces.map(simulateTrace)));
}

/** Seven days of training and two scored days: a daily cycle, a spike at 09:00, and both correlated and white noise. */
export function simulateGeneratedTrace(): ScalerScore[] {
  const random = new RandomStreams(1).of('load');
  let drift = 0;
  const rows = Array.from({ length: 9 * rowsPerDay }, (_, row) => {
    const hour = (24 * (row % rowsPerDay)) / rowsPerDay;
    drift = 0.95 * drift + 0.03 * random.normal();
    const baseline = 100 + 70 * Math.cos((2 * Math.PI * (hour - 14)) / 24) + (hour >= 9 && hour < 10 ? 200 : 0);
    return baseline * Math.exp(drift + 0.1 * random.normal());
  });
  return simulateScalers(rows, 7 * rowsPerDay, contenders);
}

/** Rows of goal P16, for the policy's default `cover`. */
export function scalingTraceRows(dataRoot?: string): BenchRow[] {
  return dataRoot === undefined
    ? goalRows('generated trace, ', [simulateGeneratedTrace()])
    : goalRows('', [...simulatePublicTraces(dataRoot).values()]);
}

function goalRows(label: string, traces: readonly ScalerScore[][]): BenchRow[] {
  const all = sumScalerScores(traces);
  const of = (family: ScalerScore['family']) => all.filter((one) => one.family === family);
  const [ours, fixed] = [of('homeostat').find(({ setting }) => setting === 'p95')!, of('static')[0]!];
  const bound = of('undamped')[0]!;
  const leanest = of('homeostat').find(({ lostMinutes }) => lostMinutes <= fixed.lostMinutes) ?? ours;
  const row = (name: string, unit: string, figure: number, reference: number) =>
    goalRow(`P16 ${label}${name}`, unit, figure, reference, traces.length);
  const lostVersus = (rival: string, scores: readonly ScalerScore[]) =>
    row(
      `p95, SLO minutes lost beside ${rival}`,
      'minutes',
      ours.lostMinutes,
      lostMinutesAtCost(ours.memberHours, scores),
    );
  return [
    lostVersus('the best HPA at equal member-hours (goal 0.6)', of('hpa')),
    lostVersus(
      'an HPA with its default window',
      of('hpa').filter(({ setting }) => setting.endsWith(' 5m')),
    ),
    lostVersus('the best lag scaling', of('lag')),
    ...[...new Set([ours, leanest])].flatMap(({ setting, unusedHours, lostMinutes, takenBack, downs }) => [
      row(`${setting}, unused member-hours beside static (goal 0.5)`, 'member-hours', unusedHours, fixed.unusedHours),
      row(`${setting}, overload beside static (goal 1)`, 'minutes', lostMinutes, fixed.lostMinutes),
      row(`${setting}, scale-downs taken back within ten minutes (goal 0.01)`, 'scale-downs', takenBack, downs),
    ]),
    row('p95 undamped, unused member-hours beside static', 'member-hours', bound.unusedHours, fixed.unusedHours),
    row('p95 undamped, scale-downs taken back within ten minutes', 'scale-downs', bound.takenBack, bound.downs),
  ];
}
