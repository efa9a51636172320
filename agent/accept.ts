import type { Person } from '../model/approval.ts';
import type { Command, CommandResult } from '../model/command.ts';
import { controlRecord } from '../model/record.ts';
import { type Statement, stated } from '../model/statement.ts';
import { closeIncident } from './analyze/incidents/resolve.ts';
import { levelsToAccept } from './analyze/recovery/accepted-levels.ts';
import { stopAfterStep } from './execute/executor.ts';
import type { FeedbackScope } from './feedback.ts';
import type { StepLog } from './step-log.ts';

type Accept = Extract<Command, { type: 'accept' }> & { readonly person: Person };

/** Closes an incident that has not recovered, because an operator accepts the level that it is at (docs/adr/0050). */
export function acceptIncident(
  agent: FeedbackScope,
  log: StepLog,
  { incidentId, person, why }: Accept,
  nowMs: number,
): CommandResult<Statement> {
  const book = agent.analysis.incidents;
  const one = book.cases.get(incidentId);
  if (one === undefined) {
    const hint = stated('command', { command: 'homeostat incident ls --open' });
    return { ok: false, code: 'INCIDENT_NOT_OPEN', message: stated('not-open', { incident: incidentId }), hint };
  }
  const record = controlRecord('accepted', nowMs, stated('level-accepted', { person: person.id, why }));
  log.note({ ...record, person, incidentId, accepted: levelsToAccept(agent, one) });
  log.note(...closeIncident(book, incidentId, 'accepted', nowMs));
  for (const plan of agent.executions.plans())
    if (plan.incidentId === incidentId) stopAfterStep(agent.executions, plan.decisionId);
  return { ok: true, message: stated('incident-accepted', { incident: incidentId }) };
}
