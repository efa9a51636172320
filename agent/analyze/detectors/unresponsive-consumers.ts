import { flatMap } from '../../../model/collections/flat-map.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Instance } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import type { SeriesId, SeriesStore } from '../../monitor/series-store.ts';
import {
  findSeries,
  isQueriedSeries,
  lastSampleAtMs,
  lastSampleValue,
  seriesOfEntity,
} from '../../monitor/series-store.ts';
import { newestSampleAgeMs, unchangedSinceMs } from '../../monitor/series-window.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';

/** Metric that only the process itself can report. */
const ownMetric = 'work.completed';
/** Metrics that the engine measures from outside the process. */
const engineMetrics = ['memory.usage', 'cpu.utilization'];
/**
 * A consumer counts as silent after this long without a sample, and after at least `silentCadences` scrape intervals.
 */
const silentMsMin = 8_000;
const silentCadences = 4;
/** Samples up to this many scrape intervals old count as fresh. */
const freshCadences = 3;

/**
 * Finds hung consumers without waiting for a health check to fail. A consumer is hung if it stopped reporting its own
 * metrics, the engine still measures it, and its queue has messages that are not consumed.
 */
export function findUnresponsiveConsumers(context: AnalysisContext): Finding[] {
  const { series } = context.monitor;
  return flatMap(context.inventory.instances, (instance): Finding[] => {
    const sinceMs = unresponsiveSinceMs(series, instance, context.nowMs);
    if (sinceMs === null) return [];
    const queue = queuesReadBy(context.topology, instance.workloadId).find(
      ({ id, consumerPaused }) => !consumerPaused && isUnconsumed(context, id),
    );
    if (queue === undefined) return [];
    const entity: EntityRef = { kind: 'instance', id: instance.id };
    const explanation = statement('answers-nothing', { forMs: context.nowMs - sinceMs, queue: queue.id });
    const found = { kind: 'hung', metric: ownMetric, score: 10, severity: 'critical', model: 'silence' } as const;
    return [{ ...found, entity, sinceMs, explanation }];
  });
}

/**
 * Since when a process has stopped reporting its work; null if it still reports, or if the engine's metrics stopped
 * too.
 */
export function unresponsiveSinceMs(
  series: SeriesStore,
  { id, state, startedAtMs }: Pick<Instance, 'id' | 'state' | 'startedAtMs'>,
  nowMs: number,
): number | null {
  const entity: EntityRef = { kind: 'instance', id };
  const own = findSeries(series, entity, ownMetric);
  if (own === null || state !== 'running') return null;
  // After a single sample, the next one is due when the engine's is, unless a server scrapes at its own pace.
  if (series.cadenceMs[own] === 0 && isQueriedSeries(series, own)) return null;
  const cadenceMs =
    series.cadenceMs[own]! || Math.max(...seriesOfEntity(series, entity).map((one) => series.cadenceMs[one]!));
  const sinceMs = Math.max(lastSampleAtMs(series, own) ?? 0, startedAtMs ?? 0);
  if (nowMs - sinceMs < Math.max(silentMsMin, silentCadences * cadenceMs)) return null;
  const isMeasured = engineMetrics.some((metric) => isFresh(series, findSeries(series, entity, metric), nowMs));
  return isMeasured ? sinceMs : null;
}

/** Whether a queue holds messages and none was acknowledged for `silentMsMin`. */
function isUnconsumed({ monitor: { series }, nowMs }: AnalysisContext, queueId: string): boolean {
  const entity: EntityRef = { kind: 'queue', id: queueId };
  const [done, depth] = [findSeries(series, entity, 'queue.dequeued'), findSeries(series, entity, 'queue.depth')];
  if (done === null || depth === null || !isFresh(series, done, nowMs) || !isFresh(series, depth, nowMs)) return false;
  const sinceMs = unchangedSinceMs(series, done);
  return (lastSampleValue(series, depth) ?? 0) > 0 && sinceMs !== null && nowMs - sinceMs >= silentMsMin;
}

function isFresh(series: SeriesStore, id: SeriesId | null, nowMs: number): boolean {
  return id !== null && newestSampleAgeMs(series, id, nowMs) <= freshCadences * Math.max(1_000, series.cadenceMs[id]!);
}
