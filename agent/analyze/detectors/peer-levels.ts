import type { EntityRef } from '../../../model/entity.ts';
import type { SignalNumbers } from '../../../model/incidents/signal-numbers.ts';
import { findSeries, type SeriesId, seriesLabelsOf } from '../../monitor/series-store.ts';
import { maxSampleGapMs, newestSampleAgeMs } from '../../monitor/series-window.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { type SmoothedSeriesValues, smoothedSeriesValue } from './current-level.ts';
import { median } from './statistics.ts';

const freshWithinMs = 20_000;
// A process that has just started is not yet comparable with its peers.
export const peerWarmUpMs = 45_000;

/** Ids of a workload's running instances that are past their warm-up. */
export function warmedUpInstanceIds({ topology, nowMs }: AnalysisContext, workloadId: string): string[] {
  const members = topology.instancesOfWorkload.get(workloadId) ?? [];
  return members
    .filter((m) => m.state === 'running' && (m.startedAtMs === null || nowMs - m.startedAtMs >= peerWarmUpMs))
    .map((m) => m.id);
}

export function isSeriesFresh({ monitor: { series }, nowMs }: AnalysisContext, id: SeriesId): boolean {
  return newestSampleAgeMs(series, id, nowMs) <= maxSampleGapMs(series, id, freshWithinMs);
}

/** The current level of a metric with its unit; null if it is unknown or stale. */
function freshLevel(
  context: AnalysisContext,
  levels: SmoothedSeriesValues,
  entity: EntityRef,
  metric: string,
): { readonly level: number; readonly unit: string } | null {
  const { series } = context.monitor;
  const at = findSeries(series, entity, metric);
  if (at === null || !isSeriesFresh(context, at)) return null;
  const level = smoothedSeriesValue(levels, at);
  return level === null ? null : { level, unit: valueOrRateUnitOf(seriesLabelsOf(series, at)) };
}

/** Returns the unit in which a series is compared: per second for a counter, unchanged for a gauge. */
export function valueOrRateUnitOf({
  unit,
  type,
}: {
  readonly unit: string;
  readonly type: 'gauge' | 'counter';
}): string {
  return type === 'counter' ? `${unit}/s` : unit;
}

export const peersMin = 2;

/**
 * Current median of an entity's peers (the rest of its workload, or the other nodes); null with fewer than two peers.
 */
export function peerMedianAndCount(
  context: AnalysisContext,
  levels: SmoothedSeriesValues,
  entity: EntityRef,
  metric: string,
): SignalNumbers['peers'] {
  const others = peersOf(context, entity).flatMap(
    (id) => freshLevel(context, levels, { kind: entity.kind, id }, metric)?.level ?? [],
  );
  return others.length < peersMin ? null : { count: others.length, median: median(others) };
}

function peersOf(context: AnalysisContext, { kind, id }: EntityRef): string[] {
  if (kind === 'node') {
    return context.inventory.nodes.filter((node) => node.state === 'ready' && node.id !== id).map((node) => node.id);
  }
  if (kind !== 'instance') return [];
  const workloadId = context.topology.instances.get(id)?.workloadId;
  return workloadId === undefined ? [] : warmedUpInstanceIds(context, workloadId).filter((peer) => peer !== id);
}
