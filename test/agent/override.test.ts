import { expect, test } from 'vitest';
import type { AgentCommand } from '../../model/command.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { statement } from '../../model/statement.ts';
import { startAgent } from './fixture.ts';

/** A worker hangs under a strict policy: all workers must stay healthy, and the hold-down is an hour. */
const careful = {
  faults: '[{ at: 2m, kind: instance-hang, target: worker-3 }]',
  limits: '{ keepHealthy: { worker: 6 }, holdDown: { instance-hang: 1h } }',
  overrides: '[{ limits: [holdDown, keepHealthy], by: [admins], atMost: 20m }, { limits: [holdDown], by: [oncall] }]',
};

const overrideOf = (incidentId: `INC-${string}`, forMs: number | null): AgentCommand => ({
  type: 'override',
  incidentId,
  lift: forMs === null ? null : { forMs, why: 'the others carry it' },
});

test('an authorized operator can list and override blocking limits, and the agent then remediates', () => {
  const agent = startAgent(careful);
  agent.runForMs(4 * 60_000);
  const { id } = agent.ofType('incident').at(-1)!;
  expect(agent.effects()).toEqual([]);

  const preview = agent.submit('unix:maria', overrideOf(id, null));
  expect(preview).toMatchObject({
    ok: true,
    message: renderStatement(statement('brakes-seen', { incident: id })),
    brakes: [{ rule: 'limits.holdDown', state: 'liftable' }],
  });
  expect(agent.ofType('control').some(({ event }) => event === 'overridden')).toBe(false);

  const capped = { untilMs: agent.world.clock.nowMs() + 20 * 60_000, forMs: 20 * 60_000 };
  expect(agent.submit('unix:root', overrideOf(id, 3_600_000))).toMatchObject({
    ok: true,
    message: renderStatement(statement('now-overridden', { incident: id, limits: ['holdDown'], ...capped })),
    brakes: [{ rule: 'limits.holdDown', state: 'lifted' }],
  });
  agent.runForMs(60_000);
  expect(agent.effects()).toEqual(['instance.restart worker-3']);
  const verdict = agent.ofType('verdict').findLast(({ effect }) => effect === 'auto')!;
  const check = verdict.checks.find(({ name }) => name === 'limits.holdDown');
  expect(check).toMatchObject({ ok: true, why: { code: 'lifted-by', values: { person: 'unix:root' } } });
});

test('an unauthorized operator is shown who may override, and nothing changes', () => {
  const agent = startAgent({ ...careful, overrides: '[{ limits: [holdDown], by: [admins] }]' });
  agent.runForMs(4 * 60_000);
  const { id } = agent.ofType('incident').at(-1)!;
  expect(agent.submit('unix:maria', overrideOf(id, 60_000))).toMatchObject({
    ok: true,
    message: renderStatement(statement('nothing-lifted', { incident: id })),
    brakes: [
      {
        rule: 'limits.holdDown',
        state: 'stays',
        freedBy: renderStatement(statement('override-by', { groups: ['admins'] })),
      },
    ],
  });
  agent.runForMs(60_000);
  expect(agent.effects()).toEqual([]);
});

test('without a pending remediation nothing is overridden, and the response explains why', () => {
  const agent = startAgent({ faults: '[{ at: 2m, kind: clock-skew, target: node-3 }]' });
  agent.runForMs(4 * 60_000);
  const { id } = agent.ofType('incident').at(-1)!;
  expect(agent.submit('unix:root', overrideOf(id, 60_000))).toMatchObject({
    ok: true,
    brakes: [{ rule: 'playbooks', state: 'stays', freedBy: expect.stringContaining('homeostat plan moves') }],
  });
  expect(agent.ofType('control').some(({ event }) => event === 'overridden')).toBe(false);
});
