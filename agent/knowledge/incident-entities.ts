import type { EntityRef } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { Knowledge } from './knowledge-types.ts';

/** The entities involved in the problems that engines reported for this incident: those at fault and those affected. */
export function conditionEntitiesOf({ signals }: Knowledge, { signalIds }: Incident): EntityRef[] {
  return signalIds.flatMap((id) => signals.get(id)?.condition ?? []).flatMap((one) => [one.entity, ...one.explains]);
}

/** All entities involved in an incident. */
export function incidentEntities(knowledge: Knowledge, incident: Incident): EntityRef[] {
  const signalled = incident.signalIds.flatMap((id) => knowledge.signals.get(id)?.entity ?? []);
  return [incident.entity, ...signalled, ...conditionEntitiesOf(knowledge, incident)];
}
