import { flatMap } from '../../../model/collections/flat-map.ts';
import type { Instance } from '../../../model/inventory.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { mean, sum } from '../../../model/statistics.ts';
import { findSeries, lastSampleAtMs } from '../../monitor/series-store.ts';
import {
  counterIncrease,
  maxSampleGapMs,
  newestSampleAgeMs,
  ratePerSecond,
  readSeriesWindow,
  unchangedSinceMs,
} from '../../monitor/series-window.ts';
import { startTimeOf } from '../../monitor/start-time.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import { taskQueuesOf } from '../services/service-graph.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { frozenGaugesOf } from './data-quality.ts';
import { median } from './statistics.ts';

const metric = 'work.completed';
// Minimum time and number of samples without progress before an instance counts as hung.
const silenceMsMin = 8_000;
const silenceSamples = 4;
const frozenSamples = 3;
const scrapeSkewMs = 30_000;
// An instance counts as hung only if it completed nothing while at least this many items were expected. A healthy
// instance does that by chance once in 160,000 times (Poisson).
const expectedItemsMin = 12;

// Window for measuring the work rate of an instance's peers. It is short, so that peers that have also just stopped
// show a rate of zero.
const rateOverMs = 10_000;

/**
 * Finds running instances that report metrics but complete no work. Work must have been expected: either their queue
 * was never empty, or the rate of their peers predicts at least 12 items. Without peers, the instance's own earlier
 * rate is used.
 */
export function findHungInstances(context: AnalysisContext): Finding[] {
  return flatMap(context.inventory.instances, (instance) => {
    if (instance.state !== 'running') return [];
    const id = findSeries(context.monitor.series, { kind: 'instance', id: instance.id }, metric);
    if (id === null) return [];
    const silentMs = Math.max(silenceMsMin, silenceSamples * context.monitor.series.cadenceMs[id]!);
    const since = silentSince(context, id);
    if (since === null || context.nowMs - since < silentMs || isYoung(context, instance, silentMs)) return [];
    // If its other metrics are constant too, the telemetry is frozen, not the instance.
    if (frozenGaugesOf(context, instance.id, frozenSamples) !== null) return [];
    const due = expectedWork(context, instance, id, since);
    return due === null ? [] : [hungFinding(context, instance, since, due)];
  });
}

function hungFinding(context: AnalysisContext, instance: Instance, sinceMs: number, due: Statement): Finding {
  const explanation = statement('finishes-nothing', { forMs: context.nowMs - sinceMs, due });
  const entity = { kind: 'instance', id: instance.id } as const;
  return { kind: 'hung', entity, metric, sinceMs, score: 10, severity: 'critical', model: 'progress', explanation };
}

/** When the counter last grew; null if its samples are stale, which another detector reports. */
function silentSince(context: AnalysisContext, id: number): number | null {
  const { series } = context.monitor;
  if (series.length[id]! < silenceSamples || newestSampleAgeMs(series, id, context.nowMs) > 3 * series.cadenceMs[id]!)
    return null;
  return unchangedSinceMs(series, id);
}

function isYoung(context: AnalysisContext, instance: Instance, silentMs: number): boolean {
  const startedAtMs = startTimeOf(context.monitor, instance, context.nowMs);
  return startedAtMs !== null && context.nowMs - startedAtMs < silentMs;
}

function expectedWork(context: AnalysisContext, instance: Instance, id: number, sinceMs: number): Statement | null {
  if (taskQueuesOf(context.topology, instance.workloadId).length > 0) return tasksOfPeers(context, instance, sinceMs);
  const busy = queuesReadBy(context.topology, instance.workloadId).find(
    (queue) => !queue.consumerPaused && leastDepth(context, queue.id, sinceMs) > 0,
  );
  const peerRates = ratesOfPeers(context, instance, Math.min(context.nowMs - sinceMs, rateOverMs));
  if (isSpare(context, instance, peerRates)) return null;
  const peerRate = median(peerRates);
  // If a whole workload is idle and no work is queued, it is starved or partitioned, not hung.
  if (peerRates.length > 0 && peerRate === 0 && busy === undefined) return null;
  if (busy !== undefined && isConsumer(context, instance)) return statement('work-waits', { queue: busy.id });
  const ownRate = earlierRate(context, id, sinceMs);
  // Peers that have only just resumed were starved too, and work does not reach all of them in the same scrape.
  const earlierMs = context.nowMs - 2 * context.monitor.series.cadenceMs[id]!;
  const earlier = ratesOfPeers({ ...context, nowMs: earlierMs }, instance, context.monitor.series.cadenceMs[id]!);
  if (earlier.length > 0 && earlier.every((one) => one === 0)) return null;
  const rate = peerRates.length > 0 ? peerRate : ownRate;
  const items = (rate * (context.nowMs - sinceMs)) / 1_000;
  if (!(items >= expectedItemsMin)) return null;
  return statement(peerRates.length > 0 ? 'peers-finish' : 'past-finished', { items });
}

/** A task may take minutes and a queue may be empty, so only what its peers finished meanwhile is expected of a worker. */
function tasksOfPeers(context: AnalysisContext, instance: Instance, sinceMs: number): Statement | null {
  const { series } = context.monitor;
  const fromMs = Math.max(sinceMs, instance.startedAtMs ?? 0);
  const errors = findSeries(series, { kind: 'instance', id: instance.id }, 'work.errors');
  if (errors !== null && counterIncrease(series, errors, fromMs + 1)?.increase) return null;
  // After a shared stall, the scrape of one worker shows new work before that of another.
  const overMs = context.nowMs - scrapeSkewMs - fromMs;
  // The mean, because most of the peers may be idle too.
  const items = (mean(ratesOfPeers({ ...context, nowMs: fromMs + overMs }, instance, overMs - 1)) * overMs) / 1_000;
  return items >= expectedItemsMin ? statement('peers-finish', { items }) : null;
}

/** A partition has one reader. While as many peers work as there are partitions, none is left for this instance. */
function isSpare({ topology }: AnalysisContext, { workloadId }: Instance, peerRates: readonly number[]): boolean {
  const readers = sum(
    queuesReadBy(topology, workloadId).map(({ partitions }) => partitions ?? Number.POSITIVE_INFINITY),
  );
  return readers > 0 && peerRates.filter((rate) => rate > 0).length >= readers;
}

function isConsumer(context: AnalysisContext, instance: Instance): boolean {
  return context.topology.workloads.get(instance.workloadId)?.role === 'worker';
}

function leastDepth(context: AnalysisContext, queueId: string, sinceMs: number): number {
  const { series } = context.monitor;
  const id = findSeries(series, { kind: 'queue', id: queueId }, 'queue.depth');
  if (id === null || newestSampleAgeMs(series, id, context.nowMs) > maxSampleGapMs(series, id, 10_000)) return 0;
  const least = readSeriesWindow(series, id, sinceMs).values.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
  return Number.isFinite(least) ? least : 0;
}

function ratesOfPeers(context: AnalysisContext, instance: Instance, overMs: number): number[] {
  const members = context.topology.instancesOfWorkload.get(instance.workloadId) ?? [];
  return members.flatMap((peer) => {
    if (peer.id === instance.id || peer.state !== 'running') return [];
    const id = findSeries(context.monitor.series, { kind: 'instance', id: peer.id }, metric);
    const rate = id === null ? null : ratePerSecond(context.monitor.series, id, context.nowMs, overMs);
    return rate ?? [];
  });
}

function earlierRate(context: AnalysisContext, id: number, sinceMs: number): number {
  const grown = counterIncrease(context.monitor.series, id, sinceMs - 300_000, sinceMs);
  const last = lastSampleAtMs(context.monitor.series, id);
  return grown === null || last === null || grown.overMs === 0 ? 0 : (grown.increase / grown.overMs) * 1_000;
}
