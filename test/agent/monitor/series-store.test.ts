import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  allSeries,
  appendSample,
  clockSkewMsMax,
  createSeriesStore,
  findSeries,
  lastSampleValue,
  type SeriesStore,
  takeEvictedSeries,
  takeUpdatedSeries,
} from '../../../agent/monitor/series-store.ts';
import {
  counterIncrease,
  newestSampleAgeMs,
  ratePerSecond,
  readSeriesWindow,
  sampleCompletenessRatio,
} from '../../../agent/monitor/series-window.ts';
import type { MetricSample } from '../../../model/observation.ts';

const hourMs = 3_600_000;
const entity = { kind: 'instance', id: 'worker-1' } as const;
const sample = (observedAtMs: number, value: number, more: Partial<MetricSample> = {}): MetricSample => ({
  kind: 'metric',
  source: 'test',
  observedAtMs,
  entity,
  name: 'memory.usage',
  unit: 'By',
  type: 'gauge',
  value,
  ...more,
});
/** Appends a sample that is not from the future. */
const append = (store: SeriesStore, one: MetricSample) => appendSample(store, one, 100_000);
const storeOf = (samplesPerSeries = 8, maxSeries = 4) => createSeriesStore({ samplesPerSeries, maxSeries });

describe('the series store', () => {
  test('inserts a late sample in time order', () => {
    const store = storeOf();
    append(store, sample(1_000, 1));
    append(store, sample(3_000, 3));
    expect(append(store, sample(2_000, 2))).toBe('reordered');
    expect([...readSeriesWindow(store, 0, 0).values]).toEqual([1, 2, 3]);
  });

  test('overwrites a sample with the same timestamp, and reports a duplicate', () => {
    const store = storeOf();
    append(store, sample(1_000, 1));
    expect(append(store, sample(1_000, 9))).toBe('duplicate');
    expect(lastSampleValue(store, 0)).toBe(9);
  });

  test('keeps the newest samples when the ring is full, and refuses what is older than all of them', () => {
    const store = storeOf(3);
    for (const at of [1, 2, 3, 4, 5]) append(store, sample(at * 1_000, at));
    expect([...readSeriesWindow(store, 0, 0).values]).toEqual([3, 4, 5]);
    expect(append(store, sample(500, 0))).toBe('too-late');
  });

  test('refuses NaN, infinity and a changed unit', () => {
    const store = storeOf();
    append(store, sample(1_000, 1));
    expect(append(store, sample(2_000, Number.NaN))).toBe('not-a-number');
    expect(append(store, sample(2_000, Number.POSITIVE_INFINITY))).toBe('not-a-number');
    expect(append(store, sample(2_000, 1, { unit: 'MiBy' }))).toBe('unit-changed');
    expect(lastSampleValue(store, 0)).toBe(1);
  });

  test("drops future samples once the source's clock is corrected", () => {
    const store = storeOf();
    const nowMs = 1_000_000;
    appendSample(store, sample(nowMs + clockSkewMsMax, 1), nowMs);
    appendSample(store, sample(Date.UTC(2100, 0), 9), nowMs);
    appendSample(store, sample(nowMs, 2), nowMs);
    expect([...readSeriesWindow(store, 0, 0).values]).toEqual([2, 1]);
  });

  test("drops future samples after the agent's clock is set back", () => {
    const store = storeOf();
    for (const at of [1, 2, 3]) appendSample(store, sample(at * 3_600_000, at), 3 * 3_600_000);
    expect(appendSample(store, sample(2 * 3_600_000 + 1, 8), 2 * 3_600_000)).toBe('stored');
    expect([...readSeriesWindow(store, 0, 0).values]).toEqual([1, 2, 8]);
  });

  test('refuses a new series at its limit, and still accepts samples for existing ones', () => {
    const store = storeOf(4, 2);
    for (const id of ['a', 'b']) append(store, sample(1_000, 1, { entity: { kind: 'node', id } }));
    expect(append(store, sample(1_000, 1, { entity: { kind: 'node', id: 'c' } }))).toBe('full');
    expect(append(store, sample(2_000, 2, { entity: { kind: 'node', id: 'a' } }))).toBe('stored');
  });

  test('preserves its data while its columns grow', () => {
    const store = createSeriesStore({ samplesPerSeries: 4, maxSeries: 1_000 });
    for (let i = 0; i < 500; i += 1) append(store, sample(1_000, i, { entity: { kind: 'node', id: `n${i}` } }));
    for (let i = 0; i < 500; i += 1) {
      expect(lastSampleValue(store, findSeries(store, { kind: 'node', id: `n${i}` }, 'memory.usage')!)).toBe(i);
    }
  });

  test('counts a reset of a counter as a start from zero', () => {
    const store = storeOf();
    const counter = (at: number, value: number) => sample(at, value, { type: 'counter' });
    for (const [at, value] of [
      [0, 100],
      [10_000, 150],
      [20_000, 30],
      [30_000, 50],
    ] as const)
      append(store, counter(at, value));
    expect(counterIncrease(store, 0, 0)).toEqual({ increase: 100, overMs: 30_000 });
    expect(ratePerSecond(store, 0, 30_000, 30_000)).toBeCloseTo(100 / 30);
  });

  test('has a rate while the next sample is on its way, and none once samples have stopped', () => {
    const store = storeOf();
    for (const atMs of [15_000, 30_000, 45_000]) append(store, sample(atMs, atMs / 100, { type: 'counter' }));
    expect([46_000, 74_000, 80_000].map((nowMs) => ratePerSecond(store, 0, nowMs, 10_000))).toEqual([10, 10, null]);
  });

  test('reports the freshness and completeness of a series', () => {
    const store = storeOf(100);
    for (let at = 0; at <= 50_000; at += 1_000) if (at < 20_000 || at >= 30_000) append(store, sample(at, at));
    expect(newestSampleAgeMs(store, 0, 52_000)).toBe(2_000);
    expect(sampleCompletenessRatio(store, 0, 50_000, 20_000)).toBe(1);
    expect(sampleCompletenessRatio(store, 0, 50_000, 40_000)).toBeCloseTo(0.78, 1);
  });

  test('retains hourly means for four weeks, as rates for counters', () => {
    const store = createSeriesStore({ maxSeries: 2, samplesPerSeries: 12 });
    const tenMinutesMs = hourMs / 6;
    for (let i = 0; i < 6 * 24 * 40; i += 1) {
      const atMs = i * tenMinutesMs;
      appendSample(store, sample(atMs, Math.floor(i / 6) + (i % 2)), atMs);
      appendSample(store, sample(atMs, 1_200 * i, { name: 'network.errors', type: 'counter' }), atMs);
    }
    const [level, rate] = [store.hourly.read(0), store.hourly.read(1)];
    expect(level.hours.length).toBeGreaterThanOrEqual(28 * 24);
    expect(level.hours.length).toBeLessThan(40 * 24);
    const off = level.means.map((mean, i) => Math.abs(mean - level.hours[i]! - 0.5));
    expect(Math.max(...off)).toBeLessThanOrEqual(0.5);
    expect(new Set(rate.means)).toEqual(new Set([2]));
  });

  test('accepts a backfill that arrives after current samples', () => {
    const store = createSeriesStore({ maxSeries: 1, samplesPerSeries: 720 });
    const nowMs = 1_000 * hourMs;
    appendSample(store, sample(nowMs, 7), nowMs);
    for (let hour = 400; hour < 1_000; hour += 1) {
      expect(appendSample(store, sample(hour * hourMs, hour), nowMs)).toBe('reordered');
    }
    const { hours, means } = store.hourly.read(0);
    expect([...hours.slice(0, 3)]).toEqual([400, 401, 402]);
    expect(means).toEqual(hours);
    expect(readSeriesWindow(store, 0, 0).values.length).toBe(601);
  });

  test('reuses the slot of a series that has been idle for an hour', () => {
    const store = storeOf(8, 2);
    const of = (id: string, atMs: number) => sample(atMs, 1, { entity: { kind: 'node', id } });
    for (const id of ['a', 'b']) appendSample(store, of(id, 0), 0);
    appendSample(store, of('b', hourMs), hourMs);
    const nowMs = hourMs + 60_000;
    expect(appendSample(store, of('c', nowMs), nowMs)).toBe('full');
    expect(takeEvictedSeries(store)).toEqual([0]);
    expect(appendSample(store, of('c', nowMs), nowMs)).toBe('stored');
    expect(allSeries(store).map(({ entity }) => entity.id)).toEqual(['c', 'b']);
    expect(findSeries(store, { kind: 'node', id: 'a' }, 'memory.usage')).toBe(null);
  });

  test('returns each updated series once', () => {
    const store = storeOf();
    append(store, sample(1_000, 1));
    append(store, sample(2_000, 1));
    expect(takeUpdatedSeries(store)).toEqual([0]);
    expect(takeUpdatedSeries(store)).toEqual([]);
  });

  test('whatever the order of arrival, holds the samples in time order', async () => {
    await fc.assert(
      fc.property(fc.uniqueArray(fc.integer({ min: 0, max: 1_000 }), { maxLength: 30 }), (times) => {
        const store = storeOf(64);
        for (const at of times) append(store, sample(at, at));
        expect(times.length === 0 ? [] : [...readSeriesWindow(store, 0, 0).values]).toEqual(
          times.toSorted((a, b) => a - b),
        );
      }),
    );
  });
});
