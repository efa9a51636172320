import { createSampleBuffer, ensureSampleCapacity } from '../../monitor/chunks/chunks.ts';
import type { SampleView, SeriesWindow } from '../../monitor/series-window.ts';
import { medianOfRange } from './statistics.ts';

/** The most by which a sample exceeds an earlier one. No part of the window has grown by more. */
export function largestRise({ values, from, end }: SampleView): number {
  let lowest = Number.POSITIVE_INFINITY;
  let rise = 0;
  for (let i = from; i < end; i += 1) {
    const value = values[i]!;
    if (value < lowest) lowest = value;
    else if (value - lowest > rise) rise = value - lowest;
  }
  return rise;
}

export function highestOfNewest({ values, from, end }: SampleView, count: number): number {
  let highest = Number.NEGATIVE_INFINITY;
  for (let i = Math.max(from, end - count); i < end; i += 1) highest = Math.max(highest, values[i]!);
  return highest;
}

const scratch = createSampleBuffer();

/**
 * Returns a copy of the samples up to `toMs` that survives further store reads, until the next call. Allocating arrays
 * would cost more than the fit.
 */
export function copyToScratch({ atMs, values, from, end }: SampleView, toMs: number): SeriesWindow {
  ensureSampleCapacity(scratch, end - from);
  let count = 0;
  for (; from + count < end && atMs[from + count]! <= toMs; count += 1) {
    scratch.atMs[count] = atMs[from + count]!;
    scratch.values[count] = values[from + count]!;
  }
  return { atMs: scratch.atMs.subarray(0, count), values: scratch.values.subarray(0, count) };
}

export function windowSince({ atMs, values }: SeriesWindow, fromMs: number): SeriesWindow {
  let from = 0;
  while (from < atMs.length && atMs[from]! < fromMs) from += 1;
  return { atMs: atMs.subarray(from), values: values.subarray(from) };
}

/** Compares both ends of the window to skip the fit if nothing has grown, which is the common case. */
export function hasGrown(values: Float64Array, growthMin: number): boolean {
  const { length } = values;
  const third = Math.max(3, Math.floor(length / 3));
  return medianOfRange(values, length - third, length) - medianOfRange(values, 0, third) > growthMin;
}
