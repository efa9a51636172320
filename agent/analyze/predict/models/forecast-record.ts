import type { Forecast } from '../../../../model/prediction/forecast.ts';
import { forecastErrorRatio, intervalCoverageRatio } from './prediction-interval.ts';
import { activeForecastModel, forecastMinutesAhead, forecastWithInterval, type SeriesModels } from './series-models.ts';
import { steadyRiseModelName, steadyRisePaths, steadyRisePerStep } from './steady-rise.ts';
import { forecastStepMs, minuteHistoryValues } from './step-history.ts';

/** A recorded forecast has one value per this many minutes. */
const recordStep = 5;

/**
 * Builds the journal record for a series' current forecast. Returns null if the series is already beyond its limit,
 * because a signal reports that.
 */
export function buildForecastRecord(models: SeriesModels, limit: number | null, nowMs: number): Forecast | null {
  if (limit !== null && minuteHistoryValues(models.history).at(-1)! >= limit) return null;
  const served = forecastWithInterval(models);
  const rise = missedRise(models, served.middle);
  const { low, middle, high } = rise ?? served;
  const recordedValues = (path: readonly number[]) =>
    path.filter((_, i) => forecastMinutesAhead[i]! % recordStep === 0).map((value) => Number(value.toPrecision(5)));
  const crossing = (path: readonly number[]) => (limit === null ? null : crossingMs(path, limit));
  return {
    type: 'forecast',
    atMs: nowMs,
    entity: models.entity,
    metric: models.metric,
    unit: models.unit,
    model: rise ? steadyRiseModelName : activeForecastModel(models),
    stepMs: recordStep * forecastStepMs,
    q10: recordedValues(low),
    q50: recordedValues(middle),
    q90: recordedValues(high),
    limit:
      limit === null
        ? null
        : { value: limit, crossMsP10: crossing(high), crossMsP50: crossing(middle), crossMsP90: crossing(low) },
    pastErrorRatio: rise ? null : forecastErrorRatio(models.bands),
    pastCoverageRatio: rise ? null : intervalCoverageRatio(models.bands),
  };
}

/** The paths of a steady rise of which the active model expects less than half. An operator's choice of model stands. */
function missedRise(models: SeriesModels, middle: readonly number[]): ReturnType<typeof steadyRisePaths> | null {
  const perStep = steadyRisePerStep(models);
  const isOperatorsChoice =
    models.selection.pinned || models.own.some(({ name }) => name === activeForecastModel(models));
  if (perStep === null || isOperatorsChoice) return null;
  const last = minuteHistoryValues(models.history).at(-1) ?? 0;
  const expected = middle[forecastMinutesAhead.indexOf(recordStep)] ?? last;
  return expected - last < (perStep * recordStep) / 2 ? steadyRisePaths(last, perStep, forecastMinutesAhead) : null;
}

/** Time in ms until the forecast values first reach the limit; null if they do not within the hour. */
function crossingMs(path: readonly number[], limit: number): number | null {
  const at = path.findIndex((value) => value >= limit);
  if (at < 0) return null;
  if (at === 0) return forecastStepMs;
  const [from, to] = [path[at - 1]!, path[at]!];
  const [fromStep, toStep] = [forecastMinutesAhead[at - 1]!, forecastMinutesAhead[at]!];
  return Math.round(forecastStepMs * (fromStep + ((toStep - fromStep) * (limit - from)) / (to - from)));
}
