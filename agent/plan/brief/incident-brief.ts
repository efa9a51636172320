import type { EntityRef } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Brief } from '../../../model/plans/brief.ts';
import { leadFaultOf } from '../../knowledge/storms.ts';
import { menuOf } from '../menu/menu.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { situationOf } from '../situation.ts';
import { briefOf } from './brief.ts';
import { workloadsOfBrief } from './workloads-of-brief.ts';

export interface BriefReader {
  mayRead(entity: EntityRef): boolean;
  /** Only `false` withholds the values of settings and the inspections. */
  readonly mayInspect?: boolean | undefined;
}

/** The brief of an incident with its menu. A storm's is that of its lead fault. Every front end gets it from here. */
export function incidentBriefOf(
  agent: AgentStateForPlanner,
  named: Incident,
  reader: BriefReader,
  nowMs: number,
): Brief {
  const incident = leadFaultOf(agent.knowledge, named);
  const mayRead = (entity: EntityRef) => reader.mayRead(entity);
  const workloadIds = workloadsOfBrief(agent, incident, nowMs, mayRead);
  // Nothing is left to choose for an incident that is over.
  const situation = incident.resolvedAtMs === null ? situationOf(agent, incident, nowMs) : null;
  const menu = situation ? menuOf(situation, workloadIds) : [];
  return briefOf(agent, { incident, workloadIds, menu, mayRead, mayInspect: reader.mayInspect !== false, nowMs });
}
