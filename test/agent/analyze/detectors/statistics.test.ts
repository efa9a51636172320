import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { medianAndMad } from '../../../../agent/analyze/detectors/statistics.ts';
import { quantileOfSorted } from '../../../../model/statistics.ts';

test('the median and deviation match those computed by sorting', async () => {
  const bySorting = (values: readonly number[]) => quantileOfSorted(Float64Array.from(values).sort(), 0.5);
  const value = fc.oneof(fc.integer({ min: -3, max: 3 }), fc.double({ min: -1e9, max: 1e9, noNaN: true }));
  await fc.assert(
    fc.property(fc.array(value, { minLength: 1, maxLength: 300, size: 'max' }), (values) => {
      const { center, deviation } = medianAndMad(values);
      expect(center + 0).toBe(bySorting(values) + 0);
      expect(deviation).toBe(bySorting(values.map((one) => Math.abs(one - center))));
    }),
  );
});

test('an empty list has NaN as its median and deviation', () => {
  expect(medianAndMad([])).toEqual({ center: Number.NaN, deviation: Number.NaN });
});
