import type { AlertSilence, FiredAlert } from '../../model/alerts/alert.ts';
import type { IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { Knowledge } from './knowledge-types.ts';
import { activeMuteOf } from './notifications.ts';
import { withStormId } from './storms.ts';

/** The unresolved faults, most severe first. Those of a storm are there one by one, and the storm itself is not. */
export const openIncidents = (
  { incidents }: Pick<Knowledge, 'incidents'>,
  isWanted: (incident: Incident) => boolean = () => true,
): Incident[] => openAmong(incidents.values(), (incident) => incident.storm === undefined && isWanted(incident));

/** The incidents as operators see them, oldest first: a storm stands for its faults. */
export const listedIncidents = ({ incidents }: Pick<Knowledge, 'incidents'>): Incident[] => [
  ...incidents.values().filter(({ stormId }) => stormId === undefined),
];

/** The unresolved ones of those, most severe first. */
export const openListedIncidents = (knowledge: Pick<Knowledge, 'incidents'>): Incident[] =>
  openAmong(knowledge.incidents.values(), ({ stormId }) => stormId === undefined);

function openAmong(incidents: Iterable<Incident>, isWanted: (incident: Incident) => boolean): Incident[] {
  const open: Incident[] = [];
  for (const incident of incidents) if (incident.resolvedAtMs === null && isWanted(incident)) open.push(incident);
  return open.sort((a, b) => a.severity - b.severity || a.openedAtMs - b.openedAtMs || (a.id < b.id ? -1 : 1));
}

/** The incident that continues this one after any number of merges. Without a merge, that is the incident itself. */
export function continuingIncidentOf(knowledge: Pick<Knowledge, 'incidents'>, id: IncidentId): Incident | undefined {
  const incident = knowledge.incidents.get(id);
  // The event stream delivers titles as text, so the terminal UI finds a merge by the other incident's list.
  if (typeof incident?.title === 'string' && incident.resolution === 'merged')
    return (
      [...knowledge.incidents.values()].find(
        (other) => other.resolution !== 'merged' && other.mergedIds?.includes(id),
      ) ?? incident
    );
  if (incident?.title.code !== 'part-of') return incident;
  return continuingIncidentOf(knowledge, incident.title.values.incident as IncidentId) ?? incident;
}

/** The id of an incident, and the ids of those that were merged into it. */
export const withMergedIds = ({ incidents }: Pick<Knowledge, 'incidents'>, id: IncidentId): IncidentId[] => [
  id,
  ...(incidents.get(id)?.mergedIds ?? []),
];

/** Those ids, and for a storm the ids of its faults. A page that went out before the storm was seen counts as its own. */
export const withPartIds = (knowledge: Pick<Knowledge, 'incidents'>, id: IncidentId): IncidentId[] =>
  [id, ...(knowledge.incidents.get(id)?.storm?.faultIds ?? [])].flatMap((one) => withMergedIds(knowledge, one));

/** Whether an incident still has a raised signal or a pending recovery. If not, it is only waiting to be closed. */
export function isIncidentStillUnhealthy({ signals }: Knowledge, { signalIds, pendingRecovery }: Incident): boolean {
  return pendingRecovery !== undefined || signalIds.some((id) => signals.has(id));
}

/** The incident's alerts that were polled under `alertsAreSymptoms`. */
export function symptomAlertsOf({ contexts, alerts }: Knowledge, incidentId: IncidentId): FiredAlert[] {
  const related = contexts.get(incidentId)?.alertIds.flatMap((id) => alerts.get(id) ?? []) ?? [];
  return related.filter(({ isSymptom }) => isSymptom);
}

/** The incident's active silence in an external alerting system. It suppresses pages but not remediation. */
export function externalSilenceOf({ contexts }: Knowledge, incidentId: IncidentId, nowMs: number): AlertSilence | null {
  const silence = contexts.get(incidentId)?.silence ?? null;
  return silence !== null && silence.untilMs > nowMs ? silence : null;
}

/**
 * When an operator's silence of an incident (no pages, no remediation) ends, or 0 if there is none. The latest silence
 * wins.
 */
export function silencedUntilMs(knowledge: Knowledge, incidentId: IncidentId): number {
  const ids = withStormId(knowledge, incidentId);
  const last = knowledge.controls.findLast(
    (control) => control.event === 'silenced' && ids.some((id) => id === control.incidentId),
  );
  return last?.untilMs ?? 0;
}

/** Whether an incident was opened only to hold the approval request of a proposal. */
export const isRequestIncident = ({ title }: Incident): boolean => title.code === 'change-proposed';

/** Whether an operator has muted or silenced an incident, here or in an external alerting system. */
export function isMutedOrSilenced(knowledge: Knowledge, id: IncidentId, nowMs: number): boolean {
  const isMuted = activeMuteOf(knowledge, id, nowMs) !== null || externalSilenceOf(knowledge, id, nowMs) !== null;
  return isMuted || silencedUntilMs(knowledge, id) > nowMs;
}
