import { flatMap } from '../../../model/collections/flat-map.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { commitOverdueMs } from '../../../model/pipeline/commit-interval.ts';
import { harmLastsMs } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import { quantile } from '../../../model/statistics.ts';
import { isSparselyScraped, queueArrivalSurgeFactor } from '../../monitor/arrival-surge.ts';
import { isConsumerGroupFallingBehind } from '../../monitor/falling-behind.ts';
import { findSeries, lastSampleAtMs, lastSampleValue, type SeriesId } from '../../monitor/series-store.ts';
import {
  maxSampleGapMs,
  newestSampleAgeMs,
  oldestSampleAtMs,
  peekSeriesWindow,
  readSeriesWindow,
} from '../../monitor/series-window.ts';
import { consumersOf } from '../../monitor/topology.ts';
import { checkpointAllowanceMs } from '../pipeline/checkpointed-groups.ts';
import { levelsOf, recentLevels, seriesFor, serviceDetectorName, valuesOf } from '../services/readings.ts';
import { isTaskQueue, servicesBehind } from '../services/service-graph.ts';
import { hasLasted, taskBacklogMin, trailingRun } from '../services/symptoms.ts';
import { findOpenIncidentSignal, inIncidentSinceMs, valuesOutsideIncidents } from '../signals/exclusions.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import type { BaselineComparisonProvider } from './levels.ts';
import { downsampleByMedian, median, theilSen } from './statistics.ts';

/** Last baseline depth of each queue, used when an incident leaves too few samples to compute one. */
export type QueueBaselineDepths = Map<string, number>;

const metric = 'queue.depth';
const recentMs = 45_000;
const baselineWindowMs = 900_000;
const pointsMin = 6;
// A backlog must have at least this many messages, so that normal fluctuation of a small queue is not reported.
const depthMin = 50;
const baselineFactor = 10;
const significantZ = 3;
const persistMs = 20_000;

/** Finds queues that have been far above their baseline depth for a while and are not draining. */
export function findBacklogs(
  context: AnalysisContext,
  baselineDepths: QueueBaselineDepths,
  numbersOf: BaselineComparisonProvider,
): Finding[] {
  for (const id of baselineDepths.keys()) if (!context.topology.queues.has(id)) baselineDepths.delete(id);
  return flatMap(context.inventory.queues, (queue): Finding[] => {
    const entity = { kind: 'queue', id: queue.id } as const;
    const { series } = context.monitor;
    const id = findSeries(series, entity, metric);
    if (id === null || newestSampleAgeMs(series, id, context.nowMs) > maxSampleGapMs(series, id, 15_000)) return [];
    const depth = lastSampleValue(series, id)!;
    // Skip the queue if it is too short to be a backlog, or if its lag may be only uncommitted offsets.
    if (depth < leastBacklog(context, entity) || awaitsCommit(context, entity)) return [];
    const isFitted = !isSparselyScraped(series, id);
    if (isFitted && peekSeriesWindow(series, id, context.nowMs - recentMs, context.nowMs).values.length < pointsMin)
      return [];
    const baseline = baselineDepth(context, baselineDepths, entity, id);
    const threshold = depthThreshold(context, entity, baseline);
    if (depth < threshold) return [];
    const growth =
      queue.kind === 'task-queue'
        ? taskGrowth(context, entity, id, threshold)
        : isFitted
          ? fittedGrowth(context, id, threshold, baseline)
          : sparseGrowth(context, queue.id, id, threshold, baseline);
    if (growth === null) return [];
    const { perSecond, overMs, ...measured } = growth;
    const numbers = numbersOf(id, depth);
    const explanation = statement('messages-wait', { numbers, usualDepth: baseline ?? 0, perSecond, overMs });
    return [{ kind: 'backlog-growing', severity: 'warning', ...measured, entity, metric, explanation, numbers }];
  });
}

type Growth = Pick<Finding, 'sinceMs' | 'score' | 'model' | 'harm'> & {
  readonly perSecond: number;
  readonly overMs: number;
};

function fittedGrowth(
  { monitor: { series }, nowMs }: AnalysisContext,
  id: SeriesId,
  threshold: number,
  baseline: number | null,
) {
  // Require a high depth for all of `persistMs`: a backlog left by a restart or a pause drains sooner.
  if (peekSeriesWindow(series, id, nowMs - persistMs, nowMs).values.some((value) => value < threshold)) return null;
  const thinned = downsampleByMedian(peekSeriesWindow(series, id, nowMs - recentMs, nowMs), 30);
  const trend = theilSen(thinned.atMs, thinned.values);
  // Without a baseline, a depth that is not growing may be normal for this queue.
  if (trend === null || trend.z < (baseline === null ? significantZ : -significantZ)) return null;
  return { sinceMs: null, score: trend.z, model: 'theil-sen', perSecond: trend.slope * 1_000, overMs: recentMs };
}

/** Just under four intervals of 15 s. A burst that is shorter than this has begun to drain by then. */
const taskBacklogLastsMs = 58_000;
const taskWaitSMin = 10;
/** Without an SLO, a task is late once it waits as long as the one that `init` suggests allows. */
const taskLateS = 60;

/** A queue of tasks exists to absorb bursts, so it has a backlog only if tasks wait long and it does not shrink. */
function taskGrowth(context: AnalysisContext, queue: EntityRef, id: SeriesId, threshold: number): Growth | null {
  const { topology, exclusions, nowMs } = context;
  const run = trailingRun(levelsOf(context, id, nowMs - 5 * taskBacklogLastsMs, nowMs), (depth) => depth >= threshold);
  const [first, last] = [run[0], run.at(-1)];
  if (first === undefined || last === undefined || first === last) return null;
  const isOpen = findOpenIncidentSignal(exclusions, 'backlog-growing', queue, metric) !== undefined;
  if (
    last.value <
    (isOpen ? undrainedRatio : 1) * Math.max(...valuesOf(run.filter(({ atMs }) => atMs >= last.atMs - recentMs)))
  )
    return null;
  const taken = seriesFor(context, queue, 'queue.dequeued').flatMap((counter) =>
    valuesOf(recentLevels(context, counter)),
  );
  if (
    !isOpen &&
    (last.value < taskWaitSMin * median(taken) ||
      !hasLasted(context, servicesBehind(topology, queue), run, taskBacklogLastsMs))
  )
    return null;
  const overMs = last.atMs - first.atMs;
  const perSecond = (1_000 * (last.value - first.value)) / overMs;
  const isShrinking = last.value < (run.at(-2)?.value ?? 0);
  const isLate = overMs >= harmLastsMs && !isShrinking && taken.length > 0 && last.value >= taskLateS * median(taken);
  return {
    sinceMs: first.atMs,
    score: significantZ,
    model: serviceDetectorName,
    perSecond,
    overMs,
    ...(isLate && { harm: true }),
  };
}

/** A queue is not draining if its depth is still at least this share of the previous sample. */
const undrainedRatio = 0.9;

/**
 * Detects a backlog when there are too few samples to fit a trend. The depth must have stayed above the threshold, or
 * have crossed it during a surge of arrivals.
 */
function sparseGrowth(
  context: AnalysisContext,
  queueId: string,
  id: SeriesId,
  threshold: number,
  baseline: number | null,
): Growth | null {
  if (baseline === null) return null;
  const { series } = context.monitor;
  const spanMs = persistMs + series.cadenceMs[id]! / 2;
  const { atMs, values } = readSeriesWindow(series, id, lastSampleAtMs(series, id)! - spanMs, context.nowMs);
  if (values.length < 2 || values.at(-1)! < undrainedRatio * values.at(-2)!) return null;
  const onset = values.findLastIndex((value) => value < threshold) + 1;
  const sinceMs = atMs[onset]!;
  if (onset > 0 && queueArrivalSurgeFactor(series, queueId, sinceMs) === null) return null;
  if (onset > 0 && isRebalancingAfterScaleIn(context, queueId)) return null;
  const overMs = atMs.at(-1)! - atMs[0]!;
  const perSecond = (1_000 * (values.at(-1)! - values[0]!)) / overMs;
  return { sinceMs, score: significantZ, model: 'counters', perSecond, overMs };
}

/**
 * Removing consumers stalls the queue for a moment, so one high sample proves nothing even during a surge, which
 * `isExpectedOfRollout` never excuses.
 */
function isRebalancingAfterScaleIn({ monitor, topology, nowMs }: AnalysisContext, queueId: string): boolean {
  return monitor.events.some(
    ({ name, entity, observedAtMs, attributes: { from, to } }) =>
      name === 'workload.scaled' &&
      Number(to) < Number(from) &&
      nowMs - observedAtMs < recentMs &&
      consumersOf(topology, queueId).some(({ id }) => id === entity.id),
  );
}

/** The depth that a queue must drop below to count as recovered; null if it has recovered. */
export function queueRecoveryThreshold(
  context: AnalysisContext,
  baselineDepths: QueueBaselineDepths,
  entity: EntityRef,
  id: SeriesId,
): number | null {
  const { series } = context.monitor;
  const threshold = depthThreshold(context, entity, baselineDepth(context, baselineDepths, entity, id));
  if (lastSampleValue(series, id)! < threshold) return null;
  // Trust the oldest message's age only if its lag began while the agent was watching. Otherwise the real age may be
  // higher than reported.
  const age = findSeries(series, entity, 'queue.oldest_age');
  const isMeasured =
    age !== null &&
    lastSampleValue(series, age)! < lastSampleAtMs(series, age)! - oldestSampleAtMs(series, age)! - 1_000;
  return isMeasured && awaitsCommit(context, entity) ? null : threshold;
}

/**
 * True if a consumer group's lag may be only uncommitted offsets. Groups commit periodically, so messages consumed
 * since the last commit look like lag.
 */
function awaitsCommit({ monitor: { series, pipeline }, topology }: AnalysisContext, entity: EntityRef): boolean {
  if (topology.queues.get(entity.id)?.kind !== 'consumer-group') return false;
  const [ageMs, intervalMs] = ['queue.oldest_age', 'queue.commit_interval'].map((name) => {
    const id = findSeries(series, entity, name);
    return id === null ? null : lastSampleValue(series, id);
  });
  return ageMs != null && ageMs < Math.max(commitOverdueMs(intervalMs ?? 0), checkpointAllowanceMs(pipeline, entity));
}

function leastBacklog({ topology }: AnalysisContext, queue: EntityRef): number {
  return isTaskQueue(topology, queue) ? taskBacklogMin : depthMin;
}

function depthThreshold(context: AnalysisContext, queue: EntityRef, baseline: number | null): number {
  return (
    context.exclusions?.ceilings.get(`backlog-growing:queue/${queue.id}:${metric}`) ??
    Math.max(leastBacklog(context, queue), baselineFactor * (baseline ?? 0))
  );
}

function baselineDepth(
  context: AnalysisContext,
  known: QueueBaselineDepths,
  entity: EntityRef,
  id: SeriesId,
): number | null {
  const { exclusions, monitor, nowMs } = context;
  // The history of a queue that keeps falling behind is not a valid baseline.
  if (isConsumerGroupFallingBehind(context, entity.id)) return 0;
  const recorded = findOpenIncidentSignal(exclusions, 'backlog-growing', entity, metric)?.explanation;
  const inner = recorded?.code === 'hearsay' ? recorded.values.what : recorded;
  if (typeof inner === 'object' && inner.code === 'messages-wait') known.set(entity.id, inner.values.usualDepth);
  else if (inIncidentSinceMs(exclusions, entity) === null || !known.has(entity.id)) {
    const history = valuesOutsideIncidents(
      exclusions,
      entity,
      peekSeriesWindow(monitor.series, id, nowMs - baselineWindowMs, nowMs - recentMs),
    );
    // A task queue's backlog is reported late, and by then may fill half of a short history.
    const isOfTasks = isTaskQueue(context.topology, entity);
    if (history.length >= pointsMin)
      known.set(entity.id, isOfTasks ? quantile(Array.from(history), 0.2) : median(history));
  }
  return known.get(entity.id) ?? null;
}
