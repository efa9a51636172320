import { computeDayProfiles, forecastFromDayProfile, splitIntoRecentDays } from '../forecast/day-profile.ts';
import { solvePositiveDefinite } from '../forecast/linear-system.ts';
import { meanOfRange } from '../forecast/season.ts';
import { downsampleByMean, type Forecaster, forecastPath, type MinuteSeries, type ModelFit } from './family.ts';
import { forecastStepsPerDay } from './step-history.ts';

// Yesterday's value is averaged over this many minutes on each side, so that its noise is not copied into the forecast.
const smoothHalf = 3;

/** Forecasts the value at the same time yesterday. */
export const sameTimeYesterdayForecaster: Forecaster = {
  name: 'seasonal-naive',
  stepsMin: forecastStepsPerDay,
  fit: null,
  forecast: ({ values }, _fit, ahead) => forecastPath(ahead, (steps) => yesterday(values, steps)),
};

/** Mean of the minutes around the time one day before `end + steps`. */
function yesterday(values: Float64Array, steps: number, end = values.length): number {
  const at = end - 1 + steps - forecastStepsPerDay;
  return meanOfRange(values, Math.max(0, at - smoothHalf), Math.min(end, at + smoothHalf + 1));
}

/** The daily profile has one value per this many minutes. */
const profileSteps = 5;

/**
 * Forecasts from the daily profile, weighted towards the same weekday and shifted by the deviation of the last hours.
 */
export const dayWeekProfileForecaster: Forecaster = {
  name: 'day-week-profile',
  stepsMin: forecastStepsPerDay,
  fit: null,
  forecast: ({ values }, _fit, ahead) => {
    // Work on square roots, so that counts have about the same variance at every level (Bartlett 1936).
    const roots = downsampleByMean(values, profileSteps).map((value) => Math.sqrt(Math.max(0, value)));
    const season = forecastStepsPerDay / profileSteps;
    const days = computeDayProfiles(splitIntoRecentDays(roots, season), { memoryDays: 20, sameWeekdayWeight: 8 });
    const seasonality = { season, horizon: Math.ceil(ahead.at(-1)! / profileSteps) + 1 };
    const path = forecastFromDayProfile(roots, days, seasonality, {
      recentShare: 0.9,
      fadeHours: 16,
      persistentShare: 0.5,
    });
    return forecastPath(ahead, (steps) => {
      const slot = Math.max(0, (steps - (profileSteps + 1) / 2) / profileSteps);
      const below = path[Math.floor(slot)]!;
      const between = below + (slot - Math.floor(slot)) * (path[Math.floor(slot) + 1]! - below);
      return Math.max(0, between) ** 2;
    });
  },
};

const featureCount = 9;
/** Minutes ahead for which a separate regression is fitted. Forecasts between them are interpolated. */
const knots: readonly number[] = [1, 5, 15, 30, 60];
const rowsMax = 300;
const daysLearned = 2;
const ridge = 0.02;

/**
 * Regresses the future change on recent levels, the time of day and yesterday's change, with one regression per
 * horizon.
 */
export const lagRegressionForecaster: Forecaster = {
  name: 'lag-regression',
  stepsMin: 180,
  fit: (series) => {
    const from = Math.max(60, series.values.length - daysLearned * forecastStepsPerDay);
    const stride = Math.max(1, Math.ceil((series.values.length - from) / rowsMax));
    const coefficients = knots.flatMap((ahead) => fitKnot(series, ahead, from, stride) ?? []);
    if (coefficients.length !== knots.length * featureCount) return null;
    return { coefficients, parameters: { ridge, rows: Math.floor((series.values.length - from) / stride) } };
  },
  forecast: (series, fit, ahead) => {
    if (fit === null) return null;
    const end = series.values.length;
    const last = series.values[end - 1]!;
    const atKnots = knots.map((steps, knot) => last + changeAt(series, fit, end, knot, steps));
    return forecastPath(ahead, (steps) => interpolate(last, atKnots, steps));
  },
};

function changeAt(series: MinuteSeries, { coefficients }: ModelFit, end: number, knot: number, steps: number): number {
  const row = features(series, end, steps);
  return row.reduce((sum, value, i) => sum + value * coefficients[knot * featureCount + i]!, 0);
}

function interpolate(last: number, atKnots: readonly number[], steps: number): number {
  const above = Math.max(
    0,
    knots.findIndex((knot) => knot >= steps),
  );
  const fromSteps = above === 0 ? 0 : knots[above - 1]!;
  const from = above === 0 ? last : atKnots[above - 1]!;
  return from + ((atKnots[above]! - from) * (steps - fromSteps)) / (knots[above]! - fromSteps);
}

/** Computes the features from the first `end` steps only. */
function features({ values, endStep }: MinuteSeries, end: number, ahead: number): number[] {
  const last = values[end - 1]!;
  const dayBack = end - 1 + ahead - forecastStepsPerDay;
  const hour = (2 * Math.PI * (endStep - (values.length - end) + ahead)) / forecastStepsPerDay;
  return [
    1,
    last - values[end - 2]!,
    meanOfRange(values, end - 5, end) - last,
    meanOfRange(values, end - 15, end) - last,
    meanOfRange(values, end - 60, end) - last,
    dayBack - ahead < smoothHalf ? 0 : yesterday(values, ahead, end) - yesterday(values, 0, end),
    dayBack < smoothHalf ? 0 : yesterday(values, ahead, end) - last,
    Math.sin(hour),
    Math.cos(hour),
  ];
}

function fitKnot(series: MinuteSeries, ahead: number, from: number, stride: number): number[] | null {
  const gram = new Float64Array(featureCount * featureCount);
  const right = new Float64Array(featureCount);
  let rows = 0;
  for (let end = from; end + ahead <= series.values.length; end += stride) {
    const row = features(series, end, ahead);
    const target = series.values[end - 1 + ahead]! - series.values[end - 1]!;
    for (let i = 0; i < featureCount; i++) {
      right[i]! += row[i]! * target;
      for (let j = 0; j <= i; j++) gram[i * featureCount + j]! += row[i]! * row[j]!;
    }
    rows += 1;
  }
  if (rows < 3 * featureCount) return null;
  // The ridge penalty scales with each feature's magnitude, so that units do not matter.
  for (let i = 0; i < featureCount; i++) gram[i * featureCount + i]! += ridge * gram[i * featureCount + i]! + 1e-9;
  const solved = solvePositiveDefinite(gram, featureCount, right, 1);
  return solved === null ? null : [...solved];
}
