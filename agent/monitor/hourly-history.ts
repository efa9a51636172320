import { growTypedArray } from '../../model/collections/grow-typed-array.ts';
import { hourMs } from '../../model/time.ts';
import { ChunkStore, createSampleBuffer } from './chunks/chunks.ts';
import type { SeriesId } from './series-index.ts';

/** Hourly means are kept for four weeks. */
const retentionHours = 672;
/** Significant digits stored per mean; enough for a level that varies by a few percent. */
const digits = 3;

/** Means per hour of one series, in time order; hours without samples are left out. A counter has its rate per second. */
export interface HourlyMeans {
  /** Number of the hour since 1970. */
  readonly hours: Float64Array;
  readonly means: Float64Array;
}

const read = createSampleBuffer();
/** Reused, because a backfill stores millions of means. */
const one = { atMs: new Float64Array(1), values: new Float64Array(1) };

/** Hourly means of every series for the last four weeks, at about one byte per hour. */
export class HourlyHistory {
  readonly #chunks = new ChunkStore();
  /** Per series: the current hour, and the weighted sum over it. */
  #hour = new Uint32Array(0);
  #sum = new Float64Array(0);
  #weight = new Float32Array(0);
  /**
   * Each series' row in the chunk store; 0 until its first hour is complete. Rows are allocated late because many
   * series live less than an hour.
   */
  #row = new Uint32Array(0);
  #rows = 0;
  readonly #freeRows: number[] = [];

  grow(series: number): void {
    this.#hour = growTypedArray(this.#hour, series);
    this.#sum = growTypedArray(this.#sum, series);
    this.#weight = growTypedArray(this.#weight, series);
    this.#row = growTypedArray(this.#row, series);
  }

  /**
   * Adds a sample, which must be the newest of its series.
   * @param weight 1 for a gauge; for a counter, the seconds that the increase covers
   */
  add(id: SeriesId, atMs: number, amount: number, weight: number): void {
    const hour = Math.floor(atMs / hourMs);
    if (hour !== this.#hour[id]) this.#finish(id, hour);
    this.#sum[id]! += amount;
    this.#weight[id]! += weight;
  }

  #finish(id: SeriesId, next: number): void {
    const weight = this.#weight[id]!;
    if (weight > 0 && next > this.#hour[id]!) this.#keep(id, this.#hour[id]!, this.#sum[id]! / weight);
    this.#hour[id] = next;
    this.#sum[id] = 0;
    this.#weight[id] = 0;
  }

  #keep(id: SeriesId, hour: number, mean: number): void {
    const row = this.#row[id]! === 0 ? this.#addRow(id) : this.#row[id]!;
    if (this.#chunks.firstCount(row) > 0 && this.#chunks.lastAtMs(row) >= hour) return;
    one.atMs[0] = hour;
    one.values[0] = Number(mean.toPrecision(digits));
    this.#chunks.append(row, one, 0, 1);
    this.#chunks.dropBefore(row, hour - retentionHours);
  }

  #addRow(id: SeriesId): number {
    const row = this.#freeRows.pop() ?? ++this.#rows;
    if (row >= this.#chunks.capacity) this.#chunks.grow(Math.ceil(1.25 * row) + 64);
    this.#row[id] = row;
    return row;
  }

  /** Returns the completed hours. */
  read(id: SeriesId): HourlyMeans {
    const row = this.#row[id]!;
    if (row === 0) return { hours: new Float64Array(0), means: new Float64Array(0) };
    this.#chunks.read(row, 0, read);
    return { hours: read.atMs.slice(0, read.length), means: read.values.slice(0, read.length) };
  }

  clear(id: SeriesId): void {
    const row = this.#row[id]!;
    if (row !== 0) {
      this.#chunks.clear(row);
      this.#freeRows.push(row);
    }
    for (const column of [this.#hour, this.#sum, this.#weight, this.#row]) column[id] = 0;
  }
}
