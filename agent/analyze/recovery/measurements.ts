import { isInstanceReady } from '../../../model/inventory.ts';
import type { Signal } from '../../../model/signal.ts';
import type { Statement } from '../../../model/statement.ts';
import type { SloStatus } from '../../../model/telemetry/slo-status.ts';
import { findSeries, type SeriesId } from '../../monitor/series-store.ts';
import { newestSampleAgeMs } from '../../monitor/series-window.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { QueueBaselineDepths } from '../detectors/backlog.ts';
import { type SmoothedSeriesValues, smoothedSeriesValue } from '../detectors/current-level.ts';
import type { LogStreams } from '../detectors/log-streams.ts';
import type { ResourceState } from '../predict/resources/tracks.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import type { SignalTracks } from '../signals/lifecycle.ts';
import { isAlertSymptom, isEngineSignal, managedContext } from '../signals/trust.ts';

/**
 * Whether the entity of a signal has recovered or was removed. Otherwise, a message that says what recovery is waiting
 * for.
 */
export type RecoveryStatus = 'recovered' | 'removed' | Statement;

/** The detector state needed to check recovery. */
export interface RecoveryMeasurements {
  readonly context: AnalysisContext | null;
  readonly tracks: SignalTracks;
  readonly alertTracks: SignalTracks;
  readonly current: SmoothedSeriesValues;
  readonly baselineDepths: QueueBaselineDepths;
  readonly logs: LogStreams;
  readonly resources: ResourceState;
  readonly slos: readonly SloStatus[];
}

export interface RecoveryMeasurementsBySource {
  readonly analysis: RecoveryMeasurements;
  readonly pushed: RecoveryMeasurements;
}

/**
 * Returns the measurements that may prove that a signal has recovered: those from its own kind of source first, then
 * those from more trusted ones.
 */
export function recoveryMeasurementsFor(
  all: RecoveryMeasurementsBySource,
  { trust }: Pick<Signal, 'trust'>,
): [RecoveryMeasurements, ...RecoveryMeasurements[]] {
  return trust === 'pushed' ? [all.pushed, all.analysis] : [all.analysis];
}

/** The tracks in which a signal is while its detector finds it. */
export function tracksOfSignal(all: RecoveryMeasurementsBySource, signal: Signal): SignalTracks {
  const [{ tracks, alertTracks }] = recoveryMeasurementsFor(all, signal);
  return isAlertSymptom(signal) ? alertTracks : tracks;
}

/** Null before the first inventory. */
export function analysisContextFor(all: RecoveryMeasurementsBySource, signal: Signal): AnalysisContext | null {
  const context = recoveryMeasurementsFor(all, signal).find(({ context }) => context !== null)?.context ?? null;
  // A server goes on listing an instance for minutes after its engine has removed it.
  return context !== null && isEngineSignal(signal) ? managedContext(context) : context;
}

export interface MetricReading {
  readonly from: RecoveryMeasurements;
  readonly context: AnalysisContext;
  readonly id: SeriesId;
  readonly level: number;
}

const freshWithinMs = 30_000;
const freshCadences = 3;

/** The current level of a metric; null without a recent sample. */
export function currentMetricReading(
  all: RecoveryMeasurementsBySource,
  about: Pick<Signal, 'trust' | 'entity'>,
  metric: string,
): MetricReading | null {
  for (const from of recoveryMeasurementsFor(all, about)) {
    const { context } = from;
    const id = context && findSeries(context.monitor.series, about.entity, metric);
    if (context === null || id === null) continue;
    const level = smoothedSeriesValue(from.current, id);
    if (level !== null && isSeriesFresh(context, id)) return { from, context, id, level };
  }
  return null;
}

export function isSeriesFresh({ monitor: { series }, nowMs }: AnalysisContext, id: SeriesId): boolean {
  return newestSampleAgeMs(series, id, nowMs) <= Math.max(freshWithinMs, freshCadences * series.cadenceMs[id]!);
}

export function readyAndDesiredReplicas({ workloads, instancesOfWorkload }: Topology, id: string) {
  const ready = (instancesOfWorkload.get(id) ?? []).filter(isInstanceReady).length;
  return { workload: id, ready, desired: workloads.get(id)?.desired ?? 0 };
}
