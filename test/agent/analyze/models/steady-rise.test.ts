import { expect, test } from 'vitest';
import { buildForecastRecord } from '../../../../agent/analyze/predict/models/forecast-record.ts';
import { advanceForecastModels, createSeriesModels } from '../../../../agent/analyze/predict/models/series-models.ts';

function backlog(values: readonly number[]) {
  const entity = { kind: 'queue', id: 'orders' } as const;
  const models = createSeriesModels({ key: 'orders', entity, metric: 'queue.depth', unit: '', startedAtMs: 0 }, -1);
  for (const value of values) {
    models.writtenAtMs = 1;
    advanceForecastModels(models, value);
  }
  return models;
}

const calm = Array.from({ length: 40 }, (_, minute) => 10 + (minute % 3));
const rising = [...calm, 100, 200, 300, 400, 500, 600];

test('a backlog that has risen for minutes is forecast to rise, and its forecast is renewed at once', () => {
  const models = backlog(rising);
  expect(models.writtenAtMs).toBe(0);
  expect(buildForecastRecord(models, null, 0)?.q50[0]).toBeGreaterThan(1_000);
});

test('the forecast follows no rise that has ended, and none of a calm backlog', () => {
  expect(backlog([...rising, 500]).writtenAtMs).toBe(0);
  expect(backlog(calm).writtenAtMs).toBe(1);
  for (const values of [[...rising, 500], calm])
    expect(buildForecastRecord(backlog(values), null, 0)?.model).not.toBe('recent-rise');
});

test('a pinned model stands', () => {
  const models = backlog(rising);
  models.selection.pinned = true;
  expect(buildForecastRecord(models, null, 0)?.model).toBe(models.selection.champion);
});
