import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import type { Integration } from '../../agent/integration.ts';
import { stateFiles } from '../../config/state-files.ts';
import { type StrictEndpoint, strictServer } from '../fixtures/notifiers/strict-server.ts';
import { toyIntegration } from '../fixtures/toy-engine/integration.ts';
import { until } from '../servers/until.ts';
import { startDaemonLab } from './lab.ts';

/*
 * On-call is paged whenever the agent cannot work. Recovery from a real full disk is covered by
 * test/e2e/full-disk.test.ts.
 */

const webhook: StrictEndpoint = {
  method: 'POST',
  path: /^\/$/,
  fields: ['severity', 'title', 'text', 'incidentId', 'decisionId', 'reason'],
  answer: () => [200, {}],
};

const rubbish = 'this is no database, and never was one. '.repeat(200);
const broken: readonly [lack: string, says: string, breakIt: (stateDir: string) => void][] = [
  ['lease', 'LEASE_CORRUPT', (dir) => writeIn(dir, stateFiles(dir).lease)],
  ['journal', 'JOURNAL_CORRUPT', (dir) => writeIn(dir, stateFiles(dir).journal)],
  ['disk', 'JOURNAL_IO', (dir) => writeFileSync(dir, 'a file where its folder should be')],
];

function writeIn(stateDir: string, file: string): void {
  mkdirSync(stateDir, { recursive: true, mode: 0o700 });
  writeFileSync(file, rubbish, { mode: 0o600 });
}

test.each(broken)("pages on-call if the agent's %s is unusable", async (lack, expectedText, breakIt) => {
  const receiver = await strictServer([webhook]);
  const setup = { notify: `{ webhookUrl: "${receiver.url}/" }`, prepare: breakIt };
  const start = (notify: string) =>
    startDaemonLab('[{ kind: toy, workers: 2 }]', [toyIntegration], 0, { ...setup, notify });
  // It stays up only to page.
  await expect(start('{}')).rejects.toThrow();
  if (lack === 'disk') await expect(start(setup.notify)).rejects.toThrow();
  else {
    const lab = await start(setup.notify);
    onTestFinished(lab.close);
    expect(await lab.status()).toMatchObject({ ready: false, problems: [{ key: 'store', code: expectedText }] });
    await until('the page', () => receiver.got.length);
  }
  expect(receiver.got.map(({ given }) => given)).toMatchObject([
    { severity: 1, title: expect.stringMatching(/\blab\b/), text: expect.stringContaining(expectedText) },
  ]);
});

test('pages on-call within a minute if the agent receives no inventory', async () => {
  const receiver = await strictServer([webhook]);
  const blind: Integration = {
    ...(toyIntegration as Integration),
    async open(settings, context) {
      const opened = await (toyIntegration as Integration).open(settings, context);
      return opened.ok ? { ...opened, collector: { ...opened.collector, start: () => {} } } : opened;
    },
  };
  const lab = await startDaemonLab('[{ kind: toy, workers: 2 }]', [blind], 0, {
    notify: `{ webhookUrl: "${receiver.url}/" }`,
  });
  await lab.until('somebody is called', () => receiver.got.length > 0);
  await lab.close();
  expect(receiver.got[0]!.given).toMatchObject({
    severity: 1,
    text: expect.stringContaining('it has received no inventory of its cluster since it started'),
  });
});

test('a slow engine gets longer for its first inventory', async () => {
  const receiver = await strictServer([webhook]);
  const slow: Integration = {
    ...(toyIntegration as Integration),
    async open(settings, context) {
      const opened = await (toyIntegration as Integration).open(settings, context);
      return opened.ok
        ? { ...opened, collector: { ...opened.collector, start: () => {}, latencyMs: () => 10_000 } }
        : opened;
    },
  };
  const lab = await startDaemonLab('[{ kind: toy, workers: 2 }]', [slow], 0, {
    notify: `{ webhookUrl: "${receiver.url}/" }`,
  });
  onTestFinished(lab.close);
  await lab.pass(120);
  expect((await lab.status()).problems ?? []).toEqual([]);
  await lab.pass(30);
  expect((await lab.status()).problems).toMatchObject([{ key: 'inventory' }]);
});
