import type { Incident } from '../../../model/incident.ts';
import { isConditionSignal, type Signal, signalTraits } from '../../../model/signal.ts';
import { wellKnownMetric } from '../../../model/telemetry/metrics.ts';
import { serviceDetectorName } from '../services/readings.ts';
import { isPushed } from '../signals/trust.ts';
import type { TrackedIncident } from './incident-registry.ts';

/** Whether signals are enough to open an incident: one that is sufficient alone, or any two above `info`. */
export function warrantsIncident(signals: readonly Signal[]): boolean {
  const actionable = signals.filter((signal) => signal.severity !== 'info');
  return actionable.some(isSufficientAlone) || actionable.length >= 2;
}

function isSufficientAlone(signal: Signal): boolean {
  if (signal.severity === 'critical' || signal.harm) return true;
  const { alone } = signalTraits[signal.kind];
  if (alone === 'by-metric') return wellKnownMetric(signal.metric)?.alone === 'trouble';
  return alone === undefined && signal.severity === 'warning';
}

/**
 * SEV1: service is lost. SEV2: an SLO is burning, work keeps failing or being late where it enters,
 * most requests to a service fail or do not arrive, a node or several components are down, one more fault would cause
 * an outage, or an engine stopped reporting. SEV3: one component is down. SEV4: a warning.
 */
export function incidentSeverityOf(signals: readonly Signal[]): Incident['severity'] {
  const conditions = signals.flatMap(({ condition }) => condition ?? []);
  const detected = signals.filter((signal) => !isConditionSignal(signal));
  // A confirmed condition states its own severity, regardless of how many pods or runs show it.
  const hasConfirmedCondition = conditions.some(({ suspected }) => !suspected);
  return Math.min(
    detectedSeverity(detected, hasConfirmedCondition),
    ...conditions.map((one) => one.severity),
  ) as Incident['severity'];
}

/**
 * Raises an incident's severity for a reason other than its own signals, such as lasting harm or a merge. The severity by
 * those signals is kept beside it, so that a policy permits no more than they justify.
 */
export function withSeverityAtLeast(incident: Incident, severity: Incident['severity'], nowMs: number): Incident {
  if (incident.severity <= severity) return incident;
  return { ...incident, atMs: nowMs, severity, signalSeverity: incident.signalSeverity ?? incident.severity };
}

/**
 * A merge never lowers the severity or restarts the time of the harm, and the pages of the merged incident go on counting.
 * An incident that rests on pushed telemetry passes on none of these, because it may be forged.
 */
export function takeOverFromMerged(target: TrackedIncident, merged: TrackedIncident, nowMs: number): void {
  if (isPushed(merged.incident) || isPushed(target.incident)) return;
  const { id, severity, mergedIds: earlier = [] } = merged.incident;
  const mergedIds = [...(target.incident.mergedIds ?? []), ...earlier, id];
  target.incident = { ...withSeverityAtLeast(target.incident, severity, nowMs), atMs: nowMs, mergedIds };
  if (merged.harmSinceMs !== null) target.harmSinceMs = Math.min(target.harmSinceMs ?? Infinity, merged.harmSinceMs);
}

function detectedSeverity(signals: readonly Signal[], hasConfirmedCondition: boolean): Incident['severity'] {
  const critical = signals.filter((signal) => signal.severity === 'critical');
  if (critical.some((s) => s.kind === 'quorum-at-risk' || s.kind === 'inventory-collapsed')) return 1;
  const isExposed = signals.some(({ kind, harm }) => harm || kind === 'slo-burn' || kind === 'quorum-at-risk');
  const isBlind = critical.some(({ kind, entity }) => kind === 'data-stale' && entity.kind === 'cluster');
  const entities = new Set(critical.map((signal) => `${signal.entity.kind}/${signal.entity.id}`));
  if (
    isExposed ||
    isBlind ||
    critical.some(({ model }) => model === serviceDetectorName) ||
    (entities.size >= 3 && !hasConfirmedCondition) ||
    critical.some((s) => s.kind === 'node-down')
  )
    return 2;
  return critical.length > 0 && !hasConfirmedCondition ? 3 : 4;
}
