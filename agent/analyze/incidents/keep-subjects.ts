import { isSameEntity } from '../../../model/entity.ts';
import { diagnosisConfidenceMin } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import { isOnlyLostTelemetry } from '../../knowledge/blind-spots.ts';
import { diagnosedCause, isFault } from './by-cause.ts';
import { isOfSameTier } from './by-trust.ts';
import { isConsequence, type SignalGroup } from './group-signals.ts';
import type { IncidentIndex } from './incident-index.ts';
import type { TrackedIncident } from './incident-registry.ts';
import { sameOnsetMs } from './timing.ts';

/**
 * Signals are grouped anew on every tick, so what is left of one fault can land in the group of another, such as that
 * of a neighbour on its node. Gives those signals back to their incident, which would otherwise change its subject.
 */
export function splitBySubject(incidents: IncidentIndex, group: SignalGroup, nowMs: number): SignalGroup[] {
  if (group.lead !== undefined || group.symptoms !== undefined || isOnlyLostTelemetry(group.signals)) return [group];
  const owners = incidents
    .near(group)
    .filter(
      (tracked) =>
        hasSettledSubject(tracked, nowMs) &&
        isOfSameTier(tracked.incident, group) &&
        group.signals.some((signal) => !isConsequence(signal) && tracked.signals.has(signal.id)),
    );
  const [first] = owners;
  if (first === undefined) return [group];
  const ownerOf = ({ id }: Signal) => owners.find(({ signals }) => signals.has(id));
  const news = group.signals.filter((signal) => signal.severity !== 'info' && isFault(signal) && !ownerOf(signal));
  const partsBy = (homeOf: (signal: Signal) => TrackedIncident | undefined) =>
    [...Map.groupBy(group.signals, homeOf)].map(([home, signals]) => ({
      anchor: home?.incident.entity ?? group.anchor,
      signals,
    }));
  // A new fault may reveal a common cause, but not of a workload that was failing long before it.
  if (news.length > 0)
    return partsBy(({ id }) => owners.find((owner) => owner.signals.has(id) && predates(owner, group, news)));
  const kinds = new Set(owners.map((owner) => diagnosedCause(owner)?.kind));
  // Faults of one kind may well be one fault of their workload or zone.
  if (kinds.size === 1 && group.anchor.kind !== 'node') return [group];
  const neighbourOf = ({ entity }: Signal) =>
    owners.find(({ signals }) => signals.values().some((signal) => isSameEntity(signal.entity, entity)));
  return partsBy((signal) => ownerOf(signal) ?? neighbourOf(signal) ?? first);
}

/** Whether the incident's own entity is its diagnosed cause, and a common cause has had time to show. */
function hasSettledSubject(tracked: TrackedIncident, nowMs: number): boolean {
  const cause = diagnosedCause(tracked);
  const { entity, openedAtMs } = tracked.incident;
  if (cause === undefined || cause.confidence < diagnosisConfidenceMin || entity.kind === 'queue') return false;
  return isSameEntity(cause.entity, entity) && nowMs - openedAtMs > sameOnsetMs;
}

function predates({ incident }: TrackedIncident, { anchor }: SignalGroup, news: readonly Signal[]): boolean {
  return (
    incident.entity.kind === 'workload' &&
    (anchor.kind === 'node' || anchor.kind === 'zone') &&
    news.every(({ sinceMs }) => sinceMs - incident.openedAtMs > sameOnsetMs)
  );
}
