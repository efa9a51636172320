import { dayWeekProfileForecaster, lagRegressionForecaster, sameTimeYesterdayForecaster } from './day-families.ts';
import type { Forecaster } from './family.ts';
import {
  dampedTrendForecaster,
  holtWintersForecaster,
  lastValueForecaster,
  linearTrendForecaster,
  thetaMethodForecaster,
} from './smoothing-families.ts';

/** The default forecast model, which repeats the last value. It is used until another model proves more accurate. */
export const fallbackForecastModel = lastValueForecaster.name;
export const ensembleModelName = 'ensemble';

/** All individual models; their ensemble competes alongside them. */
export const builtInForecasters: readonly Forecaster[] = [
  lastValueForecaster,
  linearTrendForecaster,
  dampedTrendForecaster,
  thetaMethodForecaster,
  sameTimeYesterdayForecaster,
  holtWintersForecaster,
  dayWeekProfileForecaster,
  lagRegressionForecaster,
];

export const forecastModelNames: readonly string[] = [...builtInForecasters.map(({ name }) => name), ensembleModelName];
