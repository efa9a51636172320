import { flatMap } from '../../../model/collections/flat-map.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Instance } from '../../../model/inventory.ts';
import type { Signal } from '../../../model/signal.ts';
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
import { isEngineSignal } from '../signals/trust.ts';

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
 * metrics, the engine still measures it, and its queue has messages that are not consumed. It stays hung when a
 * restarted peer resumes the queue.
 */
export function findUnresponsiveConsumers(context: AnalysisContext, raised: () => readonly Signal[]): Finding[] {
  const { series, unaskedUntilMs } = context.monitor;
  if (context.nowMs < unaskedUntilMs) return [];
  let hungBefore: ReadonlySet<string> | undefined;
  return flatMap(context.inventory.instances, (instance): Finding[] => {
    const sinceMs = unresponsiveSinceMs(series, instance, context.nowMs);
    if (sinceMs === null) return [];
    hungBefore ??= unresponsiveConsumerIds(raised());
    const peers = context.topology.instancesOfWorkload.get(instance.workloadId) ?? [];
    const staysHung = hungBefore.has(instance.id) && peers.some(({ startedAtMs }) => (startedAtMs ?? 0) > sinceMs);
    const queue = queuesReadBy(context.topology, instance.workloadId).find(
      ({ id, consumerPaused }) => !consumerPaused && (staysHung || isUnconsumed(context, id)),
    );
    if (queue === undefined) return [];
    const entity: EntityRef = { kind: 'instance', id: instance.id };
    const explanation = statement('answers-nothing', { forMs: context.nowMs - sinceMs, queue: queue.id });
    const found = { kind: 'hung', metric: ownMetric, score: 10, severity: 'critical', model: 'silence' } as const;
    return [{ ...found, entity, sinceMs, explanation }];
  });
}

/** The instances that were found unresponsive on an engine's evidence alone. */
export function unresponsiveConsumerIds(raised: readonly Signal[]): ReadonlySet<string> {
  const found = raised.filter((signal) => signal.explanation.code === 'answers-nothing' && isEngineSignal(signal));
  return new Set(found.map(({ entity }) => entity.id));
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
