import { quantileOfSorted } from '../../../../model/statistics.ts';
import { forecastWithAllMethods } from './families.ts';
import { fillGapsFromLastSeason, meanAbsoluteError, type Seasonality, samplesPerHour } from './season.ts';
import { SortedWindow } from './sorted-window.ts';
import { ensembleWeightsFromErrors } from './weights.ts';

/** A forecast with an 80 % prediction interval, estimated from the errors of backtests. */
export interface IntervalForecast {
  readonly mean: Float64Array;
  readonly q10: Float64Array;
  readonly q90: Float64Array;
  /** The forecasting methods and their weights in the combined forecast, highest weight first. */
  readonly families: readonly { readonly family: string; readonly weight: number }[];
  /**
   * The forecast's error in backtests, divided by the error of simply repeating the last day. Null if there is too
   * little history for a backtest.
   */
  readonly backtestRatio: number | null;
}

export interface EnsembleSettings {
  /**
   * Maximum number of past points in time from which the backtest forecasts. Each costs one run of every forecasting
   * method.
   */
  readonly maxOrigins: number;
  readonly originSeasons: number;
  /** Share of past errors that fall outside the prediction interval on each side. */
  readonly tail: number;
}

/** Backtest start points are one day apart, so that every weekday is covered. */
export const requestRateForecastSettings: EnsembleSettings = {
  maxOrigins: 10,
  originSeasons: 1,
  tail: 0.08,
};

/** One backtest run: each method's forecast from a past point in time, and the values that actually followed. */
interface Origin {
  readonly forecasts: readonly Float64Array[];
  readonly actual: Float64Array;
}

/**
 * The weight of each forecasting method, based on its accuracy in the first hour (`near`) and over the whole forecast
 * (`whole`).
 */
interface Weights {
  readonly near: readonly number[];
  readonly whole: readonly number[];
}

/**
 * Forecasts with a weighted mean of all model families. The weights come from backtest errors (Bates and Granger 1969;
 * Tashman 2000). The interval comes from quantiles of the ensemble's own backtest errors, on a square-root scale (split
 * conformal, Vovk et al. 2005).
 * @param values history at regular steps, oldest first; gaps are NaN
 * @returns null with less than two seasons of history or without a finite value
 */
export function forecastByEnsemble(
  values: ArrayLike<number>,
  seasonality: Seasonality,
  settings: EnsembleSettings = requestRateForecastSettings,
): IntervalForecast | null {
  const filled = fillGapsFromLastSeason(values, seasonality.season);
  const least = filled.reduce((low, value) => Math.min(low, value), 0);
  const history = least < 0 ? filled.map((value) => value - least) : filled;
  if (history.length < 2 * seasonality.season || !Number.isFinite(history[0]!)) return null;
  const origins = backtestOrigins(history, seasonality, settings);
  // Leave out the regression methods if there is no backtest to weight them. They smooth away changes within an hour.
  const isEligible = (family: string) => origins.length > 0 || !family.startsWith('regression-');
  const present = forecastWithAllMethods(history, seasonality).filter(({ family }) => isEligible(family));
  const weights = weightsFrom(origins, present.length, seasonality);
  const mean = mix(
    present.map(({ values }) => values),
    weights,
    seasonality,
  );
  const residuals = origins.map(({ forecasts, actual }) => {
    const mixed = mix(forecasts, weights, seasonality);
    return actual.map((value, i) => root(value) - root(mixed[i]!));
  });
  const [q10, q90] = residualQuantiles(residuals, seasonality, [settings.tail, 1 - settings.tail]).map((off) => {
    return mean.map((value, i) => Math.max(0, root(value) + off[i]!) ** 2 + least);
  });
  const ranked = present.map(({ family }, i) => ({ family, weight: weights.whole[i]! }));
  ranked.sort((a, b) => b.weight - a.weight);
  const backtest = backtestRatio(origins, present, weights, seasonality);
  return { mean: mean.map((value) => value + least), q10: q10!, q90: q90!, families: ranked, backtestRatio: backtest };
}

function backtestOrigins(history: Float64Array, seasonality: Seasonality, settings: EnsembleSettings): Origin[] {
  const { season, horizon } = seasonality;
  const origins: Origin[] = [];
  const { maxOrigins, originSeasons } = settings;
  const step = Math.max(1, Math.floor(originSeasons * season));
  for (let at = history.length - horizon; at >= 3 * season && origins.length < maxOrigins; at -= step) {
    const forecasts = forecastWithAllMethods(history.subarray(0, at), seasonality).map(({ values }) => values);
    origins.push({ forecasts, actual: history.subarray(at, at + horizon) });
  }
  return origins;
}

function weightsFrom(origins: readonly Origin[], families: number, seasonality: Seasonality): Weights {
  const over = (length: number): number[] => {
    if (origins.length === 0) return new Array(families).fill(1 / families);
    return ensembleWeightsFromErrors(
      origins.map(({ forecasts, actual }) => forecasts.map((forecast) => meanAbsoluteError(actual, forecast, length))),
    );
  };
  return { near: over(nearSamples(seasonality)), whole: over(seasonality.horizon) };
}

/** Number of samples in the first hour, over which the short-term weights are computed. */
function nearSamples({ horizon, season }: Seasonality): number {
  return Math.min(horizon, samplesPerHour(season));
}

/** Starts with the short-term weights and blends into the whole-horizon weights over about three hours. */
function mix(forecasts: readonly Float64Array[], weights: Weights, { horizon, season }: Seasonality): Float64Array {
  const mixed = new Float64Array(horizon);
  const fade = 3 * samplesPerHour(season);
  for (let i = 0; i < horizon; i++) {
    const nearness = Math.exp(-i / fade);
    let sum = 0;
    for (let family = 0; family < forecasts.length; family++) {
      sum += (nearness * weights.near[family]! + (1 - nearness) * weights.whole[family]!) * forecasts[family]![i]!;
    }
    mixed[i] = sum;
  }
  return mixed;
}

/**
 * Returns quantiles of the backtest errors for each forecast step. Errors of nearby steps are pooled, over a window of
 * 1/6 of the horizon.
 */
function residualQuantiles(
  residuals: readonly Float64Array[],
  { horizon }: Seasonality,
  probabilities: readonly number[],
): Float64Array[] {
  const quantiles = probabilities.map(() => new Float64Array(horizon));
  if (residuals.length === 0) return quantiles;
  const half = Math.max(1, Math.floor(horizon / 12));
  const near = new SortedWindow(residuals.length * (2 * half + 1));
  for (let i = 0; i < Math.min(half, horizon); i++) for (const row of residuals) near.add(row[i]!);
  for (let at = 0; at < horizon; at++) {
    if (at - half - 1 >= 0) for (const row of residuals) near.remove(row[at - half - 1]!);
    if (at + half < horizon) for (const row of residuals) near.add(row[at + half]!);
    const sorted = near.sorted();
    for (const [k, probability] of probabilities.entries())
      quantiles[k]![at] = sorted.length === 0 ? 0 : quantileOfSorted(sorted, probability);
  }
  return quantiles;
}

function backtestRatio(
  origins: readonly Origin[],
  present: readonly { family: string }[],
  weights: Weights,
  seasonality: Seasonality,
): number | null {
  const naive = present.findIndex(({ family }) => family === 'seasonal-naive');
  let ours = 0;
  let naives = 0;
  for (const { forecasts, actual } of origins) {
    ours += meanAbsoluteError(actual, mix(forecasts, weights, seasonality), seasonality.horizon);
    naives += meanAbsoluteError(actual, forecasts[naive]!, seasonality.horizon);
  }
  return naives > 0 ? ours / naives : null;
}

function root(value: number): number {
  return Math.sqrt(Math.max(0, value));
}
