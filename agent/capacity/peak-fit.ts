import { quantileOfSorted } from '../../model/statistics.ts';
import { solvePositiveDefinite } from '../analyze/predict/forecast/linear-system.ts';

/* This file works on square roots of loads, whose variance is about the same at every level (Bartlett 1936). */

type Loads = readonly (number | null)[];

export const slotsPerDay = 288;
/** Lengths of the moving averages, in five-minute intervals: 5 min, 15 min, 1 h, 4 h and a day. */
const averagingSlots = [1, 3, 12, 48, slotsPerDay];
/** Minimum number of past five-minute intervals (six hours) needed to fit the model. */
const scoredMin = 72;
/** With fewer intervals (two days) the levels are left out, because they would be fitted to one time of day. */
const scoredForLevelsMin = 576;

const follow = (means: readonly number[], value: number) =>
  averagingSlots.map((slots, i) => (means[i] ?? value) + (value - (means[i] ?? value)) / slots);

/** Moving averages of the recent load and of its deviation from the baseline. */
export class RecentLoadStats {
  #lastRoot: number | null = null;
  #baselines: number[] = [];
  #deviations: number[] = [];
  /** Mean absolute change of the load's square root from one five-minute interval to the next. */
  volatility = 0;

  record(load: number | null | undefined, baseline: number | null | undefined): void {
    if (baseline == null) return;
    // Also without a sample, so that the levels follow the daily pattern through a gap.
    this.#baselines = follow(this.#baselines, Math.sqrt(baseline));
    if (load == null) return;
    const root = Math.sqrt(load);
    this.volatility += (Math.abs(root - (this.#lastRoot ?? root)) - this.volatility) / 24;
    this.#lastRoot = root;
    this.#deviations = follow(this.#deviations, root - Math.sqrt(baseline));
  }

  /** Regression inputs for the peak of `slots` intervals, the levels last; null before the first sample. */
  features(loads: Loads, baseline: Loads, slot: number, slots: number): number[] | null {
    const ahead = baseline.slice(slot, slot + slots);
    if (this.#lastRoot === null || ahead.length === 0 || ahead.includes(null)) return null;
    const usual = Math.max(...(ahead as number[]));
    // The baseline smooths a step that comes at the same time every day. Only an excess over it counts, so that
    // yesterday's outage does not lower today's forecast.
    const yesterday = Math.max(usual, ...ahead.map((_, i) => loads[slot + i - slotsPerDay] ?? 0));
    return [
      Math.sqrt(usual),
      Math.sqrt(yesterday) - Math.sqrt(usual),
      ...this.#deviations,
      this.volatility,
      ...this.#deviations.map((deviation, i) => deviation + this.#baselines[i]!),
    ];
  }
}

export type PeakLoadModel = (inputs: readonly number[], volatility: number, probability: number) => number;

/**
 * Fits a regression that predicts the peak load of the next `slots` five-minute intervals from the recent load. Its
 * quantiles come from past errors, scaled by the load's volatility (normalised conformal prediction, Papadopoulos et
 * al. 2008).
 */
export function fitPeakLoadModel(loads: Loads, baseline: Loads, slots: number): PeakLoadModel | null {
  const recent = new RecentLoadStats();
  const rows: Row[] = [];
  for (let slot = 0; slot + slots <= loads.length; slot++) {
    const inputs = recent.features(loads, baseline, slot, slots);
    const observed = loads.slice(slot, slot + slots).filter((load) => load !== null);
    if (inputs !== null && observed.length > 0)
      rows.push({ inputs, peak: Math.sqrt(Math.max(...observed)), volatility: recent.volatility });
    recent.record(loads[slot], baseline[slot]);
  }
  if (rows.length < scoredMin) return null;
  const meanVolatility = rows.reduce((sum, { volatility }) => sum + volatility, 0) / rows.length;
  // Expected size of the forecast error. Long-run volatility weighs 16 times as much as recent volatility, because
  // one burst says little about the next.
  const scaleAt = (volatility: number) => volatility + 16 * meanVolatility + 1e-6;
  const weights = leastSquares(rows, ({ volatility }) => scaleAt(volatility) ** -2);
  if (weights === null) return null;
  const middle = (inputs: readonly number[]) => weights.reduce((sum, weight, i) => sum + weight * inputs[i]!, 0);
  const errors = Float64Array.from(
    rows,
    ({ inputs, peak, volatility }) => (peak - middle(inputs)) / scaleAt(volatility),
  ).sort();
  return (inputs, volatility, probability) =>
    Math.max(0, middle(inputs) + quantileOfSorted(errors, probability) * scaleAt(volatility)) ** 2;
}

interface Row {
  readonly inputs: readonly number[];
  readonly peak: number;
  readonly volatility: number;
}

function leastSquares(rows: readonly Row[], weightOf: (row: Row) => number): Float64Array | null {
  const size = rows[0]!.inputs.length - (rows.length < scoredForLevelsMin ? averagingSlots.length : 0);
  const [matrix, right] = [new Float64Array(size * size), new Float64Array(size)];
  for (const row of rows) {
    const [{ inputs, peak }, weight] = [row, weightOf(row)];
    for (let i = 0; i < size; i++) {
      right[i]! += weight * inputs[i]! * peak;
      for (let j = 0; j <= i; j++) matrix[i * size + j]! += weight * inputs[i]! * inputs[j]!;
    }
  }
  // Ridge regularization, because the inputs are collinear under a steady load.
  const ridge = 1e-4 * matrix[0]! + 1e-9;
  for (let i = 0; i < size; i++) matrix[i * size + i]! += ridge;
  return solvePositiveDefinite(matrix, size, right, 1);
}
