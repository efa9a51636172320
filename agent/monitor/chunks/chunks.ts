import { growTypedArray } from '../../../model/collections/grow-typed-array.ts';
import { type BlockId, BlockPool, blockOffsetInPage, blockSizeInWords, sampleBlockSizeUnitsMax } from './block-pool.ts';
import { chooseCompressionPredictor } from './choose-predictor.ts';
import {
  type ChunkHeader,
  chunkFirstAtMs,
  chunkHeaderWords,
  chunkSampleCount,
  chunkSamplesMax,
  chunkScale,
  nextChunk,
  readChunkHeader,
  writeChunkHeader,
} from './chunk-header.ts';
import {
  chooseDecimalScale,
  type DecimalScale,
  fromScaledInteger,
  rawFloatDigitsMarker,
  toScaledInteger,
} from './decimal-scale.ts';
import { DecodedChunkCache, largeStoreSeriesCount } from './decoded-chunk-cache.ts';
import { type CompressionPredictor, compressionPredictors, floatFromWords, rawFloatBits } from './sequence.ts';
import { IntegerSequenceDecoder } from './sequence-reader.ts';
import { IntegerSequenceEncoder } from './sequence-writer.ts';
import { ChunkEncoderStates } from './writer-states.ts';

/**
 * If a value has more precision than the current chunk can encode, a new chunk is started once the current one has this
 * many samples. Before that, the value is stored uncompressed.
 */
const closeChunkFromSamples = 24;
/** Initial compression parameter for a new series. It suits consecutive values that differ by about 16. */
const firstSizeRate = 16;
const unscaled: DecimalScale = { digits: 0, unit: 0 };

export interface SampleColumns {
  atMs: Float64Array;
  values: Float64Array;
}

/** Samples in time order, oldest first. */
export interface SampleBuffer extends SampleColumns {
  length: number;
}

export function createSampleBuffer(): SampleBuffer {
  return { atMs: new Float64Array(0), values: new Float64Array(0), length: 0 };
}

/**
 * Compressed sample storage for many series, in chunks of at most 192 bytes. Samples are appended to the newest (open)
 * chunk of their series, and are readable at once.
 */
export class ChunkStore {
  readonly #pool = new BlockPool();
  readonly #states = new ChunkEncoderStates();
  readonly #timeWriter = new IntegerSequenceEncoder();
  readonly #valueWriter = new IntegerSequenceEncoder();
  readonly #timeReader = new IntegerSequenceDecoder();
  readonly #valueReader = new IntegerSequenceDecoder();
  readonly #unpacked = new DecodedChunkCache();
  /** Per series, its oldest chunk and its open chunk; 0 if it has none. */
  #first = new Uint32Array(0);
  #open = new Uint32Array(0);

  /** Bytes allocated for all chunks, including their unused space. */
  get bytes(): number {
    return this.#pool.bytesInUse;
  }

  /** Number of series that fit without growing. */
  get capacity(): number {
    return this.#first.length;
  }

  grow(series: number): void {
    this.#states.grow(2 * series);
    this.#first = growTypedArray(this.#first, series);
    this.#open = growTypedArray(this.#open, series);
  }

  /**
   * Appends the sample at index `at`, which must be the newest of its series. Times are integers from 0 to `sampleTimestampMsMax`.
   * @param end end of the upcoming samples; a new chunk gets a scale that fits them too
   */
  append(id: number, { atMs, values }: SampleColumns, at: number, end: number): void {
    const open = this.#open[id]!;
    if (open !== 0 && this.#write(id, open, atMs[at]!, values[at]!)) return;
    const near = values.subarray(at, end);
    const scale = chooseDecimalScale(near);
    const history = open === 0 || scale.digits === rawFloatDigitsMarker ? near : this.#valuesOf(open);
    this.#begin(id, atMs[at]!, values[at]!, { scale, predictor: chooseCompressionPredictor(history, scale) });
  }

  #write(id: number, open: BlockId, atMs: number, value: number): boolean {
    const shape = this.#pool.pageOf(open)[blockOffsetInPage(open) + 2]!;
    const count = (shape >>> 10) & 1_023;
    const digits = (shape >>> 20) & 15;
    const whole =
      digits === rawFloatDigitsMarker ? Number.NaN : toScaledInteger(value, { digits, unit: (shape >>> 24) & 15 });
    if (
      count >= chunkSamplesMax ||
      (Number.isNaN(whole) && digits !== rawFloatDigitsMarker && count >= closeChunkFromSamples)
    )
      return false;
    const times = this.#timeWriter;
    const values = this.#valueWriter;
    this.#states.load(2 * id, times, compressionPredictors.slope, count);
    this.#states.load(2 * id + 1, values, ((shape >>> 28) & 3) as CompressionPredictor, count);
    const timeBits = times.region.at + times.plan(atMs);
    const valueBits = values.region.at + (digits === rawFloatDigitsMarker ? rawFloatBits : values.plan(whole));
    const size = sizeFor(timeBits, valueBits);
    if (size > sampleBlockSizeUnitsMax) return false;
    const block = size > shape >>> 30 ? this.#enlarge(id, open, size) : open;
    this.#attachWriters(block, size > shape >>> 30 ? size : shape >>> 30);
    times.push(atMs, atMs);
    if (digits === rawFloatDigitsMarker) values.putRaw(value);
    else values.push(whole, value);
    this.#pool.pageOf(block)[blockOffsetInPage(block) + 2]! += 1 << 10;
    this.#states.save(2 * id, times);
    this.#states.save(2 * id + 1, values);
    this.#unpacked.add(open, block, atMs, value);
    return true;
  }

  /** Makes the timestamp encoder and the value encoder write into this memory block. */
  #attachWriters(block: BlockId, size: number): void {
    const start = blockOffsetInPage(block);
    const { region: times } = this.#timeWriter;
    const { region: values } = this.#valueWriter;
    times.words = this.#pool.pageOf(block);
    times.first = start + chunkHeaderWords;
    values.words = times.words;
    values.first = start + blockSizeInWords(size) - 1;
    values.direction = -1;
  }

  #begin(id: number, atMs: number, value: number, how: Pick<ChunkHeader, 'scale' | 'predictor'>): void {
    const times = this.#timeWriter;
    const values = this.#valueWriter;
    const before = this.#open[id]!;
    this.#states.load(2 * id, times, compressionPredictors.slope, 0);
    this.#states.load(2 * id + 1, values, how.predictor, 0);
    if (before === 0) values.sizeRate = firstSizeRate;
    const block = this.#pool.allocate(1);
    writeChunkHeader(this.#pool, block, { ...how, atMs, count: 1, size: 1, times, values });
    this.#attachWriters(block, 1);
    times.begin(compressionPredictors.slope);
    times.continueAfter(atMs);
    values.begin(how.predictor);
    const whole = toScaledInteger(value, how.scale);
    if (how.scale.digits === rawFloatDigitsMarker) values.putRaw(value);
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

  #link(block: BlockId, next: BlockId): void {
    this.#pool.pageOf(block)[blockOffsetInPage(block)] = next;
  }

  /** Moves an open chunk into a larger block. */
  #enlarge(id: number, old: BlockId, size: number): BlockId {
    const block = this.#pool.allocate(size);
    const from = this.#pool.pageOf(old);
    const to = this.#pool.pageOf(block);
    const start = blockOffsetInPage(old);
    const end = start + blockSizeInWords(from[start + 2]! >>> 30);
    const valueWords = (this.#valueWriter.region.at + 31) >>> 5;
    const target = blockOffsetInPage(block);
    for (let i = start; i < end - valueWords; i += 1) to[target + i - start] = from[i]!;
    const targetEnd = target + blockSizeInWords(size);
    for (let i = 1; i <= valueWords; i += 1) to[targetEnd - i] = from[end - i]!;
    to[target + 2] = (to[target + 2]! & 0x3fffffff) | (size << 30);
    this.#replace(id, old, block);
    return block;
  }

  #replace(id: number, old: BlockId, block: BlockId): void {
    const before = this.#before(id, old);
    if (before === 0) this.#first[id] = block;
    else this.#link(before, block);
    this.#open[id] = block;
    this.#release(old);
  }

  /** The preceding chunk of the same series; 0 if this is the oldest. */
  #before(id: number, block: BlockId): BlockId {
    let before = 0;
    for (let one = this.#first[id]!; one !== block; one = nextChunk(this.#pool, one)) before = one;
    return before;
  }

  #free(block: BlockId): void {
    this.#unpacked.forget(block);
    this.#release(block);
  }

  #release(block: BlockId): void {
    this.#pool.release(block, this.#pool.pageOf(block)[blockOffsetInPage(block) + 2]! >>> 30);
  }

  /** Number of samples in the oldest chunk of a series; 0 if there is none. */
  firstCount(id: number): number {
    const first = this.#first[id]!;
    return first === 0 ? 0 : chunkSampleCount(this.#pool, first);
  }

  dropFirst(id: number): void {
    const first = this.#first[id]!;
    const next = nextChunk(this.#pool, first);
    this.#first[id] = next;
    if (next === 0) this.#open[id] = 0;
    this.#free(first);
  }

  /**
   * Returns the newest value of a series. Skips values that were stored uncompressed because they had too much
   * precision for their chunk.
   */
  lastValue(id: number): number {
    const open = this.#open[id] ?? 0;
    const scale = chunkScale(this.#pool, open);
    if (scale.digits !== rawFloatDigitsMarker) return fromScaledInteger(this.#states.last(2 * id + 1), scale);
    this.#attachWriters(open, readChunkHeader(this.#pool, open).size);
    const { region } = this.#valueWriter;
    region.at = rawFloatBits * (chunkSampleCount(this.#pool, this.#open[id]!) - 1);
    return floatFromWords(region.take(32), region.take(32));
  }

  /** Drops the chunks whose samples are all older than `atMs`. */
  dropBefore(id: number, atMs: number): void {
    const isOver = (next: BlockId) => next !== 0 && chunkFirstAtMs(this.#pool, next) <= atMs;
    while (isOver(nextChunk(this.#pool, this.#first[id]!))) this.dropFirst(id);
  }

  /** Time of the newest sample; the series must not be empty. */
  lastAtMs(id: number): number {
    return this.#states.last(2 * id);
  }

  /** Time of the oldest sample; the series must not be empty. */
  firstAtMs(id: number): number {
    return chunkFirstAtMs(this.#pool, this.#first[id]!);
  }

  /**
   * Reads samples starting with the chunk that contains `fromMs`, so some may be older.
   * @param enough stop reading further chunks after this many samples
   */
  read(id: number, fromMs: number, out: SampleBuffer, enough = Number.POSITIVE_INFINITY): void {
    out.length = 0;
    for (
      let block = this.#holding(id, fromMs);
      block !== 0 && out.length < enough;
      block = nextChunk(this.#pool, block)
    )
      this.#decode(block, out);
  }

  /** Removes and returns all samples that `read` would return, so that a late sample can be inserted among them. */
  takeFrom(id: number, fromMs: number, out: SampleBuffer): void {
    this.read(id, fromMs, out);
    let block = this.#holding(id, fromMs);
    const before = this.#before(id, block);
    while (block !== 0) {
      const next = nextChunk(this.#pool, block);
      this.#free(block);
      block = next;
    }
    this.#open[id] = before;
    if (before === 0) this.#first[id] = 0;
    else {
      this.#link(before, 0);
      const values = this.#valuesOf(before);
      this.#states.close(2 * id, this.#scratch.atMs[values.length - 1]!);
      this.#states.close(2 * id + 1, toScaledInteger(values.at(-1)!, readChunkHeader(this.#pool, before).scale));
    }
  }

  clear(id: number): void {
    while (this.#first[id] !== 0) this.dropFirst(id);
  }

  /** The newest chunk that starts at or before `atMs`, or else the oldest chunk. */
  #holding(id: number, atMs: number): BlockId {
    let block = this.#first[id]!;
    if (block === 0) return 0;
    for (let next = nextChunk(this.#pool, block); next !== 0; next = nextChunk(this.#pool, block)) {
      if (chunkFirstAtMs(this.#pool, next) > atMs) return block;
      block = next;
    }
    return block;
  }

  #decode(block: BlockId, out: SampleBuffer): void {
    const count = chunkSampleCount(this.#pool, block);
    const from = out.length;
    const known = this.#unpacked.get(block, count);
    if (known === undefined) {
      this.#unpack(block, out);
      if (this.capacity > 2 * largeStoreSeriesCount) return;
      this.#unpacked.keep(block, out.atMs.subarray(from, out.length), out.values.subarray(from, out.length));
      return;
    }
    ensureSampleCapacity(out, from + count);
    out.length += count;
    for (let i = 0; i < count; i += 1) {
      out.atMs[from + i] = known[2 * i]!;
      out.values[from + i] = known[2 * i + 1]!;
    }
  }

  #unpack(block: BlockId, out: SampleBuffer): void {
    const header = readChunkHeader(this.#pool, block);
    const { count, scale, size, predictor } = header;
    ensureSampleCapacity(out, out.length + count);
    const times = this.#timeReader;
    const values = this.#valueReader;
    const start = blockOffsetInPage(block);
    times.region.words = this.#pool.pageOf(block);
    times.region.first = start + chunkHeaderWords;
    times.region.at = 0;
    values.region.words = times.region.words;
    values.region.first = start + blockSizeInWords(size) - 1;
    values.region.direction = -1;
    values.region.at = 0;
    times.begin({
      predictor: compressionPredictors.slope,
      scale: unscaled,
      runRate: header.times.runRate,
      sizeRate: header.times.sizeRate,
    });
    times.continueAfter(header.atMs);
    values.begin({ predictor, scale, runRate: header.values.runRate, sizeRate: header.values.sizeRate });
    const from = out.length;
    out.length += count;
    out.atMs[from] = header.atMs;
    for (let i = 1; i < count; i += 1) out.atMs[from + i] = times.next();
    if (scale.digits === rawFloatDigitsMarker)
      for (let i = 0; i < count; i += 1) out.values[from + i] = values.takeValue();
    else {
      for (let i = 0; i < count; i += 1) {
        const whole = values.next();
        out.values[from + i] = Number.isNaN(whole) ? values.raw : fromScaledInteger(whole, scale);
      }
    }
  }

  /** Decodes the values of a chunk, from which the next chunk's predictor is chosen. */
  #valuesOf(block: BlockId): Float64Array {
    this.#scratch.length = 0;
    this.#unpack(block, this.#scratch);
    return this.#scratch.values.subarray(0, this.#scratch.length);
  }

  readonly #scratch = createSampleBuffer();
}

export function ensureSampleCapacity(samples: SampleBuffer, length: number): void {
  if (samples.atMs.length >= length) return;
  samples.atMs = growTypedArray(samples.atMs, 2 * length);
  samples.values = growTypedArray(samples.values, 2 * length);
}

/**
 * Returns how many 64-byte units a chunk needs for its header, timestamps and values. Each bit stream needs one extra
 * bit as a terminator.
 */
function sizeFor(timeBits: number, valueBits: number): number {
  const words = chunkHeaderWords + ((timeBits + 32) >>> 5) + ((valueBits + 32) >>> 5);
  return Math.ceil(words / blockSizeInWords(1));
}
