import type { AgentCommand, CommandResult } from '../model/command.ts';
import type { Operator } from '../model/plans/approval.ts';
import { createControlRecord } from '../model/record.ts';
import { type Statement, statement } from '../model/statement.ts';
import { closeIncident } from './analyze/incidents/resolve.ts';
import { levelsToAccept } from './analyze/recovery/accepted-levels.ts';
import { stopAfterStep } from './execute/executor.ts';
import type { FeedbackScope } from './feedback.ts';
import { isStorm, openFaultsOfStorm } from './knowledge/storms.ts';
import type { StepLog } from './step-log.ts';

type Accept = Extract<AgentCommand, { type: 'accept' }> & { readonly person: Operator };

/**
 * Closes an incident that has not recovered, because an operator accepts the degraded state as the new normal
 * (docs/adr/0050).
 */
export function acceptIncident(
  agent: FeedbackScope,
  log: StepLog,
  { incidentId, person, why }: Accept,
  nowMs: number,
): CommandResult<Statement> {
  const incident = agent.knowledge.incidents.get(incidentId);
  if (isStorm(incident) && incident.resolvedAtMs === null) {
    for (const { id } of openFaultsOfStorm(agent.knowledge, incident))
      acceptIncident(agent, log, { type: 'accept', incidentId: id, person, why }, nowMs);
    return { ok: true, message: statement('incident-accepted', { incident: incidentId }) };
  }
  const registry = agent.analysis.incidents;
  const one = registry.cases.get(incidentId);
  if (one === undefined) {
    const hint = statement('command', { command: 'homeostat incident ls --open' });
    return { ok: false, code: 'INCIDENT_NOT_OPEN', message: statement('not-open', { incident: incidentId }), hint };
  }
  const record = createControlRecord('accepted', nowMs, statement('level-accepted', { person: person.id, why }));
  log.note({ ...record, person, incidentId, accepted: levelsToAccept(agent, one) });
  log.note(...closeIncident(registry, incidentId, 'accepted', nowMs));
  for (const plan of agent.executions.plans())
    if (plan.incidentId === incidentId) stopAfterStep(agent.executions, plan.decisionId);
  return { ok: true, message: statement('incident-accepted', { incident: incidentId }) };
}
