import type { Action } from '../../../model/action.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import type { Topology } from '../../monitor/topology.ts';
import { measuredAfterMs } from '../services/repair-aftermath.ts';
import { servicesBehind, withAllCallees } from '../services/service-graph.ts';
import { rolloutSeenWithinMs } from '../services/symptoms.ts';

/**
 * The agent's last action for another incident, if it can reach what fails and the fault began right after it. A stop that
 * somebody has asked for since then explains the fault better.
 */
export function ownActionBefore(
  { decisions }: Pick<Knowledge, 'decisions'>,
  { id, openedAtMs, workloadIds = [] }: Incident,
  signals: readonly Signal[],
  topology: Topology,
): Action | undefined {
  const onsetMs = Math.min(
    openedAtMs,
    ...signals.filter(({ severity }) => severity !== 'info').map(({ sinceMs }) => sinceMs),
  );
  const neededIds = withAllCallees(topology, workloadIds);
  const stoppedAtMs = Math.max(
    ...[...neededIds]
      .flatMap((neededId) => topology.instancesOfWorkload.get(neededId) ?? [])
      .flatMap(({ state, stoppedBy, exits }) =>
        state === 'stopped' && stoppedBy === 'operator' ? exits.slice(-1) : [],
      )
      .flatMap(({ atMs }) => (atMs <= openedAtMs ? atMs : [])),
  );
  return [...decisions.values()]
    .filter(({ plan }) => plan.incidentId !== id)
    .flatMap(({ actions }) => [...actions.values()])
    .findLast(
      ({ ok, atMs, spec }) =>
        ok === true &&
        onsetMs >= atMs - rolloutSeenWithinMs &&
        onsetMs <= atMs + measuredAfterMs &&
        atMs <= openedAtMs &&
        atMs >= stoppedAtMs &&
        servicesBehind(topology, spec.target).some((changedId) => neededIds.has(changedId)),
    );
}
