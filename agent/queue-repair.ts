import type { CommandResult } from '../model/command.ts';
import type { IncidentId } from '../model/entity.ts';
import { phrase } from '../model/messages/language.ts';
import type { Operator } from '../model/plans/approval.ts';
import { createControlRecord } from '../model/record.ts';
import { type Statement, statement, templated } from '../model/statement.ts';
import { keepStateOf } from './knowledge/cures.ts';
import type { Knowledge } from './knowledge/knowledge-types.ts';
import type { StepLog } from './step-log.ts';

/** Notes that the repair which ended an incident should be kept. It accepts nothing; the owner does that in `homeostat review`. */
export function queueRepairForReview(
  { knowledge }: { readonly knowledge: Knowledge },
  log: StepLog,
  { incidentId, person }: { readonly incidentId: IncidentId; readonly person: Operator },
  nowMs: number,
): CommandResult<Statement> {
  const state = keepStateOf(knowledge, incidentId);
  if (state === 'none')
    return {
      ok: false,
      code: 'NOTHING_TO_KEEP',
      message: templated(phrase('no written repair has ended {0}'), incidentId),
      hint: statement('command', { command: `homeostat keep ${incidentId} --run SERVICE:COMMAND` }),
    };
  if (state === 'kept')
    return { ok: true, message: templated(phrase('the repair of {0} is kept already'), incidentId) };
  const message = templated(phrase('the repair of {0} waits for the owner in `homeostat review`'), incidentId);
  if (state === 'keepable') log.note({ ...createControlRecord('keep-asked', nowMs, message), person, incidentId });
  return { ok: true, message };
}
