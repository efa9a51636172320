import type { CallBudget } from '../../agent/ports.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { MetricSample } from '../../model/observation.ts';
import { ask, type Call, type Failure, type Server } from './client.ts';
import { disksQuery } from './disks.ts';
import { latenciesOf, timingQuery, timingsQuery } from './latencies.ts';
import { momentOf } from './moment.ts';
import { type Picture, pictureOf } from './picture.ts';
import { questionsOf } from './questions.ts';
import { type Only, plainName, type Rule, select, seriesOf } from './rules.ts';
import { toSamples } from './samples.ts';
import { readSeries, type Series } from './series.ts';
import type { Names } from './things.ts';

/** What is asked of a server. */
export interface Source {
  readonly server: Server;
  readonly only: Only;
  readonly series?: readonly OwnSeries[] | undefined;
  /** What may be called; without one there is no limit. */
  readonly calls?: CallBudget | undefined;
}

export type Look<Found> = { readonly ok: true; readonly found: Found } | Failure;

/**
 * How far a look goes back: two samples of a target that is asked every minute are in it. Asked for as samples, and not as
 * the values of one moment, they come with the time at which they were measured, and stale ones do not come at all.
 */
export const presentMs = 150_000;
/** Some 10,000 series. */
const presentBytesMax = 8 * 2 ** 20;

/** What there is now. A server that has asked nobody yet knows of nothing, which is not that there is nothing. */
export async function lookAround(source: Source, signal: AbortSignal): Promise<Look<Picture | null>> {
  const all: Series[] = [];
  const questions = questionsOf(source.only);
  const answers = await Promise.all(
    questions.map(({ query }) =>
      look(source, { path: 'query', parameters: { query }, signal, bytesMax: presentBytesMax }),
    ),
  );
  for (const [index, answer] of answers.entries()) {
    const { name } = questions[index]!;
    // A picture with a part missing would say that this part is gone.
    if (!answer.ok) return answer;
    for (const one of answer.found)
      all.push(name === undefined ? one : { ...one, labels: { ...one.labels, __name__: name } });
  }
  return { ok: true, found: all.length === 0 ? null : pictureOf(momentOf(all, null)) };
}

/** One metric as all targets together measured it last. */
export async function lookNow(
  source: Source,
  rule: Rule,
  names: Names,
  signal: AbortSignal,
): Promise<Look<MetricSample[]>> {
  const query = `${select(seriesOf(rule), source.only)}[${presentMs / 1_000}s]`;
  const answer = await look(source, { path: 'query', parameters: { query }, signal, bytesMax: presentBytesMax });
  if (!answer.ok) return answer;
  // The last sample, and the one before it for what is a share of the time between them.
  const newest = answer.found.map((one) => ({ ...one, points: one.points.slice(-2) }));
  return { ok: true, found: toSamples(newest, names) };
}

/** A series that people have named and written the query for. */
interface OwnSeries {
  readonly name: string;
  readonly of: EntityRef;
  readonly query: string;
}

async function lookAtOwn(
  source: Source,
  { name, of: entity, query }: OwnSeries,
  signal: AbortSignal,
): Promise<Look<MetricSample[]>> {
  const answer = await look(source, { path: 'query', parameters: { query }, signal, bytesMax: presentBytesMax });
  if (!answer.ok) return answer;
  if (answer.found.length > 1)
    return {
      ok: false,
      why: `the query of ${name} gives ${answer.found.length} series`,
      fix: 'put sum(...) around it',
    };
  const about = { kind: 'metric', source: 'prometheus', entity, name, unit: '{value}', type: 'gauge' } as const;
  const points = answer.found[0]?.points ?? [];
  return { ok: true, found: points.map(({ atMs, value }) => ({ ...about, observedAtMs: atMs, value })) };
}

/** How long requests took of late. */
export async function lookAtLatencies(
  source: Source,
  seen: Picture,
  signal: AbortSignal,
): Promise<Look<MetricSample[]>> {
  const { only } = source;
  const query = (text: string): Call => {
    return { path: 'query', parameters: { query: text }, signal, bytesMax: presentBytesMax };
  };
  const found = await look(source, query(timingsQuery(only)));
  if (!found.ok) return found;
  const told = new Map<string, readonly Series[]>();
  for (const { labels } of found.found) {
    const name = labels.__name__ ?? '';
    const answer = await look(source, query(timingQuery(name, only, presentMs)));
    if (!answer.ok) return answer;
    told.set(name, answer.found);
  }
  return { ok: true, found: latenciesOf(told, seen, presentMs) };
}

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const daysBack = 28;
const minutesFor = 3 * hourMs;
/** Some 800 series: their 140,000 samples are about a second of work on a busy machine, once for each metric and part. */
const pastBytesMax = 4 * 2 ** 20;
/** So many are 3 MiB over four weeks. */
const seriesPerPart = 200;

/** A part of the past, looked at step by step. */
export interface Past {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
}

interface PastCall {
  readonly past: Past;
  readonly nowMs: number;
  readonly signal: AbortSignal;
}

/**
 * Four weeks hour by hour, in as many parts as it takes for short answers, and then the last hours minute by minute: the
 * oldest first, as it happened, up to what is present.
 */
export function pastBefore(nowMs: number, series: number): Past[] {
  const recently = Math.floor((nowMs - minutesFor) / hourMs) * hourMs;
  const parts = Math.min(daysBack, Math.ceil(series / seriesPerPart));
  const partMs = Math.ceil(daysBack / parts) * 24 * hourMs;
  return [
    ...Array.from({ length: parts }, (_, part) => {
      const fromMs = recently - (parts - part) * partMs;
      return { fromMs, toMs: fromMs + partMs - hourMs, stepMs: hourMs };
    }),
    { fromMs: recently, toMs: Math.floor((nowMs - presentMs) / minuteMs) * minuteMs, stepMs: minuteMs },
  ];
}

/** One metric over a part of the past: counters stay counters, and times are those of the steps. */
export async function lookBack(
  source: Source,
  rule: Rule,
  names: Names,
  { past, nowMs, signal }: PastCall,
): Promise<Look<MetricSample[]>> {
  const series = select(seriesOf(rule), source.only);
  const parameters = {
    // Of what is gone by now nobody needs to know.
    query: `${series} and ${series} @ ${nowMs / 1_000}`,
    start: String(past.fromMs / 1_000),
    end: String(past.toMs / 1_000),
    step: String(past.stepMs / 1_000),
  };
  const answer = await look(source, { path: 'query_range', parameters, signal, bytesMax: pastBytesMax });
  return answer.ok ? { ok: true, found: toSamples(answer.found, names) } : answer;
}

/** Asks one question, and takes series for an answer. */
export async function look({ server, calls }: Source, call: Call): Promise<Look<Series[]>> {
  if (calls?.take(1) === false)
    return { ok: false, why: 'the own limit of calls is reached', fix: 'raise `callsPerMinute`' };
  const answer = await ask(server, call);
  if (!answer.ok) return answer;
  const found = readSeries(answer.data);
  if (found !== null) return { ok: true, found: found.map(plainly) };
  return { ok: false, why: 'its answer holds no series', fix: 'look at what answers under `url`' };
}

function plainly(one: Series): Series {
  const name = plainName(one.labels);
  return name === (one.labels.__name__ ?? '') ? one : { ...one, labels: { ...one.labels, __name__: name } };
}

/** Whoever tells what there is and what was measured: a server that remembers, or the measured themselves. */
export interface Eyes {
  around(signal: AbortSignal): Promise<Look<Picture | null>>;
  now(rule: Rule, names: Names, signal: AbortSignal): Promise<Look<MetricSample[]>>;
  latencies(seen: Picture, signal: AbortSignal): Promise<Look<MetricSample[]>>;
  /** The series that tell of SMART. */
  disks(signal: AbortSignal): Promise<Look<Series[]>>;
  /** The samples that are new since its last call, where that is much cheaper than asking for every metric. */
  unreported?(seen: Picture): MetricSample[];
  /** What the last `around` had to leave out, though it succeeded. */
  leftOut?(): readonly Failure[];
  /** One for each series of people's own. */
  readonly own?: readonly ((signal: AbortSignal) => Promise<Look<MetricSample[]>>)[];
  /** null where nothing is remembered. */
  readonly back: ((rule: Rule, names: Names, call: PastCall) => Promise<Look<MetricSample[]>>) | null;
}

export function eyesOn(source: Source): Eyes {
  return {
    around: (signal) => lookAround(source, signal),
    now: (rule, names, signal) => lookNow(source, rule, names, signal),
    latencies: (seen, signal) => lookAtLatencies(source, seen, signal),
    disks: (signal) =>
      look(source, {
        path: 'query',
        parameters: { query: disksQuery(source.only) },
        signal,
        bytesMax: presentBytesMax,
      }),
    own: (source.series ?? []).map((series) => (signal) => lookAtOwn(source, series, signal)),
    back: (rule, names, call) => lookBack(source, rule, names, call),
  };
}
