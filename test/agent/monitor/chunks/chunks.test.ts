import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ChunkStore, createSampleBuffer } from '../../../../agent/monitor/chunks/chunks.ts';

function readAll(chunks: ChunkStore, id: number): [number, number][] {
  const out = createSampleBuffer();
  chunks.read(id, 0, out);
  return Array.from({ length: out.length }, (_, i) => [out.atMs[i]!, out.values[i]!]);
}

/** Intervals between timestamps: regular, with jitter, or with gaps. */
const stepMs = fc.oneof(
  { weight: 20, arbitrary: fc.constant(5_000) },
  { weight: 5, arbitrary: fc.integer({ min: 4_990, max: 5_010 }) },
  { weight: 1, arbitrary: fc.integer({ min: 1, max: 2 ** 40 }) },
);

/** A typical telemetry value, or occasionally an arbitrary one. */
const value = fc.oneof(
  { weight: 10, arbitrary: fc.integer({ min: 4_000, max: 4_100 }).map((whole) => whole / 100) },
  { weight: 10, arbitrary: fc.constant(0) },
  { weight: 5, arbitrary: fc.integer({ min: 0, max: 2 ** 20 }).map((pages) => pages * 4_096) },
  { weight: 3, arbitrary: fc.integer() },
  { weight: 1, arbitrary: fc.double() },
  { weight: 1, arbitrary: fc.constantFrom(Number.NaN, -0, Number.POSITIVE_INFINITY, Number.MIN_VALUE, 2 ** 53) },
);

/** Samples in runs, each with one kind of value. */
const samples = fc
  .array(
    fc.oneof(
      fc.array(fc.tuple(stepMs, value), { maxLength: 100 }),
      fc.tuple(value, fc.integer({ max: 700, min: 1 })).map(([one, times]) => Array(times).fill([5_000, one])),
      fc.array(fc.tuple(stepMs, fc.double()), { maxLength: 60 }),
      fc.array(
        fc.tuple(
          stepMs,
          fc.integer({ min: -50, max: 50 }).map((whole) => whole / 10),
        ),
        { maxLength: 900 },
      ),
    ),
    { minLength: 1, maxLength: 5 },
  )
  .map((runs) => {
    let atMs = 0;
    return (runs.flat() as [number, number][]).flatMap(([step, one]): [number, number][] => {
      atMs += step;
      return atMs < 2 ** 42 ? [[atMs, one]] : [];
    });
  });

test('reads back exactly the samples that were appended to each series', async () => {
  await fc.assert(
    fc.property(fc.array(samples, { minLength: 1, maxLength: 3 }), (all) => {
      const chunks = new ChunkStore();
      chunks.grow(all.length);
      const longest = Math.max(...all.map(({ length }) => length));
      const columns = all.map((one) => ({
        atMs: Float64Array.from(one, ([atMs]) => atMs),
        values: Float64Array.from(one, ([, value]) => value),
      }));
      for (let i = 0; i < longest; i += 1) {
        columns.forEach((one, id) => {
          if (i < one.atMs.length) chunks.append(id, one, i, i + 7);
        });
      }
      expect(all.map((_, id) => readAll(chunks, id))).toStrictEqual(all);
    }),
    // biome-ignore format: the second value needs nine decimals, with which the first overflows
    { numRuns: 40, examples: [[[[[5_000, 4_505_600], [10_000, 1_978_619.361920786]]]]] },
  );
});
