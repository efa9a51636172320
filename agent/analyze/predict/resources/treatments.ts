import { changesMadeBy } from '../../../knowledge/attempts.ts';
import { openIncidents } from '../../../knowledge/incident-queries.ts';
import type { Knowledge } from '../../../knowledge/knowledge-types.ts';
import type { Topology } from '../../../monitor/topology.ts';
import { signalIdOf } from '../../signals/finding.ts';
import type { ResourceState, ResourceTrack } from './tracks.ts';

/*
 * Usage that falls by itself is a precedent for the next rise. Usage that a repair has brought down is the opposite: the same
 * leak is expected again. A restart of the process itself is seen in the inventory; these are the other repairs.
 */

/** Notes on each raised prediction when a plan of its incident last changed something. */
export function noteTreatments({ raised }: ResourceState, knowledge: Knowledge): void {
  if (raised.size === 0) return;
  const actedAtMs = new Map(
    openIncidents(knowledge).flatMap(({ decisionIds, signalIds }) => {
      const changes = decisionIds.flatMap((id) => knowledge.decisions.get(id) ?? []).flatMap(changesMadeBy);
      const atMs = changes.at(-1)?.atMs;
      return atMs === undefined ? [] : signalIds.map((id) => [id, atMs] as const);
    }),
  );
  for (const track of raised) track.treatedAtMs = (track.finding && actedAtMs.get(signalIdOf(track.finding))) ?? null;
}

/** Whether a plan has acted on a prediction since then, or anyone has restarted the client that held the resource. */
export function wasTreatedSince(
  { instances }: Topology,
  { treatedAtMs, holder }: ResourceTrack,
  sinceMs: number,
): boolean {
  const isRenewed = (id: string) => (instances.get(id)?.startedAtMs ?? Number.POSITIVE_INFINITY) > sinceMs;
  return (treatedAtMs ?? 0) > sinceMs || (holder?.instanceIds?.some(isRenewed) ?? false);
}
