import { type AlertSilence, type FiredAlert, withoutRepeatedAlerts } from '../../../model/alerts/alert.ts';
import { areEntityLabels } from '../../../model/alerts/alert-subject.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { IncidentContext, IncidentProximity } from '../../../model/incidents/incident-context.ts';
import { statement } from '../../../model/statement.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { entityOfAlertLabels } from '../../monitor/labelled-entity.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import type { StepLog } from '../../step-log.ts';
import { ownActionBefore } from '../changes/own-action.ts';
import { rankChanges } from '../diagnose/rank-changes.ts';
import type { JoinedSignals } from '../incidents/incident-registry.ts';
import { isAlertSymptom } from '../signals/trust.ts';
import { type ExternalReportContext, toSilenceRecord } from './ingest-reports.ts';
import { entityAndAncestors, proximityToIncident } from './proximity.ts';

/**
 * How long before an incident a change is still a possible cause. The closer the changed entity is to the incident, the
 * longer the window.
 */
const changeWindowMs: Readonly<Record<IncidentProximity, number>> = {
  here: 7 * 86_400_000,
  near: 86_400_000,
  elsewhere: 3_600_000,
};
/**
 * Changes are ranked by their age times this factor, so that a change to an unrelated entity ranks lower than an
 * equally old one to the affected entity.
 */
const distanceFactor: Readonly<Record<IncidentProximity, number>> = { here: 1, near: 5, elsewhere: 30 };
const changesMax = 10;
const subjectsMax = 20;
const alertsMax = 20;
/**
 * An alert that starts within this time of an incident is assumed to be about the same fault. Alert rules often wait
 * minutes before firing.
 */
const sameFaultMs = 15 * 60_000;
/** A server's silences stay valid for this long after its last response; after that they may have been removed. */
const silenceValidMs = 10 * 60_000;

const recheckEveryMs = 10_000;

/** Records the context of each open incident (changes, alerts, silences) whenever it changes. */
export function recordIncidentContexts(
  agent: ExternalReportContext,
  joined: JoinedSignals,
  log: StepLog,
  nowMs: number,
): void {
  const { knowledge, monitor, reports } = agent;
  if (monitor.observedInventory === null) return;
  const topology = topologyOf(monitor.observedInventory);
  const open = openIncidents(knowledge);
  for (const incident of open) {
    // Include the time in the cache key to force a periodic recheck. Silences expire and operators make changes without
    // any report.
    const [newest] = topology.inventory.recordedChanges ?? [];
    // The planner reads the suspects in this tick, so they must follow the diagnosis and the history at once.
    const ofSuspects = newest && [newest.id, incident.atMs, knowledge.diagnoses.get(incident.id)?.atMs];
    const seen = [reports.version, entityKey(incident.entity), Math.floor(nowMs / recheckEveryMs), ofSuspects].join();
    if (reports.seen.get(incident.id) === seen) continue;
    reports.seen.set(incident.id, seen);
    const known = knowledge.contexts.get(incident.id);
    const now = contextOf(agent, joined, incident, topology, nowMs);
    const isEmpty =
      now.changes.length + now.alertIds.length === 0 && now.silence === null && !now.suspects && !now.ownAction;
    if (known === undefined ? !isEmpty : fingerprint(known) !== fingerprint(now)) log.note(now);
  }
  const openIds = new Set(open.map(({ id }) => id));
  for (const id of reports.seen.keys()) if (!openIds.has(id)) reports.seen.delete(id);
}

type NearnessOf = (entity: EntityRef) => IncidentProximity;

function fingerprint({ atMs: _, ...rest }: IncidentContext): string {
  return JSON.stringify(rest);
}

function contextOf(
  agent: ExternalReportContext,
  joined: JoinedSignals,
  incident: Incident,
  topology: Topology,
  nowMs: number,
): IncidentContext {
  const { knowledge } = agent;
  const nearness = proximityToIncident(incident.entity, topology);
  const isHere = ({ entity }: FiredAlert): boolean => nearness(entity) === 'here';
  const signals = [
    ...incident.signalIds.flatMap((id) => knowledge.signals.get(id) ?? []).filter(isAlertSymptom),
    ...[...joined.values()].flatMap(({ incidentId, signal }) => (incidentId === incident.id ? signal : [])),
  ];
  const hasJoined = ({ entity, rule }: FiredAlert): boolean =>
    signals.some((signal) => signal.metric === rule && entityKey(signal.entity) === entityKey(entity));
  const alerts = alertsDuring(knowledge, incident, isHere);
  return {
    type: 'context',
    incidentId: incident.id,
    atMs: nowMs,
    changes: changesBefore(knowledge, incident, changeNearness(knowledge, incident, topology)),
    ...suspectsOf(agent, incident, topology, nowMs),
    alertIds: alertsDuring(knowledge, incident, (alert) => isHere(alert) || hasJoined(alert)).map(({ id }) => id),
    lossSinceMs: lossSinceMs(knowledge, incident),
    silence: silenceAbout(agent, incident, alerts, topology, nowMs),
  };
}

/** Once its signals have ended, an incident keeps the suspects that it had. */
function suspectsOf(
  { knowledge, monitor }: ExternalReportContext,
  incident: Incident,
  topology: Topology,
  nowMs: number,
) {
  const signals = incident.signalIds.flatMap(
    (id) => knowledge.signals.get(id) ?? knowledge.clearedSignals.get(id) ?? [],
  );
  const diagnosis = knowledge.diagnoses.get(incident.id);
  const own = ownActionBefore(knowledge, incident, signals, topology);
  const scope = { incident, diagnosis, signals, topology, nowMs, monitor, knowledge, ownActionAtMs: own?.atMs };
  const found = signals.length === 0 ? [] : rankChanges(scope);
  const known = knowledge.contexts.get(incident.id)?.suspects ?? [];
  const isOver = signals.every(({ clearedAtMs }) => clearedAtMs !== null) && known.some(({ ended }) => ended);
  const suspects = isOver ? known : found;
  return {
    ...(suspects.length > 0 && { suspects }),
    ...(own && {
      ownAction: { decisionId: own.decisionId, atMs: own.atMs, what: statement('action', { spec: own.spec }) },
    }),
  };
}

/**
 * Returns a function that rates how closely a changed entity is related to the incident: `here`, `near` or `elsewhere`.
 */
function changeNearness({ signals }: Knowledge, { entity, signalIds }: Incident, topology: Topology): NearnessOf {
  const conditions = signalIds.flatMap((id) => signals.get(id)?.condition ?? []);
  const subjects = [entity, ...conditions.flatMap((one) => [one.entity, ...one.explains])].slice(0, subjectsMax);
  const tests = subjects.map((subject) => proximityToIncident(subject, topology));
  return (changed) => {
    const found = tests.map((test) => test(changed));
    return (['here', 'near'] as const).find((one) => found.includes(one)) ?? 'elsewhere';
  };
}

/** Returns the changes before an incident, ranked by closeness in time and topology. */
function changesBefore(knowledge: Knowledge, incident: Incident, nearnessOf: NearnessOf): IncidentContext['changes'] {
  const before = [...knowledge.changesMade.values()].flatMap((change) => {
    const agoMs = incident.openedAtMs - change.atMs;
    if (agoMs < 0 || agoMs > changeWindowMs.here) return [];
    const nearness = nearnessOf(change.entity);
    return agoMs > changeWindowMs[nearness]
      ? []
      : [{ id: change.id, nearness, distance: agoMs * distanceFactor[nearness] }];
  });
  return before
    .toSorted((a, b) => a.distance - b.distance)
    .slice(0, changesMax)
    .map(({ id, nearness }) => ({ id, nearness }));
}

function alertsDuring(
  knowledge: Knowledge,
  incident: Incident,
  isRelated: (alert: FiredAlert) => boolean,
): FiredAlert[] {
  const related = [...knowledge.alerts.values()]
    .filter(({ endedAtMs, severity }) => severity !== 'info' && (endedAtMs ?? Infinity) >= incident.openedAtMs)
    .filter(isRelated);
  return withoutRepeatedAlerts(related)
    .toSorted((a, b) => a.startedAtMs - b.startedAtMs)
    .slice(0, alertsMax);
}

function lossSinceMs(knowledge: Knowledge, { id, signalIds }: Incident): number | null {
  const burns = signalIds.flatMap((signalId) => knowledge.signals.get(signalId) ?? []);
  const since = burns.filter(({ kind }) => kind === 'slo-burn').map(({ sinceMs }) => sinceMs);
  const known = knowledge.contexts.get(id)?.lossSinceMs ?? null;
  return since.length === 0 ? known : Math.min(...since, known ?? Infinity);
}

/**
 * Finds a silence that applies to an incident. Either one silence covers the incident's whole entity, or all alerts
 * that started with the incident are silenced. Silences on older alerts are ignored.
 */
function silenceAbout(
  { reports, monitor }: ExternalReportContext,
  incident: Incident,
  alerts: readonly FiredAlert[],
  topology: Topology,
  nowMs: number,
): AlertSilence | null {
  const entityKeys = entityAndAncestors(incident.entity, topology);
  for (const [source, { atMs, silences }] of reports.silences) {
    if (Math.abs(nowMs - atMs) > silenceValidMs) continue;
    const whole = silences.find(
      ({ endsAtMs, covers }) =>
        endsAtMs > nowMs &&
        covers.some(
          (labels) =>
            areEntityLabels(labels) && entityKeys.includes(entityKey(entityOfAlertLabels(monitor, labels).entity)),
        ),
    );
    if (whole !== undefined) return toSilenceRecord(source, whole);
  }
  const same = alerts.filter(({ startedAtMs }) => Math.abs(startedAtMs - incident.openedAtMs) <= sameFaultMs);
  const alertSilences = same.map(({ silence }) => silence);
  return alertSilences.every((silence) => silence !== null && silence.untilMs > nowMs)
    ? (alertSilences[0] ?? null)
    : null;
}
