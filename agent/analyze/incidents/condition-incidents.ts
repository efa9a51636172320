import { entityKey } from '../../../model/entity.ts';
import { isConditionSignal } from '../../../model/signal.ts';
import { hourMs } from '../../../model/time.ts';
import type { Topology } from '../../monitor/topology.ts';
import { programSource } from '../programs/signals.ts';
import { entitiesCoveredBy, entityAndOwnerKeys } from './condition-coverage.ts';
import type { SignalGroup } from './group-signals.ts';
import type { IncidentRegistry, TrackedIncident } from './incident-registry.ts';
import { warrantsIncident } from './severity.ts';

/** Hourly limit on incidents opened from log text alone, because log lines are easy to forge (docs/adr/0027). */
const suspectedPerHourMax = 12;

/** Whether a group may open an incident. A group based on log text alone counts against the hourly limit. */
export function admitWithinLogIncidentLimit(
  registry: IncidentRegistry,
  { signals, lead }: SignalGroup,
  nowMs: number,
): boolean {
  const proven = signals.filter(({ condition }) => !condition?.suspected || condition.provenSeverity !== undefined);
  if (!lead?.suspected || warrantsIncident(proven)) return true;
  registry.suspectedAtMs = registry.suspectedAtMs.filter((atMs) => Math.abs(nowMs - atMs) < hourMs);
  if (registry.suspectedAtMs.length >= suspectedPerHourMax) return false;
  registry.suspectedAtMs.push(nowMs);
  return true;
}

/**
 * Returns the open incidents that a group of signals should join. A broader incident that merely shares signals with
 * the group is not joined, and loses those signals. Otherwise all faults on a busy node would merge into one incident.
 */
export function claimIncidentsForSignalGroup(
  held: readonly TrackedIncident[],
  group: SignalGroup,
  topology: Topology,
): readonly TrackedIncident[] {
  if (group.lead === undefined || group.lead.security !== undefined || group.lead.source === programSource) return held;
  const conditions = group.signals.filter(isConditionSignal);
  const reach = new Set(conditions.flatMap(({ condition }) => entitiesCoveredBy(condition)));
  const ids = new Set(group.signals.map(({ id }) => id));
  const continued = held.filter(
    ({ incident, signals }) =>
      conditions.some(({ id }) => signals.has(id)) ||
      entityAndOwnerKeys(incident.entity, topology).some((key) => reach.has(key) || key === entityKey(group.anchor)) ||
      group.symptoms?.some(({ entity }) => entityKey(entity) === entityKey(incident.entity)) ||
      signals.keys().every((id) => ids.has(id)),
  );
  for (const other of held.filter((one) => !continued.includes(one))) {
    for (const id of ids) other.signals.delete(id);
    other.incident = { ...other.incident, signalIds: other.incident.signalIds.filter((id) => !ids.has(id)) };
  }
  return continued;
}
