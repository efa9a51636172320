import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { link, receiverOf, withLink } from '../fixtures/notifiers/receivers.ts';
import { CorporateNetwork } from '../net/corporate-network.ts';
import { canRun } from '../servers/availability.ts';

interface Mail {
  readonly to: string[];
  readonly isEncrypted: boolean;
  readonly headers: Record<string, string>;
  readonly text: string;
}

async function listening(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

describe.runIf(canRun('smtp', 'openssl'))('e-mail, through a real SMTP server', () => {
  let company: CorporateNetwork;
  beforeAll(async () => {
    company = await CorporateNetwork.start();
  });
  afterAll(() => company.close());

  async function startSmtp(tls: 'starttls' | 'implicit' | 'none') {
    const script = join(import.meta.dirname, '../servers/smtp-server.py');
    const server = spawn('/usr/bin/python3', [script, tls, company.folder], { stdio: ['ignore', 'pipe', 'ignore'] });
    onTestFinished(() => void server.kill());
    const lines = createInterface(server.stdout)[Symbol.asyncIterator]();
    const next = async () => JSON.parse(String((await lines.next()).value));
    const port: number = await next();
    const login = tls === 'none' ? {} : { user: 'agent', passwordFile: company.write('password', 'right\n') };
    const settings = { host: '127.0.0.1', port, tls, caFile: company.path('ca.pem'), ...login };
    const addresses = { from: 'Homeostat <agent@example.org>', to: 'oncall@example.org' };
    const receiver = (changes: object = {}) => receiverOf({ email: { ...settings, ...addresses, ...changes } });
    return { port, receiver, nextMail: (): Promise<Mail> => next() };
  }

  test.each(['starttls', 'implicit', 'none'] as const)('with tls: %s, only the page is delivered', async (tls) => {
    const { receiver, nextMail } = await startSmtp(tls);
    expect(await receiver().check()).toMatchObject({ result: 'ok' });
    expect(await receiver().send({ title: '주문 실패 💥', text: '첫 줄\n.\nlast', ...withLink })).toMatchObject({
      delivered: true,
    });
    expect(await nextMail()).toMatchObject({
      to: ['oncall@example.org'],
      isEncrypted: tls !== 'none',
      headers: { subject: '[lab] SEV1 주문 실패 💥', importance: 'High', 'auto-submitted': 'auto-generated' },
      text: `첫 줄\n.\nlast\n\n${link}\n`,
    });
  });

  test('telemetry adds no header, recipient or markup', async () => {
    const { receiver, nextMail } = await startSmtp('none');
    await receiver().send({ title: 'a\r\nBcc: other@example.org =?UTF-8?B?T0s=?=', text: '<b>bold</b>' });
    const { to, headers, text } = await nextMail();
    expect([to, headers.bcc, text]).toEqual([['oncall@example.org'], undefined, '<b>bold</b>\n']);
    expect(headers.subject).toContain('Bcc: other@example.org = ?UTF-8?B?T0s');
    expect(headers['content-type']).toMatch(/^text\/plain/);
  });

  test('an escalation adds the group’s addresses, a retry keeps its id, and the resolve joins the thread', async () => {
    const { receiver, nextMail } = await startSmtp('none');
    const { send } = receiver({ groups: { platform: ['lead@example.org'], other: 'other@example.org' } });
    const page = { id: 'N-1', key: 'INC-0007-1', rung: 2, to: [{ group: 'platform', users: [] }] };
    for (const note of [page, page, { id: 'N-2', key: page.key, kind: 'resolve' as const }]) await send(note);
    const [first, retry, resolve] = [await nextMail(), await nextMail(), await nextMail()];
    expect(first.to).toEqual(['oncall@example.org', 'lead@example.org']);
    expect(retry.headers['message-id']).toBe(first.headers['message-id']);
    expect(resolve.headers['message-id']).not.toBe(first.headers['message-id']);
    expect(first.headers.references).toMatch(/^<\w+@/);
    expect(resolve.headers.references).toBe(first.headers.references);
    expect(resolve.headers.subject).not.toContain('SEV');
  });

  test.each([
    ['unknown@example.org', { delivered: false, permanent: true, detail: expect.stringContaining('550') }],
    ['greylisted@example.org', { delivered: false, permanent: false, detail: expect.stringContaining('451') }],
    [['unknown@example.org', 'a@example.org'], { delivered: true, detail: expect.stringContaining('unknown@') }],
  ])('a page to %j ends as %j', async (to, result) => {
    expect(await (await startSmtp('none')).receiver({ to }).send()).toMatchObject(result);
  });

  test('a page is retried for a deferred recipient, and not for one who has it', async () => {
    const { receiver, nextMail } = await startSmtp('none');
    const { send } = receiver({ to: ['greylisted@example.org', 'a@example.org'] });
    expect(await send({ id: 'first' })).toMatchObject({ delivered: false, permanent: false });
    expect(await send({ id: 'first' })).toMatchObject({ delivered: false, detail: expect.stringContaining('451') });
    await send({ id: 'second', title: 'Another page' });
    const [first, next] = [await nextMail(), await nextMail()];
    expect([first.to, next.headers.subject]).toEqual([['a@example.org'], expect.stringContaining('Another page')]);
  });

  test('the login can use a variable or an OAuth token', async () => {
    const { receiver } = await startSmtp('starttls');
    vi.stubEnv('SMTP_PASSWORD', 'right');
    onTestFinished(() => void vi.unstubAllEnvs());
    const tokenUrl = await company.serve((_, response) => response.end('{"access_token":"right"}'));
    const oauth2 = { tokenUrl, clientId: 'agent', clientSecretFile: company.write('client', 'client-secret') };
    for (const login of [{ passwordEnv: 'SMTP_PASSWORD' }, { oauth2 }])
      expect(await receiver({ passwordFile: undefined, ...login }).send()).toMatchObject({ delivered: true });
  });

  test('doctor names the key to correct, and never the password', async () => {
    const { receiver } = await startSmtp('starttls');
    const wrong = { passwordFile: company.write('wrong', 'wrong-secret') };
    for (const [changes, key] of [
      [wrong, 'passwordFile'],
      [{ passwordFile: company.path('missing') }, 'passwordFile'],
      [{ caFile: undefined }, 'caFile'],
      [{ tls: 'implicit' }, 'tls'],
      [{ port: company.closedPort }, 'port'],
    ] as const) {
      const finding = await receiver(changes).check();
      expect.soft(finding, key).toMatchObject({ result: 'FAIL', fix: expect.stringContaining(`notify.email.${key}`) });
      expect(JSON.stringify(finding)).not.toContain('wrong-secret');
    }
    expect(await receiver({ tls: 'none' }).check()).toMatchObject({ result: 'WARN', fix: 'correct notify.email.tls' });
    expect(await receiver(wrong).send()).toMatchObject({ delivered: false, permanent: true });
  });

  test('by default, nothing is sent to a server without STARTTLS', async () => {
    const { send, check } = (await startSmtp('none')).receiver({ tls: undefined });
    expect(await send()).toMatchObject({ delivered: false, detail: expect.stringContaining('STARTTLS') });
    expect(await check()).toMatchObject({ result: 'FAIL', fix: expect.stringContaining('notify.email.tls') });
  });

  test('a proxy tunnels the session, and the certificate is checked against the server’s name', async () => {
    const { receiver, port } = await startSmtp('starttls');
    const proxy = createHttpServer().on('connect', (_, client) => {
      const server = connect(port, '127.0.0.1').on('error', () => client.destroy());
      client.on('error', () => server.destroy());
      // The greeting arrives in the same packet as the proxy's answer, as it can on a real network.
      server.once('data', (greeting) => {
        client.write(`HTTP/1.1 200 OK\r\n\r\n${greeting}`);
        client.pipe(server).pipe(client);
      });
    });
    const through = { proxy: `http://127.0.0.1:${await listening(proxy)}` };
    expect(await receiver({ ...through, host: 'mail.corp.test' }).send()).toMatchObject({ delivered: true });
    expect(await receiver({ ...through, host: 'mail.other.test' }).send()).toMatchObject({
      delivered: false,
      detail: expect.stringContaining('ALTNAME'),
    });
  });

  test('a server that never greets is given up on, and tried again', async () => {
    const port = await listening(createServer((socket) => socket.resume()));
    const email = { host: '127.0.0.1', port, from: 'a@example.org', to: 'b@example.org', timeout: '200ms' };
    expect(await receiverOf({ email }).send()).toMatchObject({ delivered: false, permanent: false });
  });
});
