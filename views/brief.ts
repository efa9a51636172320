import { incidentBriefOf } from '../agent/plan/brief/incident-brief.ts';
import type { AgentStateForPlanner } from '../agent/plan/planner-scope.ts';
import type { IncidentId } from '../model/entity.ts';
import type { Brief } from '../model/plans/brief.ts';
import type { ReadAccess } from './query/read-access.ts';

/**
 * An incident's brief as a person may read it; null if the incident is unknown.
 * @param inspectsByDefault whether a reader may inspect whose rights do not say, as with `llm.investigate: always`
 */
export function briefForReader(
  agent: AgentStateForPlanner,
  id: IncidentId,
  reader: ReadAccess,
  nowMs: number,
  inspectsByDefault = false,
): Brief | null {
  const incident = agent.knowledge.incidents.get(id);
  // Only an admin may read an entity that is unknown. An admin gets the same facts from `incident export`.
  const isAdmin = reader.mayRead({ kind: 'resource', id: '' });
  const mayInspect = reader.mayInspect ?? (inspectsByDefault || isAdmin);
  return incident ? incidentBriefOf(agent, incident, { ...reader, mayInspect }, nowMs) : null;
}
