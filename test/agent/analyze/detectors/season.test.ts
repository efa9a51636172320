import { describe, expect, test } from 'vitest';
import { scoreSeasonalBaselines } from '../../../../agent/analyze/predict/models/season-selection.ts';
import { createSeriesModels, type SeriesModels } from '../../../../agent/analyze/predict/models/series-models.ts';
import {
  appendToMinuteHistory,
  forecastStepMs,
  forecastStepsPerDay,
} from '../../../../agent/analyze/predict/models/step-history.ts';
import {
  restoreForecastModels,
  serializeForecastModels,
} from '../../../../agent/analyze/predict/models/stored-state.ts';
import { seededRandom } from '../../../../bench/random.ts';
import type { BaselinePeriod } from '../../../../model/incidents/signal-numbers.ts';
import { between } from '../../../fixtures/between.ts';
import { AnalysisHarness, startMs } from './analysis-harness.ts';

const workers = ['worker-1', 'worker-2', 'worker-3'];
const firstStep = Math.floor(startMs / forecastStepMs);
const batchAt = firstStep + 25;
const batchSteps = 20;

/** CPU at 20 %, and at 90 % during a twenty-minute batch that recurs every `every` steps. */
function batches(every: number): (step: number) => number {
  const noise = seededRandom(5);
  return (step) => {
    const at = (((step - batchAt) % every) + every) % every;
    return 0.2 + 0.02 * noise() + (at < batchSteps ? 0.7 : 0);
  };
}

/** Models of a series, trained on `days` of `valueAt` before the test begins. */
function learned(id: string, days: number, valueAt: (step: number) => number): SeriesModels {
  const entity = { kind: 'instance', id } as const;
  const key = `instance/${id}:cpu.utilization`;
  const from = firstStep - days * forecastStepsPerDay;
  const models = createSeriesModels({ key, entity, metric: 'cpu.utilization', unit: '1', startedAtMs: 0 }, from - 1);
  for (let step = from; step < firstStep; step++) {
    const value = valueAt(step);
    scoreSeasonalBaselines(models.season, models.history, value);
    appendToMinuteHistory(models.history, value);
  }
  return models;
}

/** Runs workers with `days` of history for 35 min, with or without the batch that is due. */
function afterTraining(days: number, hasBatch: boolean): AnalysisHarness {
  const harness = new AnalysisHarness(workers);
  for (const id of workers) {
    const models = learned(id, days, batches(forecastStepsPerDay));
    harness.analysis.forecasts.byKey.set(models.key, { ...models, startedAtMs: Number.MAX_SAFE_INTEGER });
  }
  const today = hasBatch ? batches(forecastStepsPerDay) : () => 0.21;
  for (let tick = 0; tick < 210; tick += 1) {
    const step = firstStep + Math.floor(tick / 6);
    const noise = seededRandom(tick + 1);
    harness.tick(
      workers.map((id) => harness.gauge(id, 'cpu.utilization', '1', today(step) + 0.005 * noise())),
      10_000,
    );
  }
  return harness;
}

const servingAfter = (days: number, valueAt: (step: number) => number): BaselinePeriod =>
  learned('worker-1', days, valueAt).season.serving;

describe('a series with a daily pattern', () => {
  test('uses the hour-of-day baseline once that has predicted better for a whole day', () => {
    expect(servingAfter(2, batches(forecastStepsPerDay))).toBe('recent');
    expect(servingAfter(5, batches(forecastStepsPerDay))).toBe('hour-of-day');
  });

  test('raises no signal for what it does every day at this hour', () => {
    expect(afterTraining(1, true).raised('level-high')).not.toEqual([]);
    expect(afterTraining(5, true).changed.filter(({ metric }) => metric === 'cpu.utilization')).toEqual([]);
  });

  test("raises a signal if the daily batch is missing, with this hour's baseline and the peers' median", () => {
    const low = afterTraining(5, false).raised('level-low');
    expect(low.map(({ entity }) => entity.id).toSorted()).toEqual(workers);
    const { numbers, explanation, model } = low[0]!;
    expect(model).toBe('seasonal-z');
    expect(numbers).toMatchObject({ unit: '1', usual: { of: 'hour-of-day' }, peers: { count: 2 } });
    expect(numbers!.usual!.low).toBeGreaterThan(numbers!.value);
    expect(explanation).toMatchObject({
      code: 'level',
      values: {
        metric: 'cpu.utilization',
        numbers: {
          value: between(0.2, 0.3),
          unit: '1',
          usual: { low: expect.any(Number), high: expect.any(Number), of: 'hour-of-day' },
          peers: { count: 2, median: between(0.2, 0.3) },
        },
      },
    });
  });

  test('retains its seasonal baseline across a restart', () => {
    const models = learned('worker-1', 5, batches(forecastStepsPerDay));
    const again = createSeriesModels(models, -1);
    expect(restoreForecastModels(again, serializeForecastModels(models))).toBe(true);
    expect(again.season.standings).toEqual(models.season.standings);
    expect(again.season.serving).toBe('hour-of-day');
  });
});

test('a series with a weekly pattern uses the hour-of-week baseline', () => {
  const ofDay = batches(forecastStepsPerDay);
  // Three hours later on each day of the week.
  const ofWeek = (step: number) => ofDay(step - 180 * (Math.floor(step / forecastStepsPerDay) % 7));
  expect(servingAfter(9, ofWeek)).toBe('hour-of-week');
});

test('a series without seasonality uses the recent baseline, however long its history', () => {
  const noise = seededRandom(7);
  expect(servingAfter(10, () => 0.2 + 0.02 * noise())).toBe('recent');
  let level = 0.2;
  const wandering = () => {
    level += 0.01 * (noise() - 0.5);
    return level;
  };
  expect(servingAfter(10, wandering)).toBe('recent');
});
