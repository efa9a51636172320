import type { IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { AcceptedLevel } from '../../model/incidents/accepted-level.ts';
import type { ControlRecord } from '../../model/record.ts';
import type { Signal } from '../../model/signal.ts';

/** The data needed to evaluate an incident's recovery, even after an agent restart. */
export interface RecoveryFacts {
  /** Signals of open incidents that have cleared, with the baselines that they were raised against. */
  readonly clearedSignals: Map<string, Signal>;
  readonly accepted: Map<IncidentId, readonly AcceptedLevel[]>;
}

interface RecoveryScope extends RecoveryFacts {
  readonly incidents: ReadonlyMap<IncidentId, Incident>;
}

function isOfOpenIncident({ incidents }: RecoveryScope, id: string): boolean {
  return incidents.values().some(({ resolvedAtMs, signalIds }) => resolvedAtMs === null && signalIds.includes(id));
}

export function rememberClearedSignal(knowledge: RecoveryScope, signal: Signal): void {
  if (isOfOpenIncident(knowledge, signal.id)) knowledge.clearedSignals.set(signal.id, signal);
}

export function forgetClearedSignals(knowledge: RecoveryScope, { resolvedAtMs, signalIds }: Incident): void {
  if (resolvedAtMs === null) return;
  for (const id of signalIds)
    if (knowledge.clearedSignals.has(id) && !isOfOpenIncident(knowledge, id)) knowledge.clearedSignals.delete(id);
}

export function rememberAcceptedLevels(
  { accepted }: RecoveryFacts,
  { incidentId, accepted: levels = [] }: ControlRecord,
): void {
  if (incidentId === null) return;
  if (levels.length === 0) accepted.delete(incidentId);
  else accepted.set(incidentId, levels);
}
