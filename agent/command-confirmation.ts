import { type AgentCommand, unsilenceMs } from '../model/command.ts';
import { type Statement, statement } from '../model/statement.ts';
import { entityDisplayName } from '../model/text.ts';
import type { AgentMode } from '../model/verdict.ts';

/** The commands that change what the agent may do. Other commands build their own response. */
export type ControlCommand = Extract<
  AgentCommand,
  {
    readonly type:
      | 'pause'
      | 'resume'
      | 'hold'
      | 'release'
      | 'restart-in-turn'
      | 'silence'
      | 'mute'
      | 'unmute'
      | 'stop-after-step'
      | 'reset-breaker'
      | 'reset-record';
  }
>;

interface ConfirmationScope {
  readonly guard: { readonly mode: AgentMode };
  readonly monitor: { readonly clusterId: string };
}

/** The confirmation of a control command: what is now in effect, on what, until when, and how to end it. */
export function confirmCommand(
  command: ControlCommand,
  { guard, monitor }: ConfirmationScope,
  nowMs: number,
): Statement {
  const cluster = monitor.clusterId;
  switch (command.type) {
    case 'pause':
      return statement(command.now ? 'now-stopped' : 'now-paused', { cluster });
    case 'resume':
      return statement('now-resumed', { cluster, mode: guard.mode });
    case 'hold': {
      const { entity, forMs } = command;
      return statement('now-held', { target: entityDisplayName(entity), untilMs: nowMs + forMs, forMs });
    }
    case 'restart-in-turn':
      return statement('now-restarting', { target: command.entity.id });
    case 'release':
      return statement('now-released', { target: entityDisplayName(command.entity) });
    case 'silence': {
      const { incidentId, forMs } = command;
      if (forMs <= unsilenceMs) return statement('now-unsilenced', { incident: incidentId });
      return statement('now-silenced', { incident: incidentId, untilMs: nowMs + forMs, forMs });
    }
    case 'mute':
      return statement('now-muted', {
        incident: command.incidentId,
        untilMs: nowMs + command.forMs,
        forMs: command.forMs,
      });
    case 'unmute':
      return statement('now-unmuted', { incident: command.incidentId });
    case 'stop-after-step':
      return statement('now-ends-after-step', { decision: command.decisionId });
    case 'reset-breaker':
      return statement('now-breaker-closed', { target: entityDisplayName(command.entity) });
    case 'reset-record':
      return statement('now-record-anew', { rule: command.rule });
    default:
      return command satisfies never;
  }
}
