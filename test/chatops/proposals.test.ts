import { afterAll, beforeAll, expect, test } from 'vitest';
import { renderMessage as forDiscord } from '../../chatops/discord/render.ts';
import { linesMessage } from '../../chatops/message.ts';
import { wordsOf } from '../fixtures/slack/fake-slack.ts';
import { type Chat, ivo, maria, startChat } from './fixture.ts';

/* One conversation, in order: the rules' D-1 waits, and Maria proposes beside it. */

let chat: Chat;
beforeAll(async () => {
  chat = await startChat();
  await chat.startBot();
  await chat.untilAsked();
}, 120_000);
afterAll(() => chat.stop());

/** Returns all that the bot said in answer. */
async function say({ id }: { id: string }, text: string): Promise<string> {
  const { messages, ephemerals } = chat.slack;
  const [toAll, toOne] = [messages.length, ephemerals.length];
  await chat.slack.mention({ user: id }, text);
  await chat.settled();
  await chat.runForMs(3_000);
  return [...messages.slice(toAll), ...ephemerals.slice(toOne)].map((one) => one.text).join('\n');
}

const decisions = () => chat.parts.face.knowledge().decisions;

test('moves and a rehearsal name the next command, and record nothing', async () => {
  expect(await say(maria, 'moves 1')).toMatch(/A1 instance\.\w+:instance\/worker-3.*next: rehearse 0001 A1/s);
  expect(await say(maria, 'rehearse 1 A1')).toMatch(
    /verdict: ASK.*next: propose 0001 instance\.\w+:instance\/worker-3/s,
  );
  expect(await say(maria, 'propose 1 please')).toContain('1 to 3 steps');
  expect(await say(maria, 'draft 1')).toContain('no language model is configured');
  expect(decisions().size).toBe(1);
});

test('a proposal waits beside the rules’ plan, and its reason stays out of the approval form', async () => {
  const answer = await say(maria, 'propose 1 instance.restart:worker-3 <!channel> trust\u202eme');
  expect(answer).toMatch(/you cannot approve your own proposal.*next: ask an approver to run approve D-2/s);
  const card = chat.waiting();
  expect(wordsOf(card)).toMatch(/approve D-1.*Also waiting: D-2.*proposed by slack:U0MARIA.*cannot be undone.*trust/s);
  expect(card.text).not.toMatch(/<!channel>|\u202e/);
  const buttons = (card.blocks.at(-1) as { elements: { action_id: string; text: { text: string } }[] }).elements;
  expect(new Set(buttons.map((one) => one.action_id)).size).toBe(buttons.length);
  await chat.slack.clickValue(card, buttons.find(({ text }) => text.text === 'Approve D-2...')!, ivo);
  await chat.settled();
  const form = JSON.stringify(chat.slack.views.at(-1));
  expect(form).toContain('proposed by slack:U0MARIA');
  expect(form).not.toContain('trust');
});

test('an answer must name its decision while a proposal waits, and then counts for that one', async () => {
  expect(await say(ivo, 'approve 1')).toMatch(/Name the decision: approve D-1 .* approve D-2 /);
  expect(await say(maria, 'approve D-2')).toContain('Nothing happened');
  expect(chat.answers()).toEqual([]);
  await say(ivo, 'approve D-2');
  await chat.runForMs(6_000);
  expect([...decisions().values()].filter(({ actions }) => actions.size > 0).map(({ id }) => id)).toEqual(['D-2']);
});

test('Discord gets at most five buttons in a row', () => {
  const button = { verb: 'approve', label: 'Approve', style: 'primary', token: 't' } as const;
  const { components } = forDiscord({ ...linesMessage('x'), buttons: Array(6).fill(button) });
  expect(components.map((row) => row.components.length)).toEqual([5, 1]);
});
