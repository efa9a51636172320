import type { Command } from '../model/command.ts';
import { type Statement, stated } from '../model/statement.ts';
import { entityName } from '../model/text.ts';
import type { Mode } from '../model/verdict.ts';

/** Commands that change what the agent may do; the others have an answer of their own. */
export type Order = Extract<
  Command,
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

interface OrderScope {
  readonly guard: { readonly mode: Mode };
  readonly monitor: { readonly clusterId: string };
}

/** What a person hears after an order: what holds now, on what, until when and how to end it. */
export function nowHolds(order: Order, { guard, monitor }: OrderScope, nowMs: number): Statement {
  const cluster = monitor.clusterId;
  switch (order.type) {
    case 'pause':
      return stated(order.now ? 'now-stopped' : 'now-paused', { cluster });
    case 'resume':
      return stated('now-resumed', { cluster, mode: guard.mode });
    case 'hold': {
      const { entity, forMs } = order;
      return stated('now-held', { target: entityName(entity), untilMs: nowMs + forMs, forMs });
    }
    case 'restart-in-turn':
      return stated('now-restarting', { target: order.entity.id });
    case 'release':
      return stated('now-released', { target: entityName(order.entity) });
    case 'silence': {
      const { incidentId, forMs } = order;
      return stated('now-silenced', { incident: incidentId, untilMs: nowMs + forMs, forMs });
    }
    case 'mute':
      return stated('now-muted', { incident: order.incidentId, untilMs: nowMs + order.forMs, forMs: order.forMs });
    case 'unmute':
      return stated('now-unmuted', { incident: order.incidentId });
    case 'stop-after-step':
      return stated('now-ends-after-step', { decision: order.decisionId });
    case 'reset-breaker':
      return stated('now-breaker-closed', { target: entityName(order.entity) });
    case 'reset-record':
      return stated('now-record-anew', { rule: order.rule });
    default:
      return order satisfies never;
  }
}
