import type { ProbabilityCalibrationPoint } from '../../../agent/analyze/predict/failure/failure-model.ts';

/** Minimum rows per calibration step: a probability estimated from fewer would be noise. */
const minRowsPerStep = 500;

/** How long a drive stayed at a log-odds value, and for how much of that time its failure was within the horizon. */
export interface ScoreInterval {
  readonly logOdds: number;
  readonly hours: number;
  readonly failingHours: number;
}

type Pool = { -readonly [Key in keyof ScoreInterval | 'rows']: number };

/**
 * Rising step function closest to the outcomes (pool adjacent violators; Ayer et al., 1955), as used to calibrate
 * classifiers by Zadrozny & Elkan (KDD'02).
 */
export function fitIsotonic(rows: readonly ScoreInterval[]): ProbabilityCalibrationPoint[] {
  const pools: Pool[] = [];
  for (const row of rows.toSorted((a, b) => a.logOdds - b.logOdds)) {
    const open = pools.at(-1);
    if (open !== undefined && (open.rows < minRowsPerStep || open.logOdds === row.logOdds)) {
      mergePool({ ...row, rows: 1 }, open);
    } else {
      mergeFalling(pools);
      pools.push({ ...row, rows: 1 });
    }
  }
  if (pools.length > 1 && pools.at(-1)!.rows < minRowsPerStep) mergePool(pools.pop()!, pools.at(-1)!);
  mergeFalling(pools);
  return pools.map((pool) => ({
    logOdds: Number(pool.logOdds.toPrecision(5)),
    probability: Number(shareOf(pool).toPrecision(3)),
  }));
}

const shareOf = ({ failingHours, hours }: Pool) => failingHours / hours;

function mergeFalling(pools: Pool[]): void {
  while (pools.length > 1 && shareOf(pools.at(-1)!) <= shareOf(pools.at(-2)!)) mergePool(pools.pop()!, pools.at(-1)!);
}

function mergePool(from: Pool, into: Pool): void {
  into.hours += from.hours;
  into.failingHours += from.failingHours;
  into.rows += from.rows;
}
