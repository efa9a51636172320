import type { EntityRef } from '../../model/entity.ts';
import type { MetricSample } from '../../model/observation.ts';
import { widened } from '../../model/widened.ts';
import { atMsMax } from './chunks/chunk-header.ts';
import { Chunks, type Columns, makeRoom, noSamples } from './chunks/chunks.ts';
import { largeFrom } from './chunks/unpacked-chunks.ts';
import { PastHours } from './past-hours.ts';
import { seriesName } from './series-name.ts';
import { type SeriesId, type SeriesLabels, SeriesNames } from './series-names.ts';

export type { SeriesId, SeriesLabels } from './series-names.ts';

export type AppendResult =
  | 'stored'
  /** Older than the newest sample, put in its place. */
  | 'reordered'
  /** Same time as a stored sample: the later report wins. */
  | 'duplicate'
  /** Older than everything that is kept, or with too many newer ones behind it. */
  | 'too-late'
  /** NaN, infinite or without a usable time. */
  | 'not-a-number'
  /** The series has another unit; mixing them would be a lie. */
  | 'unit-changed'
  /** The store holds as many series as it may. */
  | 'full';

export interface OtherUnit {
  readonly unit: string;
  readonly sinceMs: number;
  lastAtMs: number;
  samples: number;
}

export interface SeriesStoreOptions {
  /** Bound on cardinality. */
  readonly maxSeries: number;
  /** The newest samples of a series, which are kept as they came. */
  readonly samplesPerSeries: number;
  /** After so long without a sample a series makes room where there is none, ms; an hour unless given. */
  readonly silentMs?: number;
  /** Silent series make room from this many on, where that is below `maxSeries`. */
  readonly forgetsFrom?: number;
}

/** So many of the newest samples of a series are at hand: most looks need no more. */
export const newestCount = 6;

/**
 * Samples of many series. The newest six of each lie in columns, series after series; those before them are compressed
 * (docs/adr/0025). Who reads it uses the functions below and those of `series-window.ts`.
 */
export interface SeriesStore {
  readonly options: SeriesStoreOptions;
  readonly names: SeriesNames;
  readonly chunks: Chunks;
  /** The last four weeks, coarsely. */
  readonly past: PastHours;
  /** Series that there are, and the end of their numbers. */
  count: number;
  end: number;
  readonly newest: Columns;
  newestLength: Uint8Array;
  /** All samples that are kept of a series. */
  length: Uint32Array;
  /** Smoothed interval between samples in ms; 0 before there are two. */
  cadenceMs: Float64Array;
  /** Series that got a sample since the reader last took the list. */
  touched: SeriesId[];
  isTouched: Uint8Array;
  /** Per series, the newest sample that came in another unit. */
  readonly otherUnit: Map<SeriesId, OtherUnit>;
  /** Series that were forgotten since the reader last took the list; their numbers are not used again before. */
  forgotten: SeriesId[];
  readonly free: SeriesId[];
  lookedForSilentAtMs: number;
}

/** From this many series on, detectors look closely only at those that move (docs/adr/0062). */
export const isLarge = ({ count }: SeriesStore): boolean => count > largeFrom;

/** By how much a clock may be ahead of ours, ms. Hosts that ask a time server are right within a second. */
export const aheadMsMax = 60_000;

export function createSeriesStore(options: SeriesStoreOptions): SeriesStore {
  return {
    options,
    names: new SeriesNames(),
    chunks: new Chunks(),
    past: new PastHours(),
    count: 0,
    end: 0,
    newest: { atMs: new Float64Array(0), values: new Float64Array(0) },
    newestLength: new Uint8Array(0),
    length: new Uint32Array(0),
    cadenceMs: new Float64Array(0),
    touched: [],
    isTouched: new Uint8Array(0),
    otherUnit: new Map(),
    forgotten: [],
    free: [],
    lookedForSilentAtMs: Number.NEGATIVE_INFINITY,
  };
}

/** Stores one sample in time order, or says why not. */
export function appendSample(store: SeriesStore, sample: MetricSample, nowMs: number): AppendResult {
  const atMs = Math.round(sample.observedAtMs);
  if (!Number.isFinite(sample.value) || !(atMs >= 0 && atMs <= atMsMax)) return 'not-a-number';
  const id = findSeries(store, sample.entity, seriesName(sample)) ?? addSeries(store, sample, nowMs);
  if (id === null) return 'full';
  if (store.names.unitOf(id) !== sample.unit) return refuseUnit(store, id, sample);
  if (atMs <= nowMs + aheadMsMax) forgetAhead(store, id, nowMs);
  const result = insert(store, id, atMs, sample.value);
  if (store.isTouched[id] === 0 && result !== 'too-late') {
    store.isTouched[id] = 1;
    store.touched.push(id);
  }
  return result;
}

function refuseUnit({ otherUnit }: SeriesStore, id: SeriesId, { unit, observedAtMs }: MetricSample): AppendResult {
  const known = otherUnit.get(id);
  if (known === undefined || known.unit !== unit) {
    otherUnit.set(id, { unit, sinceMs: observedAtMs, lastAtMs: observedAtMs, samples: 1 });
  } else {
    known.lastAtMs = Math.max(known.lastAtMs, observedAtMs);
    known.samples += 1;
  }
  return 'unit-changed';
}

function insert(store: SeriesStore, id: SeriesId, atMs: number, value: number): AppendResult {
  const length = store.newestLength[id]!;
  if (length === 0) {
    putAmongNewest(store, id, 0, atMs, value);
    return 'stored';
  }
  const gapMs = atMs - store.newest.atMs[id * newestCount + length - 1]!;
  if (gapMs <= 0) return insertLate(store, id, atMs, value);
  noteArrival(store, id, gapMs);
  putAmongNewest(store, id, length, atMs, value);
  return 'stored';
}

/** Where the newest are as many as there may be, the oldest of them is compressed. */
function putAmongNewest(store: SeriesStore, id: SeriesId, position: number, atMs: number, value: number): void {
  const { newest, newestLength } = store;
  const base = id * newestCount;
  let at = base + position;
  if (newestLength[id] === newestCount) {
    compress(store, id, newest, base, base + newestCount);
    for (let i = base + 1; i < at; i += 1) {
      newest.atMs[i - 1] = newest.atMs[i]!;
      newest.values[i - 1] = newest.values[i]!;
    }
    at -= 1;
  } else {
    for (let i = base + newestLength[id]!; i > at; i -= 1) {
      newest.atMs[i] = newest.atMs[i - 1]!;
      newest.values[i] = newest.values[i - 1]!;
    }
    newestLength[id]! += 1;
  }
  newest.atMs[at] = atMs;
  newest.values[at] = value;
  countOneMore(store, id);
}

/** Samples come here in time order, also those of a past that a source tells after the present: they make the hours. */
function compress({ chunks, past, names }: SeriesStore, id: SeriesId, from: Columns, at: number, end: number): void {
  const atMs = from.atMs[at]!;
  const value = from.values[at]!;
  if (!names.isCounter(id)) past.note(id, atMs, value, 1);
  else if (chunks.firstCount(id) > 0) {
    const grown = value - chunks.lastValue(id);
    past.note(id, atMs, grown < 0 ? value : grown, (atMs - chunks.lastAtMs(id)) / 1_000);
  }
  chunks.append(id, from, at, end);
}

/** Chunks go as a whole: until then a series holds some samples more than it should, which nobody sees. */
function countOneMore({ chunks, length, options }: SeriesStore, id: SeriesId): void {
  length[id]! += 1;
  for (let first = chunks.firstCount(id); first > 0; first = chunks.firstCount(id)) {
    if (length[id]! - first < options.samplesPerSeries) return;
    chunks.dropFirst(id);
    length[id]! -= first;
  }
}

// A sample with more newer ones than this behind it would cost too much to put in its place: ten minutes at a cadence of 5 s.
const behindMax = 120;
const among = noSamples();

function insertLate(store: SeriesStore, id: SeriesId, atMs: number, value: number): AppendResult {
  const { newest, chunks, options } = store;
  const base = id * newestCount;
  const length = store.newestLength[id]!;
  let position = 0;
  while (newest.atMs[base + position]! < atMs) position += 1;
  if (newest.atMs[base + position] === atMs) {
    newest.values[base + position] = value;
    return 'duplicate';
  }
  if (length - position >= options.samplesPerSeries) return 'too-late';
  if (position === 0 && chunks.firstCount(id) > 0 && atMs <= chunks.lastAtMs(id))
    return insertAmongChunks(store, id, atMs, value);
  if (position === 0 && length === newestCount) {
    compress(store, id, { atMs: Float64Array.of(atMs), values: Float64Array.of(value) }, 0, 1);
    countOneMore(store, id);
    return 'reordered';
  }
  putAmongNewest(store, id, position, atMs, value);
  return 'reordered';
}

function insertAmongChunks(store: SeriesStore, id: SeriesId, atMs: number, value: number): AppendResult {
  const { chunks, options } = store;
  chunks.read(id, atMs, among);
  let position = among.length;
  while (position > 0 && among.atMs[position - 1]! >= atMs) position -= 1;
  const behind = among.length - position + store.newestLength[id]!;
  if (behind > Math.min(behindMax, options.samplesPerSeries - 1)) return 'too-late';
  chunks.takeFrom(id, atMs, among);
  const isKnown = position < among.length && among.atMs[position] === atMs;
  if (!isKnown) {
    makeRoom(among, among.length + 1);
    among.atMs.copyWithin(position + 1, position, among.length);
    among.values.copyWithin(position + 1, position, among.length);
    among.length += 1;
  }
  among.atMs[position] = atMs;
  among.values[position] = value;
  putBack(store, id, among.length);
  if (isKnown) return 'duplicate';
  countOneMore(store, id);
  return 'reordered';
}

/** Puts the first of the samples that were taken out back. */
function putBack({ chunks }: SeriesStore, id: SeriesId, count: number): void {
  for (let i = 0; i < count; i += 1) chunks.append(id, among, i, Math.min(count, i + newestCount));
}

/** Once a clock is right again, ours or the source's, samples from the time ahead would hide all that come until then. */
function forgetAhead(store: SeriesStore, id: SeriesId, nowMs: number): void {
  while ((lastAtMs(store, id) ?? 0) > nowMs + aheadMsMax) {
    store.newestLength[id]! -= 1;
    store.length[id]! -= 1;
    if (store.newestLength[id] === 0 && store.length[id]! > 0) fetchNewest(store, id);
  }
}

/** Takes the newest of the compressed samples back among the newest. */
function fetchNewest(store: SeriesStore, id: SeriesId): void {
  const { chunks, newest } = store;
  chunks.takeFrom(id, chunks.lastAtMs(id), among);
  const from = Math.max(0, among.length - newestCount);
  newest.atMs.set(among.atMs.subarray(from, among.length), id * newestCount);
  newest.values.set(among.values.subarray(from, among.length), id * newestCount);
  store.newestLength[id] = among.length - from;
  putBack(store, id, from);
}

function noteArrival(store: SeriesStore, id: SeriesId, gapMs: number): void {
  const known = store.cadenceMs[id]!;
  // A gap far above the usual is a hole in the data, not a new cadence.
  if (known === 0) store.cadenceMs[id] = gapMs;
  else if (gapMs < 3 * known) store.cadenceMs[id] = 0.9 * known + 0.1 * gapMs;
  else store.cadenceMs[id] = Math.min(known * 1.1, gapMs);
}

function addSeries(store: SeriesStore, sample: MetricSample, nowMs: number): SeriesId | null {
  const { names, options } = store;
  if (store.count >= (options.forgetsFrom ?? options.maxSeries)) forgetSilent(store, nowMs);
  const id = store.free.pop() ?? (store.end < options.maxSeries ? store.end++ : null);
  if (id === null) return null;
  if (id >= store.length.length) grow(store);
  store.count += 1;
  names.add(id, { entity: sample.entity, metric: seriesName(sample), unit: sample.unit, type: sample.type });
  return id;
}

function grow(store: SeriesStore): void {
  // By a quarter: what is reserved and not used counts as well.
  const series = Math.min(store.options.maxSeries, Math.max(64, Math.ceil(1.25 * store.length.length)));
  store.names.grow(series);
  store.chunks.grow(series);
  store.past.grow(series);
  store.newest.atMs = widened(store.newest.atMs, newestCount * series);
  store.newest.values = widened(store.newest.values, newestCount * series);
  store.newestLength = widened(store.newestLength, series);
  store.length = widened(store.length, series);
  store.cadenceMs = widened(store.cadenceMs, series);
  store.isTouched = widened(store.isTouched, series);
}

// What is gone makes room for what is new: instances come and go, and each brings its series.
const silentMsMin = 3_600_000;
/** In a large store that is nearly full: churn must not keep new series out. */
const crowdedSilentMs = 300_000;
const lookForSilentEveryMs = 60_000;

function forgetSilent(store: SeriesStore, nowMs: number): void {
  if (nowMs - store.lookedForSilentAtMs < lookForSilentEveryMs) return;
  store.lookedForSilentAtMs = nowMs;
  const { maxSeries, forgetsFrom = maxSeries } = store.options;
  const isCrowded = forgetsFrom < maxSeries && store.count > 0.75 * maxSeries;
  const silentMs = isCrowded ? crowdedSilentMs : (store.options.silentMs ?? silentMsMin);
  const gone = new Set<SeriesId>();
  for (let id = 0; id < store.end; id += 1) {
    if (store.length[id]! > 0 && nowMs - lastAtMs(store, id)! > silentMs) gone.add(id);
  }
  if (gone.size === 0) return;
  store.names.remove(gone);
  for (const id of gone) {
    store.chunks.clear(id);
    store.past.clear(id);
    store.otherUnit.delete(id);
    for (const column of [store.length, store.newestLength, store.cadenceMs]) column[id] = 0;
  }
  store.count -= gone.size;
  for (const id of gone) store.forgotten.push(id);
}

/** Hands over the series that were forgotten since the last call. Whoever remembers anything of them forgets it now. */
export function takeForgotten(store: SeriesStore): readonly SeriesId[] {
  const taken = store.forgotten;
  if (taken.length === 0) return taken;
  store.forgotten = [];
  for (const id of taken) store.free.push(id);
  return taken;
}

/** Hands over the series that changed since the last call, in order of arrival. */
export function takeTouched(store: SeriesStore): readonly SeriesId[] {
  const taken = store.touched;
  for (const id of taken) store.isTouched[id] = 0;
  store.touched = [];
  return taken;
}

export function findSeries({ names }: SeriesStore, entity: EntityRef, metric: string): SeriesId | null {
  return names.find(entity, metric);
}

export function seriesOf({ names }: SeriesStore, entity: EntityRef): readonly SeriesId[] {
  return names.ofEntity(entity);
}

/** All series that there are, in order of their numbers. */
export function allSeries({ names }: SeriesStore): (SeriesLabels & { readonly id: SeriesId })[] {
  return names.ids().map((id) => ({ id, ...names.labels(id) }));
}

export function labelsOf({ names }: SeriesStore, id: SeriesId): SeriesLabels {
  return names.labels(id);
}

/** The newest value, or one a few samples before it, `newestCount` at most; null where there is none. */
export function lastValue({ newest, newestLength }: SeriesStore, id: SeriesId, before = 0): number | null {
  const position = newestLength[id]! - 1 - before;
  return position < 0 ? null : newest.values[id * newestCount + position]!;
}

/** Time of the newest sample, or of one a few before it. */
export function lastAtMs({ newest, newestLength }: SeriesStore, id: SeriesId, before = 0): number | null {
  const position = newestLength[id]! - 1 - before;
  return position < 0 ? null : newest.atMs[id * newestCount + position]!;
}
