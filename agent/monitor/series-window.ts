import { makeRoom, noSamples } from './chunks/chunks.ts';
import type { SeriesId, SeriesStore } from './series-store.ts';
import { lastAtMs, newestCount } from './series-store.ts';

/** Samples of one series in time order. */
export interface SeriesWindow {
  readonly atMs: Float64Array;
  readonly values: Float64Array;
}

/** Where samples of one series lie until the next look: among the newest, or unpacked. */
interface Look {
  atMs: Float64Array;
  values: Float64Array;
  /** The first one that may be seen, the first one of the window, and the end. */
  first: number;
  from: number;
  end: number;
}

const unpacked = noSamples();
const seen: Look = { ...unpacked, first: 0, from: 0, end: 0 };

/** Looks at all samples from `fromMs` on, and at the one before them where there is one. */
function look(store: SeriesStore, id: SeriesId, fromMs: number): Look {
  const { newest, newestLength, options, chunks } = store;
  const base = id * newestCount;
  const count = newestLength[id]!;
  // Chunks hold some samples more than may be seen.
  const hidden = Math.max(0, store.length[id]! - options.samplesPerSeries);
  if (count === store.length[id]! || newest.atMs[base]! < fromMs) {
    seen.atMs = newest.atMs;
    seen.values = newest.values;
    seen.first = base + (count === store.length[id]! ? hidden : 0);
    seen.end = base + count;
  } else {
    chunks.read(id, fromMs - 1, unpacked);
    makeRoom(unpacked, unpacked.length + count);
    for (let i = 0; i < count; i += 1) {
      unpacked.atMs[unpacked.length + i] = newest.atMs[base + i]!;
      unpacked.values[unpacked.length + i] = newest.values[base + i]!;
    }
    seen.atMs = unpacked.atMs;
    seen.values = unpacked.values;
    seen.end = unpacked.length + count;
    seen.first = Math.max(0, hidden - (store.length[id]! - seen.end));
  }
  seen.from = lowerBound(seen, fromMs);
  return seen;
}

/** Place of the first sample at or after an instant; the end where there is none. */
function lowerBound({ atMs, first, end }: Look, fromMs: number): number {
  let low = first;
  let high = end;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (atMs[middle]! < fromMs) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Samples with `fromMs` <= time <= `toMs`. */
export function readWindow(
  store: SeriesStore,
  id: SeriesId,
  fromMs: number,
  toMs = Number.POSITIVE_INFINITY,
): SeriesWindow {
  const { atMs, values } = peekWindow(store, id, fromMs, toMs);
  return { atMs: atMs.slice(), values: values.slice() };
}

/** The same without a copy: true only until the store is read or written again. */
export function peekWindow(store: SeriesStore, id: SeriesId, fromMs: number, toMs: number): SeriesWindow {
  const { atMs, values, from, end } = look(store, id, fromMs);
  let to = end;
  while (to > from && atMs[to - 1]! > toMs) to -= 1;
  return { atMs: atMs.subarray(from, to), values: values.subarray(from, to) };
}

/**
 * How much a counter grew from `fromMs` on: a smaller value is a reset, after which the counter starts from zero
 * (the rule of Prometheus' `increase`, without its extrapolation). Null with fewer than two samples.
 */
export function counterIncrease(
  store: SeriesStore,
  id: SeriesId,
  fromMs: number,
  toMs = Number.POSITIVE_INFINITY,
): { readonly increase: number; readonly overMs: number } | null {
  const { atMs, values, first, from, end } = look(store, id, fromMs);
  // The sample before the window is the base of its first difference.
  const base = Math.max(first, from - 1);
  let increase = 0;
  let last = base;
  for (let i = base + 1; i < end && atMs[i]! <= toMs; i += 1) {
    const step = values[i]! - values[i - 1]!;
    increase += step >= 0 ? step : values[i]!;
    last = i;
  }
  return last === base ? null : { increase, overMs: atMs[last]! - atMs[base]! };
}

/** Growth of a counter per second over the last `overMs`. */
export function ratePerSecond(store: SeriesStore, id: SeriesId, nowMs: number, overMs: number): number | null {
  const grown = counterIncrease(store, id, nowMs - overMs, nowMs);
  return grown === null || grown.overMs <= 0 ? null : (grown.increase / grown.overMs) * 1000;
}

/** ms since the newest sample was measured; infinite before the first. */
export function freshnessMs(store: SeriesStore, id: SeriesId, nowMs: number): number {
  const at = lastAtMs(store, id);
  return at === null ? Number.POSITIVE_INFINITY : Math.max(0, nowMs - at);
}

/** A span that holds a sample even where one scrape was lost, and is at least `leastMs`. */
export function sampleSpanMs(store: SeriesStore, id: SeriesId, leastMs: number): number {
  return Math.max(leastMs, 2.2 * store.cadenceMs[id]!);
}

/** Share of the samples that the series' own cadence promises over the last `overMs`, 0..1; null before a cadence is known. */
export function completenessRatio(store: SeriesStore, id: SeriesId, nowMs: number, overMs: number): number | null {
  const cadenceMs = store.cadenceMs[id]!;
  if (cadenceMs === 0 || store.length[id]! < 2) return null;
  const { atMs, first, from, end } = look(store, id, nowMs - overMs);
  const sinceMs = from === first ? Math.max(nowMs - overMs, atMs[first]!) : nowMs - overMs;
  const promised = Math.floor((nowMs - sinceMs) / cadenceMs);
  return promised <= 0 ? null : Math.min(1, (end - from) / promised);
}

/** When the value that a series has now was measured first, with no other since; null before there is one. */
export function unchangedSinceMs(store: SeriesStore, id: SeriesId): number | null {
  // Nearly always the newest samples know it; then a few minutes; then all.
  for (const backMs of [0, 300_000, Number.POSITIVE_INFINITY]) {
    const { atMs, values, first, end } = look(store, id, (lastAtMs(store, id) ?? 0) - backMs);
    if (end === first) return null;
    let at = end - 1;
    while (at > first && values[at - 1] === values[end - 1]) at -= 1;
    if (at > first || backMs === Number.POSITIVE_INFINITY) return atMs[at]!;
  }
  return null;
}

/** The oldest values that are kept of a series that has some more than `newestCount`. */
export function readOldest({ chunks }: SeriesStore, id: SeriesId, count: number): Float64Array {
  chunks.read(id, Number.NEGATIVE_INFINITY, unpacked, count);
  return unpacked.values.slice(0, Math.min(count, unpacked.length));
}

/** Time of the oldest sample that is kept; null before there is one. */
export function oldestAtMs(store: SeriesStore, id: SeriesId): number | null {
  const { atMs, first, end } = look(store, id, Number.NEGATIVE_INFINITY);
  return first === end ? null : atMs[first]!;
}
