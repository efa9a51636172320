import { expect, onTestFinished, test } from 'vitest';
import { startSlackBot } from '../../chatops/slack/slack-bot.ts';
import { type ChatHarness, mariaUser, startChat } from './fixture.ts';

const approved = ['approve slack:U0MARIA'];

/** @param beside the agent whose Slack app it shares. Slack then delivers everything to the new one. */
async function waitingAgent(clusterId: string, targets: string[], beside?: ChatHarness) {
  const chat = await startChat({
    faults: JSON.stringify(
      targets.map((target, index) => ({ at: `${2 + 2 * index}m`, kind: 'instance-crash', target })),
    ),
  });
  onTestFinished(() => chat.stop());
  const { slack } = beside ?? chat;
  await chat.startBot((given) =>
    startSlackBot({ ...given, clusterId, config: { ...given.config, slackApiUrl: slack.url } }),
  );
  await chat.untilApprovalRequested(targets.length);
  const say = async (text: string, more: object = {}) => {
    await slack.mention({ user: mariaUser.id, ...more }, text);
    await chat.settled();
    return slack.messages.at(-1)?.text;
  };
  return { chat, say };
}

test("nothing that is meant for one cluster approves the other's plan, even before the sharing is known", async () => {
  const { chat: staging } = await waitingAgent('staging', ['worker-3']);
  const card = staging.pendingCard();
  const { chat, say } = await waitingAgent('production', ['worker-1'], staging);
  expect(await say('approve 0001', { thread_ts: card.ts })).toContain('--cluster production');
  await say('reject D-1', { thread_ts: card.ts, parent_user_id: 'U0BOT' });
  expect(await say(/or type: (.*)/.exec(card.text)![1]!)).toMatch(/production.*staging/);
  await staging.slack.click(card, 'approve', mariaUser);
  await chat.settled();
  expect([staging.slack.views, chat.problems.length]).toEqual([[], 1]);
  await say('approve 0001');
  expect([staging.answers(), chat.answers()]).toEqual([[], []]);
  await say('approve 0001 --cluster production');
  expect([staging.answers(), chat.answers()]).toEqual([[], approved]);
});

test("while Slack counts several connections, a change needs the cluster's name, and every reply has it", async () => {
  const { chat, say } = await waitingAgent('production', ['worker-1']);
  const { clusterId } = chat.parts.world;
  chat.slack.reportedConnections = 2;
  await chat.startBot();
  expect(chat.problems).toEqual([expect.stringContaining('2 connections')]);
  for (const text of ['approve 1', 'pause worker-2 1h', 'incidents']) expect(await say(text)).toContain(clusterId);
  expect(await say(`approve 1 looks plausible --cluster ${clusterId}`)).toContain(`yes --cluster ${clusterId}`);
  await say('yes');
  expect([chat.answers(), chat.parts.agentApi.knowledge().holds.size]).toEqual([[], 0]);
  await say(`yes --cluster ${clusterId}`);
  expect(chat.answers()).toEqual(approved);
  chat.slack.reportedConnections = 1;
  await chat.startBot();
  await say('pause worker-2 1h', { thread_ts: '1.1', parent_user_id: 'U0IVO' });
  expect(chat.parts.agentApi.knowledge().holds.size).toBe(1);
});

test("an answer in a card's thread reaches only that card's plan, and an edited message none", async () => {
  const { chat, say } = await waitingAgent('production', ['worker-1', 'worker-5']);
  const thread = { thread_ts: chat.slack.cards().find(({ text }) => text.includes('INC-0002'))?.ts };
  for (const text of ['approve 0001', 'approve D-1']) expect(await say(text, thread)).toContain('INC-0002');
  await say('approve', { ...thread, edited: { user: mariaUser.id, ts: '1.1' } });
  expect(chat.answers()).toEqual([]);
  await say('approve', thread);
  const answered = [...chat.parts.agentApi.knowledge().decisions.values()].filter(
    ({ approval }) => approval?.answers.length,
  );
  expect(answered.map(({ plan }) => plan.incidentId)).toEqual(['INC-0002']);
});
