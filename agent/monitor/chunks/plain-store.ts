import { growTypedArray } from '../../../model/collections/grow-typed-array.ts';
import {
  ChunkStore,
  createSampleBuffer,
  ensureSampleCapacity,
  type SampleBuffer,
  type SampleColumns,
} from './chunks.ts';

/** Number of newest samples per series that are never compressed; most reads need no more. */
export const uncompressedSampleCount = 6;
/** A store of up to this many series compresses nothing. At 720 samples each, they take 64 MB. */
export const plainSeriesMax = 5_000;
/** Samples are dropped in groups of this size, as whole chunks are. */
const groupSamples = 32;

/**
 * Uncompressed sample storage with the methods of `ChunkStore`. In a small cluster, compression saves little memory
 * and costs a tenth of every tick.
 */
export class PlainStore {
  readonly #series: SampleBuffer[] = [];

  grow(series: number): void {
    while (this.#series.length < series) this.#series.push(createSampleBuffer());
  }

  /** The samples themselves. The caller may use the `uncompressedSampleCount` places after them until the next append. */
  samplesOf(id: number): SampleBuffer {
    return this.#series[id]!;
  }

  append(id: number, from: SampleColumns, at: number): void {
    const samples = this.#series[id]!;
    const { length } = samples;
    if (length + uncompressedSampleCount >= samples.atMs.length) {
      const capacity = samples.atMs.length + Math.max(2 * groupSamples, length >> 3);
      samples.atMs = growTypedArray(samples.atMs, capacity);
      samples.values = growTypedArray(samples.values, capacity);
    }
    samples.atMs[length] = from.atMs[at]!;
    samples.values[length] = from.values[at]!;
    samples.length += 1;
  }

  firstCount(id: number): number {
    return Math.min(groupSamples, this.#series[id]!.length);
  }

  dropFirst(id: number): void {
    const samples = this.#series[id]!;
    const count = this.firstCount(id);
    samples.atMs.copyWithin(0, count, samples.length);
    samples.values.copyWithin(0, count, samples.length);
    samples.length -= count;
  }

  lastValue(id: number): number {
    const { values, length } = this.#series[id]!;
    return values[length - 1]!;
  }

  lastAtMs(id: number): number {
    const { atMs, length } = this.#series[id]!;
    return atMs[length - 1]!;
  }

  firstAtMs(id: number): number {
    return this.#series[id]!.atMs[0]!;
  }

  /** Reads samples starting with the group that contains `fromMs`, so some may be older. */
  read(id: number, fromMs: number, out: SampleBuffer, enough = Number.POSITIVE_INFINITY): void {
    const { atMs, values, length } = this.#series[id]!;
    let from = 0;
    while (from + groupSamples < length && atMs[from + groupSamples]! <= fromMs) from += groupSamples;
    out.length = Math.min(enough, length - from);
    ensureSampleCapacity(out, out.length);
    out.atMs.set(atMs.subarray(from, from + out.length));
    out.values.set(values.subarray(from, from + out.length));
  }

  takeFrom(id: number, fromMs: number, out: SampleBuffer): void {
    this.read(id, fromMs, out);
    this.#series[id]!.length -= out.length;
  }

  clear(id: number): void {
    this.#series[id] = createSampleBuffer();
  }

  /** Returns the same samples in compressed storage. */
  compressed(): ChunkStore {
    const chunks = new ChunkStore();
    chunks.grow(this.#series.length);
    for (const [id, samples] of this.#series.entries()) {
      for (let i = 0; i < samples.length; i += 1)
        chunks.append(id, samples, i, Math.min(samples.length, i + uncompressedSampleCount));
    }
    return chunks;
  }
}
