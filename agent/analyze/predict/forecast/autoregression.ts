import { solvePositiveDefinite } from './linear-system.ts';
import { meanOfRange, type Seasonality, samplesPerHour } from './season.ts';

/**
 * Settings of one autoregression model: how it computes an hour's baseline, and which earlier hours it uses as inputs.
 */
interface ModelSpec {
  /** The expected value is either the mean of the same hour in all periods, or that hour in the last period. */
  readonly around: 'mean' | 'last';
  readonly periodDays: number;
  readonly lags: (day: number) => number[];
}

const specs: Readonly<Record<string, ModelSpec>> = {
  'usual-day': {
    around: 'mean',
    periodDays: 1,
    lags: (day) => [1, 2, day - 1, day, day + 1, 2 * day, 2 * day + 1, 6 * day, 7 * day - 1, 7 * day, 7 * day + 1],
  },
  'usual-week': { around: 'mean', periodDays: 7, lags: (day) => [1, 2, 3, day - 1, day, day + 1] },
  'last-day': {
    around: 'last',
    periodDays: 1,
    lags: (day) => [1, 2, 3, day, day + 1, 2 * day, 2 * day + 1, 3 * day, 3 * day + 1],
  },
  'last-days': { around: 'last', periodDays: 1, lags: (day) => [1, 2, 3, 4, 5, 6, 7].map((days) => days * day) },
  'last-week': { around: 'last', periodDays: 7, lags: (day) => [1, 2, day, day + 1, 7 * day, 7 * day + 1] },
};

const daysMax = 42;
/** Ridge penalty as a share of each lag's variance; it stabilizes collinear lags. */
const ridge = 1e-3;
const reweightings = 2;

/**
 * Seasonal autoregressions (Box and Jenkins 1970), fitted on this history alone. They use hourly means, so that finer
 * samples cost no more.
 * @param values at least two seasons, no gaps
 */
export function forecastByAutoregression(
  values: Float64Array,
  { season, horizon }: Seasonality,
): [string, Float64Array][] {
  let width = samplesPerHour(season);
  while (season % width !== 0) width -= 1;
  const day = season / width;
  const known = Math.min(daysMax * day, Math.floor(values.length / width));
  const from = values.length - known * width;
  const hours = new Float64Array(known + Math.ceil(horizon / width) + 1);
  for (let i = 0; i < known; i++) hours[i] = meanOfRange(values, from + i * width, from + (i + 1) * width);
  return Object.entries(specs).map(([name, spec]) => {
    extend(hours, known, day, spec);
    const path = new Float64Array(horizon);
    for (let i = 0; i < horizon; i++) {
      const at = known + (i + 0.5) / width - 0.5;
      const below = Math.floor(at);
      path[i] = hours[below]! + (at - below) * (hours[below + 1]! - hours[below]!);
    }
    return [name, path];
  });
}

/**
 * Writes the forecast into `hours`, after the `known` measured values. Uses only seasons and lags that fit into the
 * history at least twice.
 */
function extend(hours: Float64Array, known: number, day: number, spec: ModelSpec): void {
  const period = known >= 2 * spec.periodDays * day ? spec.periodDays * day : day;
  const means = new Float64Array(period);
  for (let i = 0; i < known; i++) means[i % period]! += hours[i]! / Math.ceil((known - (i % period)) / period);
  const first = spec.around === 'mean' ? 0 : period;
  const expected = (i: number) => (first === 0 ? means[i % period]! : hours[i - period]!);
  const deviations = new Float64Array(hours.length);
  let widest = 0;
  for (let i = first; i < known; i++) {
    deviations[i] = hours[i]! - expected(i);
    widest = Math.max(widest, Math.abs(deviations[i]!));
  }
  const lags = Int32Array.from(spec.lags(day).filter((lag) => lag > 0 && 2 * lag <= known - first));
  const coefficients = regress(deviations.subarray(first, known), lags);
  for (let i = known; i < hours.length; i++) {
    // Clamp, so that the recursive forecast cannot diverge.
    deviations[i] = Math.max(-2 * widest, Math.min(2 * widest, predict(deviations, i, lags, coefficients)));
    hours[i] = expected(i) + deviations[i]!;
  }
}

/** Iteratively reweighted least squares, so that spikes do not dominate the fit (Holland and Welsch 1977). */
function regress(values: Float64Array, lags: Int32Array): Float64Array {
  const from = Math.max(0, ...lags);
  const errors = new Float64Array(values.length).fill(1);
  for (let round = 0; ; round++) {
    const coefficients = solveWeighted(values, lags, from, errors) ?? new Float64Array(lags.length);
    if (round === reweightings) return coefficients;
    for (let at = from; at < values.length; at++) {
      errors[at] = Math.abs(values[at]! - predict(values, at, lags, coefficients));
    }
  }
}

function solveWeighted(values: Float64Array, lags: Int32Array, from: number, errors: Float64Array) {
  const size = lags.length;
  const end = values.length;
  const floor = meanOfRange(errors, from, end) / 2 + 1e-9;
  const gram = new Float64Array(size * size);
  const right = new Float64Array(size);
  const weighted = new Float64Array(end);
  for (const [i, lag] of lags.entries()) {
    for (let at = from; at < end; at++) weighted[at] = values[at - lag]! / (errors[at]! + floor);
    right[i] = laggedProduct(weighted, values, from, 0);
    for (let j = 0; j <= i; j++) gram[i * size + j] = laggedProduct(weighted, values, from, lags[j]!);
    gram[i * size + i]! *= 1 + ridge;
  }
  return solvePositiveDefinite(gram, size, right, 1);
}

function laggedProduct(a: Float64Array, b: Float64Array, from: number, lag: number): number {
  let sum = 0;
  for (let at = from; at < a.length; at++) sum += a[at]! * b[at - lag]!;
  return sum;
}

function predict(values: Float64Array, at: number, lags: Int32Array, coefficients: Float64Array): number {
  let sum = 0;
  for (let i = 0; i < lags.length; i++) sum += coefficients[i]! * values[at - lags[i]!]!;
  return sum;
}
