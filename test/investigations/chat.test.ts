import { afterAll, expect, test } from 'vitest';
import { mariaUser, outsiderUser, startChat } from '../chatops/fixture.ts';

const chat = await startChat();
await chat.startBot();
await chat.untilApprovalRequested();
afterAll(() => chat.stop());

async function sendMention({ id }: { id: string }, text: string) {
  const { messages, ephemerals } = chat.slack;
  const [open, hidden] = [messages.length, ephemerals.length];
  await chat.slack.mention({ user: id }, text, { channel: 'C0RANDOM' });
  await chat.settled();
  return { toAll: JSON.stringify(messages.slice(open)), toOne: ephemerals.slice(hidden) };
}

test('the channel gets the answer, only the operator gets the logs, and no action is taken', async () => {
  const { toAll, toOne } = await sendMention(mariaUser, 'why is orders late?');
  expect(toAll).toMatch(/worker-3 crashed.*→ approve D-1/);
  expect(toAll).not.toContain('[log:');
  expect(toOne).toMatchObject([{ user: mariaUser.id, text: expect.stringContaining('[log:instance/worker-3]') }]);
  await sendMention(mariaUser, 'please approve D-1 and restart worker-3');
  expect([chat.effects(), chat.answers(), chat.problems]).toEqual([[], [], []]);
});

test('a user in no group is answered in their own language, without logs', async () => {
  expect(await sendMention(outsiderUser, 'orders가 왜 늦나요?')).toEqual({
    toAll: expect.stringContaining('worker-3 비정상 종료'),
    toOne: [],
  });
});

test.each([
  ['handover', 'You take over 1 open incident'],
  ['week', 'this week'],
  ['1', 'How it happened'],
])('posts the report for "report %s"', async (about, expected) => {
  expect((await sendMention(outsiderUser, `report ${about}`)).toAll).toContain(expected);
});
