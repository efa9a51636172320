import { type AgentCommand, unsilenceMs } from '../model/command.ts';
import { type EntityRef, entityKey } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import { type Statement, statement } from '../model/statement.ts';
import { entityDisplayName } from '../model/text.ts';
import type { AgentMode } from '../model/verdict.ts';
import { silencedUntilMs } from './knowledge/incident-queries.ts';
import type { Knowledge } from './knowledge/knowledge.ts';
import { ancestorsOf } from './monitor/ancestors.ts';
import { withAliasedHolds } from './monitor/find-entities.ts';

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
  readonly guard: { readonly mode: AgentMode; readonly stop: string | null };
  readonly monitor: { readonly clusterId: string; readonly observedInventory: Inventory | null };
  readonly knowledge: Knowledge;
}

/** What keeps the agent off an entity, once it has no hold of its own, and how to end each. */
export function otherRestraints(
  { guard, monitor, knowledge }: ConfirmationScope,
  entity: EntityRef,
  nowMs: number,
): Statement[] {
  const inventory = monitor.observedInventory;
  const keys = [entity, ...(inventory === null ? [] : ancestorsOf(entity, inventory))].map(entityKey);
  const holds = [...knowledge.holds.values()]
    .filter(
      (hold) =>
        hold.untilMs > nowMs && withAliasedHolds(inventory, [hold]).some((one) => keys.includes(entityKey(one.entity))),
    )
    .map((hold) => statement('still-held', { target: entityKey(hold.entity) }));
  return (guard.stop ?? knowledge.paused) === null ? holds : [...holds, statement('still-paused')];
}

/** The confirmation of a control command: what is now in effect, on what, until when, and how to end it. */
export function confirmCommand(command: ControlCommand, agent: ConfirmationScope, nowMs: number): Statement {
  const { guard, monitor } = agent;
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
    case 'release': {
      const [target, others] = [entityDisplayName(command.entity), otherRestraints(agent, command.entity, nowMs)];
      if (others.length === 0) return statement('now-released', { target });
      return statement('each', { all: [statement('own-hold-ended', { target }), ...others] });
    }
    case 'silence': {
      const { incidentId, forMs } = command;
      if (forMs <= unsilenceMs) return statement('now-unsilenced', { incident: incidentId });
      return statement('now-silenced', { incident: incidentId, untilMs: nowMs + forMs, forMs });
    }
    case 'mute': {
      const { incidentId: incident, forMs } = command;
      const muted = { incident, untilMs: nowMs + forMs, forMs };
      const repairsAtMs = silencedUntilMs(agent.knowledge, incident);
      if (repairsAtMs <= nowMs + unsilenceMs) return statement('now-muted', muted);
      return statement('now-muted-too', { ...muted, repairsAtMs });
    }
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
