import { expect, test } from 'vitest';
import { backfillFromHourlyMeans } from '../../../../agent/analyze/predict/models/backfill-steps.ts';
import {
  createMinuteHistory,
  forecastStepsPerDay,
  minuteHistoryValues,
} from '../../../../agent/analyze/predict/models/step-history.ts';

/** Hourly load that peaks at noon, for `days` days that end with hour `end`. */
function daily(days: number, end: number) {
  const hours = Float64Array.from({ length: days * 24 }, (_, i) => end + 1 - days * 24 + i);
  return { hours, means: hours.map((hour) => 100 - 10 * Math.abs((hour % 24) - 12)) };
}

test('weeks of hourly means backfill approximate values for every minute of the last eight days', () => {
  const endHour = 24 * 1_000 - 1;
  const history = createMinuteHistory((endHour + 1) * 60 + 30);
  backfillFromHourlyMeans(history, daily(28, endHour));
  const steps = minuteHistoryValues(history);
  expect(steps).toHaveLength(8 * forecastStepsPerDay);
  const atNoon = steps.length - 1 - (history.endStep - ((endHour - 11) * 60 + 30));
  expect(steps[atNoon]).toBeCloseTo(100, 0);
  expect(steps[atNoon - forecastStepsPerDay]).toBeCloseTo(100, 0);
  expect(steps[atNoon + 6 * 60]).toBeCloseTo(40, 0);
});

test('hourly history that ended long ago backfills nothing', () => {
  const history = createMinuteHistory(24 * 1_000 * 60);
  backfillFromHourlyMeans(history, daily(7, 24 * 999));
  expect(history.length).toBe(0);
});
