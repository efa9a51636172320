import { quantileOfSorted } from '../../../../model/statistics.ts';
import { forecastByAutoregression } from './autoregression.ts';
import {
  computeDayProfiles,
  type DayProfileWeights,
  type DeviationCarryOverSettings,
  forecastFromDayProfile,
  recentDeviationDecayFactors,
  splitIntoRecentDays,
} from './day-profile.ts';
import { meanOfRange, type Seasonality, samplesPerHour } from './season.ts';

/** The future values that one forecasting method predicts. */
export interface SingleMethodForecast {
  readonly family: string;
  readonly values: Float64Array;
}

const shapes: readonly DayProfileWeights[] = [
  { memoryDays: 4, sameWeekdayWeight: 1 },
  { memoryDays: 4, sameWeekdayWeight: 40 },
  { memoryDays: 20, sameWeekdayWeight: 8 },
];

const corrections: readonly DeviationCarryOverSettings[] = [
  { recentShare: 0, fadeHours: 1, persistentShare: 0 },
  { recentShare: 0.7, fadeHours: 4, persistentShare: 0.4 },
  { recentShare: 0.9, fadeHours: 16, persistentShare: 0.5 },
  { recentShare: 1, fadeHours: 60, persistentShare: 0.6 },
  { recentShare: 0.7, fadeHours: 4, persistentShare: 0.9 },
];

/**
 * Runs every forecasting method on one history of rates or counts: daily profiles, autoregressions, repeats of the last
 * day or week, the current value, and medians.
 * @param values at least two seasons, no gaps; negative values count as 0 in the profiles
 */
export function forecastWithAllMethods(values: Float64Array, seasonality: Seasonality): SingleMethodForecast[] {
  // Work on square roots, so that counts have about the same variance at every level (Bartlett 1936).
  const roots = new Float64Array(values.length);
  for (let i = 0; i < roots.length; i++) roots[i] = Math.sqrt(Math.max(0, values[i]!));
  const recent = splitIntoRecentDays(roots, seasonality.season);
  const fades = corrections.map((correction) => recentDeviationDecayFactors(correction, seasonality));
  const profiled = shapes.flatMap((shape) => {
    const days = computeDayProfiles(recent, shape);
    return corrections.map((correction, i) => ({
      family: `profile-${shape.memoryDays}d-${shape.sameWeekdayWeight}w-${i}`,
      values: square(forecastFromDayProfile(roots, days, seasonality, correction, fades[i])),
    }));
  });
  const regressed = forecastByAutoregression(roots, seasonality).map(([name, path]) => ({
    family: `regression-${name}`,
    values: square(path),
  }));
  return [...profiled, ...regressed, ...simpleFamilies(values, seasonality)];
}

/** Squares the values in place, which is several times faster than `map` on a typed array. */
function square(roots: Float64Array): Float64Array {
  for (let i = 0; i < roots.length; i++) roots[i] = roots[i]! > 0 ? roots[i]! * roots[i]! : 0;
  return roots;
}

function simpleFamilies(values: Float64Array, { season, horizon }: Seasonality): SingleMethodForecast[] {
  const n = values.length;
  const repeat = (back: number): Float64Array => {
    const from = n - (n >= back ? back : season);
    return Float64Array.from({ length: horizon }, (_, i) => values[from + (i % (n - from))]!);
  };
  const level = meanOfRange(values, n - samplesPerHour(season), n);
  const dayMedian = quantileOfSorted(Float64Array.from(values.subarray(n - season)).sort(), 0.5);
  return [
    { family: 'seasonal-naive', values: repeat(season) },
    { family: 'weekly-naive', values: repeat(7 * season) },
    { family: 'persistence', values: new Float64Array(horizon).fill(level) },
    { family: 'day-median', values: new Float64Array(horizon).fill(dayMedian) },
    { family: 'slot-median-7d', values: slotMedians(values, season, horizon, 7) },
    { family: 'slot-median-28d', values: slotMedians(values, season, horizon, 28) },
  ];
}

function slotMedians(values: Float64Array, season: number, horizon: number, maxDays: number): Float64Array {
  const days = Math.min(maxDays, Math.floor(values.length / season));
  const samples = new Float64Array(days);
  const slots = Float64Array.from({ length: season }, (_, i) => {
    for (let back = 0; back < days; back++) samples[back] = values[values.length - (back + 1) * season + i]!;
    return quantileOfSorted(samples.sort(), 0.5);
  });
  return Float64Array.from({ length: horizon }, (_, i) => slots[i % season]!);
}
