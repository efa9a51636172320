import { randomInt } from 'node:crypto';

export const seriesNotFound = -1;

/** Random hash seed, so that an exporter cannot craft colliding keys. */
const seed = randomInt(2 ** 31);

/**
 * Hash table from a series' raw `name{labels}` bytes to a small integer, its slot. The slot is the series' index in the
 * parser's arrays. Keys are compared in full, so a hash collision never confuses two series.
 */
export class SeriesKeyTable {
  #bytes = new Uint8Array(0);
  #view = new DataView(this.#bytes.buffer);
  #end = 0;
  #usedBytes = 0;
  /** These arrays have one element per series. An unused element has length 0. */
  readonly #starts: number[] = [];
  readonly #lengths: number[] = [];
  readonly #hashes: number[] = [];
  readonly #sameBucket: number[] = [];
  readonly #free: number[] = [];
  #buckets = new Int32Array(16).fill(seriesNotFound);

  lengthOf(slot: number): number {
    return this.#lengths[slot]!;
  }

  keyOf(slot: number): Buffer {
    return Buffer.from(this.#bytes.buffer, this.#starts[slot]!, this.#lengths[slot]!);
  }

  /**
   * True if the bytes at offset `from` equal the key of the series with index `slot`. The caller must ensure that
   * `view` is long enough.
   */
  isAt(slot: number, view: DataView, from: number): boolean {
    const own = this.#view;
    const start = this.#starts[slot]!;
    const length = this.#lengths[slot]!;
    let i = 0;
    // Equal doubles other than zero have equal bytes, and compare eight at a time.
    for (; i + 8 <= length; i += 8) {
      const eight = own.getFloat64(start + i, true);
      if (eight !== view.getFloat64(from + i, true) || eight === 0) break;
    }
    for (; i + 4 <= length; i += 4) if (own.getInt32(start + i, true) !== view.getInt32(from + i, true)) return false;
    for (; i < length; i += 1) if (own.getUint8(start + i) !== view.getUint8(from + i)) return false;
    return true;
  }

  find(view: DataView, from: number, to: number): number {
    let slot = this.#buckets[hashOf(view, from, to) & (this.#buckets.length - 1)]!;
    while (slot !== seriesNotFound && !(this.#lengths[slot] === to - from && this.isAt(slot, view, from)))
      slot = this.#sameBucket[slot]!;
    return slot;
  }

  add(key: Uint8Array): number {
    const [needed, size] = [this.#usedBytes + key.length, this.#bytes.length];
    if (this.#end + key.length > size) this.#compact(1.1 * needed < size ? size : 2 * needed);
    const slot = this.#free.pop() ?? this.#starts.length;
    this.#bytes.set(key, this.#end);
    this.#starts[slot] = this.#end;
    this.#lengths[slot] = key.length;
    this.#hashes[slot] = hashOf(this.#view, this.#end, this.#end + key.length);
    this.#end += key.length;
    this.#usedBytes += key.length;
    this.#insert(slot);
    if (this.#starts.length > this.#buckets.length) this.#rehash();
    return slot;
  }

  remove(slot: number): void {
    const bucket = this.#hashes[slot]! & (this.#buckets.length - 1);
    let before = this.#buckets[bucket]!;
    if (before === slot) this.#buckets[bucket] = this.#sameBucket[slot]!;
    else {
      while (this.#sameBucket[before] !== slot) before = this.#sameBucket[before]!;
      this.#sameBucket[before] = this.#sameBucket[slot]!;
    }
    this.#usedBytes -= this.#lengths[slot]!;
    this.#lengths[slot] = 0;
    this.#free.push(slot);
  }

  /** Releases unused buffer space. */
  trim(): void {
    if (this.#bytes.length > 1.5 * this.#usedBytes) this.#compact(Math.ceil(1.25 * this.#usedBytes));
  }

  #insert(slot: number): void {
    const bucket = this.#hashes[slot]! & (this.#buckets.length - 1);
    this.#sameBucket[slot] = this.#buckets[bucket]!;
    this.#buckets[bucket] = slot;
  }

  #rehash(): void {
    this.#buckets = new Int32Array(4 * this.#buckets.length).fill(seriesNotFound);
    for (let slot = 0; slot < this.#starts.length; slot += 1) if (this.#lengths[slot]! > 0) this.#insert(slot);
  }

  /** Moves the keys together to close the gaps left by removed keys, then resizes the buffer to `size` bytes. */
  #compact(size: number): void {
    const starts = this.#starts;
    const slots = [...starts.keys()].filter((slot) => this.#lengths[slot]! > 0).sort((a, b) => starts[a]! - starts[b]!);
    this.#end = 0;
    for (const slot of slots) {
      const start = starts[slot]!;
      if (start > this.#end) this.#bytes.copyWithin(this.#end, start, start + this.#lengths[slot]!);
      starts[slot] = this.#end;
      this.#end += this.#lengths[slot]!;
    }
    if (size === this.#bytes.length) return;
    this.#bytes = new Uint8Array(this.#bytes.buffer.transferToFixedLength(size));
    this.#view = new DataView(this.#bytes.buffer);
  }
}

/** A 30-bit hash, which V8 stores as an unboxed small integer. */
function hashOf(view: DataView, from: number, to: number): number {
  let hash = seed;
  for (let at = from; at < to; at += 2) {
    hash = Math.imul(hash ^ (at + 1 < to ? view.getUint16(at, true) : view.getUint8(at)), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash & 0x3fffffff;
}
