import { expect, test } from 'vitest';
import { createLiveAgentApi } from '../../daemon/live-api.ts';
import type { DecisionId } from '../../model/entity.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { startAgent, startThenRestart } from './fixture.ts';

test('brings a dead worker back with one decision, one action and one outcome', () => {
  const agent = startAgent();
  agent.runForMs(5 * 60_000);
  expect(agent.effects()).toEqual(['instance.restart worker-3']);
  const outcomes = agent.ofType('outcome');
  expect(outcomes.map((outcome) => [outcome.decisionId, outcome.result])).toEqual([['D-1', 'succeeded']]);
  expect(new Set(agent.ofType('action').map((action) => action.id))).toEqual(new Set(['D-1.1']));
  expect(agent.ofType('incident').at(-1)?.state).toBe('resolved');
});

test('writes the intent of an action before its effect', () => {
  const agent = startAgent();
  agent.runForMs(5 * 60_000);
  const intent = agent.ofType('action').find((action) => action.state === 'intended');
  expect(intent?.atMs).toBeLessThanOrEqual(agent.world.truth.actions[0]!.atMs);
  expect(agent.records.indexOf(intent!)).toBeLessThan(
    agent.records.findIndex((record) => record.type === 'action' && record.state === 'answered'),
  );
});

test('runs steps on one instance in sequence, even if they only start a down instance', () => {
  const agent = startAgent({ playbook: startThenRestart });
  agent.runForMs(4 * 60_000);
  const calls = ['D-1.1 intended', 'D-1.1 answered', 'D-1.2 intended', 'D-1.2 answered'];
  expect(agent.ofType('action').map(({ id, state }) => `${id} ${state}`)).toEqual(calls);
  const [started, restarted] = agent.world.truth.actions;
  expect(restarted!.atMs).toBeGreaterThanOrEqual(started!.endedAtMs!);
});

test('waits out the hold-down before it acts', () => {
  const agent = startAgent();
  agent.runForMs(5 * 60_000);
  const verdicts = agent.ofType('verdict').map(({ effect, rule }) => `${effect} ${rule}`);
  expect(verdicts).toEqual(['deny limits.holdDown', 'auto workers']);
});

test('takes no action in observe mode, and records what it would have done', () => {
  const agent = startAgent({ mode: 'observe' });
  agent.runForMs(5 * 60_000);
  expect(agent.effects()).toEqual([]);
  expect(agent.ofType('verdict').at(-1)).toMatchObject({ effect: 'deny', wouldEffect: 'auto' });
});

test('reports the problem with a rejected policy until a valid one is loaded', () => {
  const agent = startAgent();
  const { policy } = agent.shell.agent.guard;
  const problem = 'policy.yaml:12:5: unknown key efect';
  const status = () => createLiveAgentApi(agent.shell.agent, agent.world.clock).status();
  agent.shell.push({ type: 'policy', policy, mode: 'propose', problem });
  agent.runForMs(2_000);
  expect(status()).toMatchObject({ mode: 'propose', policyProblem: problem });
  agent.shell.push({ type: 'policy', policy, mode: policy.mode, problem: null });
  agent.runForMs(2_000);
  expect(status()).toMatchObject({ mode: policy.mode, policyProblem: null });
});

test('withdraws an approval request if its plan is allowed without an answer', () => {
  const agent = startAgent();
  const { policy } = agent.shell.agent.guard;
  agent.shell.push({ type: 'policy', policy, mode: 'propose', problem: 'unknown key' });
  agent.runForMs(3 * 60_000);
  agent.shell.push({ type: 'policy', policy, mode: policy.mode, problem: null });
  agent.runForMs(60_000);
  expect(agent.effects()).toEqual(['instance.restart worker-3']);
  expect(agent.ofType('approval').map(({ state }) => state)).toEqual(['requested', 'withdrawn']);
});

test('requests approval if the policy requires it, and acts once after the approval', () => {
  const agent = startAgent({ restart: 'ask' });
  agent.runForMs(3 * 60_000);
  expect(agent.effects()).toEqual([]);
  const [request] = agent.ofType('approval');
  const answer = {
    type: 'answer' as const,
    decisionId: request!.id,
    planHash: request!.planHash,
    answer: 'approve' as const,
    reason: null,
  };
  expect(agent.submit('unix:maria', answer, 'click').ok).toBe(true);
  expect(agent.submit('unix:maria', answer, 'click').ok).toBe(true);
  agent.runForMs(2 * 60_000);
  expect(agent.effects()).toEqual(['instance.restart worker-3']);
  expect(agent.ofType('approval').at(-1)).toMatchObject({ state: 'approved' });
});

test('treats an expired approval request as a denial', () => {
  const agent = startAgent({ restart: 'ask' });
  agent.runForMs(12 * 60_000);
  expect(agent.effects()).toEqual([]);
  expect(agent.ofType('approval').at(-1)?.state).toBe('expired');
  expect(agent.ofType('verdict').at(-1)).toMatchObject({ effect: 'deny', rule: 'approval' });
});

const no = (request: { id: DecisionId; planHash: string }) => ({
  type: 'answer' as const,
  decisionId: request.id,
  planHash: request.planHash,
  answer: 'deny' as const,
  reason: null,
});

test('requests approval for the next best plan after a denial, and never again for a denied plan', () => {
  const agent = startAgent({ restart: 'ask', secondPlaybook: true });
  agent.runForMs(3 * 60_000);
  const asked = () => new Set(agent.ofType('approval').map(({ id }) => id));
  const playbookOf = (id: string) => agent.ofType('plan').find(({ decisionId }) => decisionId === id)?.playbook;
  const first = agent.ofType('approval').at(-1)!;
  expect(agent.submit('unix:maria', no(first)).ok).toBe(true);
  agent.runForMs(60_000);
  const second = agent.ofType('approval').at(-1)!;
  expect(second).toMatchObject({ state: 'requested' });
  expect([playbookOf(first.id), playbookOf(second.id)].sort()).toEqual([
    'restart-dead-instance',
    'start-dead-instance',
  ]);

  expect(agent.submit('unix:maria', no(second)).ok).toBe(true);
  agent.runForMs(10 * 60_000);
  expect(asked()).toEqual(new Set([first.id, second.id]));
  expect(agent.effects()).toEqual([]);
});

test('takes automatic actions while an unrelated approval request is open', () => {
  const faults =
    '[{ at: 2m, kind: packet-loss, target: node-6, lasts: 15m }, { at: 4m, kind: instance-crash, target: worker-3 }]';
  const agent = startAgent({ asks: ['node.cordon'], faults });
  agent.runForMs(220_000);
  expect(agent.ofType('approval').at(-1)).toMatchObject({ state: 'requested', incidentId: 'INC-0001' });
  agent.runForMs(3 * 60_000);
  const restart = agent.ofType('plan').find(({ steps }) => steps[0]?.action.name === 'instance.restart');
  expect(restart?.incidentId).toBe('INC-0001');
  expect(agent.effects()).toEqual(['instance.restart worker-3']);
});

test('refuses an answer for another plan, or from an unauthorized user', () => {
  const agent = startAgent({ restart: 'ask' });
  agent.runForMs(3 * 60_000);
  const { id: decisionId, planHash } = agent.ofType('approval')[0]!;
  const answer = { type: 'answer' as const, decisionId, planHash, answer: 'approve' as const, reason: null };
  expect(agent.submit('unix:maria', { ...answer, planHash: 'f'.repeat(64) })).toMatchObject({
    code: 'APPROVAL_HASH_MISMATCH',
  });
  expect(agent.submit('unix:eve', answer)).toMatchObject({ code: 'APPROVAL_NOT_ALLOWED' });
  agent.runForMs(60_000);
  expect(agent.effects()).toEqual([]);
});

test('leaves a held instance alone', () => {
  const agent = startAgent();
  agent.runForMs(30_000);
  const hold = {
    type: 'hold' as const,
    entity: { kind: 'instance' as const, id: 'worker-3' },
    forMs: 3_600_000,
    why: 'mine',
  };
  expect(agent.submit('unix:maria', hold).ok).toBe(true);
  agent.runForMs(5 * 60_000);
  expect(agent.effects()).toEqual([]);
});

test('takes no action while the kill switch is engaged, and acts once an operator releases it', () => {
  const agent = startAgent();
  agent.runForMs(30_000);
  expect(agent.submit('unix:maria', { type: 'pause', why: 'moving racks', now: true }).ok).toBe(true);
  agent.runForMs(5 * 60_000);
  expect(agent.effects()).toEqual([]);
  expect(agent.submit('unix:maria', { type: 'resume', why: 'done' }).ok).toBe(true);
  agent.runForMs(2 * 60_000);
  expect(agent.effects()).toEqual(['instance.restart worker-3']);
});

test('stays stopped after a manually created STOP file until an operator resumes', () => {
  const agent = startAgent();
  const stopped = (why: string | null) => {
    agent.shell.push({ type: 'stop', why });
    agent.runForMs(500);
  };
  agent.runForMs(29_500);
  stopped('touched by hand');
  agent.runForMs(5 * 60_000);
  const engaged = agent.ofType('control').filter(({ event }) => event === 'stop-engaged');
  expect(engaged.map(({ why, person }) => [renderForDisplay(why), person])).toEqual([['touched by hand', null]]);
  expect(agent.effects()).toEqual([]);
  expect(agent.submit('unix:maria', { type: 'resume', why: 'done' }).ok).toBe(true);
  agent.runForMs(2 * 60_000);
  expect(agent.effects()).toEqual(['instance.restart worker-3']);
  expect(agent.ofType('control').at(-1)).toMatchObject({ event: 'resumed', person: { id: 'unix:maria' } });
});

test("refuses a command that the user's role does not permit", () => {
  const agent = startAgent();
  agent.runForMs(30_000);
  expect(agent.submit('unix:eve', { type: 'pause', why: 'fun', now: false })).toMatchObject({
    code: 'COMMAND_NOT_ALLOWED',
  });
});

test('raises no incident and takes no action on a healthy cluster', () => {
  const agent = startAgent({ faults: '[]' });
  agent.runForMs(15 * 60_000);
  expect(agent.effects()).toEqual([]);
  expect(agent.ofType('incident')).toEqual([]);
});

test('gives the same records and the same state for the same seed', () => {
  const [one, two] = [startAgent(), startAgent()];
  for (const agent of [one, two]) agent.runForMs(5 * 60_000);
  expect(two.records).toEqual(one.records);
  expect(two.world.stateHash()).toBe(one.world.stateHash());
});

test('answers every duplicate of a command, and runs it once', () => {
  const agent = startAgent({ restart: 'ask' });
  agent.runForMs(3 * 60_000);
  const { id: decisionId, planHash } = agent.ofType('approval')[0]!;
  const command = { type: 'answer' as const, decisionId, planHash, answer: 'approve' as const, reason: null };
  const answers: boolean[] = [];
  const request = { idempotencyKey: 'click', person: { id: 'unix:maria', via: 'cli' as const }, command };
  for (const _ of [1, 2]) agent.shell.submit(request, (result) => answers.push(result.ok));
  agent.runForMs(2 * 60_000);
  expect(answers).toEqual([true, true]);
  expect(agent.effects()).toEqual(['instance.restart worker-3']);
});

test('does not restart an instance that an operator stopped, even long afterwards', () => {
  const agent = startAgent({
    faults: '[{ at: 2m, kind: human-action, target: worker-3, action: instance.stop, by: maria }]',
  });
  agent.runForMs(45 * 60_000);
  expect(agent.ofType('diagnosis').at(-1)?.causes[0]?.kind).toBe('human-action');
  expect(agent.world.truth.actions.filter(({ byPerson }) => !byPerson)).toEqual([]);
});

test('makes no plan for an incident while it is silenced, and plans again afterwards', () => {
  const agent = startAgent({ restart: 'ask' });
  agent.runForMs(3 * 60_000);
  const [incident] = agent.ofType('incident');
  const silence = { type: 'silence' as const, incidentId: incident!.id, forMs: 10 * 60_000, why: 'known' };
  expect(agent.submit('unix:maria', silence).ok).toBe(true);
  expect(agent.ofType('approval').at(-1)?.state).toBe('superseded');
  const planned = agent.ofType('plan').length;
  agent.runForMs(9 * 60_000);
  expect(agent.ofType('plan')).toHaveLength(planned);
  agent.runForMs(2 * 60_000);
  expect(agent.ofType('plan')).toHaveLength(planned + 1);
  expect(agent.effects()).toEqual([]);
});
