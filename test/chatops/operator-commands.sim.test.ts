import { afterEach, expect, test } from 'vitest';
import type { DisplayLanguage } from '../../model/messages/language.ts';
import { commandNamed, commandTable, isWrite } from '../../views/commands/table.ts';
import { buttonOf, messageTextOf } from '../fixtures/slack/fake-slack.ts';
import { untranslatedWords } from '../model/untranslated-words.ts';
import { type ChatHarness, ivoUser, mariaUser, outsiderUser, startChat } from './fixture.ts';

let chat: ChatHarness;
afterEach(() => chat.stop());

async function startWithPendingApproval(language: DisplayLanguage = 'en') {
  chat = await startChat();
  chat.language = language;
  await chat.startBot();
  await chat.untilApprovalRequested();
  return chat.slack.cards()[0]!;
}

/** What the bot sent right after the last mention. */
let reply = '';

async function sendMention({ id }: { id: string }, text: string): Promise<void> {
  const before = chat.slack.calls.length;
  await chat.slack.mention({ user: id }, text);
  await chat.settled();
  reply = chat.slack.calls
    .slice(before)
    .map(({ body }) => body.text)
    .join('\n');
  await chat.runForMs(3_000);
}

test('a handover completes when the recipient takes the incident, and the first owner can take it back', async () => {
  const card = await startWithPendingApproval();
  chat.slack.profiles.set(mariaUser.id, { real_name: 'Maria Lopez', locale: 'en-US' });
  chat.slack.profiles.set(ivoUser.id, { real_name: '김이보', locale: 'ko-KR' });
  const take = async (user: typeof ivoUser, message = card) => {
    await chat.slack.click(message, 'own', user);
    await chat.settled();
    await chat.runForMs(3_000);
  };
  await take(mariaUser);
  await sendMention(mariaUser, 'handover 1 <@U0IVO> the disk is next');
  await chat.startBot();
  expect(card.text).toMatch(/Owner +@Maria Lopez.*Maria Lopez asks 김이보 to take over INC-0001: the disk is next/s);
  const offer = chat.slack.messages.find(({ text }) => text.includes('인수자'))!;
  expect(messageTextOf(offer)).toMatch(/@U0IVO.*worker-3 비정상 종료/s);
  await take(ivoUser, offer);
  expect(card.text).toContain('Owner    @김이보');
  expect(card.text).not.toContain('Handover');
  await take(mariaUser);
  expect(card.text).toContain('Owner    @Maria Lopez');
});

test('after a rejection, one click offers the repair again, and the report names it as the next step', async () => {
  const card = await startWithPendingApproval();
  await sendMention(mariaUser, 'reject D-1');
  await sendMention(mariaUser, 'report');
  expect(reply).toMatch(/1 fault since.*reoffer D-1/s);
  const { decisions } = chat.parts.agentApi.knowledge();
  const repeated = () => decisions.values().find(({ plan }) => plan.offeredAgain);
  for (const user of [outsiderUser, mariaUser]) {
    expect(repeated()).toBeUndefined();
    await chat.slack.click(card, 'offer-again', user);
    await chat.runForMs(10_000);
    await chat.settled();
  }
  expect(repeated()?.plan.offeredAgain?.by.id).toBe('slack:U0MARIA');
  await sendMention(mariaUser, `approve ${repeated()!.id}`);
  expect(chat.answers()).toEqual(['deny slack:U0MARIA', 'approve slack:U0MARIA']);
});

test('an operator accepts the level of an incident, with a reason', async () => {
  const card = await startWithPendingApproval();
  await sendMention(outsiderUser, 'accept 1 fine');
  expect(reply).toContain('U0OUTSIDER is a viewer');
  await sendMention(mariaUser, 'accept 1 five workers are enough');
  await sendMention(mariaUser, 'yes');
  await chat.runForMs(3_000);
  expect(messageTextOf(card)).toContain('(accepted)');
});

test('rejects a handover by or to a viewer, without a recipient, or of an incident that is not open', async () => {
  await startWithPendingApproval();
  for (const [who, text, why] of [
    [outsiderUser, 'handover 1 <@U0IVO>', 'U0OUTSIDER is a viewer'],
    [mariaUser, 'handover 1 <@U0LENA>', 'U0LENA is a viewer'],
    [mariaUser, 'handover 1 ivo', '@PERSON'],
    [mariaUser, 'handover 9 <@U0IVO>', 'no incident INC-0009'],
  ] as const) {
    await sendMention(who, text);
    expect(reply).toContain(why);
  }
  expect(JSON.stringify(chat.parts.rows)).not.toContain('handover');
});

test('a token user appears by display name in chat and by identity in the journal', async () => {
  const card = await startWithPendingApproval();
  const { decisionId, planHash } = chat.parts.agentApi.knowledge().decisions.get('D-1')!.plan;
  const command = { type: 'answer', decisionId, planHash, answer: 'approve', reason: null } as const;
  await chat.parts.agentApi.submit({ idempotencyKey: 'k', person: { id: 'token:ci', via: 'api' }, command });
  await chat.runForMs(9_000);
  await sendMention(mariaUser, 'report 1');
  expect(messageTextOf(card)).toContain('approve by Build Server');
  expect(JSON.stringify(chat.slack.messages)).not.toMatch(/token[: ]/);
  expect(chat.answers()).toEqual(['approve token:ci']);
});

test("a user's chosen language overrides their platform locale, which overrides the channel's language", async () => {
  const card = await startWithPendingApproval('ko');
  chat.slack.profiles.set(outsiderUser.id, { real_name: 'Eve', locale: 'en-US' });
  chat.slack.profiles.set(ivoUser.id, { real_name: 'Ivo', locale: 'fr-FR' });
  expect(card.text).toMatch(/승인 대기$/m);
  await sendMention(ivoUser, 'own');
  expect(reply).toContain('사용법: ack');
  await sendMention(outsiderUser, 'pause');
  expect(reply).toContain('Eve is a viewer');
  await sendMention(outsiderUser, 'lang ko');
  await chat.startBot();
  await sendMention(outsiderUser, 'pause');
  expect(reply).toContain('Eve 님은 열람자 역할이라');
});

test('the reply to feedback states its effect', async () => {
  const card = await startWithPendingApproval();
  await sendMention(mariaUser, 'feedback 1 nonsense');
  expect(reply).toContain('Nothing has changed');
  await sendMention(mariaUser, 'feedback 1 wrong-cause hot-key one customer');
  expect(reply).toContain('is ruled out as the cause');
  expect(card.text).toContain('but hot-key');
});

test('pages are muted and unmuted from chat, and status shows it', async () => {
  await startWithPendingApproval();
  const replies = async (text: string) => {
    await sendMention(mariaUser, text);
    return reply;
  };
  expect(await replies('mute 1')).toContain('mute 1 for 1h');
  expect(await replies('mute 1 2h known')).toContain('remediation continues');
  expect(await replies('status')).toContain('pages are muted until');
  await replies('mute 1 1h --repairs');
  expect(await replies('status')).toContain('pages and repairs are muted until');
  expect(await replies('mute 1 2h known')).not.toContain('remediation continues');
  await replies('resume 1');
  expect(await replies('status')).not.toContain('muted');
});

test('all bot messages come from the message catalogue', async () => {
  const card = await startWithPendingApproval('marked');
  for (const { name } of commandTable.filter(isWrite)) await sendMention(outsiderUser, `${name} 1`);
  for (const text of ['handover 1 <@U0IVO>', 'override 1', 'why is orders late?']) await sendMention(mariaUser, text);
  await chat.answer('approve', card, mariaUser);
  await chat.runForMs(60_000);
  for (const text of [
    ...commandTable.filter((one) => !isWrite(one)).map(({ name }) => name),
    'inc 1',
    'why 1',
    'impact broker-1',
    'report 1',
    'report week',
    'report handover',
  ])
    await sendMention(mariaUser, text);
  // Quoted logs are shown to the asker alone.
  const replies = chat.slack.calls
    .map(({ body }) => String(body.text ?? ''))
    .filter((text) => !text.includes('Only visible to you'));
  expect(replies.filter(Boolean).length).toBeGreaterThan(30);
  const ofPolicy = /(rule.)?workers|are replaceable|oncall|gateway/g;
  expect(untranslatedWords(replies.join('\n').replace(ofPolicy, '')).filter((word) => !commandNamed(word))).toEqual([]);
});

test('only the sender can confirm a pause with its button, and only once', async () => {
  await startWithPendingApproval();
  await sendMention(mariaUser, 'pause because database move');
  const prompt = chat.slack.messages.find((one) => buttonOf(one, 'confirm'))!;
  const isPausedAfterClick = async (user: typeof ivoUser) => {
    await chat.slack.click(prompt, 'confirm', user);
    await chat.settled();
    return chat.parts.agentApi.knowledge().paused !== null;
  };
  expect(await isPausedAfterClick(ivoUser)).toBe(false);
  expect(await isPausedAfterClick(mariaUser)).toBe(true);
  await sendMention(mariaUser, 'resume');
  expect(await isPausedAfterClick(mariaUser)).toBe(false);
});

test('the thread has the details, and a private reply is not hidden in a thread that does not exist', async () => {
  const card = await startWithPendingApproval();
  expect(chat.slack.thread(card).map(messageTextOf).join()).toMatch(/Why.*exit code 1.*Change.*Undo/s);
  await sendMention(outsiderUser, 'pause worker-1 for 1h');
  expect(chat.parts.agentApi.knowledge().holds.size).toBe(0);
  expect(chat.slack.calls.findLast(({ method }) => method === 'chat.postEphemeral')!.body.thread_ts).toBeUndefined();
});
