import type { Block } from './block-pool.ts';

/** Samples of one chunk as they came out of it: a time, its value, the next time. */
type Unpacked = number[];

/** About 12 MB. A cluster of some hundred instances is looked at from these alone. */
const samplesMax = 500_000;
/** With more series than this, a chunk would be forgotten before it is read again. */
export const largeFrom = 5_000;

/**
 * The chunks that were read lately, as they are unpacked. Every tick looks at the same minutes of the same series, of which only
 * the newest sample is new.
 */
export class UnpackedChunks {
  readonly #chunks = new Map<Block, Unpacked>();
  /** Samples that came in since all were last forgotten. */
  #taken = 0;

  /** Undefined unless it is known with all of its samples. */
  get(block: Block, count: number): Unpacked | undefined {
    const known = this.#chunks.get(block);
    return known?.length === 2 * count ? known : undefined;
  }

  keep(block: Block, atMs: Float64Array, values: Float64Array): void {
    this.#makeRoom(atMs.length);
    const chunk: Unpacked = [];
    for (let i = 0; i < atMs.length; i += 1) chunk.push(atMs[i]!, values[i]!);
    this.#chunks.set(block, chunk);
  }

  /** The chunk, which may have moved, was given one more sample. */
  add(from: Block, to: Block, atMs: number, value: number): void {
    const chunk = this.#chunks.get(from);
    if (chunk === undefined) return;
    chunk.push(atMs, value);
    this.#taken += 1;
    if (from === to) return;
    this.#chunks.delete(from);
    this.#chunks.set(to, chunk);
  }

  /** Most of what has gathered is of minutes at which nobody looks any more; the rest is back with the next look. */
  #makeRoom(samples: number): void {
    this.#taken += samples;
    if (this.#taken <= samplesMax) return;
    this.#chunks.clear();
    this.#taken = samples;
  }

  forget(block: Block): void {
    this.#chunks.delete(block);
  }
}
