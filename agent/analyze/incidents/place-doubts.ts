import { isHighSeverity } from '../../../model/incident.ts';
import { isDoubt, type Signal } from '../../../model/signal.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { applicationOfIncident } from '../services/incident-application.ts';
import type { ServiceScope } from '../services/readings.ts';
import { isMeasuredIncident } from './by-trust.ts';
import { isPresentFault } from './harm.ts';
import type { IncidentRegistry, TrackedIncident } from './incident-registry.ts';
import { sameFaultMs } from './timing.ts';

/*
 * Doubts take no part in the grouping of the other signals, so the rules open the same incidents with a model as without.
 * A doubt joins a recent incident of its application, or else opens a SEV4, which gives way to any fault that the rules find.
 */

export const holdsOnlyDoubts = ({ signals }: TrackedIncident): boolean =>
  signals.size > 0 && signals.values().every(isDoubt);

/** The incidents of an application that may be about the same fault as something that began at `sinceMs`, the worst first. */
function incidentsNear(
  { cases }: IncidentRegistry,
  { monitor }: ServiceScope,
  application: string,
  sinceMs: number,
): TrackedIncident[] {
  return [...cases.values()]
    .filter(({ incident, quietSinceMs }) => quietSinceMs === null && isMeasuredIncident(incident))
    .filter((tracked) => holdsOnlyDoubts(tracked) || Math.abs(tracked.incident.openedAtMs - sinceMs) <= sameFaultMs)
    .filter(({ incident }) => applicationOfIncident(monitor, incident) === application)
    .filter(({ signals }) => signals.values().some((signal) => isPresentFault(signal) && !signal.condition?.security))
    .sort((a, b) => a.incident.severity - b.incident.severity);
}

/** Adds each doubt among the raised signals to an incident. It joins no SEV1 or SEV2 of the rules, which it would keep open. */
export function placeDoubts(
  registry: IncidentRegistry,
  scope: ServiceScope,
  raised: readonly Signal[],
  open: (doubt: Signal) => TrackedIncident,
): void {
  const mayTakeDoubt = ({ incident, signals }: TrackedIncident) =>
    raised.some((signal) => signals.has(signal.id) && (isDoubt(signal) || !isHighSeverity(incident)));
  for (const doubt of raised.filter(isDoubt)) {
    const { id, entity, sinceMs } = doubt;
    const tracked =
      registry.cases.values().find(({ signals }) => signals.has(id)) ??
      incidentsNear(registry, scope, applicationOf(scope.monitor, entity.id), sinceMs).find(mayTakeDoubt) ??
      open(doubt);
    tracked.signals.set(id, doubt);
    const { signalIds, workloadIds = [] } = tracked.incident;
    if (signalIds.includes(id)) continue;
    tracked.incident = {
      ...tracked.incident,
      atMs: scope.nowMs,
      signalIds: [...signalIds, id].sort(),
      workloadIds: [...new Set([...workloadIds, entity.id])].sort(),
    };
  }
}

/** Each incident that holds only doubts, with the incident of the fault that the rules have found since. */
export function overtakenDoubts(registry: IncidentRegistry, scope: ServiceScope) {
  return [...registry.cases.values()].filter(holdsOnlyDoubts).flatMap((doubtful) => {
    const application = applicationOfIncident(scope.monitor, doubtful.incident);
    const fault = incidentsNear(registry, scope, application, scope.nowMs).find(
      (other) => !holdsOnlyDoubts(other) && other.incident.openedAtMs >= doubtful.incident.openedAtMs,
    );
    return fault === undefined ? [] : { doubtful, fault };
  });
}
