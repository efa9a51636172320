import { growTypedArray } from '../../model/collections/grow-typed-array.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { MetricSample } from '../../model/observation.ts';
import { sampleTimestampMsMax } from './chunks/chunk-header.ts';
import { createSampleBuffer, ensureSampleCapacity, type SampleColumns } from './chunks/chunks.ts';
import { PlainStore, plainSeriesMax, uncompressedSampleCount } from './chunks/plain-store.ts';
import { HourlyHistory } from './hourly-history.ts';
import { type SeriesId, SeriesIndex, type SeriesLabels } from './series-index.ts';
import { seriesName } from './series-name.ts';
import type { AppendSampleResult, SeriesStore, SeriesStoreOptions } from './series-store-types.ts';

export type { SeriesId, SeriesLabels } from './series-index.ts';

export type { AppendSampleResult, SeriesStore } from './series-store-types.ts';

/** How far a source's clock may be ahead of the agent's. Hosts that use NTP are accurate to within a second. */
export const clockSkewMsMax = 60_000;

export function createSeriesStore(options: SeriesStoreOptions): SeriesStore {
  return {
    options,
    names: new SeriesIndex(),
    chunks: new PlainStore(),
    hourly: new HourlyHistory(),
    count: 0,
    end: 0,
    isQueried: new Uint8Array(0),
    queriedCount: 0,
    hidesQueried: false,
    newest: { atMs: new Float64Array(0), values: new Float64Array(0) },
    newestLength: new Uint8Array(0),
    length: new Uint32Array(0),
    cadenceMs: new Float64Array(0),
    touched: [],
    isTouched: new Uint8Array(0),
    otherUnit: new Map(),
    forgotten: [],
    free: [],
    evictionCheckedAtMs: Number.NEGATIVE_INFINITY,
  };
}

/** Stores one sample in time order, or returns the reason for rejecting it. A series never mixes trust levels. */
export function appendSample(
  store: SeriesStore,
  sample: MetricSample,
  nowMs: number,
  isQueried = false,
): AppendSampleResult {
  const atMs = Math.round(sample.observedAtMs);
  if (!Number.isFinite(sample.value) || !(atMs >= 0 && atMs <= sampleTimestampMsMax)) return 'not-a-number';
  const id = findSeries(store, sample.entity, seriesName(sample)) ?? addSeries(store, sample, nowMs, isQueried);
  if (id === null) return 'full';
  if (isQueriedSeries(store, id) !== isQueried) return 'known-better';
  if (store.names.unitOf(id) !== sample.unit) return rejectUnit(store, id, sample);
  if (atMs <= nowMs + clockSkewMsMax) dropFutureSamples(store, id, nowMs);
  const result = insert(store, id, atMs, sample.value);
  if (store.isTouched[id] === 0 && result !== 'too-late') {
    store.isTouched[id] = 1;
    store.touched.push(id);
  }
  return result;
}

function rejectUnit(
  { otherUnit }: SeriesStore,
  id: SeriesId,
  { unit, observedAtMs }: MetricSample,
): AppendSampleResult {
  const known = otherUnit.get(id);
  if (known === undefined || known.unit !== unit) {
    otherUnit.set(id, { unit, sinceMs: observedAtMs, lastAtMs: observedAtMs, samples: 1 });
  } else {
    known.lastAtMs = Math.max(known.lastAtMs, observedAtMs);
    known.samples += 1;
  }
  return 'unit-changed';
}

function insert(store: SeriesStore, id: SeriesId, atMs: number, value: number): AppendSampleResult {
  const length = store.newestLength[id]!;
  if (length === 0) {
    putAmongNewest(store, id, 0, atMs, value);
    return 'stored';
  }
  const gapMs = atMs - store.newest.atMs[id * uncompressedSampleCount + length - 1]!;
  if (gapMs <= 0) return insertLate(store, id, atMs, value);
  updateCadence(store, id, gapMs);
  putAmongNewest(store, id, length, atMs, value);
  return 'stored';
}

/**
 * Inserts a sample into the series' uncompressed buffer. If the buffer is full, its oldest sample is compressed first.
 */
function putAmongNewest(store: SeriesStore, id: SeriesId, position: number, atMs: number, value: number): void {
  const { newest, newestLength } = store;
  const base = id * uncompressedSampleCount;
  let at = base + position;
  if (newestLength[id] === uncompressedSampleCount) {
    compress(store, id, newest, base, base + uncompressedSampleCount);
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

/**
 * Moves one sample into compressed storage. Also updates the hourly means, because samples always arrive here in time
 * order.
 */
function compress(
  { chunks, hourly, names }: SeriesStore,
  id: SeriesId,
  from: SampleColumns,
  at: number,
  end: number,
): void {
  const atMs = from.atMs[at]!;
  const value = from.values[at]!;
  if (!names.isCounter(id)) hourly.add(id, atMs, value, 1);
  else if (chunks.firstCount(id) > 0) {
    const grown = value - chunks.lastValue(id);
    hourly.add(id, atMs, grown < 0 ? value : grown, (atMs - chunks.lastAtMs(id)) / 1_000);
  }
  chunks.append(id, from, at, end);
}

/**
 * Increments the sample count and drops chunks beyond the retention limit. Only whole chunks are dropped, so a few
 * extra samples may remain.
 */
function countOneMore({ chunks, length, options }: SeriesStore, id: SeriesId): void {
  length[id]! += 1;
  for (let first = chunks.firstCount(id); first > 0; first = chunks.firstCount(id)) {
    if (length[id]! - first < options.samplesPerSeries) return;
    chunks.dropFirst(id);
    length[id]! -= first;
  }
}

// A late sample is rejected if more than this many are newer, since inserting it would cost too much: 10 min at a 5 s
// interval.
const behindMax = 120;
const scratch = createSampleBuffer();

function insertLate(store: SeriesStore, id: SeriesId, atMs: number, value: number): AppendSampleResult {
  const { newest, chunks, options } = store;
  const base = id * uncompressedSampleCount;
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
  if (position === 0 && length === uncompressedSampleCount) {
    compress(store, id, { atMs: Float64Array.of(atMs), values: Float64Array.of(value) }, 0, 1);
    countOneMore(store, id);
    return 'reordered';
  }
  putAmongNewest(store, id, position, atMs, value);
  return 'reordered';
}

function insertAmongChunks(store: SeriesStore, id: SeriesId, atMs: number, value: number): AppendSampleResult {
  const { chunks, options } = store;
  chunks.read(id, atMs, scratch);
  let position = scratch.length;
  while (position > 0 && scratch.atMs[position - 1]! >= atMs) position -= 1;
  const behind = scratch.length - position + store.newestLength[id]!;
  if (behind > Math.min(behindMax, options.samplesPerSeries - 1)) return 'too-late';
  chunks.takeFrom(id, atMs, scratch);
  const isKnown = position < scratch.length && scratch.atMs[position] === atMs;
  if (!isKnown) {
    ensureSampleCapacity(scratch, scratch.length + 1);
    scratch.atMs.copyWithin(position + 1, position, scratch.length);
    scratch.values.copyWithin(position + 1, position, scratch.length);
    scratch.length += 1;
  }
  scratch.atMs[position] = atMs;
  scratch.values[position] = value;
  putBack(store, id, scratch.length);
  if (isKnown) return 'duplicate';
  countOneMore(store, id);
  return 'reordered';
}

/** Re-appends the first `count` samples of the scratch buffer. */
function putBack({ chunks }: SeriesStore, id: SeriesId, count: number): void {
  for (let i = 0; i < count; i += 1) chunks.append(id, scratch, i, Math.min(count, i + uncompressedSampleCount));
}

/** Drops samples dated in the future. After a clock correction, they would otherwise hide all new samples. */
function dropFutureSamples(store: SeriesStore, id: SeriesId, nowMs: number): void {
  while ((lastSampleAtMs(store, id) ?? 0) > nowMs + clockSkewMsMax) {
    store.newestLength[id]! -= 1;
    store.length[id]! -= 1;
    if (store.newestLength[id] === 0 && store.length[id]! > 0) fetchNewest(store, id);
  }
}

/** Moves the newest compressed samples back into the uncompressed buffer. */
function fetchNewest(store: SeriesStore, id: SeriesId): void {
  const { chunks, newest } = store;
  chunks.takeFrom(id, chunks.lastAtMs(id), scratch);
  const from = Math.max(0, scratch.length - uncompressedSampleCount);
  newest.atMs.set(scratch.atMs.subarray(from, scratch.length), id * uncompressedSampleCount);
  newest.values.set(scratch.values.subarray(from, scratch.length), id * uncompressedSampleCount);
  store.newestLength[id] = scratch.length - from;
  putBack(store, id, from);
}

function updateCadence(store: SeriesStore, id: SeriesId, gapMs: number): void {
  const known = store.cadenceMs[id]!;
  // A gap far above the typical interval is missing data, not a new scrape interval.
  if (known === 0) store.cadenceMs[id] = gapMs;
  else if (gapMs < 3 * known) store.cadenceMs[id] = 0.9 * known + 0.1 * gapMs;
  else store.cadenceMs[id] = Math.min(known * 1.1, gapMs);
}

function addSeries(store: SeriesStore, sample: MetricSample, nowMs: number, isQueried: boolean): SeriesId | null {
  const { names, options } = store;
  const used = (): number => (isQueried ? store.queriedCount : store.count - store.queriedCount);
  if (used() >= options.maxSeries) evictIdleSeries(store, nowMs);
  if (used() >= (isQueried ? (options.queriedMax ?? 0) : options.maxSeries)) return null;
  const id = store.free.pop() ?? (store.end < capacityOf(store) ? store.end++ : null);
  if (id === null) return null;
  if (id >= store.length.length) grow(store);
  if (id >= plainSeriesMax && store.chunks instanceof PlainStore) store.chunks = store.chunks.compressed();
  store.count += 1;
  store.isQueried[id] = Number(isQueried);
  store.queriedCount += Number(isQueried);
  names.add(id, { entity: sample.entity, metric: seriesName(sample), unit: sample.unit, type: sample.type });
  return id;
}

const capacityOf = ({ options }: SeriesStore): number => options.maxSeries + (options.queriedMax ?? 0);

function grow(store: SeriesStore): void {
  // Grow by only 25 %, because unused capacity costs memory too.
  const series = Math.min(capacityOf(store), Math.max(64, Math.ceil(1.25 * store.length.length)));
  store.names.grow(series);
  store.chunks.grow(series);
  store.hourly.grow(series);
  store.newest.atMs = growTypedArray(store.newest.atMs, uncompressedSampleCount * series);
  store.newest.values = growTypedArray(store.newest.values, uncompressedSampleCount * series);
  store.newestLength = growTypedArray(store.newestLength, series);
  store.length = growTypedArray(store.length, series);
  store.cadenceMs = growTypedArray(store.cadenceMs, series);
  store.isQueried = growTypedArray(store.isQueried, series);
  store.isTouched = growTypedArray(store.isTouched, series);
}

// Default idle time before eviction. Instances come and go, and each brings new series.
const silentMsMin = 3_600_000;
/** Idle time before eviction when a large store is nearly full. It is shorter, to make room for new series. */
const crowdedSilentMs = 300_000;
const evictionCheckEveryMs = 60_000;

function evictIdleSeries(store: SeriesStore, nowMs: number): void {
  if (nowMs - store.evictionCheckedAtMs < evictionCheckEveryMs) return;
  store.evictionCheckedAtMs = nowMs;
  const { maxSeries, queriedMax = 0, silentMs = silentMsMin } = store.options;
  const isCrowded = maxSeries < queriedMax && store.queriedCount > 0.75 * queriedMax;
  const crowding = isCrowded
    ? idleSeries(store, nowMs, crowdedSilentMs).filter((id) => isQueriedSeries(store, id))
    : [];
  evictSeries(store, new Set([...idleSeries(store, nowMs, silentMs), ...crowding]));
}

export function idleSeries(store: SeriesStore, nowMs: number, silentMs: number): SeriesId[] {
  const ids = Array.from({ length: store.end }, (_, id) => id);
  return ids.filter((id) => store.length[id]! > 0 && nowMs - lastSampleAtMs(store, id)! > silentMs);
}

export function evictSeries(store: SeriesStore, gone: ReadonlySet<SeriesId>): void {
  if (gone.size === 0) return;
  store.names.remove(gone);
  for (const id of gone) {
    store.chunks.clear(id);
    store.hourly.clear(id);
    store.otherUnit.delete(id);
    store.queriedCount -= Number(isQueriedSeries(store, id));
    for (const column of [store.length, store.newestLength, store.cadenceMs, store.isTouched]) column[id] = 0;
  }
  store.count -= gone.size;
  store.touched = store.touched.filter((id) => !gone.has(id));
  for (const id of gone) store.forgotten.push(id);
}

/**
 * Returns the series evicted since the last call. The caller must drop all state for them, because their ids will be
 * reused.
 */
export function takeEvictedSeries(store: SeriesStore): readonly SeriesId[] {
  const taken = store.forgotten;
  if (taken.length === 0) return taken;
  store.forgotten = [];
  for (const id of taken) store.free.push(id);
  return taken;
}

/** Returns the series that changed since the last call, in order of arrival. */
export function takeUpdatedSeries(store: SeriesStore): readonly SeriesId[] {
  const taken = store.touched;
  for (const id of taken) store.isTouched[id] = 0;
  store.touched = [];
  return taken;
}

export const isQueriedSeries = ({ isQueried }: SeriesStore, id: SeriesId): boolean => isQueried[id] === 1;

function visible(store: SeriesStore, ids: readonly SeriesId[]): readonly SeriesId[] {
  return store.hidesQueried ? ids.filter((id) => !isQueriedSeries(store, id)) : ids;
}

export function findSeries(store: SeriesStore, entity: EntityRef, metric: string): SeriesId | null {
  const id = store.names.find(entity, metric);
  return store.hidesQueried && id !== null && isQueriedSeries(store, id) ? null : id;
}

export function seriesOfEntity(store: SeriesStore, entity: EntityRef): readonly SeriesId[] {
  return visible(store, store.names.ofEntity(entity));
}

/** All series with their labels, ordered by id. */
export function allSeries(store: SeriesStore): (SeriesLabels & { readonly id: SeriesId })[] {
  return visible(store, store.names.ids()).map((id) => ({ id, ...store.names.labels(id) }));
}

export function seriesLabelsOf({ names }: SeriesStore, id: SeriesId): SeriesLabels {
  return names.labels(id);
}

/** The newest value, or the one `before` samples earlier (less than `uncompressedSampleCount`); null if there is none. */
export function lastSampleValue({ newest, newestLength }: SeriesStore, id: SeriesId, before = 0): number | null {
  const position = newestLength[id]! - 1 - before;
  return position < 0 ? null : newest.values[id * uncompressedSampleCount + position]!;
}

/** Time of the newest sample, or of the one `before` samples earlier. */
export function lastSampleAtMs({ newest, newestLength }: SeriesStore, id: SeriesId, before = 0): number | null {
  const position = newestLength[id]! - 1 - before;
  return position < 0 ? null : newest.atMs[id * uncompressedSampleCount + position]!;
}
