import { quantileOfSorted } from '../analyze/detect/statistics.ts';
import { solvePositiveDefinite } from '../analyze/forecast/linear-system.ts';

/* All of this is in square roots of loads, whose scatter is about the same at every level (Bartlett 1936). */

type Loads = readonly (number | null)[];

/** Slots over which the recent past is averaged: the last one, a quarter of an hour, an hour, four hours. */
const memories = [1, 3, 12, 48];
/** Six hours of forecasts that were held against what came. */
const scoredMin = 72;
/** With less than two days of scored forecasts the levels are left out: they would be fitted to one time of day. */
const scoredForLevelsMin = 576;

const follow = (means: readonly number[], value: number) =>
  memories.map((slots, i) => (means[i] ?? value) + (value - (means[i] ?? value)) / slots);

/** How the load has run of late, beside what was usual. */
export class Recent {
  #usuals: number[] = [];
  #departures: number[] = [];
  #lastRoot: number | null = null;
  /** Mean step from one slot to the next. */
  unrest = 0;

  take(load: number | null | undefined, usual: number | null | undefined): void {
    if (usual == null) return;
    // Also without a sample, so that the levels follow the daily pattern through a gap.
    this.#usuals = follow(this.#usuals, Math.sqrt(usual));
    if (load == null) return;
    const root = Math.sqrt(load);
    this.unrest += (Math.abs(root - (this.#lastRoot ?? root)) - this.unrest) / 24;
    this.#lastRoot = root;
    this.#departures = follow(this.#departures, root - Math.sqrt(usual));
  }

  /** What a forecast of the slots ahead goes by, the levels last; null before anything was taken. */
  before(usualAhead: Loads): number[] | null {
    if (this.#lastRoot === null || usualAhead.length === 0 || usualAhead.includes(null)) return null;
    const levels = this.#departures.map((departure, i) => departure + this.#usuals[i]!);
    return [Math.sqrt(Math.max(...(usualAhead as number[]))), ...this.#departures, this.unrest, ...levels];
  }
}

export type PeakFit = (recent: Recent, usualAhead: Loads, probability: number) => number | null;

/**
 * Regresses the highest load of the next slots on the recent past, and wraps it in the quantiles of its own errors, each
 * measured by how restless the load was then (normalised conformal prediction, Papadopoulos et al. 2008).
 */
export function fitPeaks(loads: Loads, usual: Loads, slots: number): PeakFit | null {
  const recent = new Recent();
  const rows: Row[] = [];
  for (let slot = 0; slot + slots <= loads.length; slot++) {
    const inputs = recent.before(usual.slice(slot, slot + slots));
    const came = loads.slice(slot, slot + slots).filter((load) => load !== null);
    if (inputs !== null && came.length > 0)
      rows.push({ inputs, peak: Math.sqrt(Math.max(...came)), unrest: recent.unrest });
    recent.take(loads[slot], usual[slot]);
  }
  if (rows.length < scoredMin) return null;
  const usualUnrest = rows.reduce((sum, { unrest }) => sum + unrest, 0) / rows.length;
  // Mostly the usual one: a burst that is over says little of the next.
  const scaleAt = (unrest: number) => unrest + 16 * usualUnrest + 1e-6;
  const weights = robustFit(rows, scaleAt);
  if (weights === null) return null;
  const middle = (inputs: readonly number[]) => dot(inputs, weights);
  const errors = Float64Array.from(
    rows,
    ({ inputs, peak, unrest }) => (peak - middle(inputs)) / scaleAt(unrest),
  ).sort();
  return (now, usualAhead, probability) => {
    const inputs = now.before(usualAhead);
    return inputs && Math.max(0, middle(inputs) + quantileOfSorted(errors, probability) * scaleAt(now.unrest)) ** 2;
  };
}

interface Row {
  readonly inputs: readonly number[];
  readonly peak: number;
  readonly unrest: number;
}

function dot(inputs: readonly number[], weights: Float64Array): number {
  let sum = 0;
  for (let i = 0; i < weights.length; i++) sum += inputs[i]! * weights[i]!;
  return sum;
}

/** One reweighting step with Huber's weights, so that a few bursts do not set the coefficients for all other slots. */
function robustFit(rows: readonly Row[], scaleAt: (unrest: number) => number): Float64Array | null {
  const plain = leastSquares(rows, ({ unrest }) => scaleAt(unrest) ** -2);
  if (plain === null) return null;
  const errorOf = ({ inputs, peak }: Row) => Math.abs(peak - dot(inputs, plain));
  const meanError = rows.reduce((sum, row) => sum + errorOf(row), 0) / rows.length + 1e-6;
  return leastSquares(rows, (row) => 1 / (scaleAt(row.unrest) * Math.max(errorOf(row), meanError)));
}

function leastSquares(rows: readonly Row[], weightOf: (row: Row) => number): Float64Array | null {
  const size = rows[0]!.inputs.length - (rows.length < scoredForLevelsMin ? memories.length : 0);
  const [matrix, right] = [new Float64Array(size * size), new Float64Array(size)];
  for (const row of rows) {
    const [{ inputs, peak }, weight] = [row, weightOf(row)];
    for (let i = 0; i < size; i++) {
      right[i]! += weight * inputs[i]! * peak;
      for (let j = 0; j <= i; j++) matrix[i * size + j]! += weight * inputs[i]! * inputs[j]!;
    }
  }
  // A ridge, for the inputs of a steady load all say the same.
  const ridge = 1e-4 * matrix[0]! + 1e-9;
  for (let i = 0; i < size; i++) matrix[i * size + i]! += ridge;
  return solvePositiveDefinite(matrix, size, right, 1);
}
