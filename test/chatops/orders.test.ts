import { readFileSync } from 'node:fs';
import { afterEach, assert, expect, test } from 'vitest';
import { takenByOtherProposals } from '../../agent/execute/judge/cluster-snapshot.ts';
import { currentRehearsals } from '../../agent/knowledge/current-rehearsals.ts';
import { textChatMessage } from '../../chatops/message.ts';
import { renderSlackMessage } from '../../chatops/slack/render.ts';
import { terminalTurn } from '../../chatops/terminal-turn.ts';
import { noIncident } from '../../model/entity.ts';
import type { CauseKind } from '../../model/incident.ts';
import { statement } from '../../model/statement.ts';
import { approvalCardOf, buildApprovalCard } from '../../views/approval-card/approval-card.ts';
import { decisionView } from '../../views/decision.ts';
import { outstandingView } from '../../views/outstanding.ts';
import { requestProgressOf } from '../../views/request-progress.ts';
import { helpsText } from '../../views/situation/benefit.ts';
import { situationOf } from '../../views/situation/situation.ts';
import { situationSourcesOf } from '../../views/situation/sources.ts';
import { type ChatHarness, startChat } from './fixture.ts';

const askPolicy = readFileSync('examples/policies/ask.yaml', 'utf8')
  .replace(
    / {2}oncall: .*/,
    '  oncall: { users: ["slack:U0MARIA"], slackGroup: S0ONCALL }\n  devs: { users: ["slack:U0IVO"], role: operator }',
  )
  .replace('expires: 10m', 'expires: 1m');

let chat: ChatHarness;
let stop = async () => {};
afterEach(() => stop());

async function start(policy = askPolicy, faults = '[]') {
  chat = await startChat({ policy, faults });
  stop = () => {
    stop = async () => {};
    return chat.stop();
  };
  await chat.startBot();
  await chat.runForMs(30_000);
}

/** Begins a thread with a message. */
async function order(text: string, user = 'U0MARIA', over = {}) {
  await chat.runForMs(1_000);
  const ts = (chat.nowMs / 1_000).toFixed(6);
  const deliver = (more = {}) =>
    chat.slack.mention({ user, ...more }, text, { ts, ...over }).then(() => chat.settled());
  await deliver();
  return {
    deliver,
    say: (reply: string, by = user) =>
      chat.slack.mention({ user: by, thread_ts: ts, parent_user_id: user }, reply).then(() => chat.settled()),
    text: () =>
      chat.slack.calls
        .filter(({ body, answer }) => body.thread_ts === ts && answer.ok)
        .map(({ body }) => body.text)
        .join('\n'),
  };
}

const knowledge = () => chat.parts.agentApi.knowledge();

test('a sole approver restarts a workload in turn, and the result reaches the thread across a restart of the bot', async () => {
  await start();
  const thread = await order('restart worker');
  await chat.runForMs(9_000);
  expect([thread.text(), chat.effects()]).toEqual([expect.stringContaining('[ Approve D-1... ]'), []]);
  await thread.say('approve');
  await chat.startBot();
  await chat.runForMs(195_000);
  expect(chat.effects()).toEqual([1, 2, 3, 4, 5, 6].map((number) => `instance.restart worker-${number}`));
  expect(thread.text().match(/D-1 succeeded/g)).toHaveLength(1);
  expect(thread.text()).toContain('held for 45 s');
});

test('a restart fails if its instance exits soon after it was ready', async () => {
  await start(askPolicy, '[{ at: 70s, kind: instance-crash, target: worker-1 }]');
  const thread = await order('restart worker-1');
  await thread.say('approve');
  await chat.runForMs(60_000);
  expect(thread.text()).toMatch(/D-1 failed.*worker-1 was ready, but then exited/s);
});

test.each([
  [5, 1],
  [4, 6],
])('with one of 6 replicas hung and %i to keep healthy, a restart takes %i', async (keep, steps) => {
  await start(
    askPolicy.replace('limits:', `limits:\n  keepHealthy: { worker: ${keep} }`),
    '[{ at: 20s, kind: instance-hang, target: worker-3 }]',
  );
  await chat.untilApprovalRequested();
  const text = (await order('restart worker')).text();
  expect(text).toContain('D-2 waits');
  expect(text.includes('leaves out worker-1')).toBe(steps === 1);
  expect(knowledge().decisions.get('D-2')?.plan.steps).toHaveLength(steps);
});

test('an order runs once however often it is delivered, and is given back only on request', async () => {
  await start();
  const thread = await order('scale worker by 2');
  await thread.say('approve D-1');
  await chat.runForMs(90_000);
  const told = thread.text();
  await chat.startBot();
  await thread.deliver();
  await thread.deliver({ edited: { user: 'U0MARIA' } });
  expect([thread.text(), knowledge().decisions.size]).toEqual([told, 1]);
  expect(outstandingView(knowledge(), chat.nowMs)).toMatchObject([{ endsBy: 'operator', canGiveBack: true }]);
  expect((await order('undo worker')).text()).toContain('give-back worker');
  await order('give-back worker', 'U0IVO');
  expect(chat.slack.ephemerals.at(-1)?.text).toContain('is an operator');
  await thread.say('give-back worker');
  await chat.runForMs(60_000);
  expect(outstandingView(knowledge(), chat.nowMs)).toMatchObject([{ endsBy: 'approval' }]);
});

test('a viewer cannot order, and the order of an operator expires even where the rule is auto', async () => {
  await start(
    askPolicy
      .replace('mode: propose', 'mode: autonomous')
      .replace('effect: ask', 'effect: auto')
      .replace(/^tests:.*/ms, ''),
  );
  expect((await order('restart worker-1', 'U0LENA')).text()).toContain('viewer');
  await order('restart worker-1', 'U0MARIA', { channel: 'C0RANDOM' });
  expect(knowledge().decisions.size).toBe(0);
  const thread = await order('restart worker-1', 'U0IVO');
  await thread.say('approve D-1');
  await chat.runForMs(70_000);
  expect([thread.text(), chat.effects()]).toEqual([expect.stringMatching(/D-1 expired.*ask again/s), []]);
});

test('a denial names its limit in the thread', async () => {
  await start(askPolicy);
  for (const [text, limit] of Object.entries({
    'restart broker': 'keepQuorum',
    'scale worker to 0': 'keepHealthy',
  }))
    expect((await order(text)).text()).toContain(`limits.${limit}`);
  expect((await order('restart broker')).text()).toContain('homeostat restart broker --why');
  expect(knowledge().incidents.size).toBe(0);
});

test('an order after which the cluster gets worse is undone, and the thread is told', async () => {
  await start(askPolicy, '[{ at: 34s, kind: instance-crash, target: worker-3 }]');
  const thread = await order('scale worker to 7');
  await thread.say('approve');
  await chat.runForMs(60_000);
  expect(thread.text()).toMatch(/D-1 failed.*undone/s);
  const view = decisionView(knowledge(), 'D-1');
  assert(view?.outcome);
  const { lines } = requestProgressOf({ ...view, outcome: { ...view.outcome, undone: 'undo-failed' } });
  expect([thread.text(), lines.join()].map((text) => text.includes('stays on hold'))).toEqual([false, true]);
});

test('a spare replica joins the incident of its workload, and is kept although the fault lasts', async () => {
  await start(askPolicy, '[{ at: 20s, kind: instance-crash, target: worker-3 }]');
  await chat.untilApprovalRequested();
  const thread = await order('scale worker to 7');
  await thread.say('approve');
  await chat.runForMs(360_000);
  expect(knowledge().decisions.get('D-2')?.outcome).toMatchObject({ incidentId: 'INC-0001', result: 'inconclusive' });
  expect(chat.effects()).toEqual([expect.stringContaining('workload.scale')]);
});

const crash = '[{ at: 20s, kind: instance-crash, target: worker-3 }]';

test('a change that a token ordered is listed as its request', async () => {
  await start(askPolicy.replace('slack:U0IVO', 'token:local'));
  const steps = [{ action: 'workload.scale', target: 'workload/worker', value: '7' }];
  const proposal = { steps, clears: null, reason: null };
  await chat.parts.agentApi.submit({
    idempotencyKey: 'order',
    person: { id: 'token:local', via: 'cli' },
    command: { type: 'propose', incidentId: noIncident, proposal, origin: 'person', dryRun: false },
  });
  await order('approve D-1');
  await chat.runForMs(90_000);
  expect(outstandingView(knowledge(), chat.nowMs)).toMatchObject([
    { reason: 'a request', waitsFor: expect.stringContaining('token local asked') },
  ]);
});

test.each([
  ['D-1', 'D-2'],
  ['D-2', 'D-1'],
])("an order equal to the agent's plan runs once if %s and then %s is approved", async (first, second) => {
  await start(askPolicy, '[{ at: 20s, kind: instance-hang, target: worker-3 }]');
  await chat.untilApprovalRequested();
  const thread = await order('restart worker-3');
  await thread.say(`approve ${first}`);
  await thread.say(`approve ${second}`);
  await chat.runForMs(120_000);
  expect(chat.effects()).toEqual(['instance.restart worker-3']);
  expect(thread.text()).toMatch(
    first === 'D-1' ? /D-2 withdrawn.*D-1 has made the same change/s : /the signal "[a-z ]+" of worker-3 has cleared/,
  );
});

test('the block of a waiting order goes when it has lapsed', async () => {
  await start(askPolicy.replace('limits:', 'limits:\n  holdDown: { worker: 1m }'), crash);
  await chat.runForMs(10_000);
  expect((await order('restart worker-3')).text()).toMatch(/D-2 waits.*blocked by limits.holdDown/s);
  await chat.runForMs(45_000);
  expect(approvalCardOf(chat.parts.agentApi, 'D-2')).toMatchObject({ blocks: [], expiresAtMs: expect.any(Number) });
});

test('the card of an order drops a withdrawn cause and its rehearsal', async () => {
  await start(askPolicy, crash);
  await chat.untilApprovalRequested();
  await order('scale worker to 7');
  const sources = situationSourcesOf(chat.parts.agentApi);
  const [id, diagnosis] = [[...knowledge().decisions.keys()].at(-1), knowledge().diagnoses.get('INC-0001')];
  assert(id && diagnosis?.causes[0]);
  const plan = knowledge().decisions.get(id)?.plan;
  assert(plan);
  // The twin needs more history than this test runs for.
  const loss = [60_000, 60_000, 60_000] as const;
  const figures = { doNothing: loss, withPlan: loss, spared: [0, 0, 0], recoversAlone: 0, horizonMs: 60_000 } as const;
  currentRehearsals.set(plan, {
    atMs: plan.atMs,
    rehearsal: { status: 'rehearsed', ...figures, checkpoints: [], assumptions: [] },
  });
  const shown = (kind: CauseKind) => {
    const causes = diagnosis.causes.map((cause) => ({ ...cause, kind }));
    const diagnoses = new Map(knowledge().diagnoses).set('INC-0001', { ...diagnosis, atMs: chat.nowMs, causes });
    return JSON.stringify(buildApprovalCard({ ...sources, knowledge: { ...knowledge(), diagnoses } }, id));
  };
  expect(shown(diagnosis.causes[0].kind)).toMatch(/crashed.*this alone does not/);
  expect(shown('bad-deploy')).toMatch(/diagnosis has changed.*rehearsal no longer matches/);
  expect(
    shown('bad-deploy')
      .replace(/"diff":.*/, '')
      .replace(/.*"rows":/, ''),
  ).not.toMatch(/crashed|this alone does not/);
});

test('an approval that is about to be withdrawn is not first reported as held', async () => {
  await start();
  await order('restart worker-1');
  const view = decisionView(knowledge(), 'D-1');
  assert(view?.approval && view.verdict);
  const { approval, verdict } = view;
  const stages = (['GUARD_PAUSED', 'GUARD_NEW_CONSEQUENCE'] as const).map(
    (code) =>
      requestProgressOf({
        ...view,
        approval: { ...approval, state: 'approved' },
        verdict: { ...verdict, effect: 'deny', checks: verdict.checks.map((check) => ({ ...check, code })) },
      }).stage,
  );
  expect(stages).toEqual(['held', 'waiting']);
});

test('a restart that stops halfway names what it has left out', async () => {
  await start(askPolicy, '[{ at: 34s, kind: instance-crash, target: worker-3 }]');
  const thread = await order('restart worker');
  await thread.say('approve');
  await chat.runForMs(60_000);
  expect(thread.text()).toMatch(/Not carried out: instance.restart worker-2.*worker-6/);
});

test('an order names the running plan that is in its way, and the recent one that it repeats', async () => {
  await start(askPolicy.replace(/targetsAtOnce: \d+/, 'targetsAtOnce: 1'));
  await (await order('restart worker-1')).say('approve');
  await chat.runForMs(3_000);
  expect((await order('restart worker-2')).text()).toContain('Ask again after D-1');
  const { inventory } = situationSourcesOf(chat.parts.agentApi);
  assert(inventory);
  const taken = (['D-1', 'D-2'] as const).map((id) => [...takenByOtherProposals(knowledge(), id, inventory)]);
  expect(taken).toEqual([[], ['worker-1']]);
  await chat.runForMs(60_000);
  await order('restart worker-1');
  expect(approvalCardOf(chat.parts.agentApi, 'D-3')?.rows[0]?.lines.join()).toContain('D-1 made the same change');
});

test('the card of a scale-in does not guess which replicas go', async () => {
  await start();
  expect((await order('scale worker to 5')).text()).toContain('1 of the replicas of worker, chosen by the engine');
});

test('a second rollback warns that it brings the bad version back', async () => {
  await start(askPolicy, '[{ at: 20s, kind: bad-deploy, target: worker }]');
  await chat.runForMs(60_000);
  const thread = await order('roll back worker');
  await thread.say('approve');
  await chat.runForMs(60_000);
  await order('roll back worker');
  const card = approvalCardOf(chat.parts.agentApi, `D-${knowledge().lastDecisionNumber}`);
  expect(thread.text()).not.toContain('brings back');
  expect(card?.rows[0]?.lines.join(), thread.text()).toContain('brings back');
  expect(card?.rows[0]?.lines.join()).not.toContain('the same change');
});

test("an order warns that the agent's running plan has just made its change", async () => {
  await start(askPolicy, '[{ at: 20s, kind: instance-hang, target: worker-3 }]');
  await chat.untilApprovalRequested();
  await order('approve D-1');
  expect((await order('restart worker-3')).text()).toContain('D-1 made the same change');
});

test('a reply survives a rate limit, and a failed group look-up is not taken for a missing right', async () => {
  await start();
  chat.slack.tooFast.set('chat.postMessage', 2);
  chat.slack.retryAfterS = 2;
  const thread = await order('drain node-2');
  expect(thread.text()).toBe('');
  await chat.runForMs(9_000);
  expect(thread.text()).toContain('Drain node-2');
  chat.slack.groups.set('S0ONCALL', ['U0LENA']);
  chat.slack.tooFast.set('usergroups.users.list', 3);
  await thread.say('approve', 'U0LENA');
  expect([chat.slack.ephemerals.at(-1)?.text, chat.answers()]).toEqual([expect.stringContaining('S0ONCALL'), []]);
  await thread.say('approve', 'U0LENA');
  expect(chat.answers()).toEqual(['approve slack:U0LENA']);
});

test.each(['가', '&'])('a long text of %s fits in the bytes that Slack takes in an edit', (letter) => {
  expect(Buffer.byteLength(renderSlackMessage(textChatMessage(letter.repeat(3_000))).text)).toBeLessThanOrEqual(4_000);
});

test("a waiting restart of a healthy workload is in the headline, and quotes no fault's playbook", async () => {
  await start();
  expect((await order('restart worker')).text()).not.toMatch(/queue redelivers|was hung/);
  expect(situationOf(chat.parts.agentApi).headline).toBe('No open incident besides requested changes');
});

test.each([
  ['slack:U0MARIA', 'D-1'],
  ['slack:U0IVO', undefined],
])("a console in which %s approves another session's order follows %s", async (id, follows) => {
  await start();
  await order('scale worker by 2', 'U0IVO');
  const plan = knowledge().decisions.get('D-1')?.plan;
  assert(plan?.proposal?.by);
  const followed: unknown[] = [];
  const session = { person: { ...plan.proposal.by, id }, conversation: 'a', language: 'en' } as const;
  const turn = terminalTurn(chat.parts.agentApi, session, async (reply) => void followed.push(reply.follows));
  const answered = turn.submit({
    type: 'answer',
    answer: 'approve',
    decisionId: 'D-1',
    planHash: plan.planHash,
    reason: null,
  });
  await chat.runForMs(1_000);
  await answered;
  await turn.toAll(textChatMessage('done'));
  expect(followed).toEqual([follows]);
});

test("a waiting plan's totals are dropped once its workload is scaled", async () => {
  await start(askPolicy, '[{ at: 20s, kind: instance-crash, target: worker-3 }]');
  await chat.untilApprovalRequested();
  const sources = situationSourcesOf(chat.parts.agentApi);
  const { inventory } = sources;
  const plan = knowledge().decisions.get('D-1')?.plan;
  assert(plan && inventory);
  const unrehearsed = { ...plan, rehearsal: { status: 'cannot-rehearse', why: statement('unrehearsed') } } as const;
  const workloads = inventory.workloads.map((workload) => ({ ...workload, desired: 8 }));
  expect(helpsText(sources, unrehearsed)).toBe('brings worker from 5 to 6 of 6 healthy');
  expect(helpsText({ ...sources, inventory: { ...inventory, workloads } }, unrehearsed)).toBe(
    'brings back 1 of the instances of worker',
  );
});
