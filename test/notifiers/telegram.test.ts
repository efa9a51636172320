import { expect, onTestFinished, test, vi } from 'vitest';
import { secretFile } from '../fixtures/notifiers/notify.ts';
import { keepsBothEnds, link, longText, receiverOf, withLink } from '../fixtures/notifiers/receivers.ts';
import { type StrictEndpoint, strictServer } from '../fixtures/notifiers/strict-server.ts';

const token = '123456:AAH-telegram_test';
const [chatId, movedChatId, floodedChatId] = [-1001234567890, -55, -66];

interface Sent {
  readonly text: string;
  readonly entities: readonly { type: string; offset: number; length: number }[];
}

const rejection = (status: number, description: string, parameters?: object) =>
  [status, { ok: false, error_code: status, description, parameters }] as const;

/** The rules of https://core.telegram.org/bots/api for `sendMessage` and `getChat`. */
const answer: StrictEndpoint['answer'] = ({ path, given }) => {
  if (!path.startsWith(`/bot${token}/`)) return rejection(401, `Unauthorized: ${path}`);
  if (given.chat_id === movedChatId)
    return rejection(400, 'Bad Request: group chat was upgraded to a supergroup chat', { migrate_to_chat_id: chatId });
  if (given.chat_id === floodedChatId) return rejection(429, 'Too Many Requests: retry after 17', { retry_after: 17 });
  if (given.chat_id !== chatId) return rejection(400, 'Bad Request: chat not found');
  const { text = '', entities = [] } = given as Partial<Sent>;
  if (text.length > 4_096) return rejection(400, 'Bad Request: message is too long');
  if (!text.isWellFormed()) return rejection(400, 'Bad Request: text must be encoded in UTF-8');
  if (entities.some(({ offset, length }) => length < 1 || offset + length > text.length))
    return rejection(400, "Bad Request: can't parse entities");
  return [200, { ok: true, result: {} }];
};

async function telegram(settings: object = {}) {
  const optional = ['entities?', 'message_thread_id?', 'link_preview_options?', 'disable_notification?'];
  const { url, got } = await strictServer([
    { method: 'POST', path: /\/sendMessage$/, fields: ['chat_id', 'text', ...optional], answer },
    { method: 'POST', path: /\/getChat$/, fields: ['chat_id'], answer },
  ]);
  return { got, ...receiverOf({ telegram: { apiUrl: url, botTokenFile: secretFile(token), chatId, ...settings } }) };
}

function codeSpansOf(sent: unknown): string[] {
  const { text, entities } = sent as Sent;
  const code = entities.filter(({ type }) => type === 'code' || type === 'pre');
  return code.map(({ offset, length }) => text.slice(offset, offset + length));
}

test('all telemetry is sent as code, in which Telegram finds no mention, command or link', async () => {
  const { send, got } = await telegram({ threadId: 7 });
  const [title, text] = ['💥 @admin *fails*', '/stop <a href="https://example.org">주문</a>\n``` @all'];
  expect(await send({ title, text: `${text}\nWeb UI: ${link}`, link })).toMatchObject({ delivered: true });
  expect(codeSpansOf(got[0]!.given)).toEqual([`SEV1 ${title}`, text]);
  expect(got[0]!.given).toMatchObject({
    text: `🚨 SEV1 ${title}\n${text}\n${link}`,
    message_thread_id: 7,
    disable_notification: false,
    link_preview_options: { is_disabled: true },
  });
});

test.each(['notice', 'resolve'] as const)('a %s is silent, and needs no text', async (kind) => {
  const { send, got } = await telegram();
  await send({ kind, text: '' });
  expect(got).toMatchObject([{ given: { disable_notification: true, text: expect.not.stringContaining('SEV') } }]);
});

test('a long page is one message that keeps its beginning, its end and its link', async () => {
  const { send, got } = await telegram();
  expect(await send({ title: '💥'.repeat(999), text: longText, ...withLink })).toMatchObject({ delivered: true });
  expect(codeSpansOf(got[0]!.given)[1]).toMatch(keepsBothEnds);
  expect(String(got[0]!.given.text).endsWith(link)).toBe(true);
});

test('a rate limit is waited out for as long as `retry_after` says', async () => {
  const { send, check } = await telegram({ chatId: floodedChatId });
  expect(await send()).toMatchObject({ delivered: false, permanent: false, retryAfterMs: 17_000 });
  expect(await check()).toMatchObject({ result: 'WARN' });
});

test('a group that became a supergroup still gets its page, and doctor gives the new id', async () => {
  const { send, check, got } = await telegram({ chatId: movedChatId });
  expect(await send()).toMatchObject({ delivered: true });
  expect(got).toMatchObject([{ given: { chat_id: chatId } }]);
  expect(await check()).toMatchObject({ result: 'WARN', fix: expect.stringContaining(String(chatId)) });
});

test('the token can come from a variable, and doctor sends no message', async () => {
  vi.stubEnv('BOT', token);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { check, got } = await telegram({ botTokenFile: undefined, botTokenEnv: 'BOT' });
  expect(await check()).toMatchObject({ result: 'ok' });
  expect(got).toMatchObject([{ what: expect.stringContaining('getChat') }]);
});

test.each([
  ['botTokenFile', () => ({ botTokenFile: secretFile('1:wrong-secret') })],
  ['botTokenFile', () => ({ botTokenFile: secretFile('wrong-secret/../other') })],
  ['botTokenEnv', () => ({ botTokenFile: undefined, botTokenEnv: 'HOMEOSTAT_TEST_UNSET' })],
  ['chatId', () => ({ chatId: '@other' })],
])('doctor names a wrong %s, and no result shows the token: %#', async (key, settings) => {
  const { send, check } = await telegram(settings());
  const results = [await send(), await check()];
  expect(results).toMatchObject([
    { delivered: false },
    { result: 'FAIL', fix: expect.stringContaining(`notify.telegram.${key}`) },
  ]);
  expect(JSON.stringify(results)).not.toMatch(/wrong-secret|AAH/);
});
