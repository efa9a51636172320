import type { OutstandingChange } from '../../model/changes/outstanding-change.ts';
import type { AgentCommand, CommandResult } from '../../model/command.ts';
import { entityKey } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import type { Operator } from '../../model/plans/approval.ts';
import { type Statement, statement, templated, verbatimStatement } from '../../model/statement.ts';
import { outstandingChanges } from '../knowledge/outstanding.ts';
import { findEntities } from '../monitor/find-entities.ts';
import { hasInventory } from '../monitor/monitor.ts';
import { topologyOf } from '../monitor/topology.ts';
import type { StepLog } from '../step-log.ts';
import { whyStillNeeded } from './cause-passed.ts';
import { endedElsewhere } from './next-step.ts';
import { type AgentStateForGiveBack, changeControlRecord } from './state.ts';

type ChangeCommand = Extract<AgentCommand, { type: 'adopt-change' | 'give-back' }>;

/** Adopts an outstanding change, or has it given back without the usual wait. */
export function runChangeCommand(
  agent: AgentStateForGiveBack,
  log: StepLog,
  { type, change: name, why }: ChangeCommand,
  person: Operator,
  nowMs: number,
): CommandResult<Statement> {
  const { inventory } = agent.monitor;
  const names = [name, ...(inventory ? findEntities(inventory, name) : []).map(entityKey)];
  const found = outstandingChanges(agent.knowledge).filter((change) => names.some((known) => isNamed(change, known)));
  const hint = statement('command', { command: 'homeostat outstanding ls' });
  const [change] = found;
  if (change === undefined)
    return {
      ok: false,
      code: 'ENTITY_UNKNOWN',
      message: templated(phrase('no outstanding change matches {0}'), name),
      hint,
    };
  const ids = [...new Set(found.map(idOf))];
  if (ids.length > 1) {
    const message = templated(phrase('{0} matches several changes; name one of {1}'), name, ids.join(', '));
    return { ok: false, code: 'ENTITY_AMBIGUOUS', message, hint };
  }
  const refusal = type === 'give-back' ? endedElsewhere({ agent }, change) : null;
  if (refusal !== null) return { ok: false, code: 'GUARD_GIVE_BACK', message: refusal.why, hint };
  const [event, template] =
    type === 'give-back'
      ? ([
          'give-back-asked',
          phrase(
            '{0} will be given back once its cause has passed and the guard allows it; "outstanding" says what it waits for, such as an approval',
          ),
        ] as const)
      : (['change-adopted', phrase('{0} is adopted; the agent will not give it back')] as const);
  for (const one of found) {
    log.note({ ...changeControlRecord(event, one, nowMs, verbatimStatement(why)), person });
    agent.giveBack.watches.delete(one.key);
  }
  const message = templated(template, statement('action', { spec: change.spec }));
  if (type !== 'give-back' || !hasInventory(agent.monitor)) return { ok: true, message };
  const needed = whyStillNeeded({ agent, topology: topologyOf(agent.monitor.inventory!), nowMs }, change);
  return { ok: true, message: needed === null ? message : templated(phrase('{0}. Not yet: {1}'), message, needed) };
}

const idOf = ({ decisionIds, spec }: OutstandingChange) => `${decisionIds[0]}:${spec.target.id}`;

function isNamed(change: OutstandingChange, name: string): boolean {
  const isTarget = `/${entityKey(change.spec.target)}`.endsWith(`/${name}`);
  return isTarget || name === idOf(change) || change.decisionIds.some((id) => id === name.toUpperCase());
}
