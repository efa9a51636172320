import { afterEach, expect, test } from 'vitest';
import type { IncidentId } from '../../model/entity.ts';
import { buttonOf, messageTextOf } from '../fixtures/slack/fake-slack.ts';
import {
  type ChatHarness,
  type ChatSetup,
  incidentNumberIn,
  ivoUser,
  lenaUser,
  mariaUser,
  outsiderUser,
  startChat,
} from './fixture.ts';

const running: ChatHarness[] = [];

afterEach(async () => {
  for (const chat of running.splice(0)) await chat.stop();
});

async function startWithPendingApproval(setup: ChatSetup = {}, count = 1): Promise<ChatHarness> {
  const chat = await startChat(setup);
  running.push(chat);
  await chat.startBot();
  await chat.untilApprovalRequested(count);
  return chat;
}

test('after an approval in Slack, the agent acts once and the same message shows the outcome', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  expect(messageTextOf(card)).toContain('WAITING');

  await chat.slack.click(card, 'approve', mariaUser);
  await chat.settled();
  expect(chat.effects()).toEqual([]);
  await chat.slack.submit(mariaUser, { number: incidentNumberIn(card.text), note: 'go' });
  await chat.settled();
  await chat.runForMs(300_000);

  expect(chat.effects()).toEqual(['instance.restart worker-3']);
  expect(chat.cardsOf('worker-3')).toEqual([card]);
  expect(messageTextOf(card)).toContain('SUCCEEDED');
  expect(messageTextOf(card)).toContain('@U0MARIA');
  expect(buttonOf(card, 'approve')).toBeNull();
  expect(chat.problems).toEqual([]);
});

test('a click after a bot restart still resolves to its approval request', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  const posted = chat.slack.messages.length;
  await chat.startBot();
  expect(chat.slack.messages).toHaveLength(posted);

  await chat.answer('approve', card, mariaUser);
  await chat.runForMs(300_000);

  expect(chat.effects()).toEqual(['instance.restart worker-3']);
  expect(messageTextOf(card)).toContain('SUCCEEDED');
});

test('a form that was open during a restart can still be sent', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  await chat.slack.click(card, 'approve', mariaUser);
  await chat.settled();
  await chat.startBot();

  await chat.slack.submit(mariaUser, { number: incidentNumberIn(card.text) });
  await chat.settled();
  await chat.runForMs(300_000);

  expect(chat.effects()).toEqual(['instance.restart worker-3']);
});

test('a double click and a form sent twice act once', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  await Promise.all([chat.slack.click(card, 'approve', mariaUser), chat.slack.click(card, 'approve', mariaUser)]);
  await chat.settled();
  const send = () => chat.slack.submit(mariaUser, { number: incidentNumberIn(card.text) });
  await Promise.all([send(), send()]);
  await chat.settled();
  await chat.runForMs(300_000);

  expect(chat.answers()).toEqual(['approve slack:U0MARIA']);
  expect(chat.effects()).toEqual(['instance.restart worker-3']);
});

test('of two simultaneous approvals one counts, and the other approver is notified', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  await Promise.all([chat.slack.click(card, 'approve', mariaUser), chat.slack.click(card, 'approve', ivoUser)]);
  await chat.settled();
  const number = incidentNumberIn(card.text);
  await Promise.all([chat.slack.submit(mariaUser, { number }), chat.slack.submit(ivoUser, { number })]);
  await chat.settled();
  await chat.runForMs(300_000);

  expect(chat.answers()).toHaveLength(1);
  expect(chat.effects()).toEqual(['instance.restart worker-3']);
  const rejectedUserId = chat.answers()[0] === 'approve slack:U0MARIA' ? ivoUser.id : mariaUser.id;
  expect(chat.slack.ephemerals).toEqual([
    { user: rejectedUserId, text: expect.stringContaining('the approval request is closed. Nothing happened') },
  ]);
});

test('if two approvals are required, the message names both approvers', async () => {
  const chat = await startWithPendingApproval({ need: 2 });
  const card = chat.pendingCard();
  await chat.answer('approve', card, mariaUser);
  await chat.runForMs(6_000);
  expect(messageTextOf(card)).toContain('1 of 2');
  expect(chat.effects()).toEqual([]);

  await chat.answer('approve', card, ivoUser);
  await chat.runForMs(300_000);
  expect(chat.effects()).toEqual(['instance.restart worker-3']);
  expect(messageTextOf(card)).toContain('@U0IVO');
});

test('a click on an expired approval request gets a reply, and nothing runs', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  const button = buttonOf(card, 'approve')!;
  await chat.runForMs(5 * 60_000);

  await chat.slack.clickValue(card, button, mariaUser);
  await chat.settled();

  expect(chat.slack.ephemerals).toEqual([
    { user: mariaUser.id, text: expect.stringMatching(/is (expired|superseded); nothing ran/) },
  ]);
  expect(chat.slack.views).toEqual([]);
  expect(chat.effects()).toEqual([]);
});

test('a click on an unknown button gets an explanatory reply', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  await chat.slack.clickValue(card, { ...buttonOf(card, 'approve'), value: 'forged-token' }, mariaUser);
  await chat.settled();
  expect(chat.slack.ephemerals).toEqual([{ user: mariaUser.id, text: 'This button has expired; nothing ran.' }]);
});

test("an outsider with an approver's name is refused in a private message", async () => {
  const chat = await startWithPendingApproval();
  await chat.answer('approve', chat.pendingCard(), outsiderUser);

  expect(chat.answers()).toEqual([]);
  expect(chat.effects()).toEqual([]);
  expect(chat.slack.ephemerals).toEqual([
    { user: outsiderUser.id, text: expect.stringContaining('You are not in oncall. Nothing happened') },
  ]);
});

test('a user may approve while Slack lists them in the user group', async () => {
  const chat = await startWithPendingApproval();
  await chat.answer('approve', chat.pendingCard(), lenaUser);
  expect(chat.answers()).toEqual([]);

  chat.slack.groups.set('S0ONCALL', [lenaUser.id]);
  await chat.slack.mention({ user: lenaUser.id }, `approve ${incidentNumberIn(chat.pendingCard().text)}`);
  await chat.settled();
  expect(chat.answers()).toEqual(['approve slack:U0LENA']);
});

test('an unreadable user group authorizes no user', async () => {
  const chat = await startWithPendingApproval();
  chat.slack.groups.delete('S0ONCALL');
  await chat.answer('approve', chat.pendingCard(), lenaUser);
  expect(chat.answers()).toEqual([]);
  expect(chat.problems).toEqual(['usergroups.users.list S0ONCALL: no_such_subteam']);
});

test('the wrong number keeps the form open and asks again', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  await chat.slack.click(card, 'approve', mariaUser);
  await chat.settled();
  const answer = await chat.slack.submit(mariaUser, { number: '9999' });
  await chat.settled();
  expect(answer).toEqual({
    response_action: 'errors',
    errors: { number: `type INC-${incidentNumberIn(card.text)} to confirm` },
  });
  expect(chat.answers()).toEqual([]);
});

test('with several approval requests, an answer applies only to the clicked one', async () => {
  const faults =
    '[{ at: 2m, kind: instance-crash, target: worker-1 }, { at: 12m, kind: instance-crash, target: worker-2 }, { at: 22m, kind: instance-crash, target: worker-3 }]';
  const chat = await startWithPendingApproval({ faults }, 1);
  const first = chat.pendingCard();
  const old = buttonOf(first, 'approve')!;
  await chat.runForMs(10 * 60_000);
  await chat.untilApprovalRequested();
  await chat.slack.clickValue(first, old, mariaUser);
  await chat.settled();
  expect(chat.slack.views).toEqual([]);
  const targets = new Set(messageTextOf(chat.pendingCard()).match(/(?<=Restart [^(]*)worker-\d/g));

  await chat.answer('approve', chat.pendingCard(), mariaUser);
  await chat.runForMs(60_000);
  expect(chat.effects()).toEqual([...targets].map((target) => `instance.restart ${target}`));
});

test('a deleted message is reposted, and its thread continues under the new message', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  chat.slack.deleteMessage(card);
  await chat.slack.mention({ user: mariaUser.id }, `approve ${incidentNumberIn(card.text)}`);
  await chat.settled();
  await chat.runForMs(300_000);

  const [again, ...more] = chat.cardsOf('worker-3');
  expect(more).toEqual([]);
  expect(again!.ts).not.toBe(card.ts);
  expect(messageTextOf(again!)).toContain('SUCCEEDED');
  expect(
    chat.slack
      .thread(again!)
      .map(({ text }) => text)
      .join(),
  ).toContain('succeeded');
  // No thread reply ends up as a top-level message in the channel.
  expect(chat.slack.cards().every(({ text }) => text.includes('SEV'))).toBe(true);
});

test('a bot removed from its channel reports the problem, and catches up when it is added again', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  chat.slack.joined.delete(card.channel);
  await chat.answer('approve', card, mariaUser);
  await chat.runForMs(300_000);
  expect(chat.problems).toContain('not_in_channel');
  expect(chat.effects()).toEqual(['instance.restart worker-3']);

  chat.slack.joined.add(card.channel);
  await chat.runForMs(120_000);
  expect(messageTextOf(card)).toContain('SUCCEEDED');
});

test('a click older than five minutes is rejected', async () => {
  const chat = await startWithPendingApproval();
  await chat.slack.click(chat.pendingCard(), 'approve', mariaUser, { atMs: chat.nowMs - 301_000 });
  await chat.slack.mention({ user: mariaUser.id }, `approve ${incidentNumberIn(chat.pendingCard().text)}`, {
    atMs: chat.nowMs - 301_000,
  });
  await chat.settled();
  expect(chat.slack.views).toEqual([]);
  expect(chat.answers()).toEqual([]);
  expect(chat.slack.ephemerals.map(({ text }) => text)).toEqual(
    Array(2).fill('That was more than 5 minutes ago; nothing ran.'),
  );
});

test('rejects write commands outside the listed channels, but allows reads', async () => {
  const chat = await startWithPendingApproval();
  await chat.slack.click(chat.pendingCard(), 'approve', mariaUser, { channel: 'C0RANDOM' });
  await chat.slack.mention({ user: mariaUser.id }, 'pause because deploy', { channel: 'C0RANDOM' });
  await chat.slack.mention({ user: outsiderUser.id }, 'status', { channel: 'C0RANDOM' });
  await chat.settled();
  expect(chat.slack.ephemerals.map(({ text }) => text)).toEqual(
    Array(2).fill('Nothing can be changed from this channel; nothing ran.'),
  );
  expect(chat.slack.messages.at(-1)!.text).toContain('1 waiting for an operator');
});

test('ignores an approval from another bot', async () => {
  const chat = await startWithPendingApproval();
  await chat.slack.mention(
    { user: mariaUser.id, bot_id: 'B0OTHER' },
    `approve ${incidentNumberIn(chat.pendingCard().text)}`,
  );
  await chat.settled();
  expect(chat.answers()).toEqual([]);
});

test('after a 429, sends nothing until Retry-After has passed, and loses no update', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  chat.slack.tooFast.set('chat.update', 1);
  await chat.slack.mention({ user: mariaUser.id }, `reject ${incidentNumberIn(card.text)} deploy first`);
  await chat.settled();
  await chat.runForMs(6_000);
  const callsAt429 = chat.slack.calls.length;
  await chat.runForMs(18_000);
  expect(chat.slack.calls).toHaveLength(callsAt429);

  await chat.runForMs(12_000);
  expect(messageTextOf(card)).toContain('REJECTED');
  expect(messageTextOf(card)).toContain('"deploy first"');
});

test('one message is edited at most once in three seconds', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  await chat.runForMs(3_000);
  const { edits } = card;
  await chat.slack.mention({ user: mariaUser.id }, `own ${incidentNumberIn(card.text)}`);
  await chat.slack.mention({ user: ivoUser.id }, `own ${incidentNumberIn(card.text)}`);
  await chat.settled();
  expect(card.edits - edits).toBeLessThanOrEqual(1);
  // The agent may have edited the message just before; each of the two owner changes then waits one interval.
  await chat.runForMs(3_000);
  await chat.runForMs(3_000);
  expect(messageTextOf(card)).toContain(`@${ivoUser.id}`);
});

test('a closed approval request loses its buttons immediately, bypassing the edit throttle', async () => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  await chat.runForMs(3_000);
  await chat.slack.mention({ user: mariaUser.id }, `own ${incidentNumberIn(card.text)}`);
  await chat.settled();
  expect(buttonOf(card, 'approve')).not.toBeNull();
  await chat.slack.mention({ user: ivoUser.id }, `reject ${incidentNumberIn(card.text)}`);
  await chat.settled();
  expect(buttonOf(card, 'approve')).toBeNull();
  expect(messageTextOf(card)).toContain('REJECTED');
});

test('accepts reject as an alias of deny', async () => {
  const chat = await startWithPendingApproval();
  await chat.slack.mention({ user: mariaUser.id }, `reject ${incidentNumberIn(chat.pendingCard().text)} deploy first`);
  await chat.settled();
  expect(chat.answers()).toEqual(['deny slack:U0MARIA']);
});

test.each([
  { isSilenced: false, where: 'also in the channel' },
  { isSilenced: true, where: 'in its thread alone' },
])('a rise in severity is posted $where (silenced: $isSilenced)', async ({ isSilenced }) => {
  const chat = await startWithPendingApproval();
  const card = chat.pendingCard();
  const incidentId: IncidentId = `INC-${incidentNumberIn(card.text)}`;
  const { agentApi, rows } = chat.parts;
  const silence = { type: 'silence', incidentId, forMs: 3_600_000, why: 'known' } as const;
  const user = { id: 'slack:U0MARIA', via: 'slack' } as const;
  if (isSilenced)
    expect(await agentApi.submit({ idempotencyKey: 'k', person: user, command: silence })).toMatchObject({ ok: true });
  await chat.runForMs(6_000);
  expect(messageTextOf(card).includes('Muted')).toBe(isSilenced);

  const grown = { ...agentApi.knowledge().incidents.get(incidentId)!, severity: 2, atMs: chat.nowMs } as const;
  const row = { ...rows.at(-1)!, seq: rows.length + 1, atMs: chat.nowMs, record: grown };
  rows.push(row);
  agentApi.emitRow(row);
  await chat.settled();
  const posted = chat.slack.thread(card).find(({ text }) => text.includes('is now severity 2'));
  expect(posted?.broadcast).toBe(!isSilenced);
});

test('every Slack API call that the bot makes is valid', async () => {
  const chat = await startWithPendingApproval();
  await chat.slack.click(chat.pendingCard(), 'details', outsiderUser);
  for (const command of [
    'status',
    'inc 1',
    'why 1',
    'forecast',
    'impact worker-1',
    'policy',
    'report',
    'help',
    'hello',
  ]) {
    await chat.slack.mention({ user: outsiderUser.id }, command);
  }
  await chat.answer('deny', chat.pendingCard(), ivoUser);
  await chat.runForMs(30_000);
  expect(chat.slack.calls.filter(({ answer }) => answer.ok !== true)).toEqual([]);
});
