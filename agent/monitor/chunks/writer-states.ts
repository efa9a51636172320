import { growTypedArray } from '../../../model/collections/grow-typed-array.ts';
import type { CompressionPredictor } from './sequence.ts';
import type { IntegerSequenceEncoder } from './sequence-writer.ts';

const full = 0xffff;

/** Saves each series' encoder state between samples, so that one encoder object can serve all series. */
export class ChunkEncoderStates {
  #last = new Float64Array(0);
  #mean = new Float64Array(0);
  #bits = new Uint16Array(0);
  #zeros = new Uint16Array(0);
  #runRate = new Uint8Array(0);
  #sizeRate = new Uint8Array(0);

  grow(slots: number): void {
    this.#last = growTypedArray(this.#last, slots);
    this.#mean = growTypedArray(this.#mean, slots);
    this.#bits = growTypedArray(this.#bits, slots);
    this.#zeros = growTypedArray(this.#zeros, slots);
    this.#runRate = growTypedArray(this.#runRate, slots);
    this.#sizeRate = growTypedArray(this.#sizeRate, slots);
  }

  /**
   * Marks the chunk as full.
   * @param last the newest number in it
   */
  close(slot: number, last: number): void {
    this.#bits[slot] = full;
    this.#last[slot] = last;
  }

  last(slot: number): number {
    return this.#last[slot]!;
  }

  load(slot: number, writer: IntegerSequenceEncoder, predictor: CompressionPredictor, count: number): void {
    writer.predictor = predictor;
    writer.count = count;
    writer.last = this.#last[slot]!;
    writer.mean = this.#mean[slot]!;
    writer.region.at = this.#bits[slot]!;
    writer.zeros = this.#zeros[slot]!;
    writer.runRate = this.#runRate[slot]!;
    writer.sizeRate = this.#sizeRate[slot]!;
  }

  save(slot: number, writer: IntegerSequenceEncoder): void {
    this.#last[slot] = writer.last;
    this.#mean[slot] = writer.mean;
    this.#bits[slot] = writer.region.at;
    this.#zeros[slot] = writer.zeros;
    this.#runRate[slot] = writer.runRate;
    this.#sizeRate[slot] = writer.sizeRate;
  }
}
