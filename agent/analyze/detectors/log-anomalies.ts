import { flatMap } from '../../../model/collections/flat-map.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import type { LogWindow } from '../../monitor/log-window.ts';
import {
  type ObservedEventRate,
  probabilityOfAtLeastNEvents,
  probabilityOfNoEvents,
} from '../../monitor/logs/count-probability.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import {
  type EntityLineCounts,
  emptyLineCounts,
  type LogStream,
  type LogStreams,
  logCountIntervalsRetained,
  sumLineCounts,
  type TemplateRate,
  updateLogStreams,
} from './log-streams.ts';

/**
 * Tolerated false alarms per day, for each workload and kind of log anomaly. All thresholds in this file derive from
 * it.
 */
const falseAlarmsPerDay = 0.05;
const minutesPerDay = 1_440;
/** Logs are checked every 30 s. */
const checksPerDay = 2 * minutesPerDay;
// If this share of the logging instances is affected, the whole workload is reported.
const workloadWideRatio = 0.6;
const membersMin = 3;
// Minimum history of a template before its rate is evaluated.
const knownMinutes = 10;
const knownLines = 30;
// If the whole log stream has been silent for this long, no vanished templates are reported: the collector or the
// instances are down.
const alsoSilentMs = 30_000;
const templatesNamed = 3;

/**
 * Finds new, bursting and vanished log templates, and suspected prompt injection. Findings hold template ids and
 * counts, never text.
 */
export function findLogAnomalies(context: AnalysisContext, state: LogStreams): Finding[] {
  updateLogStreams(context, state);
  return flatMap(state.byKey.values(), (stream) => {
    stream.findings ??= findInCounts(stream, context.nowMs);
    return stream.findings.concat(findVanished(stream, context.monitor.logs, context.nowMs));
  });
}

function findInCounts(stream: LogStream, nowMs: number): Finding[] {
  const last = hasSuspectLines(stream) ? lastTwoMinutes(stream) : [];
  const anomalies = [...findNew(stream, last), ...findPromptInjection(stream, last)];
  if (anomalies.length > 0) stream.anomalousSinceMs ??= nowMs;
  else stream.anomalousSinceMs = null;
  return [...anomalies, ...findBursts(stream)];
}

function hasSuspectLines({ slices }: LogStream): boolean {
  for (const { byEntity } of slices)
    for (const { fresh, orders } of byEntity.values()) if (fresh + orders > 0) return true;
  return false;
}

function lastTwoMinutes({ slices }: LogStream): EntityLineCounts[] {
  const sums = new Map<string, EntityLineCounts>();
  for (const slice of slices) {
    for (const [key, one] of slice.byEntity) {
      const sum = sums.get(key) ?? emptyLineCounts(one.entity);
      sums.set(key, sum);
      sum.lines += one.lines;
      sum.fresh += one.fresh;
      sum.freshErrors += one.freshErrors;
      sum.orders += one.orders;
      for (const template of one.freshTemplates) sum.freshTemplates.add(template);
    }
  }
  return [...sums.values()];
}

const windowMs = (logCountIntervalsRetained * minuteMs) / 2;

interface Outlier {
  readonly entity: EntityRef;
  readonly lines: readonly EntityLineCounts[];
  readonly count: number;
  readonly chance: number;
}

type Counted = (one: EntityLineCounts) => number;

/** Returns the instances with an anomalous count, or the workload if most of its instances are affected. */
function findOutliers(
  stream: LogStream,
  last: readonly EntityLineCounts[],
  history: ObservedEventRate,
  of: Counted,
): Outlier[] {
  if (history.overMs <= 0) return [];
  const writing = last.filter((one) => of(one) > 0);
  const evaluate = (entity: EntityRef, lines: readonly EntityLineCounts[]): Outlier => {
    const count = sumLineCounts(lines, of);
    return { entity, lines, count, chance: probabilityOfAtLeastNEvents(count, windowMs, history) };
  };
  const isWide = last.length >= membersMin && writing.length >= workloadWideRatio * last.length;
  const evaluated = isWide ? [evaluate(stream.entity, writing)] : writing.map((one) => evaluate(one.entity, [one]));
  return evaluated.filter(({ chance }) => chance * evaluated.length < falseAlarmsPerDay / checksPerDay);
}

function findNew(stream: LogStream, last: readonly EntityLineCounts[]): Finding[] {
  const of: Counted = (one) => one.fresh;
  return findOutliers(stream, last, stream.freshBefore, of).map(({ entity, lines, count, chance }) => {
    const templates = new Set(lines.flatMap((one) => [...one.freshTemplates]));
    const kinds = { kinds: templates.size, some: [...templates].slice(0, templatesNamed) };
    const errors = sumLineCounts(lines, (one) => one.freshErrors);
    const found = {
      lines: count,
      overMs: windowMs,
      ...baselineRateOf(stream.freshBefore),
      peers: peersOf(last, lines, of),
    };
    return {
      kind: 'log-new',
      entity,
      metric: null,
      sinceMs: null,
      score: scoreOf(chance),
      severity: 'info',
      model: 'new-templates',
      explanation: statement('log-lines-new', { ...found, ...kinds, errors }),
    };
  });
}

/** Model name of the signal for suspected prompt injection in log lines. */
export const promptInjectionDetectorName = 'orders-in-text';

function findPromptInjection(stream: LogStream, last: readonly EntityLineCounts[]): Finding[] {
  const of: Counted = (one) => one.orders;
  return findOutliers(stream, last, stream.injectionsBefore, of).map(({ entity, lines, count, chance }) => ({
    kind: 'log-new',
    entity,
    metric: 'orders',
    sinceMs: null,
    score: scoreOf(chance),
    severity: 'warning',
    model: promptInjectionDetectorName,
    explanation: statement('log-lines-to-reader', {
      lines: count,
      overMs: windowMs,
      ...baselineRateOf(stream.injectionsBefore),
      peers: peersOf(last, lines, of),
    }),
  }));
}

function findBursts(stream: LogStream): Finding[] {
  const allowed = significanceLevel(stream);
  return flatMap(stream.templates, ([template, rate]): Finding[] => {
    if (rate.minutes < knownMinutes || rate.lines === 0) return [];
    const chance = probabilityOfAtLeastNEvents(rate.thisMinute, minuteMs, historyOf(rate), dispersionOf(rate));
    if (chance >= allowed) return [];
    const found = { kind: template, lines: rate.thisMinute, ...baselineRateOf(historyOf(rate)) };
    return [ofTemplate('log-burst', stream, template, chance, statement('log-lines-many', found))];
  });
}

function findVanished(stream: LogStream, logs: LogWindow, nowMs: number): Finding[] {
  if (nowMs - stream.lastAtMs > alsoSilentMs) return [];
  const allowed = significanceLevel(stream);
  return flatMap(stream.templates, ([template, rate]): Finding[] => {
    const silentMs = nowMs - rate.lastAtMs;
    if (silentMs < minuteMs || rate.minutes < knownMinutes || rate.lines < knownLines) return [];
    // Skip a template that was merged into another, or has been absent for longer than it was observed.
    if (logs.templateOf(template) !== template || silentMs > rate.minutes * minuteMs) return [];
    const chance = probabilityOfNoEvents(silentMs, historyOf(rate), dispersionOf(rate));
    if (chance >= allowed) return [];
    const found = { kind: template, forMs: silentMs, ...baselineRateOf(historyOf(rate)) };
    return [ofTemplate('log-vanished', stream, template, chance, statement('log-lines-gone', found))];
  });
}

/**
 * Returns the p-value threshold for one test. The daily false alarm budget is split over all templates, each tested
 * once a minute.
 */
function significanceLevel({ templates }: LogStream): number {
  return falseAlarmsPerDay / (minutesPerDay * Math.max(1, templates.size));
}

function ofTemplate(
  kind: 'log-burst' | 'log-vanished',
  { entity }: LogStream,
  template: number,
  chance: number,
  explanation: Statement,
): Finding {
  return {
    kind,
    entity,
    metric: `L${template}`,
    sinceMs: null,
    score: scoreOf(chance),
    severity: 'info',
    model: 'template-rate',
    explanation,
  };
}

/** Negative decimal logarithm of the probability; at most 99. */
function scoreOf(chance: number): number {
  return -Math.log10(Math.max(chance, 1e-99));
}

function historyOf({ lines, minutes }: TemplateRate): ObservedEventRate {
  return { count: lines, overMs: minutes * minuteMs };
}

/** Measures how bursty a log template is: the variance of its lines per minute, divided by their mean. */
function dispersionOf({ lines, squares, minutes }: TemplateRate): number {
  const mean = lines / minutes;
  return Math.max(1, (squares / minutes - mean * mean) / mean);
}

function baselineRateOf({ count, overMs }: ObservedEventRate): { readonly usualPerMinute: number } {
  return { usualPerMinute: (count * minuteMs) / overMs };
}

/** Line count of the other instances; null if there are none. */
function peersOf(last: readonly EntityLineCounts[], outliers: readonly EntityLineCounts[], of: Counted) {
  const others = last.filter((one) => !outliers.includes(one));
  return others.length === 0 ? null : { count: others.length, lines: sumLineCounts(others, of) };
}
