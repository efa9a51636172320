import { type EntityRef, entityKey, type IncidentId, isSameEntity } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import { isOnlyLostTelemetry } from '../../knowledge/blind-spots.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import type { Topology } from '../../monitor/topology.ts';
import { proximityToIncident } from '../external/proximity.ts';
import { isAlertIncident, isAlertSymptom, isPushed, isTextSignal } from '../signals/trust.ts';
import { alertLagMs } from './by-alert.ts';
import { isAlertOfOutage } from './by-application.ts';
import { isAlertGroup, isPushedGroup } from './by-trust.ts';
import type { SignalGroup } from './group-signals.ts';
import type { IncidentRegistry, TrackedIncident } from './incident-registry.ts';
import { type IncidentRecoveryInput, markMerged } from './resolve.ts';
import { takeOverFromMerged, withSeverityAtLeast } from './severity.ts';
import { onsetMsOf, sameOnsetMs } from './timing.ts';

type Scope = IncidentRecoveryInput & {
  readonly monitor: Monitor;
  readonly topology: Topology;
  readonly isAcknowledged?: (id: IncidentId) => boolean;
  /** The incidents that were open before this step. */
  readonly journalledIds: { has(id: IncidentId): boolean };
};

const subjectsMax = 20;

/** Forgets the joined signals that have cleared, or have outlasted their incident by so much that they need their own. */
export function expireJoinedSignals(
  { joined, cases }: IncidentRegistry,
  raised: readonly Signal[],
  nowMs: number,
): void {
  for (const [id, entry] of joined) {
    if (cases.has(entry.incidentId)) entry.openAtMs = nowMs;
    else if (Math.abs(nowMs - entry.openAtMs) > alertLagMs || raised.every((signal) => signal.id !== id))
      joined.delete(id);
  }
}

export function signalsJoinedTo({ joined }: IncidentRegistry, id: IncidentId): Signal[] {
  return [...joined.values()].filter(({ incidentId }) => incidentId === id).map(({ signal }) => signal);
}

/**
 * Lists alerts and pushed signals beside the trusted incident whose fault they show. They do not become its signals, so they change
 * neither its plans nor when it ends. The owner's critical alert still counts as its harm.
 * @param held the incidents that these signals have opened before
 * @returns those incidents as merged; null if the signals stay apart
 */
export function joinTrustedIncident(
  registry: IncidentRegistry,
  group: SignalGroup,
  held: readonly TrackedIncident[],
  scope: Scope,
): Incident[] | null {
  const { nowMs } = scope;
  // A cause that the owner declared has its own playbooks, and an approved plan needs its incident.
  if (group.lead !== undefined || held.some(({ incident }) => incident.state === 'acting')) return null;
  // An alert that has long had its own incident is not part of a later fault.
  const isAnyTime = isAlertGroup(group) && held.length === 0;
  const open = [...registry.cases.values()];
  const host =
    open.find((tracked) => showsFaultOf(tracked, group, scope, isAnyTime)) ??
    open.find((tracked) => isAnyTime && !isAlertIncident(tracked.incident) && isAlertOfOutage(tracked, group, scope));
  if (host === undefined) return group.signals.every(({ id }) => registry.joined.has(id)) ? [] : null;
  const isUnjournalled = ({ incident }: TrackedIncident) => !scope.journalledIds.has(incident.id);
  const heir =
    isAlertGroup(group) && isUnjournalled(host) && !host.incident.mergedIds
      ? held.find((other) => !isUnjournalled(other) && !scope.isAcknowledged?.(other.incident.id))
      : undefined;
  if (heir !== undefined) continueUnderId(registry, host, heir, nowMs);
  const merged = held.filter((other) => other !== heir);
  const incidentId = host.incident.id;
  for (const signal of group.signals) registry.joined.set(signal.id, { signal, incidentId, openAtMs: nowMs });
  for (const other of merged) {
    registry.cases.delete(other.incident.id);
    takeOverFromMerged(host, other, nowMs);
  }
  return merged.map(({ incident }) => markMerged(incident, incidentId, nowMs));
}

/**
 * An alert often fires before the agent has measured the same fault. The new incident, which is not in the journal yet, then
 * takes the place of the alert's, so that people go on with the id that they know. That does not hold for an alert
 * that an operator has acknowledged or muted, since the measured fault may be worse than what they dismissed.
 */
function continueUnderId(
  registry: IncidentRegistry,
  fresh: TrackedIncident,
  known: TrackedIncident,
  nowMs: number,
): void {
  const { id, openedAtMs, decisionIds, severity, mergedIds } = known.incident;
  const provisionalId = fresh.incident.id;
  for (const [signalId, entry] of registry.joined)
    if (entry.incidentId === provisionalId) registry.joined.set(signalId, { ...entry, incidentId: id });
  registry.cases.delete(provisionalId);
  registry.cases.set(id, fresh);
  const continued = { ...fresh.incident, id, openedAtMs, decisionIds, ...(mergedIds && { mergedIds }) };
  fresh.incident = withSeverityAtLeast(continued, severity, nowMs);
  fresh.harmSinceMs = known.harmSinceMs;
}

function showsFaultOf(
  { incident, signals, diagnosis }: TrackedIncident,
  group: SignalGroup,
  { topology, wasRepaired }: Scope,
  isAnyTime: boolean,
): boolean {
  const measured = [...signals.values()].filter((signal) =>
    isAlertSymptom(signal) ? isPushedGroup(group) : !isTextSignal(signal) && signal.kind !== 'data-stale',
  );
  if (isPushed(incident) || isOnlyLostTelemetry(signals.values())) return false;
  const isAlertOnSubject = isAnyTime && isSameEntity(group.anchor, incident.entity);
  // Log text can be forged, so its incident takes in an alert only once the entity is being repaired.
  if (isAlertOnSubject && wasRepaired?.(incident)) return true;
  if (measured.length === 0) return false;
  if (isAlertOnSubject && group.anchor.kind !== 'cluster') return true;
  const onsetMs = onsetMsOf(measured);
  // On the very same entity, another source may just have a lower threshold.
  const isTimely = ({ sinceMs }: Signal): boolean =>
    sinceMs >= onsetMs - (isSameEntity(group.anchor, incident.entity) ? alertLagMs : sameOnsetMs) &&
    sinceMs <= incident.openedAtMs + alertLagMs;
  if (!group.signals.every(isTimely)) return false;
  // An alert on a sum names nothing. Only a fault that users feel is likely to be the same.
  if (group.anchor.kind === 'cluster')
    return measured.some(({ entity }) => entity.kind === 'queue' || entity.kind === 'workload');
  const subjects: EntityRef[] = [incident, ...(diagnosis?.causes.slice(0, 1) ?? []), ...measured].map(
    ({ entity }) => entity,
  );
  const service = serviceKeyOf(group.anchor, topology);
  return subjects.slice(0, subjectsMax).some((subject) => {
    if (group.anchor.kind !== 'node' && proximityToIncident(subject, topology)(group.anchor) === 'here') return true;
    const own = serviceKeyOf(subject, topology);
    if (own === service) return subject.kind !== 'instance';
    return topology.inventory.edges.some(({ kind, from, to }) => {
      const ends: string[] = [entityKey(from), entityKey(to)];
      return kind !== 'runs-on' && ends.includes(own) && ends.includes(service);
    });
  });
}

function serviceKeyOf(entity: EntityRef, { instances }: Topology): string {
  const workloadId = entity.kind === 'instance' ? instances.get(entity.id)?.workloadId : undefined;
  return entityKey(workloadId === undefined ? entity : { kind: 'workload', id: workloadId });
}
