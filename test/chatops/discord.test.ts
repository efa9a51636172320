import { afterEach, beforeEach, expect, test } from 'vitest';
import { isPlausibleIdentity } from '../../agent/policy/authorization.ts';
import { newCardToken } from '../../chatops/button-token.ts';
import { startDiscordBot } from '../../chatops/discord/discord-bot.ts';
import { renderDiscordMessage } from '../../chatops/discord/render.ts';
import { textChatMessage } from '../../chatops/message.ts';
import { type DiscordMessage, FakeDiscord } from '../fixtures/discord/fake-discord.ts';
import { type ChatHarness, freePort, startChat } from './fixture.ts';

let chat: ChatHarness;
let discord: FakeDiscord;
let port: number;
let apiUrl: string;

const start = () =>
  chat.startBot(async (options) => {
    port = await freePort();
    return startDiscordBot({
      ...options,
      config: { ...options.config, apiUrl, port, server: '1', channel: '2', writeChannels: [] },
    });
  });

beforeEach(async () => {
  [chat, discord] = [await startChat(), new FakeDiscord()];
  apiUrl = await discord.start();
  await start();
  await chat.untilApprovalRequested();
});

afterEach(async () => {
  await chat.stop();
  discord.stop();
  expect(chat.problems).toEqual([]);
});

async function send({ body, headers }: { body: string; headers: object }): Promise<number> {
  const request = { method: 'POST', body, headers: { ...headers, connection: 'close' } };
  const { status } = await fetch(`http://127.0.0.1:${port}/discord/interactions`, request);
  await chat.settled();
  return status;
}

const interact = (user: string, interaction: object) => send(discord.signed(user, interaction, chat.nowMs));
const typed = (value: string) => ({ type: 2, data: { options: [{ value }] } });
const click = ({ components }: DiscordMessage, action: string) => ({
  type: 3,
  data: components[0]!.components.find((one) => one.custom_id.startsWith(action)),
});
const cards = () =>
  [...discord.messages.values()].filter((one) => one.channel === '2' && one.embeds[0].title.includes('INC-0001'));

test('a click plus the incident number approves a plan, even after a restart, and updates the message and thread', async () => {
  await start();
  await interact('11', click(cards()[0]!, 'approve'));
  const filled = (value: string) => ({
    type: 5,
    data: {
      custom_id: discord.forms[0]!.custom_id,
      components: [{ type: 10 }, { component: { custom_id: 'number', value } }],
    },
  });
  await interact('11', filled('7'));
  expect(chat.answers()).toEqual([]);
  await interact('11', filled('0001'));
  await chat.runForMs(15_000);
  expect(chat.effects()).toEqual(['instance.restart worker-3']);
  expect(cards().map(({ embeds }) => embeds[0].description)).toEqual([expect.stringContaining('approve by <@11>')]);
  expect(JSON.stringify([...discord.messages.values()].filter(({ channel }) => channel !== '2'))).toContain(
    'by user11',
  );
});

test('accepts only signed, recent, non-replayed interactions from an authorized user on the configured server', async () => {
  const approve = typed('approve 1');
  const stranger = discord.signed('13', { ...approve, locale: 'ko' }, chat.nowMs);
  expect(await interact('11', { type: 1 })).toBe(200);
  expect(await send({ ...stranger, headers: {} })).toBe(401);
  expect(await send({ ...stranger, body: stranger.body.replace('"13"', '"11"') })).toBe(401);
  expect(await send(new FakeDiscord().signed('11', approve, chat.nowMs))).toBe(401);
  expect(await send(discord.signed('11', approve, chat.nowMs - 301_000))).toBe(401);
  expect(await interact('11', { ...approve, guild_id: '5' })).toBe(403);
  expect([await send(stranger), await send(stranger)]).toEqual([202, 409]);
  expect(discord.answers.at(-1)).toMatchObject({
    flags: 64,
    embeds: [{ title: expect.stringContaining('oncall 소속이 아니어서') }],
  });
  await interact('11', { ...approve, channel: { id: '3', type: 0, parent_id: '2' } });
  expect(chat.answers()).toEqual([]);
  await interact('11', { ...approve, channel: { id: '3', type: 11, parent_id: '2', owner_id: '12' } });
  expect(chat.answers()).toEqual(['approve discord:11']);
  expect(isPlausibleIdentity({ id: 'discord:11', via: 'api' })).toBe(false);
  expect(isPlausibleIdentity({ id: 'unix:maria', via: 'discord' })).toBe(false);
});

test("another agent's thread and button approve nothing, and a bare answer in the card's thread does", async () => {
  const inThread = (id: string, text: string) =>
    interact('11', { ...typed(text), channel: { id, type: 11, parent_id: '2' } });
  await inThread('999', 'approve 1');
  await interact('11', { type: 3, data: { custom_id: `approve:${newCardToken('other')}` } });
  expect(chat.problems.splice(0)).toEqual([expect.stringContaining('its own app')]);
  await start();
  await interact('11', typed('approve 1'));
  expect(chat.answers()).toEqual([]);
  await inThread([...discord.messages].find(([, message]) => message === cards()[0])![0], 'approve');
  expect(chat.answers()).toEqual(['approve discord:11']);
});

test('a handover notifies the recipient, and mentions and links in user text are escaped', async () => {
  await interact('11', typed('handover 1 <@12> @everyone <@13> [see](https://evil.example)'));
  const offer = discord.answers.at(-1)!;
  expect(offer).toMatchObject({ flags: 0, content: '<@12>', allowed_mentions: { users: ['12'] } });
  expect(offer.embeds[0].description).toContain(String.raw`\@everyone \<\@13\> \[see\](https\://evil.example)`);
  await interact('12', click(offer, 'own'));
  await chat.runForMs(6_000);
  expect(cards()[0]!.embeds[0].description).toContain('**Owner**  <@12>');
  const long = renderDiscordMessage(textChatMessage('long', [...Array(12).fill('*'.repeat(2_000)), 'last']));
  expect(long.embeds[0]!.description).toMatch(/^.{1,4000}last$/s);
});

test("reposts a deleted message once Discord's rate limit ends", async () => {
  discord.messages.clear();
  discord.tooFast = 1;
  await interact('11', typed('own 1'));
  await chat.runForMs(20_000);
  expect(cards()).toHaveLength(0);
  await chat.runForMs(20_000);
  expect(cards()).toHaveLength(1);
});

test('an order in a thread gets its card, and its end is reported there after a restart', async () => {
  const channel = {
    id: [...discord.messages.values()].find((message) => message.channel !== '2')?.channel,
    type: 11,
    parent_id: '2',
  };
  await interact('11', { ...typed('restart worker-1'), channel });
  expect(JSON.stringify(discord.answers.at(-1))).toContain('Approve D-2');
  await start();
  // The thread now has two cards.
  await interact('12', { ...typed('approve'), channel });
  await interact('12', { ...typed('reject D-2'), channel });
  await chat.runForMs(3_000);
  expect(chat.answers()).toEqual(['deny discord:12']);
  expect(JSON.stringify([...discord.messages.values()].filter((message) => message.channel === channel.id))).toContain(
    'D-2 rejected',
  );
});
