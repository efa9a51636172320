import type { EntityRef } from '../../../model/entity.ts';
import { entityKey } from '../../../model/entity.ts';
import { minuteMs } from '../../../model/time.ts';
import type { LogTally, LogWindow } from '../../monitor/log-window.ts';
import type { ObservedEventRate } from '../../monitor/logs/count-probability.ts';
import { inIncidentSinceMs } from '../signals/exclusions.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { keepLogExample, type LogExample } from './log-examples.ts';

/** Log line counts of one entity in one time slice. */
export interface EntityLineCounts {
  readonly entity: EntityRef;
  lines: number;
  /** Lines with a template that is new to the stream. */
  fresh: number;
  freshErrors: number;
  orders: number;
  readonly freshTemplates: Set<number>;
}

interface Slice {
  readonly fromMs: number;
  readonly byEntity: Map<string, EntityLineCounts>;
}

export interface TemplateRate {
  firstAtMs: number;
  lastAtMs: number;
  /** Number of completed minutes, their total line count, and the sum of the squared per-minute counts. */
  minutes: number;
  lines: number;
  squares: number;
  thisMinute: number;
}

/** The log lines of all instances of one workload, or of a single entity that belongs to no workload. */
export interface LogStream {
  readonly entity: EntityRef;
  readonly sinceMs: number;
  lastAtMs: number;
  readonly templates: Map<number, TemplateRate>;
  readonly examples: LogExample[];
  /** The last two minutes in slices, oldest first. */
  readonly slices: Slice[];
  minuteFromMs: number;
  /** Baseline counts of new-template lines and suspected prompt injections, from before the last two minutes. */
  freshBefore: ObservedEventRate;
  injectionsBefore: ObservedEventRate;
  /** Start of the current anomaly, during which baselines are frozen; null if there is none. */
  anomalousSinceMs: number | null;
  /** The stream's entity, or an instance that logged recently, is part of an open incident. */
  isInIncident: boolean;
  /** The findings that depend only on the counts; null if those have changed since. */
  findings: readonly Finding[] | null;
}

export interface LogStreams {
  readonly byKey: Map<string, LogStream>;
  generation: number;
}

export function createLogStreams(): LogStreams {
  return { byKey: new Map(), generation: 0 };
}

const sliceMs = 30_000;
export const logCountIntervalsRetained = 4;
/** During a stream's first minutes every template is new, so none is reported. */
const warmUpMs = 180_000;
// A template counts as new for this long.
const newForMs = 600_000;
// An anomaly that lasts this long becomes the new baseline.
const anomalyMaxMs = 3_600_000;
// Half-life of the baseline rates: counts from a day ago have half the weight.
const halfLifeMs = 86_400_000;
// Maximum number of log streams tracked. With 500 templates each, they take at most 120 MB.
const maxStreams = 2_000;
const maxTemplates = 500;

/** Adds the lines logged since the last tick to the streams. */
export function updateLogStreams(context: AnalysisContext, state: LogStreams): void {
  const { logs } = context.monitor;
  const tallies = logs.take();
  if (logs.generation !== state.generation) {
    state.byKey.clear();
    state.generation = logs.generation;
  }
  const isInIncident = ({ entity }: { entity: EntityRef }) => inIncidentSinceMs(context.exclusions, entity) !== null;
  for (const stream of state.byKey.values()) {
    if (context.nowMs - stream.minuteFromMs < minuteMs && context.nowMs - stream.slices.at(-1)!.fromMs < sliceMs)
      continue;
    stream.findings = null;
    stream.isInIncident =
      isInIncident(stream) || stream.slices.some(({ byEntity }) => byEntity.values().some(isInIncident));
    advanceStream(stream, context.nowMs);
  }
  for (const tally of tallies) {
    const stream = streamOf(context, state, tally.entity);
    if (stream !== null) count(stream, tally, context);
  }
}

/** One line of each template that was new to an entity's stream at some time in a period, and was still logged at `lastsUntilMs`. */
export function examplesNewDuring(
  state: LogStreams,
  logs: LogWindow,
  entity: EntityRef,
  { fromMs, toMs, lastsUntilMs }: { readonly fromMs: number; readonly toMs: number; readonly lastsUntilMs: number },
): LogExample[] {
  const stream = state.byKey.get(entityKey(entity));
  if (stream === undefined || logs.generation !== state.generation) return [];
  const sinceMs = Math.max(fromMs - newForMs, stream.sinceMs + warmUpMs);
  const byTemplate = Map.groupBy(
    stream.examples.filter(({ atMs }) => atMs >= sinceMs && atMs <= toMs),
    ({ handle }) => logs.templateOf(handle),
  );
  return [...byTemplate].flatMap(([template, examples]) => {
    // A line may have turned out to be a variant of an older template.
    const { firstAtMs = sinceMs, lastAtMs = lastsUntilMs } = stream.templates.get(template) ?? {};
    return firstAtMs < sinceMs || lastAtMs < lastsUntilMs
      ? []
      : (examples.find(({ isError }) => isError) ?? examples.slice(0, 1));
  });
}

function streamOf({ topology, nowMs }: AnalysisContext, state: LogStreams, entity: EntityRef): LogStream | null {
  const workloadId = entity.kind === 'instance' ? topology.instances.get(entity.id)?.workloadId : undefined;
  const owner: EntityRef = workloadId === undefined ? entity : { kind: 'workload', id: workloadId };
  const key = entityKey(owner);
  const known = state.byKey.get(key);
  if (known !== undefined) return known;
  if (state.byKey.size >= maxStreams) return null;
  const fresh: LogStream = {
    entity: owner,
    sinceMs: nowMs,
    lastAtMs: nowMs,
    templates: new Map(),
    examples: [],
    slices: [{ fromMs: nowMs, byEntity: new Map() }],
    minuteFromMs: nowMs,
    freshBefore: { count: 0, overMs: 0 },
    injectionsBefore: { count: 0, overMs: 0 },
    anomalousSinceMs: null,
    isInIncident: false,
    findings: null,
  };
  state.byKey.set(key, fresh);
  return fresh;
}

/** Closes the stream's elapsed time slices and minutes. A long gap is skipped in one step, not minute by minute. */
function advanceStream(stream: LogStream, nowMs: number): void {
  if (nowMs - stream.minuteFromMs >= minuteMs) endMinute(stream, nowMs);
  if (nowMs - stream.slices.at(-1)!.fromMs < sliceMs) return;
  stream.slices.push({ fromMs: nowMs, byEntity: new Map() });
  while (stream.slices.length > logCountIntervalsRetained) forgetSlice(stream, nowMs);
}

function canLearn({ anomalousSinceMs, isInIncident }: LogStream, nowMs: number): boolean {
  return !isInIncident && (anomalousSinceMs === null || nowMs - anomalousSinceMs > anomalyMaxMs);
}

function endMinute(stream: LogStream, nowMs: number): void {
  const minutes = Math.floor((nowMs - stream.minuteFromMs) / minuteMs);
  stream.minuteFromMs += minutes * minuteMs;
  const learns = canLearn(stream, nowMs);
  for (const rate of stream.templates.values()) {
    if (learns || rate.minutes === 0) {
      rate.minutes += minutes;
      rate.lines += rate.thisMinute;
      rate.squares += rate.thisMinute ** 2;
    }
    rate.thisMinute = 0;
  }
}

function forgetSlice(stream: LogStream, nowMs: number): void {
  const slice = stream.slices.shift()!;
  const overMs = stream.slices[0]!.fromMs - slice.fromMs;
  if (!canLearn(stream, nowMs)) return;
  const sum = (of: (lines: EntityLineCounts) => number) => sumLineCounts([...slice.byEntity.values()], of);
  stream.injectionsBefore = decayAndAdd(
    stream.injectionsBefore,
    sum((one) => one.orders),
    overMs,
  );
  if (slice.fromMs < stream.sinceMs + warmUpMs) return;
  stream.freshBefore = decayAndAdd(
    stream.freshBefore,
    sum((one) => one.fresh),
    overMs,
  );
}

export function sumLineCounts(all: readonly EntityLineCounts[], of: (one: EntityLineCounts) => number): number {
  return all.reduce((sum, one) => sum + of(one), 0);
}

function decayAndAdd(history: ObservedEventRate, count: number, overMs: number): ObservedEventRate {
  const decay = 0.5 ** (overMs / halfLifeMs);
  return { count: decay * history.count + count, overMs: decay * history.overMs + overMs };
}

function count(stream: LogStream, tally: LogTally, { monitor, exclusions, nowMs }: AnalysisContext): void {
  const { logs } = monitor;
  stream.lastAtMs = nowMs;
  stream.findings = null;
  const rate = rateOf(stream, logs, logs.templateOf(tally.handle), nowMs);
  rate.lastAtMs = nowMs;
  rate.thisMinute += tally.lines;
  const { byEntity } = stream.slices.at(-1)!;
  const key = entityKey(tally.entity);
  const lines = byEntity.get(key) ?? emptyLineCounts(tally.entity);
  byEntity.set(key, lines);
  lines.lines += tally.lines;
  lines.orders += tally.orders;
  if (rate.firstAtMs < stream.sinceMs + warmUpMs || nowMs - rate.firstAtMs > newForMs) return;
  lines.fresh += tally.lines;
  lines.freshErrors += tally.errors;
  lines.freshTemplates.add(tally.handle);
  const incidentSinceMs = inIncidentSinceMs(exclusions, tally.entity) ?? inIncidentSinceMs(exclusions, stream.entity);
  keepLogExample(stream.examples, tally, nowMs, (incidentSinceMs ?? nowMs) - newForMs, monitor);
}

export function emptyLineCounts(entity: EntityRef): EntityLineCounts {
  return { entity, lines: 0, fresh: 0, freshErrors: 0, orders: 0, freshTemplates: new Set() };
}

function rateOf({ templates }: LogStream, logs: LogWindow, template: number, nowMs: number): TemplateRate {
  const known = templates.get(template);
  if (known !== undefined) {
    // Map order is LRU order, so the first entry is the one to evict.
    templates.delete(template);
    templates.set(template, known);
    return known;
  }
  const fresh: TemplateRate = { firstAtMs: nowMs, lastAtMs: nowMs, minutes: 0, lines: 0, squares: 0, thisMinute: 0 };
  for (const [old, rate] of templates) {
    if (logs.templateOf(old) !== template) continue;
    mergeRates(fresh, rate);
    templates.delete(old);
  }
  if (templates.size >= maxTemplates) templates.delete(templates.keys().next().value!);
  templates.set(template, fresh);
  return fresh;
}

/** Combines the histories of templates that the miner merged. */
function mergeRates(into: TemplateRate, from: TemplateRate): void {
  into.firstAtMs = Math.min(into.firstAtMs, from.firstAtMs);
  into.minutes = Math.max(into.minutes, from.minutes);
  into.lines += from.lines;
  into.squares += from.squares;
  into.thisMinute += from.thisMinute;
}
