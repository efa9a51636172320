import { theilSen } from '../../detectors/statistics.ts';
import { downsampleByMean, type Forecaster, forecastPath, gridSearch, parameterGrid } from './family.ts';
import { forecastStepsPerDay } from './step-history.ts';

/** Minutes of history that the non-seasonal forecasting methods use. */
const windowSteps = 240;
/** Parameters are chosen to minimize the error of forecasts this many minutes ahead. */
const fitHorizon = 5;

export const lastValueForecaster: Forecaster = {
  name: 'persistence',
  stepsMin: 1,
  fit: null,
  forecast: ({ values }, _fit, ahead) => new Float64Array(ahead.length).fill(values.at(-1)!),
};

const linePoints = 20;
const lineSteps = Float64Array.from({ length: linePoints }, (_, i) => i);

/** The robust linear trend that is also used for time-to-limit estimates. */
export const linearTrendForecaster: Forecaster = {
  name: 'theil-sen',
  stepsMin: 8,
  fit: null,
  forecast: ({ values }, _fit, ahead) => {
    const recent = values.subarray(-linePoints);
    const trend = theilSen(lineSteps, recent);
    return trend === null ? null : forecastPath(ahead, (steps) => trend.atEnd + trend.slope * steps);
  },
};

/**
 * Exponential smoothing with a damped trend, ETS(A,Ad,N): R. J. Hyndman et al., "Forecasting with Exponential
 * Smoothing", 2008, after Holt 1957 and Gardner and McKenzie 1985.
 */
export const dampedTrendForecaster: Forecaster = {
  name: 'ets-damped',
  stepsMin: 4,
  fit: ({ values }) =>
    gridSearch(
      parameterGrid([0.1, 0.3, 0.6, 0.9], [0.02, 0.1, 0.3], [0.9, 0.98]),
      ['alpha', 'beta', 'phi'],
      (coefficients) => smoothDamped(values.subarray(-windowSteps), coefficients).error,
    ),
  forecast: ({ values }, fit, ahead) => {
    const coefficients = fit?.coefficients ?? [0.3, 0.1, 0.9];
    const { level, trend } = smoothDamped(values.subarray(-windowSteps), coefficients);
    const phi = coefficients[2]!;
    return forecastPath(ahead, (steps) => level + trend * dampedSum(phi, steps));
  },
};

function dampedSum(phi: number, steps: number): number {
  return (phi * (1 - phi ** steps)) / (1 - phi);
}

function smoothDamped(values: Float64Array, coefficients: readonly number[]) {
  const [alpha, beta, phi] = coefficients as [number, number, number];
  const reach = dampedSum(phi, fitHorizon);
  let level = values[0]!;
  let trend = 0;
  let error = 0;
  for (let i = 1; i < values.length; i++) {
    const before = level;
    level = alpha * values[i]! + (1 - alpha) * (level + phi * trend);
    trend = beta * (level - before) + (1 - beta) * phi * trend;
    if (i + fitHorizon < values.length) error += Math.abs(level + reach * trend - values[i + fitHorizon]!);
  }
  return { level, trend, error };
}

/**
 * Theta method: simple smoothing that drifts by half the slope of the straight line (V. Assimakopoulos and
 * K. Nikolopoulos 2000, in the form of R. J. Hyndman and B. Billah, "Unmasking the Theta method", 2003).
 */
export const thetaMethodForecaster: Forecaster = {
  name: 'theta',
  stepsMin: 12,
  fit: ({ values }) => {
    const recent = values.subarray(-windowSteps);
    return gridSearch(
      parameterGrid([0.05, 0.1, 0.2, 0.4, 0.7]),
      ['alpha'],
      ([alpha]) => smoothTheta(recent, alpha!).error,
    );
  },
  forecast: ({ values }, fit, ahead) => {
    const alpha = fit?.coefficients[0] ?? 0.2;
    const { level, drift } = smoothTheta(values.subarray(-windowSteps), alpha);
    return forecastPath(ahead, (steps) => level + drift * (steps - 1 + 1 / alpha));
  },
};

function smoothTheta(values: Float64Array, alpha: number) {
  const drift = leastSquaresSlope(values) / 2;
  const reach = drift * (fitHorizon - 1 + 1 / alpha);
  let level = values[0]!;
  let error = 0;
  for (let i = 1; i < values.length; i++) {
    level += alpha * (values[i]! - level);
    if (i + fitHorizon < values.length) error += Math.abs(level + reach - values[i + fitHorizon]!);
  }
  return { level, drift, error };
}

function leastSquaresSlope(values: Float64Array): number {
  const middle = (values.length - 1) / 2;
  let cross = 0;
  let square = 0;
  for (let i = 0; i < values.length; i++) {
    cross += (i - middle) * values[i]!;
    square += (i - middle) ** 2;
  }
  return square === 0 ? 0 : cross / square;
}

/**
 * Holt-Winters works on means over this many minutes, because a daily pattern with one value per minute would take too
 * long to learn.
 */
const slotSteps = 15;
const slotsPerDay = forecastStepsPerDay / slotSteps;

/** Holt-Winters, additive, with a daily season of quarter hours (P. R. Winters 1960). */
export const holtWintersForecaster: Forecaster = {
  name: 'holt-winters',
  stepsMin: 2 * forecastStepsPerDay,
  fit: (series) =>
    gridSearch(
      parameterGrid([0.1, 0.3, 0.6], [0, 0.02, 0.1], [0.05, 0.15, 0.3]),
      ['alpha', 'beta', 'gamma'],
      (coefficients) => smoothSeason(downsampleByMean(series.values, slotSteps), coefficients).error,
    ),
  forecast: (series, fit, ahead) => {
    const slots = downsampleByMean(series.values, slotSteps);
    const { level, trend, seasons } = smoothSeason(slots, fit?.coefficients ?? [0.3, 0.02, 0.15]);
    return forecastPath(ahead, (steps) => {
      const slot = (steps - 0.5) / slotSteps;
      const season = (at: number) => seasons[(slots.length + at) % slotsPerDay]!;
      const below = Math.floor(slot);
      const between = season(below) + (slot - below) * (season(below + 1) - season(below));
      return level + trend * slot + between;
    });
  },
};

function smoothSeason(slots: Float64Array, coefficients: readonly number[]) {
  const [alpha, beta, gamma] = coefficients as [number, number, number];
  let level = 0;
  for (let i = 0; i < slotsPerDay; i++) level += slots[i]! / slotsPerDay;
  const seasons = Float64Array.from({ length: slotsPerDay }, (_, i) => slots[i]! - level);
  let trend = 0;
  let error = 0;
  for (let i = slotsPerDay; i < slots.length; i++) {
    const at = i % slotsPerDay;
    error += Math.abs(level + trend + seasons[at]! - slots[i]!);
    const before = level;
    level = alpha * (slots[i]! - seasons[at]!) + (1 - alpha) * (level + trend);
    trend = beta * (level - before) + (1 - beta) * trend;
    seasons[at] = gamma * (slots[i]! - level) + (1 - gamma) * seasons[at]!;
  }
  return { level, trend, seasons, error };
}
