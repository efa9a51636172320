import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  genericAnomalySettings,
  machineAnomalySettings,
  serviceAnomalySettings,
} from '../../../../agent/analyze/algorithms/settings.ts';
import { alertOnSeries } from '../../../../bench/accuracy/cloudmon.ts';
import { scoreMachine } from '../../../../bench/accuracy/multivariate.ts';
import { scoreNabSeries } from '../../../../bench/accuracy/nab.ts';
import { dailyWave, fiveMinutesMs, seededNoise } from './synthetic.ts';

/**
 * A daily wave with a spike, a shift, a gap, a flat range and a change of sample interval, to exercise every scorer.
 */
function anomalousSeries(seed: number): { atMs: Float64Array; values: Float64Array } {
  const rows = 900;
  const noise = seededNoise(seed);
  const values = dailyWave(rows, seed);
  values[Math.floor(noise() * rows)]! += 80;
  values[Math.floor(noise() * rows)] = Number.NaN;
  const shiftAt = Math.floor(noise() * rows);
  for (let i = shiftAt; i < rows; i++) values[i]! += 15;
  values.fill(values[600]!, 600, 640);
  return { atMs: Float64Array.from(values, (_, i) => (i + Math.max(0, i - 400)) * fiveMinutesMs), values };
}

const cuts = fc.record({ seed: fc.integer({ min: 1, max: 1e6 }), cut: fc.integer({ min: 0, max: 900 }) });

describe('truncating the input changes no result before the cut', () => {
  test('novelty scores of a single series', async () => {
    await fc.assert(
      fc.property(cuts, ({ seed, cut }) => {
        const { atMs, values } = anomalousSeries(seed);
        const whole = scoreNabSeries('s', { atMs, values }, genericAnomalySettings).scores;
        const part = scoreNabSeries(
          's',
          { atMs: atMs.slice(0, cut), values: values.slice(0, cut) },
          genericAnomalySettings,
        );
        expect(part.scores).toEqual(whole.slice(0, cut));
      }),
      { numRuns: 15, seed: 1 },
    );
  });

  test('scores and alerts of a service series', async () => {
    await fc.assert(
      fc.property(cuts, ({ seed, cut }) => {
        const { atMs, values } = anomalousSeries(seed);
        const whole = alertOnSeries('s', { atMs, values }, serviceAnomalySettings);
        const part = alertOnSeries(
          's',
          { atMs: atMs.slice(0, cut), values: values.slice(0, cut) },
          serviceAnomalySettings,
        );
        expect(part.scores).toEqual(whole.scores.slice(0, cut));
        expect(part.levels).toEqual(whole.levels.slice(0, cut));
        expect(part.alerts!.map((each) => each.firstRow)).toEqual(
          whole.alerts!.filter((each) => each.firstRow < cut).map((each) => each.firstRow),
        );
      }),
      { numRuns: 15, seed: 2 },
    );
  });

  test('scores of machine metrics', async () => {
    const settings = machineAnomalySettings;
    const train = [1, 2, 3, 4].map((seed) => dailyWave(600, seed));
    await fc.assert(
      fc.property(cuts, ({ seed, cut }) => {
        const test = [1, 2, 3, 4].map((each) => anomalousSeries(seed + each).values);
        const whole = scoreMachine('m', train, test, settings);
        const part = scoreMachine(
          'm',
          train,
          test.map((column) => column.slice(0, cut)),
          settings,
        );
        expect(part.scores).toEqual(whole.scores.slice(0, cut));
        expect(part.levels).toEqual(whole.levels.slice(0, cut));
      }),
      { numRuns: 8, seed: 3 },
    );
  });

  test('the scores vary, so the comparison is not trivial', () => {
    const { atMs, values } = anomalousSeries(5);
    expect(new Set(alertOnSeries('s', { atMs, values }, serviceAnomalySettings).scores).size).toBeGreaterThan(100);
  });
});
