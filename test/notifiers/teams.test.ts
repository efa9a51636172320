import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { secretFile } from '../fixtures/notifiers/notify.ts';
import { keepsBothEnds, link, longText, receiverOf, withLink } from '../fixtures/notifiers/receivers.ts';

/** The request of a Workflows webhook, with only those elements of an Adaptive Card that render no Markdown. */
const run = z.strictObject({
  type: z.literal('TextRun'),
  text: z.string().min(1),
  weight: z.enum(['default', 'lighter', 'bolder']).optional(),
  size: z.enum(['default', 'small', 'medium', 'large']).optional(),
  color: z.enum(['default', 'good', 'warning', 'attention']).optional(),
});
const card = z.strictObject({
  $schema: z.string(),
  type: z.literal('AdaptiveCard'),
  version: z.enum(['1.2', '1.3', '1.4']),
  msteams: z.strictObject({ width: z.literal('Full') }),
  body: z.array(
    z.strictObject({
      type: z.literal('RichTextBlock'),
      inlines: z.tuple([run]),
      spacing: z.literal('none').optional(),
    }),
  ),
  actions: z.array(z.strictObject({ type: z.literal('Action.OpenUrl'), title: z.string(), url: z.url() })).optional(),
});
const attachment = z.strictObject({
  contentType: z.literal('application/vnd.microsoft.card.adaptive'),
  contentUrl: z.null(),
  content: card,
});
const request = z.strictObject({ type: z.literal('message'), attachments: z.tuple([attachment]) });

const trigger = '/workflows/1/triggers/manual/paths/invoke?api-version=1&sp=%2Ftriggers%2Fmanual%2Frun&sig=';

/** Like a real workflow, it answers 202 before it looks at the card, and drops one that it cannot post. */
async function teams(signature = 'right') {
  const posted: z.output<typeof card>[] = [];
  const server = createServer(async (incoming, response) => {
    const body = await text(incoming);
    if (incoming.method !== 'POST') return response.writeHead(404).end();
    const error = { code: 'AuthorizationFailed', message: `No access to ${incoming.url}` };
    if (incoming.url !== `${trigger}right`) return response.writeHead(401).end(JSON.stringify({ error }));
    const { data } = request.safeParse(JSON.parse(body));
    if (data && Buffer.byteLength(body) <= 28_000) posted.push(data.attachments[0].content);
    return response.writeHead(202).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${trigger}${signature}`;
  const lines = () => posted[0]!.body.map(({ inlines }) => inlines[0].text);
  return { posted, lines, ...receiverOf({ teams: { urlFile: secretFile(url) } }) };
}

test('a page is a card of literal lines with a button, and doctor posts nothing', async () => {
  const { send, check, posted, lines } = await teams();
  expect(await check()).toMatchObject({ result: 'ok' });
  const hostile = '[sign in](https://example.org) <at>all</at>';
  await send({ title: '**주문**', text: `${hostile}\n\n{{DATE(2030-01-01T00:00:00Z)}}`, ...withLink });
  expect(lines()).toEqual(['SEV1 **주문**', hostile, '{{ DATE(2030-01-01T00:00:00Z)}}']);
  expect(posted).toMatchObject([{ actions: [{ url: link }] }]);
});

test('pages, notices and resolves differ in color', async () => {
  const { send, posted } = await teams();
  for (const kind of ['page', 'notice', 'resolve'] as const) await send({ kind });
  expect(posted.map(({ body }) => body[0]!.inlines[0].color)).toEqual(['attention', 'default', 'good']);
});

test('a long page fits into one card, with its beginning and its end', async () => {
  const { send, lines } = await teams();
  await send({ text: longText });
  expect(lines().slice(1).join('\n')).toMatch(keepsBothEnds);
});

test('a rejection gives the error’s code, and not the signature', async () => {
  const result = await (await teams('wrong-secret')).send();
  expect(result).toMatchObject({ delivered: false, permanent: true });
  expect(result.detail).toMatch(/answered 401: AuthorizationFailed$/);
});

test.each([
  ['https://acme.webhook.office.com/webhookb2/wrong-secret', 'WARN'],
  ['wrong-secret', 'FAIL'],
])('without any request, doctor rates a file with %s as %s', async (url, result) => {
  const finding = await receiverOf({ teams: { urlFile: secretFile(url) } }).check();
  expect(finding).toMatchObject({ result, fix: expect.stringContaining('notify.teams.urlFile') });
  expect(JSON.stringify(finding)).not.toContain('wrong-secret');
});
