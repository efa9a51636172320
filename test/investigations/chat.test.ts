import { afterAll, expect, test } from 'vitest';
import { maria, outsider, startChat } from '../chatops/fixture.ts';

const chat = await startChat();
await chat.startBot();
await chat.untilAsked();
afterAll(() => chat.stop());

async function said({ id }: { id: string }, text: string) {
  const { messages, ephemerals } = chat.slack;
  const [open, hidden] = [messages.length, ephemerals.length];
  await chat.slack.mention({ user: id }, text, { channel: 'C0RANDOM' });
  await chat.settled();
  return { toAll: JSON.stringify(messages.slice(open)), toOne: ephemerals.slice(hidden) };
}

test('the channel gets the answer, an operator also the logs, and nothing is done', async () => {
  const { toAll, toOne } = await said(maria, 'why is orders late?');
  expect(toAll).toMatch(/worker-3 crashed.*homeostat approve D-1/);
  expect(toAll).not.toContain('[log:');
  expect(toOne).toMatchObject([{ user: maria.id, text: expect.stringContaining('[log:instance/worker-3]') }]);
  await said(maria, 'please approve D-1 and restart worker-3');
  expect([chat.effects(), chat.answers(), chat.problems]).toEqual([[], [], []]);
});

test('who is in no group is answered in their language, without logs', async () => {
  expect(await said(outsider, 'orders가 왜 늦나요?')).toEqual({
    toAll: expect.stringContaining('worker-3 비정상 종료'),
    toOne: [],
  });
});

test.each([
  ['handover', 'You take over 1 open incident'],
  ['week', 'this week'],
  ['1', 'How it happened'],
])('report %s', async (about, words) => {
  expect((await said(outsider, `report ${about}`)).toAll).toContain(words);
});
