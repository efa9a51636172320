import type { AgentState } from '../../agent/agent-state.ts';
import { canRunCommand, roleOfOperator } from '../../agent/policy/authorization.ts';
import type { AgentShell } from '../../agent/shell.ts';
import type { CommandRequest, CommandResult } from '../../model/command.ts';
import { t } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { statement } from '../../model/statement.ts';
import { killSwitchOnlyLocalError } from '../../stores/postgres/stop.ts';
import type { AgentReplica } from './replica.ts';

/**
 * Submits a command to this agent process, and succeeds once the shared database has stored it. A standby accepts only
 * the emergency stop.
 * @param shell the running agent; null on a standby
 */
export async function submitToReplica(
  replica: AgentReplica,
  shell: AgentShell | null,
  agent: AgentState,
  request: CommandRequest,
): Promise<CommandResult> {
  const { command } = request;
  // Render the message before the first await, while the caller's language is still set.
  const notStored =
    command.type === 'pause' && command.now
      ? killSwitchOnlyLocalError(replica.store.leader)
      : {
          code: 'STORE_UNREACHABLE',
          message: t`the database has not confirmed the command: it may or may not have been stored`,
          hint: 'homeostat doctor',
        };
  const result =
    shell === null
      ? onStandby(replica, agent, request)
      : await new Promise<CommandResult>((done) => shell.submit(request, done));
  return !result.ok || (await replica.isDurable()) ? result : { ok: false, ...notStored };
}

function onStandby(
  { store }: AgentReplica,
  agent: AgentState,
  { command, person, liveGroups }: CommandRequest,
): CommandResult {
  if (command.type !== 'pause' || !command.now) {
    const message = t`this replica is on standby, and accepts no command except pause --now`;
    const hint = store.leader === null ? 'homeostat doctor' : t`send it to the active replica: ${store.leader}`;
    return { ok: false, code: 'AGENT_STANDBY', message, hint };
  }
  const role = roleOfOperator(person, agent.guard.policy, liveGroups);
  if (!canRunCommand(role, command.type)) {
    const message = renderStatement(statement('may-not-command', { person: person.id, role, command: command.type }));
    return { ok: false, code: 'COMMAND_NOT_ALLOWED', message, hint: renderStatement(statement('see-people')) };
  }
  // Replace the colon in the operator's id, because the journal would mistake `token:NAME` for a secret and redact it.
  store.stop.engage(`${command.why} (${person.id.replace(':', '/')})`);
  return { ok: true, message: renderStatement(statement('now-stopped', { cluster: agent.options.clusterId })) };
}
