import type { Feedback } from '../../../../model/incidents/feedback.ts';
import { builtInForecasters, fallbackForecastModel } from './families.ts';
import type { Forecaster, MinuteSeries, ModelFit } from './family.ts';
import { forecastMinutesAhead, type SeriesModels } from './series-models.ts';
import { forecastStepMs } from './step-history.ts';
import { trainingValuesWithFeedback } from './training-feedback.ts';

/** Model parameters are refitted after this many minutes. */
const refitSteps = 60;
const stepsMin = 20;
/**
 * Number of start points in the backtest. They are spread over the last quarter of the history, or the last two days if
 * that is shorter.
 */
const origins = 8;
const backtestStepsMax = 2_880;

export function needsModelRefit({ history, fittedAtStep }: SeriesModels): boolean {
  return history.length >= stepsMin && (fittedAtStep === null || history.endStep - fittedAtStep >= refitSteps);
}

/**
 * Refits and backtests every forecast model of one series. Takes a few milliseconds, so it is called for at most one
 * series per tick of the control loop.
 */
export function fitForecastModels(models: SeriesModels, nowMs: number, feedback: readonly Feedback[] = []): void {
  const { history, fits } = models;
  const { values, judgedMinutes } = trainingValuesWithFeedback(models, feedback);
  const series = { values, endStep: history.endStep };
  models.fittedAtStep = history.endStep;
  for (const family of builtInForecasters) {
    if (family.fit === null || series.values.length < Math.max(stepsMin, family.stepsMin)) continue;
    const fit = family.fit(series);
    if (fit === null) continue;
    const known = fits.get(family.name);
    const backtestRatio = backtest(family, series);
    fits.set(family.name, {
      fit,
      lineage: {
        version: (known?.lineage.version ?? 0) + 1,
        fittedAtMs: nowMs,
        dataFromMs: (series.endStep - series.values.length + 1) * forecastStepMs,
        dataToMs: (series.endStep + 1) * forecastStepMs,
        samples: series.values.length,
        parameters: { ...fit.parameters, ...(judgedMinutes > 0 && { judgedMinutes }) },
        backtestRatio,
      },
    });
  }
}

/**
 * Backtests a forecasting method: fits it on the older history and forecasts the rest (L. J. Tashman 2000). Returns its
 * error divided by that of repeating the last value; null if the history is too short.
 */
function backtest(family: Forecaster, { values, endStep }: MinuteSeries): number | null {
  const held = Math.min(backtestStepsMax, Math.floor(values.length / 4));
  const cut = values.length - held;
  const upTo = (end: number): MinuteSeries => ({
    values: values.subarray(0, end),
    endStep: endStep - values.length + end,
  });
  if (cut < Math.max(stepsMin, family.stepsMin) || held < origins) return null;
  const fit: ModelFit | null = family.fit?.(upTo(cut)) ?? null;
  const persistence = builtInForecasters.find(({ name }) => name === fallbackForecastModel)!;
  let ours = 0;
  let theirs = 0;
  for (let origin = 0; origin < origins; origin++) {
    const end = cut + Math.floor((origin * held) / origins);
    const predicted = family.forecast(upTo(end), fit, forecastMinutesAhead);
    const naive = persistence.forecast(upTo(end), null, forecastMinutesAhead)!;
    if (predicted === null) return null;
    for (const [i, ahead] of forecastMinutesAhead.entries()) {
      if (end - 1 + ahead >= values.length) break;
      ours += Math.abs(values[end - 1 + ahead]! - predicted[i]!);
      theirs += Math.abs(values[end - 1 + ahead]! - naive[i]!);
    }
  }
  return theirs === 0 ? null : ours / theirs;
}
