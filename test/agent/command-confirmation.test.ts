import { expect, test } from 'vitest';
import type { AgentCommand } from '../../model/command.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { startAgent } from './fixture.ts';

const worker3 = { kind: 'instance', id: 'worker-3' } as const;

interface Situation {
  readonly nowMs: number;
  readonly cluster: string;
  readonly mode: string;
}

test.each<[AgentCommand, (now: Situation) => Statement]>([
  [
    { type: 'hold', entity: worker3, forMs: 7_200_000, why: 'debugging' },
    ({ nowMs }) => statement('now-held', { target: 'worker-3', untilMs: nowMs + 7_200_000, forMs: 7_200_000 }),
  ],
  [
    { type: 'hold', entity: { kind: 'queue', id: 'orders' }, forMs: 3 * 86_400_000, why: 'x' },
    ({ nowMs }) =>
      statement('now-held', { target: 'queue/orders', untilMs: nowMs + 3 * 86_400_000, forMs: 3 * 86_400_000 }),
  ],
  [
    { type: 'silence', incidentId: 'INC-0001', forMs: 60_000, why: 'known' },
    ({ nowMs }) => statement('now-silenced', { incident: 'INC-0001', untilMs: nowMs + 60_000, forMs: 60_000 }),
  ],
  [{ type: 'pause', why: 'move', now: false }, ({ cluster }) => statement('now-paused', { cluster })],
  [{ type: 'resume', why: 'moved' }, ({ cluster, mode }) => statement('now-resumed', { cluster, mode })],
])('confirms %o with the resulting state and how to end it', (command, confirmation) => {
  const agent = startAgent();
  agent.runForMs(60_000);
  const { monitor, guard } = agent.shell.agent;
  const now = { nowMs: agent.world.clock.nowMs(), cluster: monitor.inventory!.clusterId, mode: guard.mode };
  expect(agent.submit('unix:maria', command, 'once')).toEqual({
    ok: true,
    message: renderStatement(confirmation(now)),
  });
});

const hold = { type: 'hold', entity: worker3, forMs: 60_000, why: 'x' } as const;
const holdWorkload = { ...hold, entity: { kind: 'workload', id: 'worker' } } as const;
const stillHeld = statement('still-held', { target: 'workload/worker' });

test.each<[AgentCommand[], boolean, Statement]>([
  [[hold], true, statement('now-released', { target: 'worker-3' })],
  [[], false, statement('not-held', { target: 'instance/worker-3' })],
  [[holdWorkload], false, stillHeld],
  [[hold, holdWorkload], true, stillHeld],
  [[hold, { type: 'pause', why: 'x', now: false }], true, statement('still-paused')],
  [[hold, { type: 'pause', why: 'x', now: true }], true, statement('still-paused')],
])('a release after %j says what still restrains the entity', (before, ok, said) => {
  const agent = startAgent();
  agent.runForMs(60_000);
  for (const [i, command] of before.entries()) agent.submit('unix:maria', command, `before-${i}`);
  const result = agent.submit('unix:maria', { type: 'release', entity: worker3, why: 'x' }, 'once');
  expect(result).toMatchObject({ ok, message: expect.stringContaining(renderStatement(said)) });
});
