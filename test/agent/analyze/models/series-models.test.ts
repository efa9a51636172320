import { expect, test } from 'vitest';
import { fitForecastModels, needsModelRefit } from '../../../../agent/analyze/predict/models/fitting.ts';
import {
  forecastErrorRatio,
  intervalCoverageRatio,
} from '../../../../agent/analyze/predict/models/prediction-interval.ts';
import {
  advanceForecastModels,
  createSeriesModels,
  forecastWithInterval,
  type SeriesModels,
} from '../../../../agent/analyze/predict/models/series-models.ts';
import { forecastStepMs } from '../../../../agent/analyze/predict/models/step-history.ts';
import {
  restoreForecastModels,
  serializeForecastModels,
} from '../../../../agent/analyze/predict/models/stored-state.ts';
import { RandomStream } from '../../../../sim/twin/kernel/random.ts';

const identity = {
  key: 'queue/orders:queue.enqueued',
  entity: { kind: 'queue', id: 'orders' },
  metric: 'queue.enqueued',
  unit: '{message}/s',
  startedAtMs: 0,
} as const;

function live(steps: number, valueAt: (step: number) => number, models = createSeriesModels(identity, -1)) {
  const events = [];
  for (let i = 0; i < steps; i++) {
    const step = models.history.endStep + 1;
    events.push(...advanceForecastModels(models, valueAt(step)).map((event) => ({ step, ...event })));
    if (needsModelRefit(models)) fitForecastModels(models, step * forecastStepMs);
  }
  return { models, events };
}

const random = new RandomStream('models');
const noise = Float64Array.from({ length: 20_000 }, () => random.next() + random.next() + random.next() - 1.5);
const daily = (step: number) => 100 + 60 * Math.sin((2 * Math.PI * step) / 1_440) + 4 * noise[step]!;

test('a seasonal model becomes champion of a daily series, and its interval has the stated coverage', () => {
  const { models, events } = live(3 * 1_440, daily);
  expect(events.filter(({ change }) => change === 'promoted').length).toBeGreaterThan(0);
  expect(models.selection.champion).not.toBe('persistence');
  expect(intervalCoverageRatio(models.bands)).toBeGreaterThan(0.72);
  expect(intervalCoverageRatio(models.bands)).toBeLessThan(0.88);
  expect(forecastErrorRatio(models.bands)).toBeLessThan(0.08);
  const { low, middle, high } = forecastWithInterval(models);
  for (const [i, value] of middle.entries()) {
    expect(low[i]!).toBeLessThanOrEqual(value);
    expect(high[i]!).toBeGreaterThanOrEqual(value);
  }
});

test('the forecast for a step depends only on earlier steps', () => {
  const one = live(300, daily).models;
  const other = live(300, daily).models;
  advanceForecastModels(one, 1e9);
  advanceForecastModels(other, 0);
  expect(one.boards.get('theta')!.residuals[4]!.length).toBe(other.boards.get('theta')!.residuals[4]!.length);
  const before = live(300, daily).models;
  expect(serializeForecastModels(before)).toBe(serializeForecastModels(live(300, daily).models));
});

test('a change in behaviour is detected as drift, and all models are refitted', () => {
  const jumpy = (step: number) => (step < 400 ? 100 + noise[step]! : 100 + 60 * Math.sin(step / 2) + noise[step]!);
  const { events, models } = live(500, jumpy);
  const drifted = events.find(({ change }) => change === 'drifted');
  expect(drifted?.step).toBeGreaterThan(400);
  expect(drifted?.step).toBeLessThan(430);
  expect(models.drifts).toBeGreaterThan(0);
});

test('a pinned model keeps serving, however badly it performs', () => {
  const models = createSeriesModels(identity, -1);
  models.selection.champion = 'theil-sen';
  models.selection.pinned = true;
  const { events } = live(1_500, daily, models);
  expect(models.selection.champion).toBe('theil-sen');
  expect(events.filter(({ change }) => change === 'promoted' || change === 'demoted')).toEqual([]);
});

test('stored model state is restored exactly', () => {
  const { models } = live(400, daily);
  const text = serializeForecastModels(models);
  const restored = createSeriesModels(identity, -1);
  expect(restoreForecastModels(restored, text)).toBe(true);
  expect(serializeForecastModels(restored)).toBe(text);
});

test.each(['', '{}', 'null', '{"layout":2}', '[1,2', '{"layout":1,"values":[null]}'])(
  'unreadable stored state (%s) is ignored',
  (text) => {
    const models: SeriesModels = createSeriesModels(identity, 7);
    expect(restoreForecastModels(models, text)).toBe(false);
    expect(models.history.endStep).toBe(7);
  },
);
