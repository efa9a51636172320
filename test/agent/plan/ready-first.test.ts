import { expect, test } from 'vitest';
import { startAgent } from '../fixture.ts';

const crash = (at: string, ...workers: readonly number[]) =>
  workers.map((number) => `{ at: ${at}, kind: instance-crash, target: worker-${number} }`);
const limits =
  '{ targetsAtOnce: 4, changeBudget: { perTarget: 3 per 30m, perCluster: 20 per 1h }, recovery: { setAside: [targetsAtOnce] } }';

const restarted = (...workers: readonly number[]) => workers.map((number) => `instance.restart worker-${number}`);

test('starts down instances in growing batches, including one that crashed again', () => {
  const agent = startAgent({ limits, faults: `[${[...crash('2m', 1), ...crash('2m30s', 1, 2, 3, 4, 5, 6)]}]` });
  agent.runForMs(5 * 60_000);
  expect(agent.effects()).toEqual(restarted(1, 1, 2, 3, 4, 5, 6));
  const groups = agent.ofType('plan').map(({ steps }) => steps.length);
  expect(groups.length).toBeLessThan(5);
});

test('stops and pages if part of the first batch crashes again', () => {
  const faults = `[${[...crash('2m', 1, 2, 3, 4, 5), ...crash('2m16s', 1), ...crash('2m26s', 2)]}]`;
  const agent = startAgent({ limits, faults });
  agent.runForMs(5 * 60_000);
  expect(agent.effects()).toEqual(restarted(1, 2, 3));
  expect(agent.ofType('call')).toHaveLength(1);
  expect(agent.ofType('verdict').at(-1)).toMatchObject({ effect: 'ask', rule: 'limits.recovery' });
});

test('requests one approval for a whole batch, and a denial applies to all of it', () => {
  const agent = startAgent({ restart: 'ask', faults: `[${crash('2m', 1, 2, 3, 4, 5)}]` });
  agent.runForMs(140_000);
  const { id: decisionId, planHash } = agent.ofType('approval').findLast(({ state }) => state === 'requested')!;
  expect(agent.submit('unix:maria', { type: 'answer', decisionId, planHash, answer: 'deny', reason: null }).ok).toBe(
    true,
  );
  agent.runForMs(60_000);
  expect(agent.effects()).toEqual([]);
  expect(agent.ofType('approval').filter(({ state }) => state === 'requested')).toHaveLength(1);
});

const startTogether = `
version: 1
playbook: start-together
summary: Start all instances whose processes have ended
params: { dead: { type: instance, from: causes, maxItems: 6 } }
trigger: { causes: [instance-crash], roles: [worker], cooldown: 10m }
checks: ['instance.state(target) == "stopped"']
steps: [{ id: start, each: dead, action: instance.restart, params: { graceMs: 0 }, timeout: 60s }]
verify: { after: 5s, within: 2m, expect: ['instance.ready(target)'] }
undo: { reason: "the process was down before" }
`;

test('runs the unblocked part of a plan with several targets', () => {
  const faults = `[${[...crash('2m', 1), ...crash('2m30s', 1, 2, 3, 4)]}]`;
  const agent = startAgent({ limits, faults, playbook: startTogether });
  agent.runForMs(4 * 60_000);
  expect(agent.effects()).toEqual(restarted(1, 1, 2, 3, 4));
  const plan = agent.ofType('plan').find(({ steps }) => steps.length > 1);
  expect(plan?.steps.map(({ action }) => action.target.id)).toContain('worker-4');
});
