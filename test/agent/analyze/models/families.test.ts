import { expect, test } from 'vitest';
import { builtInForecasters } from '../../../../agent/analyze/predict/models/families.ts';
import type { MinuteSeries } from '../../../../agent/analyze/predict/models/family.ts';

const day = 1_440;
const ahead = [1, 5, 15, 30, 60];

function seriesOf(length: number, valueAt: (step: number) => number): MinuteSeries {
  return { values: Float64Array.from({ length }, (_, step) => valueAt(step)), endStep: length - 1 };
}

/** Largest relative error over all forecast horizons. */
function worstError(name: string, series: MinuteSeries, valueAt: (step: number) => number): number {
  const family = builtInForecasters.find((one) => one.name === name)!;
  const predicted = family.forecast(series, family.fit?.(series) ?? null, ahead)!;
  const errors = ahead.map((steps, i) => {
    const actual = valueAt(series.endStep + steps);
    return Math.abs(predicted[i]! - actual) / Math.abs(actual);
  });
  return Math.max(...errors);
}

test.each(builtInForecasters.map(({ name }) => name))('%s forecasts a constant exactly', (name) => {
  expect(
    worstError(
      name,
      seriesOf(3 * day, () => 40),
      () => 40,
    ),
  ).toBeLessThan(1e-6);
});

test.each(['theil-sen', 'theta', 'lag-regression'])('%s follows a straight line', (name) => {
  const rising = (step: number) => 1_000 + 3 * step;
  expect(worstError(name, seriesOf(600, rising), rising)).toBeLessThan(0.05);
});

test.each(['seasonal-naive', 'holt-winters', 'day-week-profile', 'lag-regression'])(
  '%s follows a daily pattern',
  (name) => {
    const daily = (step: number) => 100 + 60 * Math.sin((2 * Math.PI * step) / day);
    // At the steepest hour of the day, the persistence forecast is off by about 15 %.
    const series = seriesOf(3 * day, daily);
    expect(worstError('persistence', series, daily)).toBeGreaterThan(0.13);
    expect(worstError(name, series, daily)).toBeLessThan(0.06);
  },
);

test('with its minimum history, every family returns finite values or abstains', () => {
  for (const family of builtInForecasters) {
    const short = seriesOf(family.stepsMin, (step) => 10 + (step % 7));
    const predicted = family.forecast(short, family.fit?.(short) ?? null, ahead);
    if (predicted !== null) expect([...predicted].every(Number.isFinite)).toBe(true);
  }
});
