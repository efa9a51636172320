import type { IncidentId } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Plan } from '../../../model/plan.ts';
import { isRequestIncident } from '../../knowledge/incident-queries.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import type { StepLog } from '../../step-log.ts';
import { blankIncident } from './context.ts';
import type { AgentStateForProposals } from './scope.ts';
import { openProposalsOf } from './state.ts';

/** Opens a SEV4 incident for a proposal that has none, because front ends show approval requests under incidents. */
export function openRequestIncident(knowledge: Knowledge, log: StepLog, { cause, atMs, decisionId }: Plan): IncidentId {
  const id: IncidentId = `INC-${String(knowledge.lastIncidentNumber + 1).padStart(4, '0')}`;
  log.note({ ...blankIncident(cause.entity, atMs), id, state: 'waiting-approval', decisionIds: [decisionId] });
  return id;
}

/** The incident of a proposal, if it was opened only to hold an approval request. */
export function requestIncidentOf({ incidents }: Knowledge, { incidentId }: Plan): Incident | null {
  const incident = incidents.get(incidentId);
  return incident !== undefined && isRequestIncident(incident) ? incident : null;
}

/** Resolves those incidents once their proposals have ended. */
export function closeRequestIncidents(
  { knowledge, proposals, options }: AgentStateForProposals,
  log: StepLog,
  open: readonly Incident[],
  nowMs: number,
): void {
  if (options.shadows) return;
  for (const incident of open) {
    if (isRequestIncident(incident) && openProposalsOf(proposals, knowledge, incident.id).length === 0)
      log.note({ ...incident, atMs: nowMs, resolvedAtMs: nowMs, state: 'resolved' });
  }
}
