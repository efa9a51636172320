import type { EntityRef } from '../../../model/entity.ts';
import type { Signal } from '../../../model/signal.ts';
import { mean, quantileOfSorted, sum } from '../../../model/statistics.ts';
import { sumWork, totalWork } from '../../../model/telemetry/sli.ts';
import { watchedCounterOf } from '../../../model/telemetry/watched-counter.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { findSeries, type SeriesId, seriesOfEntity } from '../../monitor/series-store.ts';
import { maxSampleGapMs, peekSeriesWindow } from '../../monitor/series-window.ts';
import { slisOfWorkload } from '../../monitor/slis/sli-index.ts';
import type { WorkQuery } from '../../monitor/slis/work-history.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { taskQueuesOf, workloadRef } from './service-graph.ts';

export interface ServiceScope extends Pick<AnalysisContext, 'monitor' | 'topology' | 'nowMs'> {
  /** The signals of recent incidents, and when each recovered. */
  readonly recovered?: readonly { readonly signal: Signal; readonly atMs: number }[];
}

export type SeriesScope = Pick<ServiceScope, 'monitor' | 'nowMs'>;

/** Detector name on findings about a service that has been impaired for longer than a burst or a restart explains. */
export const serviceDetectorName = 'sustained';

/** A gauge's sample, or a counter's rate per second since the sample before. */
export interface Level {
  readonly atMs: number;
  readonly value: number;
}

export function levelsOf({ monitor: { series } }: SeriesScope, id: SeriesId, fromMs: number, toMs: number): Level[] {
  const { atMs, values } = peekSeriesWindow(series, id, fromMs - maxSampleGapMs(series, id, 0), toMs);
  const isCounter = series.names.isCounter(id);
  const levels: Level[] = [];
  for (let i = isCounter ? 1 : 0; i < values.length; i += 1) {
    const at = atMs[i]!;
    const value = values[i]!;
    if (at < fromMs) continue;
    if (!isCounter) levels.push({ atMs: at, value });
    else if (at > atMs[i - 1]!) {
      const grown = value < values[i - 1]! ? value : value - values[i - 1]!;
      levels.push({ atMs: at, value: (1_000 * grown) / (at - atMs[i - 1]!) });
    }
  }
  return levels;
}

/** An entity's series of a metric. A workload without one has those of its instances. */
export function seriesFor({ monitor, topology }: ServiceScope, entity: EntityRef, metric: string): SeriesId[] {
  const own = findSeries(monitor.series, entity, metric);
  if (own !== null) return [own];
  const members = entity.kind === 'workload' ? (topology.instancesOfWorkload.get(entity.id) ?? []) : [];
  return members.flatMap(({ id }) => findSeries(monitor.series, { kind: 'instance', id }, metric) ?? []);
}

export const requestMetrics = ['call.failures', 'call.duration', 'work.latency'];

/** Whether a workload's requests are measured by metrics. Traces, which are pushed, have their own, finer analysis. */
export function answersRequests({ monitor }: Pick<ServiceScope, 'monitor'>, id: string): boolean {
  const has = (metric: string) => findSeries(monitor.series, workloadRef(id), metric) !== null;
  return monitor.series !== monitor.pushed.series && (has('call.rate') || requestMetrics.some(has));
}

/** Whether a workload answers requests or works off a task queue. */
export function isService(scope: Pick<ServiceScope, 'monitor' | 'topology'>, id: string): boolean {
  return answersRequests(scope, id) || taskQueuesOf(scope.topology, id).length > 0;
}

/** How a service did during some time. What is not measured is NaN, with which every comparison is false. */
export interface Vitals {
  /** Requests or tasks that arrive, and that end, per second. */
  readonly demandPerS: number;
  readonly donePerS: number;
  readonly failedRatio: number;
  readonly durationMs: number;
  readonly tailMs: number;
  readonly active: number;
  readonly blocked: number;
  readonly cpuRatio: number;
}

/** Reduces a series to one value. */
export type Summary = (id: SeriesId, isTraffic: boolean) => number;

const or = (value: number, fallback: number) => (Number.isNaN(value) ? fallback : value);

/** The jobs per second that a workload's own counter shows in some time; NaN without one. */
function countedJobsPerS({ monitor: { work } }: ServiceScope, workloadId: string, { fromMs, toMs }: WorkQuery): number {
  const sli = slisOfWorkload(work, workloadId).find((sli) => sli.unit === 'jobs' && sli.isTrusted);
  const steps = sli ? work.steps(sli.id, toMs).filter((step) => step.toMs > fromMs) : [];
  return (secondMs * totalWork(sumWork(steps))) / ((steps.at(-1)?.toMs ?? 0) - (steps[0]?.fromMs ?? 0));
}

function vitalsOf(scope: ServiceScope, workloadId: string, summarize: Summary, span: WorkQuery): Vitals {
  const own = [workloadRef(workloadId)];
  const read = (entities: readonly EntityRef[], metric: string, combine = sum, isTraffic = false) => {
    const ids = entities.flatMap((entity) => seriesFor(scope, entity, metric));
    const values = ids.map((id) => summarize(id, isTraffic)).filter(Number.isFinite);
    return values.length === 0 ? Number.NaN : combine(values);
  };
  const traffic = (entities: readonly EntityRef[], metric: string) => read(entities, metric, sum, true);
  const queues = taskQueuesOf(scope.topology, workloadId);
  const [requests, errors] = [traffic(own, 'call.rate'), read(own, 'work.errors')];
  const rated = or(traffic(own, 'work.completed') + or(errors, 0), traffic(queues, 'queue.dequeued'));
  const tasks = Number.isNaN(rated) && queues.length > 0 ? countedJobsPerS(scope, workloadId, span) : rated;
  return {
    demandPerS: or(traffic(queues, 'queue.enqueued'), requests),
    donePerS: or(tasks, requests),
    failedRatio: or(errors / Math.max(errors, or(tasks, 0)), read(own, 'call.failures')),
    durationMs: or(read(own, 'work.duration', mean), read(own, 'call.duration')),
    tailMs: read(own, 'work.latency'),
    active: read(own, 'work.active'),
    blocked: read(own, 'work.blocked'),
    cpuRatio: read(own, 'cpu.utilization', mean),
  };
}

export const valuesOf = (levels: readonly Level[]): number[] => levels.map(({ value }) => value);

/** The shortest time over which a current value is taken. */
export const recentMs = 30_000;

/** The levels that count as current: at least two samples, while the series is fresh. */
export function recentLevels(scope: SeriesScope, id: SeriesId, toMs = scope.nowMs): Level[] {
  return levelsOf(scope, id, toMs - Math.max(recentMs, 2.7 * (scope.monitor.series.cadenceMs[id] ?? 0)), toMs);
}

export const steadyCountersOf = ({ monitor: { series } }: ServiceScope, workloadId: string): SeriesId[] =>
  seriesOfEntity(series, workloadRef(workloadId)).filter(
    (id) => watchedCounterOf(series.names.metricOf(id))?.role === 'steady',
  );

export function recentMean(scope: ServiceScope, atMs = scope.nowMs, sinceMs = -Infinity): Summary {
  return (id) => {
    const values = valuesOf(recentLevels(scope, id, atMs).filter((level) => level.atMs > sinceMs));
    return sum(values) / values.length;
  };
}

/** @param sinceMs samples up to this time are left out */
export function vitalsAt(scope: ServiceScope, workloadId: string, atMs = scope.nowMs, sinceMs = -Infinity): Vitals {
  const span = { fromMs: Math.max(sinceMs, atMs - recentMs), toMs: atMs };
  return vitalsOf(scope, workloadId, recentMean(scope, atMs, sinceMs), span);
}

/** A service by its newest samples alone, in which a fault that has just begun is not averaged away. */
export function newestVitals(scope: ServiceScope, workloadId: string): Vitals {
  const span = { fromMs: scope.nowMs - recentMs, toMs: scope.nowMs };
  return vitalsOf(scope, workloadId, (id) => recentLevels(scope, id).at(-1)?.value ?? Number.NaN, span);
}

export const historyMs = 20 * minuteMs;

/** A service's normal state. */
export function vitalsBefore(scope: ServiceScope, workloadId: string, atMs: number): Vitals {
  return vitalsOf(scope, workloadId, usualBefore(scope, atMs), { fromMs: atMs - historyMs, toMs: atMs });
}

/** A fault may have begun unnoticed, so the better samples count. */
export function usualBefore(scope: ServiceScope, atMs: number): Summary {
  const faults =
    scope.recovered?.filter(({ signal }) => signal.model === serviceDetectorName && signal.trust !== 'pushed') ?? [];
  const calmValues = (id: SeriesId): Float64Array => {
    const { series } = scope.monitor;
    // A ranking reads this for every service, so the common case makes no object per sample.
    if (faults.length === 0 && !series.names.isCounter(id))
      return peekSeriesWindow(series, id, atMs - historyMs, atMs).values;
    const all = levelsOf(scope, id, atMs - historyMs, atMs);
    const calm = all.filter((level) =>
      faults.every((fault) => level.atMs < fault.signal.sinceMs || level.atMs > fault.atMs),
    );
    return new Float64Array(valuesOf(calm.length >= 4 ? calm : all));
  };
  return (id, isTraffic) => {
    const values = calmValues(id).toSorted();
    if (values.length < 2) return Number.NaN;
    if (!isTraffic) return quantileOfSorted(values, 0.3);
    // Where most samples see nothing, those that see something overstate the rate.
    return quantileOfSorted(values, 0.5) || mean([...values]);
  };
}
