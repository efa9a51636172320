import { widened } from '../../../model/widened.ts';
import { type Block, BlockPool, sizesMax, startOf, wordsOf } from './block-pool.ts';
import {
  type ChunkHeader,
  countOf,
  firstAtMs,
  headerWords,
  nextOf,
  readHeader,
  samplesMax,
  writeHeader,
} from './chunk-header.ts';
import { bitByBit, fromWhole, type Scale, scaleFor, toWhole } from './decimal-scale.ts';
import { foresightFor } from './foresight-for.ts';
import { type Foresight, foresights, joinHalves, rawBits } from './sequence.ts';
import { SequenceReader } from './sequence-reader.ts';
import { SequenceWriter } from './sequence-writer.ts';
import { largeFrom, UnpackedChunks } from './unpacked-chunks.ts';
import { WriterStates } from './writer-states.ts';

/** A shorter chunk takes a value that its scale cannot tell bit by bit; a longer one ends there. */
const worthEnding = 24;
/** With which the values of a new series begin: differences of about 16. */
const firstSizeRate = 16;
const unscaled: Scale = { digits: 0, unit: 0 };

export interface Columns {
  atMs: Float64Array;
  values: Float64Array;
}

/** Samples in time order, oldest first. */
export interface Samples extends Columns {
  length: number;
}

export function noSamples(): Samples {
  return { atMs: new Float64Array(0), values: new Float64Array(0), length: 0 };
}

/**
 * Samples of many series, each in time order, compressed in chunks of at most 192 bytes. The newest chunk of a series is
 * open: each sample is written once, and can be read from then on.
 */
export class Chunks {
  readonly #pool = new BlockPool();
  readonly #states = new WriterStates();
  readonly #timeWriter = new SequenceWriter();
  readonly #valueWriter = new SequenceWriter();
  readonly #timeReader = new SequenceReader();
  readonly #valueReader = new SequenceReader();
  readonly #unpacked = new UnpackedChunks();
  /** Per series, its oldest chunk and its open one; 0 where it has none. */
  #first = new Uint32Array(0);
  #open = new Uint32Array(0);

  /** Of all chunks, with what is free in them. */
  get bytes(): number {
    return this.#pool.bytesInUse;
  }

  /** Series for which there is room. */
  get room(): number {
    return this.#first.length;
  }

  grow(series: number): void {
    this.#states.grow(2 * series);
    this.#first = widened(this.#first, series);
    this.#open = widened(this.#open, series);
  }

  /**
   * Appends the sample at `at`, which is newer than all others of its series. Times are whole, from 0 to `atMsMax`.
   * @param end the samples until here follow: a new chunk is given a scale that tells them too
   */
  append(id: number, { atMs, values }: Columns, at: number, end: number): void {
    const open = this.#open[id]!;
    if (open !== 0 && this.#write(id, open, atMs[at]!, values[at]!)) return;
    const near = values.subarray(at, end);
    const scale = scaleFor(near);
    const past = open === 0 || scale.digits === bitByBit ? near : this.#valuesOf(open);
    this.#begin(id, atMs[at]!, values[at]!, { scale, foresight: foresightFor(past, scale) });
  }

  #write(id: number, open: Block, atMs: number, value: number): boolean {
    const shape = this.#pool.pageOf(open)[startOf(open) + 2]!;
    const count = (shape >>> 10) & 1_023;
    const digits = (shape >>> 20) & 15;
    const whole = digits === bitByBit ? Number.NaN : toWhole(value, { digits, unit: (shape >>> 24) & 15 });
    if (count >= samplesMax || (Number.isNaN(whole) && digits !== bitByBit && count >= worthEnding)) return false;
    const times = this.#timeWriter;
    const values = this.#valueWriter;
    this.#states.load(2 * id, times, foresights.slope, count);
    this.#states.load(2 * id + 1, values, ((shape >>> 28) & 3) as Foresight, count);
    const timeBits = times.region.at + times.plan(atMs);
    const valueBits = values.region.at + (digits === bitByBit ? rawBits : values.plan(whole));
    const size = sizeFor(timeBits, valueBits);
    if (size > sizesMax) return false;
    const block = size > shape >>> 30 ? this.#enlarge(id, open, size) : open;
    this.#aim(block, size > shape >>> 30 ? size : shape >>> 30);
    times.push(atMs, atMs);
    if (digits === bitByBit) values.putRaw(value);
    else values.push(whole, value);
    this.#pool.pageOf(block)[startOf(block) + 2]! += 1 << 10;
    this.#states.save(2 * id, times);
    this.#states.save(2 * id + 1, values);
    this.#unpacked.add(open, block, atMs, value);
    return true;
  }

  /** Lets both writers go on in a block. */
  #aim(block: Block, size: number): void {
    const start = startOf(block);
    const { region: times } = this.#timeWriter;
    const { region: values } = this.#valueWriter;
    times.words = this.#pool.pageOf(block);
    times.first = start + headerWords;
    values.words = times.words;
    values.first = start + wordsOf(size) - 1;
    values.direction = -1;
  }

  #begin(id: number, atMs: number, value: number, how: Pick<ChunkHeader, 'scale' | 'foresight'>): void {
    const times = this.#timeWriter;
    const values = this.#valueWriter;
    const before = this.#open[id]!;
    this.#states.load(2 * id, times, foresights.slope, 0);
    this.#states.load(2 * id + 1, values, how.foresight, 0);
    if (before === 0) values.sizeRate = firstSizeRate;
    const block = this.#pool.allocate(1);
    writeHeader(this.#pool, block, { ...how, atMs, count: 1, size: 1, times, values });
    this.#aim(block, 1);
    times.begin(foresights.slope);
    times.goOnAfter(atMs);
    values.begin(how.foresight);
    const whole = toWhole(value, how.scale);
    if (how.scale.digits === bitByBit) values.putRaw(value);
    else {
      values.plan(whole);
      values.push(whole, value);
    }
    this.#states.save(2 * id, times);
    this.#states.save(2 * id + 1, values);
    if (before === 0) this.#first[id] = block;
    else this.#link(before, block);
    this.#open[id] = block;
  }

  #link(block: Block, next: Block): void {
    this.#pool.pageOf(block)[startOf(block)] = next;
  }

  /** Moves an open chunk into a larger block. */
  #enlarge(id: number, old: Block, size: number): Block {
    const block = this.#pool.allocate(size);
    const from = this.#pool.pageOf(old);
    const to = this.#pool.pageOf(block);
    const start = startOf(old);
    const end = start + wordsOf(from[start + 2]! >>> 30);
    const valueWords = (this.#valueWriter.region.at + 31) >>> 5;
    const target = startOf(block);
    for (let i = start; i < end - valueWords; i += 1) to[target + i - start] = from[i]!;
    const targetEnd = target + wordsOf(size);
    for (let i = 1; i <= valueWords; i += 1) to[targetEnd - i] = from[end - i]!;
    to[target + 2] = (to[target + 2]! & 0x3fffffff) | (size << 30);
    this.#replace(id, old, block);
    return block;
  }

  #replace(id: number, old: Block, block: Block): void {
    const before = this.#before(id, old);
    if (before === 0) this.#first[id] = block;
    else this.#link(before, block);
    this.#open[id] = block;
    this.#release(old);
  }

  /** The chunk before another of the same series; 0 where that is the oldest. */
  #before(id: number, block: Block): Block {
    let before = 0;
    for (let one = this.#first[id]!; one !== block; one = nextOf(this.#pool, one)) before = one;
    return before;
  }

  #free(block: Block): void {
    this.#unpacked.forget(block);
    this.#release(block);
  }

  #release(block: Block): void {
    this.#pool.release(block, this.#pool.pageOf(block)[startOf(block) + 2]! >>> 30);
  }

  /** How many samples the oldest chunk of a series holds; 0 where there is none. */
  firstCount(id: number): number {
    const first = this.#first[id]!;
    return first === 0 ? 0 : countOf(this.#pool, first);
  }

  /** Forgets the oldest chunk. */
  dropFirst(id: number): void {
    const first = this.#first[id]!;
    const next = nextOf(this.#pool, first);
    this.#first[id] = next;
    if (next === 0) this.#open[id] = 0;
    this.#free(first);
  }

  /** The newest value; where its scale cannot tell it, the last one that it could. */
  lastValue(id: number): number {
    const { scale, size } = readHeader(this.#pool, this.#open[id]!);
    if (scale.digits !== bitByBit) return fromWhole(this.#states.last(2 * id + 1), scale);
    this.#aim(this.#open[id]!, size);
    const { region } = this.#valueWriter;
    region.at = rawBits * (countOf(this.#pool, this.#open[id]!) - 1);
    return joinHalves(region.take(32), region.take(32));
  }

  /** Forgets chunks of which every sample is older than an instant. */
  dropBefore(id: number, atMs: number): void {
    const isOver = (next: Block) => next !== 0 && firstAtMs(this.#pool, next) <= atMs;
    while (isOver(nextOf(this.#pool, this.#first[id]!))) this.dropFirst(id);
  }

  /** Time of the newest sample; of a series that has some. */
  lastAtMs(id: number): number {
    return this.#states.last(2 * id);
  }

  /** Time of the oldest sample of a series that has some. */
  firstAtMs(id: number): number {
    return firstAtMs(this.#pool, this.#first[id]!);
  }

  /**
   * Reads samples from the chunk on that holds `fromMs`: some from before it may be among them.
   * @param enough no further chunk is read once there are so many
   */
  read(id: number, fromMs: number, out: Samples, enough = Number.POSITIVE_INFINITY): void {
    out.length = 0;
    for (let block = this.#holding(id, fromMs); block !== 0 && out.length < enough; block = nextOf(this.#pool, block))
      this.#decode(block, out);
  }

  /** Takes out all samples that `read` would give, so that something can be put among them. */
  takeFrom(id: number, fromMs: number, out: Samples): void {
    this.read(id, fromMs, out);
    let block = this.#holding(id, fromMs);
    const before = this.#before(id, block);
    while (block !== 0) {
      const next = nextOf(this.#pool, block);
      this.#free(block);
      block = next;
    }
    this.#open[id] = before;
    if (before === 0) this.#first[id] = 0;
    else {
      this.#link(before, 0);
      const values = this.#valuesOf(before);
      this.#states.close(2 * id, this.#lately.atMs[values.length - 1]!);
      this.#states.close(2 * id + 1, toWhole(values.at(-1)!, readHeader(this.#pool, before).scale));
    }
  }

  /** Forgets all samples of a series. */
  clear(id: number): void {
    while (this.#first[id] !== 0) this.dropFirst(id);
  }

  /** The newest chunk that begins at or before an instant, or the oldest. */
  #holding(id: number, atMs: number): Block {
    let block = this.#first[id]!;
    if (block === 0) return 0;
    for (let next = nextOf(this.#pool, block); next !== 0; next = nextOf(this.#pool, block)) {
      if (firstAtMs(this.#pool, next) > atMs) return block;
      block = next;
    }
    return block;
  }

  #decode(block: Block, out: Samples): void {
    const count = countOf(this.#pool, block);
    const from = out.length;
    const known = this.#unpacked.get(block, count);
    if (known === undefined) {
      this.#unpack(block, out);
      if (this.room > 2 * largeFrom) return;
      this.#unpacked.keep(block, out.atMs.subarray(from, out.length), out.values.subarray(from, out.length));
      return;
    }
    makeRoom(out, from + count);
    out.length += count;
    for (let i = 0; i < count; i += 1) {
      out.atMs[from + i] = known[2 * i]!;
      out.values[from + i] = known[2 * i + 1]!;
    }
  }

  #unpack(block: Block, out: Samples): void {
    const header = readHeader(this.#pool, block);
    const { count, scale, size, foresight } = header;
    makeRoom(out, out.length + count);
    const times = this.#timeReader;
    const values = this.#valueReader;
    const start = startOf(block);
    times.region.words = this.#pool.pageOf(block);
    times.region.first = start + headerWords;
    times.region.at = 0;
    values.region.words = times.region.words;
    values.region.first = start + wordsOf(size) - 1;
    values.region.direction = -1;
    values.region.at = 0;
    times.begin({
      foresight: foresights.slope,
      scale: unscaled,
      runRate: header.times.runRate,
      sizeRate: header.times.sizeRate,
    });
    times.goOnAfter(header.atMs);
    values.begin({ foresight, scale, runRate: header.values.runRate, sizeRate: header.values.sizeRate });
    const from = out.length;
    out.length += count;
    out.atMs[from] = header.atMs;
    for (let i = 1; i < count; i += 1) out.atMs[from + i] = times.next();
    if (scale.digits === bitByBit) for (let i = 0; i < count; i += 1) out.values[from + i] = values.takeValue();
    else {
      for (let i = 0; i < count; i += 1) {
        const whole = values.next();
        out.values[from + i] = Number.isNaN(whole) ? values.raw : fromWhole(whole, scale);
      }
    }
  }

  /** Values of a chunk, by which the next one learns what kind of series it is. */
  #valuesOf(block: Block): Float64Array {
    this.#lately.length = 0;
    this.#unpack(block, this.#lately);
    return this.#lately.values.subarray(0, this.#lately.length);
  }

  readonly #lately = noSamples();
}

export function makeRoom(samples: Samples, length: number): void {
  if (samples.atMs.length >= length) return;
  samples.atMs = widened(samples.atMs, 2 * length);
  samples.values = widened(samples.values, 2 * length);
}

/** Units of the smallest block that holds so many bits, and a zero after each: it ends a run of hits that is not written yet. */
function sizeFor(timeBits: number, valueBits: number): number {
  const words = headerWords + ((timeBits + 32) >>> 5) + ((valueBits + 32) >>> 5);
  return Math.ceil(words / wordsOf(1));
}
