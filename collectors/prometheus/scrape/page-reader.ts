import { widened } from '../../../model/widened.ts';
import { labelsOfKey, lineCharsMax } from '../exposition.ts';
import { isSelected, plainName } from '../rules.ts';
import type { Labels } from '../series.ts';
import { afterBlanks, beginsTime, endsKey, keyEnd, lineFeed, nameEnd, readNumber } from './line-bytes.ts';
import { PagePoints, ScrapedSeries } from './scraped-series.ts';
import { noSlot, SeriesKeys } from './series-keys.ts';

/** Memory that the series of all pages may take together. */
export interface SeriesBudget {
  leftBytes: number;
}

export interface PageOptions {
  /** Whether series of this name are of any use. */
  readonly wanted: (name: string) => boolean;
  /** Labels of the target, which every series gets. */
  readonly own: Labels;
  readonly budget: SeriesBudget;
}

/** A page may take this much even when the budget is spent, so that no exporter can starve the others: about 20,000 series. */
const assuredBytes = 12 * 2 ** 20;
/** The key, the labels made of it, and the objects around them. */
const costOf = (keyBytes: number): number => 2 * keyBytes + 200;
const noBytes = Buffer.alloc(0);

/**
 * Reads one page again and again, chunk by chunk as it arrives. A series is parsed when it first appears; after that its line
 * is only compared with the one that followed the previous line last time (docs/adr/0062).
 */
export class PageReader {
  /** The series of the last complete read, in the order of the page. */
  byName: ReadonlyMap<string, readonly ScrapedSeries[]> = new Map();
  /** Lines of the last read for which the budget had no room. */
  overBudget = 0;
  readonly #options: PageOptions;
  readonly #keys = new SeriesKeys();
  readonly #points = new PagePoints();
  readonly #home = { points: this.#points, labelsOf: (slot: number) => this.#labelsOf(this.#keys.keyOf(slot))! };
  /** Per slot; null where the series is not selected, undefined where the slot is free. */
  readonly #series: (ScrapedSeries | null | undefined)[] = [];
  /** The slot that followed each slot, one place further on: the first place is for the start of the page. */
  #follower = new Int32Array(1);
  /** Of the read under way: value and time per slot, which slots it has met, and in which order. */
  #staged = new Float64Array(0);
  #isMet = new Uint8Array(0);
  #order = new Int32Array(0);
  #metCount = 0;
  #previous = noSlot;
  /** The beginning of a line whose end is in a later chunk. */
  #rest: Buffer = noBytes;
  #usedBytes = 0;
  #name = '';
  #isNameWanted = false;
  #plainName = '';
  /** Series that appear together share most label values, which are then kept once. */
  readonly #texts = new Map<string, string>();

  constructor(options: PageOptions) {
    this.#options = options;
  }

  begin(): void {
    this.#isMet.fill(0);
    this.#metCount = 0;
    this.#previous = noSlot;
    this.#rest = noBytes;
    this.overBudget = 0;
  }

  write(chunk: Buffer): void {
    const firstEnd = chunk.indexOf(lineFeed) + 1;
    // Of an overlong line, only enough is kept to know that it is one.
    const head = chunk.subarray(0, Math.min(firstEnd === 0 ? chunk.length : firstEnd - 1, lineCharsMax + 1));
    if (this.#rest.length <= lineCharsMax) this.#rest = Buffer.concat([this.#rest, head]);
    if (firstEnd === 0) return;
    this.#readRest();
    const end = chunk.lastIndexOf(lineFeed) + 1;
    this.#readLines(chunk, firstEnd, end);
    this.#rest = Buffer.from(chunk.subarray(end, end + lineCharsMax + 1));
  }

  /** Takes over what was read; what is no longer on the page is gone. @param toMs milliseconds per unit of its timestamps */
  commit(nowMs: number, toMs: number): void {
    this.#readRest();
    const byName = new Map<string, ScrapedSeries[]>();
    let list: ScrapedSeries[] = [];
    let name = '';
    for (let i = 0; i < this.#metCount; i += 1) {
      const slot = this.#order[i]!;
      const series = this.#series[slot];
      if (!series) continue;
      const time = this.#staged[2 * slot + 1]!;
      this.#points.push(slot, time === untimed ? nowMs : Math.round(toMs * time), this.#staged[2 * slot]!);
      if (series.name !== name) {
        name = series.name;
        list = byName.get(name) ?? [];
        byName.set(name, list);
      }
      list.push(series);
    }
    this.byName = byName;
    this.#release((slot) => this.#isMet[slot] === 0);
  }

  /** After a read that failed, the series are those of the last complete one. */
  abandon(): void {
    this.#release((slot) => Number.isNaN(this.#points.atMs(slot)));
  }

  #release(isGone: (slot: number) => boolean): void {
    for (let slot = 0; slot < this.#series.length; slot += 1) {
      if (this.#series[slot] === undefined || !isGone(slot)) continue;
      this.#spend(-costOf(this.#keys.lengthOf(slot)));
      this.#keys.remove(slot);
      this.#series[slot] = undefined;
    }
    this.#keys.trim();
    this.#texts.clear();
  }

  #spend(bytes: number): void {
    this.#usedBytes += bytes;
    this.#options.budget.leftBytes -= bytes;
  }

  #readRest(): void {
    const line = Buffer.concat([this.#rest, Buffer.of(lineFeed)]);
    this.#rest = noBytes;
    this.#readLines(line, 0, line.length);
  }

  #readLines(bytes: Buffer, first: number, end: number): void {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const keys = this.#keys;
    for (let from = first; from < end; ) {
      let slot = this.#follower[this.#previous + 1]!;
      let at = from + (slot < this.#series.length ? keys.lengthOf(slot) : 0);
      if (!(at > from && at < end && keys.isAt(slot, view, from) && endsKey(bytes, at))) {
        slot = this.#lookUp(bytes, view, from);
        at = slot === noSlot ? from : from + keys.lengthOf(slot);
      }
      if (slot !== noSlot) at = this.#stage(slot, bytes, from, at);
      from = (bytes[at] === lineFeed ? at : bytes.indexOf(lineFeed, at)) + 1;
    }
  }

  /** The slot of the line at `from`, a new one if need be; `noSlot` where the line is of no use. */
  #lookUp(bytes: Buffer, view: DataView, from: number): number {
    const afterName = nameEnd(bytes, from);
    if (afterName === from || !this.#isWanted(bytes, from, afterName)) return noSlot;
    const to = keyEnd(bytes, afterName);
    if (to === -1 || to - from > lineCharsMax) return noSlot;
    const known = this.#keys.find(view, from, to);
    return known === noSlot ? this.#add(bytes.subarray(from, to)) : known;
  }

  /** Lines of one name follow each other, so the answer for the last name is kept. */
  #isWanted(bytes: Buffer, from: number, to: number): boolean {
    let isSame = to - from === this.#name.length;
    for (let at = from; isSame && at < to; at += 1) isSame = bytes[at] === this.#name.charCodeAt(at - from);
    if (isSame) return this.#isNameWanted;
    this.#name = bytes.toString('latin1', from, to);
    this.#isNameWanted = to - from <= lineCharsMax && this.#options.wanted(this.#name);
    return this.#isNameWanted;
  }

  #add(key: Buffer): number {
    const cost = costOf(key.length);
    if (this.#usedBytes + cost > assuredBytes && cost > this.#options.budget.leftBytes) {
      this.overBudget += 1;
      return noSlot;
    }
    const labels = this.#labelsOf(key);
    if (labels === null) return noSlot;
    this.#spend(cost);
    const slot = this.#keys.add(key);
    if (slot >= this.#order.length) this.#grow(Math.ceil(1.25 * slot) + 16);
    this.#points.clear(slot);
    this.#series[slot] = isSelected(labels) ? new ScrapedSeries(labels, this.#home, slot) : null;
    return slot;
  }

  #labelsOf(key: Buffer): Labels | null {
    const labels = labelsOfKey(key.toString(), this.#shared);
    if (labels === null) return null;
    // The series keeps its name, which must not keep the whole line alive as a slice of it.
    const name = plainName(labels);
    if (name !== this.#plainName) this.#plainName = internalized(name);
    labels.__name__ = this.#plainName;
    return Object.assign(labels, this.#options.own);
  }

  readonly #shared = (text: string): string => {
    const known = this.#texts.get(text);
    if (known === undefined) this.#texts.set(text, text);
    return known ?? text;
  };

  #grow(slots: number): void {
    this.#points.grow(slots);
    this.#follower = widened(this.#follower, slots + 1);
    this.#staged = widened(this.#staged, 2 * slots);
    this.#isMet = widened(this.#isMet, slots);
    this.#order = widened(this.#order, slots);
  }

  /** Reads the value and the time after a key, and returns where they end. */
  #stage(slot: number, bytes: Buffer, from: number, afterKey: number): number {
    this.#follower[this.#previous + 1] = slot;
    this.#previous = slot;
    let at = afterBlanks(bytes, readNumber(bytes, afterBlanks(bytes, afterKey), numbers, 0));
    if (beginsTime(bytes[at]!)) at = readNumber(bytes, at, numbers, 1);
    else numbers[1] = untimed;
    if (!Number.isFinite(numbers[0]) || Number.isNaN(numbers[1]) || at - from > lineCharsMax) return at;
    this.#staged[2 * slot] = numbers[0]!;
    this.#staged[2 * slot + 1] = numbers[1]!;
    if (this.#isMet[slot] === 0) this.#order[this.#metCount++] = slot;
    this.#isMet[slot] = 1;
    return at;
  }
}

/** V8's one copy of a text, which is also compared by address. */
const internalized = (text: string): string => Object.keys({ [text]: 0 })[0]!;

const untimed = Number.NEGATIVE_INFINITY;
const numbers = new Float64Array(2);
