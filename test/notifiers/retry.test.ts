import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import type { Notifier } from '../../agent/ports.ts';
import { alertmanagerNotifier, webhookNotifier } from '../../notifiers/http-notifiers.ts';
import { jsmNotifier } from '../../notifiers/jsm-notifier.ts';
import { ntfyNotifier } from '../../notifiers/ntfy-notifier.ts';
import { pagerdutyNotifier } from '../../notifiers/pagerduty-notifier.ts';
import { slackNotifier } from '../../notifiers/slack-notifier.ts';
import { teamsNotifier } from '../../notifiers/teams-notifier.ts';
import { telegramNotifier } from '../../notifiers/telegram-notifier.ts';
import { note, secretFile, sendNote } from '../fixtures/notifiers/notify.ts';
import { outboxOver } from '../fixtures/notifiers/outbox.ts';

type Reply = readonly [status: number, headers?: Record<string, string>, body?: object];

/** Starts a receiver that gives these replies in order, and then accepts every request. */
async function receiver(...replies: Reply[]) {
  const got: string[] = [];
  const server = createServer(async (request, response) => {
    got.push(`${request.url} ${await text(request)}`);
    const [status, headers = {}, body = { ok: true }] = replies.shift() ?? [200];
    response.writeHead(status, headers).end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, got };
}

const slackAt = (slackApiUrl: string, team: string | null = null) =>
  slackNotifier({ slackApiUrl, botTokenFile: secretFile('token'), channel: 'C0OPS', channelOf: () => team });

const notifiers: Record<string, (url: string) => Notifier> = {
  slack: slackAt,
  webhook: webhookNotifier,
  alertmanager: (url) => alertmanagerNotifier(url, { nowMs: () => 0 }),
  pagerduty: (url) =>
    pagerdutyNotifier({ routingKeyFile: secretFile('key'), apiTokenFile: null, eventsUrl: url, apiUrl: url }, 'lab'),
  jsm: (baseUrl) => jsmNotifier({ apiKeyFile: secretFile('key'), account: null, baseUrl }, 'lab'),
  ntfy: (url) => ntfyNotifier({ url: `${url}pages` }),
  telegram: (apiUrl) => telegramNotifier({ botTokenFile: secretFile('1:token'), chatId: 1, apiUrl }),
  teams: (url) => teamsNotifier({ url }),
};
const inAMinute = { date: 'Tue, 03 Mar 2026 10:00:00 GMT', 'retry-after': 'Tue, 03 Mar 2026 10:01:00 GMT' };
const cases = Object.keys(notifiers).flatMap((name): [string, Reply, number][] => [
  [name, [503], 2_000],
  [name, [429, { 'retry-after': '60' }], 60_000],
  [name, [503, inAMinute], 60_000],
]);
cases.push(
  ['slack', [200, { 'retry-after': '7' }, { ok: false, error: 'ratelimited' }], 7_000],
  ['slack', [200, {}, { ok: false, error: 'internal_error' }], 2_000],
);

test.each(cases)('only %s is retried after %j, at %i ms and no sooner', async (name, reply, retryAtMs) => {
  const [flaky, sound] = [await receiver(reply), await receiver()];
  const outbox = outboxOver([notifiers[name]!(flaky.url), { ...webhookNotifier(sound.url), name: 'other' }]);
  outbox.page(note);
  await outbox.at(0);
  expect(await outbox.at(retryAtMs - 1)).toMatchObject([{ status: 'retrying', retryAtMs }, { status: 'delivered' }]);
  expect(await outbox.at(retryAtMs)).toMatchObject([{ status: 'delivered', attempts: 2 }, { attempts: 1 }]);
  await outbox.at(10 * 60_000);
  expect([flaky.got.length, sound.got.length]).toEqual([2, 1]);
});

test.each<[string, Reply]>([
  ...Object.keys(notifiers).map((name): [string, Reply] => [name, [401]]),
  ['slack', [200, {}, { ok: false, error: 'channel_not_found' }]],
])('%s is not retried after %j', async (name, reply) => {
  const [broken, sound] = [await receiver(reply), await receiver()];
  const outbox = outboxOver([notifiers[name]!(broken.url), { ...webhookNotifier(sound.url), name: 'other' }]);
  outbox.page(note);
  await outbox.at(0);
  expect(await outbox.at(10 * 60_000)).toMatchObject([{ status: 'failed', attempts: 1 }, { status: 'delivered' }]);
});

test('a team’s Slack channel is retried after a rate limit, and replaced by the platform’s after a rejection', async () => {
  const slack = await receiver([429], [200, {}, { ok: false, error: 'is_archived' }]);
  const outbox = outboxOver([slackAt(slack.url, 'C0TEAM')]);
  outbox.page(note);
  await outbox.at(0);
  expect(await outbox.at(2_000)).toMatchObject([{ status: 'delivered' }]);
  expect(slack.got.map((sent) => /channel=(\w+)/.exec(sent)![1])).toEqual(['C0TEAM', 'C0TEAM', 'C0OPS']);
});

test.each([
  ['slack', [/text=INC-0007/]],
  ['webhook', [/"kind":"notice"/]],
  ['alertmanager', [/"alertname":"HomeostatNotice","severity":"info".*"endsAt":"1970-01-01T00:02:00/]],
  ['pagerduty', [/^\/v2\/change\/enqueue /]],
  ['jsm', [/"priority":"P5"/, /\/close\?/]],
])('a notice to %s opens no page', async (name, requests) => {
  const { url, got } = await receiver();
  await sendNote(notifiers[name]!(url), { ...note, kind: 'notice', severity: 4 });
  expect(got).toEqual(requests.map((pattern) => expect.stringMatching(pattern)));
});
