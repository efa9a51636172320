import { expect, test } from 'vitest';
import { fitForecastModels } from '../../../../agent/analyze/predict/models/fitting.ts';
import { scoreSeasonalBaselines } from '../../../../agent/analyze/predict/models/season-selection.ts';
import { createSeriesModels } from '../../../../agent/analyze/predict/models/series-models.ts';
import {
  appendToMinuteHistory,
  forecastStepMs,
  forecastStepsPerDay,
} from '../../../../agent/analyze/predict/models/step-history.ts';
import type { Feedback } from '../../../../model/incidents/feedback.ts';

const key = 'queue/orders:queue.depth';

function seriesOf(steps: number, valueAt: (step: number) => number) {
  const entity = { kind: 'queue', id: 'orders' } as const;
  const models = createSeriesModels({ key, entity, metric: 'queue.depth', unit: '1', startedAtMs: 0 }, -1);
  for (let step = 0; step < steps; step++) {
    scoreSeasonalBaselines(models.season, models.history, valueAt(step));
    appendToMinuteHistory(models.history, valueAt(step));
  }
  return models;
}

function feedbackOf(says: Feedback['says'], step: number, series = key): Feedback[] {
  const when = { fromMs: step * forecastStepMs, toMs: (step + 7) * forecastStepMs };
  const shapes = [{ series, unit: '1', sign: 1, usual: 100, peak: 120, limit: null, ...when } as const];
  return [{ incidentId: 'INC-0001', says, personId: 'unix:maria', untilMs: 1, shapes, denied: [], cause: null }];
}

test('not-an-incident feedback makes the detector that expected the values the champion', () => {
  const models = seriesOf(4 * forecastStepsPerDay, (step) =>
    step % forecastStepsPerDay >= 120 && step % forecastStepsPerDay < 128 ? 108 : 100,
  );
  const championAfter = (feedback: Feedback[]) => {
    fitForecastModels(models, 0, feedback);
    scoreSeasonalBaselines(models.season, models.history, 100);
    return models.season.serving;
  };
  expect(championAfter([])).toBe('recent');
  expect(championAfter(feedbackOf('not-an-incident', 3 * forecastStepsPerDay + 120, `${key} (pushed)`))).toBe('recent');
  expect(championAfter(feedbackOf('not-an-incident', 3 * forecastStepsPerDay + 120))).toBe('hour-of-day');
});

test('a confirmed incident is excluded from forecast training until the feedback is withdrawn', () => {
  const withPeak = (peak: number) => seriesOf(200, (step) => (step >= 100 && step < 108 ? peak : 100 + (step % 7)));
  const [mild, wild] = [withPeak(120), withPeak(900)];
  const fitted = (models: typeof mild, feedback: Feedback[]) => {
    fitForecastModels(models, 0, feedback);
    return [...models.fits.values()].map(({ fit, lineage }) => ({ fit, ...lineage.parameters }));
  };
  const wrongCause = feedbackOf('wrong-cause', 100);
  expect(fitted(wild, wrongCause)).toEqual(fitted(mild, wrongCause));
  expect(fitted(wild, wrongCause)[0]).toMatchObject({ judgedMinutes: 8 });
  expect(fitted(wild, [])).not.toEqual(fitted(mild, []));
});
