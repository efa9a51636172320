import { describe, expect, test } from 'vitest';
import {
  computeDayProfiles,
  forecastFromDayProfile,
  splitIntoRecentDays,
} from '../../../../agent/analyze/predict/forecast/day-profile.ts';
import { forecastByEnsemble } from '../../../../agent/analyze/predict/forecast/ensemble.ts';
import { solvePositiveDefinite } from '../../../../agent/analyze/predict/forecast/linear-system.ts';
import { ensembleWeightsFromErrors } from '../../../../agent/analyze/predict/forecast/weights.ts';

const rhythm = { season: 24, horizon: 24 };

/** A daily wave of hourly rates around `level`; deterministic. */
function dailyWave(hours: number, level = 100): number[] {
  return Array.from({ length: hours }, (_, hour) => level + 50 * Math.sin((2 * Math.PI * hour) / 24) + (hour % 5));
}

describe('forecast by ensemble', () => {
  test('forecasts a regular daily pattern closely, with an ordered interval', () => {
    const values = dailyWave(24 * 21);
    const forecast = forecastByEnsemble(values.slice(0, 24 * 20), rhythm)!;
    const errors = values.slice(24 * 20).map((value, i) => Math.abs(value - forecast.mean[i]!));
    expect(Math.max(...errors)).toBeLessThan(6);
    expect(forecast.backtestRatio).toBeLessThan(1.05);
    for (let i = 0; i < 24; i++) expect(forecast.q10[i]!).toBeLessThanOrEqual(forecast.q90[i]!);
  });

  test('weights add up to one and the best family comes first', () => {
    const { families } = forecastByEnsemble(dailyWave(24 * 15), rhythm)!;
    expect(families.reduce((sum, { weight }) => sum + weight, 0)).toBeCloseTo(1);
    expect(families[0]!.weight).toBe(Math.max(...families.map(({ weight }) => weight)));
  });

  test.each([
    ['an empty history', []],
    ['less than two days', dailyWave(47)],
    ['nothing but gaps', Array.from({ length: 100 }, () => Number.NaN)],
  ])('abstains from %s', (_name, values) => {
    expect(forecastByEnsemble(values, rhythm)).toBeNull();
  });

  test('gaps, infinities, constants and huge values give finite forecasts', () => {
    const gapped = dailyWave(24 * 10).map((value, i) => (i % 7 === 3 ? Number.NaN : i === 50 ? Infinity : value));
    const histories = [gapped, new Array(240).fill(0), new Array(240).fill(7), dailyWave(240, 1e15)];
    for (const values of histories) {
      const { mean, q10, q90 } = forecastByEnsemble(values, rhythm)!;
      expect([...mean, ...q10, ...q90].every((value) => Number.isFinite(value))).toBe(true);
    }
  });
});

describe('ensemble weights', () => {
  const firstOf = (errors: number[]) => ensembleWeightsFromErrors(errors.map((error) => [error, 10]))[0]!;

  test('the same lead in error earns a high weight if it is consistent, and a lower weight if it may be chance', () => {
    expect(firstOf([7.5, 8.5, 8, 8])).toBeGreaterThan(0.99);
    expect(firstOf([2, 32, 4, 16])).toBeLessThan(0.7);
  });

  test('a single backtest origin does not give one family nearly all the weight', () => {
    expect(firstOf([1])).toBeLessThan(0.9);
  });
});

describe('two days ahead', () => {
  test.each([24, 288, 50])('extrapolates a growth trend on top of the daily pattern, at %i samples a day', (season) => {
    const at = (i: number) => 200 + (10 * i) / season + 50 * Math.sin((2 * Math.PI * i) / season);
    const values = Array.from({ length: 23 * season }, (_, i) => at(i));
    const { mean, families } = forecastByEnsemble(values, { season, horizon: 2 * season })!;
    expect(families[0]!.family).toMatch(/^regression-/);
    expect(Math.max(...mean.map((value, i) => Math.abs(value - at(values.length + i))))).toBeLessThan(2);
  });

  test('a short, constant, negative or exploding series gets a forecast of its own order of magnitude', () => {
    const exploding = Array.from({ length: 160 }, (_, hour) => 2 ** Math.max(0, hour - 150));
    for (const values of [dailyWave(60), new Array(400).fill(3), dailyWave(400, -500), exploding]) {
      const { mean } = forecastByEnsemble(values, { season: 24, horizon: 48 })!;
      expect(Math.max(...mean.map(Math.abs))).toBeLessThan(2_000);
    }
  });
});

describe('symmetric linear systems', () => {
  test('are solved for several right-hand sides', () => {
    const solution = solvePositiveDefinite(Float64Array.of(4, 0, 2, 3), 2, Float64Array.of(8, 4, 7, 2), 2)!;
    expect([...solution].map((x) => Number(x.toFixed(9)))).toEqual([1.25, 1, 1.5, 0]);
  });

  test('that are not positive definite have no solution', () => {
    expect(solvePositiveDefinite(Float64Array.of(0, 0, 0, 0), 2, Float64Array.of(1, 1), 1)).toBeNull();
  });
});

test("a quiet Sunday does not lower Monday's forecast: the last day is compared with the same weekday", () => {
  const season = 96;
  const level = (day: number) => (day % 7 >= 5 ? 40 : 100);
  const values = Float64Array.from({ length: 28 * season }, (_, i) => level(Math.floor(i / season)));
  const days = computeDayProfiles(splitIntoRecentDays(values, season), { memoryDays: 20, sameWeekdayWeight: 40 });
  const persistence = { recentShare: 0, fadeHours: 1, persistentShare: 0.9 };
  const monday = forecastFromDayProfile(values, days, { season, horizon: season }, persistence);
  expect(Math.min(...monday)).toBeGreaterThan(85);
});
