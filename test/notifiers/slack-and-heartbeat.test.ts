import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { startHeartbeat } from '../../notifiers/heartbeat.ts';
import { slackNotifier } from '../../notifiers/slack-notifier.ts';
import { botToken, channel, type FakeMessage, FakeSlack } from '../fixtures/slack/fake-slack.ts';

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

function tokenFile(token: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-page-'));
  ends.push(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'token');
  writeFileSync(file, `${token}\n`);
  return file;
}

async function slack() {
  const fake = await FakeSlack.start(() => 0);
  ends.push(() => fake.stop());
  return fake;
}

const note = {
  severity: 2,
  title: 'quorum <!channel> at risk',
  text: 'a & b',
  incidentId: 'INC-3',
  decisionId: 'D-7',
  reason: null,
} as const;

function page(slackApiUrl: string, botTokenFile: string, to = channel): Promise<[boolean, string]> {
  const notifier = slackNotifier({ slackApiUrl, botTokenFile, channel: to });
  return new Promise((resolve) => notifier.notify(note, (delivered, detail) => resolve([delivered, detail])));
}

test('a page is posted to the Slack channel, with mentions in its text escaped', async () => {
  const fake = await slack();
  expect(await page(fake.url, tokenFile(botToken))).toEqual([true, 'accepted by Slack']);
  expect(fake.messages.map(({ channel, text }) => [channel, text])).toEqual([
    [channel, 'SEV2 quorum &lt;!channel&gt; at risk\na &amp; b\nINC-3 D-7'],
  ]);
});

test('a page mentions the paged group, but no user named in its text', async () => {
  const fake = await slack();
  const notifier = slackNotifier({ slackApiUrl: fake.url, botTokenFile: tokenFile(botToken), channel });
  const to = [{ group: 'oncall', slackGroup: 'S0ONCALL' }, { group: 'platform' }];
  await new Promise((done) => notifier.notify({ ...note, to }, done));
  expect(fake.messages[0]!.text).toMatch(/^<!subteam\^S0ONCALL> SEV2 quorum &lt;!channel&gt; at risk/);
});

test('a page that Slack refuses, or whose token cannot be read, is not delivered and says why', async () => {
  const fake = await slack();
  expect(await page(fake.url, tokenFile('xoxb-wrong'))).toEqual([false, 'rejected by Slack: invalid_auth']);
  expect((await page(fake.url, '/nowhere/token'))[0]).toBe(false);
  expect((await page('http://127.0.0.1:9/', tokenFile(botToken)))[0]).toBe(false);
});

test('pages and heartbeats do not follow redirects, which would leak the token', async () => {
  const fake = await slack();
  const server: Server = createServer((_request, response) => {
    response.writeHead(307, { location: `${fake.url}chat.postMessage` }).end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  ends.push(() => server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const named = expect.stringContaining(`redirect 307 to ${new URL(fake.url).origin}`);
  expect(await page(url, tokenFile(botToken))).toEqual([false, named]);
  const problem = await new Promise<string>((resolve) => {
    const pace = { everyMs: 1, clock: { nowMs: () => 0 }, timer: { setAt: () => () => {} } };
    startHeartbeat({ ...pace, url, beat: () => ({}), onProblem: resolve });
  });
  expect(problem).toEqual(named);
  expect(fake.messages).toEqual([]);
});

test('the heartbeat is sent at its interval, pauses while the agent is unhealthy, and reports an unreachable receiver', async () => {
  const got: unknown[] = [];
  let onBeat = () => {};
  const server: Server = createServer(async (request, response) => {
    let text = '';
    for await (const chunk of request) text += chunk;
    got.push(JSON.parse(text));
    response.writeHead(204).end();
    onBeat();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  ends.push(() => server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;

  let nowMs = 0;
  let due: { atMs: number; fire: () => void } | null = null;
  const timer = {
    setAt(atMs: number, fire: () => void) {
      due = { atMs, fire };
      return () => {
        due = null;
      };
    },
  };
  const beatOnce = () => {
    const { atMs, fire }: { atMs: number; fire: () => void } = due!;
    nowMs = atMs;
    fire();
  };
  let isHealthy = true;
  const shared = { everyMs: 30_000, clock: { nowMs: () => nowMs }, timer };
  const first = new Promise<void>((resolve) => {
    onBeat = resolve;
  });
  const stop = startHeartbeat({
    ...shared,
    url,
    beat: () => (isHealthy ? { atMs: nowMs } : null),
    onProblem: () => {},
  });
  await first;
  isHealthy = false;
  beatOnce();
  isHealthy = true;
  const second = new Promise<void>((resolve) => {
    onBeat = resolve;
  });
  beatOnce();
  await second;
  expect(got).toEqual([{ atMs: 0 }, { atMs: 60_000 }]);
  stop();
  expect(due).toBeNull();

  const problem = await new Promise<string>((resolve) => {
    ends.push(startHeartbeat({ ...shared, url: 'http://127.0.0.1:9/', beat: () => ({}), onProblem: resolve }));
  });
  expect(problem).toContain('heartbeat');
});

test('a page with a command of the model is sent as literal text, and its notification has none of it', async () => {
  const fake = await slack();
  const notifier = slackNotifier({ slackApiUrl: fake.url, botTokenFile: tokenFile(botToken), channel });
  const text = 'Step 1 of 1\n| rm /tmp/*.lock /run/*.pid';
  const to = [{ group: 'oncall', slackGroup: 'S0ONCALL' }];
  await new Promise((done) => notifier.notify({ ...note, text, to }, done));
  const [{ blocks, text: fallback }] = fake.messages as [FakeMessage];
  expect(JSON.stringify(blocks)).toContain(
    JSON.stringify({ type: 'rich_text_preformatted', elements: [{ type: 'text', text }] }),
  );
  expect(fallback).not.toContain('.lock');
});
