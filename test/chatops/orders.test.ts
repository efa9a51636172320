import { readFileSync } from 'node:fs';
import { afterEach, expect, test } from 'vitest';
import { textChatMessage } from '../../chatops/message.ts';
import { renderSlackMessage } from '../../chatops/slack/render.ts';
import { outstandingView } from '../../views/outstanding.ts';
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
  await chat.runForMs(150_000);
  expect(chat.effects()).toEqual([1, 2, 3, 4, 5, 6].map((number) => `instance.restart worker-${number}`));
  expect(thread.text().match(/D-1 succeeded/g)).toHaveLength(1);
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
  expect([thread.text(), chat.effects()]).toEqual([expect.stringContaining('D-1 expired'), []]);
});

test('a denial names its limit in the thread', async () => {
  await start(askPolicy.replace('inTurn: true', 'inTurn: false'));
  for (const [text, limit] of Object.entries({
    'restart worker': 'inTurn',
    'restart broker': 'keepQuorum',
    'scale worker to 0': 'keepHealthy',
  }))
    expect((await order(text)).text()).toContain(`limits.${limit}`);
  expect(knowledge().incidents.size).toBe(0);
});

test('an order after which the cluster gets worse is undone, and the thread is told', async () => {
  await start(askPolicy, '[{ at: 34s, kind: instance-crash, target: worker-3 }]');
  const thread = await order('scale worker to 7');
  await thread.say('approve');
  await chat.runForMs(60_000);
  expect(thread.text()).toMatch(/D-1 failed.*undone/s);
});

test('a spare replica joins the incident of its workload, and is kept although the fault lasts', async () => {
  await start(askPolicy, '[{ at: 20s, kind: instance-crash, target: worker-3 }]');
  await chat.untilApprovalRequested();
  const thread = await order('scale worker to 7');
  await thread.say('approve');
  await chat.runForMs(60_000);
  expect(knowledge().decisions.get('D-2')?.outcome).toMatchObject({ incidentId: 'INC-0001', result: 'succeeded' });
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
