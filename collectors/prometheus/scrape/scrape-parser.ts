import { growTypedArray } from '../../../model/collections/grow-typed-array.ts';
import { expositionLineCharsMax, parseSeriesKeyLabels } from '../exposition.ts';
import { canonicalMetricName, passesLabelFilters } from '../rules.ts';
import type { PrometheusLabels } from '../series.ts';
import { type MetricType, typedNamesOf } from '../slis/metric-types.ts';
import {
  isSeriesKeyEnd,
  isTimestampStart,
  lineFeed,
  metricNameEnd,
  parseSampleNumber,
  seriesKeyEnd,
  skipBlanks,
} from './line-bytes.ts';
import { ScrapedPoints, ScrapedSeries } from './scraped-series.ts';
import { SeriesKeyTable, seriesNotFound } from './series-keys.ts';

/** Memory budget that the series of all scrape targets share. */
export interface ScrapeMemoryBudget {
  leftBytes: number;
}

export interface ScrapeParserOptions {
  /** Filter on the metric name. */
  readonly wanted: (name: string) => boolean;
  /** Labels of the target, which every series gets. */
  readonly targetLabels: PrometheusLabels;
  readonly budget: ScrapeMemoryBudget;
}

interface SeriesList {
  readonly series: ScrapedSeries[];
  count: number;
}

/**
 * Memory that each target may use even when the shared budget is exhausted, so that one exporter cannot starve the
 * others. Enough for about 20,000 series.
 */
const guaranteedBytes = 12 * 2 ** 20;
/** Estimated memory of one series: its key, its parsed labels and the object overhead. */
const costOf = (keyBytes: number): number => 2 * keyBytes + 200;
const typesMax = 5_000;
const typeLineBytesMax = 256;
const capitalT = 84;
const noBytes = Buffer.alloc(0);

/**
 * Streaming parser for repeated scrapes of one target. It parses a series' labels only once. After that it predicts
 * each line from the order of the previous scrape, and just compares bytes (docs/adr/0062).
 */
export class ScrapeParser {
  /** The series of the last complete scrape, in response order. The next scrape overwrites the lists. */
  byName: ReadonlyMap<string, readonly ScrapedSeries[]> = new Map();
  /** Number of lines in the last scrape that were dropped for exceeding the memory budget. */
  overBudget = 0;
  /** What the `# TYPE` lines of the last complete scrape declare, also for a metric that has no series yet. */
  types: ReadonlyMap<string, MetricType> = new Map();
  #stagedTypes = new Map<string, MetricType>();
  readonly #options: ScrapeParserOptions;
  #lists = new Map<string, SeriesList>();
  readonly #keys = new SeriesKeyTable();
  readonly #points = new ScrapedPoints();
  readonly #store = { points: this.#points, labelsOf: (slot: number) => this.#labelsOf(this.#keys.keyOf(slot))! };
  /**
   * The target's series, indexed by slot (the number that `SeriesKeyTable` gives each series). Null marks a series that
   * is filtered out, and undefined an unused slot.
   */
  readonly #series: (ScrapedSeries | null | undefined)[] = [];
  /** Their metric names, so that a scrape need not load each series from memory. */
  readonly #names: string[] = [];
  /**
   * The order of the series in the previous scrape, used to predict the next line. Element 0 is the index of the first
   * series, and element `i + 1` is the index of the series after series `i`.
   */
  #nextSlot = new Int32Array(1);
  /**
   * The value and timestamp of each series in the scrape being read. They are stored only if the whole scrape succeeds.
   */
  #staged = new Float64Array(0);
  #isSeen = new Uint8Array(0);
  #order = new Int32Array(0);
  #seenCount = 0;
  #previous = seriesNotFound;
  /** The beginning of a line whose end is in a later chunk. */
  #rest: Buffer = noBytes;
  #usedBytes = 0;
  #name = '';
  #isNameWanted = false;
  #canonicalName = '';
  /** Cache of label values, so that series with the same value share one string. */
  readonly #texts = new Map<string, string>();

  constructor(options: ScrapeParserOptions) {
    this.#options = options;
  }

  begin(): void {
    this.#isSeen.fill(0);
    this.#seenCount = 0;
    this.#previous = seriesNotFound;
    this.#rest = noBytes;
    this.overBudget = 0;
    this.#stagedTypes = new Map();
  }

  write(chunk: Buffer): void {
    const firstEnd = chunk.indexOf(lineFeed) + 1;
    // Buffer only enough of an overlong line to detect that it is too long.
    const head = chunk.subarray(0, Math.min(firstEnd === 0 ? chunk.length : firstEnd - 1, expositionLineCharsMax + 1));
    if (this.#rest.length <= expositionLineCharsMax) this.#rest = Buffer.concat([this.#rest, head]);
    if (firstEnd === 0) return;
    this.#readRest();
    const end = chunk.lastIndexOf(lineFeed) + 1;
    this.#readLines(chunk, firstEnd, end);
    this.#rest = Buffer.from(chunk.subarray(end, end + expositionLineCharsMax + 1));
  }

  /**
   * Applies the scrape, and removes the series that it no longer contains.
   * @param toMs milliseconds per unit of the response's timestamps
   */
  commit(nowMs: number, toMs: number): void {
    this.#readRest();
    this.types = this.#stagedTypes;
    const before = this.#lists;
    this.#lists = new Map();
    let list: SeriesList = { series: [], count: 0 };
    let name = '';
    for (let i = 0; i < this.#seenCount; i += 1) {
      const slot = this.#order[i]!;
      const series = this.#series[slot];
      if (series === null || series === undefined) continue;
      const time = this.#staged[2 * slot + 1]!;
      this.#points.push(slot, time === noTimestamp ? nowMs : Math.round(toMs * time), this.#staged[2 * slot]!);
      if (this.#names[slot] !== name) {
        name = series.name;
        list = this.#lists.get(name) ?? { series: before.get(name)?.series ?? [], count: 0 };
        this.#lists.set(name, list);
      }
      list.series[list.count++] = series;
    }
    for (const { series, count } of this.#lists.values()) series.length = count;
    this.byName = new Map(Array.from(this.#lists, ([key, { series }]) => [key, series]));
    this.#release((slot) => this.#isSeen[slot] === 0);
  }

  /** Discards a failed scrape, and reverts to the series of the last complete one. */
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
    for (let from = first; from < end;) {
      let slot = this.#nextSlot[this.#previous + 1]!;
      let at = from + (slot < this.#series.length ? keys.lengthOf(slot) : 0);
      if (!(at > from && at < end && keys.isAt(slot, view, from) && isSeriesKeyEnd(bytes, at))) {
        slot = this.#findSlot(bytes, view, from);
        at = slot === seriesNotFound ? from : from + keys.lengthOf(slot);
      }
      if (slot !== seriesNotFound) at = this.#stage(slot, bytes, from, at);
      from = (bytes[at] === lineFeed ? at : bytes.indexOf(lineFeed, at)) + 1;
    }
  }

  /**
   * Returns the index of the series on the line at offset `from`, and registers the series if it is new. Returns
   * `seriesNotFound` if the line should be skipped.
   */
  #findSlot(bytes: Buffer, view: DataView, from: number): number {
    const afterName = metricNameEnd(bytes, from);
    if (afterName === from) this.#readType(bytes, from);
    if (afterName === from || !this.#isWanted(bytes, from, afterName)) return seriesNotFound;
    const to = seriesKeyEnd(bytes, afterName);
    if (to === -1 || to - from > expositionLineCharsMax) return seriesNotFound;
    const known = this.#keys.find(view, from, to);
    return known === seriesNotFound ? this.#add(bytes.subarray(from, to)) : known;
  }

  #readType(bytes: Buffer, from: number): void {
    if (bytes[from + 2] !== capitalT || this.#stagedTypes.size >= typesMax) return;
    const line = bytes.toString('latin1', from, Math.min(from + typeLineBytesMax, bytes.indexOf(lineFeed, from)));
    const [, family = '', type = ''] = /^# TYPE (\w+) (\w+)/.exec(line) ?? [];
    for (const [name, own] of typedNamesOf(family, type))
      if (this.#options.wanted(name)) this.#stagedTypes.set(name, own);
  }

  /** Lines of one metric are adjacent, so the result for the last name is cached. */
  #isWanted(bytes: Buffer, from: number, to: number): boolean {
    let isSame = to - from === this.#name.length;
    for (let at = from; isSame && at < to; at += 1) isSame = bytes[at] === this.#name.charCodeAt(at - from);
    if (isSame) return this.#isNameWanted;
    this.#name = bytes.toString('latin1', from, to);
    this.#isNameWanted = to - from <= expositionLineCharsMax && this.#options.wanted(this.#name);
    return this.#isNameWanted;
  }

  #add(key: Buffer): number {
    const cost = costOf(key.length);
    if (this.#usedBytes + cost > guaranteedBytes && cost > this.#options.budget.leftBytes) {
      this.overBudget += 1;
      return seriesNotFound;
    }
    const labels = this.#labelsOf(key);
    if (labels === null) return seriesNotFound;
    this.#spend(cost);
    const slot = this.#keys.add(key);
    if (slot >= this.#order.length) this.#grow(Math.ceil(1.25 * slot) + 16);
    this.#points.clear(slot);
    this.#names[slot] = this.#canonicalName;
    this.#series[slot] = passesLabelFilters(labels) ? new ScrapedSeries(labels, this.#store, slot) : null;
    return slot;
  }

  #labelsOf(key: Buffer): PrometheusLabels | null {
    const labels = parseSeriesKeyLabels(key.toString(), this.#intern);
    if (labels === null) return null;
    // Intern the name: as a sliced string it would keep the whole line in memory.
    const name = canonicalMetricName(labels);
    if (name !== this.#canonicalName) this.#canonicalName = internalized(name);
    labels.__name__ = this.#canonicalName;
    return Object.assign(labels, this.#options.targetLabels);
  }

  readonly #intern = (text: string): string => {
    let known = this.#texts.get(text);
    if (known === undefined) {
      known = internalized(text);
      this.#texts.set(known, known);
    }
    return known;
  };

  #grow(slots: number): void {
    this.#points.grow(slots);
    this.#nextSlot = growTypedArray(this.#nextSlot, slots + 1);
    this.#staged = growTypedArray(this.#staged, 2 * slots);
    this.#isSeen = growTypedArray(this.#isSeen, slots);
    this.#order = growTypedArray(this.#order, slots);
  }

  /** Parses the value and timestamp of a line, and holds them until `commit`. Returns the offset after them. */
  #stage(slot: number, bytes: Buffer, from: number, afterKey: number): number {
    this.#nextSlot[this.#previous + 1] = slot;
    this.#previous = slot;
    let at = skipBlanks(bytes, parseSampleNumber(bytes, skipBlanks(bytes, afterKey), numbers, 0));
    if (isTimestampStart(bytes[at]!)) at = parseSampleNumber(bytes, at, numbers, 1);
    else numbers[1] = noTimestamp;
    if (!Number.isFinite(numbers[0]) || Number.isNaN(numbers[1]) || at - from > expositionLineCharsMax) return at;
    this.#staged[2 * slot] = numbers[0]!;
    this.#staged[2 * slot + 1] = numbers[1]!;
    if (this.#isSeen[slot] === 0) this.#order[this.#seenCount++] = slot;
    this.#isSeen[slot] = 1;
    return at;
  }
}

/** Returns V8's interned copy of a string, which compares by pointer. */
const internalized = (text: string): string => Object.keys({ __proto__: null, [text]: 0 })[0]!;

const noTimestamp = Number.NEGATIVE_INFINITY;
const numbers = new Float64Array(2);
