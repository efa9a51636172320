import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { Collector } from '../../../agent/ports.ts';
import { alertmanagerWebhookSchema, alertsObservationOf } from '../../../api/ingest/alertmanager.ts';
import { checkAlertmanager } from '../../../collectors/alertmanager/check.ts';
import { readAlertmanagerState } from '../../../collectors/alertmanager/client.ts';
import { severalClustersIn, withSelectionCheck } from '../../../collectors/prometheus/clusters.ts';
import { parseConfig } from '../../../config/config.ts';
import { builtInIntegrations } from '../../../daemon/integrations.ts';

const up = (job: string, cluster?: string) => ({ __name__: 'up', job, ...(cluster && { cluster }) });
const nodes = (labels: Record<string, string>) => ({ __name__: 'kube_node_info', ...labels });

test.each([
  ['a job in two clusters', [up('api', 'a'), up('api', 'b'), up('prometheus')], 'cluster=a, cluster=b'],
  ['OpenTelemetry', [nodes({ k8s_cluster_name: 'a' }), nodes({ k8s_cluster_name: 'b' })], 'k8s_cluster_name=b'],
  ['a local and a remote cluster', [nodes({}), nodes({ cluster: 'b' })], 'cluster=, cluster=b'],
  ['two environments', [nodes({ env: 'dev' }), nodes({ env: 'prod' })], 'env=dev, env=prod'],
  ['two environments in one cluster', ['dev', 'prod'].map((env) => ({ ...up('api'), env })), null],
  ['two databases beside a service', [up('pg', 'a'), up('pg', 'b'), up('api')], null],
  ['two databases in one cluster', [up('pg', 'a'), up('pg', 'b'), nodes({ cluster: 'prod' })], null],
  ['a label for each program', [up('kafka', 'events'), up('elasticsearch', 'logs')], null],
])('finds the clusters of %s', (_, series, listed) => {
  expect(severalClustersIn(series)?.why ?? null).toEqual(listed && expect.stringContaining(listed));
});

test('the selector goes to each source that has none of its own', () => {
  const url = 'http://server.invalid';
  const integrations = [
    { kind: 'prometheus', url },
    { kind: 'alertmanager', url },
    { kind: 'prometheus', name: 'local', url, only: {} },
    { kind: 'docker' },
  ];
  const selector = { cluster: 'prod' };
  const text = JSON.stringify({ version: 1, cluster: { id: 'shop', selector }, integrations });
  const parsed = parseConfig(text, '/homeostat.yaml', { kinds: builtInIntegrations });
  expect(parsed.ok && parsed.config.integrations.map(({ settings }) => settings.only)).toEqual([
    selector,
    selector,
    {},
    undefined,
  ]);
});

const time = '2026-03-03T10:00:00Z';
const alerts = ['prod', 'staging', ''].map((cluster) => ({
  labels: { alertname: 'Watchdog', ...(cluster && { cluster }) },
  annotations: {},
  startsAt: time,
  endsAt: time,
  fingerprint: cluster || 'any',
  status: {},
}));

test('a pushed alert of another cluster is dropped, and one without the label is kept', () => {
  const firing = alerts.map((alert) => ({ ...alert, status: 'firing' }));
  const webhook = alertmanagerWebhookSchema.parse({ version: '4', groupKey: 'g', status: 'firing', alerts: firing });
  expect(alertsObservationOf(webhook, 0, { cluster: 'prod' }).alerts).toMatchObject([
    { fingerprint: 'prod' },
    { fingerprint: 'any' },
  ]);
});

test('polled alerts and silences of another cluster are dropped, and doctor warns without a selector', async () => {
  const matchers = [{ name: 'cluster', value: 'prod|staging', isRegex: true }];
  const silences = [{ id: 's', matchers, endsAt: time, createdBy: '', comment: '', status: { state: 'active' } }];
  const fake = createServer(({ url }, reply) => reply.end(JSON.stringify(url?.endsWith('alerts') ? alerts : silences)));
  await once(fake.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => fake.close().closeAllConnections());
  const url = `http://127.0.0.1:${(fake.address() as AddressInfo).port}`;
  const server = { url, headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
  const { signal } = new AbortController();
  expect(await readAlertmanagerState(server, signal, { cluster: 'prod' })).toMatchObject({
    alerts: [{ fingerprint: 'prod' }, { fingerprint: 'any' }],
    silences: [{ covers: [{ cluster: 'prod' }] }],
  });
  expect((await checkAlertmanager(server, signal)).at(-1)).toMatchObject({ result: 'WARN', what: 'clusters' });
});

test.each([
  [['prod', 'staging'], false],
  [['prod'], true],
])('a running agent that reads the clusters %j gets their data: %s', async (clusters, getsData) => {
  const result = clusters.map((cluster) => ({ metric: nodes({ cluster }), value: [0, '1'] }));
  const answer = JSON.stringify({ status: 'success', data: { resultType: 'vector', result } });
  const fake = createServer((_, reply) => reply.end(answer));
  await once(fake.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => fake.close().closeAllConnections());
  const url = `http://127.0.0.1:${(fake.address() as AddressInfo).port}`;
  const server = { url, headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
  const polled = Promise.withResolvers<void>();
  const polling: Collector = {
    name: 'prometheus',
    start: (emit) => polled.resolve(emit([])),
    readFacts: (_, done) => done({ ok: true, observations: [] }),
    stop() {},
  };
  const schedule = { clock: { nowMs: () => 0 }, timer: { setAt: () => () => {} } };
  const collector = withSelectionCheck(polling, { source: { server, only: {} }, ...schedule });
  const seen = { hasBatch: false, hasFacts: false, isQuiet: true };
  collector.start(
    () => (seen.hasBatch = true),
    () => (seen.isQuiet = false),
  );
  await polled.promise;
  collector.readFacts({} as never, ({ ok }) => (seen.hasFacts = ok));
  expect(seen).toEqual({ hasBatch: getsData, hasFacts: getsData, isQuiet: getsData });
});
