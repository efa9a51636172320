import { isSameEntity } from '../../../model/entity.ts';
import type { Diagnosis, Incident } from '../../../model/incident.ts';
import { lookSource } from '../../../model/investigation/look.ts';
import { isService, type ServiceScope } from './readings.ts';
import { causesByElimination, measuredAfterMs } from './repair-aftermath.ts';
import { servicesBehind } from './service-graph.ts';

/** Whether a new diagnosis only describes the restart or rollback of the service that the earlier one blames. */
export function describesRepair(
  scope: ServiceScope & { readonly incident: Incident },
  { causes: [earlier] }: Diagnosis,
  { causes: [next] }: Diagnosis,
): boolean {
  if (earlier === undefined || next === undefined) return false;
  // A look finds nothing once the holder has restarted, while the symptoms of its victims linger.
  const wasTraced = earlier.condition?.source === lookSource && next.suspected === true;
  if (!wasTraced && !causesByElimination.includes(next.kind)) return false;
  if (earlier.kind === next.kind && isSameEntity(earlier.entity, next.entity)) return false;
  const { topology, incident, nowMs } = scope;
  const sinceMs = Math.max(incident.openedAtMs, nowMs - measuredAfterMs);
  return servicesBehind(topology, earlier.entity)
    .filter((id) => wasTraced || isService(scope, id))
    .flatMap((id) => topology.instancesOfWorkload.get(id) ?? [])
    .some(({ state, startedAtMs }) => state === 'terminating' || state === 'starting' || (startedAtMs ?? 0) > sinceMs);
}
