import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { redactText } from '../../agent/knowledge/redact.ts';
import { inspectMetrics } from '../../collectors/prometheus/inspect-metrics.ts';
import { seriesDeviations } from '../../collectors/prometheus/series-deviations.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { ownerReadAccess } from '../../views/investigation.ts';
import { freePort } from '../chatops/fixture.ts';
import { type PlantedValue, plantedValues, revealsValue } from '../e2e/planted/values.ts';
import { FakeDiscord } from '../fixtures/discord/fake-discord.ts';
import { appToken, botToken, channel, FakeSlack } from '../fixtures/slack/fake-slack.ts';
import { toyIntegration } from '../fixtures/toy-engine/integration.ts';
import { recordedCaseAgent } from '../investigations/fixture.ts';
import { startDaemonLab } from './lab.ts';

/* The live tests plant values in a running application, which has neither a Prometheus nor a chat. */

const planted = plantedValues(200);

/** The value under its own key, and inside a message. */
const labelsOf = ({ key, secret, text }: PlantedValue) => ({
  __name__: 'refunds_waiting',
  ...(key && { [key]: secret }),
  error: text,
});

async function leaksOf(shownFor: (value: PlantedValue) => string | Promise<string>): Promise<string[]> {
  const leaks: string[] = [];
  for (const value of planted) {
    const shown = await shownFor(value);
    expect(shown).toContain('refunds_waiting{');
    if (revealsValue(shown, value)) leaks.push(shown);
  }
  return leaks;
}

test('no value in a Prometheus label is in the result of a query', async () => {
  let metric = {};
  const prometheus = createServer((_, response) =>
    response.end(
      JSON.stringify({ status: 'success', data: { resultType: 'matrix', result: [{ metric, values: [[1, '1']] }] } }),
    ),
  ).listen(0, '127.0.0.1');
  onTestFinished(() => void prometheus.close());
  await once(prometheus, 'listening');
  const url = `http://127.0.0.1:${(prometheus.address() as AddressInfo).port}`;
  const server = { url, headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
  const inspectors = new Map([
    ['prometheus', { prefix: '', metrics: inspectMetrics.bind(null, { server, only: {} }) }],
  ]);
  const investigations = new Investigations(recordedCaseAgent('sim-memory-leak'), { inspectors });
  const leaks = await leaksOf(async (value) => {
    metric = labelsOf(value);
    const { facts } = await investigations.callTool({ tool: 'promql', query: 'refunds_waiting' }, ownerReadAccess);
    return facts.map(({ text }) => text).join('\n');
  });
  expect(leaks).toEqual([]);
});

test('no value in a Prometheus label is in the name of an abnormal series', async () => {
  const points = Array.from({ length: 20 }, (_, step) => ({ atMs: step * 30_000, value: step < 15 ? 1 : 90 }));
  const leaks = await leaksOf((value) => {
    const found = seriesDeviations([{ labels: labelsOf(value), points }], 13 * 30_000, 19 * 30_000);
    return redactText(found.map(({ series }) => series).join('\n'));
  });
  expect(leaks).toEqual([]);
});

test('no value in an alert is on a chat card', async () => {
  const [slack, discord] = [await FakeSlack.start(() => 0), new FakeDiscord()];
  const chatops = {
    slack: { slackApiUrl: slack.url, botTokenFile: 'bot', appTokenFile: 'app', channel },
    discord: { apiUrl: await discord.start(), botTokenFile: 'bot', port: await freePort(), server: '1', channel: '2' },
  };
  const lab = await startDaemonLab('[{ kind: toy, workers: 1 }]', [toyIntegration], 0, {
    keys: `chatops: ${JSON.stringify(chatops)}`,
    prepare(stateDir) {
      writeFileSync(join(stateDir, '../bot'), botToken);
      writeFileSync(join(stateDir, '../app'), appToken);
    },
  });
  onTestFinished(async () => {
    await lab.close();
    await slack.stop();
    discord.stop();
  });
  const sample = planted.slice(0, 10);
  const alerts = sample.map((value, index) => ({
    status: 'firing',
    fingerprint: `${index}`,
    labels: { ...labelsOf(value), alertname: `Planted${index}`, severity: 'critical', service: `shop-${index}` },
    annotations: { summary: `alerted ${value.text}`, description: value.text },
    startsAt: '2030-06-03T12:00:00Z',
    endsAt: '0001-01-01T00:00:00Z',
  }));
  await lab.pass(1);
  await lab.call('/v1/hooks/alertmanager', { version: '4', groupKey: 'planted', status: 'firing', alerts });
  // Discord's markup is escaped with backslashes.
  const sent = () =>
    [slack.calls, [...discord.messages.values()]].map((messages) => JSON.stringify(messages).replaceAll('\\\\', ''));
  const hasArrived = () =>
    sent().every((text) => new Set(text.match(/Planted\d fires: alerted/g)).size === sample.length);
  await expect.poll(() => lab.pass(2).then(hasArrived), { timeout: 600_000 }).toBe(true);
  expect(sample.filter((value) => sent().some((text) => revealsValue(text, value)))).toEqual([]);
});
