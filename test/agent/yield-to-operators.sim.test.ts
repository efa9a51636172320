import { describe, expect, test } from 'vitest';
import { createLiveAgentApi } from '../../daemon/live-api.ts';
import type { ActionSpec } from '../../model/actions.ts';
import { statement } from '../../model/statement.ts';
import { buildOverview } from '../../views/overview.ts';
import { between } from '../fixtures/between.ts';
import { type RunningAgent, startAgent, startThenRestart } from './fixture.ts';

const restartOf = (id: string): ActionSpec => ({
  name: 'instance.restart',
  target: { kind: 'instance', id },
  params: { graceMs: 1_000 },
});

/** The agent's actions, excluding those of operators. */
const ownEffects = ({ world }: RunningAgent) =>
  world.truth.actions.filter(({ byPerson }) => !byPerson).map(({ spec }) => `${spec.name} ${spec.target.id}`);
const seen = (agent: RunningAgent) =>
  agent.ofType('control').flatMap(({ event, why }) => (event === 'person-change-seen' ? [why] : []));

const crash = (at: string, id = 'worker-3') => `{ at: ${at}, kind: instance-crash, target: ${id} }`;
const manualAction = (at: string, action: string, by = 'nobody') =>
  `{ at: ${at}, kind: human-action, target: worker-3, action: ${action}, by: ${by} }`;

describe("an operator's restart of an unhealthy instance", () => {
  const limits = '{ personQuiet: 3m, holdDown: { instance-crash: 20s } }';

  test('leaves the agent nothing to do if it fixes the fault', () => {
    const agent = startAgent({ limits, faults: `[${crash('2m')}, ${manualAction('125s', 'instance.restart')}]` });
    agent.runForMs(8 * 60_000);
    expect(seen(agent)).toEqual([statement('changed-by-person', { person: null, did: 'restart', target: 'worker-3' })]);
    expect(ownEffects(agent)).toEqual([]);
    expect(agent.ofType('incident').at(-1)?.state).toBe('resolved');
  });

  test('makes the agent ask during the quiet period and show why, then act if the fault persists', () => {
    const faults = `[${crash('2m')}, ${manualAction('125s', 'instance.restart')}, ${crash('150s')}]`;
    const agent = startAgent({ limits, faults });
    agent.runForMs(4 * 60_000);
    expect(ownEffects(agent)).toEqual([]);
    const { knowledge } = agent.shell.agent;
    const status = createLiveAgentApi(agent.shell.agent, agent.world.clock).status();
    const [incident] = buildOverview(knowledge, status, agent.world.clock.nowMs()).openIncidents;
    expect(incident!.blockedBy[0]).toMatchObject({
      rule: 'personChange',
      why: 'a person restarted worker-3',
      freedBy: expect.stringMatching(/^homeostat approve /),
    });
    agent.runForMs(3 * 60_000);
    expect(ownEffects(agent)).toEqual(['instance.restart worker-3']);
    expect(agent.ofType('outcome').at(-1)?.result).toBe('succeeded');
  });

  test('extends the quiet period when it is repeated', () => {
    const tries = [
      manualAction('125s', 'instance.restart'),
      crash('150s'),
      manualAction('4m', 'instance.restart'),
      crash('5m'),
    ];
    const agent = startAgent({ limits, faults: `[${crash('2m')}, ${tries.join(', ')}]` });
    agent.runForMs(6.9 * 60_000);
    expect(ownEffects(agent)).toEqual([]);
    agent.runForMs(2 * 60_000);
    expect(ownEffects(agent)).toEqual(['instance.restart worker-3']);
  });

  test('is remembered after an agent restart', () => {
    const faults = `[${crash('2m')}, ${manualAction('125s', 'instance.restart')}, ${crash('150s')}]`;
    const agent = startAgent({ limits, faults });
    agent.runForMs(155_000);
    agent.restart(5_000);
    agent.runForMs(90_000);
    expect(ownEffects(agent)).toEqual([]);
    expect(agent.ofType('verdict').at(-1)?.rule).toBe('personChange');
  });

  test('is shown with a pending approval request, along with when an approval can take effect', () => {
    const agent = startAgent({ restart: 'ask' });
    agent.runForMs(150_000);
    const target = { kind: 'node', id: agent.world.state.instances.get('worker-3')!.nodeId } as const;
    agent.world.act(
      { name: 'maria', isPerson: true, decisionId: null },
      { name: 'node.cordon', target, params: {} },
      () => {},
    );
    agent.runForMs(10_000);
    const status = createLiveAgentApi(agent.shell.agent, agent.world.clock).status();
    const { needsYou } = buildOverview(agent.shell.agent.knowledge, status, agent.world.clock.nowMs());
    expect(needsYou).toMatchObject([
      {
        question: { why: expect.stringMatching(/^maria acted on node-\d \d+ m?s ago; left alone until 08:12:3\d$/) },
        blockedBy: {
          rule: 'personChange',
          freedBy: expect.stringMatching(/^homeostat approve D-1, from 2026-01-05 08:12:3\d UTC on$/),
        },
      },
    ]);
  });
});

test('a hung instance that then stops gets the crash hold-down, since an operator may be restarting it', () => {
  const faults = `[{ at: 2m, kind: instance-hang, target: worker-3 }, ${crash('4m')}]`;
  const agent = startAgent({ limits: '{ holdDown: { instance-hang: 10m, instance-crash: 1m } }', faults });
  agent.runForMs(295_000);
  expect(ownEffects(agent)).toEqual([]);
  agent.runForMs(30_000);
  expect(ownEffects(agent)).toEqual(['instance.restart worker-3']);
});

test("the agent's own restarts in a large outage are not taken for manual changes, so everything is remediated", () => {
  const limits = `{ targetsAtOnce: 3, keepHealthy: { worker: 0, broker: 2 }, changeBudget: { perTarget: 3 per 30m, perCluster: 20 per 1h }, storm: { unhealthyOver: "90%" } }`;
  const agent = startAgent({ limits, faults: '[{ at: 2m, kind: zone-loss, target: zone-b, lasts: 3m }]' });
  agent.runForMs(12 * 60_000);
  const restarts = ownEffects(agent).filter((effect) => effect.startsWith('instance.restart'));
  const restartEvents = agent.shell.agent.monitor.events.filter(({ name }) => name === 'instance.restarted');
  expect(restarts.length).toBeGreaterThan(2);
  expect(restartEvents).toHaveLength(restarts.length);
  expect(seen(agent)).toEqual([]);
  expect(agent.ofType('outcome').map(({ result }) => result)).not.toContain('inconclusive');
  expect([...agent.world.state.instances.values()].filter(({ state }) => state !== 'running')).toEqual([]);
});

test('a running plan stops after its current step if an operator changes its target, undoes nothing, and records why', () => {
  const agent = startAgent({ playbook: startThenRestart });
  while (ownEffects(agent).length === 0) agent.runForMs(100);
  agent.world.act({ name: 'maria', isPerson: true, decisionId: null }, restartOf('worker-3'), () => {});
  agent.runForMs(60_000);
  expect(ownEffects(agent)).toEqual(['instance.start worker-3']);
  const [outcome] = agent.ofType('outcome');
  expect(outcome).toMatchObject({ result: 'inconclusive', undone: 'not-needed' });
  const change = statement('changed-by-person', { person: 'maria', did: 'restart', target: 'worker-3' });
  expect(outcome!.why).toMatchObject({
    code: 'stopped-after-steps',
    values: { done: 1, steps: 2, why: { code: 'left-to-person', values: { change, agoMs: between(0, 60_000) } } },
  });
});
