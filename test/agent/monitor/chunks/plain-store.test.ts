import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ChunkStore } from '../../../../agent/monitor/chunks/chunks.ts';
import { PlainStore, plainSeriesMax } from '../../../../agent/monitor/chunks/plain-store.ts';
import { appendSample, createSeriesStore, type SeriesStore } from '../../../../agent/monitor/series-store.ts';
import { readSeriesWindow, unchangedSinceMs } from '../../../../agent/monitor/series-window.ts';

function append(store: SeriesStore, id: number, observedAtMs: number, value: number, nowMs = observedAtMs) {
  const entity = { kind: 'instance', id: `worker-${id}` } as const;
  const labels = { kind: 'metric', source: 'test', name: 'memory.usage', unit: 'By', type: 'gauge' } as const;
  return appendSample(store, { ...labels, entity, observedAtMs, value }, nowMs);
}

test('plain and compressed storage read the same after late, repeated and expired samples', async () => {
  const samples = fc.array(fc.tuple(fc.nat(50), fc.nat(3)), { minLength: 200, maxLength: 400 });
  await fc.assert(
    fc.property(samples, (some) => {
      const plain = createSeriesStore({ maxSeries: 1, samplesPerSeries: 100 });
      const compressed = { ...createSeriesStore(plain.options), chunks: new ChunkStore() };
      const [ours, theirs] = [plain, compressed].map((store) =>
        some.map(([late, value], i) => [
          append(store, 0, 1_000 * (100 + i - late), value, 1e9),
          readSeriesWindow(store, 0, 1_000 * (i - 2 * late)).values.join(),
          unchangedSinceMs(store, 0),
        ]),
      );
      expect(ours).toEqual(theirs);
    }),
    { numRuns: 20 },
  );
});

test('a store that outgrows plain storage keeps its samples', () => {
  const store = createSeriesStore({ maxSeries: 2 * plainSeriesMax, samplesPerSeries: 720 });
  const values = Array.from({ length: 200 }, (_, i) => Math.sin(i));
  for (const [i, value] of values.entries()) append(store, 0, 1_000 * i, value);
  for (let id = 1; id < plainSeriesMax; id += 1) append(store, id, 200_000, 1);
  expect(store.chunks).toBeInstanceOf(PlainStore);
  append(store, plainSeriesMax, 200_000, 1);
  expect(store.chunks).toBeInstanceOf(ChunkStore);
  append(store, 0, 200_000, 7);
  expect([...readSeriesWindow(store, 0, 0).values]).toEqual([...values, 7]);
});
