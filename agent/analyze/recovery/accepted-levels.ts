import { findEngineConditionType, signalKindBuildsBacklog } from '../../../model/conditions/engine-condition-types.ts';
import { isSameEntity } from '../../../model/entity.ts';
import type { AcceptedLevel } from '../../../model/incidents/accepted-level.ts';
import { isConsequenceOfStall } from '../../../model/pipeline/condition-types.ts';
import { type ControlRecord, createControlRecord } from '../../../model/record.ts';
import { mostSevereSignal, type Signal } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import type { RecoveryFacts } from '../../knowledge/recovery-facts.ts';
import { readSeriesWindow } from '../../monitor/series-window.ts';
import type { TrackedIncident } from '../incidents/incident-registry.ts';
import { raisedSignals } from '../signals/lifecycle.ts';
import {
  analysisContextFor,
  currentMetricReading,
  type RecoveryMeasurementsBySource,
  readyAndDesiredReplicas,
  recoveryMeasurementsFor,
} from './measurements.ts';
import { checkSignalRecovery } from './recovery.ts';
import { signOfWorseDirection } from './telemetry.ts';

/**
 * After a degraded value is accepted as normal, it may worsen by this share before it opens a new incident. Near a
 * limit, the share applies to the remaining headroom.
 */
const marginRatio = 0.5;
/** The accepted level is the worst value within this window, because consumer lag rises and falls between commits. */
const swingMs = 180_000;

/**
 * Returns the incident's signals that have not recovered, each with the worst value that will be tolerated once the
 * incident is accepted as normal.
 */
export function levelsToAccept(
  all: RecoveryMeasurementsBySource,
  { incident, signals }: TrackedIncident,
): AcceptedLevel[] {
  const { workloadIds = [] } = incident;
  return [...signals.values()]
    .filter((signal) => typeof checkSignalRecovery(all, signal, workloadIds) !== 'string')
    .map((signal) => ({ signal, workloadIds, ceiling: ceilingOf(all, signal) }));
}

function ceilingOf(all: RecoveryMeasurementsBySource, signal: Signal): number | null {
  const { kind, metric, numbers } = signal;
  const context = analysisContextFor(all, signal);
  if (signal.condition?.loss !== undefined) {
    // The signal's count may be some seconds old.
    const { source, key, loss } = signal.condition;
    return (
      context?.monitor.parts.get(source)?.part.conditions?.find((one) => one.key === key)?.loss?.count ?? loss.count
    );
  }
  if (numbers === undefined || metric === null || context === null) return magnitudeOf(all, signal);
  const sign = signOfWorseDirection(context, signal);
  const reading = currentMetricReading(all, signal, metric);
  const series = reading?.context.monitor.series;
  const swing =
    reading && !series!.names.isCounter(reading.id)
      ? readSeriesWindow(series!, reading.id, context.nowMs - swingMs).values
      : [];
  const worst = Math.max(...[reading?.level ?? numbers.value, ...swing].map((value) => sign * value));
  const isNearLimit = numbers.limit !== undefined && (kind === 'trend-to-limit' || sign < 0);
  return worst + marginRatio * Math.abs(isNearLimit ? sign * numbers.limit - worst : worst);
}

/** Current magnitude of the fault, larger being worse; null if it cannot be quantified or is not measured. */
function magnitudeOf(all: RecoveryMeasurementsBySource, signal: Signal): number | null {
  const { kind, entity, metric, numbers } = signal;
  const context = analysisContextFor(all, signal);
  if (context === null) return null;
  if (numbers !== undefined && metric !== null) {
    const reading = currentMetricReading(all, signal, metric);
    return reading && signOfWorseDirection(context, signal) * reading.level;
  }
  if (entity.kind === 'workload') {
    const { ready, desired } = readyAndDesiredReplicas(context.topology, entity.id);
    return desired - ready;
  }
  const condition = context.inventory.complaints?.find((one) => one.kind === kind && isSameEntity(one.entity, entity));
  return (condition && findEngineConditionType(kind)?.extent?.(condition)) ?? null;
}

/** Returns a predicate for whether a signal is no worse than an accepted level. */
export function acceptedSignalFilter(
  all: RecoveryMeasurementsBySource,
  { accepted }: RecoveryFacts,
): (signal: Signal) => boolean {
  const levels = [...accepted.values()].flat();
  const covers = ({ signal: known, ceiling }: AcceptedLevel, signal: Signal): boolean => {
    // If an operator accepted a stalled consumer group, also accept its lag, which keeps growing until records expire.
    const isItsLag =
      signalKindBuildsBacklog(known.kind) &&
      (signal.numbers !== undefined || (signal.condition !== undefined && isConsequenceOfStall(signal.condition))) &&
      isSameEntity(known.entity, signal.entity);
    if (isItsLag) return true;
    const loss = signal.condition?.loss;
    if (known.id !== signal.id) return false;
    if (loss !== undefined) return (loss.count ?? 0) <= (ceiling ?? 0);
    if (ceiling === null) return mostSevereSignal([known, { ...signal, sinceMs: known.sinceMs }]) === known;
    return (magnitudeOf(all, known) ?? Number.POSITIVE_INFINITY) <= ceiling;
  };
  return (signal) => levels.some((level) => covers(level, signal));
}

/** Ends the acceptance of signals that have recovered, so that a new failure opens a new incident. */
export function endRecoveredAcceptances(
  all: RecoveryMeasurementsBySource,
  { accepted }: RecoveryFacts,
  nowMs: number,
): ControlRecord[] {
  return [...accepted].flatMap(([incidentId, levels]) => {
    const left = levels.filter((level) => !hasRecovered(all, level));
    if (left.length === levels.length) return [];
    const why = statement('acceptance-ended', { incident: incidentId, count: levels.length - left.length });
    return { ...createControlRecord('acceptance-ended', nowMs, why), incidentId, accepted: left };
  });
}

function hasRecovered(all: RecoveryMeasurementsBySource, { signal, workloadIds }: AcceptedLevel): boolean {
  const recovery = checkSignalRecovery(all, signal, workloadIds);
  if (recovery === 'recovered' && signalKindBuildsBacklog(signal.kind)) {
    // Keep the acceptance of a stalled queue until its lag signals have cleared too, which takes a little longer.
    const raised = raisedSignals(recoveryMeasurementsFor(all, signal)[0].tracks);
    return !raised.some(({ entity, severity }) => severity !== 'info' && isSameEntity(entity, signal.entity));
  }
  if (recovery !== 'recovered' || signal.kind !== 'backlog-growing') return typeof recovery === 'string';
  // An accepted backlog counts as recovered only once its depth is below half of the depth that raised the signal.
  const depth = currentMetricReading(all, signal, 'queue.depth')?.level ?? Number.POSITIVE_INFINITY;
  return depth < marginRatio * signal.numbers!.value;
}
