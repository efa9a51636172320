import { widened } from '../../../model/widened.ts';
import type { Foresight } from './sequence.ts';
import type { SequenceWriter } from './sequence-writer.ts';

const full = 0xffff;

/** What the writers of all open chunks must know to go on, one place per sequence. */
export class WriterStates {
  #last = new Float64Array(0);
  #mean = new Float64Array(0);
  #bits = new Uint16Array(0);
  #zeros = new Uint16Array(0);
  #runRate = new Uint8Array(0);
  #sizeRate = new Uint8Array(0);

  grow(places: number): void {
    this.#last = widened(this.#last, places);
    this.#mean = widened(this.#mean, places);
    this.#bits = widened(this.#bits, places);
    this.#zeros = widened(this.#zeros, places);
    this.#runRate = widened(this.#runRate, places);
    this.#sizeRate = widened(this.#sizeRate, places);
  }

  /** Nothing fits into the chunk any more. @param last the newest number in it */
  close(place: number, last: number): void {
    this.#bits[place] = full;
    this.#last[place] = last;
  }

  last(place: number): number {
    return this.#last[place]!;
  }

  load(place: number, writer: SequenceWriter, foresight: Foresight, count: number): void {
    writer.foresight = foresight;
    writer.count = count;
    writer.last = this.#last[place]!;
    writer.mean = this.#mean[place]!;
    writer.region.at = this.#bits[place]!;
    writer.zeros = this.#zeros[place]!;
    writer.runRate = this.#runRate[place]!;
    writer.sizeRate = this.#sizeRate[place]!;
  }

  save(place: number, writer: SequenceWriter): void {
    this.#last[place] = writer.last;
    this.#mean[place] = writer.mean;
    this.#bits[place] = writer.region.at;
    this.#zeros[place] = writer.zeros;
    this.#runRate[place] = writer.runRate;
    this.#sizeRate[place] = writer.sizeRate;
  }
}
