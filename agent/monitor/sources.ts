import { entityKey } from '../../model/entity.ts';
import type { DiskReading, LogLine, MetricSample, Observation, SpanRecord } from '../../model/observation.ts';
import type { Scope } from '../../model/scope.ts';
import type { IntegrationRole } from '../integration.ts';
import { seriesName } from './series-name.ts';
import { type AppendResult, appendSample, findSeries, type SeriesId, type SeriesStore } from './series-store.ts';

/** What arrives from one source. */
export interface SourceBook {
  /** Of its level of trust; null before its first sample. */
  store: SeriesStore | null;
  /** Those that it was the first to tell. */
  readonly series: Set<SeriesId>;
  /** When the newest thing that it told was true, and when it came; null before the first. */
  newest: { readonly observedAtMs: number; readonly heardAtMs: number } | null;
}

export type Sources = Map<string, SourceBook>;

/** Notes that a source speaks. */
export function noteHeard(sources: Sources, { source, observedAtMs }: Observation, nowMs: number): SourceBook {
  let book = sources.get(source);
  if (book === undefined) {
    book = { store: null, series: new Set(), newest: null };
    sources.set(source, book);
  }
  if (observedAtMs > (book.newest?.observedAtMs ?? 0)) book.newest = { observedAtMs, heardAtMs: nowMs };
  return book;
}

/** Stores a sample and notes whose it is. */
export function takeSample(sources: Sources, store: SeriesStore, sample: MetricSample, nowMs: number): AppendResult {
  const book = noteHeard(sources, sample, nowMs);
  book.store = store;
  const before = store.count;
  const result = appendSample(store, sample, nowMs);
  if (store.count > before) claim(sources, book, findSeries(store, sample.entity, seriesName(sample))!);
  return result;
}

/** A number may have been that of another series, which is forgotten. */
function claim(sources: Sources, own: SourceBook, id: SeriesId): void {
  for (const { store, series } of sources.values()) if (store === own.store) series.delete(id);
  own.series.add(id);
}

/** What owners limit, by source. */
export type Scopes = ReadonlyMap<string, Gate>;
/** Tells why a sample, a line or a span is not wanted; null where it is. */
type Gate = (observation: MetricSample | LogLine | SpanRecord | DiskReading, where: Where) => Beyond | null;
type Beyond = 'out-of-scope' | 'too-many-series' | 'too-many-bytes' | 'ahead-of-time';

interface Where {
  readonly sources: Sources;
  readonly store: SeriesStore;
  readonly nowMs: number;
}

export function scopesOf(integrations: readonly IntegrationRole[]): Scopes {
  return new Map(
    integrations.flatMap(({ name, scope }) => (scope === undefined ? [] : [[name, metered(gateOf(scope), scope)]])),
  );
}

export function beyondScope(
  { scopes, sources }: { readonly scopes: Scopes; readonly sources: Sources },
  store: SeriesStore,
  observation: Observation,
  nowMs: number,
): Beyond | null {
  const { kind } = observation;
  if (kind !== 'metric' && kind !== 'log' && kind !== 'span' && kind !== 'disk') return null;
  return scopes.get(observation.source)?.(observation, { sources, store, nowMs }) ?? null;
}

/** A time and a number. */
const sampleBytes = 16;

/** What a gate lets through counts against the bytes of its minute. */
function metered(gate: Gate, { bytesPerMinuteMax }: Scope): Gate {
  if (bytesPerMinuteMax === null) return gate;
  let used = { minute: 0, bytes: 0 };
  return (observation, where) => {
    const beyond = gate(observation, where);
    if (beyond !== null) return beyond;
    const minute = Math.floor(where.nowMs / 60_000);
    if (minute !== used.minute) used = { minute, bytes: 0 };
    const bytes = observation.kind === 'log' ? Buffer.byteLength(observation.text) : sampleBytes;
    if (used.bytes + bytes > bytesPerMinuteMax) return 'too-many-bytes';
    used.bytes += bytes;
    return null;
  };
}

function gateOf({ entities, metrics, seriesMax, aheadMsMax }: Scope): Gate {
  const [isEntity, isMetric] = [entities, metrics].map(matcherOf) as [Matcher, Matcher];
  return (observation, { sources, store, nowMs }) => {
    if (aheadMsMax !== null && observation.observedAtMs > nowMs + aheadMsMax) return 'ahead-of-time';
    if (observation.kind !== 'metric') return isEntity(entityKey(observation.entity)) ? null : 'out-of-scope';
    // What is known has been let in.
    if (findSeries(store, observation.entity, seriesName(observation)) !== null) return null;
    if (!isEntity(entityKey(observation.entity)) || !isMetric(observation.name)) return 'out-of-scope';
    const filled = sources.get(observation.source)?.series.size ?? 0;
    return seriesMax !== null && filled >= seriesMax ? 'too-many-series' : null;
  };
}

type Matcher = (text: string) => boolean;

export function matcherOf(patterns: readonly string[] | null): Matcher {
  if (patterns === null) return () => true;
  const all = patterns.map((pattern) => pattern.split('*').map(RegExp.escape).join('.*'));
  const matches = new RegExp(`^(?:${all.join('|')})$`, 's');
  return (text) => matches.test(text);
}
