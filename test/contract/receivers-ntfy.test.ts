import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { secretFile } from '../fixtures/notifiers/notify.ts';
import { keepsBothEnds, link, longText, receiverOf, withLink } from '../fixtures/notifiers/receivers.ts';
import { canRun } from '../servers/availability.ts';
import { until } from '../servers/until.ts';

describe.runIf(canRun('ntfy'))('ntfy, with the real server', () => {
  let [folder, url, token] = ['', '', ''];
  let server: ChildProcess;

  // Anyone may use the topics `open-*`. The user `agent` may only write to `private`, which anyone may read.
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'homeostat-ntfy-'));
    const free = createServer().listen(0, '127.0.0.1');
    await once(free, 'listening');
    const address = `127.0.0.1:${(free.address() as AddressInfo).port}`;
    await once(free.close(), 'close');
    url = `http://${address}`;
    const config = join(folder, 'server.yml');
    const settings = {
      'listen-http': address,
      'auth-file': join(folder, 'auth.db'),
      'auth-default-access': 'deny-all',
    };
    writeFileSync(config, JSON.stringify(settings));
    const env = { ...process.env, NTFY_CONFIG_FILE: config, NTFY_PASSWORD: 'right' };
    server = spawn('ntfy', ['serve'], { env, stdio: 'ignore' });
    await until('ntfy', async () => (await fetch(`${url}/v1/health`)).ok);
    const ntfy = (line: string) => execFileSync('sh', ['-c', `ntfy ${line} 2>&1`], { env, encoding: 'utf8' });
    ntfy('user add agent');
    for (const rule of ['everyone "open-*" rw', 'everyone private read', 'agent private write']) ntfy(`access ${rule}`);
    token = /tk_\w+/.exec(ntfy('token add agent'))![0];
  }, 120_000);
  afterAll(async () => {
    server.kill();
    await once(server, 'exit');
    rmSync(folder, { recursive: true });
  });

  /** What a subscriber of the topic gets. */
  async function messagesOf(topic: string) {
    const lines = (await (await fetch(`${url}/${topic}/json?poll=1`)).text()).split('\n');
    return lines.filter(Boolean).map((line) => JSON.parse(line));
  }

  test('pages are loud by severity, notices and resolves are silent, and doctor publishes nothing', async () => {
    const { send, check } = receiverOf({ ntfy: { url: `${url}/open-kinds` } });
    expect(await check()).toMatchObject({ result: 'ok' });
    await send({ title: '주문 실패 💥', text: '첫 줄\n**second** {{.x}}', ...withLink });
    await send({ severity: 2, title: 'down', rung: 2, to: [{ group: 'platform' }] });
    await send({ severity: 4, title: 'a\r\nX-Priority: 5 =?UTF-8?B?T0s=?=' });
    await send({ kind: 'notice', title: 'repaired' });
    await send({ kind: 'resolve', title: 'Resolved: down' });
    const messages = await messagesOf('open-kinds');
    expect(messages).toMatchObject([
      { priority: 5, title: 'SEV1 주문 실패 💥', message: '첫 줄\n**second** {{.x}}', click: link },
      { priority: 4, title: 'SEV2 [platform] down' },
      { priority: 3, title: expect.stringContaining('a X-Priority: 5 = ?UTF-8?B?T0s') },
      { priority: 2, title: 'repaired' },
      { priority: 2, title: 'Resolved: down', tags: ['white_check_mark'] },
    ]);
    expect(messages[0].content_type).toBeUndefined();
  });

  test('a long page stays a message, with its beginning and its end', async () => {
    const { send } = receiverOf({ ntfy: { urlFile: secretFile(`${url}/open-long/`) } });
    expect(await send({ title: '💥'.repeat(999), text: longText })).toMatchObject({ delivered: true });
    expect(await messagesOf('open-long')).toMatchObject([{ message: expect.stringMatching(keepsBothEnds) }]);
  });

  test('a protected topic takes a password, or a token from a file or a variable', async () => {
    vi.stubEnv('NTFY_TOKEN_OF_AGENT', token);
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const login of [
      { user: 'agent', passwordFile: secretFile('right') },
      { tokenFile: secretFile(token) },
      { tokenEnv: 'NTFY_TOKEN_OF_AGENT' },
    ]) {
      const { send, check } = receiverOf({ ntfy: { url: `${url}/private`, ...login } });
      expect([await check(), await send()]).toMatchObject([{ result: 'ok' }, { delivered: true }]);
    }
    expect(await messagesOf('private')).toHaveLength(3);
  });

  test.each([
    [null, '403'],
    ['tk_wrongwrongwrongwrongwrongwron', '401'],
  ])('with the token %s, the page fails for good with %s, and no secret is shown', async (wrong, status) => {
    const { send, check } = receiverOf({
      ntfy: { url: `${url}/private`, ...(wrong && { tokenFile: secretFile(wrong) }) },
    });
    const results = [await send(), await check()];
    expect(results).toMatchObject([
      { delivered: false, permanent: true, detail: expect.stringContaining(status) },
      { result: 'FAIL', fix: expect.stringContaining('notify.ntfy.tokenFile') },
    ]);
    expect(JSON.stringify(results)).not.toMatch(/private|tk_/);
  });
});
